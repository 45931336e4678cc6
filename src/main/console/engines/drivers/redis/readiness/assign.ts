/** Spells the change of a setting for the place where a server has it. */
import { commandLine } from '#contract/receivers'
import { t } from '#core/base'
import { assigned, linesOf, named, onCommandLine, type Fix, type Member } from '#console/engines/readiness'

export const COPYABLE =
  named(`timeout tcp-keepalive notify-keyspace-events loglevel slowlog-* latency-monitor-threshold hz
  lazyfree-* *-max-(listpack|intset)-* busy-reply-threshold cluster-node-timeout
  sentinel.(quorum|down-after-milliseconds|failover-timeout|parallel-syncs)`)
export const RAISABLE = named('maxclients proto-max-bulk-len client-query-buffer-limit repl-backlog-size')
const LASTING = named('maxmemory* replica-priority appendonly')
/** These count as unsaved only after the command that changes them. */
const COMMANDED = named('replicaof user.*')
const LOGINS = named('requirepass masterauth masteruser')

export const quoted = (value: string): string => (/^[\w.:/-]+$/.test(value) ? value : JSON.stringify(value))

export const sentinelSet = (master: string, name: string, value: string): string =>
  `SENTINEL SET ${quoted(master)} ${name} ${quoted(value)}`

/** Without a CONFIG SET, it is the file that has changed. */
export function isDeliberate(name: string, it: Member): boolean {
  const isLasting = LOGINS.test(name)
    ? it.get(name) !== ''
    : [COPYABLE, RAISABLE, LASTING].some((names) => names.test(name))
  return COMMANDED.test(name) || (isLasting && it.get('set at run time') === 'true')
}

/** `command line`, or an included file. Undefined for the main file. */
const placeOf = (name: string, it: Member): string | undefined =>
  it.sheet.facts.get(`place.${name}`) ?? (it.get('config_file') ? undefined : 'command line')

/** CONFIG REWRITE writes only the main file, and all running values at once. */
function persist(name: string, value: string | undefined, it: Member): Fix {
  if (name.startsWith('user.') && it.get('aclfile')) return 'ACL SAVE'
  const place = placeOf(name, it)
  if (place === 'command line') {
    const flag = commandLine([`--${name}`, ...(value === undefined ? [] : [value])])
    return onCommandLine(flag)
  }
  if (place !== undefined) {
    const line = value === undefined ? name : `${name} ${name === 'save' && value ? value : quoted(value)}`
    return t`in ${place}: ${line}`
  }
  const others = [...it.sheet.settings].flatMap(([each, { saved }]) =>
    each === name || saved === undefined ? [] : each,
  )
  // Where the file was not read, only the commands are known.
  const unchecked = others.join(', ') || it.get('unsaved commands')
  if (!unchecked) return 'CONFIG REWRITE'
  return t`Save the setting with CONFIG REWRITE, but first check which other values that command would save: ${unchecked}`
}

export function save(name: string, it: Member): Fix {
  const { value, digest } = it.sheet.setting(name) ?? {}
  return persist(name, digest ? undefined : value, it)
}

export function assign(name: string, value: string, it: Member): Fix {
  if (name.startsWith('sentinel.'))
    return assigned(name, value, it, sentinelSet(it.get('master') ?? '', name.slice('sentinel.'.length), value))
  const lines = linesOf(`CONFIG SET ${name} ${quoted(value)}`, persist(name, value, it))
  return placeOf(name, it) === 'command line' ? lines : assigned(name, value, it, lines)
}
