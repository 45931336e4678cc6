/** Builds one node's observation and progress facts from what was read. */
import { listFirstNames } from '#core/base'
import { unknown, type GroupFacts, type GroupObservation, type Reading } from '#core/observation'
import type { MemberResponse } from '../../engine'
import type { Fetched } from '../../polling/background-fetch'
import { compactMetricValues } from '../../polling/broker-metrics'
import { IsrGroups, type ReplicaOffsets } from '../../polling/isr-groups'
import type { KnownMember } from '../../polling/membership'
import {
  buildLogObservation,
  buildObservation,
  clockOffsetMs,
  locationFromTags,
  NOT_REPORTED,
  type Timed,
} from '../../polling/observation-builders'
import { createRates } from '../../polling/rates'
import { createWriteTimes } from '../../polling/timed-writes'
import { BLOCK_IDS, indicesOf, shardId, writeBlocks, type ClusterState, type Shard } from './cluster-state'
import { addressesOf, isEligible } from './identity'
import {
  allocationLimit,
  AWARENESS,
  holdsShards,
  type Head,
  type NodeInfo,
  type NodeStats,
  type Settings,
} from './responses'
import { describeUnassigned, unassignedIn } from './unassigned'
import { diskOf } from './watermarks'
import { nodeLimitsOf, shardLimitsOf } from './client-limits'

/** How many copies of a cluster get positions and progress facts. Those with pending writes come first. */
const MEASURED_COPIES_MAX = 2_000

export interface Evidence {
  readonly head: Head
  readonly state: ClusterState
  /** A newer state exists, and could not be read. */
  readonly isStateOutdated: boolean
  readonly rttMs: number
  readonly known: readonly KnownMember[]
  /** The nodes that the console observes. */
  readonly polled: readonly string[]
  readonly peers: { readonly asked: readonly string[]; readonly responding: Record<string, NodeInfo> } | undefined
  /** The nodes that have just responded over the transport. */
  readonly alive: readonly string[]
  readonly stats: Fetched<Timed<{ readonly nodes: Record<string, NodeStats> }>> | null
  readonly settings: Settings
  readonly explanations: ReadonlyMap<string, string> | undefined
  readonly certificateEndsAtMs: number
}

const nameIn = ({ state, known }: Evidence, id: string): string =>
  state.nodes[id]?.name ?? known.find((member) => member.id === id)?.name ?? id

/** A node that has not joined since its start knows no voters. One that is eligible but no voter is a spare. */
function votersGroup(self: string, info: NodeInfo, evidence: Evidence): GroupObservation[] {
  const [{ managerId, version }, { coordination }] = [evidence.head, evidence.state]
  const ids = coordination?.last_accepted_config.toSorted() ?? []
  if (ids.length > 0 ? !ids.includes(self) : !isEligible(info) || managerId !== null) return []
  const members = ids.map((id) => ({ id, name: nameIn(evidence, id), address: '', voter: true }))
  return [
    {
      groupId: 'voters',
      kind: 'voters',
      role: managerId === self ? 'leader' : managerId === null ? 'candidate' : 'follower',
      leaderId: managerId,
      fence: coordination?.term ? { kind: 'raft-term', value: BigInt(coordination.term) } : NOT_REPORTED,
      members: ids.length > 0 ? members : NOT_REPORTED,
      log: buildLogObservation({ applied: { unit: 'entries', lineage: 'cluster-state', value: BigInt(version) } }),
      peers: [],
    },
  ]
}

/** Adds what only this node knows: its global blocks, and the copies that it cannot reach. */
function shardsAt({ head, state, isStateOutdated }: Evidence, silent: readonly string[]): readonly Shard[] {
  const blocks = writeBlocks(head.blocks?.global)
  const writesRefused = blocks.includes(BLOCK_IDS.noManager) ? 'opensearch.no-manager' : 'opensearch.cluster-blocked'
  if (blocks.length > 0) return state.shards.map((shard) => ({ ...shard, writesRefused }))
  if (isStateOutdated) return state.shards.map((shard) => ({ ...shard, writesInDoubt: 'request-failing' }))
  // A majority that elects nobody is unhealthy itself, as without file descriptors or with a read-only disk.
  const voters = state.coordination?.last_accepted_config ?? []
  if (
    head.managerId === null &&
    voters.filter((id) => id in state.nodes && !silent.includes(id)).length > voters.length / 2
  )
    return state.shards.map((shard) => ({ ...shard, writesInDoubt: 'opensearch.no-manager' }))
  if (silent.length === 0) return state.shards
  return state.shards.map((shard) =>
    shard.inSync.some((id) => silent.includes(id)) ? { ...shard, writesInDoubt: 'opensearch.peer-silent' } : shard,
  )
}

/** The global checkpoint passes a write once all in-sync copies have made it durable. */
function checkpointsOf(self: string, own: readonly Shard[], { indices }: NodeStats, countMax: number) {
  const numbers = new Map(
    Object.entries(indices?.shards ?? {}).flatMap(([index, copies]) =>
      copies.flatMap((copy) => Object.entries(copy).map(([number, each]) => [shardId(index, number), each.seq_no])),
    ),
  )
  const measured = own.flatMap((shard) => {
    const { max_seq_no: last = NaN, global_checkpoint: committed = NaN } = numbers.get(shard.groupId) ?? {}
    const isJudged = shard.leaderId === self && !shard.isAsync
    return committed >= -1 ? [{ shard, last, committed, isJudged, isPending: isJudged && last > committed }] : []
  })
  const [offsets, facts] = [new Map<string, ReplicaOffsets>(), new Map<string, GroupFacts>()]
  // An empty shard is at -1.
  const position = (value: number): bigint | undefined => (value < 0 ? undefined : BigInt(value))
  measured.sort((a, b) => Number(b.isPending) - Number(a.isPending))
  for (const { shard, last, committed, isJudged, isPending } of measured.slice(0, countMax)) {
    const replicas = shard.inSync.filter((id) => id !== self)
    // Which of several replicas holds the checkpoint back is not reported.
    const isLagKnown = isJudged && (!isPending || replicas.length === 1)
    const behind = new Map(isLagKnown ? replicas.map((id) => [id, BigInt(Math.max(0, last - committed))]) : [])
    offsets.set(shard.groupId, { last: position(last), committed: position(committed), behind })
    if (isJudged)
      facts.set(shard.groupId, {
        commits: committed,
        waiting: isPending ? [{ on: 'commit', count: last - committed }] : [],
      })
  }
  return { offsets, facts }
}

function clusterReadings(self: string, { head, state, settings, explanations }: Evidence): Reading[] {
  const blocks = head.blocks?.global ?? {}
  const blocked = Map.groupBy(state.shards, ({ writesRefused }) => writesRefused)
  const exclusions = state.coordination?.voting_config_exclusions ?? []
  const unassigned = head.managerId === self ? unassignedIn(state) : []
  const details = {
    'flood-stage': listFirstNames(indicesOf(blocked.get('opensearch.flood-stage') ?? [])),
    'index-blocked': listFirstNames(indicesOf(blocked.get('opensearch.index-blocked') ?? [])),
    'cluster-blocked': head.managerId && blocks[writeBlocks(blocks)[0] ?? '']?.description,
    'creation-blocked': blocks[BLOCK_IDS.createIndex]?.description,
    'allocation-limited': head.managerId && allocationLimit(settings),
    'voters-excluded': listFirstNames(
      exclusions.map((it) => (it.node_name === '_absent_' ? it.node_id : it.node_name)),
    ),
    unassigned: describeUnassigned(unassigned, explanations),
  }
  return [
    ...Object.entries(details).flatMap(([name, detail]): Reading[] =>
      detail
        ? [
            {
              rule: `opensearch.${name}`,
              about: null,
              detail,
              ...(name === 'unassigned' && { value: unassigned.length }),
            },
          ]
        : [],
    ),
    ...(head.managerId === null ? [{ rule: 'opensearch.no-manager', about: null } as const] : []),
    ...(head.managerId !== null && !state.coordination
      ? [{ rule: 'opensearch.voters-hidden', about: null } as const]
      : []),
  ]
}

/** Without a cluster manager, a node's list of the others is stale. */
function peerStatusOf(self: string, { head, state, known, alive }: Evidence): Record<string, 'up' | 'down'> {
  if (head.managerId === null) return {}
  const ids = [
    ...known.flatMap(({ id, voter }) => (voter ? id : [])),
    ...(state.coordination?.last_accepted_config ?? []),
  ]
  return Object.fromEntries([
    ...alive.flatMap((id) => (id === self ? [] : [[id, 'up'] as const])),
    ...ids.flatMap((id) => (id in state.nodes ? [] : [[id, 'down'] as const])),
  ])
}

/** An awareness attribute of any other name stands for the zone. */
function locationOf(self: string, { state, settings }: Evidence): ReturnType<typeof locationFromTags> {
  const attributes = state.nodes[self]?.attributes ?? {}
  const aware = settings[AWARENESS]?.split(/, */).find((name) => !/rack|host|node|region/.test(name))
  const { rack_id: rack, k8s_node_name: host, [aware ?? '']: zone } = attributes
  return locationFromTags({ rack, host, zone, ...attributes })
}

export class NodeReporter {
  readonly #self: string
  readonly #groups = new IsrGroups('shard')
  readonly #writeTimes = createWriteTimes()
  readonly #rates = createRates<'indexed' | 'queries' | 'rejected'>()

  constructor(nodeId: string) {
    this.#self = nodeId
  }

  report(info: NodeInfo, evidence: Evidence): Pick<MemberResponse, 'report' | 'progress'> {
    const { head, state, peers, stats: fetched, certificateEndsAtMs } = evidence
    const [self, nodeIds] = [this.#self, Object.keys(state.nodes)]
    const stats: NodeStats = fetched?.value.value.nodes[self] ?? { timestamp: undefined }
    const silent = peers?.asked.filter((id) => id !== self && id in state.nodes && !(id in peers.responding)) ?? []
    const own = state.shards.filter(({ inSync }) => inSync.includes(self))
    const { offsets, facts } = checkpointsOf(self, own, stats, MEASURED_COPIES_MAX / nodeIds.length)
    const nameOf = (id: string): string => nameIn(evidence, id)
    const reporting = nodeIds.filter((id) => evidence.polled.includes(id) && !silent.includes(id))
    const disk = diskOf(stats, holdsShards(info) ? evidence.settings : {})
    const heapShare = (stats.jvm?.mem?.heap_used_percent ?? NaN) / 100
    const { coordinating_rejections = 0, primary_rejections = 0 } = stats.indexing_pressure?.memory?.total ?? {}
    const counters = {
      indexed: stats.indices?.indexing?.index_total ?? NaN,
      queries: stats.indices?.search?.query_total ?? NaN,
      rejected: (stats.thread_pool?.write?.rejected ?? NaN) + coordinating_rejections + primary_rejections,
    }
    const rates = fetched ? this.#rates(counters, fetched.requestedAtMs) : {}
    const store = stats.indices?.store
    const [clientAddress] = addressesOf(info)

    const readings = clusterReadings(self, evidence)
    if (disk.exceeded)
      readings.push({ rule: 'opensearch.watermark', value: Math.round(100 * disk.usedShare), detail: disk.exceeded })
    if (heapShare >= 0) readings.push({ rule: 'opensearch.heap', value: heapShare })
    for (const about of silent) readings.push({ rule: 'opensearch.peer-silent', about })
    if (head.managerId !== null && head.state_uuid === state.uuid)
      for (const about of evidence.polled)
        if (!(about in state.nodes)) readings.push({ rule: 'opensearch.detached', about })
    // The cluster manager's settings apply.
    const knowsLimits =
      head.managerId === self || (head.managerId !== null && !evidence.polled.includes(head.managerId))
    const { young, old } = stats.jvm?.gc?.collectors ?? {}
    const gcMs = (young?.collection_time_in_millis ?? NaN) + (old?.collection_time_in_millis ?? 0)
    return {
      progress: {
        ...(stats.indices && { groups: facts }),
        ...this.#writeTimes({ count: counters.indexed, totalMs: stats.indices?.indexing?.index_time_in_millis ?? NaN }),
        limits: [
          ...(knowsLimits ? shardLimitsOf(state, evidence.settings, peers?.responding) : []),
          ...nodeLimitsOf(stats, evidence.settings),
        ],
        ...(fetched && { ageMs: performance.now() - fetched.requestedAtMs }),
        ...(counters.indexed + counters.rejected >= 0 && {
          commits: counters.indexed,
          clients: {
            writes: counters.indexed,
            forwardsWrites: true,
            errors: { index_failed: stats.indices?.indexing?.index_failed ?? NaN },
          },
          failedWrites: {
            total: counters.rejected,
            isCauseGone: stats.thread_pool?.write?.queue === 0,
            reason: { detail: '429 rejected_execution_exception' },
          },
        }),
      },
      report: buildObservation({
        rttMs: evidence.rttMs,
        version: info.version ?? NOT_REPORTED,
        groups: [
          ...votersGroup(self, info, evidence),
          ...this.#groups.update({ self, groups: shardsAt(evidence, silent), reporting, offsets, nameOf }),
        ],
        ...(clientAddress && { clientAddress }),
        ...locationOf(self, evidence),
        peerStatus: peerStatusOf(self, evidence),
        readings,
        storage: {
          usedBytes: store ? BigInt(store.size_in_bytes) : NOT_REPORTED,
          inUseBytes: NOT_REPORTED,
          quotaBytes: NOT_REPORTED,
        },
        metrics: {
          ...compactMetricValues({
            'opensearch.indexing': rates.indexed,
            'opensearch.queries': rates.queries,
            'opensearch.rejections': rates.rejected,
            'opensearch.write-queue': stats.thread_pool?.write?.queue,
            'opensearch.heap-used': heapShare,
            'opensearch.disk-used': disk.usedShare,
            'opensearch.shards': own.length,
          }),
          // A forecast needs more digits than a chart.
          ...(disk.floodShare >= 0 && { 'opensearch.flood-share': Number(disk.floodShare.toFixed(5)) }),
        },
        vitals: {
          'open-files': stats.process?.open_file_descriptors ?? NOT_REPORTED,
          'clock-offset-ms': fetched ? clockOffsetMs(fetched.value, stats.timestamp ?? NaN) : NOT_REPORTED,
          'certificate-ends-at': Number.isFinite(certificateEndsAtMs) ? certificateEndsAtMs : unknown('not-supported'),
        },
        extras: {
          roles: info.roles.join(', '),
          cluster_state_version: head.version,
          ...(gcMs >= 0 && { gc_seconds: Math.floor(gcMs / 1_000) }),
        },
      }),
    }
  }
}
