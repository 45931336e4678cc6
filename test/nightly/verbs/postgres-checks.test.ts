/** What the verbs of PostgreSQL check and fence, so that they do no harm. */
import { rmSync } from 'node:fs'
import pg from 'pg'
import { describe, expect, onTestFinished, test } from 'vitest'
import { PostgresControl } from '#console/engines/drivers/postgres/operations/control'
import { blockersOf, outputOf } from '../../integration/engines/support/operations'
import { MONITOR, PostgresCluster } from '../../integration/engines/support/postgres'
import { operatedPostgres, postgresInstalled } from '../../integration/engines/support/postgres-operated'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { until } from '../../integration/support/until'

describe.skipIf(!postgresInstalled())('PostgreSQL', () => {
  test('a switchover names unlogged tables, unchecked databases and long write transactions', async () => {
    const { db, quorate } = await operatedPostgres({ standbys: 1 })
    const warnings = async () => (await quorate.readyPlan('switchover')).warnings.join('\n')
    expect(await warnings()).not.toMatch(/unlogged|transactions/i)
    const client = new pg.Client({ host: '127.0.0.1', port: Number(db.port('p1')), user: 'postgres' })
    await client.on('error', () => undefined).connect()
    onTestFinished(() => client.end())
    await client.query('begin; alter table notes add column secret int')
    await db.sql(
      'p1',
      'create database shop',
      'create database closed',
      'revoke connect on database closed from public',
      '\\connect shop',
      'create unlogged table "Carts" ()',
    )
    await db.untilTrue('p1', `min(xact_start) < now() - interval '1 s' from pg_stat_activity`)
    const text = await warnings()
    expect.soft(text).toContain(': shop.public."Carts".')
    expect.soft(text).toMatch(/could not be checked.*: closed\./)
    expect.soft(text).toMatch(/aborted.*pid \d+ \(postgres@postgres, \d+ s\)/)
  })

  test.each([
    ['remembers its data directory', false],
    ['finds its data directory in the commands, with the waiver', true],
  ])('a failover fences a stopped primary if the console %s', async (_how, isNew) => {
    const { db, hosts, quorate, setService } = await operatedPostgres({ isSynchronous: false })
    await quorate.readyPlan('switchover')
    await Promise.all([db.servers.kill('p1'), db.servers.kill('p3')])
    if (isNew) {
      await setService('p1', { start: `PGDATA=${db.servers.directory}/p1; ${hosts.serviceOf('p1').start}` })
      await quorate.restart()
    }
    const run = await quorate.perform(
      'failover',
      '--accept-loss',
      '--waive',
      'standbys-respond',
      ...(isNew ? ['--waive', 'old-primary-fenced'] : []),
    )
    db.servers.restart('p1')
    await db.untilTrue('p1', 'true')
    expect(await db.sql('p1', 'select pg_is_in_recovery()'), run.summary).toBe('t')
  })

  test('a restart starts no second primary', async () => {
    const { db, quorate } = await operatedPostgres({ isSynchronous: false })
    const blockers = async (name: string) => blockersOf((await quorate.plan('restart', name)).plan)
    await quorate.readyPlan('restart', 'p3')
    rmSync(`${db.servers.directory}/p3/standby.signal`)
    expect(await blockers('p3')).toEqual(['starts-as-standby: not-met'])
    await db.servers.kill('p1')
    expect((await blockers('p1')).join()).not.toContain('starts-as-standby')
    await db.sql('p2', 'select pg_promote()')
    expect(await blockers('p1')).toContain('starts-as-standby: not-met')
  })

  test('a lowered limit reaches the primary first', async () => {
    const { db, quorate } = await operatedPostgres({ standbys: 1, isSynchronous: false })
    for (const name of db.names) await db.set(name, { max_connections: '30' })
    expect(blockersOf((await quorate.plan('restart', 'p2')).plan)).toEqual(['limits-compatible: not-met'])
    await quorate.perform('restart', '--all')
    for (const name of db.names) expect(await db.sql(name, 'show max_connections')).toBe('30')
  })

  test('a rollback notices a promotion by the timeline of a standby', async () => {
    const { db, quorate } = await operatedPostgres({ isSynchronous: false })
    const plan = await quorate.readyPlan('switchover', '--to', 'p2', '--max-pause', '1m')
    await quorate.applyAndKill(plan, { phase: 'after', stepId: 'await-shutdown-checkpoint' })
    await db.sql('p2', 'select pg_promote()')
    await db.set('p3', { primary_conninfo: db.conninfo('p2') })
    await db.untilTrue('p3', 'received_tli = 2 from pg_stat_wal_receiver')
    db.servers.pause('p2')
    await quorate.restart()
    expect((await quorate.untilStopped(plan.id)).run?.state).toBe('halted')
    expect(outputOf(await quorate.cli('operations', 'undo', plan.id))).toContain('must not become a primary again')
  })

  test('a command needs a run, and its session can be ended from another connection', async () => {
    const db = await PostgresCluster.start({ standbys: 0 })
    onTestFinished(() => db.close())
    const access = { tls: null, tunnel: null, auth: MONITOR, monitoringAuth: MONITOR, replication: null }
    const sleep = ['SELECT pg_sleep(600)']
    await expect(new PostgresControl(db.endpoint('p1'), access).execute(sleep)).rejects.toThrow('read-only')
    const open = () => new PostgresControl(db.endpoint('p1'), { ...access, mayChange: true })
    const [first, second, sessions] = [open(), open(), new Set<string>()]
    onTestFinished(() => second.close())
    first.tracker.journal = async (session) => (sessions.add(session), () => sessions.delete(session))
    const sent = first.execute(sleep).catch(() => undefined)
    const sleeping = `exists(select from pg_stat_activity where wait_event = 'PgSleep')`
    await db.untilTrue('p1', sleeping)
    first.close()
    await sent
    const [session = ''] = sessions
    expect(await second.tracker.endSession(session.replace(/@.*/, '@1'))).toBe(true)
    await expect(second.tracker.endSession('no session')).rejects.toThrow()
    expect(await db.sql('p1', `select ${sleeping}`)).toBe('t')
    await until('its end', PATIENCE_MS, () => second.tracker.endSession(session))
    expect(await db.sql('p1', `select ${sleeping}`)).toBe('f')
  })
})
