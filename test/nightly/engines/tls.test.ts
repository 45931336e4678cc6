/** TLS where the address states no mode, on the engines whose servers restart for a new certificate. */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import path from 'node:path'
import { createConnection } from 'mysql2/promise'
import { describe, expect, onTestFinished, test } from 'vitest'
import { MemberConnection } from '#console/engines/connection/member-connection'
import { TlsTrust } from '#console/engines/connection/tls-trust'
import { Client as MongoClient } from '#console/engines/drivers/mongodb/client'
import { ProtocolClient } from '#console/engines/drivers/nats/protocol-client'
import { newAuthority, type Identity } from '#test/integration/engines/support/authority'
import { hasMariadb } from '#test/integration/engines/support/mariadb'
import { hasMysql } from '#test/integration/engines/support/mysql'
import { hasNats } from '#test/integration/engines/support/nats'
import { PATIENCE_MS, Servers } from '#test/integration/engines/support/servers'
import { expectTrustOnFirstUse, watchTls, type TlsServer } from '#test/integration/engines/support/trusting'
import { programsOf } from '#test/integration/engines/support/versions'
import { freePorts } from '#test/integration/support/ports'
import { until } from '#test/integration/support/until'
import { installMariadb, installMysql, serveMariadb, serveMysql } from '#test/recipes/mysql-family'

const MONITOR = { user: 'quorate', password: 'PASSWORD' }
const AS_USER = process.getuid?.() === 0 ? ['--user=root'] : []

async function prepare(name: string) {
  const [servers, [port = 0]] = [new Servers(name), await freePorts(1)]
  onTestFinished(() => servers.close())
  let isRunning = false
  const restart = async (start: () => void): Promise<void> => {
    if (isRunning) await servers.kill(name)
    isRunning = true
    start()
  }
  return { servers, port, endpoint: `127.0.0.1:${port}`, restart }
}

async function prepareSql(engine: 'mysql' | 'mariadb') {
  const { servers, port, endpoint, restart } = await prepare(engine)
  const [place, dataDir, socketPath] = [servers.place(engine), servers.folder('data'), servers.pathOf('socket')]
  if (engine === 'mysql') await installMysql(place, { dataDir, options: AS_USER, ...MONITOR, statements: [] })
  else await installMariadb(place, [`--datadir=${dataDir}`, '--auth-root-authentication-method=normal', ...AS_USER])
  async function sql(statement: string): Promise<Record<string, string>[]> {
    const connection = await createConnection({ socketPath, user: 'root' })
    const [rows] = await connection.query(statement).finally(() => connection.end())
    return rows as Record<string, string>[]
  }
  async function serve(tls: readonly string[]): Promise<void> {
    const own = [`--datadir=${dataDir}`, `--socket=${socketPath}`, `--port=${port}`, '--bind-address=127.0.0.1']
    const options = [...AS_USER, ...own, '--performance-schema=ON', '--skip-name-resolve', ...tls]
    await restart(() => (engine === 'mysql' ? serveMysql : serveMariadb)(place, { options }))
    await until('the server to listen', PATIENCE_MS, () => sql('SELECT 1').catch(() => false))
    if (engine === 'mariadb') await sql(`GRANT ALL ON *.* TO ${MONITOR.user} IDENTIFIED BY '${MONITOR.password}'`)
  }
  const server: TlsServer = {
    target: { engine, endpoints: [endpoint], tls: null, auth: MONITOR },
    show: (identity) =>
      serve(
        identity === null
          ? [engine === 'mysql' ? '--tls-version=' : '--skip-ssl']
          : [`--ssl-cert=${servers.file('cert', identity.cert)}`, `--ssl-key=${servers.file('key', identity.key)}`],
      ),
    async sessions() {
      const own = `PROCESSLIST_USER = '${MONITOR.user}' AND PROCESSLIST_COMMAND <> 'Connect'`
      const rows = await sql(`SELECT CONNECTION_TYPE AS type FROM performance_schema.threads WHERE ${own}`)
      return rows.map(({ type }) => type === 'SSL/TLS')
    },
  }
  return { server, serve, dataDir }
}

describe.skipIf(!hasMysql())('MySQL', () => {
  test('a renewal, a stranger and a withdrawal', async () => {
    await expectTrustOnFirstUse((await prepareSql('mysql')).server, { hasChallenge: false })
  })

  test('an address that lists an RSA key gets TLS too, also once the server has forgotten the login', async () => {
    const { server, serve, dataDir } = await prepareSql('mysql')
    await serve([])
    const key = readFileSync(path.join(dataDir, 'public_key.pem'))
    const options = { 'public-key': createHash('sha256').update(key).digest('hex') }
    const watched = await watchTls({ ...server, target: { ...server.target, options } })
    await watched.untilTrusted()
    await serve([])
    await watched.untilTrusted()
  })
})

describe.skipIf(!hasMariadb())('MariaDB', () => {
  test('a renewal, a stranger and a withdrawal', async () => {
    await expectTrustOnFirstUse((await prepareSql('mariadb')).server, { hasChallenge: true })
  })

  test('a renewal without a chain raises no alert, and is listed as unproven', async () => {
    const [{ server }, authority] = [await prepareSql('mariadb'), newAuthority('CA')]
    await server.show(authority.issue())
    const watched = await watchTls(server)
    const renewed = authority.issue()
    await watched.restart(() => server.show(renewed))
    await watched.untilPolled(
      'the renewal',
      ({ reachability, tlsChange }) => reachability === 'ok' && tlsChange?.isUnproven,
    )
    expect(await watched.alerts()).toEqual([])
    await watched.trust(renewed)
  })

  test('from 11.4 on, the certificate of each start proves itself', async ({ skip }) => {
    const [, major, minor] = /Ver (\d+)\.(\d+)/.exec(execFileSync('mariadbd', ['--version']).toString()) ?? []
    skip(Number(major) * 100 + Number(minor) < 1_104, 'mariadbd is older')
    const { server, serve } = await prepareSql('mariadb')
    await serve([])
    const watched = await watchTls(server)
    await watched.untilTrusted()
    await watched.restart(() => serve([]))
    await watched.untilTrusted()
    expect(await watched.alerts()).toEqual([])
  })
})

/** Logs in with each certificate in turn. Returns for each whether the handshake was TLS, or the error's code. */
async function loginsWith(
  endpoint: string,
  show: (identity: Identity | null) => Promise<void>,
  logIn: (connection: MemberConnection) => Promise<unknown>,
): Promise<unknown[]> {
  const [authority, trust, outcomes] = [newAuthority('CA'), new TlsTrust(), [] as unknown[]]
  const [first, stranger] = [authority.issue({ hasChain: true }), newAuthority('Other').issue()]
  for (const identity of [first, authority.issue(), stranger, null]) {
    await show(identity)
    const connection = new MemberConnection(endpoint, { tls: null, tunnel: null, auth: MONITOR, trust })
    const outcome = await logIn(connection).then(
      () => (Number.isFinite(connection.lastHandshakeAtMs) ? 'tls' : 'plaintext'),
      () => 'refused',
    )
    connection.close()
    outcomes.push(trust.changeAt(endpoint) ? `${outcome}, changed` : outcome)
  }
  return outcomes
}

test.skipIf(programsOf('mongodb') === null)('MongoDB uses a port that takes both', async () => {
  const { servers, port, endpoint, restart } = await prepare('mongod')
  const mongod = path.join(programsOf('mongodb') ?? '', 'mongod')
  let starts = 0
  async function show(identity: Identity | null): Promise<void> {
    const tls = identity && [
      '--tlsMode=preferTLS',
      `--tlsCertificateKeyFile=${servers.file('own.pem', identity.key + identity.cert)}`,
      '--setParameter=tlsUseSystemCA=true',
      '--tlsAllowConnectionsWithoutCertificates',
    ]
    const data = servers.folder(`data${(starts += 1)}`)
    await restart(() => servers.start('mongod', [mongod, `--port=${port}`, `--dbpath=${data}`, ...(tls ?? [])]))
    await until('mongod', PATIENCE_MS, () => servers.logOf('mongod').split('Waiting for connections').length > starts)
  }
  const outcomes = await loginsWith(endpoint, show, (connection) => new MongoClient(connection).command({ hello: 1 }))
  expect(outcomes).toEqual(['tls', 'tls', 'tls, changed', 'refused, changed'])
})

test.skipIf(!hasNats())('NATS uses a port that takes both, and sends its password to no stranger', async () => {
  const { servers, port, endpoint, restart } = await prepare('nats')
  let starts = 0
  const showWith = (more: string) => async (identity: Identity | null) => {
    const files =
      identity &&
      `cert_file: "${servers.file('cert', identity.cert)}", key_file: "${servers.file('key', identity.key)}"`
    const settings = [`listen: 127.0.0.1:${port}`, ...(files ? ['allow_non_tls: true', `tls { ${files}${more} }`] : [])]
    await restart(() => servers.start('nats', ['nats-server', '-c', servers.file('nats.conf', settings.join('\n'))]))
    starts += 1
    await until('nats-server', PATIENCE_MS, () => servers.logOf('nats').split('Server is ready').length > starts)
  }
  const logIn = (connection: MemberConnection) => new ProtocolClient(connection).logIn()
  expect(await loginsWith(endpoint, showWith(''), logIn)).toEqual([
    'tls',
    'tls',
    'refused, changed',
    'refused, changed',
  ])

  await showWith(', verify: true')(newAuthority('CA').issue())
  const trust = new TlsTrust()
  const connection = new MemberConnection(endpoint, { tls: null, tunnel: null, auth: MONITOR, trust })
  onTestFinished(() => connection.close())
  await logIn(connection)
  expect(trust.reportOn([endpoint])).toEqual({ plaintextLogins: ['*'] })
})
