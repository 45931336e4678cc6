/** The active server is killed or frozen in the middle of a switchover under Sentinel. */
import { describe, expect, onTestFinished, test } from 'vitest'
import { HA_CONDITION } from '#contract/ha'
import { isRunning } from '#contract/plans'
import { blockersOf, outputOf, type Plan } from '../../integration/engines/support/operations'
import { underWriter } from '../../integration/engines/support/operations-writer'
import { RedisSentinel } from '../../integration/engines/support/redis-sentinel'
import { redisInstalled } from '../../integration/engines/support/redis-servers'
import { ask, redisStore } from '../../integration/engines/support/redis-store'
import { etcdInstalled } from '../../integration/support/etcd-cluster'
import { HaServer, startEtcd } from '../../integration/support/ha-servers'

async function setUp() {
  const [etcd, redis] = await Promise.all([startEtcd(), RedisSentinel.start(undefined, { isPlain: true })])
  onTestFinished(() => redis.close())
  const findPrimary = async (): Promise<string> =>
    ((await ask(redis.sentinels[1] ?? '', undefined, 'sentinel', 'get-master-addr-by-name', 'shop')) as string[]).join(
      ':',
    )
  const servers = await HaServer.startAll(2, {
    clusters: [{ name: 'cache', address: `redis://${redis.sentinels.join()}`, mode: 'operate' }],
    ha: { etcd: etcd.endpoints },
  })
  return { etcd, servers: servers as [HaServer, HaServer], findPrimary, store: redisStore(findPrimary, undefined) }
}

const readyPlan = (server: HaServer, ...flags: string[]): Promise<Plan> =>
  server.until('a plan', async () => {
    const { code, plan } = await server.cli('plan', 'cache', 'switchover', ...flags)
    return code === 0 && plan
  })

const untilEnded = (server: HaServer, { id }: Plan): Promise<{ state: string; failure: unknown }> =>
  server.until('the end of the run', async () => {
    const { run } = await server.call('operations.get', { id })
    return run !== null && !isRunning(run) && run.state !== 'interrupted' && run
  })

const candidateOf = (plan: Plan): string | undefined => plan.members[plan.candidate?.memberId ?? '']

describe.skipIf(!etcdInstalled() || !redisInstalled())('high availability', { timeout: 300_000 }, () => {
  test.each([
    ['SIGKILL', ['after drain', 'sent demote', 'before promote', 'sent promote']],
    ['SIGSTOP', ['before pause', 'before demote', 'before promote', 'after promote']],
  ] as const)('after %s, the successor finishes a switchover, and no write is lost', async (signal, points) => {
    const { servers, store, findPrimary } = await setUp()
    let [active, standby] = servers
    for (const point of points) {
      const [phase, stepId] = point.split(' ') as ['before', string]
      const report = await underWriter(store, async () => {
        const plan = await readyPlan(standby)
        active.signalAt({ phase, stepId }, signal)
        const applied = active.cli('apply', plan.id, '--yes')
        await active.until(point, () => active.wasSignalled)
        expect(await untilEnded(standby, plan), point).toMatchObject({ state: 'done', failure: null })
        if (signal === 'SIGSTOP') active.signal('SIGCONT')
        else await active.start()
        await active.untilRole('standby')
        await applied
        expect(await untilEnded(active, plan), point).toMatchObject({ state: 'done' })
        expect(await findPrimary(), point).toBe(candidateOf(plan))
      })
      console.info(`${signal} ${point}: ${JSON.stringify(report)}`)
      expect(report.lost, point).toBe(0)
      ;[active, standby] = [standby, active]
    }
  })

  test('a server that starts after all have died finishes their switchover', async () => {
    const { servers, store, findPrimary } = await setUp()
    const [first, second] = servers
    const { lost } = await underWriter(store, async () => {
      const plan = await readyPlan(second)
      await second.stop('SIGKILL')
      first.signalAt({ phase: 'after', stepId: 'demote' }, 'SIGKILL')
      await first.cli('apply', plan.id, '--yes')
      await second.start()
      expect(await untilEnded(second, plan)).toMatchObject({ state: 'done', failure: null })
      expect(await findPrimary()).toBe(candidateOf(plan))
    })
    expect(lost).toBe(0)
  })

  test('without etcd a run stops and a new one needs a waiver; both are shared afterwards', async () => {
    const { etcd, servers, store, findPrimary } = await setUp()
    const [first, second] = servers
    const { lost } = await underWriter(store, async () => {
      const stopped = await readyPlan(first)
      first.signalAt({ phase: 'after', stepId: 'catch-up' }, 'SIGSTOP')
      const applied = first.cli('apply', stopped.id, '--yes')
      await first.until('the freeze', () => first.wasSignalled)
      await etcd.kill('n1')
      first.signal('SIGCONT')
      expect((await applied).run?.state).toBe('interrupted')
      expect(outputOf(await first.cli('operations', 'undo', stopped.id))).toContain(`--waive ${HA_CONDITION}`)
      expect((await first.cli('operations', 'undo', stopped.id, '--waive', HA_CONDITION)).run?.state).toBe(
        'rolled-back',
      )

      expect(blockersOf((await first.cli('plan', 'cache', 'switchover')).plan)).toEqual([`${HA_CONDITION}: unknown`])
      const waived = await readyPlan(first, '--waive', HA_CONDITION)
      expect((await first.cli('apply', waived.id, '--yes')).run?.state).toBe('done')

      await second.stop('SIGKILL')
      etcd.restart('n1')
      await first.untilRole('active')
      await second.start()
      expect([await untilEnded(second, stopped), await untilEnded(second, waived)]).toMatchObject([
        { state: 'rolled-back' },
        { state: 'done' },
      ])
      expect(await findPrimary()).toBe(candidateOf(waived))
    })
    expect(lost).toBe(0)
  })
})
