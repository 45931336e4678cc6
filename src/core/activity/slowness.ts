/** Whether writes were slower in one period than in the time before, and what they waited for. */
import { WAITS, type ClientName, type TimedWrites, type Wait, type Work } from '../observation'
import {
  BUCKET_MS,
  countOf,
  HOLDUPS,
  type ActivityBucket,
  type CaughtWrites,
  type ClientBucket,
  type Holdup,
} from './bucket'
import { clientKey } from './names'
import { median, rounded, sumOf } from './numbers'

/** No faster write counts as slow, unless the user lowers the limit of a rule. */
export const SLOW_MS = 50
/** How many times slower than usual writes must be. A known wait is a finding sooner than a mere slowdown. */
const FACTOR: Readonly<Record<Holdup, number>> = { queue: 5, standby: 5, lock: 5, own: 10 }
/** Of the polls. One lock catches writes for its whole length, so an occasional one reaches a tenth. */
const SHARE_MIN: Readonly<Record<Holdup, number>> = { queue: 0.2, standby: 0.1, lock: 0.2, own: 0.1 }
/** A wait is usual if this share of the earlier buckets with writes shows it. */
const USUAL_SHARE = 0.2
/** Fewer earlier buckets with writes do not show what is usual. */
const BASELINE_MIN = 2
/** Without a baseline, a faster write may be as usual, as with a distant standby. */
const NEVER_USUAL_MS = 400
/** The same for the mean of all of a member's writes, if they are too many for one hiccup to have raised it. */
const NEVER_USUAL_MEAN = { ms: 100, writes: 20 } as const
/** One long statement is a job, and no slowdown. */
const WRITES_MIN = 3
/** Other writes go on if they keep this rate, and this share of their earlier one. */
const OTHERS = { perSecond: 1, share: 0.75 } as const
/** From this share on, the slow writes stand for those of the member. */
const MOST_SHARE = 0.5
/** Polls do not resolve a faster confirmation by a standby. */
const CONFIRM_MS_MIN = 1

/** How many of a member's writes are slow. Without either, most of them are, or it is not known. */
export interface Extent {
  /** Only one or two. The latency is then the age of the older, as the engine last gave it. */
  readonly statements?: number
  /** An estimate, while the other writes go on. */
  readonly share?: number
}

export interface Slowness extends Work, Extent {
  readonly holdup: Holdup
  readonly nodeId: string
  /** `sampled`: twice the median age of the writes that polls caught. `measured`: the engine's own mean. */
  readonly basis: 'sampled' | 'measured'
  readonly latencyMs: number
  /** Omitted if unknown, as when earlier writes were too fast to be caught. */
  readonly usualMs?: number
  /** Omitted if the engine times only the member as a whole. */
  readonly client?: ClientName
  readonly standbyIds?: readonly string[]
  /** Only a statement or two have waited, and the member's other writes have gone on. */
  readonly isIsolated?: true
  /** The starts of the buckets that show it. */
  readonly bucketsMs: readonly number[]
}

interface Seen<Value> {
  readonly bucket: ActivityBucket
  readonly value: Value
}

const seenIn = <Value>(
  buckets: readonly ActivityBucket[],
  find: (bucket: ActivityBucket) => Value | undefined,
): Seen<Value>[] =>
  buckets.flatMap((bucket) => {
    const value = find(bucket)
    return value === undefined ? [] : [{ bucket, value }]
  })

export const hasWrites = ({ takesWrites, writesPerSecond = 0, timed, clients }: ActivityBucket): boolean =>
  takesWrites && (writesPerSecond > 0 || timed !== undefined || clients.some(({ writing }) => writing))

/** False if these buckets do not show what is usual. */
export const isBaseline = (buckets: readonly ActivityBucket[]): boolean =>
  buckets.filter(hasWrites).length >= BASELINE_MIN

const clientIn = ({ clients }: ActivityBucket, name: ClientName): ClientBucket | undefined =>
  clients.find((each) => clientKey(each) === clientKey(name))

const pollsOf = (caught: readonly CaughtWrites[]): number => sumOf(caught, ({ polls }) => polls)

/** Only a statement or two, which polls have followed. One that a single poll has caught may stand for many. */
const areStatements = (caught: readonly CaughtWrites[]): boolean =>
  countOf(caught) < WRITES_MIN && pollsOf(caught) >= 2 * countOf(caught)

/** A write is caught halfway through, on average, but is never taken for older than any was seen. */
function sampledMs(caught: readonly CaughtWrites[]): number {
  const oldestMs = Math.max(...caught.map((each) => each.oldestMs ?? each.ageMs + Math.min(each.ageMs, BUCKET_MS / 2)))
  if (areStatements(caught)) return oldestMs
  return Math.min(oldestMs, rounded(2 * median(caught.map(({ ageMs }) => ageMs))))
}

/** Of several findings together. */
export function extentOf(all: readonly Extent[]): Extent {
  const statements = sumOf(all, (each) => each.statements ?? Infinity)
  const share = sumOf(all, (each) => each.share ?? Infinity)
  return { ...(statements < WRITES_MIN && { statements }), ...(share < MOST_SHARE && { share: rounded(share) }) }
}

/** Follows a client's statement or two through these buckets. Null if there were more, or none. */
export function statementsIn(
  buckets: readonly ActivityBucket[],
  { client, holdup }: Pick<Slowness, 'client' | 'holdup'>,
): (Required<Pick<Slowness, 'statements' | 'latencyMs'>> & { readonly toMs: number }) | null {
  const seen = seenIn(buckets, (bucket) => client && clientIn(bucket, client)?.caught?.[holdup])
  const [caught, last] = [seen.map(({ value }) => value), seen.at(-1)]
  if (last === undefined || !areStatements(caught)) return null
  return { statements: countOf(caught), latencyMs: sampledMs(caught), toMs: last.bucket.fromMs + BUCKET_MS }
}

const meanMs = (timed: readonly TimedWrites[]): number =>
  rounded(sumOf(timed, ({ totalMs }) => totalMs) / sumOf(timed, ({ count }) => count))

/** The latency of all writes in these buckets. Null if none was timed or caught. */
export function latencyIn(
  buckets: readonly ActivityBucket[],
): Pick<Slowness, 'basis' | 'latencyMs' | 'statements'> | null {
  const ofWriters = buckets.filter(({ takesWrites }) => takesWrites)
  const timed = ofWriters.flatMap(({ timed: own }) => own ?? [])
  if (timed.length > 0) return { basis: 'measured', latencyMs: meanMs(timed) }
  const clients = ofWriters.flatMap((each) => each.clients)
  const byName = new Map(clients.map((each): [string, ClientBucket[]] => [clientKey(each), []]))
  for (const each of clients) byName.get(clientKey(each))?.push(each)
  const groups = [...byName.values()]
    .flatMap((own) => HOLDUPS.map((holdup) => own.flatMap(({ caught }) => caught?.[holdup] ?? [])))
    .flatMap((caught) => (caught.length > 0 ? { caught, count: countOf(caught), latencyMs: sampledMs(caught) } : []))
  let half = sumOf(groups, ({ count }) => count) / 2
  const middle = groups.sort((one, other) => one.latencyMs - other.latencyMs).find(({ count }) => (half -= count) < 0)
  // Polls catch mostly the long writes. By Little's law, the mean is no more than the busy sessions allow.
  const busyMs = BUCKET_MS * sumOf(clients, ({ active }) => sumOf(WAITS, (wait) => active[wait] ?? 0))
  const boundMs = rounded(busyMs / writesIn(ofWriters))
  if (middle && !areStatements(middle.caught) && boundMs > 0 && FACTOR.own * boundMs < middle.latencyMs)
    return { basis: 'sampled', latencyMs: boundMs }
  if (middle)
    return {
      basis: 'sampled',
      latencyMs: middle.latencyMs,
      ...(areStatements(middle.caught) && { statements: middle.count }),
    }
  const ofClients = clients.flatMap(({ timed: own }) => own ?? [])
  return ofClients.length > 0 ? { basis: 'measured', latencyMs: meanMs(ofClients) } : null
}

function slownessOf(seen: readonly Seen<unknown>[], holdup: Holdup) {
  const { nodeId = '' } = seen.at(-1)?.bucket ?? {}
  const standbyIds = holdup === 'standby' && seen.findLast(({ bucket }) => bucket.standbyIds)?.bucket.standbyIds
  return { holdup, nodeId, ...(standbyIds && { standbyIds }), bucketsMs: seen.map(({ bucket }) => bucket.fromMs) }
}

/** A client that connects for each write is hardly seen until it is slow. It was there if nobody else wrote. */
function mayHaveWritten(name: ClientName, before: readonly ActivityBucket[]): boolean {
  const writers = seenIn(before, ({ clients }) => clients.find(({ writing }) => writing))
  const own = seenIn(before, (bucket) => clientIn(bucket, name)?.writing)
  return own.length >= BASELINE_MIN || before.length < BASELINE_MIN || writers.length < before.length / 2
}

/** The details of the oldest writes prevail. */
function workOf(caught: readonly CaughtWrites[]): Work {
  const all = Object.assign({}, ...caught.toSorted((one, other) => one.ageMs - other.ageMs)) as CaughtWrites
  const { polls: _polls, count: _count, carried: _carried, ageMs: _ageMs, oldestMs: _oldestMs, ...work } = all
  return work
}

const shareOf = (caught: readonly CaughtWrites[], buckets: readonly ActivityBucket[]): number =>
  pollsOf(caught) / sumOf(buckets, ({ polls }) => polls)

const rateIn = (buckets: readonly ActivityBucket[]): number =>
  median(buckets.flatMap(({ writesPerSecond }) => writesPerSecond ?? []))

const writesIn = (buckets: readonly ActivityBucket[]): number =>
  sumOf(buckets, ({ writesPerSecond = 0 }) => (writesPerSecond * BUCKET_MS) / 1_000)

const haveOthersGoneOn = (period: readonly ActivityBucket[], before: readonly ActivityBucket[]): boolean =>
  rateIn(period) >= Math.max(OTHERS.perSecond, OTHERS.share * rateIn(before))

/**
 * The share of the member's writes that a client's slow ones make up. Polls miss brief writes, whose number follows
 * from the sessions that they keep busy, by Little's law.
 */
function slowShareIn(seen: readonly Seen<CaughtWrites>[], name: ClientName, holdup: Holdup): number {
  const [buckets, caught] = [seen.map(({ bucket }) => bucket), seen.map(({ value }) => value)]
  const busyMs = sumOf(buckets, (bucket) => {
    const { active = {}, writing } = clientIn(bucket, name) ?? {}
    const sessions = sumOf(holdup === 'lock' ? [holdup] : WAITS, (wait) => active[wait] ?? 0)
    return BUCKET_MS * Math.min(sessions, writing?.sessions ?? sessions)
  })
  const slow = Math.max(countOf(caught), busyMs / Math.max(1, sampledMs(caught)))
  return slow / writesIn(buckets)
}

/** The mean time for which a commit waits for standbys, by Little's law. Undefined if writes were not counted. */
function confirmMsIn(buckets: readonly ActivityBucket[]): number | undefined {
  const counted = buckets.filter(({ polls, writesPerSecond }) => polls > 0 && writesPerSecond !== undefined)
  const waiting = sumOf(counted, ({ clients }) => sumOf(clients, ({ active }) => active.standby ?? 0))
  if (counted.length === 0) return undefined
  return waiting && (1_000 * waiting) / sumOf(counted, ({ writesPerSecond = 0 }) => writesPerSecond)
}

function areStandbysSlower(period: readonly ActivityBucket[], before: readonly ActivityBucket[]): boolean {
  const usualMs = before.length < BASELINE_MIN ? undefined : confirmMsIn(before)
  const leastMs = usualMs === undefined ? NEVER_USUAL_MS : FACTOR.standby * Math.max(CONFIRM_MS_MIN, usualMs)
  return (confirmMsIn(period) ?? 0) >= leastMs
}

const pollsWith = (clients: readonly ClientBucket[], holdup: Holdup): number =>
  sumOf(clients, ({ caught }) => caught?.[holdup]?.polls ?? 0)

/** True if polls have caught the client's writes in no other holdup half as often. */
const prevails = (clients: readonly ClientBucket[], holdup: Holdup): boolean =>
  HOLDUPS.every((other) => other === holdup || 2 * pollsWith(clients, other) < pollsWith(clients, holdup))

/** True if the client's sessions, which may also read, have spent at least half of their time in this wait. */
function isMainWait(clients: readonly ClientBucket[], wait: Wait): boolean {
  const timeIn = (each: Wait): number => sumOf(clients, ({ active }) => active[each] ?? 0)
  return 2 * timeIn(wait) >= sumOf(WAITS, timeIn)
}

/** Writes spend most of their time there, so those ages stand for whole writes. */
const mostCaught = (client: ClientBucket | undefined): CaughtWrites[] =>
  Object.values(client?.caught ?? {})
    .sort((one, other) => other.polls - one.polls)
    .slice(0, 1)

function sampledSlowness(
  period: readonly ActivityBucket[],
  before: readonly ActivityBucket[],
  name: ClientName,
  holdup: Holdup,
): Slowness | null {
  const seen = seenIn(period, (bucket) => clientIn(bucket, name)?.caught?.[holdup])
  const caught = seen.map(({ value }) => value)
  if (caught.length === 0 || shareOf(caught, period) < SHARE_MIN[holdup]) return null
  // The writes that a poll or two catch together may be one hiccup.
  const areFew = Math.min(countOf(caught), pollsOf(caught)) < WRITES_MIN
  if (holdup === 'own' && (areFew || !mayHaveWritten(name, before))) return null
  // Every client's commits wait for the same standbys.
  const waiterIn = (bucket: ActivityBucket): ClientBucket | undefined =>
    holdup === 'standby' || (holdup === 'queue' && !clientIn(bucket, name)?.caught)
      ? bucket.clients.find((each) => each.caught?.standby)
      : clientIn(bucket, name)
  const earlier = before.flatMap((bucket) => waiterIn(bucket)?.caught?.[holdup] ?? [])
  const latencyMs = sampledMs(caught)
  const usualOf = (all: readonly CaughtWrites[]): number | undefined =>
    all.length >= Math.max(BASELINE_MIN, USUAL_SHARE * before.length) ? sampledMs(all) : undefined
  const usualMs = usualOf(before.flatMap((bucket) => mostCaught(waiterIn(bucket))))
  const comparedMs = holdup === 'standby' || holdup === 'lock' ? usualOf(earlier) : usualMs
  // Polls catch a fast writer mostly in its hiccups, which overstate what is usual.
  const isMoreOften =
    shareOf(caught, period) >= FACTOR.own * shareOf(earlier, before) && rateIn(period) <= rateIn(before)
  const isSlower = latencyMs >= FACTOR[holdup] * (comparedMs ?? 0) || (holdup === 'own' && isMoreOften)
  if (before.length < BASELINE_MIN ? latencyMs < NEVER_USUAL_MS : !isSlower) return null
  const isPartial = (holdup === 'lock' || holdup === 'own') && haveOthersGoneOn(period, before)
  return {
    ...slownessOf(seen, holdup === 'queue' && areStandbysSlower(period, before) ? 'standby' : holdup),
    ...workOf(caught),
    client: { application: name.application, user: name.user },
    basis: 'sampled',
    latencyMs,
    ...extentOf([
      {
        ...(areStatements(caught) && { statements: countOf(caught) }),
        ...(isPartial && { share: slowShareIn(seen, name, holdup) }),
      },
    ]),
    ...(areFew && haveOthersGoneOn(period, before) && { isIsolated: true }),
    ...(usualMs !== undefined && usualMs <= latencyMs / FACTOR[holdup] && { usualMs }),
  }
}

/** The age of a write includes its earlier waits, so the one in which a poll catches it may not be what slows it. */
function slownessOfClient(
  period: readonly ActivityBucket[],
  before: readonly ActivityBucket[],
  name: ClientName,
): Slowness[] {
  const clients = period.flatMap((bucket) => clientIn(bucket, name) ?? [])
  const isOfStandby =
    prevails(clients, 'standby') || isMainWait(clients, 'standby') || areStandbysSlower(period, before)
  const found: Slowness[] = []
  let mostPolls = 0
  for (const holdup of HOLDUPS) {
    const polls = pollsWith(clients, holdup)
    if (holdup === 'standby' ? !isOfStandby : holdup === 'own' && polls < mostPolls) continue
    const slowness = sampledSlowness(period, before, name, holdup)
    if (slowness === null || found.some((each) => each.holdup === slowness.holdup)) continue
    const { blocker: _occasional, ...unblocked } = slowness
    found.push(holdup === 'own' && !isMainWait(clients, 'lock') ? unblocked : slowness)
    mostPolls = Math.max(mostPolls, polls)
  }
  return found
}

/** `name` is undefined for the member as a whole. */
function measuredSlowness(
  period: readonly ActivityBucket[],
  before: readonly ActivityBucket[],
  name: ClientName | undefined,
): Slowness | null {
  const timedIn = (bucket: ActivityBucket): TimedWrites | undefined => (name ? clientIn(bucket, name) : bucket)?.timed
  const seen = seenIn(period, timedIn)
  const timed = seen.map(({ value }) => value)
  const writes = sumOf(timed, ({ count }) => count)
  if (writes < WRITES_MIN) return null
  const isStandby = 2 * sumOf(timed, ({ standbyMs = 0 }) => standbyMs) > sumOf(timed, ({ totalMs }) => totalMs)
  const holdup = isStandby ? 'standby' : 'own'
  const earlier = seenIn(before, timedIn).map(({ value }) => meanMs([value]))
  const usualMs = earlier.length >= BASELINE_MIN ? median(earlier) : undefined
  // A new job's long statements are no slowdown.
  if (name && usualMs === undefined && before.length >= BASELINE_MIN) return null
  // Some drivers report waits for standbys only while they are slow.
  const wasFast = isStandby && before.length >= BASELINE_MIN
  const neverUsualMs = isStandby || name || writes < NEVER_USUAL_MEAN.writes ? NEVER_USUAL_MS : NEVER_USUAL_MEAN.ms
  const leastMs = usualMs === undefined ? (wasFast ? SLOW_MS : neverUsualMs) : FACTOR[holdup] * usualMs
  const latencyMs = meanMs(timed)
  if (latencyMs < leastMs) return null
  const slow = seen.filter(({ value }) => meanMs([value]) >= leastMs / 2)
  const clients = slow.flatMap(({ bucket }) => (name ? (clientIn(bucket, name) ?? []) : bucket.clients))
  const isPartial = name && !isStandby && haveOthersGoneOn(period, before)
  return {
    ...slownessOf(slow, holdup),
    ...workOf(clients.flatMap(({ caught }) => caught?.[holdup] ?? [])),
    ...(name && { client: { application: name.application, user: name.user } }),
    basis: 'measured',
    latencyMs,
    ...(isPartial && extentOf([{ share: writes / writesIn(period) }])),
    ...(usualMs !== undefined && { usualMs }),
  }
}

/** Waits for others come first, and the slowest of each kind. Both lists may hold the buckets of any members. */
export function slownessIn(period: readonly ActivityBucket[], earlier: readonly ActivityBucket[]): Slowness[] {
  const [now, before] = [period.filter(({ takesWrites }) => takesWrites), earlier.filter(hasWrites)]
  const found = [...new Set(now.map(({ nodeId }) => nodeId))].flatMap((nodeId) => {
    const own = now.filter((each) => each.nodeId === nodeId)
    const busy = own.flatMap(({ clients }) => clients.filter(({ caught, timed }) => caught ?? timed))
    const names = [...new Map(busy.map((each) => [clientKey(each), each])).values()]
    const sampled = names.flatMap((name) => slownessOfClient(own, before, name))
    const measured = [undefined, ...names].flatMap((name) => measuredSlowness(own, before, name) ?? [])
    return sampled.length > 0 ? [...sampled, ...measured.filter(({ holdup }) => holdup === 'standby')] : measured
  })
  const rank = ({ holdup }: Slowness): number => Number(holdup === 'own')
  return found.sort((one, other) => rank(one) - rank(other) || other.latencyMs - one.latencyMs)
}
