/**
 * What earlier polls have shown of each client. A session shows only its latest statement, and a COMMIT or a ROLLBACK
 * does not tell whether its transaction wrote. Pure.
 */
import type { Activity } from './activity-query'
import type { Status } from './queries'

const RETAINED = { ms: 3_600_000, clients: 200 } as const
/** A session may hold back its count of rollbacks for 10 s. */
const STATISTICS_DELAY_MS = 12_000

type Client = Pick<Activity['clients'][number], 'application' | 'user'>

/** Times are by the server's clock. */
export interface KnownClients {
  /** Those that were seen to write or to commit, and when. The latest come last. */
  readonly active: ReadonlyMap<string, { readonly atMs: number; readonly hasWritten: boolean }>
  /** When another client was last seen to end a transaction with ROLLBACK, as many pools do after each read. */
  readonly readerRolledBackAtMs: number
}

export const keyOf = ({ application, user }: Client): string => `${application}\n${user}`

export function updateKnownClients(last: KnownClients | undefined, { activity, nowMs }: Status): KnownClients {
  const clients = activity?.clients.slice(1) ?? []
  const active = new Map(last?.active)
  for (const client of clients.filter(({ writers, commits }) => writers + commits > 0)) {
    const hasWritten = client.writers > 0 || active.get(keyOf(client))?.hasWritten === true
    active.delete(keyOf(client))
    active.set(keyOf(client), { atMs: nowMs, hasWritten })
  }
  for (const [key, { atMs }] of active)
    if (active.size > RETAINED.clients || nowMs - atMs > RETAINED.ms) active.delete(key)
  const hasReaderRolledBack = clients.some((each) => each.rollbacks > 0 && !active.has(keyOf(each)))
  return { active, readerRolledBackAtMs: hasReaderRolledBack ? nowMs : (last?.readerRolledBackAtMs ?? -Infinity) }
}

export const doReadersRollBack = ({ readerRolledBackAtMs }: KnownClients, nowMs: number): boolean =>
  nowMs - readerRolledBackAtMs <= STATISTICS_DELAY_MS
