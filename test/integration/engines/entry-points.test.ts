/** Entry points, with real proxies, poolers and engines. */
import pg from 'pg'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { Target } from '#contract/engines'
import { runHere } from '../support/command-here'
import { derivationOf, startConsole, untilState, value } from '../support/console'
import { temporaryFolder } from '../support/folders'
import { freeAddress, haproxyInstalled } from '../support/proxies'
import { hasMariadb, MariadbCluster } from './support/mariadb'
import { PatroniCluster, patroniInstalled } from './support/patroni'
import { MONITOR, PostgresCluster, program } from './support/postgres'
import { RedisSentinel } from './support/redis-sentinel'
import { installed, PATIENCE_MS } from './support/servers'

const PATIENT = { timeout: PATIENCE_MS / 2, interval: 250 }

async function attached(target: Target) {
  const data = temporaryFolder()
  const { client } = await startConsole(data)
  const { id: clusterId } = value(await client.call('engines.attach', { name: 'shop', target }))
  await untilState(client, clusterId, 'quorate')
  const run = (...argv: string[]) => runHere(...argv, '--data', data)
  const derivation = () => derivationOf(client, clusterId)
  return {
    run,
    derivation,
    add: async (...argv: string[]) => expect(await run('entry', 'add', 'shop', ...argv)).toMatchObject({ code: 0 }),
    reports: async () => (await derivation()).entryPoints,
    incidents: async () =>
      value(await client.call('incidents.list', { clusterId, fromMs: 0, toMs: null, limit: 10 })).filter(
        ({ cause }) => cause === 'entry-failing',
      ),
  }
}

describe.skipIf(!installed('postgresql pgbouncer', program('postgres'), 'pgbouncer'))('before PostgreSQL', () => {
  let cluster: PostgresCluster
  beforeAll(async () => {
    cluster = await PostgresCluster.start({ standbys: 1, isSynchronous: false })
  })
  afterAll(() => cluster.close())

  test.skipIf(!haproxyInstalled())('a proxy that dies is a critical incident, with the outage through it', async () => {
    const [{ servers }, address] = [cluster, await freeAddress()]
    const settings = `listen db\n bind ${address}\n timeout connect 5s\n server p1 ${cluster.endpoint('p1')}\n`
    servers.start('proxy', ['haproxy', '-db', '-f', servers.file('haproxy.cfg', settings)])
    const { add, run, reports, derivation, incidents } = await attached(cluster.target())
    await add(address)
    await expect.poll(reports, PATIENT).toMatchObject([{ result: 'right' }])

    await servers.kill('proxy')
    const killedAtMs = Date.now()
    const [title, nextStep] = [{ parameters: { address } }, { sentence: { parameters: { address } } }]
    await expect.poll(incidents, PATIENT).toMatchObject([{ judgement: { severity: 'critical', title, nextStep } }])
    expect(await derivation()).toMatchObject({ writes: 'partial', entryPoints: [{ result: 'rejected' }] })
    expect(await run('status')).toMatchObject({ code: 1 })

    servers.restart('proxy')
    const outageMs = Date.now() - killedAtMs
    await expect.poll(incidents, PATIENT).toMatchObject([{ untilMs: expect.any(Number) }])
    const [{ judgement }] = await incidents()
    expect(judgement.title).toMatchObject({ key: 'title.entry.writes.lasted', parameters: { address } })
    expect(judgement.writes.through.aboutMs / outageMs).toBeCloseTo(1, 0)
  })

  test.each(['session', 'transaction'])('a full pool of another user is found in %s pooling', async (mode) => {
    await cluster.sql('p1', `create role in_${mode} login password 'x'`)
    const users = cluster.servers.file(`${mode}.txt`, `"${MONITOR.user}" "${MONITOR.password}"\n"in_${mode}" "x"\n`)
    const address = await cluster.startPooler(
      [`auth_file = ${users}`, `pool_mode = ${mode}`, 'default_pool_size = 1', `stats_users = ${MONITOR.user}`],
      mode,
    )
    const { add, reports } = await attached(cluster.target())
    await add(address)
    await expect.poll(reports, PATIENT).toMatchObject([{ result: 'right', arePoolsRead: true }])

    const [holder, waiter] = [0, 1].map(() => new pg.Client(`postgres://in_${mode}:x@${address}/postgres`))
    for (const each of [holder, waiter]) await each.on('error', () => undefined).connect()
    onTestFinished(() => waiter.end())
    await holder.query('begin')
    const waiting = waiter.query('select 1')
    await expect
      .poll(reports, PATIENT)
      .toMatchObject([{ result: 'hangs', queue: { pool: `postgres/in_${mode}`, count: 1 } }])
    await holder.end()
    await waiting
    await expect.poll(reports, PATIENT).toMatchObject([{ result: 'right' }])
  })

  test('a rejected login is unknown, and an address that never worked only warns', async () => {
    const { add, reports, derivation } = await attached(cluster.target())
    await add(cluster.endpoint('p1'), '--user', 'nobody')
    await add(cluster.endpoint('p2'))
    await expect.poll(reports, PATIENT).toMatchObject([{ result: 'unknown' }, { result: 'wrong-member' }])
    const { issues } = await derivation()
    expect(issues.filter(({ code }) => code === 'entry-failing')).toMatchObject([{ severity: 'warning' }])
  })
})

/** Each member's own address stands in for a proxy that leads there. */
async function expectToTellApart(target: Target, primary: string, replica: string) {
  const { add, reports } = await attached(target)
  await add(primary, '--name', 'a')
  await add(replica, '--name', 'b')
  await add(replica, '--name', 'c', '--to', 'replica')
  const known = (result: string) => ({ result, memberId: expect.any(String) })
  await expect.poll(reports, PATIENT).toMatchObject([known('right'), known('wrong-member'), known('right')])
}

describe('a probe finds which member answers', () => {
  test.skipIf(!patroniInstalled())('under Patroni', async () => {
    const cluster = await PatroniCluster.start({ hasLogin: true })
    onTestFinished(() => cluster.close())
    const [leader, [standby]] = [await cluster.leader(), await cluster.standbys()]
    await expectToTellApart(cluster.target(), cluster.databaseOf(leader), cluster.databaseOf(standby))
  })

  test.skipIf(!installed('redis-server', 'redis-server'))('under Sentinel', async () => {
    const cluster = await RedisSentinel.start()
    onTestFinished(() => cluster.close())
    const primary = await cluster.primary()
    const replica = cluster.data.find((each) => each !== primary)
    await expectToTellApart(cluster.target(), primary, replica)
  })

  test.skipIf(!hasMariadb())('on MariaDB', async () => {
    const cluster = await MariadbCluster.start()
    onTestFinished(() => cluster.close())
    await expectToTellApart(cluster.target(), cluster.endpoint(1), cluster.endpoint(2))
  })
})
