/** Where a server has its files. */
import { posix } from 'node:path'
import type { FactSources } from '#console/hosts/reported-files'
import { ErrorReply } from '../connection'
import { parsePairs } from '../fields'
import type { RedisControl } from './control'

/** Undefined if the login may not read it, or the command was renamed. */
const settingOf = (control: RedisControl, name: string): Promise<string | undefined> =>
  control.read('config', 'get', name).then(
    (reply) => parsePairs(reply).get(name),
    (error: Error) => (error instanceof ErrorReply ? undefined : Promise.reject(error)),
  )

export const FACTS = {
  async ask(control) {
    const [configFile, dataDir] = [(await control.info()).get('config_file'), await settingOf(control, 'dir')]
    if (dataDir === undefined) return { configFile }
    const log = await settingOf(control, 'logfile')
    return { configFile, dataDir, logFiles: log ? [posix.resolve(dataDir, log)] : [] }
  },
  syntax: { configFile: /(?:^|[\s'"])(\/[^\s'"]+\.conf)\b/ },
} satisfies FactSources<RedisControl>
