/** The verbs of Patroni under a writer, and their refusals. */
import { describe, expect, test } from 'vitest'
import { blockersOf, CLUSTER, outputOf } from '../../integration/engines/support/operations'
import { Writer } from '../../integration/engines/support/operations-writer'
import { patroniInstalled } from '../../integration/engines/support/patroni'
import { MEMBERS, operatedPatroni, REST_LOGIN } from '../../integration/engines/support/patroni-operated'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { until } from '../../integration/support/until'

type Operated = Awaited<ReturnType<typeof operatedPatroni>>

const startTimes = ({ cluster }: Operated): Promise<string[]> =>
  Promise.all(MEMBERS.map((name) => cluster.sql(name, 'select pg_postmaster_start_time()')))

/** Restarts all members, and checks in their logs that each was up again before the next went down. */
async function restartAll(operated: Operated): Promise<void> {
  const { cluster, quorate } = operated
  const [before, leader] = [await startTimes(operated), await cluster.leader()]
  const offsets = MEMBERS.map((name) => cluster.servers.logOf(name).length)
  await quorate.perform('restart', '--all')
  expect((await startTimes(operated)).filter((time) => before.includes(time))).toEqual([])
  expect(await cluster.leader()).not.toBe(leader)
  expect(await operated.streaming()).toHaveLength(2)
  const events = MEMBERS.flatMap((name, i) =>
    [
      ...cluster.servers
        .logOf(name)
        .slice(offsets[i])
        .matchAll(/^(\S+ \S+) .*(fast shutdown request|started streaming WAL)/gm),
    ].map(([, at = '', what]) => ({ at, name, isDown: what === 'fast shutdown request' })),
  ).sort((a, b) => a.at.localeCompare(b.at))
  const down = new Set<string>()
  for (const { name, isDown } of events) {
    if (isDown) down.add(name)
    else down.delete(name)
    expect(down.size, JSON.stringify(events)).toBeLessThan(2)
  }
  expect(events.findLast(({ isDown }) => isDown)?.name).toBe(leader)
}

describe.skipIf(!patroniInstalled())('Patroni', () => {
  test('every verb', async () => {
    const operated = await operatedPatroni({ restLogin: REST_LOGIN })
    const { cluster, quorate, store, leader, second, third } = operated
    const writer = await Writer.start(store)
    const denied = await quorate.apply(await quorate.readyPlan('pause'))
    expect([denied.run?.state, outputOf(denied)]).toEqual([
      'rolled-back',
      expect.stringContaining('restapi.authentication'),
    ])
    expect(cluster.stored('config')).not.toContain('pause')
    const login = ['--user', REST_LOGIN.user, '--password-file', quorate.file(REST_LOGIN.password)]
    await quorate.succeed('cluster', 'operator', CLUSTER, ...login)

    await quorate.perform('switchover', '--to', second)
    const back = await quorate.succeed('plan', CLUSTER, 'switchover', '--to', leader)
    await quorate.succeed('apply', back.plan?.id ?? '', '--yes')
    expect(await cluster.leader()).toBe(leader)

    await quorate.perform('pause')
    expect(cluster.stored('config')).toContain('"pause":true')
    expect((await quorate.plan('pause')).code).toBe(1)
    expect(blockersOf((await quorate.plan('switchover')).plan)).toEqual(['not-paused: not-met'])
    await quorate.perform('resume')
    expect(cluster.stored('config')).not.toContain('pause')

    expect((await quorate.plan('reinitialize', leader)).code).toBe(1)
    await cluster.sql(third, `alter system set work_mem = '5MB'`)
    await quorate.perform('reinitialize', third)
    expect(await cluster.sql(third, 'show work_mem')).toBe('4MB')

    await restartAll(operated)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('strict synchronous mode', async () => {
    const operated = await operatedPatroni()
    const { cluster, quorate, store } = operated
    await cluster.call('PATCH', '/config', { synchronous_mode: true, synchronous_mode_strict: true })
    const asynchronous = await until('a synchronous standby', PATIENCE_MS, async () => {
      const rows = await cluster.list()
      return rows.some(({ Role }) => Role === 'Sync Standby') && rows.find(({ Role }) => Role === 'Replica')?.Member
    })
    const writer = await Writer.start(store)
    expect(outputOf(await quorate.plan('switchover', '--to', asynchronous))).toContain('not a synchronous standby')
    await quorate.perform('switchover')
    await restartAll(operated)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('refusals', async () => {
    const { cluster, quorate, store, leader, second, third, cutOff } = await operatedPatroni()
    const writer = await Writer.start(store)
    const stale = await quorate.readyPlan('switchover', '--to', second)
    const blockers = async (...argv: string[]): Promise<string[]> => blockersOf((await quorate.plan(...argv)).plan)

    expect(outputOf(await quorate.plan('switchover', '--to', leader))).toContain('already the primary')
    expect(await blockers('switchover', '--max-pause', '100ms')).toEqual(['pause-within-budget: not-met'])

    const reconnect = await cutOff(second)
    expect(await blockers('switchover', '--to', second)).toEqual(['candidate-ready: not-met'])
    expect((await quorate.plan('switchover')).plan?.candidate?.memberId).toBe(third)
    expect(await blockers('restart', third)).toEqual(['majority-remains: not-met'])
    expect(await blockers('restart', '--all')).toEqual(['members-caught-up: not-met'])
    reconnect()

    await cluster.setTags(second, { nofailover: true })
    expect(outputOf(await quorate.plan('switchover', '--to', second))).toContain('is not eligible for promotion')
    await cluster.setTags(second, {})

    cluster.servers.pause(second)
    expect(await blockers('switchover', '--to', second)).toEqual(['candidate-ready: unknown'])
    expect(await blockers('switchover')).toEqual(['bystanders-respond: unknown'])
    // The old primary would wait for it until wal_sender_timeout, but writes go on before that.
    const wake = async (): Promise<void> => {
      await until('the new leader', PATIENCE_MS, () => cluster.stored('leader') === third)
      await writer.untilWriting()
      cluster.servers.resume(second)
    }
    await Promise.all([quorate.perform('switchover', '--waive', 'bystanders-respond'), wake()])
    expect(await cluster.leader()).toBe(third)
    expect((await quorate.apply(stale)).code).toBe(1)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('a killed console, and a paused primary without its Patroni', async () => {
    const { cluster, quorate, store, leader, second, cutOff } = await operatedPatroni()
    const writer = await Writer.start(store)
    const refused = await quorate.readyPlan('switchover', '--to', second)
    await quorate.applyAndKill(refused, { phase: 'after', stepId: 'catch-up' })
    const reconnect = await cutOff(second)
    await quorate.restart()
    expect((await quorate.cli('operations', 'continue', refused.id)).run?.state).toBe('rolled-back')
    expect(await cluster.leader()).toBe(leader)
    reconnect()

    for (const [phase, stepId, ...argv] of [
      ['sent', 'switchover', 'switchover', '--to', second],
      ['before', 'switchover', 'restart', second],
    ] as const) {
      const plan = await quorate.readyPlan(...argv)
      await quorate.applyAndKill(plan, { phase, stepId })
      await quorate.recover(plan, 'continue')
      expect(await cluster.leader()).toBe(plan.candidate?.memberId)
    }

    await quorate.perform('pause')
    cluster.signalPatroni(await cluster.leader(), 'SIGKILL')
    const { plan } = await quorate.plan('resume', '--waive', 'bystanders-respond')
    expect(blockersOf(plan)).toEqual(['no-unmanaged-primary: unknown'])
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })
})
