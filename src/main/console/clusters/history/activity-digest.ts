/** What a long period needs of a few minutes of activity: their means, and the slowdowns that those would hide. */
import { mayBeSlow, mergedBucket, slowdownsIn } from '#core/activity'
import type { ActivityBucket, MergedBucket, Slowdown } from '#core/activity'

export interface Digest {
  /** One for each member and role. */
  readonly buckets: readonly MergedBucket[]
  readonly slowdowns: readonly Slowdown[]
}

/** One list for each member and role. */
export const byRole = <Bucket extends ActivityBucket>(buckets: readonly Bucket[]): Bucket[][] => [
  ...Map.groupBy(buckets, ({ nodeId, takesWrites }) => `${takesWrites} ${nodeId}`).values(),
]

/** The buckets of the time before are read only if some write may have been slow. */
export const digestOf = (buckets: readonly ActivityBucket[], readBefore: () => readonly ActivityBucket[]): Digest => ({
  buckets: byRole(buckets).map(mergedBucket),
  slowdowns: buckets.some(mayBeSlow) ? slowdownsIn(buckets, readBefore()) : [],
})

/** Oldest first. Of two for the same member, role and time, as after a restart, the one with more polls counts. */
export function distinctBuckets(buckets: readonly ActivityBucket[]): ActivityBucket[] {
  const byKey = new Map<string, ActivityBucket>()
  for (const bucket of buckets) {
    const key = `${bucket.fromMs} ${bucket.takesWrites} ${bucket.nodeId}`
    if (bucket.polls >= (byKey.get(key)?.polls ?? 0)) byKey.set(key, bucket)
  }
  return [...byKey.values()].sort((one, other) => one.fromMs - other.fromMs)
}
