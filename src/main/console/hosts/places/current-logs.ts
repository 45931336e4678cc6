/** The logs that a server names itself. It must not make Quorate read other files with the SSH user's rights. */
import { posix } from 'node:path'
import { memberFacts } from '#contract/member-facts'
import type { Service } from '#contract/operation-settings'
import { isHostPath } from '#core/host'
import { shellQuote } from '#main/ssh/shell'
import { factsOf } from '../detection/probe'

export const LIST_BYTES_MAX = 4_096

export const isNamedLikeLog = (path: string): boolean =>
  isHostPath(path) && !/^\/(dev|proc)\//.test(path) && /log|\.(csv|json|err|out)$/i.test(path)

/** Parses a list of current logs, in which each line has a format and a path. The others repeat the first. */
export const listedLogs = (list: string, directory: string): string[] =>
  Array.from(list.matchAll(/^\w+ (.+)/gm), ([, file = '']) => posix.resolve(directory, file))
    .filter(isNamedLikeLog)
    .slice(0, 1)

export interface CurrentLogs {
  readonly own: readonly string[]
  /** These belong to another user than the data, and are not read. */
  readonly foreign: readonly string[]
}

/** The list in the data directory follows each rotation, so it takes the place of the server's last answer. */
export async function findCurrentLogs(
  run: (script: string) => Promise<string>,
  service: Service,
  logList: string | undefined,
): Promise<CurrentLogs> {
  const directory = memberFacts(service).dataDir[0]?.value
  if (directory === undefined || service.container !== undefined) return { own: [], foreign: [] }
  const list = shellQuote(`${directory}/${logList ?? ''}`)
  const text = logList ? await run(`as_reader ${list} head -c ${LIST_BYTES_MAX} ${list} 2>/dev/null`) : ''
  const listed = listedLogs(text, directory)
  const named = listed.length > 0 ? listed : (service.reported?.logFiles ?? []).filter(isNamedLikeLog)
  const unapproved = named.filter((file) => !service.logFiles?.includes(file))
  if (unapproved.length === 0) return { own: named, foreign: [] }
  const owner = service.runAs === undefined ? `"$(owner_of ${shellQuote(directory)})"` : shellQuote(service.runAs)
  const tests = unapproved.map((file, at) => `[ "$(owner_of ${shellQuote(file)})" != ${owner} ] || echo own ${at}`)
  const owned = factsOf(await run(['exec 2>/dev/null', ...tests].join('\n')))('own')
  const foreign = unapproved.filter((_, at) => !owned.includes(String(at)))
  return { own: named.filter((file) => !foreign.includes(file)), foreign }
}
