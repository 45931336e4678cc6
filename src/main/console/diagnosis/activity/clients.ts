/** The table of a period's clients, their long reads, and the writers that came and went. */
import type { ActivityFinding, ClientRow } from '#contract/activity'
import { BUCKET_MS, clientKey, countOf, mergedBucket, sumOf, weightOf, type MergedBucket } from '#core/activity'
import type { ClientName } from '#core/observation'
import { byRole } from '../../clusters/history/activity-digest'
import { lengthOf, type Period, type SlowFinding } from './period'

/** A writer that is not seen for this long at either end of a period has not written throughout. */
const ABSENCE_MS_MIN = 3 * BUCKET_MS
const CHANGES_MAX = 3
const READS_MAX = 5

const isSame = (one: ClientName | undefined, other: ClientName): boolean =>
  one !== undefined && clientKey(one) === clientKey(other)

const endOf = (bucket: MergedBucket): number => bucket.fromMs + BUCKET_MS * weightOf(bucket)

/** By the key of the client that held the lock. */
function blockedWrites(buckets: readonly MergedBucket[]): Map<string, number> {
  const counts = new Map<string, number>()
  const waiters = buckets.flatMap(({ clients }) => clients).filter(({ caught }) => caught?.lock?.blocker)
  for (const own of Map.groupBy(waiters, clientKey).values()) {
    const waits = own.flatMap(({ caught }) => caught?.lock ?? [])
    for (const [key, behind] of Map.groupBy(waits, ({ blocker }) => blocker && clientKey(blocker)))
      if (key) counts.set(key, (counts.get(key) ?? 0) + countOf(behind))
  }
  return counts
}

/** The buckets are those of one member in one role. */
function rowsOf(buckets: readonly MergedBucket[], slow: readonly SlowFinding[]): ClientRow[] {
  const { nodeId, takesWrites, fromMs, clients } = mergedBucket(buckets)
  const toMs = buckets.reduce((latest, each) => Math.max(latest, endOf(each)), 0)
  const blocked = blockedWrites(buckets)
  return clients.map((client) => {
    const { application, user, addresses, connections, active, writing } = client
    const isSlow = slow.some((each) => each.nodeId === nodeId && isSame(each.client, client))
    const isPartial = writing && Math.max(writing.fromMs - fromMs, toMs - writing.toMs) > ABSENCE_MS_MIN
    return {
      application,
      user,
      addresses,
      nodeId,
      connections,
      active,
      blocks: blocked.get(clientKey(client)) ?? 0,
      writing: writing === undefined ? 'unseen' : !takesWrites ? 'rejected' : isSlow ? 'slowly' : 'yes',
      ...(isPartial && { wrote: { fromMs: writing.fromMs, toMs: writing.toMs } }),
    }
  })
}

/** The busiest first. A client has a row for each member, and for each role that the member had. */
export function clientRows({ buckets }: Period, slow: readonly SlowFinding[]): ClientRow[] | null {
  const listed = buckets.filter(({ polls }) => polls > 0)
  if (listed.length === 0) return null
  const loadOf = ({ active }: ClientRow): number => sumOf(Object.values(active), (sessions) => sessions)
  return byRole(listed)
    .flatMap((each) => rowsOf(each, slow))
    .sort((one, other) => loadOf(other) - loadOf(one))
}

/** The longest first. A statement that a client repeats is listed once. */
export function longReads({ buckets }: Period): ActivityFinding[] {
  const reads = buckets
    .flatMap(({ nodeId, clients }) =>
      clients.flatMap(({ application, user, read }) =>
        read ? ({ kind: 'read', nodeId, client: { application, user }, ...read } as const) : [],
      ),
    )
    .sort((one, other) => other.ageMs - one.ageMs)
  const alike = Map.groupBy(reads, ({ nodeId, client, statement }) => `${nodeId} ${clientKey(client)} ${statement}`)
  return [...alike.values()].slice(0, READS_MAX).flatMap(([longest]) => longest ?? [])
}

/** Only a client that polls kept seeing counts, since one with brief sessions is missed most of the time. */
export function clientChanges(now: Period, before: Period, slow: readonly SlowFinding[]): ActivityFinding[] {
  const listed = [...before.buckets, ...now.buckets].filter(({ takesWrites, polls }) => takesWrites && polls > 0)
  const sightings = listed.flatMap((bucket) =>
    bucket.clients.flatMap(({ application, user, writing }) =>
      writing && (application || user) ? { client: { application, user }, bucket, ...writing } : [],
    ),
  )
  const observedMs = (isWithin: (bucket: MergedBucket) => boolean): number =>
    BUCKET_MS * lengthOf(listed.filter(isWithin))
  const strays = now.buckets
    .flatMap(({ takesWrites, clients }) => (takesWrites ? [] : clients))
    .filter(({ writing }) => writing)
  const changes: ActivityFinding[] = []
  const writers = [...Map.groupBy(sightings, ({ client }) => clientKey(client)).values()]
  for (const own of writers.sort((one, other) => other.length - one.length).slice(0, 10 * CHANGES_MAX)) {
    const [first, last] = [own[0], own.at(-1)]
    if (first === undefined || last === undefined || first === last) continue
    const { client } = first
    const isSteady = 2 * BUCKET_MS * sumOf(own, ({ bucket }) => weightOf(bucket)) >= last.toMs - first.fromMs
    // Slowness alone makes a client with brief sessions visible.
    if (!isSteady || slow.some((each) => isSame(each.client, client))) continue
    if (strays.some((each) => isSame(each, client))) continue
    const absenceMs = ABSENCE_MS_MIN * Math.max(weightOf(first.bucket), weightOf(last.bucket))
    if (first.fromMs >= now.fromMs && observedMs((each) => each.fromMs < first.bucket.fromMs) >= absenceMs)
      changes.push({ kind: 'began', client, atMs: first.fromMs })
    if (last.toMs >= now.fromMs && observedMs((each) => each.fromMs > last.bucket.fromMs) >= absenceMs)
      changes.push({ kind: 'ended', client, atMs: last.toMs })
  }
  return changes.slice(0, CHANGES_MAX)
}
