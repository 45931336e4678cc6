/** A fixture of a sharded cluster with four groups on five nodes. */
import type {
  ClusterMoment,
  GroupObservation,
  MoveProgress,
  Reachability,
  ShardEntry,
  ShardObservation,
  ShardTable,
} from '../../observation'
import { responding, expectedMembers, momentOf, NOW, unreachable } from '../cluster.fixture'

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5']

export const entry = (id: number, slots: string, members: readonly string[]): ShardEntry => ({
  id,
  slots,
  version: 1,
  founders: members,
  members,
  wanted: members,
  preferredLeader: members[0] ?? '',
  isLeaving: false,
})

export const SHOP: ShardTable = {
  version: 1,
  commit: 'two-phase',
  nextGroupId: 5,
  nextMoveId: 1,
  plan: { id: 0, kind: 'create', added: null, removed: null },
  moves: [],
  groups: [
    entry(1, '0-239', ['n1', 'n2', 'n3']),
    entry(2, '240-521', ['n2', 'n4', 'n5']),
    entry(3, '522-771', ['n3', 'n4', 'n5']),
    entry(4, '772-1023', ['n5', 'n1', 'n3']),
  ],
}

export interface ShopScenario {
  readonly table?: ShardTable
  readonly progress?: readonly MoveProgress[]
  readonly down?: readonly string[]
  readonly how?: Exclude<Reachability, 'ok'>
  /** The voters of the configuration group. Default: all nodes. */
  readonly deciders?: readonly string[]
  /** Additional fields that the members report, by group. */
  readonly says?: Readonly<Record<number, Partial<ShardObservation>>>
  readonly laterMs?: number
}

/** In each group that has a majority, the first running member is the leader. */
export function shop({
  table = SHOP,
  progress = [],
  down = [],
  how = 'ended',
  deciders = NODES,
  says = {},
  laterMs = 0,
}: ShopScenario = {}): ClusterMoment {
  const atMs = NOW + laterMs
  const wordOf = (
    nodeId: string,
    groupId: string,
    voters: readonly string[],
    learners: readonly string[],
    more: Partial<GroupObservation>,
  ): GroupObservation[] => {
    const running = voters.filter((id) => !down.includes(id))
    const leader = 2 * running.length > voters.length ? (running[0] ?? null) : null
    const role = leader === nodeId ? 'leader' : voters.includes(nodeId) ? 'follower' : 'learner'
    return responding(nodeId, {
      groupId,
      voters,
      learners,
      leader,
      role,
      term: 2 + voters.indexOf(leader ?? ''),
    }).groups.map((word) => ({ ...word, ...more }))
  }
  const groupsOf = (nodeId: string): GroupObservation[] => [
    ...wordOf(
      nodeId,
      'configuration',
      deciders,
      NODES.filter((id) => !deciders.includes(id)),
      { kind: 'meta', placement: { table, progress } },
    ),
    ...table.groups
      .filter(({ members }) => members.includes(nodeId))
      .flatMap(({ id, members, slots }) =>
        wordOf(nodeId, String(id), members, [], {
          kind: 'shard',
          shard: {
            slots,
            keys: 100 * id,
            bytes: 25_600 * id,
            writesPerSecond: 10,
            prepared: [],
            preparedCount: 0,
            lastWaitedMs: null,
            sagas: [],
            ...says[id],
          },
        }),
      ),
  ]
  return momentOf(
    NODES.map((id) =>
      down.includes(id) ? unreachable(id, how, atMs) : { ...responding(id, { atMs }), groups: groupsOf(id) },
    ),
    expectedMembers(NODES),
    atMs,
  )
}
