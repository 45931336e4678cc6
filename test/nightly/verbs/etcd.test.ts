/** The verbs of etcd under a writer, and their refusals. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { OPERATOR, operatedEtcd, writtenKeys } from '../../integration/engines/support/etcd-operated'
import { blockersOf, CLUSTER, outputOf, type OperatedConsole } from '../../integration/engines/support/operations'
import { restartAll, sameNames, setHostCommands } from '../../integration/engines/support/operations-restart'
import { underWriter, Writer } from '../../integration/engines/support/operations-writer'
import { etcdInstalled, makeCertificates, type EtcdTestCluster } from '../../integration/support/etcd-cluster'
import { temporaryFolder } from '../../integration/support/folders'
import { until } from '../../integration/support/until'

const peerUrlOf = ({ peerPort }: { readonly peerPort: number }): string => `http://127.0.0.1:${peerPort}`

/** Starts `add`, and returns the id of its run once it has told how to start the member. */
async function beginAdding(quorate: OperatedConsole, peerUrl: string): Promise<string> {
  const { id } = await quorate.readyPlan('add', '--peer-url', peerUrl)
  await quorate.succeed('apply', id, '--yes', '--no-wait')
  const told = await until(
    'the instruction',
    60_000,
    async () => /Start the new member.*/.exec((await quorate.cli('operations', 'show', id)).stdout)?.[0],
  )
  expect(told).toMatch(new RegExp(`--initial-cluster (n\\d=http[^,]+,){3}NAME=${peerUrl} `))
  return id
}

/**
 * Restores every member from the snapshot, and returns the writer's keys. The members keep their ids, because Debian's
 * etcdctl writes new ones only to the v2 store, which etcd 3.7 does not read.
 */
async function restoredKeys(etcd: EtcdTestCluster, file: string): Promise<string[]> {
  const cluster = etcd.members.map((each) => `${each.name}=${peerUrlOf(each)}`).join()
  for (const { name } of etcd.members) await etcd.kill(name)
  for (const each of etcd.members) {
    const directory = path.join(etcd.directory, `restored-${each.name}`)
    etcd.must(
      `snapshot restore ${file} --name ${each.name} --data-dir ${directory} --initial-cluster ${cluster} --initial-cluster-token ${etcd.token} --initial-advertise-peer-urls ${peerUrlOf(each)}`,
    )
    etcd.restart(each.name, ['--data-dir', directory])
  }
  const member = etcd.member('n1')
  return writtenKeys(
    await until(
      'the restored keys',
      30_000,
      async () => (await etcd.ctlAt(member, 'get', '--prefix', '--keys-only', '')) ?? false,
    ),
  )
}

describe.skipIf(!etcdInstalled())('etcd', () => {
  test('membership: add, cancel, promote, and remove the leader', async () => {
    const { etcd, quorate, store, byRank } = await operatedEtcd()
    const member = await etcd.reserve('n4')
    const peerUrl = peerUrlOf(member)
    expect((await quorate.plan('add', '--peer-url', '127.0.0.1')).code).toBe(2)
    const taken = await quorate.plan('add', '--peer-url', peerUrlOf(etcd.member('n1')))
    expect(blockersOf(taken.plan)).toEqual(['room-for-learner: not-met'])
    const writer = await Writer.start(store)

    const cancelled = await beginAdding(quorate, peerUrl)
    await quorate.cli('operations', 'cancel', cancelled)
    expect((await quorate.cli('operations', 'wait', cancelled)).run?.state).toBe('rolled-back')
    expect(etcd.must('member list')).not.toContain(peerUrl)

    const added = await beginAdding(quorate, peerUrl)
    etcd.spawn(member, 'existing')
    await quorate.succeed('operations', 'wait', added)
    expect(etcd.must('member list')).toMatch(/started, n4, .*, false/)

    const [leader = ''] = await byRank()
    const removal = await quorate.readyPlan('remove', leader)
    await quorate.succeed('apply', removal.id, '--yes')
    expect(removal.steps.map(({ id }) => id)).toEqual(['catch-up', 'transfer', 'settle', 'remove', 'forget'])
    await etcd.kill(leader)
    etcd.members.splice(etcd.members.indexOf(etcd.member(leader)), 1)
    expect(etcd.must('member list')).not.toContain(`, ${leader},`)

    await etcd.addLearner('learner')
    const promotion = await quorate.readyPlan(
      'promote',
      await until('the learner', 30_000, () => /^(\w+), started, learner/m.exec(etcd.must('member list'))?.[1]),
    )
    expect(blockersOf((await quorate.plan('switchover', '--to', 'learner')).plan)).toEqual(['candidate-ready: not-met'])
    await quorate.succeed('apply', promotion.id, '--yes')
    expect(etcd.must('member list')).not.toContain('true')
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('maintenance: defragment, back up and restore', async () => {
    const { etcd, quorate, store, byRank } = await operatedEtcd()
    const folder = temporaryFolder()
    const [file, other] = [path.join(folder, 'backup.db'), path.join(folder, 'other.db')]
    const [leader] = await byRank()
    const writer = await Writer.start(store)

    const { stdout } = await quorate.succeed('apply', (await quorate.readyPlan('defragment', '--all')).id, '--yes')
    expect(stdout.match(/\w+(?=’s database size went)/g)).toEqual([expect.any(String), expect.any(String), leader])
    expect((await byRank())[0]).not.toBe(leader)

    const before = [...(await store.readAll())]
    await quorate.perform('backup', '--file', file)
    expect(blockersOf((await quorate.plan('backup', '--file', file)).plan)).toEqual(['file-is-new: not-met'])

    const undone = await quorate.readyPlan('backup', '--file', other)
    await quorate.applyAndKill(undone, { phase: 'after', stepId: 'save' })
    await quorate.recover(undone, 'undo')
    expect(readdirSync(folder)).toEqual(['backup.db'])

    const overtaken = await quorate.readyPlan('backup', '--file', other)
    await quorate.applyAndKill(overtaken, { phase: 'after', stepId: 'verify' })
    writeFileSync(other, 'mine')
    await quorate.restart()
    expect((await quorate.cli('operations', 'continue', overtaken.id)).run?.state).toBe('rolled-back')
    expect([readdirSync(folder), readFileSync(other, 'utf8')]).toEqual([['backup.db', 'other.db'], 'mine'])

    expect(await writer.finish()).toMatchObject({ lost: 0 })
    const held = new Set(await store.readAll())
    const restored = new Set(await restoredKeys(etcd, file))
    expect(before.length).toBeGreaterThan(0)
    expect([before.filter((key) => !restored.has(key)), [...restored].filter((key) => !held.has(key))]).toEqual([
      [],
      [],
    ])
  })

  test('with TLS and authentication: a missing role is named, and free-space ends the alarm', async () => {
    const tls = makeCertificates(temporaryFolder())
    const { etcd, quorate, store } = await operatedEtcd({
      tls,
      clientCertificates: true,
      hasAuth: true,
      quotaBytes: 8_000_000,
    })
    const writer = await Writer.start(store)
    await quorate.perform('switchover')
    await quorate.perform('backup', '--file', path.join(temporaryFolder(), 'backup.db'))
    await etcd.fill()
    await quorate.perform('free-space')
    expect(etcd.must('alarm list')).toBe('')
    expect(await writer.finish()).toMatchObject({ lost: 0 })

    etcd.must(`user revoke-role ${OPERATOR.user} root`)
    const denied = await quorate.plan('switchover')
    expect(blockersOf(denied.plan)).toEqual(['privileges: not-met'])
    expect(outputOf(denied)).toContain(`etcdctl user grant-role ${OPERATOR.user} root`)

    await quorate.succeed(
      'cluster',
      'operator',
      CLUSTER,
      '--user',
      OPERATOR.user,
      '--password-file',
      quorate.file('mistaken'),
    )
    const rejected = await quorate.plan('switchover')
    expect([rejected.code, blockersOf(rejected.plan)]).toEqual([1, expect.arrayContaining(['privileges: not-met'])])
    expect(outputOf(rejected)).not.toContain('mistaken')
  })

  test('one member: free-space keeps the alarm while the data does not fit', async () => {
    const { etcd, quorate, byRank } = await operatedEtcd({ members: 1, quotaBytes: 3_000_000 })
    expect([(await quorate.plan('switchover')).code, (await quorate.plan('remove', 'n1')).code]).toEqual([1, 1])
    for (let key = 0; etcd.ctl(['put', `big/${key}`], 'x'.repeat(1_000_000)).status === 0; key += 1);
    await etcd.kill('n1')
    etcd.restart('n1', ['--quota-backend-bytes', '1000000'])
    await byRank()
    await quorate.restart()
    expect(outputOf(await quorate.apply(await quorate.readyPlan('free-space')))).toContain('Delete keys')
    expect(etcd.must('alarm list')).toContain('NOSPACE')
    etcd.must('del --prefix big/')
    await quorate.perform('free-space')
    etcd.must('put fits yes')
  })

  test('bad days: a leader change after the plan, and a member that hangs', async () => {
    const { etcd, quorate, store, byRank, idOf } = await operatedEtcd()
    const [first = '', second = '', third = ''] = await byRank()
    const writer = await Writer.start(store)

    const stale = await quorate.readyPlan('switchover', '--to', third)
    await etcd.ctlAt(etcd.member(first), 'move-leader', idOf(second))
    expect((await quorate.apply(stale)).code).toBe(1)
    expect((await quorate.plan('switchover', '--to', second)).code).toBe(1)

    const plan = await quorate.readyPlan('switchover', '--to', third)
    await quorate.applyAndKill(plan, { phase: 'after', stepId: 'catch-up' })
    await quorate.restart()
    await etcd.hang(third)
    expect((await quorate.cli('operations', 'continue', plan.id)).run?.state).toBe('rolled-back')

    const blockers = async (...argv: string[]) =>
      blockersOf((await quorate.plan(...argv, '--waive', 'bystanders-respond')).plan)
    expect(
      await Promise.all([
        // The leader may report it as stalled too, which can be waived.
        blockers('switchover', '--to', third, '--waive', 'successor-progresses'),
        blockers('remove', first),
        blockers('defragment', first),
      ]),
    ).toEqual([['candidate-ready: unknown'], ['majority-remains: not-met'], ['member-can-be-spared: not-met']])
    await quorate.perform('switchover', '--waive', 'bystanders-respond')
    await quorate.perform('remove', third)
    await etcd.kill(third)
    expect((await byRank())[0]).toBe(first)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('a rolling restart never drops below a majority', async () => {
    const { etcd, quorate, store } = await operatedEtcd()
    const names = etcd.members.map(({ name }) => name)
    await setHostCommands(quorate, etcd, sameNames(names))
    let fewest = names.length
    const watch = setInterval(
      () => (fewest = Math.min(fewest, names.filter((name) => etcd.pidOf(name) !== null).length)),
      5,
    )
    onTestFinished(() => clearInterval(watch))
    const { lost } = await underWriter(store, () => restartAll(quorate, etcd, names))
    expect({ lost, fewest }).toEqual({ lost: 0, fewest: 2 })
  })
})

test.skipIf(!etcdInstalled())('a crash of the new leader just after a switchover is a failover', async () => {
  const { etcd, quorate, byRank } = await operatedEtcd()
  const [, second = ''] = await byRank()
  await quorate.perform('switchover', '--to', second)
  const polledByMs = Date.now() + 2_000
  await until(
    'some more polls',
    60_000,
    async () => JSON.parse((await quorate.cli('observe', CLUSTER)).stdout).atMs > polledByMs,
  )
  await etcd.kill(second)
  const output = async (...argv: string[]) => (await quorate.cli(...argv)).stdout
  await expect.poll(() => output('incidents'), { timeout: 40_000, interval: 1_000 }).toMatch(/"leaderlessMs": ?[1-9]/)
  expect(await output('events', CLUSTER)).toContain('node-down')
})
