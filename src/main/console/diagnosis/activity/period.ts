/** What is known of a span of time, and its means. */
import type { ActivityFinding } from '#contract/activity'
import type { Span } from '#contract/availability'
import { latencyIn, rounded, sumOf, weightOf, type MergedBucket } from '#core/activity'

export interface Period extends Span {
  /** Oldest first. */
  readonly buckets: readonly MergedBucket[]
  /** The latency that the engine reports, in the same shape. */
  readonly commits: readonly MergedBucket[]
}

export type SlowFinding = Extract<ActivityFinding, { readonly kind: 'slow' }>

export function groupedBy<Item, Key>(items: readonly Item[], keyOf: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>()
  for (const item of items) {
    const group = groups.get(keyOf(item)) ?? []
    groups.set(keyOf(item), group)
    group.push(item)
  }
  return groups
}

/** For how many buckets' time any of these members was observed. */
export const lengthOf = (buckets: readonly MergedBucket[]): number =>
  sumOf([...groupedBy(buckets, ({ fromMs }) => fromMs).values()], (each) => Math.max(...each.map(weightOf)))

/** The mean over the observed time of a sum over the members. Null if no bucket has the value. */
export function meanOf(
  buckets: readonly MergedBucket[],
  valueOf: (bucket: MergedBucket) => number | undefined,
): number | null {
  const known = buckets.filter((each) => valueOf(each) !== undefined)
  const total = sumOf(known, (each) => weightOf(each) * (valueOf(each) ?? 0))
  return known.length === 0 ? null : rounded(total / lengthOf(known), 3)
}

export const writesPerSecondIn = (buckets: readonly MergedBucket[]): number | null =>
  meanOf(buckets, ({ takesWrites, writesPerSecond }) => (takesWrites ? writesPerSecond : undefined))

export const latencyOf = ({ buckets, commits }: Pick<Period, 'buckets' | 'commits'>): ReturnType<typeof latencyIn> =>
  latencyIn(buckets) ?? latencyIn(commits)
