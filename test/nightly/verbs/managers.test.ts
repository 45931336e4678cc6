/** Real servers with the marks of a manager. The managers themselves do not run. */
import { chmodSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { STATUS_QUERY } from '#console/engines/drivers/postgres/queries'
import { operatedMariadb } from '../../integration/engines/support/mariadb-operated'
import { blockersOf, CLUSTER, outputOf } from '../../integration/engines/support/operations'
import { MONITOR, PostgresCluster } from '../../integration/engines/support/postgres'
import { operatedPostgres, postgresInstalled } from '../../integration/engines/support/postgres-operated'
import { operatedReplication, operatedSentinel } from '../../integration/engines/support/redis-operated'
import { installed, PATIENCE_MS } from '../../integration/engines/support/servers'

const PATIENT = { timeout: PATIENCE_MS, interval: 500 }

test.skipIf(!postgresInstalled())('PostgreSQL shows each mark to the monitoring role', async () => {
  const db = await PostgresCluster.start({ standbys: 0 })
  onTestFinished(() => db.close())
  // A library that is not installed cannot be preloaded, so another setting stands in.
  const query = STATUS_QUERY.replaceAll('shared_preload_libraries', 'test.libraries')
  for (const [mark, name] of [
    [`set application_name = 'repmgr'`, null],
    ['create role rdsadmin', null],
    [`set cnpg.config_sha256 = 'ab12'`, 'CloudNativePG'],
    [`set application_name = 'cnpg-instance-manager'`, 'CloudNativePG'],
    [`set application_name = 'Patroni heartbeat'`, 'Patroni'],
    [`set application_name = 'pgautofailover_standby_2'`, 'pg_auto_failover'],
    [`set application_name = 'repmgr'; set test.libraries = 'repmgr'`, 'repmgrd'],
    [`set application_name = 'stolon_5d1c'`, 'Stolon'],
    [`create function aurora_version() returns int language sql as 'select 1'`, 'Amazon Aurora'],
    [`set rds.extensions = 'hstore'`, 'Amazon RDS'],
    ['create role cloudsqladmin superuser', 'Cloud SQL'],
    [`set azure.extensions = ''`, 'Azure Database for PostgreSQL'],
  ] as const)
    expect(
      JSON.parse(await db.sql('p1', 'begin', mark, `set role ${MONITOR.user}`, query, 'rollback')).manager,
      mark,
    ).toBe(name)
})

test.skipIf(!postgresInstalled())('nothing is promoted behind the back of CloudNativePG', async () => {
  const { db, quorate } = await operatedPostgres({ isSynchronous: false })
  const said = async (...argv: string[]) => outputOf(await quorate.cli(...argv))
  await db.sql(
    'p1',
    `set cnpg.config_sha256 = ''`,
    `alter system set cnpg.config_sha256 = 'ab12'`,
    'select pg_reload_conf()',
  )
  expect(blockersOf((await quorate.plan('restart', 'p1')).plan)).toEqual(['no-manager: unknown'])
  expect(await said('status')).toContain('CloudNativePG manages failover.')

  await db.servers.kill('p1')
  await quorate.restart()
  await expect.poll(() => said('alerts', CLUSTER), PATIENT).toContain('kubectl cnpg promote')
  await expect.poll(() => said('incidents'), PATIENT).toContain('CloudNativePG')
  expect(await said('incidents')).not.toMatch(/promote the member|\{manager\}/)
  const failover = ['failover', '--accept-loss', '--waive', 'old-primary-fenced', '--to', 'p2']
  const refused = await quorate.plan(...failover)
  expect([blockersOf(refused.plan), outputOf(refused)]).toEqual([
    ['no-manager: unknown'],
    expect.stringContaining('kubectl cnpg promote'),
  ])

  chmodSync(`${db.servers.directory}/p3/postgresql.auto.conf`, 0o400)
  failover.push('--waive', 'no-manager')
  expect(blockersOf((await quorate.plan(...failover)).plan)).toEqual(['alter-system: unknown'])
  await quorate.succeed('cluster', 'service', CLUSTER, 'p3', '--none')
  const reply = await quorate.apply(await quorate.readyPlan(...failover))
  expect([reply.run?.state, outputOf(reply)]).toEqual(['rolled-back', expect.stringContaining('--waive alter-system')])
  expect(await db.sql('p2', 'select pg_is_in_recovery()')).toBe('t')
  expect(
    (await quorate.readyPlan(...failover, '--waive', 'alter-system')).steps.map(({ id }) => id).join(),
  ).not.toContain('alter-system')
})

test.skipIf(!installed('mariadb-server', 'mariadbd'))(
  'the lock of MaxScale blocks a switchover of MariaDB',
  async () => {
    const { mariadb, quorate } = await operatedMariadb()
    await mariadb.hold(1, `SELECT GET_LOCK('maxscale_mariadbmonitor', 0)`)
    await expect.poll(async () => outputOf(await quorate.plan('switchover')), PATIENT).toContain('maxctrl call command')
    await quorate.succeed('cluster', 'manager', CLUSTER, 'none')
    await quorate.readyPlan('switchover')
  },
)

test.skipIf(!installed('redis-server', 'redis-server'))(
  'a declared manager stops an earlier plan, and can be waived',
  async () => {
    const { quorate } = await operatedReplication()
    const earlier = await quorate.readyPlan('switchover')
    expect((await quorate.cli('cluster', 'manager', CLUSTER, ' ')).code).toBe(2)
    await quorate.succeed('cluster', 'manager', CLUSTER, 'Bitnami')
    expect(JSON.parse((await quorate.succeed('cluster', 'manager', CLUSTER)).stdout)).toMatchObject({
      setting: 'Bitnami',
      manager: { failsOver: false, source: 'declared' },
    })
    for (const argv of [['audit'], ['config', 'export']])
      expect(outputOf(await quorate.cli(...argv))).toMatch(/manager\W+Bitnami/)
    const reply = await quorate.apply(earlier)
    expect([reply.code, outputOf(reply)]).toEqual([1, expect.stringContaining('Bitnami assigns fixed roles')])
    await quorate.perform('switchover', '--waive', 'no-manager')
  },
)

test.skipIf(!installed('redis-server', 'redis-server'))(
  'a hand-over through the sentinels needs no waiver',
  async () => {
    const { quorate } = await operatedSentinel()
    await quorate.succeed('cluster', 'manager', CLUSTER, 'Spotahome')
    await quorate.readyPlan('switchover')
  },
)
