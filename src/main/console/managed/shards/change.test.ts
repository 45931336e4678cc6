import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { ok } from '#core/base'
import { PROTOCOL_NAMES } from '#managed/core/protocols'
import { changeTable, firstTable } from '#managed/core/shards'
import type { VerbInput } from '#contract/plans'
import { checkShards, type ShardChange } from '#contract/shards'
import { polledManagedClusters, FakeAgent, fakeEnvironment, startCluster, stateIn } from '../agents.fixture'
import { readClusterFiles } from '../cluster-file'
import { planShards } from './change'
import { startShardedCluster } from './sharded-cluster.fixture'
import { slotProgress } from './progress'

it.each([
  [{ shards: 0 }, 'from 1 to 32'],
  [{ shards: 33 }, 'from 1 to 32'],
  [{ shards: 1.5 }, 'from 1 to 32'],
  [{ nodes: 1 }, 'from 3 to 9'],
  [{ protocol: 'paxos' }, 'raft'],
  [{ commit: 'three-phase', isOnHosts: true }, 'two-phase'],
  [{ shards: undefined, commit: 'two-phase' }, 'from 1 to 32'],
  [{ options: { prefer: ['n1'] } }, '--group'],
] as const)('a cluster with %o is refused, and the hint says what is valid', (wrong, hint) => {
  expect(checkShards({ protocol: 'raft', nodes: 5, shards: 4, isOnHosts: false, ...wrong })).toMatchObject({
    error: { hint: expect.stringContaining(hint) as unknown },
  })
})

it('the members of each group and the voters of the configuration group stand in different zones', async () => {
  const zoneOf = (nodeId: string): string => (['n1', 'n2'].includes(nodeId) ? 'a' : nodeId)
  const {
    cluster: { file },
    fleet,
  } = await startShardedCluster(onTestFinished, 4, 4, { zoneOf: (_clusterId, { nodeId }) => zoneOf(nodeId) })
  expect(fleet.table.groups.map(({ wanted }) => new Set(wanted.map(zoneOf)).size)).toEqual([3, 3, 3, 3])
  expect(file.founders.map(({ member }) => member)).toEqual(['voter', 'learner', 'voter', 'voter'])
})

it('its file is of a kind that an older console does not know, so that console names it and leaves it alone', async () => {
  const { directory, clusterId, cluster } = await startShardedCluster(onTestFinished, 3, 2)
  expect((await readClusterFiles(directory)).files).toMatchObject([{ protocol: 'raft', shards: cluster.file.shards }])
  const file = path.join(directory, clusterId, 'cluster.json')
  const stored = JSON.parse(readFileSync(file, 'utf8')) as { protocol: string }
  expect(PROTOCOL_NAMES).not.toContain(stored.protocol)
  // This console does with a later kind what an older one does with this kind.
  const later = fakeEnvironment(onTestFinished, (pid, name) => new FakeAgent(pid, name))
  await later.host.folder(clusterId).write('cluster.json', '')
  writeFileSync(
    path.join(later.directory, clusterId, 'cluster.json'),
    JSON.stringify({ ...stored, protocol: `${stored.protocol}-2` }),
  )
  expect(await readClusterFiles(later.directory)).toMatchObject({
    files: [],
    unreadable: [
      { reason: { en: expect.stringContaining('"shop" is a cluster of the kind "raft-shards-2"') as unknown } },
    ],
  })
})

it('a cluster that was made without shards gets none, and is told what to do', async () => {
  const { directory, host } = fakeEnvironment(onTestFinished, (pid, name) => new FakeAgent(pid, name))
  const sandbox = polledManagedClusters(onTestFinished, directory, () => host)
  const clusterId = await startCluster(sandbox)
  expect(await sandbox.changeShards(clusterId, { kind: 'add' })).toMatchObject({
    error: { code: 'not-sharded', hint: expect.stringContaining('--shards') as unknown },
  })
})

it('a dry run says what would move, and wrong input changes nothing', async () => {
  const { cluster, fleet, sandbox, clusterId } = await startShardedCluster(onTestFinished, 3, 1)
  expect(await planShards(cluster, { kind: 'add' })).toMatchObject(
    ok({ added: [{ group: 2 }], moves: [{ from: 1, to: 2, bytes: 512_000 }], slots: 512, refused: null }),
  )
  expect(await planShards(cluster, { kind: 'balance' })).toMatchObject(ok({ refused: { code: 'nothing-to-do' } }))
  const wrong: readonly ShardChange[] = [
    { kind: 'remove', group: 1 },
    { kind: 'move', slots: '7', to: 1 },
    { kind: 'move', slots: '7', to: 2 },
    { kind: 'move', slots: '1024', to: 1 },
  ]
  for (const change of wrong)
    expect(await sandbox.changeShards(clusterId, change)).toMatchObject({ error: { code: 'invalid-input' } })
  expect([fleet.table.version, cluster.operations.operation]).toEqual([1, null])
})

it('a group is added: the move waits and says why, is cancelled, goes on, is taken back with its reason, and ends at last', async () => {
  const { cluster, fleet, sandbox, clusterId } = await startShardedCluster(onTestFinished, 3, 1)
  const operation = () => cluster.operations.operation
  await sandbox.changeShards(clusterId, { kind: 'add' })
  fleet.advance(['moving'])
  fleet.progress = [{ id: 1, copiedBytes: 1, totalBytes: 2, waitsFor: { transaction: '1-7' } }]
  await expect
    .poll(operation)
    .toMatchObject({
      kind: 'shards',
      phase: 'running',
      shards: { slots: 512, slotsMoved: 0, waitsFor: { transaction: '1-7' } },
    })
  expect(await sandbox.changeShards(clusterId, { kind: 'balance' })).toMatchObject({ error: { code: 'wrong-state' } })
  await sandbox.cancel(clusterId, 'shards')
  await expect.poll(() => fleet.table.moves[0]?.state).toBe('taking-back')
  expect(operation()?.phase).toBe('cancelling')
  fleet.advance(['taken-back'])
  await expect.poll(operation).toMatchObject({ phase: 'cancelled' })

  await sandbox.changeShards(clusterId, { kind: 'continue' })
  fleet.advance(['moving', 'taking-back', 'taken-back'], 'no-space')
  await expect
    .poll(operation)
    .toMatchObject({
      phase: 'failed',
      failure: { message: expect.stringContaining('the target’s disk is full') as unknown },
    })
  await sandbox.changeShards(clusterId, { kind: 'continue' })
  fleet.advance(['moving', 'ending', 'done'])
  await expect.poll(operation).toMatchObject({ phase: 'done' })
})

it('a removal whose group does not end can be cancelled', async () => {
  const { cluster, fleet, sandbox, clusterId } = await startShardedCluster(onTestFinished, 3, 2)
  await sandbox.changeShards(clusterId, { kind: 'remove', group: 2 })
  fleet.advance(['moving', 'ending', 'done'])
  await sandbox.cancel(clusterId, 'shards')
  await expect.poll(() => cluster.operations.operation).toMatchObject({ phase: 'cancelled' })
  expect(fleet.table.groups[1]).toMatchObject({ slots: '', isLeaving: false })
})

it('the next console goes on watching, and a plan that no journal names is shown from the table', async () => {
  const { cluster, fleet, sandbox, clusterId, open } = await startShardedCluster(onTestFinished, 3, 1)
  await sandbox.changeShards(clusterId, { kind: 'add' })
  const { startedAtMs } = cluster.operations.operation ?? {}
  await sandbox.close()
  const next = open()
  await next.load()
  await next.start(clusterId)
  const operation = () => stateIn(next, clusterId).operation
  await expect.poll(operation).toMatchObject({ startedAtMs, phase: 'running', shards: { slots: 512 } })
  fleet.advance(['moving', 'ending', 'done'])
  await expect.poll(operation).toMatchObject({ phase: 'done' })
  fleet.change({ kind: 'move', after: 1, slots: '0-1023', to: 1 })
  await expect.poll(operation).toMatchObject({ kind: 'shards', phase: 'running', shards: { slots: 512 } })
})

it('the time left follows from the pace so far', () => {
  const made = firstTable(
    1,
    ['n1', 'n2', 'n3'].map((id) => ({ id, zone: null })),
  )
  const table = {
    ...(made.ok ? made.value : (null as never)),
    moves: [{ id: 1, slots: '0-99', from: 1, to: 2, state: 'moving', failure: null }] as const,
  }
  const progressOf = slotProgress()
  const leftAt = (copiedBytes: number, nowMs: number) =>
    progressOf({ table, progress: [{ id: 1, copiedBytes, totalBytes: 100, waitsFor: null }] }, nowMs).leftMs
  expect([leftAt(10, 5_000), leftAt(40, 8_000)]).toEqual([null, 6_000])
})

it('a removal whose slots have all moved names the group that has yet to end', () => {
  const first = firstTable(
    2,
    ['n1', 'n2', 'n3'].map((id) => ({ id, zone: id })),
  )
  const changed = first.ok ? changeTable(first.value, { kind: 'remove', after: 0, group: 2 }) : first
  if (!changed.ok) expect.fail()
  const [table, progressOf] = [changed.value, slotProgress()]
  expect(progressOf({ table, progress: [] }, 0).endingGroup).toBeUndefined()
  expect(
    progressOf({ table: { ...table, moves: table.moves.map((move) => ({ ...move, state: 'done' })) }, progress: [] }, 1)
      .endingGroup,
  ).toBe(2)
})

it('resharding and options are verbs, which reject bad arguments and change nothing when planned', async () => {
  const { cluster, fleet, sandbox, clusterId } = await startShardedCluster(onTestFinished, 3, 1)
  const { handlers } = sandbox.operations
  const context = {
    caller: { name: 'ann', access: 'operate', channel: 'terminal' },
    signal: new AbortController().signal,
  } as const
  const plan = async (verb: string, input: VerbInput) =>
    handlers['operations.plan']({ clusterId, verb, input, waive: [] }, context)
  const apply = async (made: Awaited<ReturnType<typeof plan>>): Promise<void> => {
    const id = made.ok && 'plan' in made.value ? made.value.plan.id : ''
    expect(await handlers['operations.apply']({ id }, context)).toMatchObject(ok({ run: { state: 'running' } }))
  }
  const untilDone = () => expect.poll(() => sandbox.operations.latestRun(clusterId)?.state).toBe('done')
  for (const made of [
    await plan('reshard', { change: 'split' }),
    await plan('reshard', { change: 'move 7 to 9' }),
    await plan('options', { set: 'colour=red' }),
  ])
    expect(made).toMatchObject(ok({ refusal: { code: 'bad-argument' } }))
  const options = await plan('options', { set: 'forwarding=on snapshot-after=5000' })
  expect(cluster.file.options ?? {}).toEqual({})
  await apply(options)
  await untilDone()
  expect(cluster.state().nodes.map(({ runsWith }) => runsWith?.snapshotAfterEntries)).toEqual([5_000, 5_000, 5_000])
  const resharding = await plan('reshard', { change: 'add' })
  expect(fleet.table.groups).toHaveLength(1)
  await apply(resharding)
  await expect.poll(() => fleet.table.groups).toHaveLength(2)
  fleet.advance(['moving', 'ending', 'done'])
  await untilDone()
})
