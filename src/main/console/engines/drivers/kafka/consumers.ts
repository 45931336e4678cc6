/** Watches the consumer groups that one broker coordinates. */
import type { ConsumerGroupList, Reading } from '#core/observation'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import type { KafkaClient } from './client'
import type { Cluster } from './cluster'
import { judgeGroup, worstFirst, type GroupMemory, type JudgedGroup } from './consumer-lag'
import { readGroupOffsets } from './consumer-requests'
import type { Metadata, Partition } from './metadata'
import { listOffsets } from './offsets'
import { Task } from './task'

/** By the committed offsets of the whole cluster: 50,000 are read every two minutes. */
const INTERVAL = { minMs: 4_000, perOffsetMs: 2.3, maxMs: 118_000 } as const
/** What the observations of all brokers list together. */
const LISTED_MAX = { groups: 1_000, partitions: 1_000, alerts: 200 } as const
/** So many brokers carry the alerts of all groups, so that the failure of one interrupts none. */
const CARRIERS = 3
const LEADER_TIMEOUT_MS = 3_000
/** How long a report outlasts reads that fail, as while a coordinator loads its groups. */
const GRACE_MS = 30_000
const FORGET_AFTER_MS = 600_000
/** The start of a log is read from this lag on. */
const RETENTION_LAG_MIN = 1_000n

export interface ConsumerReport {
  readonly list: ConsumerGroupList
  /** Of all groups; null if it is not known for some. */
  readonly lag: number | null
}

/** By group. A stall outlasts a change of coordinator. */
const memories = new WeakMap<Cluster, Map<string, GroupMemory>>()

const mostUrgentFirst = (one: JudgedGroup, other: JudgedGroup): number =>
  Math.sign(other.readings.length) - Math.sign(one.readings.length) ||
  Number(other.memory.wasActive) - Number(one.memory.wasActive) ||
  worstFirst(one.group, other.group)

/** Returns those that the observation of this broker carries. */
export function consumerReadings(id: string, { responding, metadata, consumerAlerts }: Cluster): Reading[] {
  if (responding.indexOf(id) >= CARRIERS) return []
  const offsets = metadata?.topics.get('__consumer_offsets')?.partitions ?? []
  const lacksCoordinator = offsets.some(({ leaderId }) => !responding.includes(leaderId ?? ''))
  return consumerAlerts.at(performance.now(), lacksCoordinator)
}

function reportOn(judged: readonly JudgedGroup[], brokers: number): ConsumerReport {
  const shareOf = (total: number): number => Math.ceil(total / brokers)
  const worst = judged.slice(0, shareOf(LISTED_MAX.groups))
  const partitionsMax = Math.ceil(shareOf(LISTED_MAX.partitions) / worst.length)
  const listed = worst.map(({ group }) => ({ ...group, partitions: group.partitions.slice(0, partitionsMax) }))
  return {
    list: {
      listed: listed.sort((one, other) => (one.name < other.name ? -1 : 1)),
      total: judged.length,
      atMs: Date.now(),
    },
    lag: judged.some(({ group }) => group.isLowerBound)
      ? null
      : judged.reduce((sum, { group }) => sum + (group.lag ?? 0), 0),
  }
}

export class Consumers {
  readonly #task: Task
  readonly #client: KafkaClient
  readonly #cluster: Cluster
  #report: ConsumerReport | null = null
  #everyMs = 0
  #readAtMs = Infinity
  /** How many brokers had a session at the last read. At first, the leaders are not all among them. */
  #peerCount = 0
  #overdueSinceMs = Infinity

  constructor(client: KafkaClient, cluster: Cluster) {
    this.#task = new Task('ListGroups', client)
    this.#client = client
    this.#cluster = cluster
  }

  get report(): ConsumerReport | null {
    return performance.now() - this.#overdueSinceMs > GRACE_MS ? null : this.#report
  }

  async refresh(): Promise<void> {
    const { metadata, peers } = this.#cluster
    const mayKnowMore = peers.size > this.#peerCount && this.#report?.lag === null
    if (metadata !== null) await this.#task.run(mayKnowMore ? 0 : this.#everyMs, () => this.#read(metadata))
  }

  async #read(metadata: Metadata): Promise<void> {
    this.#overdueSinceMs = Math.min(this.#overdueSinceMs, performance.now())
    const groups = await readGroupOffsets(this.#client, metadata)
    const offsets = groups.flatMap(({ committed }) => [...(committed ?? [])])
    const assigned = groups.flatMap(({ consumers }) => [...(consumers?.keys() ?? [])])
    this.#peerCount = this.#cluster.peers.size
    const ends = await this.#askLeaders('high-watermark', [...offsets.map(([partition]) => partition), ...assigned])
    // Kafka Streams deletes the records of these topics once it has read them.
    const far = offsets.filter(
      ([{ groupId, topic }, offset]) =>
        (ends.get(groupId) ?? 0n) - offset >= RETENTION_LAG_MIN && !topic.endsWith('-repartition'),
    )
    const starts = await this.#askLeaders(
      'log-start',
      far.map(([partition]) => partition),
    )

    const [nowMs, known] = [performance.now(), memories.get(this.#cluster) ?? new Map<string, GroupMemory>()]
    const alerts = this.#cluster.consumerAlerts
    memories.set(this.#cluster, known)
    for (const [name, { atMs }] of known) if (nowMs - atMs > FORGET_AFTER_MS && !alerts.has(name)) known.delete(name)
    const judged = groups.map((group) => {
      const result = judgeGroup(group, { starts, ends }, known.get(group.name), nowMs)
      known.set(group.name, result.memory)
      return result
    })
    const brokers = Math.max(1, metadata.brokers.length)
    this.#report = reportOn(judged.sort(mostUrgentFirst), brokers)
    this.#everyMs = Math.min(INTERVAL.maxMs, INTERVAL.minMs + INTERVAL.perOffsetMs * offsets.length * brokers)
    this.#overdueSinceMs = Infinity
    // Polls may be rarer than reads are due.
    const standsForMs = 2 * Math.max(this.#everyMs, nowMs - this.#readAtMs) + GRACE_MS
    this.#readAtMs = nowMs
    for (const [at, { group, readings }] of judged.entries())
      alerts.set(group.name, at < LISTED_MAX.alerts / brokers ? readings : [], nowMs, standsForMs)
  }

  /** The partitions of a leader that does not respond are left out. */
  async #askLeaders(
    which: 'high-watermark' | 'log-start',
    partitions: readonly Partition[],
  ): Promise<Map<string, bigint>> {
    const { peers, failingSinceMs } = this.#cluster
    const [wanted, found] = [[...new Set(partitions)], new Map<string, bigint>()]
    await Promise.all(
      Array.from(peers, async ([id, { logs }]) => {
        const led = failingSinceMs.has(id) ? [] : wanted.filter(({ leaderId }) => leaderId === id)
        const offsets = await withTimeoutOr(
          listOffsets(logs, which, led).catch(() => null),
          LEADER_TIMEOUT_MS,
          null,
        )
        for (const [groupId, offset] of offsets ?? []) found.set(groupId, offset)
      }),
    )
    return found
  }
}
