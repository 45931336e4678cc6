/**
 * Fake members of a sharded cluster. They share one table, elect leaders immediately, and move slots when the test
 * requests it.
 */
import type { GroupControl, ToAgent } from '#contract/agent'
import { present } from '#core/base'
import type { ControlOutcome } from '#managed/core/machine'
import type {
  GroupObservation,
  Move,
  MoveProgress,
  NodeObservation,
  PreparedTransactionSummary,
  ShardTable,
} from '#core/observation'
import { changeTable, decodeTableChange, type TableChange } from '#managed/core/shards'
import { isUnfinished, slotsIn } from '#core/observation/slots'
import {
  polledManagedClusters,
  FakeAgent,
  type FakeConsole,
  fakeEnvironment,
  baseObservation,
  raftObservation,
} from '../agents.fixture'
import type { ManagedClustersOptions } from '../dependencies'

export class FakeShardedCluster {
  table!: ShardTable
  progress: readonly MoveProgress[] = []
  /** Prepared transactions, by group. */
  readonly prepared = new Map<number, readonly PreparedTransactionSummary[]>()
  /** Lagging replicas. `n2/1` means that n2 has not applied the end of group 1's log. */
  readonly behind = new Set<string>()
  /** Log of starts and leadership transfers. */
  readonly events: string[] = []
  readonly up = new Set<string>()
  /** Members of each group, and whether they vote. */
  readonly members = new Map<number, Map<string, boolean>>()
  private readonly leaders = new Map<number, string>()

  change(change: TableChange): ControlOutcome {
    const changed = changeTable(this.table, change)
    if (!changed.ok) return { kind: 'refused', code: 'not-supported', message: changed.error.message }
    this.table = changed.value
    return { kind: 'done' }
  }

  /** Advances every unfinished move through these states. */
  advance(states: readonly Move['state'][], failure: Move['failure'] = null): void {
    for (const { id } of this.table.moves.filter(isUnfinished))
      for (const state of states) this.change({ kind: 'move-state', id, state, failure })
  }

  leaderOf(group: number): string | null {
    const voters = [...(this.members.get(group) ?? [])].flatMap(([id, votes]) => (votes ? [id] : []))
    const up = voters.filter((id) => this.up.has(id))
    const chosen = this.leaders.get(group) ?? this.table.groups.find(({ id }) => id === group)?.preferredLeader
    return 2 * up.length > voters.length ? (up.find((id) => id === chosen) ?? up[0] ?? null) : null
  }

  start({ nodeId, members, forced, shards }: Extract<ToAgent, { kind: 'start-node' }>): void {
    this.table ??= present(shards, 'the shards').firstTable
    if (!this.members.has(0))
      this.members.set(0, new Map(members.map((each) => [each.nodeId, each.member !== 'learner'])))
    const groups = [...(forced ? [{ group: 0, ...forced }] : []), ...(shards?.forced ?? [])]
    for (const { group, members: left } of groups)
      this.members.set(group, new Map(left.map((each) => [each.nodeId, each.nodeId === nodeId])))
    this.events.push(`${nodeId} starts${groups.map(({ group }) => `, forced in ${group}`).join('')}`)
    this.up.add(nodeId)
  }

  control(nodeId: string, { control, group: named = 0 }: GroupControl): ControlOutcome {
    const group = Number(named)
    const members = this.members.get(group)
    if (members === undefined || this.leaderOf(group) !== nodeId)
      return { kind: 'not-leader', leaderId: this.leaderOf(group) }
    if (control.kind === 'change-table')
      return this.change(present(decodeTableChange(Buffer.from(control.command, 'base64')), 'a change'))
    if (control.kind === 'transfer-leadership') {
      this.leaders.set(
        group,
        control.to ?? [...members].find(([id, votes]) => votes && id !== nodeId && this.up.has(id))?.[0] ?? nodeId,
      )
      this.events.push(`${nodeId} hands on ${group}`)
    } else
      for (const each of control.changes)
        void (each.kind === 'remove' ? members.delete(each.id) : members.set(each.id, each.member === 'voter'))
    return { kind: 'done' }
  }

  observationOf(nodeId: string): NodeObservation {
    for (const { id, wanted } of this.table.groups) {
      if (!this.members.has(id) || (this.leaderOf(id) !== null && wanted.every((each) => this.up.has(each))))
        this.members.set(id, new Map(wanted.map((each) => [each, true])))
    }
    const groups = [0, ...this.table.groups.map(({ id }) => id)].filter((id) => this.members.get(id)?.has(nodeId))
    return { ...baseObservation, nodeId, groups: groups.map((id) => this.groupObservationOf(nodeId, id)) }
  }

  private groupObservationOf(nodeId: string, id: number): GroupObservation {
    const members = [...(this.members.get(id) ?? [])].map(
      ([each, votes]) => [each, votes ? 'voter' : 'learner'] as const,
    )
    const plain = present(
      raftObservation(nodeId, this.leaderOf(id), members, this.behind.has(`${nodeId}/${id}`) ? 90n : 100n).groups[0],
      'a group',
    )
    const observation = { ...plain, log: { ...plain.log, last: plain.log.applied } }
    if (id === 0)
      return {
        ...observation,
        groupId: 'configuration',
        kind: 'meta',
        placement: { table: this.table, progress: this.progress },
      }
    const [slots, prepared] = [
      this.table.groups.find((each) => each.id === id)?.slots ?? '',
      this.prepared.get(id) ?? [],
    ]
    const { length: keys } = slotsIn(slots)
    return {
      ...observation,
      groupId: String(id),
      kind: 'shard',
      shard: {
        slots,
        keys,
        bytes: 1_000 * keys,
        prepared,
        preparedCount: prepared.length,
        lastWaitedMs: null,
        sagas: [],
      },
    }
  }
}

/** Starts a sharded cluster. `open` creates another console on the same folder. */
export async function startShardedCluster(
  atEnd: Parameters<typeof fakeEnvironment>[0],
  nodes: number,
  shards: number,
  overrides: Partial<ManagedClustersOptions> = {},
) {
  const fleet = new FakeShardedCluster()
  class Member extends FakeAgent {
    override post(message: ToAgent): void {
      const nodeId = this.name.split('/')[1] ?? ''
      if (message.kind === 'start-node') {
        fleet.start(message)
        this.onExit(() => fleet.up.delete(nodeId))
      } else if (message.kind === 'observe') this.observation = fleet.observationOf(nodeId)
      else if (message.kind === 'control') this.outcome = fleet.control(nodeId, message)
      super.post(message)
    }
  }
  const { directory, host } = fakeEnvironment(atEnd, (pid, name) => new Member(pid, name))
  const open = (): FakeConsole => polledManagedClusters(atEnd, directory, () => host, overrides)
  const sandbox = open()
  const created = await sandbox.create('shop', nodes, 'raft', undefined, { shards })
  const { clusterId } = present(created.ok ? created.value : null, 'the cluster')
  await sandbox.start(clusterId)
  fleet.events.length = 0
  return { fleet, sandbox, clusterId, directory, open, cluster: present(sandbox.cluster(clusterId), 'the cluster') }
}
