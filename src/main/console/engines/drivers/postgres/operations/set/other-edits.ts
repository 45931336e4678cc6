/** Finds the edits of others that a reload or a restart would apply along with the plan's. */
import * as v from 'valibot'
import { listed, t } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { OperationError, type Reason } from '#console/operations/verb'
import { Sheet } from '#console/engines/readiness'
import { json } from '../../columns'
import { readServer } from '../../readiness/read'
import type { PostgresControl } from '../control'
import { filesReader } from './read'

/** A reload reads the files of `others` too, and no view shows what the server has loaded from them. */
const LOADED =
  json(`select extract(epoch from pg_conf_load_time())::text as "loadedAt", quote_ident(current_user) as role,
  current_setting('data_directory') as directory, current_setting('server_version_num')::int as version,
  current_setting('huge_pages') as "hugePages", pg_size_bytes(current_setting('shared_buffers'))::text as "sharedBuffersBytes",
  current_setting('config_file') as "configFile",
  array(select distinct sourcefile from pg_settings where sourcefile is not null) as sources,
  array(select setting from pg_settings where setting <> '' and (name in ('hba_file', 'ident_file')
    or name ~ '^ssl_(cert|key|ca|crl)_file$' and current_setting('ssl') = 'on')) as others`)
const decimal = v.pipe(v.string(), v.transform(Number))
const loadedSchema = v.object({
  /** In seconds, by the host's clock. */
  loadedAt: decimal,
  sharedBuffersBytes: decimal,
  ...v.entriesFromList(['role', 'directory', 'hugePages', 'configFile'], v.string()),
  version: v.number(),
  sources: v.array(v.string()),
  others: v.array(v.string()),
})
export type Loaded = v.InferOutput<typeof loadedSchema>
export const readLoaded = (control: PostgresControl): Promise<Loaded> => control.read(LOADED, loadedSchema)

export interface Scope {
  readonly member: string
  /** The settings that the plan names. */
  readonly names: readonly string[]
  readonly restarts: boolean
  /** Null without host access. */
  readonly onHost: ((loaded: Loaded, script: string) => Promise<string>) | null
  /** True if a manager will replace this saved value with the running one. */
  isStale?(name: string, running: string, file: string | undefined): boolean
}

async function editedFiles(
  loaded: Loaded,
  onHost: NonNullable<Scope['onHost']>,
  withSettings: boolean,
): Promise<string[]> {
  const paths = [...loaded.others, ...(withSettings ? [...loaded.sources, 'postgresql.auto.conf'] : [])]
  const folder = `"$(dirname ${shellQuote(loaded.configFile)})"`
  const files =
    paths.map((each) => shellQuote(each)).join(' ') + (withSettings ? ` ${folder}/*.conf ${folder}/*/*.conf` : '')
  const output = await onHost(
    loaded,
    `for file in ${files}; do [ ! -e "$file" ] || echo "$(date -r "$file" +%s.%N) $file"; done`,
  )
  const edited = [...output.matchAll(/^(\d+\.\d*)\S* (.*)$/gm)].filter(([, at]) => Number(at) > loaded.loadedAt)
  return [...new Set(edited.map(([, , file = '']) => file.replace(/.*\//, '')))]
}

const editedSince = (member: string, files: readonly string[]): OperationError =>
  new OperationError({
    message: t`These files on ${member} have changed since the server loaded them, and a reload would apply them: ${listed(files)}.`,
    advice: t`Check the edits. If they are intended, run SELECT pg_reload_conf() on ${member}, and plan again.`,
  })

/** Throws if that is unknown. */
export async function whyOtherEdits(control: PostgresControl, scope: Scope): Promise<Reason | null> {
  const [{ member, onHost }, sheet, reader] = [scope, new Sheet(), await filesReader(control)]
  await readServer(reader ?? control, sheet, { isLeader: false, operatorUser: null })
  const errors = sheet.facts.get('configuration errors')
  if (errors)
    return {
      message: t`The configuration of ${member} has errors: ${errors}.`,
      advice: t`Correct those lines first. pg_file_settings has the details.`,
    }
  const others = [...sheet.settings].flatMap(([name, { saved, isStatic, value }]) => {
    const isApplied = saved !== undefined && (scope.restarts || !isStatic) && !scope.names.includes(name.toLowerCase())
    return isApplied && !scope.isStale?.(name, value, sheet.facts.get(`file.${name}`)) ? name : []
  })
  if (others.length > 0)
    return {
      message: t`${member} would also apply earlier edits of these settings: ${listed(others)}.`,
      advice: t`Name those settings in this plan too, or first apply or revert their edits.`,
    }
  const loaded = await readLoaded(control)
  const files = onHost ? await editedFiles(loaded, onHost, reader === null) : []
  if (files.length > 0) throw editedSince(member, files)
  if (reader !== null || onHost !== null) return null
  throw new OperationError({
    message: t`Quorate cannot read the configuration files of ${member}.`,
    advice: t`Run on the primary: GRANT SELECT ON pg_file_settings TO ${loaded.role}; GRANT EXECUTE ON FUNCTION pg_show_all_file_settings() TO ${loaded.role};`,
  })
}
