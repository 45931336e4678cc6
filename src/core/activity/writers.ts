/** Who was writing before a moment, and what has become of them since. */
import type { ClientName } from '../observation'
import { BUCKET_MS, type ActivityBucket, type ClientBucket } from './bucket'
import { clientKey } from './names'

/** How far back a client counts as one that was writing. */
const BEFORE_MS = 120_000
/** A session's last statement shows for some seconds, and a surge is dated only to a few. */
const SETTLE_MS = 6_000

/** A log may show only a part of the name. */
export type NamedClient = Partial<ClientName>

export interface Writer extends ClientName {
  /** It has stopped trying to write, or half of its sessions have. */
  readonly hasLeft: boolean
  readonly isTrying: boolean
}

export const isNamedBy = (client: ClientName, { application, user }: NamedClient): boolean =>
  (!user || user === client.user) && (!application || application === client.application)

const sessionsOf = (name: ClientName, clients: readonly ClientBucket[]): number =>
  Math.max(0, ...clients.map((each) => (clientKey(each) === clientKey(name) ? (each.writing?.sessions ?? 0) : 0)))

/** Covers the members that took writes then, so a writer stays known through a change of leader. */
export function writersBefore(buckets: readonly ActivityBucket[], atMs: number): Writer[] {
  const before = buckets
    .filter(({ takesWrites, fromMs }) => takesWrites && fromMs + BUCKET_MS > atMs - BEFORE_MS)
    .flatMap(({ clients }) => clients.filter(({ writing }) => writing && writing.fromMs < atMs - SETTLE_MS))
  const later = buckets.filter(({ polls, fromMs }) => polls > 0 && fromMs > atMs + SETTLE_MS)
  const after = later.flatMap(({ clients }) => clients)
  const names = new Map(
    before.map(({ application, user }) => [clientKey({ application, user }), { application, user }]),
  )
  return [...names.values()].map((name) => {
    const sessions = sessionsOf(name, after)
    return { ...name, hasLeft: later.length > 0 && 2 * sessions <= sessionsOf(name, before), isTrying: sessions > 0 }
  })
}
