/** Where a server has its files. The role pg_monitor may read all of this. */
import { posix } from 'node:path'
import * as v from 'valibot'
import type { FactSources } from '#console/hosts/reported-files'
import type { PostgresControl } from './control'

/** pg_settings hides the rows that a login may not read. */
const SETTINGS = `select json_build_object('mayList', has_function_privilege('pg_ls_logdir()', 'execute'),
  'settings', json_object_agg(name, setting))::text from pg_settings
  where name in ('data_directory', 'config_file', 'logging_collector', 'log_destination', 'log_directory', 'log_filename')`
/** Before version 17, only a superuser may call pg_current_logfile. */
const NEWEST_LOGS = `select coalesce(json_agg(name), '[]')::text
  from (select name from pg_ls_logdir() order by modification desc, name desc limit 200) as newest`
const settingsSchema = v.object({ mayList: v.boolean(), settings: v.record(v.string(), v.string()) })

/** Each destination gets every entry. The first also gets the output of other programs, such as the archiver. */
const ENDINGS = { stderr: null, csvlog: '.csv', jsonlog: '.json' }

/** `names` are those in the log directory, newest first. Undefined if the server writes to none of them. */
export function currentLog(destinations: string, template: string, names: readonly string[]): string | undefined {
  const [, ending] = Object.entries(ENDINGS).find(([each]) => destinations.toLowerCase().includes(each)) ?? []
  if (ending === undefined) return undefined
  const pattern = (ending === null ? template : template.replace(/\.log$/, '') + ending)
    .replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
    .replace(/(%.)+/g, (escapes) => (/[aAbBhpZ]/.test(escapes) ? '[\\p{L}\\d]+' : '[\\d:+-]+'))
  return names.find((name) => new RegExp(`^${pattern}$`, 'u').test(name))
}

export const FACTS = {
  async ask(this: void, control: PostgresControl) {
    const { mayList, settings } = await control.read(SETTINGS, settingsSchema)
    const { data_directory: dataDir, config_file: configFile, log_directory: directory } = settings
    const { logging_collector: collects, log_destination: destinations = '', log_filename: template = '' } = settings
    if (collects !== 'on') return { dataDir, configFile, logFiles: [] }
    if (!mayList || dataDir === undefined || directory === undefined) return { dataDir, configFile }
    const name = currentLog(destinations, template, await control.read(NEWEST_LOGS, v.array(v.string())))
    return { dataDir, configFile, logFiles: name === undefined ? [] : [posix.resolve(dataDir, directory, name)] }
  },
  syntax: { binDir: /(\/[^\s'"]*)\/(?:pg_ctl|postgres)['"]?\s+['"]?(?:-|start)/ },
  logList: 'current_logfiles',
  movedLog: ['redirecting log output to logging collector', 'ending log output to stderr'],
} satisfies FactSources<PostgresControl>
