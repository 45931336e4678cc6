/** Finds the stretches of slow writes in a period of any length, which its mean would hide. */
import type { ClientName } from '../observation'
import { BUCKET_MS, type ActivityBucket } from './bucket'
import { clientKey } from './names'
import { median } from './numbers'
import { SLOW_MS, slownessIn, statementsIn, type Slowness } from './slowness'

const WINDOW_MS = 3 * BUCKET_MS
/** A window is compared with this many earlier buckets in which writes were not slow. */
const BASELINE_BUCKETS = 60
/** Slow windows that are closer than this are one slowdown. */
const PAUSE_MS_MAX = 60_000
/** Of a period's buckets. */
const REGULAR_SHARE = 0.1

export interface Slowdown extends Omit<Slowness, 'bucketsMs' | 'isIsolated'> {
  readonly fromMs: number
  readonly toMs: number
}

export const mayBeSlow = ({ timed, clients }: ActivityBucket): boolean =>
  [timed, ...clients.map((each) => each.timed)].some((each) => each && each.totalMs >= SLOW_MS * each.count) ||
  clients.some(({ caught = {} }) => Object.values(caught).some(({ ageMs }) => 2 * ageMs >= SLOW_MS))

const slowIn = (period: readonly ActivityBucket[], before: readonly ActivityBucket[]): Slowdown[] =>
  slownessIn(period, before)
    .filter(({ latencyMs }) => latencyMs >= SLOW_MS)
    .map(({ bucketsMs, isIsolated: _isIsolated, ...slowness }) => ({
      ...slowness,
      fromMs: bucketsMs[0] ?? 0,
      toMs: (bucketsMs.at(-1) ?? 0) + BUCKET_MS,
    }))

/** Adds the buckets that are not slow to `baseline`, so that a slowdown never becomes what is usual. */
function slowWindows(buckets: readonly ActivityBucket[], baseline: ActivityBucket[]): Slowdown[] {
  const found: Slowdown[] = []
  for (let from = 0, to = 1; from < buckets.length; from = to++) {
    const [first] = buckets.slice(from, to)
    const isSuspect = first !== undefined && mayBeSlow(first)
    while (isSuspect && (buckets[to]?.fromMs ?? Infinity) < first.fromMs + WINDOW_MS) to += 1
    const window = buckets.slice(from, to)
    const slow = isSuspect ? slowIn(window, baseline.slice(-BASELINE_BUCKETS)) : []
    if (slow.length === 0) baseline.push(...window)
    found.push(...slow)
  }
  return found
}

const keyOf = ({ holdup, nodeId, client }: Slowdown): string => `${holdup} ${nodeId} ${client && clientKey(client)}`

/** Joins the parts of each slowdown. They come oldest first. */
export function joinedSlowdowns(parts: readonly Slowdown[]): Slowdown[] {
  const runs: Slowdown[][] = []
  const latest = new Map<string, Slowdown[]>()
  for (const part of parts) {
    const run = latest.get(keyOf(part)) ?? []
    if (part.fromMs - (run.at(-1)?.toMs ?? -Infinity) <= PAUSE_MS_MAX) run.push(part)
    else {
      const begun = [part]
      latest.set(keyOf(part), begun)
      runs.push(begun)
    }
  }
  return runs.map((run) => {
    const { statements, share, ...joined } = run.reduce((earlier, later) => ({
      ...later,
      ...earlier,
      toMs: later.toMs,
    }))
    return {
      ...joined,
      latencyMs: median(run.map(({ latencyMs }) => latencyMs)),
      ...(statements && run.length === 1 && { statements }),
      ...(share && run.every((each) => each.share) && { share: median(run.map((each) => each.share ?? 0)) }),
    }
  })
}

/** A long statement spans windows, and may end too early in the next for that one to be slow. */
function withWholeStatements(slowdown: Slowdown, buckets: readonly ActivityBucket[]): Slowdown {
  const { nodeId, fromMs, toMs } = slowdown
  const own = buckets.filter((each) => each.nodeId === nodeId && each.fromMs >= fromMs && each.fromMs <= toMs)
  return { ...slowdown, ...(slowdown.basis === 'sampled' && statementsIn(own, slowdown)) }
}

const ofWriters = (buckets: readonly ActivityBucket[]): ActivityBucket[] =>
  buckets.filter(({ takesWrites }) => takesWrites).sort((one, other) => one.fromMs - other.fromMs)

/** Each client costs a pass over the buckets, and one that is seldom seen cannot have been slow throughout. */
function withRegulars(buckets: readonly ActivityBucket[]): ActivityBucket[] {
  const counts = new Map<string, number>()
  for (const key of buckets.flatMap(({ clients }) => clients.map(clientKey)))
    counts.set(key, (counts.get(key) ?? 0) + 1)
  const isRegular = (client: ClientName): boolean =>
    (counts.get(clientKey(client)) ?? 0) >= REGULAR_SHARE * buckets.length
  return buckets.map((bucket) => ({ ...bucket, clients: bucket.clients.filter(isRegular) }))
}

/** Both lists may hold the buckets of any members. */
export function slowdownsIn(period: readonly ActivityBucket[], before: readonly ActivityBucket[]): Slowdown[] {
  const buckets = ofWriters(period)
  const baseline: ActivityBucket[] = []
  slowWindows(ofWriters(before), baseline)
  // No window shows a slowdown that came on gradually.
  const throughout = period.some(mayBeSlow) ? slowIn(withRegulars(buckets), baseline) : []
  const stretches = joinedSlowdowns(slowWindows(buckets, baseline)).map((each) => withWholeStatements(each, buckets))
  const known = new Set(stretches.map(keyOf))
  return [...stretches, ...throughout.filter((each) => !known.has(keyOf(each)))]
}
