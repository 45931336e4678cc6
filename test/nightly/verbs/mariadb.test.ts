/** The verbs of MariaDB under a writer, and their refusals. */
import { describe, expect, onTestFinished, test } from 'vitest'
import { present } from '#core/base'
import { GaleraCluster, hasGalera } from '../../integration/engines/support/galera'
import { serviceFlags, startHostCommands } from '../../integration/engines/support/host-commands'
import { hasMariadb } from '../../integration/engines/support/mariadb'
import {
  findPrimary,
  KEYS,
  ledBy,
  mariadbStore,
  operatedMariadb,
  OPERATOR,
  REPLICATION,
} from '../../integration/engines/support/mariadb-operated'
import { blockersOf, CLUSTER, OperatedConsole, outputOf } from '../../integration/engines/support/operations'
import { restartAll, setHostCommands } from '../../integration/engines/support/operations-restart'
import { underWriter, Writer } from '../../integration/engines/support/operations-writer'

const SERVERS = ['m1', 'm2', 'm3']

/** Expects that the plan is refused for this reason, and says these words. */
async function expectBlocked(quorate: OperatedConsole, argv: string, blocker: string, words: string): Promise<void> {
  const reply = await quorate.plan(...argv.split(' '))
  expect([reply.code, outputOf(reply)]).toEqual([1, expect.stringContaining(words)])
  expect(blockersOf(reply.plan)).toContain(blocker)
}

describe.skipIf(!hasMariadb())('MariaDB', () => {
  test('switchover: there and straight back, with events and a writable replica', async () => {
    const { mariadb, quorate, store, roles } = await operatedMariadb()
    await mariadb.sql(2, 'SET GLOBAL read_only = 0')
    await mariadb.sql(
      1,
      'CREATE EVENT shop.tick ON SCHEDULE EVERY 1 SECOND DO INSERT INTO shop.orders VALUES (); SET GLOBAL event_scheduler = ON',
    )
    await expectBlocked(quorate, 'switchover', 'privileges: not-met', "GRANT SUPER ON *.* TO 'quorate_operator'@'%'")
    await mariadb.sql(1, `GRANT SUPER ON *.* TO ${OPERATOR.user}`)
    const settings = (n: number): Promise<string> =>
      mariadb.sql(n, 'SELECT @@event_scheduler, @@rpl_semi_sync_master_timeout')
    const before = await settings(1)
    const { lost } = await underWriter(store, async () => {
      const plan = await quorate.readyPlan('switchover', '--to', '2')
      await quorate.succeed('apply', plan.id, '--yes')
      expect(JSON.stringify(plan.warnings)).toContain('shop.tick')
      expect(JSON.stringify(plan)).not.toContain(REPLICATION.password)
      expect([await settings(2), await mariadb.sql(1, 'SELECT @@event_scheduler')]).toEqual([before, 'OFF'])
      expect(outputOf(await quorate.plan('switchover', '--to', '2'))).toContain('is already the primary')
      const back = await quorate.succeed('plan', CLUSTER, 'switchover', '--to', '1')
      await quorate.succeed('apply', back.plan?.id ?? '', '--yes')
    })
    expect({ lost, roles: await roles(), settings: await settings(1) }).toEqual({
      lost: 0,
      roles: ledBy(1),
      settings: before,
    })
  })

  test('switchover: candidates and accounts that are refused', async () => {
    const { mariadb, quorate } = await operatedMariadb()
    const toThird = (blocker: string, words: string): Promise<void> =>
      expectBlocked(quorate, 'switchover --to 3', blocker, words)

    await mariadb.sql(3, 'STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = 60; START SLAVE')
    await toThird('candidate-ready: not-met', 'MASTER_DELAY=60')
    await mariadb.sql(3, 'STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = 0')
    await toThird('candidate-ready: not-met', 'is not replicating')
    await mariadb.follow(3, 1)
    await mariadb.hold(3, 'LOCK TABLES shop.orders READ')
    await mariadb.sql(1, 'INSERT INTO shop.orders VALUES ()')
    await toThird('candidate-ready: not-met', 'lags')
    await mariadb.release(3)

    await mariadb.sql(1, 'CREATE ROLE boss; GRANT READ_ONLY ADMIN ON *.* TO boss; GRANT boss TO app')
    await toThird('exempt-accounts-unused: unknown', "'app'@'%'")
    await mariadb.sql(1, 'DROP ROLE boss; CREATE PROCEDURE shop.sell() INSERT INTO shop.orders VALUES ()')
    await toThird('exempt-accounts-unused: unknown', 'shop.sell')
    await mariadb.sql(1, `DROP PROCEDURE shop.sell; REVOKE RELOAD ON *.* FROM ${OPERATOR.user}`)
    await toThird('privileges: not-met', 'GRANT RELOAD ON *.*')
    await mariadb.sql(1, `GRANT RELOAD ON *.* TO ${OPERATOR.user}`)
    const login = ['--replication-user', REPLICATION.user, '--replication-password-file', quorate.file('mistyped')]
    await quorate.succeed('cluster', 'operator', CLUSTER, ...login)
    await toThird('replication-login: not-met', 'password is incorrect for copier')

    await mariadb.sql(3, 'CREATE DATABASE stray')
    await toThird('candidate-ready: not-met', 'local writes')
    expect((await quorate.plan('switchover')).plan?.candidate?.memberId).toBe('2')
  })

  test('switchover: a lock that outlasts the budget, a member that hangs, and a stale plan', async () => {
    const { mariadb, quorate, store, roles } = await operatedMariadb()
    const writer = await Writer.start(store)
    const plan = await quorate.readyPlan('switchover', '--to', '2', '--max-pause', '1s')
    await mariadb.hold(1, 'LOCK TABLES shop.orders WRITE')
    const blocked = await quorate.apply(plan)
    expect([blocked.code, blocked.run?.state], outputOf(blocked)).toEqual([6, 'rolled-back'])
    await writer.untilWriting()
    await mariadb.release(1)
    expect(await roles()).toEqual(ledBy(1))

    const stale = await quorate.readyPlan('switchover', '--to', '3')
    mariadb.servers.pause('m3')
    await expectBlocked(quorate, 'switchover --to 3', 'candidate-ready: unknown', 'is not responding')
    await expectBlocked(quorate, 'switchover', 'bystanders-respond: unknown', 'No response from')
    await quorate.perform('switchover', '--waive', 'bystanders-respond')
    mariadb.servers.resume('m3')
    expect(await writer.finish()).toMatchObject({ lost: 0 })
    expect(await roles([1, 2])).toEqual(ledBy(2, [1, 2]))
    const refused = await quorate.apply(stale)
    expect([refused.code, outputOf(refused)]).toEqual([1, expect.stringContaining('leader has changed')])
  })

  test('restart: all in turn, although no server starts replication by itself', async () => {
    const { mariadb, quorate, store, roles } = await operatedMariadb(() => ['--skip-slave-start'])
    await setHostCommands(quorate, mariadb.servers, { 1: 'm1', 2: 'm2', 3: 'm3' })
    expect(await underWriter(store, () => restartAll(quorate, mariadb.servers, SERVERS))).toMatchObject({ lost: 0 })
    const primary = await findPrimary(mariadb)
    expect(await roles()).toEqual(ledBy(primary))
    await mariadb.untilStatus(primary, 'Rpl_semi_sync_master_clients', '2')
  })

  test('failover: refused while the primary is heard, and an alert when it returns writable', async () => {
    const { mariadb, quorate, store, roles } = await operatedMariadb()
    const failover = 'failover --accept-loss --waive old-primary-fenced'
    await expectBlocked(quorate, failover, 'primary-failed: not-met', 'is still in contact with')
    const { lost } = await underWriter(store, async () => {
      await mariadb.servers.kill('m1')
      const unwitnessed = await quorate.readyPlan(...failover.split(' '))
      const candidate = `m${unwitnessed.candidate?.memberId}`
      mariadb.servers.pause(candidate)
      expect(blockersOf((await quorate.apply(unwitnessed)).plan)).toContain('primary-failed: unknown')
      mariadb.servers.resume(candidate)
      const plan = await quorate.readyPlan(...failover.split(' '))
      expect(plan.loss).toMatch(/was at 0-1-\d+ when it last responded/)
      expect(blockersOf((await quorate.plan('failover')).plan)).toEqual([
        'loss-accepted: not-met',
        'old-primary-fenced: unknown',
      ])
      await quorate.succeed('apply', plan.id, '--yes')
      expect(await roles([2, 3])).toEqual(ledBy(Number(plan.candidate?.memberId), [2, 3]))
    })
    // Its commits waited for a replica.
    expect(lost).toBe(0)

    mariadb.servers.restart('m1')
    await mariadb.untilRow(1, 'SET GLOBAL read_only = 0; SELECT 1')
    await expect.poll(async () => outputOf(await quorate.cli('alerts', CLUSTER))).toContain('mariadb.former-primary')
  })

  test('failover: a primary that hangs is stopped by its host command', async () => {
    const { mariadb, quorate, roles } = await operatedMariadb()
    const hosts = await startHostCommands(mariadb.servers, 'SIGKILL')
    onTestFinished(() => hosts.close())
    const setStop = (service = hosts.serviceOf('m1')): Promise<unknown> =>
      quorate.succeed('cluster', 'service', CLUSTER, '1', ...serviceFlags(service))
    for (const n of [2, 3]) {
      await mariadb.sql(n, 'STOP SLAVE; CHANGE MASTER TO MASTER_HEARTBEAT_PERIOD = 1; START SLAVE')
      await mariadb.untilStatus(n, 'Slave_running', 'ON')
    }
    await setStop({ ...hosts.serviceOf('m1'), stop: 'exit 3' })
    mariadb.servers.pause('m1')
    const failed = await quorate.apply(await quorate.readyPlan('failover', '--accept-loss'))
    expect([failed.code, outputOf(failed)]).toEqual([6, expect.stringContaining('exited with 3')])

    await setStop()
    const plan = await quorate.readyPlan('failover', '--accept-loss')
    await quorate.succeed('apply', plan.id, '--yes')
    expect(mariadb.servers.pidOf('m1')).toBeNull()
    expect(await roles([2, 3])).toEqual(ledBy(Number(present(plan.candidate, 'it has one').memberId), [2, 3]))
  })
})

test.skipIf(!hasGalera())('Galera has no switchover: it restarts all in turn', async () => {
  const galera = await GaleraCluster.start()
  onTestFinished(() => galera.close())
  await galera.endBootstrap()
  await galera.sql(1, KEYS)
  const quorate = await OperatedConsole.start({ target: galera.target() })
  const refused = await quorate.plan('switchover')
  expect([refused.code, outputOf(refused)]).toEqual([1, expect.stringContaining('Galera has no primary')])
  await setHostCommands(quorate, galera.servers, { g1: 'm1', g2: 'm2', g3: 'm3' })
  const report = await underWriter(mariadbStore(galera), () => restartAll(quorate, galera.servers, SERVERS))
  expect(report).toMatchObject({ lost: 0 })
})
