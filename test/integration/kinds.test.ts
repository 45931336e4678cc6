/**
 * Primary-backup, chain, quorum and multi-primary as real processes, through the console. With KINDS=all each story
 * runs on both kinds of its family.
 */
import { cpSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, test } from 'vitest'
import type { NewCluster, ManagedMemberChange } from '#contract/managed'
import { present, utf8Encode } from '#core/base'
import { SessionPositions } from '#managed/core/machine'
import { hasConfigurationGroup, supported } from '#managed/core/protocols'
import { callsOf } from '#main/cli/context'
import { waitForOperation } from '#main/cli/managed/managed-clusters'
import { atLevel, operate, operateOnce, query } from '#managed/runtime/client'
import { ALL_VARIANTS, variants } from '../variants'
import {
  CALM,
  clientOn,
  derivationOf,
  eventsOf,
  leaderOf,
  momentOf,
  startConsole,
  stateOf,
  untilState,
  value,
} from './support/console'
import { temporaryFolder } from './support/folders'
import { run } from './support/quorate'
import { expectKept, progress, startWriters, written } from './support/soundness'
import { until } from './support/until'

const PATIENCE_MS = 60_000

async function stage(wanted: Partial<NewCluster>) {
  const folder = temporaryFolder()
  // A member that a busy machine has left out would spoil a story about who dies.
  const { client, service } = await startConsole(folder, hasConfigurationGroup(wanted.protocol ?? 'raft') ? CALM : {})
  const info = value(await client.call('sandbox.create', { name: 'Story', nodes: 3, ...wanted }))
  const clusterId = info.id
  const whole = () => untilState(client, clusterId, 'quorate')
  await whole()
  const data = await clientOn(client, clusterId)
  const nodeOf = async (id: string) =>
    present(
      (await stateOf(client, clusterId)).nodes.find(({ nodeId }) => nodeId === id),
      'a member',
    )
  const act = (nodeId: string, action: 'kill' | 'start') => client.call('sandbox.node', { clusterId, nodeId, action })
  const ended = () => waitForOperation(callsOf(client), info)
  return {
    client,
    service,
    folder,
    clusterId,
    data,
    whole,
    act,
    ended,
    nodeOf,
    soon: (ms = PATIENCE_MS) => data.cluster.nowMs() + ms,
    /** Waits until exactly so many members stand in the configuration, and returns them in order. */
    lineup: (count: number, without = '') =>
      until(`${count} members in order`, PATIENCE_MS, async () => {
        const members = (await derivationOf(client, clusterId)).configuration?.members
        return members?.length === count && !members.includes(without) && members
      }),
    change: async (change: ManagedMemberChange) => {
      // A stalled machine may be without a quorum for a moment; nothing is begun then.
      value(
        await until('the change begins', PATIENCE_MS, async () => {
          const begun = await client.call('sandbox.member', { clusterId, change }, { timeoutMs: 2 * PATIENCE_MS })
          return (begun.ok || !['no-leader', 'group-refused'].includes(begun.error.code)) && begun
        }),
      )
      await ended()
      data.cluster.setMembers(
        (await stateOf(client, clusterId)).nodes.map(({ nodeId, address, port }) => ({ nodeId, host: address, port })),
      )
    },
    lose: async (nodeId: string, part: string) => {
      value(await act(nodeId, 'kill'))
      rmSync(path.join((await nodeOf(nodeId)).directory, part), { recursive: true })
      await act(nodeId, 'start')
      await until(`${nodeId} is damaged`, PATIENCE_MS, async () => (await nodeOf(nodeId)).state === 'damaged')
    },
    agreed: (count: number) =>
      until('equal states', PATIENCE_MS, async () => {
        const hashes = (await momentOf(client, clusterId)).observations.flatMap(
          ({ extras }) => extras['appliedHash'] ?? [],
        )
        return hashes.length === count && new Set(hashes).size === 1
      }),
  }
}

test.each(variants('primary-backup', 'chain'))(
  '%s: one dies and writes go on, a second and they stop; locks and queues outlast it',
  async (protocol) => {
    const { client, clusterId, data, whole, act, soon, lineup, agreed } = await stage({
      protocol,
      options: { snapshotAfterEntries: 100 },
    })
    const [ann, bob] = [value(await data.openSession(PATIENCE_MS)), value(await data.openSession(PATIENCE_MS))]
    const acquire = { kind: 'acquire', key: 'door', wait: false } as const
    expect(await operate(ann, acquire, soon())).toMatchObject({ reply: { kind: 'granted' } })
    await operate(ann, { kind: 'enqueue', key: 'jobs', value: utf8Encode('first') }, soon())
    const first = leaderOf(await whole())
    value(await act(first, 'kill'))
    expect(await operate(bob, acquire, soon())).toMatchObject({ reply: { kind: 'held' } })
    const writers = await startWriters(data, 8)
    await progress(writers, 300, PATIENCE_MS)
    await Promise.all(writers.map((writer) => writer.stop()))
    const second = present((await lineup(2, first))[1], 'a second member')
    value(await act(second, 'kill'))
    await untilState(client, clusterId, 'no-quorum')
    expect(await operateOnce(data.cluster, { kind: 'add', key: 'late', delta: 1 }, soon(1_000))).not.toHaveProperty(
      'reply',
    )
    // The survivor has to feed the first: a member that restarts finds old entries on its disk, and needs to send no
    // snapshot.
    value(await act(first, 'start'))
    await lineup(2, second)
    value(await client.call('sandbox.healAll', { clusterId }))
    expect(await operateOnce(data.cluster, { kind: 'dequeue', key: 'jobs' }, soon())).toMatchObject({
      reply: { kind: 'value' },
    })
    await expectKept(writers)
    await agreed(3)
    await expect
      .poll(
        async () =>
          (await momentOf(client, clusterId)).observations.find(({ nodeId }) => nodeId === first)?.extras[
            'snapshotsInstalled'
          ],
      )
      .toBeGreaterThan(0)
  },
)

test.each(variants('chain', 'primary-backup'))(
  '%s with two witnesses: two die, one after the other, and the last one takes writes',
  async (protocol) => {
    const { data, whole, act, lineup } = await stage({ protocol, witnesses: 2 })
    expect(await whole()).toMatchObject({ margin: { canLose: 2 }, configuration: { witnesses: ['n4', 'n5'] } })
    const writers = [await written(data, 20)]
    let dead = ''
    for (const count of [3, 2]) {
      dead = present((await lineup(count, dead))[0], 'a first member')
      value(await act(dead, 'kill'))
      writers.push(await written(data, 20, `after ${dead}`))
    }
    await lineup(1, dead)
    await expectKept(writers)
  },
)

test.each(variants('chain', 'primary-backup'))(
  '%s: a member that lost its votes is damaged, and the voters follow the members',
  async (protocol) => {
    const { client, clusterId, data, whole, lose, change, agreed } = await stage({ protocol })
    const voters = async () => (await derivationOf(client, clusterId)).configuration?.group?.nodes.map(({ id }) => id)
    const writer = await written(data, 20)
    await lose('n2', 'configuration')
    await change({ kind: 'refill', nodeId: 'n2' })
    await expect.poll(voters).toEqual(['n1', 'n3', 'n4'])
    expect(
      await client.call('sandbox.member', { clusterId, change: { kind: 'add', member: 'learner' } }),
    ).toMatchObject({ error: { code: 'protocol-unsupported' } })
    await change({ kind: 'add', member: 'witness' })
    await change({ kind: 'remove', nodeId: 'n1' })
    await expect.poll(voters).toHaveLength(3)
    expect((await whole()).configuration?.members.toSorted()).toEqual(['n3', 'n4'])
    await expectKept([writer])
    await agreed(2)
  },
)

test.each(variants('chain', 'primary-backup'))(
  '%s: the last member goes on alone once the others are given up',
  async (protocol) => {
    const { client, clusterId, data, act, lineup } = await stage({ protocol })
    const before = await written(data, 20)
    await lineup(3)
    await Promise.all([act('n1', 'kill'), act('n2', 'kill')])
    await untilState(client, clusterId, 'no-quorum')
    expect(
      value(await client.call('sandbox.recover', { clusterId, name: 'Story' }, { timeoutMs: 2 * PATIENCE_MS })),
    ).toEqual({ nodeId: 'n3' })
    await expectKept([before, await written(data, 20, 'after')])
    expect((await stateOf(client, clusterId)).nodes).toHaveLength(1)
  },
)

test.runIf(ALL_VARIANTS).each(variants('chain', 'primary-backup'))(
  '%s under load: members and witnesses are added, replaced and restarted in turn',
  async (protocol) => {
    const { client, clusterId, data, whole, change, ended, agreed } = await stage({ protocol, witnesses: 2 })
    const writers = await startWriters(data, 2)
    for (const each of [
      { kind: 'add' },
      { kind: 'replace', nodeId: 'n1' },
      { kind: 'replace', nodeId: 'n4' },
      { kind: 'remove', nodeId: 'n5' },
    ] as const) {
      await change(each)
      await progress(writers, 20)
    }
    await whole()
    value(await client.call('sandbox.transfer', { clusterId, to: 'n6' }))
    await expect.poll(async () => leaderOf(await whole())).toBe('n6')
    value(await client.call('sandbox.setOptions', { clusterId, options: { snapshotAfterEntries: 500 } }))
    await ended()
    value(await client.call('sandbox.stop', { clusterId }))
    value(await client.call('sandbox.start', { clusterId }))
    await progress(writers, 20)
    await expectKept(writers)
    await agreed(4)
  },
)

test.each(variants('quorum', 'multi-primary'))(
  '%s: a damaged member is refilled, and options reach one member at a time',
  async (protocol) => {
    const { client, clusterId, data, soon, lose, change, ended, agreed } = await stage({ protocol })
    const at = (member: string) =>
      atLevel(data.cluster, { level: 'eventual', positions: new SessionPositions(), member })
    await until(
      'a write',
      PATIENCE_MS,
      async () =>
        'reply' in (await operateOnce(at('n1'), { kind: 'set-add', key: 'cart', value: utf8Encode('milk') }, soon())),
    )
    await agreed(3)
    await lose('n2', 'identity.json')
    await change({ kind: 'refill', nodeId: 'n2', acceptLoss: protocol === 'multi-primary' })
    await until(
      'the change begins',
      PATIENCE_MS,
      async () => (await client.call('sandbox.setOptions', { clusterId, options: { snapshotAfterEntries: 500 } })).ok,
    )
    await ended()
    await agreed(3)
    expect(
      await query(
        at(supported(protocol, 'change-members').ok ? 'n4' : 'n2'),
        { kind: 'elements', key: 'cart' },
        soon(),
      ),
    ).toMatchObject({ reply: { elements: [expect.anything()] } })
    expect(await client.call('sandbox.transfer', { clusterId, to: null })).toMatchObject({
      error: { code: 'protocol-unsupported' },
    })
  },
)

test.each(variants('quorum', 'chain'))(
  '%s: an older copy of a folder starts only once the operator has removed the mark beside it',
  async (protocol) => {
    const { data, act, soon, nodeOf } = await stage({ protocol, nodes: 1 })
    const [{ directory }, copy] = [await nodeOf('n1'), temporaryFolder()]
    value(await act('n1', 'kill'))
    cpSync(directory, copy, { recursive: true, filter: (file) => !statSync(file).isSocket() })
    value(await act('n1', 'start'))
    await until(
      'a write',
      PATIENCE_MS,
      async () => 'reply' in (await operateOnce(data.cluster, { kind: 'add', key: 'sold', delta: 1 }, soon())),
    )
    value(await act('n1', 'kill'))
    cpSync(copy, directory, { recursive: true })
    expect(await act('n1', 'start')).toMatchObject({
      error: {
        code: 'log-corrupt',
        message: expect.stringContaining('older copy') as string,
        hint: expect.stringContaining(`${directory}-mark`) as string,
      },
    })
    rmSync(`${directory}-mark`, { recursive: true })
    value(await act('n1', 'start'))
  },
)

test('multi-primary: a member that is down goes only if the operator gives up its writes, and an event says so', async () => {
  const { client, clusterId, act, change } = await stage({ protocol: 'multi-primary' })
  value(await act('n3', 'kill'))
  for (const kind of ['remove', 'replace'] as const) {
    await expect
      .poll(() => client.call('sandbox.member', { clusterId, change: { kind, nodeId: 'n3' } }))
      .toMatchObject({ error: { code: 'may-lose-writes' } })
  }
  await change({ kind: 'remove', nodeId: 'n3', acceptLoss: true })
  await expect
    .poll(async () => (await eventsOf(client)).find(({ sentence }) => sentence.key === 'event.members-given-up'))
    .toMatchObject({ nodeId: 'n3', severity: 'critical' })
})

test('quorum: while W members are damaged or being filled, a refill has to give up writes, also under the next console', async () => {
  const { client, service, folder, clusterId, lose, change } = await stage({ protocol: 'quorum' })
  const expectRefused = async (by: typeof client, nodeId: string) => {
    expect(await by.call('sandbox.member', { clusterId, change: { kind: 'refill', nodeId } })).toMatchObject({
      error: { code: 'may-lose-writes', message: expect.stringContaining('n1 and n2') as string },
    })
  }
  await lose('n1', 'identity.json')
  await lose('n2', 'identity.json')
  await Promise.all([expectRefused(client, 'n1'), expectRefused(client, 'n2')])
  await change({ kind: 'refill', nodeId: 'n1', acceptLoss: true })
  await expect
    .poll(async () => (await eventsOf(client)).find(({ sentence }) => sentence.key === 'event.members-given-up'))
    .toMatchObject({ nodeId: 'n1', severity: 'critical' })
  await expectRefused(client, 'n2')
  await service.stop()
  const next = (await startConsole(folder)).client
  await until('n2 is damaged again', PATIENCE_MS, async () => {
    await next.call('sandbox.start', { clusterId })
    const { phase, nodes } = await stateOf(next, clusterId)
    return phase === 'running' && nodes[1]?.state === 'damaged'
  })
  await expectRefused(next, 'n2')
  value(await next.call('sandbox.member', { clusterId, change: { kind: 'refill', nodeId: 'n2', acceptLoss: true } }))
  await untilState(next, clusterId, 'quorate')
})

test('impossible settings start nothing, and a cluster of an unknown kind is named and left alone', async () => {
  const folder = temporaryFolder()
  expect(await run('cluster', 'up', '--protocol', 'quorum', '--read', '4', '--data', folder)).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/1 to 3/) as string,
  })
  const older = await startConsole(folder)
  expect(
    await older.client.call('sandbox.create', { name: 'wide', nodes: 3, protocol: 'quorum', options: { write: 4 } }),
  ).toMatchObject({ error: { hint: 'Set write to a number from 1 to 3.' } })
  const { id: clusterId } = value(await older.client.call('sandbox.create', { name: 'future', nodes: 1 }))
  await older.service.stop()
  const file = path.join(folder, 'sandboxes', clusterId, 'cluster.json')
  const text = readFileSync(file, 'utf8').replace('"raft"', '"sharded"')
  writeFileSync(file, text)
  const { client } = await startConsole(folder)
  const named = expect.stringContaining('"future" is a cluster of the kind "sharded"') as string
  expect(await client.call('sandbox.start', { clusterId })).toMatchObject({ error: { message: named } })
  expect(await client.call('sandbox.delete', { clusterId, name: 'future' })).toMatchObject({
    error: { message: named },
  })
  expect(await run('cluster', 'status', '--data', folder)).toMatchObject({ code: 0, stderr: named })
  expect(await run('observe', 'future', '--data', folder)).toMatchObject({ stderr: named })
  expect(readFileSync(file, 'utf8')).toBe(text)
})
