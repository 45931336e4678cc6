/** Commands that time out and could act later, and rollbacks that lose their members. */
import { setTimeout as delay } from 'node:timers/promises'
import { describe, test } from 'vitest'
import type { Run, RunState } from '#contract/plans'
import { canRun, deploy, mariadb, postgres, redis, sentinel, SENTINEL_PORT, type Site } from '../../bed'
import { serviceFlags } from '../../integration/engines/support/host-commands'
import { blockersOf } from '../../integration/engines/support/operations'
import { until } from '../../integration/support/until'

const PATIENCE_MS = 150_000
const MEMBERS = ['n1', 'n2', 'n3']
/**
 * A switchover rolls back once it has paused writes for half of down-after-milliseconds. The bed's usual setting leaves
 * 2.5 s, which the steps before the promotion can use up while other sites deploy.
 */
const PATIENT_SENTINELS = { hasRoute: false, settings: () => ['sentinel down-after-milliseconds shop 20000'] }
const STALL_MS = 2_600

const planSwitchover = ({ db, quorate }: Site) =>
  quorate.readyPlan('switchover', '--to', db.endpoint('n2'), '--max-pause', '10s')

function untilState({ quorate }: Site, ...states: readonly RunState[]): Promise<Run> {
  let run: Run | undefined
  return until(
    `the state ${states.join(' or ')}`,
    PATIENCE_MS,
    async () =>
      (run = (await quorate.call('operations.list', {}))[0]) !== undefined && states.includes(run.state) && run,
    () => JSON.stringify({ ...run, plan: undefined }),
  )
}

describe.concurrent('an operation', { timeout: 300_000 }, () => {
  test.skipIf(!canRun(sentinel)).for([
    ['directly', 'console'],
    ['through a tunnel', 'app'],
  ] as const)('withdraws a SENTINEL FAILOVER that was sent %s', async ([, sender], { expect }) => {
    await using site = await deploy(sentinel, { ...PATIENT_SENTINELS, cluster: sender === 'app' ? { via: 'app' } : {} })
    const { bed, db, quorate } = site
    const writer = await site.startWriter()
    const plan = await planSwitchover(site)
    const lead = bed.nameOf(plan.members[plan.steps.find(({ id }) => id === 'promote')?.memberId ?? ''] ?? '')
    // Loading this filter during the write pause could use up its budget.
    quorate.atStep({ phase: 'after', stepId: 'catch-up' }, () =>
      bed.dropFromPayload(sender, lead, 'failover', { port: SENTINEL_PORT }),
    )
    quorate.atStep({ phase: 'after', stepId: 'demote' }, () => delay(STALL_MS))
    await quorate.call('operations.apply', { id: plan.id })
    const { state, failure } = await untilState(site, 'halted', 'unknown', 'rolled-back')
    expect(state, failure?.message.en).not.toBe('rolled-back')
    await db.until('n2', 'role', /^master/)
    await db.until(lead, 'sentinel master shop', /flags\nmaster\n[^]*config-epoch\n[1-9]/, SENTINEL_PORT)
    expect((await quorate.call('operations.list', {}))[0]?.state).not.toBe('done')
    await bed.heal()
    await untilState(site, 'done')
    // No session is left on which the command could arrive.
    expect(await db.query(lead, 'client list', SENTINEL_PORT)).not.toMatch(/age=\d\d+ .*user=quorate-operator/)
    await writer.untilWriting()
    await writer.stop()
    expect(await db.primary()).toBe('n2')
    expect(writer.report(new Set(await db.keysOn('n2'))).lost).toBe(0)
  })

  test.skipIf(!canRun(sentinel))(
    'is finished if the sentinels promote while it cannot roll back',
    async ({ expect }) => {
      await using site = await deploy(sentinel, PATIENT_SENTINELS)
      const { bed, db, quorate } = site
      quorate.atStep({ phase: 'after', stepId: 'release' }, () => bed.drop('console', MEMBERS))
      expect((await quorate.apply(await planSwitchover(site))).code).toBe(4)
      expect(bed.host('n1').read('redis-server.conf')).toMatch(/^replicaof/m)
      await db.until('n2', 'role', /^master/)
      await bed.heal()
      await untilState(site, 'done')
      expect(await db.query('n2', 'config get replica-priority')).toContain('100')
    },
  )

  test.skipIf(!canRun(redis))(
    'fails over as advised after the stop of a frozen primary has hung',
    async ({ expect }) => {
      await using site = await deploy(redis, { hasRoute: false })
      const { bed, db, quorate } = site
      const writer = await site.startWriter()
      await bed.host('n1').freeze(redis.service)
      for (const replica of ['n2', 'n3']) await db.query(replica, 'client kill type master')
      const { code, run } = await quorate.apply(await quorate.readyPlan('failover', '--accept-loss'))
      expect([code, run?.failure?.advice]).toEqual([8, expect.stringContaining('--waive old-primary-fenced')])
      // The host loses power, so the stop command is never seen to end.
      await bed.drop('n1', ['n2', 'n3', 'app', 'console'])
      await bed.host('n1').kill()
      const { plan } = await quorate.plan('failover', '--accept-loss', '--waive', 'old-primary-fenced')
      expect(blockersOf(plan)).toEqual([])
      expect((await quorate.apply(plan)).code).toBe(0)
      await writer.untilWriting()
    },
  )

  test.skipIf(!canRun(mariadb))('completes its rollback after a partition and a restart', async ({ expect }) => {
    await using site = await deploy(mariadb)
    const { bed, db, quorate } = site
    const writers = await site.startWriters()
    const plan = await quorate.readyPlan('switchover', '--to', db.endpoint('n2'))
    quorate.atStep({ phase: 'after', stepId: 'lock' }, () => bed.drop('console', MEMBERS))
    expect((await quorate.apply(plan)).code).toBe(4)
    await expect
      .poll(async () => (await quorate.cli('status')).stdout, { timeout: 30_000 })
      .toContain(`operations undo ${plan.id}`)
    expect(JSON.stringify(await quorate.alerts())).toContain('operation-unfinished')
    await quorate.host.stop('quorate')
    await quorate.start()
    await bed.heal()
    await untilState(site, 'rolled-back')
    await writers.routed.untilWriting()
    expect(await writers.finish('n1')).toMatchObject({ routed: { lost: 0 }, direct: { lost: 0 } })
  })

  test.skipIf(!canRun(postgres)).for([
    ['is killed', 'sleep 15; /run/service stop postgres', 1],
    ['outlives its command', `setsid -f sh -c 'sleep 15; /run/service stop postgres'; sleep 20`, 2],
  ] as const)('rolls back a slow stop that %s', async ([, stop, starts], { expect }) => {
    await using site = await deploy(postgres, { hasRoute: false, isDeclared: false })
    const { bed, db, quorate } = site
    await quorate.succeed(
      'cluster',
      'service',
      'db',
      db.endpoint('n1'),
      ...serviceFlags({ ...site.serviceOf('n1'), stop }),
    )
    const writer = await site.startWriter()
    const reply = await quorate.apply(await quorate.readyPlan('switchover', '--to', db.endpoint('n2')))
    expect(reply, reply.stdout).toMatchObject({ code: 8, run: { isWatched: true } })
    await untilState(site, 'rolled-back')
    await writer.untilWriting()
    await writer.stop()
    expect(
      bed
        .host('n1')
        .log('postgres')
        .match(/ready to accept connections/g),
    ).toHaveLength(starts)
    expect(writer.report(new Set(await db.keysOn('n1'))).lost).toBe(0)
  })
})
