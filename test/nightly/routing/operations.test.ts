/** Routes during planned changes, and during a failover without a console. */
import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'
import type { OperatedConsole } from '../../integration/engines/support/operations'
import { sameNames, setHostCommands } from '../../integration/engines/support/operations-restart'
import { underWriter, type Store } from '../../integration/engines/support/operations-writer'
import { patroniInstalled } from '../../integration/engines/support/patroni'
import { operatedPatroni } from '../../integration/engines/support/patroni-operated'
import { operatedPostgres, postgresInstalled } from '../../integration/engines/support/postgres-operated'
import { operatedReplication, operatedSentinel } from '../../integration/engines/support/redis-operated'
import { ADMIN_PASSWORD, redisInstalled } from '../../integration/engines/support/redis-servers'
import { ask, redisStore } from '../../integration/engines/support/redis-store'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { haproxyInstalled, routeOf, untilRoute, usedAddresses } from '../../integration/support/proxies'
import { until } from '../../integration/support/until'
import { addRoute, clientOf, postgresStore, underNewConnections, writeOnce } from './clients'

async function expectSeamless(quorate: OperatedConsole, store: Store, ...verb: readonly string[]): Promise<void> {
  const pooled = await underWriter(store, async () => {
    const report = await underNewConnections(store, async () => {
      const { steps, results } = await quorate.perform(...verb)
      expect(
        steps.filter(({ id }) => id.startsWith('routes.')).map(({ status }) => status),
        results.join(' '),
      ).toSatisfy((all: string[]) => all.length >= 2 && all.every((status) => status === 'done'))
    })
    console.info(`${verb.join(' ')}: ${report.opened} connections were opened.`)
    expect(report).toMatchObject({ failed: [], lost: [] })
  })
  expect(pooled.lost).toBe(0)
}

describe.skipIf(!haproxyInstalled())('through a route', () => {
  test.skipIf(!patroniInstalled())(
    'Patroni: a switchover fails no connection, and the route follows the next without a console',
    async () => {
      const { cluster, quorate, leader, second } = await operatedPatroni()
      const { listen } = await addRoute(quorate, 'primary')
      const store = postgresStore(listen)
      await expectSeamless(quorate, store, 'switchover', '--to', second)

      await quorate.readyPlan('switchover', '--to', leader)
      await quorate.stop('SIGKILL')
      await cluster.patronictl('switchover', '--candidate', leader, '--force')
      await until('a write', PATIENCE_MS, () =>
        writeOnce(store, 'alone').then(
          () => true,
          () => false,
        ),
      )
      expect(await cluster.sql(leader, `select count(*) from keys where key = 'alone'`)).toBe('1')
      await quorate.restart()
      await untilRoute(
        await clientOf(quorate),
        'primary',
        (route) => usedAddresses(route)[0] === cluster.databaseOf(leader),
      )
      await writeOnce(store, 'adopted')
    },
  )

  test.skipIf(!postgresInstalled())('PostgreSQL: a switchover fails no connection', async () => {
    const { db, quorate } = await operatedPostgres()
    const { listen } = await addRoute(quorate, 'primary')
    await db.sql('p1', 'create table if not exists keys (key text)')
    await expectSeamless(quorate, postgresStore(listen), 'switchover')
  })

  describe.skipIf(!redisInstalled())('Redis', () => {
    test('with Sentinel: a switchover fails no connection', async () => {
      const { quorate } = await operatedSentinel()
      const { listen } = await addRoute(quorate, 'primary')
      await expectSeamless(
        quorate,
        redisStore(async () => listen, ADMIN_PASSWORD),
        'switchover',
      )
    })

    test('a rolling restart drains each member first', async () => {
      const { redis, names, quorate } = await operatedReplication()
      await setHostCommands(quorate, redis, sameNames(names))
      const [writes, reads] = [await addRoute(quorate, 'primary'), await addRoute(quorate, 'replica', '--fallback')]
      // A read that takes 300 ms, so that one is always in flight when a member stops.
      const slowReads: Store = {
        connect: async () => ({
          write: () => ask(reads.listen, ADMIN_PASSWORD, 'xread', 'block', '300', 'streams', 'none', '$'),
          close: () => undefined,
        }),
        readAll: async () => [],
      }
      const { failed } = await underNewConnections(slowReads, () => quorate.perform('restart', names[1] ?? ''))
      expect(failed).toEqual([])
      // This includes a switchover, in which Redis itself closes the connections of the replica that it promotes.
      await expectSeamless(
        quorate,
        redisStore(async () => writes.listen, ADMIN_PASSWORD),
        'restart',
        '--all',
      )
    })

    test('with Sentinel: a hung primary that wakes during the failover gets no write', async () => {
      const { redis, quorate } = await operatedSentinel()
      await redis.noticeFailuresAfter(2_000)
      const [{ listen }, client, old] = [
        await addRoute(quorate, 'primary'),
        await clientOf(quorate),
        await redis.primary(),
      ]
      redis.pause(old)
      await untilRoute(client, 'primary', (route) => (usedAddresses(route)[0] ?? old) !== old)
      redis.resume(old)
      const { opened, failed, lost } = await underNewConnections(
        redisStore(async () => listen, ADMIN_PASSWORD),
        () => redis.untilAll([old], /role:slave/, 'info', 'replication'),
      )
      expect(lost).toEqual([])
      expect(failed.length).toBeLessThan(opened / 10)
    })

    test('a hold ends by itself if the console is killed', async () => {
      const { quorate } = await operatedReplication()
      const { listen } = await addRoute(quorate, 'primary')
      const plan = await quorate.readyPlan('switchover')
      await quorate.applyAndKill(plan, {
        phase: 'after',
        stepId: plan.steps.find(({ id }) => id.includes('.hold.'))?.id ?? '',
      })
      const pong = ask(listen, ADMIN_PASSWORD, 'ping')
      expect(await Promise.race([pong, delay(2_000, 'held')])).toBe('held')
      expect(await pong).toBe('PONG')
      await quorate.restart()
      expect((await routeOf(await clientOf(quorate), 'primary')).state).toBe('serving')
    })
  })
})
