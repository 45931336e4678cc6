/** What is known of a span of time, and its means. */
import type { ActivityFinding } from '#contract/activity'
import type { Span } from '#contract/availability'
import { BUCKET_MS, latencyIn, rounded, sumOf, weightOf, type MergedBucket } from '#core/activity'

export interface Period extends Span {
  /** Oldest first. */
  readonly buckets: readonly MergedBucket[]
  /** The latency that the engine reports, in the same shape. */
  readonly commits: readonly MergedBucket[]
}

export type SlowFinding = Extract<ActivityFinding, { readonly kind: 'slow' }>

/** The time in which any of these members was observed, in buckets. */
export function lengthOf(buckets: readonly MergedBucket[]): number {
  let [length, counted] = [0, -Infinity]
  for (const bucket of buckets.toSorted((one, other) => one.fromMs - other.fromMs)) {
    const start = bucket.fromMs / BUCKET_MS
    const end = Math.max(counted, start + weightOf(bucket))
    length += end - Math.max(counted, start)
    counted = end
  }
  return length
}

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
