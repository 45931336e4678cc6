/**
 * A cluster that is a function of time: from its story (who was down when) follows what each member says at any moment.
 * So its past needs no recording, and a scene looks the same each time.
 */
import type { ProtocolName } from '../../../../core/machine'
import {
  silentObservation,
  unknown,
  type ClusterMoment,
  type GroupObservation,
  type LinkObservation,
  type NodeObservation,
  type Position,
  type Vitals,
} from '../../../../core/observation'
import { PROTOCOLS } from '../../../../core/protocols'
import { queuesOf } from './queues'

export interface Outage {
  readonly nodeId: string
  readonly kind: 'killed' | 'stopped' | 'paused'
  readonly fromMs: number
  /** Infinity while it lasts. */
  toMs: number
}

export interface FakeCluster {
  readonly id: string
  /** Its members run here: they measure their links, and their leader knows how far the others are. */
  readonly isManaged: boolean
  readonly protocol: ProtocolName
  readonly nodes: number
  readonly bornMs: number
  readonly operationsPerSecond: number
  /** The member that is always behind, if any. */
  readonly slow?: string
  readonly queues?: number
  readonly oldEvents: number
  readonly outages: Outage[]
}

const ELECTION_MS = 1_500
const ENTRY_BYTES = 296
const SLOW_ENTRIES = 1_400
/** A larger cluster stands in racks, and each of its members measures only the links to its neighbours. */
const MESH = { nodesMax: 60, rackNodes: 125 } as const

/** Returns a function that computes a value of a cluster again only when its `version` differs. */
export function perVersion<Value>(): (cluster: FakeCluster, version: string, make: () => Value) => Value {
  const made = new WeakMap<FakeCluster, { readonly version: string; readonly value: Value }>()
  return (cluster, version, make) => {
    const known = made.get(cluster)
    const value = known?.version === version ? known.value : make()
    made.set(cluster, { version, value })
    return value
  }
}

const keptIds = perVersion<readonly string[]>()
/** All answers share one list of members, as they do in the real console. */
const keptMembers = perVersion<GroupObservation['members']>()
export const idsOf = (cluster: FakeCluster): readonly string[] =>
  keptIds(cluster, '', () => Array.from({ length: cluster.nodes }, (_, i) => `n${i + 1}`))
const peersOf = (cluster: FakeCluster, at: number): readonly string[] =>
  cluster.nodes <= MESH.nodesMax
    ? idsOf(cluster).toSpliced(at, 1)
    : [1, cluster.nodes - 1, cluster.nodes >> 1].map((by) => `n${((at + by) % cluster.nodes) + 1}`)
export const outageOf = ({ outages }: FakeCluster, nodeId: string, atMs: number): Outage | undefined =>
  outages.find((each) => each.nodeId === nodeId && each.fromMs <= atMs && atMs < each.toMs)

interface Reign {
  readonly leader: string | null
  readonly term: number
  /** Entries of the log by then. */
  readonly entries: number
}

/** When a member went or came back. */
export const changesOf = ({ outages }: FakeCluster, untilMs: number): readonly number[] =>
  outages
    .flatMap(({ fromMs, toMs }) => [fromMs, toMs])
    .filter((each) => each <= untilMs)
    .sort((one, other) => one - other)

function reignAt(cluster: FakeCluster, atMs: number): Reign {
  const majority = Math.floor(cluster.nodes / 2) + 1
  let leader: string | null = null
  let term = 0
  /** The leader is elected by then. */
  let electedMs = cluster.bornMs
  let servedMs = 0
  for (const changeMs of [cluster.bornMs, ...changesOf(cluster, atMs)]) {
    const up = idsOf(cluster).filter((nodeId) => !outageOf(cluster, nodeId, changeMs))
    if (leader !== null && up.includes(leader) && up.length >= majority) continue
    if (leader !== null) servedMs += Math.max(0, changeMs - electedMs)
    leader = up.length >= majority ? (up[term % up.length] ?? null) : null
    if (leader === null) continue
    term += 1
    electedMs = changeMs + ELECTION_MS
  }
  const leads = leader !== null && atMs >= electedMs
  if (leads) servedMs += atMs - electedMs
  return {
    leader: leads ? leader : null,
    term,
    entries: term + Math.floor((servedMs * cluster.operationsPerSecond) / 1000),
  }
}

/** Between 0 and 1, and the same for the same time. */
const wobble = (atMs: number, salt: number): number => (1 + Math.sin(atMs / 2_300 + salt * 2.4)) / 2

function vitalsOf({ operationsPerSecond, bornMs }: FakeCluster, salt: number, leads: boolean, atMs: number): Vitals {
  const about = (value: number): number =>
    value * (0.8 + 0.3 * wobble(atMs / 17, salt) + 0.1 * wobble(atMs / 3, salt + value))
  return {
    'flush-p50-ms': about(1.1),
    'flush-p99-ms': about(3.4),
    'commit-p50-ms': about(2.3),
    'commit-p99-ms': about(6),
    'requests-per-second': leads ? about(operationsPerSecond) : 0,
    'proposals-pending': leads ? Math.round(about(4)) : 0,
    'proposals-failed-per-second': 0,
    'memory-bytes': about(1e7) + 1.2e8,
    'open-files': leads ? 64 : 41,
    'clock-offset-ms': 0,
    'certificate-ends-at': bornMs + 90 * 86_400_000,
    'snapshot-taken-at': atMs - (atMs % 600_000),
  }
}

function groupOf(
  cluster: FakeCluster,
  nodeId: string,
  { leader, term, entries }: Reign,
  atMs: number,
): GroupObservation {
  const position = (value: number): Position => ({
    unit: 'entries',
    lineage: cluster.id,
    value: BigInt(Math.max(0, value)),
  })
  const lastOf = (id: string): number => (id === cluster.slow && id !== leader ? entries - SLOW_ENTRIES : entries)
  const leads = nodeId === leader
  const { epoch: kind, mayLie, roles } = PROTOCOLS[cluster.protocol]
  const role = leader === null ? 'candidate' : leads ? 'leader' : 'follower'
  const last = position(lastOf(nodeId))
  return {
    groupId: 'main',
    leaderId: leader,
    role: roles[role] ?? role,
    ...(mayLie ? { rule: 'byzantine' } : {}),
    fence: { kind, value: BigInt(term), ...(kind === 'ballot' ? { label: `${term}.${leader ?? nodeId}` } : {}) },
    members: keptMembers(cluster, '', () =>
      idsOf(cluster).map((id, at) => ({ id, name: id, address: `127.0.0.1:${4700 + at}`, voter: true })),
    ),
    log: {
      firstAvailable: position(Math.max(1, lastOf(nodeId) - 20_000)),
      last,
      persisted: last,
      committed: last,
      applied: last,
    },
    peers:
      !leads || !cluster.isManaged
        ? []
        : idsOf(cluster)
            .filter((id) => id !== nodeId)
            .map((id) => {
              const silentForMs = atMs - (outageOf(cluster, id, atMs)?.fromMs ?? atMs)
              const behind =
                silentForMs > 0 ? Math.floor((silentForMs * cluster.operationsPerSecond) / 1000) : entries - lastOf(id)
              return {
                id,
                stage: 'flushed' as const,
                position: position(entries - behind),
                flow: silentForMs > 1_000 ? ('probe' as const) : ('replicate' as const),
                lag: {
                  entries: BigInt(behind),
                  bytes: BigInt(behind * ENTRY_BYTES),
                  seconds: unknown('not-reported'),
                  silentForMs,
                  basis: 'leader-progress' as const,
                },
              }
            }),
  }
}

const keptQueues = perVersion<Map<string, readonly GroupObservation[]>>()

function queuesAt(cluster: FakeCluster, queues: number, nodeId: string, atMs: number): readonly GroupObservation[] {
  const up = idsOf(cluster).filter((id) => !outageOf(cluster, id, atMs))
  const [known, key] = [keptQueues(cluster, '', () => new Map()), [nodeId, ...up].join()]
  const words = known.get(key) ?? queuesOf(queues, nodeId, idsOf(cluster), up)
  known.set(key, words)
  return words
}

function observe(cluster: FakeCluster, nodeId: string, at: number, reign: Reign, atMs: number): NodeObservation {
  const { isManaged } = cluster
  const endpoint = `127.0.0.1:${4700 + at}`
  const about = {
    clusterId: cluster.id,
    nodeId,
    name: nodeId,
    atMs,
    source: { endpoint, path: isManaged ? ('process' as const) : ('direct' as const) },
  }
  const outage = outageOf(cluster, nodeId, atMs)
  if (outage?.kind === 'paused') return silentObservation(about, 'timeout', 'No answer within 1,000 ms.')
  if (outage) return silentObservation(about, isManaged ? 'stopped' : 'refused', `connect ECONNREFUSED ${endpoint}`)
  const links = !isManaged
    ? []
    : peersOf(cluster, at).map((peerId, salt): LinkObservation => {
        const connected = !outageOf(cluster, peerId, atMs)
        const carries = connected && (nodeId === reign.leader || peerId === reign.leader)
        const perSecond = carries ? cluster.operationsPerSecond * (0.9 + wobble(atMs, salt) * 0.2) : 0
        return {
          peerId,
          connected,
          rttMs: connected ? 0.35 + wobble(atMs, salt) * 0.4 : unknown('unreachable'),
          bytesPerSecond: connected ? perSecond * ENTRY_BYTES : unknown('unreachable'),
          messagesPerSecond: carries ? { append: Math.round(perSecond / 3) } : {},
          silentForMs: connected ? 20 : atMs - (outageOf(cluster, peerId, atMs)?.fromMs ?? atMs),
        }
      })
  return {
    ...about,
    links,
    reachability: 'ok',
    rttMs: 0.4 + wobble(atMs, at),
    alarms: [],
    version: isManaged ? '0.1.0' : '3.5.21',
    groups:
      cluster.queues === undefined
        ? [groupOf(cluster, nodeId, reign, atMs)]
        : queuesAt(cluster, cluster.queues, nodeId, atMs),
    storage: {
      usedBytes: BigInt(reign.entries * ENTRY_BYTES),
      inUseBytes: unknown('not-reported'),
      quotaBytes: isManaged ? unknown('not-supported') : 2_147_483_648n,
    },
    extras: {},
    vitals: vitalsOf(cluster, at, nodeId === reign.leader, atMs),
  }
}

export function observationsOf(
  cluster: FakeCluster,
  nodeIds: readonly string[] | null,
  atMs: number,
): readonly NodeObservation[] {
  const reign = reignAt(cluster, atMs)
  return idsOf(cluster).flatMap((id, at) =>
    nodeIds?.includes(id) === false ? [] : [observe(cluster, id, at, reign, atMs)],
  )
}

export function momentOf(cluster: FakeCluster, atMs: number): ClusterMoment {
  const rackOf = (at: number) =>
    cluster.nodes > MESH.nodesMax && { domain: `rack ${Math.floor(at / MESH.rackNodes) + 1}` }
  return {
    clusterId: cluster.id,
    atMs,
    expected: idsOf(cluster).map((id, at) => ({
      id,
      name: id,
      endpoint: `127.0.0.1:${4700 + at}`,
      voter: true,
      ...rackOf(at),
    })),
    observations: observationsOf(cluster, null, atMs),
  }
}
