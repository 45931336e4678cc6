/** Spells the change of a variable for the place where a server has it. */
import { commandLine } from '#contract/receivers'
import { t } from '#core/base'
import {
  assigned,
  isShared,
  listOf,
  named,
  onCommandLine,
  RESTART,
  type Fix,
  type Line,
  type Member,
} from '#console/engines/readiness'
import { quote } from '../operations/control'

/** MySQL does not tell which variables need a restart. */
const STATIC = named(`log_bin log_*_updates lower_case_table_names skip_* *_skip_errors innodb_(page_size|doublewrite)
  innodb_(force_recovery|autoinc_lock_mode|flush_method|ft_m*_token_size) ft_m* performance_schema* relay_log_recovery
  secure_file_priv disabled_storage_engines`)
/** Many other variables are no options, so that a line for them keeps the server from starting. */
export const COPYABLE = named(`sql_mode time_zone (tx|transaction)_isolation div_precision_increment default_week_format
  group_concat_max_len (wait|interactive|lock_wait|innodb_lock_wait|net_read|net_write)_timeout long_query_time
  max_(execution|statement)_time slow_query_log`)
export const RAISABLE = named('max_(connections|user_connections|allowed_packet|prepared_stmt_count)')
const SIZES = named('innodb_(buffer_pool_size|io_capacity) binlog_expire_logs_seconds')

/** MySQL rejects a new binlog_format while it replicates. */
export const needsRestart = (name: string, { isMysql }: { readonly isMysql: boolean }): boolean =>
  STATIC.test(name) || (isMysql && name === 'binlog_format')

export const canPersist = (member: Member): boolean => member.get('persisted_globals_load') !== undefined

export const optionOf = (name: string): string =>
  name.replace(/^time_zone$/, 'default_time_zone').replace(/^tx_/, 'transaction_')

const literalOf = (value: string): string => (/^(-?\d+(\.\d+)?|ON|OFF)$/.test(value) ? value : quote(value))

/** `persisted`, `command line`, the path of an option file, or `file` for an unknown one. */
function placeOf(name: string, member: Member): string {
  const origin = member.sheet.setting(name)?.origin ?? ''
  const known = member.sheet.facts.get(`place.${name}`)
  if (known !== undefined) return known
  if (/^command.line$/.test(origin)) return 'command line'
  const isInFile = /^(global|server|explicit|extra|user)$/.test(origin)
  return member.get('persisted_globals_load') === 'ON' && !isInFile && name !== 'log_bin' ? 'persisted' : 'file'
}

/** Changes the value with which it starts, and not the running one. */
export function atStart(name: string, value: string, member: Member): Line {
  const place = placeOf(name, member)
  if (place === 'persisted') return `SET PERSIST_ONLY ${name} = ${literalOf(value)};`
  if (place === 'command line') {
    const flag = commandLine([name === 'log_bin' ? '--log-bin' : `--${optionOf(name)}=${value}`])
    return onCommandLine(flag, { isPresent: true })
  }
  const option = name === 'log_bin' ? name : `${optionOf(name)} = ${literalOf(value)}`
  const line = place === 'file' ? option : `${option} # ${place}`
  return t`in the option file: ${line}`
}

export function assign(name: string, value: string, member: Member): Fix {
  if (name.startsWith('galera.')) {
    const option = `${name.slice('galera.'.length)}=${value}`
    return [t`among its other wsrep_provider_options: ${option}`, RESTART]
  }
  const { isStatic, value: running } = member.sheet.setting(name) ?? {}
  if (isStatic || needsRestart(name, { isMysql: canPersist(member) }))
    return [atStart(name, value, member), ...(running === value ? [] : [RESTART])]
  const place = placeOf(name, member)
  if (place === 'persisted') return assigned(name, value, member, `SET PERSIST ${name} = ${literalOf(value)};`)
  const lines = [`SET GLOBAL ${name} = ${literalOf(value)};`, atStart(name, value, member)]
  return place === 'command line' ? lines : assigned(name, value, member, lines)
}

/** Others, like `offline_mode`, are set for the moment. */
const isLasting = (name: string): boolean => [COPYABLE, RAISABLE, SIZES].some((names) => names.test(name))

export const isDeliberate = (name: string, { sheet }: Member): boolean =>
  isLasting(name) && sheet.facts.has(`changed.${name}`)

/** Saves those of the variables that are meant to stay, and that all members have. */
export function saveAll(it: Member, list: string): Fix {
  const isSafe = (name: string): boolean => isLasting(name) && isShared(it, name) && !it.sheet.setting(name)?.digest
  const names = listOf(list)
  const others = names.filter((name) => !isSafe(name)).join(', ')
  const undecided = t`Decide whether these settings should be permanent: ${others}`
  return [
    ...names.filter(isSafe).flatMap((name) => assign(name, it.get(name) ?? '', it)),
    ...(others ? [undecided] : []),
  ]
}
