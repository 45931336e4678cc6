/** Cluster fixtures for the tests of this folder. */
import type {
  ClusterMoment,
  ExpectedMember,
  Epoch,
  GroupObservation,
  LinkObservation,
  NodeObservation,
  PeerObservation,
  QuorumRule,
  Reachability,
  RebuildStep,
  Role,
} from '../observation'
import { unreachableObservation, unknown } from '../observation'

export const NOW = 1_700_000_000_000

export interface ObservationOptions {
  readonly groupId?: string
  readonly rule?: QuorumRule
  readonly role?: Role
  readonly term?: number
  readonly leader?: string | null
  readonly voters?: readonly string[]
  readonly learners?: readonly string[]
  /** During joint consensus: the voters that vote in only one configuration. */
  readonly halves?: Readonly<Record<string, 'outgoing' | 'incoming'>>
  readonly last?: number
  readonly committed?: number
  readonly applied?: number
  /** If omitted, neither this nor the persisted position is reported. */
  readonly keptAfter?: number
  readonly keptBy?: string
  readonly lackedBy?: string
  readonly peers?: readonly PeerObservation[]
  readonly links?: readonly LinkObservation[]
  readonly atMs?: number
  readonly rttMs?: number
  readonly alarms?: readonly string[]
  /** Members that it accuses of violating the protocol. */
  readonly accuses?: readonly string[]
  /** Members that it has proof against. */
  readonly convicts?: readonly string[]
  readonly fence?: Epoch
  readonly refill?: RebuildStep
}

const entries = (value: number): { unit: 'entries'; lineage: string; value: bigint } => ({
  unit: 'entries',
  lineage: 'c1',
  value: BigInt(value),
})

export function responding(id: string, options: ObservationOptions = {}): NodeObservation {
  const voters = options.voters ?? ['n1', 'n2', 'n3']
  const members = [
    ...voters.map((each) => [each, true] as const),
    ...(options.learners ?? []).map((each) => [each, false] as const),
  ]
  const group: GroupObservation = {
    groupId: options.groupId ?? 'main',
    ...(options.rule === undefined ? {} : { rule: options.rule }),
    role: options.role ?? 'follower',
    fence: options.fence ?? { kind: 'raft-term', value: BigInt(options.term ?? 7) },
    leaderId: options.leader === undefined ? 'n2' : options.leader,
    members: members.map(([each, voter]) => ({
      id: each,
      name: each,
      address: `${each}:1`,
      voter,
      ...(options.halves?.[each] === undefined ? {} : { half: options.halves[each] }),
    })),
    log: {
      firstAvailable: entries(1),
      last: entries(options.last ?? 100),
      persisted: options.keptAfter === undefined ? unknown('not-reported') : entries(options.last ?? 100),
      committed: entries(options.committed ?? 100),
      applied: entries(options.applied ?? 100),
      ...(options.keptAfter === undefined ? {} : { keptAfter: BigInt(options.keptAfter) }),
      ...(options.keptBy === undefined ? {} : { keptBy: options.keptBy }),
    },
    peers: options.peers ?? [],
    ...(options.refill === undefined ? {} : { refill: options.refill }),
    ...(options.lackedBy === undefined ? {} : { lackedBy: options.lackedBy }),
  }
  return {
    clusterId: 'c1',
    nodeId: id,
    name: id,
    atMs: options.atMs ?? NOW,
    rttMs: options.rttMs ?? 1,
    source: { endpoint: `${id}:1`, path: 'process' },
    reachability: 'ok',
    groups: [group],
    links: options.links ?? [],
    alarms: [
      ...(options.alarms ?? []).map((code) => ({ code, text: code })),
      ...(options.accuses ?? []).map((about) => ({
        code: 'misbehaviour',
        text: 'It proposed two different batches at view 3, sequence 17.',
        about,
      })),
      ...(options.convicts ?? []).map((about) => ({
        code: 'misbehaviour',
        text: 'It signed two different batches.',
        about,
        proof: 'AAAA',
      })),
    ],
    version: '1',
    storage: { usedBytes: 10n, inUseBytes: 10n, quotaBytes: unknown('not-supported') },
    extras: {},
  }
}

export const unreachable = (
  id: string,
  reachability: Exclude<Reachability, 'ok'> = 'timeout',
  atMs = NOW,
): NodeObservation =>
  unreachableObservation(
    { clusterId: 'c1', nodeId: id, name: id, atMs, source: { endpoint: `${id}:1`, path: 'process' } },
    reachability,
    'no answer',
  )

export const expectedMembers = (ids: readonly string[], learners: readonly string[] = []): ExpectedMember[] => [
  ...ids.map((id) => ({ id, name: id, endpoint: `${id}:1`, voter: true })),
  ...learners.map((id) => ({ id, name: id, endpoint: `${id}:1`, voter: false })),
]

export const momentOf = (
  observations: readonly NodeObservation[],
  expected: readonly ExpectedMember[] = expectedMembers(['n1', 'n2', 'n3']),
  atMs = NOW,
): ClusterMoment => ({ clusterId: 'c1', atMs, expected, observations })

export const leader = (id: string, options: ObservationOptions = {}): NodeObservation =>
  responding(id, { role: 'leader', leader: id, ...options })

export const peer = (id: string, behind: number): PeerObservation => ({
  id,
  stage: 'flushed',
  position: entries(100 - behind),
  flow: 'replicate',
  lag: {
    entries: BigInt(behind),
    bytes: unknown('not-reported'),
    seconds: unknown('not-reported'),
    silentForMs: 5,
    basis: 'leader-progress',
  },
})

export const link = (peerId: string, connected: boolean, silentForMs = 5): LinkObservation => ({
  peerId,
  connected,
  rttMs: 1,
  bytesPerSecond: 10,
  messagesPerSecond: { append: 3 },
  silentForMs,
})
