/** A veto that was added to one of two servers outlasts a takeover. */
import { existsSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, test } from 'vitest'
import { isRunning } from '#contract/plans'
import { outputOf } from '../../integration/engines/support/operations'
import { etcdInstalled } from '../../integration/support/etcd-cluster'
import { temporaryFolder } from '../../integration/support/folders'
import { HaServer, startEtcd } from '../../integration/support/ha-servers'
import { quorate } from '../../integration/support/quorate'

async function setUp(): Promise<[HaServer, HaServer]> {
  const [store, observed] = await Promise.all([startEtcd(), startEtcd({ isCalm: true })])
  const clusters = [{ name: 'kv', address: `etcd://${observed.member('n1').endpoint}`, mode: 'operate' }]
  return (await HaServer.startAll(2, { clusters, ha: { etcd: store.endpoints } })) as [HaServer, HaServer]
}

async function addVeto({ dataDirectory }: HaServer, ...words: string[]): Promise<void> {
  const { code, stderr } = await quorate([
    'function',
    'add',
    'freeze',
    '--on',
    'operation.before',
    '--data',
    dataDirectory,
    ...words,
  ]).ended
  expect(code, stderr).toBe(0)
}

const untilNotice = (server: HaServer, isShown: boolean) =>
  server.until(`the notice to be ${isShown ? 'shown' : 'gone'}`, async () => {
    const { notices } = await server.call('system.status', {})
    return notices.some(({ sentence }) => sentence.key === 'notice.veto-missing') === isShown
  })

const readyPlan = (server: HaServer) =>
  server.until('a plan', async () => {
    const { code, plan } = await server.cli('plan', 'kv', 'switchover')
    return code === 0 && plan
  })

describe.skipIf(!etcdInstalled())('a veto of one server', () => {
  test('makes the other refuse, until that has it too or forgets it', async () => {
    const [first, second] = await setUp()
    const { name } = await first.untilRole('active')
    const earlier = await readyPlan(second)
    await addVeto(first, '--cluster', 'kv', '--', 'false')
    await untilNotice(second, true)
    expect(outputOf(await second.cli('status'))).toContain('freeze')
    const forget = () => second.cli('function', 'remove', 'freeze', '--of-server', name)
    expect(outputOf(await forget())).toContain('is running')
    const withStep = await readyPlan(first)

    await first.stop('SIGKILL')
    await second.stop('SIGTERM')
    await second.start()
    await second.untilRole('active')
    const reason = `The function freeze on the server ${name}`
    await second.until('the refusal', async () =>
      outputOf(await second.cli('plan', 'kv', 'switchover')).includes(reason),
    )
    for (const { id } of [earlier, withStep]) {
      const refused = await second.cli('apply', id, '--yes')
      expect([refused.code, outputOf(refused)]).toEqual([1, expect.stringContaining(reason)])
    }

    await addVeto(second, '--', 'false')
    await untilNotice(second, false)
    expect(outputOf(await second.cli('apply', (await readyPlan(second)).id, '--yes'))).toContain('freeze vetoed')
    await second.cli('function', 'remove', 'freeze')
    await untilNotice(second, true)
    expect((await forget()).code).toBe(0)
    expect((await second.cli('apply', (await readyPlan(second)).id, '--yes')).code).toBe(0)

    await first.start()
    await untilNotice(second, true)
    expect((await first.cli('function', 'disable', 'freeze')).code).toBe(0)
    await untilNotice(second, false)
  })

  test('is shared if it was stored while that was stopped, and stops a run that is taken over', async () => {
    const [first, second] = await setUp()
    const asked = path.join(temporaryFolder(), 'asked')
    await second.stop('SIGTERM')
    await addVeto(second, '--', 'sh', '-c', `touch ${asked}; sleep 25`)
    await second.start()
    await untilNotice(first, true)
    await first.stop('SIGTERM')
    await second.untilRole('active')
    await first.start()

    const { id } = await readyPlan(second)
    const applied = second.cli('apply', id, '--yes')
    await second.until('the veto to be asked', () => existsSync(asked))
    await second.stop('SIGKILL')
    await applied
    const ended = await first.until('the end of the run', async () => {
      const { run } = await first.call('operations.get', { id })
      return run !== null && !isRunning(run) && run
    })
    expect([ended.state, ended.failure?.message.en]).toEqual([
      'rolled-back',
      expect.stringContaining('freeze on the server'),
    ])
  })
})
