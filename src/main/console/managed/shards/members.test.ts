import { expect, it, onTestFinished } from 'vitest'
import { ok } from '#core/base'
import type { ManagedMemberChange } from '#contract/managed'
import { startShardedCluster, type FakeShardedCluster } from './sharded-cluster.fixture'

const votersOf = (fleet: FakeShardedCluster): readonly string[] =>
  [...(fleet.members.get(0) ?? [])].flatMap(([id, votes]) => (votes ? [id] : [])).sort()
const holdersIn = (fleet: FakeShardedCluster): readonly string[] =>
  [...new Set(fleet.table.groups.flatMap(({ wanted }) => wanted))].sort()

it('nodes come and go: their replicas move, and the configuration group keeps three or five voters', async () => {
  const { fleet, sandbox, clusterId, cluster } = await startShardedCluster(onTestFinished, 4, 4)
  const change = async (wanted: ManagedMemberChange): Promise<void> => {
    expect(await sandbox.changeMembers(clusterId, wanted)).toMatchObject({ ok: true })
    await expect.poll(() => cluster.operations.operation).toMatchObject({ kind: wanted.kind, phase: 'done' })
  }
  await change({ kind: 'add' })
  expect([votersOf(fleet), holdersIn(fleet)]).toEqual([
    ['n1', 'n2', 'n3', 'n4', 'n5'],
    ['n1', 'n2', 'n3', 'n4'],
  ])
  const before = fleet.table.groups.map(({ wanted }) => wanted.join().replace('n2', 'n6'))
  await cluster.act('n2', 'kill')
  await change({ kind: 'replace', nodeId: 'n2' })
  expect([votersOf(fleet), fleet.table.groups.map(({ wanted }) => wanted.join())]).toEqual([
    ['n1', 'n3', 'n4', 'n5', 'n6'],
    before,
  ])
  await change({ kind: 'remove', nodeId: 'n1' })
  expect([votersOf(fleet).length, holdersIn(fleet)]).toEqual([3, ['n3', 'n4', 'n5', 'n6']])
  await change({ kind: 'remove', nodeId: 'n3' })
  expect([votersOf(fleet), cluster.file.nodes.map(({ nodeId }) => nodeId)]).toEqual([
    ['n4', 'n5', 'n6'],
    ['n4', 'n5', 'n6'],
  ])
  expect(await sandbox.changeMembers(clusterId, { kind: 'remove', nodeId: 'n4' })).toMatchObject({
    error: { message: 'A sharded cluster needs at least 3 nodes.' },
  })
  expect(await sandbox.changeMembers(clusterId, { kind: 'add', member: 'witness' })).toMatchObject({
    error: { code: 'protocol-unsupported' },
  })
})

it('a node is restarted after it has handed on all that it leads, and the next one once it has caught up in every group', async () => {
  const { fleet, sandbox, clusterId, cluster } = await startShardedCluster(onTestFinished, 3, 3)
  const led = fleet.table.groups.find(({ preferredLeader }) => preferredLeader === 'n2')?.id
  fleet.behind.add('n2/3')
  await sandbox.setOptions(clusterId, { forwarding: true })
  await expect.poll(() => cluster.operations.operation?.steps).toContainEqual({ nodeId: 'n2', step: 'catching-up' })
  for (let look = 0; look < 4; look++) await cluster.refresh()
  expect(fleet.events).toEqual([`n2 hands on ${led}`, 'n2 starts'])
  fleet.behind.clear()
  await expect.poll(() => cluster.operations.operation?.phase).toBe('done')
  expect(fleet.events.filter((line) => line.endsWith('starts'))).toEqual(['n2 starts', 'n3 starts', 'n1 starts'])
})

it('no node is restarted that one of its groups cannot spare, though the configuration group can', async () => {
  const { fleet, sandbox, clusterId, cluster } = await startShardedCluster(onTestFinished, 5, 1)
  const [, needed = '', killed = ''] = fleet.table.groups[0]?.wanted ?? []
  await sandbox.setOptions(clusterId, { forwarding: true })
  await cluster.act(killed, 'kill')
  await expect
    .poll(() => cluster.operations.operation?.steps)
    .toContainEqual({ nodeId: needed, step: 'awaiting-quorum' })
  expect(fleet.events).not.toContain(`${needed} starts`)
})

it('the table prefers the member to which leadership was handed', async () => {
  const { fleet, sandbox, clusterId } = await startShardedCluster(onTestFinished, 3, 1)
  expect(await sandbox.transferLeadership(clusterId, 'n3', 1)).toEqual(ok(null))
  expect([fleet.leaderOf(0), fleet.leaderOf(1), fleet.table.groups[0]?.preferredLeader]).toEqual(['n1', 'n3', 'n3'])
  expect(await sandbox.transferLeadership(clusterId, 'n3', 2)).toMatchObject({ error: { code: 'not-found' } })
})

it('a recovery forces the groups without a majority, gives up one without members, and lists what may be half done, though a move waits', async () => {
  const { fleet, sandbox, clusterId, cluster } = await startShardedCluster(onTestFinished, 5, 3)
  expect(await sandbox.recover(clusterId)).toMatchObject({ error: { code: 'still-quorate' } })
  const seats = [
    ['n1', 'n2', 'n3'],
    ['n3', 'n4', 'n5'],
    ['n1', 'n2', 'n5'],
  ]
  fleet.change({
    kind: 'assign',
    version: 1,
    groups: seats.map((wanted, at) => ({ id: at + 1, wanted, preferredLeader: wanted[0] ?? '' })),
  })
  await sandbox.changeShards(clusterId, { kind: 'remove', group: 1 })
  const doubt = { id: '1-7', coordinator: 1, groups: [1, 2], keys: ['ann'], keyCount: 1, forMs: 9_000 }
  fleet.prepared.set(2, [doubt, { ...doubt, id: '2-1', coordinator: 2, groups: [2] }])
  fleet.behind.add('n4/0')
  for (const nodeId of ['n1', 'n2', 'n3']) await cluster.act(nodeId, 'kill')
  expect(await sandbox.recover(clusterId)).toMatchObject(
    ok({
      lost: ['n1', 'n2', 'n3'],
      losses: {
        groups: [
          { group: 0, survivor: 'n5' },
          { group: 1, survivor: null },
          { group: 3, survivor: 'n5', lost: ['n1', 'n2'] },
        ],
        halfDone: [{ id: '1-7', keys: ['ann'] }],
      },
    }),
  )
  expect(fleet.events).toEqual(['n5 starts, forced in 0, forced in 3'])
  // The entries that were lost may have given the id 4 away.
  expect([fleet.table.groups.map(({ id }) => id), holdersIn(fleet), votersOf(fleet)]).toEqual([
    [2, 3, 104],
    ['n4', 'n5'],
    ['n4', 'n5'],
  ])
  expect(cluster.file.shards?.recoveries).toEqual([{ group: 3, count: 1 }])
})
