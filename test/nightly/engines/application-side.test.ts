/** Single real servers that turn some clients away, or hold them up, while the console's own connection works. */
import { connect } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { deserialize, serialize } from 'bson'
import { createConnection } from 'mysql2/promise'
import pg from 'pg'
import { test, type TestContext } from 'vitest'
import { engineLimits } from '#console/alerting/health/rules'
import { engineOf } from '#console/engines'
import { formatInEnglish } from '#console/engines/messages'
import { ObservedCluster } from '#console/engines/polling/observed-cluster'
import { DEFAULT_THRESHOLDS, derive } from '#core/observe'
import { LIMIT_QUERIES } from '#console/engines/drivers/mysql-family/client-limits'
import { canStallDisks, stallDisk } from '../../integration/engines/support/hanging'
import { hasMariadb } from '../../integration/engines/support/mariadb'
import { hasMongodb } from '../../integration/engines/support/mongodb'
import { hasMysql } from '../../integration/engines/support/mysql'
import { hasNats } from '../../integration/engines/support/nats'
import { program } from '../../integration/engines/support/postgres'
import { installed, PATIENCE_MS, Servers } from '../../integration/engines/support/servers'
import { programsOf } from '../../integration/engines/support/versions'
import { freePorts } from '../../integration/support/ports'
import { until } from '../../integration/support/until'

const HOST = '127.0.0.1'
const POLL_MS = 500
const MONITOR = { user: 'quorate', password: '' }

const onceUp = <Value>(attempt: () => Promise<Value>) =>
  until('the server', PATIENCE_MS, () => attempt().catch(() => false))

async function stage({ expect, onTestFinished }: TestContext, id: string, { user, auth = null } = {}) {
  const [servers, [port, otherPort], engine] = [new Servers(id, user), await freePorts(2), engineOf({ engine: id })]
  const target = { endpoints: [`${HOST}:${port}`], tls: null, auth }
  const cluster = new ObservedCluster({
    clusterId: 'c',
    engine,
    target,
    tls: null,
    tunnels: null,
    withheld: null,
    nowMs: Date.now,
    timeoutMs: 5_000,
  })
  onTestFinished(() => {
    cluster.close()
    return servers.close()
  })
  async function see() {
    await cluster.observeAll()
    const seen = derive(cluster.moment(), Date.now(), { ...DEFAULT_THRESHOLDS, ...engineLimits(engine.rules) })
    return {
      ...seen,
      text: `${seen.writes}: ${[seen, ...seen.issues].map(({ sentence }) => formatInEnglish(sentence)).join(' ')}`,
    }
  }
  /** `attempt` is what the application does before each poll. */
  const untilSaid = (pattern: RegExp, attempt = async (): Promise<unknown> => null) =>
    expect
      .poll(
        () =>
          attempt()
            .then(see, see)
            .then(({ text }) => text),
        { timeout: 45_000, interval: POLL_MS },
      )
      .toMatch(pattern)
  return { servers, port, otherPort, see, untilSaid }
}

/** Resolves to the first reply, and leaves the connection open. */
const exchange = (port: number, request: string | Buffer): Promise<Buffer> =>
  new Promise((resolve, reject) =>
    connect(port, HOST).on('data', resolve).on('error', reject).on('close', reject).write(request),
  )

test.concurrent.runIf(installed('postgresql', program('postgres')))('PostgreSQL', async (context) => {
  const { servers, port, see, untilSaid } = await stage(context, 'postgres', { user: 'postgres', auth: MONITOR })
  await servers.run([program('initdb'), '-D', 'data', '-A', 'trust', '-U', 'postgres', '--no-sync'])
  servers.start('server', [
    program('postgres'),
    '-D',
    'data',
    '-h',
    HOST,
    '-p',
    `${port}`,
    '-k',
    '',
    '--max_prepared_transactions=2',
  ])
  async function session(login: pg.ClientConfig): Promise<pg.Client> {
    const client = new pg.Client({ host: HOST, port, user: 'postgres', database: 'shop', ...login })
    await client.on('error', () => undefined).connect()
    return client
  }
  const admin = await onceUp(() => session({ database: 'postgres' }))
  await admin.query('create role quorate login in role pg_monitor; create role app login connection limit 2')
  await admin.query('create database shop')
  await untilSaid(/^accepted/)
  const report = await session({ application_name: 'daily-report' })
  await report.query('create table orders (id int); grant all on orders to app')
  await report.query('begin; lock orders')
  for (const name of 'ab') {
    void (await session({ user: 'app' })).query('insert into orders values (1)').catch(() => undefined)
    await admin.query(`begin; prepare transaction '${name}'`)
  }
  await context.expect(session({ user: 'app' })).rejects.toThrow('too many connections for role')
  await untilSaid(/public\.orders: blocked by/)
  const { lock } = (await see()).issues.find(({ code }) => code === 'writes-waiting')
  context
    .expect(lock)
    .toEqual({ table: 'public.orders', application: 'daily-report', sessionId: `${report.processID}` })
  await report.query('commit')
  await untilSaid(/2 of 2 are in use \(CONNECTION LIMIT, ROLE app\)/)
  await untilSaid(/^partial.*2 of 2 are in use \(max_prepared_transactions/)
})

const MYSQLD = `${programsOf('mysql-server')}/mysqld`

test.concurrent.for([
  ...(hasMariadb()
    ? [
        [
          'mariadb',
          'mariadbd',
          ['mariadb-install-db', '--auth-root-authentication-method=normal', '--skip-test-db'],
          'SLAVE MONITOR',
        ],
      ]
    : []),
  ...(hasMysql() ? [['mysql', MYSQLD, [MYSQLD, '--initialize-insecure'], 'REPLICATION CLIENT']] : []),
])('%s', async ([id, server, [installer, ...flags], privilege], context) => {
  const { servers, port, untilSaid } = await stage(context, id, { user: 'nobody', auth: MONITOR })
  const [own, socketPath] = [['--no-defaults', `--datadir=${servers.pathOf('data')}`], servers.pathOf('socket')]
  await servers.run([installer, ...own, ...flags])
  servers.start('server', [
    server,
    ...own,
    `--bind-address=${HOST}`,
    `--port=${port}`,
    `--socket=${socketPath}`,
    '--log-bin',
    '--loose-mysqlx=OFF',
    '--performance-schema=ON',
  ])
  const session = async (user: string) =>
    (await createConnection({ socketPath, user, multipleStatements: true })).on('error', () => undefined)
  const admin = await onceUp(() => session('root'))
  await admin.query(`CREATE USER quorate; CREATE USER app WITH MAX_USER_CONNECTIONS 2; GRANT PROCESS, ${privilege} ON *.* TO quorate;
    GRANT SELECT (User, max_user_connections) ON mysql.user TO quorate; GRANT SELECT ON performance_schema.* TO quorate;
    SET GLOBAL max_prepared_stmt_count = 2`)
  await admin.query(LIMIT_QUERIES.hosts)
  await untilSaid(/^accepted/)
  for (const name of 'ab') await (await session('app')).query(`PREPARE ${name} FROM 'SELECT 1'`)
  await context.expect(admin.query(`PREPARE c FROM 'SELECT 1'`)).rejects.toThrow('max_prepared_stmt_count')
  await untilSaid(/2 of 2 are in use \(max_user_connections, app\)/, () => session('app'))
  await untilSaid(/^partial.*2 of 2 are in use \(max_prepared_stmt_count/)
  if (id === 'mysql') return untilSaid(/ER_USER_LIMIT_REACHED/, () => session('app'))

  await admin.query(`SET GLOBAL max_prepared_stmt_count = 100; CREATE DATABASE shop;
    CREATE TABLE shop.orders (id INT PRIMARY KEY) SELECT 1 AS id; CREATE TABLE shop.items (id INT)`)
  await untilSaid(/^accepted(?!.*max_prepared).*max_user_connections/, () => session('app'))
  await admin.query('BEGIN; DELETE FROM shop.orders; SELECT * FROM shop.items')
  const queue = async (sql: string): Promise<void> => {
    for (const waiter of [await session('root'), await session('root')]) waiter.query(sql).catch(() => undefined)
  }
  await queue('DELETE FROM shop.orders')
  await untilSaid(new RegExp(`shop\\.orders: held by session ${admin.threadId} `))
  await queue('/* 7 */ ALTER TABLE `shop`.items FORCE')
  await untilSaid(/shop\.items: .*oldest transaction/)
})

test.concurrent.runIf(installed('redis-server', 'redis-server'))('Redis', async (context) => {
  const { servers, port, untilSaid } = await stage(context, 'redis')
  servers.start('server', ['redis-server', '--bind', HOST, '--port', `${port}`, '--maxmemory-clients', '1mb'])
  await untilSaid(/^accepted/)
  const large = `*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$3000000\r\n${'x'.repeat(3e6)}\r\n`
  await untilSaid(/^accepted.*is rejecting some requests: maxmemory-clients/, () => exchange(port, large))
})

test.concurrent.runIf(hasNats())('NATS', async (context) => {
  const { servers, port, untilSaid } = await stage(context, 'nats', { auth: { user: 'quorate', password: 'p' } })
  const configuration = `listen: "${HOST}:${port}", server_name: n1, jetstream { store_dir: "store" }
    accounts { $SYS { users: [{ user: quorate, password: p }] }
      shop { users: [{ user: app, password: p }], jetstream: enabled, limits { max_connections: 2 } } }`
  servers.start('server', ['nats-server', '-c', servers.file('nats.conf', configuration)])
  const login = 'CONNECT {"user":"app","pass":"p"}\r\nPING\r\n'
  const stream = JSON.stringify({ name: 'orders', discard: 'new', max_msgs: 10 })
  await onceUp(() => exchange(port, `${login}PUB $JS.API.STREAM.CREATE.orders reply ${stream.length}\r\n${stream}\r\n`))
  await untilSaid(/^accepted/)
  await exchange(port, login + 'PUB orders 1\r\nx\r\n'.repeat(9))
  await untilSaid(/^accepted.*90 % of max_msgs \(shop\/orders\)/)
  await untilSaid(/^accepted.*is rejecting some new connections: accounts/, () => exchange(port, login))
})

test.concurrent.runIf(hasMongodb())('MongoDB', async (context) => {
  const { servers, port, untilSaid } = await stage(context, 'mongodb')
  servers.start('server', [
    `${programsOf('mongodb')}/mongod`,
    '--dbpath',
    servers.folder('data'),
    '--bind_ip',
    HOST,
    '--port',
    `${port}`,
    '--nounixsocket',
    '--replSet',
    'rs',
    '--setParameter',
    'maxSessions=100',
  ])
  async function command(body: object) {
    const request = Buffer.concat([Buffer.alloc(21), serialize({ ...body, $db: 'admin' })])
    request.writeInt32LE(request.length)
    request.writeInt32LE(2013, 12)
    return deserialize((await exchange(port, request)).subarray(21))
  }
  await onceUp(() => command({ replSetInitiate: { _id: 'rs', members: [{ _id: 0, host: `${HOST}:${port}` }] } }))
  await untilSaid(/^accepted/)
  context.expect
    .soft(
      await command({
        serverStatus: 1,
        wiredTiger: 0,
        tcmalloc: 0,
        metrics: { commands: false, operatorCounters: false, query: false },
      }),
    )
    .toMatchObject({
      connections: { establishmentRateLimit: { rejected: 0 } },
      network: { ingressRequestRateLimiter: { rejectedAdmissions: 0 } },
      metrics: { operation: { temporarilyUnavailableErrorsEscaped: 0 } },
    })
  for (let count = 0; count < 100; count++) await command({ startSession: 1 })
  context.expect(await command({ startSession: 1 })).toMatchObject({ codeName: 'TooManyLogicalSessions' })
  await untilSaid(/^partial.*100 of 100 are in use \(maxSessions/)
})

test.concurrent.runIf(installed('etcd-server', 'etcd') && canStallDisks())(
  'etcd stays stopped after its client gave up, and recovers while idle',
  async (context) => {
    const { servers, port, otherPort, see, untilSaid } = await stage(context, 'etcd')
    const [url, peer] = [`http://${HOST}:${port}`, `http://${HOST}:${otherPort}`]
    servers.start('server', [
      'etcd',
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=default=${peer}`,
    ])
    await untilSaid(/^accepted/)
    const release = await stallDisk(servers.pidOf('server'))
    context.onTestFinished(release)
    await untilSaid(/^refused/, () =>
      fetch(`${url}/v3/kv/put`, { method: 'POST', body: '{"key":"YQ=="}', signal: AbortSignal.timeout(1_000) }),
    )
    // Longer than a stop stands without a sign.
    for (const endMs = Date.now() + 40_000; Date.now() < endMs; await delay(POLL_MS))
      context.expect((await see()).text).toMatch(/^refused/)
    await release()
    await untilSaid(/^accepted/)
  },
)
