/** The verbs of PostgreSQL under a writer, and their refusals. */
import { readdirSync, readFileSync, rmSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { AlertState } from '#contract/health'
import { present } from '#core/base'
import { blockersOf, CLUSTER, OperatedConsole, outputOf } from '../../integration/engines/support/operations'
import { restartAll } from '../../integration/engines/support/operations-restart'
import { underWriter, Writer } from '../../integration/engines/support/operations-writer'
import { MONITOR, PatroniCluster, patroniInstalled } from '../../integration/engines/support/patroni'
import { operatedPostgres, OPERATOR, postgresInstalled } from '../../integration/engines/support/postgres-operated'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { freePorts } from '../../integration/support/ports'
import { until } from '../../integration/support/until'

const PATIENT = ['--max-pause', '1m']
const FAILOVER = ['failover', '--accept-loss']
const streaming = (count: number): string => `count(*) = ${count} from pg_stat_replication where state = 'streaming'`

describe.skipIf(!postgresInstalled())('switchover', () => {
  test('without names and slots: there and straight back, and no secret is stored', async () => {
    const { db, quorate, store, findPrimary } = await operatedPostgres({ isPlain: true })
    const { lost } = await underWriter(store, async () => {
      const stale = await quorate.readyPlan('switchover', '--to', db.endpoint('p3'))
      await quorate.perform('switchover', '--to', db.endpoint('p2'), ...PATIENT)
      const back = await quorate.plan('switchover', '--to', db.endpoint('p1'), ...PATIENT)
      expect(back.code, outputOf(back)).toBe(0)
      const again = await quorate.plan('switchover', '--to', db.endpoint('p2'))
      expect([again.code, outputOf(again)]).toEqual([1, expect.stringContaining('is already the primary')])
      expect((await quorate.apply(stale)).code).toBe(1)
      await quorate.succeed('apply', back.plan?.id ?? '', '--yes')
    })
    expect({ lost, primary: await findPrimary() }).toEqual({ lost: 0, primary: 'p1' })
    await db.untilTrue('p1', streaming(2))
    expect(await db.sql('p3', 'show primary_conninfo')).toContain('password=of-replication')
    const journals = path.join(quorate.dataDirectory, 'operations')
    for (const file of readdirSync(journals))
      expect(readFileSync(path.join(journals, file), 'utf8')).not.toMatch(/of-replication|operator-sesame/)
  })

  test('with one synchronous standby, the old primary takes its place', async () => {
    const { db, quorate, store } = await operatedPostgres({ standbys: 1 })
    expect(await underWriter(store, () => quorate.perform('switchover', ...PATIENT))).toMatchObject({ lost: 0 })
    expect(await db.sql('p2', 'select application_name, sync_state from pg_stat_replication')).toBe('p1|sync')
  })

  test('is the last part of a rolling restart', async () => {
    const { db, quorate, store, findPrimary } = await operatedPostgres()
    expect(await underWriter(store, () => restartAll(quorate, db.servers, db.names))).toMatchObject({ lost: 0 })
    await db.untilTrue(await findPrimary(), streaming(2))
  })

  test('an unfit candidate and a missing privilege are refused', async () => {
    const { db, quorate, store } = await operatedPostgres()
    const writer = await Writer.start(store)
    const blockers = async (): Promise<string[]> => blockersOf((await quorate.plan('switchover', '--to', 'p3')).plan)

    await db.sql('p3', 'select pg_wal_replay_pause()')
    expect(await blockers()).toEqual(['candidate-ready: not-met', 'candidate-caught-up: not-met'])
    await db.sql('p3', 'select pg_wal_replay_resume()')

    await db.set('p3', { recovery_min_apply_delay: '1h' })
    expect(await blockers()).toContain('candidate-ready: not-met')
    expect((await quorate.readyPlan('switchover')).summary).toContain('promote p2')
    await db.reset('p3', 'recovery_min_apply_delay')

    const receiver = Number(await db.sql('p3', 'select pid from pg_stat_wal_receiver'))
    process.kill(receiver, 'SIGSTOP')
    expect(await blockers()).toContain('candidate-caught-up: not-met')
    process.kill(receiver, 'SIGCONT')

    db.servers.pause('p3')
    expect(await blockers()).toEqual(['candidate-ready: unknown'])
    db.servers.resume('p3')

    await db.set('p3', { primary_conninfo: '' })
    await db.untilTrue('p1', streaming(1))
    expect(await blockers()).toContain('candidate-ready: not-met')
    await db.set('p3', { primary_conninfo: db.conninfo('p1') })

    await db.sql('p1', `revoke execute on function pg_promote from ${OPERATOR.user}`)
    await db.untilTrue('p1', streaming(2))
    const refused = await quorate.plan('switchover', '--to', 'p3')
    expect(blockersOf(refused.plan)).toContain('privileges: not-met')
    expect(outputOf(refused)).toContain(`GRANT EXECUTE ON FUNCTION pg_promote(boolean, integer) TO ${OPERATOR.user};`)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  test('a bystander that hangs can be waived, and follows later', async () => {
    const { db, quorate, store, findPrimary } = await operatedPostgres()
    const { lost } = await underWriter(store, async () => {
      await quorate.readyPlan('switchover')
      db.servers.pause('p3')
      expect(blockersOf((await quorate.plan('switchover')).plan)).toEqual(['standbys-streaming: unknown'])
      await quorate.perform('switchover', '--waive', 'standbys-streaming', ...PATIENT)
    })
    expect({ lost, primary: await findPrimary() }).toEqual({ lost: 0, primary: 'p2' })
    db.servers.resume('p3')
    await db.untilTrue('p1', streaming(1))
  })

  test('a stop command that fails, hangs or crashes the server is rolled back', async () => {
    const { db, hosts, quorate, store, findPrimary, setService } = await operatedPostgres()
    const crash = `kill -QUIT $(head -n 1 ${db.servers.directory}/p1/postmaster.pid)`
    for (const [stop, maxPause, sentence] of [
      ['echo no such unit; exit 5', '1m', 'exited with 5: no such unit'],
      [`${hosts.serviceOf('p1').stop}; sleep 600`, '3s', 'exceeded its budget'],
      [crash, '1m', 'did not shut down cleanly'],
    ] as const) {
      await setService('p1', { stop })
      const { lost } = await underWriter(store, async () => {
        const reply = await quorate.apply(await quorate.readyPlan('switchover', '--max-pause', maxPause))
        expect([reply.code, reply.run?.state, outputOf(reply)]).toEqual([
          6,
          'rolled-back',
          expect.stringContaining(sentence),
        ])
      })
      expect({ lost, primary: await findPrimary() }).toEqual({ lost: 0, primary: 'p1' })
    }
  })

  test('a stop command that hangs without effect leaves the outcome unknown, and writes go on', async () => {
    const { quorate, store, findPrimary, setService } = await operatedPostgres()
    await setService('p1', { stop: 'sleep 600' })
    const { lost } = await underWriter(store, async () => {
      const reply = await quorate.apply(await quorate.readyPlan('switchover', '--max-pause', '1s'))
      expect([reply.code, reply.run?.state], outputOf(reply)).toEqual([8, 'unknown'])
    })
    expect({ lost, primary: await findPrimary() }).toEqual({ lost: 0, primary: 'p1' })
  })

  test('a candidate that hangs during the pause is rolled back', async () => {
    const { db, hosts, quorate, store, findPrimary, setService } = await operatedPostgres({ isSynchronous: false })
    const receiver = await db.sql('p2', 'select pid from pg_stat_wal_receiver')
    await setService('p1', { stop: `kill -STOP ${receiver}; ${hosts.serviceOf('p1').stop}` })
    const { lost } = await underWriter(store, async () => {
      const reply = await quorate.apply(await quorate.readyPlan('switchover', '--to', 'p2', '--max-pause', '2s'))
      expect(reply.run?.state, outputOf(reply)).toBe('rolled-back')
    })
    expect({ lost, primary: await findPrimary() }).toEqual({ lost: 0, primary: 'p1' })
  })
})

describe.skipIf(!postgresInstalled())('failover', () => {
  test('promotes the furthest standby, and a primary whose fence is removed raises an alert', async () => {
    const { db, quorate, store, findPrimary } = await operatedPostgres()
    const { lost } = await underWriter(store, async () => {
      await quorate.readyPlan('switchover')
      await db.servers.kill('p1')
      expect(blockersOf((await quorate.plan('failover')).plan)).toEqual(['loss-accepted: not-met'])
      const plan = await quorate.readyPlan(...FAILOVER)
      await quorate.succeed('apply', plan.id, '--yes')
      expect(plan.loss).toContain('when it last responded')
      expect(plan.steps.map(({ id }) => id)).toContain('stop-old-primary')
    })
    expect(lost).toBe(0)
    await db.untilTrue(await findPrimary(), `count(*) = 1 from pg_stat_replication where sync_state = 'sync'`)

    rmSync(`${db.servers.directory}/p1/standby.signal`)
    db.servers.restart('p1')
    const alert = await until('two primaries', PATIENCE_MS, async () => {
      const { alerts } = JSON.parse((await quorate.cli('alerts', CLUSTER)).stdout) as { alerts: AlertState[] }
      return alerts.find(({ code, phase }) => code === 'two-primaries' && phase === 'firing')
    })
    expect(alert).toMatchObject({ severity: 'critical', advice: expect.stringContaining('rewind or rebuild it') })
  })

  test('states the known loss, and needs a confirmation if the host is unreachable', async () => {
    const { db, quorate, findPrimary, setService } = await operatedPostgres({ isSynchronous: false })
    const [closedPort] = await freePorts(1)
    await setService('p1', { sshConfig: quorate.file(`Host host1\n  HostName 127.0.0.1\n  Port ${closedPort}\n`) })
    for (const [standby, left] of [
      ['p2', 1],
      ['p3', 0],
    ] as const) {
      await db.set(standby, { primary_conninfo: `${db.conninfo('p1')} sslmode=require` })
      await db.untilTrue('p1', streaming(left))
      await db.sql('p1', `insert into notes select 'lost' from generate_series(1, 1000)`)
    }
    expect(blockersOf((await quorate.plan(...FAILOVER)).plan)).toContain('primary-down: not-met')
    await db.servers.kill('p1')
    await db.set('p2', { primary_conninfo: db.conninfo('p1') })

    expect(blockersOf((await quorate.plan(...FAILOVER)).plan)).toEqual(['old-primary-fenced: unknown'])
    const fenced = [...FAILOVER, '--waive', 'old-primary-fenced']
    expect(blockersOf((await quorate.plan(...fenced, '--to', 'p2')).plan)).toEqual(['candidate-furthest: not-met'])
    const plan = await quorate.readyPlan(...fenced)
    await quorate.succeed('apply', plan.id, '--yes')
    expect(plan.loss).toMatch(/at least [\d.]+ \w+ of WAL/)
    expect(await findPrimary()).toBe('p3')
  })

  test('is refused while a standby hears a primary that the console cannot reach', async () => {
    const { db, quorate } = await operatedPostgres()
    await quorate.readyPlan('switchover')
    const sessions = await db.sql('p1', `select pid from pg_stat_activity where application_name = 'quorate'`)
    const postmaster = present(db.servers.pidOf('p1'), 'it runs')
    for (const pid of [postmaster, ...sessions.split('\n').filter(Boolean).map(Number)]) process.kill(pid, 'SIGSTOP')
    const { plan } = await quorate.plan(...FAILOVER, '--waive', 'old-primary-fenced')
    expect(blockersOf(plan)).toEqual(['primary-unheard: not-met'])
  })
})

test.skipIf(!postgresInstalled())('drop-slot drops only an inactive slot', async () => {
  const { db, quorate, store } = await operatedPostgres()
  await db.sql(
    'p1',
    `select pg_create_physical_replication_slot('gone', true)`,
    'create database shop',
    '\\connect shop',
    `select pg_create_logical_replication_slot('feed', 'pgoutput')`,
  )
  const { lost } = await underWriter(store, async () => {
    for (const slot of ['gone', 'feed']) await quorate.perform('drop-slot', '--slot', slot)
  })
  expect(lost).toBe(0)
  expect(blockersOf((await quorate.plan('drop-slot', '--slot', 'p2')).plan)).toEqual(['slot-inactive: not-met'])
  expect(outputOf(await quorate.plan('drop-slot', '--slot', `it's`))).toMatch(/Specify one of: p[23] and p[23]\./)
  expect(await db.sql('p1', 'select slot_name from pg_replication_slots order by 1')).toBe('p2\np3')
})

test.skipIf(!patroniInstalled())('servers that Patroni manages are not promoted', async () => {
  const patroni = await PatroniCluster.start()
  onTestFinished(() => patroni.close())
  const endpoints = ['p1', 'p2', 'p3'].map((name) => patroni.databaseOf(name))
  const quorate = await OperatedConsole.start({ target: { engine: 'postgres', endpoints, tls: null, auth: MONITOR } })
  for (const verb of [['switchover'], FAILOVER]) {
    const reply = await quorate.plan(...verb)
    expect([reply.code, outputOf(reply)]).toEqual([1, expect.stringContaining('patroni://')])
  }
})
