/** Who was writing before a moment, and what has become of them since. */
import type { ClientName } from '../observation'
import { BUCKET_MS, type ActivityBucket, type ClientBucket } from './bucket'
import { clientKey } from './names'

/** How far back a client counts as one that was writing. */
const BEFORE_MS = 120_000
/** A session's last statement shows for some seconds, and a surge is dated only to a few. */
const SETTLE_MS = 6_000
const STEADY_BUCKETS = 3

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

const isSeenIn = ({ clients }: ActivityBucket, name: ClientName): boolean => sessionsOf(name, clients) > 0

/** Covers the members that took writes then, so a writer stays known through a change of leader. */
export function writersBefore(buckets: readonly ActivityBucket[], atMs: number): Writer[] {
  const earlier = buckets.filter(
    ({ takesWrites, fromMs }) => takesWrites && fromMs + BUCKET_MS > atMs - BEFORE_MS && fromMs < atMs - SETTLE_MS,
  )
  const later = buckets.filter(({ polls, fromMs }) => polls > 0 && fromMs > atMs + SETTLE_MS)
  const before = earlier.flatMap(({ clients }) =>
    clients.filter(({ writing }) => writing && writing.fromMs < atMs - SETTLE_MS),
  )
  const after = later.flatMap(({ clients }) => clients)
  return [...new Map(before.map((each) => [clientKey(each), each])).values()].map(({ application, user }) => {
    const name = { application, user }
    const sessions = sessionsOf(name, after)
    // The absence of a writer that polls catch only now and then proves nothing.
    const wouldShow = later.length > 0 && earlier.slice(-STEADY_BUCKETS).every((each) => isSeenIn(each, name))
    return { ...name, hasLeft: wouldShow && 2 * sessions <= sessionsOf(name, before), isTrying: sessions > 0 }
  })
}
