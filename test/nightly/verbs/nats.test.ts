/** The verbs of NATS under a writer, and their refusals. */
import { describe, expect, test } from 'vitest'
import type { Login } from '#contract/engines'
import { hasNats, isCurrentNats, NAMES, OPERATORS, SMALL } from '../../integration/engines/support/nats'
import { operatedNats, STREAM } from '../../integration/engines/support/nats-operated'
import { blockersOf, CLUSTER, outputOf, type OperatedConsole } from '../../integration/engines/support/operations'
import { restartAll, sameNames, setHostCommands } from '../../integration/engines/support/operations-restart'
import { underWriter, Writer } from '../../integration/engines/support/operations-writer'
import { until } from '../../integration/support/until'

const GROUP = `APP/${STREAM}`

const setOperator = (quorate: OperatedConsole, { user, password }: Login) =>
  quorate.succeed('cluster', 'operator', CLUSTER, '--user', user, '--password-file', quorate.file(password))

describe.skipIf(!hasNats())('NATS', () => {
  test('a stream twice in a row, a consumer, and the meta group, each with the least privileges', async () => {
    const { nats, quorate, store, leaderOf } = await operatedNats(OPERATORS.stream)
    const writer = await Writer.start(store)
    for (const [group, info] of [[GROUP], [STREAM], ['APP/ORDERS > billing', 'CONSUMER.INFO.ORDERS.billing']]) {
      const before = await leaderOf(info)
      const plan = await quorate.readyPlan('switchover', '--group', group ?? '')
      expect(await leaderOf(info), 'a plan changes nothing').toBe(before)
      const { stdout } = await quorate.succeed('apply', plan.id, '--yes')
      const after = await leaderOf(info)
      expect([after === before, stdout]).toEqual([false, expect.stringContaining(`${after} is now the leader`)])
    }

    const denied = await quorate.plan('switchover')
    expect(blockersOf(denied.plan)).toEqual(['privileges: not-met'])
    expect(outputOf(denied)).toContain('the system account')
    expect((await quorate.plan('switchover', '--group', 'MISSING')).code).toBe(2)

    await setOperator(quorate, { user: 'mute', password: 'mute' })
    const unread = await quorate.apply(await quorate.readyPlan('switchover'))
    expect([unread.run?.state, outputOf(unread)]).toEqual([
      'rolled-back',
      expect.stringContaining('is not allowed to make the leader of meta step down'),
    ])

    await setOperator(quorate, OPERATORS.meta)
    const plan = await quorate.readyPlan('switchover')
    await quorate.succeed('apply', plan.id, '--yes')
    const jsz = await (await fetch(`http://${nats.endpointOf('n1', 'monitoring')}/jsz`)).json()
    expect(jsz).toMatchObject({ meta_cluster: { leader: expect.not.stringMatching(plan.steps[0]?.memberId ?? '') } })
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('at the monitoring ports: a login of another account, a namesake, and a replica that hangs', async () => {
    const { nats, quorate, store, leaderOf } = await operatedNats({ user: SMALL, password: SMALL }, 'monitoring')
    const plan = (...flags: string[]) => quorate.plan('switchover', '--group', GROUP, ...flags)
    expect(blockersOf((await plan()).plan)).toContain('privileges: not-met')
    await nats.request(`$JS.API.STREAM.CREATE.${STREAM}`, { name: STREAM, num_replicas: 3 }, { user: SMALL })
    await quorate.readyPlan('switchover', '--group', `SMALL/${STREAM}`)
    expect(blockersOf((await plan()).plan)).toEqual(['privileges: not-met'])
    expect((await quorate.plan('switchover', '--group', STREAM)).code).toBe(2)

    await setOperator(quorate, OPERATORS.stream)
    const writer = await Writer.start(store)
    const leader = await leaderOf()
    const hung = NAMES.findLast((name) => name !== leader) ?? ''
    nats.servers.pause(hung)
    expect((await plan()).code).toBe(1)
    await until(
      'only a waiver to be missing',
      60_000,
      async () => blockersOf((await plan()).plan).join() === 'bystanders-respond: unknown',
    )
    await quorate.perform('switchover', '--group', GROUP, '--waive', 'bystanders-respond')
    expect([leader, hung]).not.toContain(await leaderOf())
    nats.servers.resume(hung)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('--to chooses the successor of a stream and of a consumer, or is refused by an older version', async () => {
    const { quorate, store, leaderOf } = await operatedNats(OPERATORS.stream)
    const writer = await Writer.start(store)
    for (const [group = '', info] of [[GROUP], [GROUP], ['APP/ORDERS > billing', 'CONSUMER.INFO.ORDERS.billing']]) {
      const before = await leaderOf(info)
      const to = NAMES.findLast((name) => name !== before) ?? ''
      const refused = await quorate.plan('switchover', '--group', group, '--to', before)
      expect(outputOf(refused)).toContain(isCurrentNats() ? 'is already the leader' : 'Omit --to')
      if (!isCurrentNats()) break
      await quorate.perform('switchover', '--group', group, '--to', to)
      expect(await leaderOf(info)).toBe(to)
    }
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('a rolling restart', async () => {
    const { nats, quorate, store } = await operatedNats(OPERATORS.meta)
    await setHostCommands(quorate, nats.servers, sameNames(NAMES), 'SIGINT')
    expect(await underWriter(store, () => restartAll(quorate, nats.servers, NAMES))).toMatchObject({ lost: 0 })
  })
})
