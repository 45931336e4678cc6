/** What became of a former leader's clients: who followed and how soon, and who still writes to it. */
import type { ClientName } from '../observation'
import { BUCKET_MS, type ActivityBucket } from './bucket'
import { clientKey } from './names'

/** A session counts as a writer for up to this long after its last write. */
const ECHO_MS = 4_000
/** A client that stopped writing earlier than this before the leader's end has nothing to follow. */
const WROTE_WITHIN_MS = 60_000
/** A client that had written to both members has left the former one once it was not seen there for this long. */
const LEFT_AFTER_MS = 15_000
/** The change itself was seen only by the next poll. */
const POLL_MS = 500
const OUTCOMES = ['stayed', 'connected', 'followed', 'unseen'] as const

export interface Election {
  readonly atMs: number
  readonly leaderId: string
}

export interface Following {
  readonly client: ClientName
  readonly formerId: string
  readonly leaderId: string
  readonly outcome: (typeof OUTCOMES)[number]
  /** An upper bound, in whole seconds. Omitted if the change was not seen. */
  readonly afterMs?: number
}

interface Change {
  readonly formerId: string
  readonly leaderId: string
  readonly atMs?: number
}

interface Seen {
  readonly fromMs: number
  readonly toMs: number
}

const at = (buckets: readonly ActivityBucket[], id: string): ActivityBucket[] =>
  buckets.filter(({ nodeId }) => nodeId === id)

const leading = (buckets: readonly ActivityBucket[]): ActivityBucket[] =>
  buckets.filter(({ takesWrites }) => takesWrites)

const following = (buckets: readonly ActivityBucket[]): ActivityBucket[] =>
  buckets.filter(({ takesWrites }) => !takesWrites)

/** By the key of each client: when it was first and last seen to write. */
function writersIn(buckets: readonly ActivityBucket[]): Map<string, ClientName & Seen> {
  const writers = new Map<string, ClientName & Seen>()
  for (const { application, user, writing } of buckets.flatMap(({ clients }) => clients)) {
    if (writing === undefined) continue
    const key = clientKey({ application, user })
    writers.set(key, { application, user, fromMs: (writers.get(key) ?? writing).fromMs, toMs: writing.toMs })
  }
  return writers
}

/** Of several members that took writes, as in a sharded cluster, it is the last one that has stopped doing so. */
function formerOf({ atMs, leaderId }: Election, buckets: readonly ActivityBucket[]): string | undefined {
  const others = leading(buckets).filter(({ nodeId }) => nodeId !== leaderId)
  const earlier = others.filter(({ fromMs }) => fromMs <= atMs)
  const hasStopped = ({ nodeId }: ActivityBucket): boolean =>
    at(others, nodeId).every(({ fromMs }) => fromMs <= atMs + BUCKET_MS)
  const latest = earlier.filter(({ fromMs }) => fromMs + BUCKET_MS >= (earlier.at(-1)?.fromMs ?? 0))
  const ids = new Set(latest.map(({ nodeId }) => nodeId))
  const wasLeading = leading(at(buckets, leaderId)).some(
    ({ fromMs }) => fromMs + BUCKET_MS < atMs && fromMs > (earlier.at(-1)?.fromMs ?? 0),
  )
  return wasLeading ? undefined : (ids.size === 1 ? latest[0] : latest.findLast(hasStopped))?.nodeId
}

/** `stray` is when it wrote to the former leader after the change, and `moved` when it wrote to the new one. */
function hasLeft(stray: Seen, moved: Seen | undefined): boolean {
  if (moved === undefined || moved.toMs <= stray.toMs) return false
  return stray.toMs <= moved.fromMs + ECHO_MS || moved.toMs - stray.toMs > LEFT_AFTER_MS
}

function followingOf(
  change: Change,
  earlier: readonly ActivityBucket[],
  later: readonly ActivityBucket[],
): Following[] {
  const { formerId, leaderId, atMs } = change
  const led = leading(at(earlier, formerId))
  const ledUntilMs = (led.at(-1)?.fromMs ?? -Infinity) + BUCKET_MS
  const wrote = writersIn(atMs === undefined ? [] : led.filter(({ fromMs }) => fromMs >= ledUntilMs - WROTE_WITHIN_MS))
  // A former leader that has not noticed its end still takes writes.
  const deposed = at(later, formerId).filter(({ takesWrites, fromMs }) => !takesWrites || fromMs > (atMs ?? Infinity))
  const isEcho = ({ fromMs, toMs }: Seen): boolean => fromMs <= ledUntilMs + ECHO_MS && toMs - fromMs <= ECHO_MS
  const strays = new Map([...writersIn(deposed)].filter(([, seen]) => !isEcho(seen)))
  const arrivals = writersIn(leading(at(later, leaderId)))
  const connected = new Set(deposed.findLast(({ polls }) => polls > 0)?.clients.map(clientKey))
  return [...new Map([...wrote, ...strays])].map(([key, { application, user }]): Following => {
    const [stray, moved] = [strays.get(key), arrivals.get(key)]
    const about = { client: { application, user }, formerId, leaderId }
    if (stray && !hasLeft(stray, moved)) return { ...about, outcome: 'stayed' }
    if (moved === undefined) return { ...about, outcome: connected.has(key) ? 'connected' : 'unseen' }
    if (atMs === undefined) return { ...about, outcome: 'followed' }
    const afterMs = Math.max(0, moved.fromMs - atMs, (stray?.toMs ?? 0) - atMs) + POLL_MS
    return { ...about, outcome: 'followed', afterMs: 1_000 * Math.ceil(afterMs / 1_000) }
  })
}

/** The member that took writes last, unless several did. */
function soleLeaderIn(buckets: readonly ActivityBucket[]): string | undefined {
  const all = leading(buckets)
  const ids = new Set(all.flatMap(({ nodeId, fromMs }) => (fromMs === all.at(-1)?.fromMs ? nodeId : [])))
  return ids.size === 1 ? [...ids][0] : undefined
}

/**
 * Those that were left behind come first. `buckets` cover the period from `fromMs` on, and the time before it.
 * `elections` are those of the period, oldest first. Without one, only a client that writes to a follower is reported.
 */
export function followingIn(
  buckets: readonly ActivityBucket[],
  fromMs: number,
  elections: readonly Election[],
): Following[] {
  const sorted = buckets.toSorted((one, other) => one.fromMs - other.fromMs)
  const since = (all: readonly ActivityBucket[], ms: number): ActivityBucket[] =>
    all.filter((each) => each.fromMs + BUCKET_MS > ms)
  const announced = elections.flatMap((election, index) => {
    const { atMs, leaderId } = election
    const formerId = formerOf(election, sorted)
    // Once the former leader has returned, its clients are right to write to it.
    const untilMs = elections.slice(index + 1).find((each) => each.leaderId === formerId)?.atMs ?? Infinity
    return formerId === undefined ? [] : { formerId, leaderId, atMs, untilMs }
  })
  // One change may be announced twice, as when the new leader's epoch shows only later.
  const changes = announced.filter(({ formerId, leaderId, atMs }, index) =>
    announced
      .slice(0, index)
      .every((each) => each.formerId !== formerId || each.leaderId !== leaderId || each.untilMs <= atMs),
  )
  const seen = changes.flatMap((change) => {
    const { formerId, atMs, untilMs } = change
    const isOver = ({ nodeId, takesWrites, fromMs: startMs }: ActivityBucket): boolean =>
      startMs + (nodeId === formerId && takesWrites ? BUCKET_MS : 0) > untilMs
    const earlier = sorted.filter((each) => each.fromMs <= atMs)
    return followingOf(
      change,
      earlier,
      since(sorted, atMs).filter((each) => !isOver(each)),
    )
  })
  const [period, leaderId] = [since(sorted, fromMs), soleLeaderIn(sorted)]
  const followerIds = new Set(following(period).map(({ nodeId }) => nodeId))
  const unseen = [...followerIds].flatMap((formerId) =>
    leaderId === undefined || leaderId === formerId || changes.some((each) => each.formerId === formerId)
      ? []
      : followingOf({ formerId, leaderId }, sorted, period),
  )
  const rank = ({ outcome }: Following): number => OUTCOMES.indexOf(outcome)
  return [...seen, ...unseen].sort((one, other) => rank(one) - rank(other))
}
