/** The verbs of managed clusters under a writer, their refusals, and runs whose console is killed. */
import { appendFileSync, cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, test } from 'vitest'
import type { Plan } from '#contract/plans'
import { blockersOf, CLUSTER, outputOf } from '../../integration/engines/support/operations'
import { underWriter, Writer } from '../../integration/engines/support/operations-writer'
import { built } from '../../integration/support/built'
import { startConsole, stateOf, untilState, value } from '../../integration/support/console'
import { temporaryFolder } from '../../integration/support/folders'
import { operatedManagedCluster } from '../../integration/support/operated-cluster'
import { run } from '../../integration/support/quorate'
import { mayHaveHosts, startHosts } from '../../integration/support/ssh-hosts'
import { until } from '../../integration/support/until'

type Managed = Awaited<ReturnType<typeof operatedManagedCluster>>

const kindsOf = async ({ nodes }: Managed): Promise<string> =>
  (await nodes()).map(({ nodeId, member }) => `${nodeId} ${member}`).join(', ')

/** Also checks that the cluster then tolerates what the plan said. */
async function change({ quorate, untilQuorate }: Managed, ...argv: string[]): Promise<void> {
  const plan = await quorate.readyPlan(...argv)
  await quorate.succeed('apply', plan.id, '--yes')
  await expect.poll(async () => (await untilQuorate()).margin.canLose, { timeout: 20_000 }).toBe(plan.tolerates.after)
}

test.skipIf(!mayHaveHosts())('on SSH hosts: without a running console, and an upgrade', async () => {
  const [hosts, data, programs] = [startHosts(4, 0), temporaryFolder(), temporaryFolder()]
  const quorate = async (...argv: string[]) => {
    const ended = await run(...argv, '--json', '--data', data)
    expect(ended.code, `${argv.join(' ')}: ${outputOf(ended)}`).toBe(0)
    return JSON.parse(ended.stdout) as { plan: Plan }
  }
  await quorate('cluster', 'up', CLUSTER, '--hosts', 'host1,host2,host3', '--ssh-config', hosts.config)
  await quorate('data', 'put', 'key', 'value', '--timeout', '60')
  for (const argv of [['switchover'], ['restart', '--all'], ['replace', 'n1', '--host', 'host4']])
    await quorate('apply', (await quorate('plan', CLUSTER, ...argv)).plan.id, '--yes')

  cpSync(path.dirname(built.agentEntry), programs, { recursive: true })
  appendFileSync(path.join(programs, 'agent.js'), '\n// The next version.\n')
  const { client } = await startConsole(data, { programs })
  const clusterId = value(await client.call('clusters.list', {}))[0]?.id ?? ''
  await untilState(client, clusterId, 'quorate')
  await quorate('apply', (await quorate('plan', CLUSTER, 'upgrade')).plan.id, '--yes')
  const { nodes } = await stateOf(client, clusterId)
  expect(nodes.map(({ host, isOutdated }) => isOutdated ?? host)).toEqual(['host2', 'host3', 'host4'])
  await quorate('data', 'get', 'key')
})

test.each(['raft', 'paxos', 'primary-backup', 'chain'])(
  '%s: switches over, restarts and changes members',
  async (protocol) => {
    const managed = await operatedManagedCluster('--protocol', protocol)
    const { quorate, store, findLeader, withConsole } = managed
    // It tells how busy the machine of the test is, and nothing about the verbs.
    await withConsole(async (client, clusterId) =>
      value(await client.call('health.setRule', { clusterId, code: 'slow-disk', enabled: false })),
    )
    const { lost } = await underWriter(store, async () => {
      const first = await findLeader()
      await quorate.perform('switchover')
      await quorate.perform('switchover', '--to', first)
      expect(await findLeader()).toBe(first)
      expect((await quorate.plan('switchover', '--to', first)).code).toBe(1)
      await change(managed, 'restart', '--all')
      await change(managed, 'add')
      await change(managed, 'replace', 'n1')
      await change(managed, 'remove', 'n2')
    })
    expect([lost, await kindsOf(managed)]).toEqual([0, 'n3 voter, n4 voter, n5 voter'])
    expect(
      await withConsole(async (client) =>
        value(await client.call('incidents.list', { clusterId: null, fromMs: 0, toMs: null, limit: 10 })),
      ),
    ).toEqual([])
  },
)

test('learners and witnesses, which cannot lead', async () => {
  const managed = await operatedManagedCluster()
  const { lost } = await underWriter(managed.store, async () => {
    await change(managed, 'add-learner')
    await change(managed, 'add-witness')
    for (const to of ['n4', 'n5'])
      expect(blockersOf((await managed.quorate.plan('switchover', '--to', to)).plan)).toEqual([
        'candidate-ready: not-met',
      ])
    await change(managed, 'restart', '--all')
    await change(managed, 'promote', 'n4')
  })
  expect([lost, await kindsOf(managed)]).toEqual([0, 'n1 voter, n2 voter, n3 voter, n4 voter, n5 witness'])
})

test('a member that hangs is no candidate, is not needed, and can be restarted', async () => {
  const { quorate, store, findLeader, act } = await operatedManagedCluster()
  const leader = await findLeader()
  const [hung = '', other = ''] = ['n1', 'n2', 'n3'].filter((each) => each !== leader)
  const { lost } = await underWriter(store, async () => {
    const stale = await quorate.readyPlan('switchover', '--to', hung)
    await act(hung, 'pause')
    expect((await quorate.apply(stale)).code).toBe(1)
    for (const verb of ['restart', 'remove'])
      expect(blockersOf((await quorate.plan(verb, other)).plan)).toEqual(['keeps-quorum: not-met'])
    expect((await quorate.readyPlan('switchover')).candidate?.memberId).toBe(other)
    await quorate.perform('switchover')
    await quorate.perform('restart', hung)
  })
  expect(lost).toBe(0)
})

test('a sharded cluster', async () => {
  const managed = await operatedManagedCluster('--shards', '2')
  const { quorate, store, nodes } = managed
  // Groups return to their preferred leaders by themselves, which outdates a plan.
  const perform = async (...argv: string[]): Promise<void> => {
    const applied = await until('a plan that is still current', 120_000, async () => {
      const reply = await quorate.apply(await quorate.readyPlan(...argv))
      return !reply.stdout.includes('"cluster-changed"') && reply
    })
    expect(applied.code, outputOf(applied)).toBe(0)
  }
  const { lost } = await underWriter(store, async () => {
    expect((await quorate.plan('switchover', '--group', '9')).code).toBe(2)
    await perform('switchover', '--group', '1')
    await perform('switchover')
    await perform('restart', '--all')
    for (const wrong of [
      ['reshard', '--change', 'split'],
      ['reshard', '--change', 'remove 9'],
      ['options', '--set', 'colour=red'],
    ])
      expect((await quorate.plan(...wrong)).code).toBe(2)
    await perform('reshard', '--change', 'add')
    await perform('options', '--set', 'forwarding=on', 'snapshot-after=5000')
    expect((await nodes()).map(({ runsWith }) => runsWith?.snapshotAfterEntries)).toEqual([5_000, 5_000, 5_000])
    await perform('add')
    await perform('replace', 'n1')
    await perform('remove', 'n2')
  })
  expect([lost, (await nodes()).map(({ nodeId }) => nodeId)]).toEqual([0, ['n3', 'n4', 'n5']])
})

test.each(['raft', 'pbft'])('%s: restarts, and rebuilds a damaged member', async (protocol) => {
  const { quorate, store, nodes, act, untilQuorate } = await operatedManagedCluster('--protocol', protocol)
  // The writer overloads PBFT into changes of view, which outdate every plan.
  const writer = protocol === 'pbft' ? null : await Writer.start(store)
  await quorate.succeed('data', 'put', 'to-be-damaged', 'x')
  await quorate.perform('restart', '--all')
  await act('n2', 'kill')
  const directory = (await nodes())[1]?.directory ?? ''
  for (const file of readdirSync(directory).map((name) => path.join(directory, name))) {
    const bytes = readFileSync(file)
    if (bytes.includes('to-be-damaged')) writeFileSync(file, bytes.with(bytes.indexOf('to-be-damaged'), 0))
  }
  expect(await act('n2', 'start')).toMatchObject({ error: { code: 'log-corrupt' } })
  expect(blockersOf((await quorate.plan('restart', 'n2')).plan)).toContain('members-ready: not-met')
  await quorate.perform('rebuild', 'n2')
  await untilQuorate()
  await quorate.succeed('data', 'get', 'to-be-damaged')
  if (writer) expect(await writer.finish()).toMatchObject({ lost: 0 })
})

test('quorum: restarts, and has neither a switchover nor changes of members', async () => {
  const managed = await operatedManagedCluster('--protocol', 'quorum')
  for (const verb of ['switchover', 'add']) expect((await managed.quorate.plan(verb)).code).toBe(1)
  await change(managed, 'restart', '--all')
})

test('multi-primary: has no switchover, and changes members', async () => {
  const managed = await operatedManagedCluster('--protocol', 'multi-primary')
  const { quorate, act } = managed
  expect((await quorate.plan('switchover')).code).toBe(1)
  await change(managed, 'restart', '--all')
  await change(managed, 'add')
  await act('n1', 'kill')
  expect(blockersOf((await quorate.plan('remove', 'n1')).plan)).toEqual(['loss-accepted: not-met'])
  await change(managed, 'remove', 'n1', '--accept-loss')
})

test.each([[[]], [['--shards', '2']]])('recovers only with the loss accepted: %j', async (flags) => {
  const { quorate, nodes, act } = await operatedManagedCluster(...flags)
  expect((await quorate.plan('recover', '--accept-loss')).code).toBe(1)
  for (const nodeId of ['n1', 'n2']) await act(nodeId, 'kill')
  await quorate.readyPlan('recover', '--accept-loss')
  expect(blockersOf((await quorate.plan('recover')).plan)).toEqual(['loss-accepted: not-met'])
  await quorate.perform('recover', '--accept-loss')
  expect((await nodes()).map(({ nodeId }) => nodeId)).toEqual(['n3'])
  await quorate.succeed('data', 'put', 'key', 'value')
})

test('the next console continues a restart on request, and a change of members by itself', async () => {
  const managed = await operatedManagedCluster()
  const { quorate, store } = managed
  const { lost } = await underWriter(store, async () => {
    for (const [argv, phase, stepId] of [
      [['restart', '--all'], 'sent', 'restart-n2'],
      [['replace', 'n1'], 'sent', 'join'],
      [['remove', 'n2'], 'before', 'remove'],
    ] as const) {
      const plan = await quorate.readyPlan(...argv)
      await quorate.applyAndKill(plan, { phase, stepId })
      if (plan.isPersistent) {
        await quorate.restart()
        const stateOfRun = async () => (await quorate.cli('operations', 'show', plan.id)).run?.state
        await expect.poll(stateOfRun, { timeout: 60_000 }).toBe('done')
        await quorate.succeed('operations', 'continue', plan.id)
      } else await quorate.recover(plan, 'continue')
    }
  })
  expect([lost, await kindsOf(managed)]).toEqual([0, 'n3 voter, n4 voter'])
})

test('a run excludes the older commands, and a cancelled replacement removes its new member', async () => {
  const managed = await operatedManagedCluster()
  const { quorate, withConsole } = managed
  const restart = await quorate.readyPlan('restart', '--all')
  await withConsole(async (client, clusterId) => {
    value(await client.call('operations.apply', { id: restart.id }))
    await until(
      'a step',
      10_000,
      async () => value(await client.call('operations.list', {}))[0]?.steps[0] !== 'pending',
    )
    expect(await client.call('sandbox.member', { clusterId, change: { kind: 'add' } })).toMatchObject({ ok: false })
  })
  await quorate.succeed('operations', 'wait', restart.id)
  // The new member is in no group of the partition, so it cannot catch up.
  const fault = { kind: 'partition' as const, groups: [['n1', 'n2', 'n3']] }
  await withConsole(async (client, clusterId) => value(await client.call('sandbox.addFault', { clusterId, fault })))
  const { id } = await quorate.readyPlan('replace', 'n1')
  await quorate.succeed('apply', id, '--yes', '--no-wait')
  await expect.poll(() => kindsOf(managed), { timeout: 20_000 }).toContain('n4')
  await quorate.succeed('operations', 'cancel', id)
  expect(await kindsOf(managed)).toBe('n1 voter, n2 voter, n3 voter')
})
