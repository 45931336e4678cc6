/** What the clients of a server wait for, and who holds its connections. Pure. */
import { numericField, type Fields } from './fields'

const WAITS_FOR_KEY = /^cmdstat_(b[lrz]m?pop|blmove|xread)/
/** WAIT, WAITAOF, and the commands of modules, which may block their client while a thread works. */
const WAITS_OTHERWISE = /^cmdstat_(wait|vadd|vsim|.*\.)/

/** Counts the clients that are blocked without a timeout, unless some are known to wait for a key. */
export const postponedClients = (info: Fields): number =>
  numericField(info, 'total_blocking_keys', 0) > 0
    ? 0
    : numericField(info, 'blocked_clients') - numericField(info, 'clients_in_timeout_table') || 0

/**
 * Whether postponed clients are writers, judging by the commands that the server has ever run. Before 7.2, Redis does
 * not tell them from clients in BLPOP.
 */
export function arePostponedWriters(info: Fields, commandStats: Fields | undefined): 'yes' | 'maybe' | 'no' {
  const hasRun = (pattern: RegExp): boolean =>
    commandStats === undefined || [...commandStats.keys()].some((name) => pattern.test(name))
  if (!info.has('total_blocking_keys') && hasRun(WAITS_FOR_KEY)) return 'no'
  return hasRun(WAITS_OTHERWISE) ? 'maybe' : 'yes'
}

/** Names the client with most lines in CLIENT LIST. Its name is shown if all its connections share one. */
export function topClientOf(list: string): string | undefined {
  const clients = new Map<string, { count: number; name: string | undefined }>()
  for (const line of list.split('\n')) {
    const [, host, name, user] =
      /^id=\d+ addr=(\S{1,200}):\d+ .*?\bname=(\S{0,64})(?:.* user=(\S{1,64}))?/.exec(line.slice(0, 1_000)) ?? []
    if (host === undefined) continue
    const key = user === undefined ? host : `${user}@${host}`
    const seen = clients.get(key) ?? { count: 0, name }
    clients.set(key, { count: seen.count + 1, name: seen.name === name ? name : undefined })
  }
  const [top] = [...clients].sort(([, one], [, other]) => other.count - one.count)
  return top && [`${top[1].count} ×`, top[0], top[1].name].filter(Boolean).join(' ').replace(/\p{C}/gu, '')
}
