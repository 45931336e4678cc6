/** The commands that change any variable of MariaDB or MySQL by hand. */
import { commandLine } from '#contract/receivers'
import { t, type Text } from '#core/base'
import { named } from '#console/engines/readiness'
import type { LookUp } from '#console/operations/set/look-up'
import { cannotChange, noSuchSetting, type Change } from '#console/operations/set/refusals'
import { memberName } from '#console/operations/verb'
import { optionOf } from '../../readiness/assign'
import { quote, type SqlControl } from '../control'
import { readRows } from '.'
import { OFF } from './catalogue'
import { amountOf } from './values'

/** The server computes these. */
const COMPUTED =
  named(`version* have_* (innodb|protocol|wsrep_patch)_version hostname license server_(uid|uuid) build_id system_time_zone *_basename
  character_set_system large_(files_support|page_size) lower_case_file_system locked_in_memory aria_used_for_temp_tables
  gtid_(current_pos|binlog_pos|executed|owned)`)
/** These are no options, so a line for them would keep the server from starting. */
const ONLY_VARIABLES =
  named(`(foreign_key|unique|check_constraint)_checks character_set_(client|connection|results|database)
  collation_(connection|database) gtid_(slave_pos|binlog_state|purged) profiling storage_engine system_versioning_asof
  max_insert_delayed_threads innodb_(lru_flush_size|purge_rseg_truncate_frequency) sql_(big_selects|auto_is_null|notes)
  sql_(buffer_result|select_limit|if_exists|*_skip_counter|quote_show_create|log_off|log_bin|warnings)`)
/** The usual options that no variable shows. */
const ONLY_OPTIONS = `default_time_zone plugin_load plugin_load_add binlog_do_db binlog_ignore_db skip_slave_start
  performance_schema_instrument memlock user`.split(/\s+/)

/** MySQL gives these to new connections only after a reload. */
const TLS_CONTEXT = named('tls_(version|ciphersuites) ssl_(ca|capath|cert|cipher|crl|crlpath|key|session_cache_*)')

const RESTART = t`-- Then restart the members one at a time.`

export interface Known extends Change {
  /** Its running value is neither a number nor a switch. */
  readonly isText?: boolean
  /** Where the running value comes from, in the server's words. */
  readonly source?: string | undefined
}

/** SET takes neither the suffixes of option files nor a quoted number. */
function valueOf({ value: typed, isText }: Known): { readonly value: string; readonly literal: string } {
  const value = /^(['"])(.*)\1$/.exec(typed)?.[2] ?? typed
  const word = /^(on|true|off|false)$/i.test(value) ? (OFF.test(value) ? 'OFF' : 'ON') : undefined
  const number = /^-?\d+(\.\d+)?$/.test(value) ? value : amountOf(value)?.toString()
  const bare = isText ? undefined : (word ?? number)
  return { value: bare ?? value, literal: bare ?? quote(value) }
}

/** Where the server gets the value at a start. The argument of `log_bin` is the name of its files. */
function atStart(change: Known): Text {
  const { value, literal } = valueOf(change)
  const isSwitch = change.name === 'log_bin' && /^(ON|OFF|1|0)$/.test(literal)
  const option = isSwitch && OFF.test(value) ? 'skip_log_bin' : optionOf(change.name)
  if (change.source === 'PERSISTED') return `SET PERSIST_ONLY ${change.name} = ${literal};`
  return /^COMMAND.LINE$/.test(change.source ?? '')
    ? t`-- Put this on the command line, in place of the current value: ${commandLine([isSwitch ? `--${option}` : `--${option}=${value}`])}`
    : t`-- Put this under [mysqld] in the option file: ${isSwitch ? option : `${option} = ${literal}`}`
}

/** `canPersist`: the server has SET PERSIST. */
export function byHand(change: Known, { canPersist }: { readonly canPersist: boolean }): Text[] {
  const { name, isStatic } = change
  const heading = t`-- On each member:`
  if (isStatic) return [heading, atStart(change), RESTART]
  const statement = `SET ${canPersist ? 'PERSIST' : 'GLOBAL'} ${name} = ${valueOf(change).literal};`
  const saved = ONLY_VARIABLES.test(name) ? t`-- It has no option, so a restart resets it.` : atStart(change)
  if (!canPersist) return [heading, statement, saved]
  if (ONLY_VARIABLES.test(name)) return [heading, statement]
  if (TLS_CONTEXT.test(name)) return [heading, statement, 'ALTER INSTANCE RELOAD TLS;']
  return [heading, statement, t`-- Only if the server answers that the variable is read-only:`, saved, RESTART]
}

export const lookUpOf =
  (dialect: {
    readonly canPersist: boolean
    describe(control: SqlControl, name: string): Promise<Pick<Known, 'isStatic' | 'source'>>
  }): LookUp<SqlControl> =>
  async (context, cluster, memberId, assignment) => {
    const [{ name }, control] = [assignment, context.control(memberId)]
    if (ONLY_OPTIONS.includes(name)) return byHand({ ...assignment, isStatic: true }, dialect)
    const rows = await readRows(control, 'SHOW GLOBAL VARIABLES')
    const variables = new Map(rows.map(([key = '', value = '']) => [key.toLowerCase(), value]))
    const running = variables.get(name)
    if (running === undefined)
      return noSuchSetting(memberName(cluster, memberId), name, [...variables.keys(), ...ONLY_OPTIONS])
    if (COMPUTED.test(name)) return cannotChange(name)
    // An enumeration such as query_cache_type also takes its position, and a switch may be shown as a word.
    const isText = !/^(-?[\d.]+|ON|OFF)$/.test(running) && !/^\d$/.test(assignment.value)
    return byHand({ ...assignment, isText, ...(await dialect.describe(control, name)) }, dialect)
  }
