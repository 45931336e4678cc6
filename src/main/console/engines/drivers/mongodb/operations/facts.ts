/** Where a server has its files. It reports them as they were given, so relative paths are of no use. */
import * as v from 'valibot'
import type { FactSources } from '#console/hosts/reported-files'
import type { MongoControl } from './control'

const path = v.optional(v.string())
const optionsSchema = v.object({
  parsed: v.object({
    config: path,
    storage: v.optional(v.object({ dbPath: path })),
    systemLog: v.optional(v.object({ path })),
  }),
})

export const FACTS: FactSources<MongoControl> = {
  async ask(control) {
    const { config, storage, systemLog } = v.parse(optionsSchema, await control.read({ getCmdLineOpts: 1 })).parsed
    return { configFile: config, dataDir: storage?.dbPath, logFiles: systemLog?.path ? [systemLog.path] : [] }
  },
}
