/** Entry points, with real proxies, poolers and engines. */
import pg from 'pg'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { WrongServerError } from '#console/engines/connection/entry-probe'
import { engineOf } from '#console/engines'
import type { Target } from '#contract/engines'
import { runHere } from '../support/command-here'
import { derivationOf, startConsole, untilState, value } from '../support/console'
import { temporaryFolder } from '../support/folders'
import { freeAddress, haproxyInstalled, reapProxiesIn } from '../support/proxies'
import { GaleraCluster, hasGalera } from './support/galera'
import { grantsOf } from './support/grants'
import { hasMariadb, MariadbCluster } from './support/mariadb'
import { CLUSTER, OperatedConsole } from './support/operations'
import { Writer } from './support/operations-writer'
import { operatedPatroni } from './support/patroni-operated'
import { PatroniCluster, patroniInstalled } from './support/patroni'
import { CANARY, CREATE_CANARY, MONITOR, PostgresCluster, program } from './support/postgres'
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
    data,
    run,
    derivation,
    startCanary: async () => value(await client.call('canary.start', { clusterId, auth: CANARY })),
    add: async (...argv: string[]) => expect(await run('entry', 'add', 'shop', ...argv)).toMatchObject({ code: 0 }),
    reports: async () => (await derivation()).entryPoints,
    incidents: async () =>
      value(await client.call('incidents.list', { clusterId, fromMs: 0, toMs: null, limit: 10 })).filter(
        ({ cause }) => cause === 'entry-failing',
      ),
  }
}

/** The proxy has moved between the probe and the write, so that `endpoint` is not the server that was meant. */
async function expectNoWriteElsewhere(target: Target, endpoint: string) {
  const { openCanary } = await engineOf(target).driver()
  const access = { tls: null, auth: CANARY, options: target.options, tunnel: null }
  const written = openCanary({ endpoint, only: { serverKey: '1', auth: target.auth } }, access).then((canary) =>
    canary.write().finally(() => canary.close()),
  )
  await expect(written).rejects.toThrow(WrongServerError)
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

  test('the canary writes through a pooler, and finds a pooled session that was left read-only', async () => {
    await cluster.sql('p1', ...CREATE_CANARY)
    await expectNoWriteElsewhere(cluster.target(), cluster.endpoint('p1'))
    expect(await cluster.sql('p1', 'select count(*) from quorate_canary')).toMatch(/^0/)
    const logins = [MONITOR, CANARY].map(({ user, password }) => `"${user}" "${password}"\n`).join('')
    const users = cluster.servers.file('canary.txt', logins)
    const address = await cluster.startPooler([`auth_file = ${users}`, 'default_pool_size = 1'], 'canary')
    const { add, reports, startCanary } = await attached(cluster.target())
    await add(address)
    await startCanary()
    await expect.poll(reports, PATIENT).toMatchObject([{ result: 'right', canary: 'confirmed' }])

    const client = new pg.Client(`postgres://${CANARY.user}:${CANARY.password}@${address}/postgres`)
    await client.connect()
    await client.query('set session characteristics as transaction read only').finally(() => client.end())
    await expect.poll(reports, PATIENT).toMatchObject([{ result: 'read-only', canary: 'refused' }])
  })

  test.skipIf(!haproxyInstalled())('the first probe shows a round robin over all members', async () => {
    const [{ servers }, address] = [cluster, await freeAddress()]
    const backends = (['p1', 'p2'] as const).map((name) => ` server ${name} ${cluster.endpoint(name)}\n`).join('')
    const settings = `listen db\n bind ${address}\n timeout connect 5s\n balance roundrobin\n${backends}`
    servers.start('robin', ['haproxy', '-db', '-f', servers.file('robin.cfg', settings)])
    const { add, reports } = await attached(cluster.target())
    await add(address)
    await expect.poll(reports, PATIENT).toMatchObject([{ memberId: expect.any(String) }])
    expect(await reports()).toMatchObject([{ result: 'wrong-member' }])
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
  const quorate = await attached(target)
  const { add, reports } = quorate
  await add(primary, '--name', 'a')
  await add(replica, '--name', 'b')
  await add(replica, '--name', 'c', '--to', 'replica')
  const known = (result: string) => ({ result, memberId: expect.any(String) })
  await expect.poll(reports, PATIENT).toMatchObject([known('right'), known('wrong-member'), known('right')])
  return quorate
}

async function expectToWriteThrough(target: Target, primary: string, replica: string) {
  const { reports, startCanary } = await expectToTellApart(target, primary, replica)
  await expectNoWriteElsewhere(target, primary)
  await startCanary()
  const canaries = async () => (await reports()).map(({ canary }) => canary)
  await expect.poll(canaries, PATIENT).toEqual(['confirmed', undefined, undefined])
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
    for (const name of cluster.data)
      await cluster.cli(name, 'acl', 'setuser', CANARY.user, 'on', `>${CANARY.password}`, '+set', '~quorate:canary')
    await expectToWriteThrough(cluster.target(), primary, replica)
  })

  test.skipIf(!hasGalera())('in Galera, where any will do', async () => {
    const cluster = await GaleraCluster.start()
    onTestFinished(() => cluster.close())
    const { add, reports } = await attached(cluster.target())
    for (const n of [1, 2]) await add(cluster.endpoint(n))
    await expect.poll(reports, PATIENT).toMatchObject([{ result: 'right' }, { result: 'right' }])
  })

  test.skipIf(!hasMariadb())('on MariaDB', async () => {
    const cluster = await MariadbCluster.start()
    onTestFinished(() => cluster.close())
    await cluster.sql(1, grantsOf('mariadb', /quorate;|quorate.canary/, CANARY.password).join('\n'))
    await expectToWriteThrough(cluster.target(), cluster.endpoint(1), cluster.endpoint(2))
  })
})

test.skipIf(!haproxyInstalled() || !installed('redis-server', 'redis-server'))(
  'a route is an entry point',
  async () => {
    const [cluster, address] = [await RedisSentinel.start(), await freeAddress()]
    onTestFinished(() => cluster.close())
    const { data, run, reports } = await attached(cluster.target())
    reapProxiesIn(data)
    expect(await run('route', 'add', 'shop', '--to', 'primary', '--listen', address)).toMatchObject({ code: 0 })
    await expect.poll(reports, PATIENT).toMatchObject([{ address, isRoute: true, result: 'right' }])
    expect(JSON.parse((await run('entry', 'list', '--json')).stdout)).toMatchObject({ routes: [{ address }] })
    await run('route', 'disable', 'shop-primary')
    await expect.poll(reports, PATIENT).toBeUndefined()
  },
)

test.skipIf(!haproxyInstalled() || !patroniInstalled())('a switchover gives the pause through the proxy', async () => {
  const [{ cluster, quorate, store, second }, address] = [
    await operatedPatroni({ hasLogin: true }),
    await freeAddress(),
  ]
  const servers = ['p1', 'p2', 'p3'].map(
    (name) => ` server ${name} ${cluster.databaseOf(name)} check port ${cluster.endpointOf(name).split(':')[1]}\n`,
  )
  const checks =
    ' option httpchk GET /primary\n default-server inter 2s fall 2 rise 3 on-marked-down shutdown-sessions\n'
  const settings = `listen db\n bind ${address}\n timeout connect 5s\n${checks}${servers.join('')}`
  cluster.servers.start('proxy', ['haproxy', '-db', '-f', cluster.servers.file('haproxy.cfg', settings)])
  await quorate.succeed('entry', 'add', CLUSTER, address)
  const reportOf = async () => JSON.parse((await quorate.cli('entry', 'list')).stdout).resources[0].report
  await expect.poll(reportOf, PATIENT).toMatchObject({ result: 'right' })
  const writer = await Writer.start({
    ...store,
    async connect() {
      const client = new pg.Client(`postgres://postgres@${address}/postgres`).on('error', () => undefined)
      await client.connect()
      return { write: (key) => client.query('insert into keys values ($1)', [key]), close: () => client.end() }
    },
  })
  const { pausedThrough, startedAtMs, endedAtMs } = await quorate.perform('switchover', '--to', second)
  const { longestPauseMs } = await writer.finish()
  expect(pausedThrough.address).toBe(address)
  // The writer's own reconnection is no part of the pause.
  expect(pausedThrough.aboutMs).toBeGreaterThan(longestPauseMs - 3_000)
  expect(pausedThrough.aboutMs).toBeLessThan(endedAtMs - startedAtMs)
})

test.skipIf(!installed('postgresql', program('postgres')))(
  'diagnose probes an address of an attached cluster',
  async () => {
    const cluster = await PostgresCluster.start({ standbys: 1, isSynchronous: false })
    onTestFinished(() => cluster.close())
    const quorate = await OperatedConsole.start({ target: cluster.target() })
    const { stdout } = await quorate.cli('diagnose', CLUSTER, '--through', cluster.endpoint('p1'), '--for', '1')
    expect(JSON.parse(stdout)).toMatchObject({ entryPoints: [{ result: 'right' }] })
  },
)
