/** The log ends and high watermarks of one broker's replicas. They show lag, and writes that hang. */
import type { GroupFacts } from '#core/observation'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import type { ReplicaOffsets } from '../../polling/isr-groups'
import { isBelowMinimum } from './census'
import type { KafkaClient } from './client'
import type { Cluster } from './cluster'
import { partitionId } from './identity'
import type { Partition } from './metadata'

/** ListOffsets returns the leader's high watermark to a consumer, and any log end offset to the debugging id. */
const REPLICA_IDS = { 'high-watermark': -1, 'log-start': -1, 'log-end': -2 } as const
const [LATEST, EARLIEST] = [-1n, -2n]
const FOLLOWER_TIMEOUT_MS = 500
/** Replication takes milliseconds, so a high watermark never rests behind the log end for this long. */
const STUCK_AFTER_MS = 5_000
/** A producer waits for `request.timeout.ms`, by default 30 s, before it writes again or looks for another leader. */
const WRITTEN_FOR_MS = 33_000

/** Returns the offsets by group id. A partition with an error is left out. */
export async function listOffsets(
  client: Pick<KafkaClient, 'send'>,
  which: keyof typeof REPLICA_IDS,
  partitions: readonly Pick<Partition, 'topic' | 'index'>[],
): Promise<Map<string, bigint>> {
  const offsets = new Map<string, bigint>()
  if (partitions.length === 0) return offsets
  const byTopic = new Map<string, number[]>()
  for (const { topic, index } of partitions)
    if (byTopic.get(topic)?.push(index) === undefined) byTopic.set(topic, [index])
  const { topics } = await client.send('LIST_OFFSETS', {
    replicaId: REPLICA_IDS[which],
    isolationLevel: 0,
    topics: Array.from(byTopic, ([name, indexes]) => ({
      name,
      partitions: indexes.map((partitionIndex) => ({
        partitionIndex,
        currentLeaderEpoch: -1,
        timestamp: which === 'log-start' ? EARLIEST : LATEST,
      })),
    })),
  })
  for (const topic of topics)
    for (const { partitionIndex, errorCode, offset } of topic.partitions)
      if (errorCode === 0 && offset >= 0n) offsets.set(partitionId(topic.name, partitionIndex), offset)
  return offsets
}

export interface Offsets {
  readonly atMs: number
  readonly replicas: ReadonlyMap<string, ReplicaOffsets>
  /** Of the partitions that it leads. */
  readonly facts: ReadonlyMap<string, GroupFacts>
  /** A counter of the records that were committed to those. */
  readonly records: number
  /** When its log last grew, for each partition with uncommitted records that it claims to lead. */
  readonly grewAtMs: ReadonlyMap<string, number>
}

export async function readOffsets(
  client: KafkaClient,
  self: string,
  partitions: readonly Partition[],
  { peers, failingSinceMs, down, metadata }: Cluster,
  before: Offsets | null,
): Promise<Offsets> {
  const led = partitions.filter(({ leaderId }) => leaderId === self)
  // The log end is read first, so that later writes look neither uncommitted nor like lag.
  const [ends, watermarks] = await Promise.all([
    listOffsets(client, 'log-end', partitions),
    listOffsets(client, 'high-watermark', led),
  ])
  const atMs = performance.now()
  const replicas = new Map<string, ReplicaOffsets>(Array.from(ends, ([id, last]) => [id, { last }]))
  const facts = new Map<string, GroupFacts>()
  const trailing = new Map<string, (Partition & { readonly end: bigint; readonly behind: Map<string, bigint> })[]>()
  const grewAtMs = new Map<string, number>()
  let records = before?.records ?? 0
  for (const partition of led) {
    const { groupId, topic, index, inSync } = partition
    const [end, committed, earlier] = [
      ends.get(groupId),
      watermarks.get(groupId),
      before?.replicas.get(groupId)?.committed,
    ]
    const isDeposed = metadata?.topics.get(topic)?.partitions[index]?.leaderId !== self
    // It is named as the leader, but does not serve the partition.
    if ((end ?? committed) === undefined && !isDeposed)
      facts.set(groupId, { commits: 0n, waiting: [{ on: 'commit', isUncertain: true }] })
    if (end === undefined) continue
    const isCommitted = committed !== undefined && committed >= end
    const behind = new Map<string, bigint>()
    replicas.set(groupId, { last: isCommitted ? committed : end, committed, behind })
    const hasGrown = end > (before?.replicas.get(groupId)?.last ?? end)
    if (!isCommitted) grewAtMs.set(groupId, hasGrown ? atMs : (before?.grewAtMs.get(groupId) ?? -Infinity))
    if (isDeposed) {
      if (committed !== undefined && atMs - (grewAtMs.get(groupId) ?? -Infinity) < WRITTEN_FOR_MS)
        facts.set(groupId, {
          stranded: Number(end - committed),
          strandedReason: { rule: 'kafka.deposed-leader', subject: 'leader', detail: groupId, afterMs: 0 },
        })
      continue
    }
    if (committed !== undefined && earlier !== undefined && committed > earlier) records += Number(committed - earlier)
    for (const id of partition.replicas.filter((each) => each !== self)) {
      if (inSync.includes(id) && isCommitted) behind.set(id, 0n)
      else if (!inSync.includes(id) || committed === earlier)
        trailing.set(id, [...(trailing.get(id) ?? []), { ...partition, end, behind }])
    }
    // Too few replicas, or a dead one, have an alert of their own.
    if (committed === undefined || isBelowMinimum(partition) || inSync.some((id) => down.has(id))) continue
    const reason = {
      rule: 'kafka.commits-stuck',
      subject: 'acks=all',
      detail: groupId,
      afterMs: STUCK_AFTER_MS,
    } as const
    facts.set(groupId, { commits: committed, waiting: isCommitted ? [] : [{ on: 'commit', reason }] })
  }
  await Promise.all(
    Array.from(trailing, async ([id, asked]) => {
      const follower = failingSinceMs.has(id) ? undefined : peers.get(id)?.logs
      if (follower === undefined) return
      const theirs = await withTimeoutOr(
        listOffsets(follower, 'log-end', asked).catch(() => null),
        FOLLOWER_TIMEOUT_MS,
        null,
      )
      for (const { groupId, end, behind } of asked) {
        const last = theirs?.get(groupId)
        if (last !== undefined) behind.set(id, end > last ? end - last : 0n)
      }
    }),
  )
  return { atMs, replicas, facts, records, grewAtMs }
}
