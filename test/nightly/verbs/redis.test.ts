/** The verbs of Redis and Valkey under a writer, and their refusals. */
import { describe, expect, onTestFinished, test } from 'vitest'
import { serviceFlags, startHostCommands } from '../../integration/engines/support/host-commands'
import { blockersOf, CLUSTER, outputOf } from '../../integration/engines/support/operations'
import { underWriter, Writer } from '../../integration/engines/support/operations-writer'
import {
  operatedCluster,
  operatedReplication,
  operatedSentinel,
  OPERATOR,
} from '../../integration/engines/support/redis-operated'
import { redisInstalled } from '../../integration/engines/support/redis-servers'
import { programsOf } from '../../integration/engines/support/versions'

const VERSIONS = [
  { name: "Debian's Redis", programs: null },
  { name: 'current Redis', programs: programsOf('redis-server') },
  { name: 'Valkey', programs: programsOf('valkey-server') },
].filter(({ programs }, i) => i === 0 || programs !== null)

describe.skipIf(!redisInstalled()).each(VERSIONS)('$name', ({ programs }) => {
  test('Sentinel without passwords: there and straight back', async () => {
    const { redis, quorate, store, findPrimary, priorities } = await operatedSentinel(programs, { isPlain: true })
    const [first = ''] = redis.data
    const { lost } = await underWriter(store, async () => {
      await quorate.perform('switchover', '--group', 'shop')
      const back = await quorate.plan('switchover', '--to', first)
      expect(back.code, outputOf(back)).toBe(0)
      await quorate.succeed('apply', back.plan?.id ?? '', '--yes')
    })
    expect({ lost, primary: await findPrimary() }).toEqual({ lost: 0, primary: first })
    expect(await priorities()).toEqual(['100', '100', '100'])
  })

  test('plain replication: there and back', async () => {
    const { redis, names, quorate, store, findPrimary } = await operatedReplication(programs)
    const [first = '', , third = ''] = names
    for (const to of [third, first]) {
      const { lost } = await underWriter(store, () => quorate.perform('switchover', '--to', to))
      expect({ lost, primary: await findPrimary() }).toEqual({ lost: 0, primary: to })
      expect(await redis.field(to, 'connected_slaves')).toBe('2')
    }
  })

  test('Cluster: there and straight back, but not there again', async () => {
    const { redis, primary, replica, quorate, store, findPrimary } = await operatedCluster(programs)
    const { lost } = await underWriter(store, async () => {
      for (const to of [replica, primary]) await quorate.perform('switchover', '--to', to)
    })
    expect({ lost, primary: await findPrimary() }).toEqual({ lost: 0, primary })
    // A node learns another's new role only from that node's ping, which may take half the node timeout.
    const id = (await redis.cli(replica, 'cluster', 'myid')).trim()
    await expect
      .poll(() => redis.cli(primary, 'cluster', 'nodes'), { timeout: 60_000 })
      .toMatch(new RegExp(`^${id} \\S+ slave `, 'm'))
    await redis.cli(replica, 'config', 'set', 'cluster-node-timeout', '120000')
    await quorate.restart()
    const isSpaced = !(await redis.cli(replica, 'info', 'server')).includes('valkey_version')
    const again = await quorate.plan('switchover', '--to', replica)
    expect(blockersOf(again.plan), outputOf(again)).toEqual(isSpaced ? ['election-allowed: not-met'] : [])
  })

  test('Cluster: a switchover, and a failover once the primary is dead', async () => {
    const { redis, primary, replica, quorate, store, findPrimary } = await operatedCluster(programs)
    const writer = await Writer.start(store)
    await quorate.perform('switchover', '--group', 'shard-1')
    expect(await findPrimary()).toBe(replica)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
    expect((await quorate.plan('switchover')).code).toBe(2)

    const failover = ['failover', '--accept-loss', '--waive', 'old-primary-fenced']
    expect(blockersOf((await quorate.plan(...failover, '--to', primary)).plan)).toEqual(['primary-failed: not-met'])
    await underWriter(store, async () => {
      await redis.kill(replica)
      const unwitnessed = await quorate.readyPlan(...failover)
      redis.pause(primary)
      expect(blockersOf((await quorate.apply(unwitnessed)).plan)).toContain('primary-failed: unknown')
      redis.resume(primary)
      await quorate.readyPlan(...failover)
      expect(blockersOf((await quorate.plan('failover')).plan)).toEqual([
        'loss-accepted: not-met',
        'old-primary-fenced: unknown',
      ])
      await quorate.perform(...failover)
    })
    expect(await findPrimary()).toBe(primary)
  })
})

describe.skipIf(!redisInstalled())('bad days', () => {
  test('Sentinel: refusals', async () => {
    const { redis, quorate, store } = await operatedSentinel()
    const [first = '', second = ''] = redis.data
    const writer = await Writer.start(store)
    const stale = await quorate.readyPlan('switchover', '--to', second)
    const blockers = async (): Promise<string[]> => blockersOf((await quorate.plan('switchover', '--to', second)).plan)

    expect(await quorate.plan('switchover', '--to', first)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('already the primary'),
    })
    expect((await quorate.plan('switchover', '--to', redis.sentinels[0] ?? '')).code).toBe(1)
    expect(outputOf(await quorate.plan('switchover', '--group', 'other'))).toContain('?master=NAME')

    for (const rule of ['client|pause', 'client|unpause', 'replicaof']) {
      await redis.cli(first, 'acl', 'setuser', OPERATOR.user, `-${rule}`)
      expect(outputOf(await quorate.plan('switchover'))).toContain(`ACL SETUSER ${OPERATOR.user} +${rule}`)
      await redis.cli(first, 'acl', 'setuser', OPERATOR.user, `+${rule}`)
    }

    // The sentinels do not grant ACL DRYRUN, so only the run finds this out.
    const atSentinels = (rule: string) =>
      Promise.all(redis.sentinels.map((name) => redis.cli(name, 'acl', 'setuser', OPERATOR.user, rule)))
    await atSentinels('-sentinel|failover')
    const denied = await quorate.apply(await quorate.readyPlan('switchover'))
    expect(outputOf(denied)).toContain(`ACL SETUSER ${OPERATOR.user} +sentinel|failover`)
    expect(denied.run).toMatchObject({ state: 'rolled-back', pausedForMs: null })
    await atSentinels('+sentinel|failover')

    await redis.cli(first, 'config', 'set', 'replica-read-only', 'no')
    expect(await blockers()).toEqual(['primary-can-follow: not-met'])
    await redis.cli(first, 'config', 'set', 'replica-read-only', 'yes')

    await redis.cli(second, 'client', 'pause', '60000', 'write')
    expect(await blockers()).toContain('candidate-ready: not-met')
    await redis.cli(second, 'client', 'unpause')

    redis.pause(second)
    expect(await blockers()).toContain('candidate-ready: unknown')
    redis.resume(second)

    await quorate.perform('switchover', '--to', second)
    expect((await quorate.apply(stale)).code).toBe(1)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('Sentinel: a replica and a sentinel hang, and a rival has priority 1', async () => {
    const { redis, quorate, store, findPrimary, priorities } = await operatedSentinel()
    const [first = '', second = '', third = ''] = redis.data
    await redis.cli(third, 'config', 'set', 'replica-priority', '1')
    expect(await underWriter(store, () => quorate.perform('switchover', '--to', second))).toMatchObject({ lost: 0 })
    expect(await priorities()).toEqual(['100', '100', '1'])

    for (const name of [first, redis.sentinels[2] ?? '']) redis.pause(name)
    expect(blockersOf((await quorate.plan('switchover')).plan)).toEqual(['bystanders-respond: unknown'])
    const { lost } = await underWriter(store, () => quorate.perform('switchover', '--waive', 'bystanders-respond'))
    expect({ lost, primary: await findPrimary() }).toEqual({ lost: 0, primary: third })
  })

  test('Sentinel: a pause beyond its budget is rolled back', async () => {
    const { redis, quorate, store, findPrimary, priorities } = await operatedSentinel()
    const { lost } = await underWriter(store, async () => {
      const reply = await quorate.apply(await quorate.readyPlan('switchover', '--max-pause', '1ms'))
      expect({ code: reply.code, state: reply.run?.state }, outputOf(reply)).toEqual({ code: 6, state: 'rolled-back' })
    })
    expect({ lost, primary: await findPrimary() }).toEqual({ lost: 0, primary: redis.data[0] })
    expect(await priorities()).toEqual(['100', '100', '100'])
  })

  test('plain replication: a candidate that starts to lag gets no hand-over, and a bystander may hang', async () => {
    const { redis, names, quorate, store, findPrimary } = await operatedReplication()
    const [, second = '', third = ''] = names
    const { lost } = await underWriter(store, async () => {
      const plan = await quorate.readyPlan('switchover', '--to', second)
      await quorate.applyAndKill(plan, { phase: 'after', stepId: 'catch-up' })
      await redis.cli(second, 'client', 'pause', '60000', 'write')
      await quorate.restart()
      expect((await quorate.cli('operations', 'continue', plan.id)).run?.state).toBe('rolled-back')
      await redis.cli(second, 'client', 'unpause')
      redis.pause(third)
      await quorate.perform('switchover', '--waive', 'bystanders-respond')
    })
    expect({ lost, primary: await findPrimary() }).toEqual({ lost: 0, primary: second })
  })

  test('Cluster: a failover runs the stop command first, and ends there if that fails', async () => {
    const { redis, primary, replica, quorate, findPrimary } = await operatedCluster()
    const hosts = await startHostCommands(redis)
    onTestFinished(() => hosts.close())
    const setStop = (stop: string) =>
      quorate.succeed(
        'cluster',
        'service',
        CLUSTER,
        primary,
        '--accept-new',
        ...serviceFlags({ ...hosts.serviceOf(primary), stop }),
      )
    await quorate.readyPlan('switchover', '--to', replica)
    await setStop('echo no such unit; exit 5')
    await redis.kill(primary)

    const failed = await quorate.apply(await quorate.readyPlan('failover', '--accept-loss'))
    expect(failed.run?.failure?.message, outputOf(failed)).toContain('no such unit')
    expect(await redis.field(replica, 'role')).toBe('slave')

    await setStop(hosts.serviceOf(primary).stop)
    const { steps } = await quorate.perform('failover', '--accept-loss')
    expect(steps.map(({ id }) => id)).toEqual(['stop-primary', 'promote', 'settle'])
    expect(await findPrimary()).toBe(replica)
  })
})
