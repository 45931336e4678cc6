import { readFileSync } from 'node:fs'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { Target } from '#contract/engines'
import { isUnknown } from '#core/observation'
import { openCanary } from '#console/engines/drivers/mariadb'
import { GaleraCluster, hasGalera } from '../../integration/engines/support/galera'
import {
  grantOfManual,
  hasMariadb,
  MariadbCluster,
  MONITOR,
  NUMBERS,
  type MariadbServers,
} from '../../integration/engines/support/mariadb'
import { watch } from '../../integration/engines/support/watched'
import { runHere } from '../../integration/support/command-here'
import { startConsole, value } from '../../integration/support/console'
import { makeCertificates } from '../../integration/support/etcd-cluster'

/** What the first step that fails says; '' if none fails. */
async function refusalOf(target: Target): Promise<string> {
  const { client } = await startConsole()
  const failed = value(await client.call('engines.probe', { target })).steps.find(({ ok }) => !ok)
  return failed === undefined ? '' : `${failed.text} ${failed.hint ?? ''}`
}

const observe = (cluster: MariadbServers, address: string, ...argv: string[]) =>
  runHere(
    'observe',
    `mariadb://${address}`,
    '--user',
    MONITOR.user,
    '--password-file',
    cluster.servers.file('password', MONITOR.password),
    ...argv,
  )

async function canaryAt(cluster: MariadbServers, n: number, user = 'quorate_canary') {
  const canary = await openCanary(
    { endpoint: cluster.endpoint(n), clientAddress: undefined },
    { tls: null, tunnel: null, auth: { ...MONITOR, user } },
  )
  onTestFinished(() => {
    canary.close()
  })
  return canary
}
const CANARY_SETUP = ['CREATE DATABASE', 'CREATE TABLE', 'CREATE USER quorate_canary', 'GRANT SELECT']
  .map(grantOfManual)
  .join('\n')

/**
 * Passes connections on from 127.0.0.2, because a server never blocks 127.0.0.1. `isCut`: it passes nothing on, and
 * keeps them open.
 */
async function relayTo(port: number) {
  const sockets: Socket[] = []
  const relay = { port: 0, isCut: false }
  const server = createServer((near) => {
    const far = connect({ host: '127.0.0.1', port, localAddress: '127.0.0.2' })
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const)
      sockets.push(
        from
          .on('data', (part) => {
            if (!relay.isCut) to.write(part)
          })
          .on('error', () => undefined)
          .on('close', () => to.end()),
      )
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    server.close()
    for (const socket of sockets) socket.destroy()
  })
  return Object.assign(relay, { port: (server.address() as AddressInfo).port })
}

describe.skipIf(!hasMariadb())('MariaDB with GTID replication', () => {
  let cluster: MariadbCluster
  let files: ReturnType<typeof makeCertificates>
  const tlsOf = (more: Partial<NonNullable<Target['tls']>> = {}): Target['tls'] => ({
    ca: files.ca,
    certificate: null,
    key: null,
    serverName: null,
    ...more,
  })
  const settled = async (): Promise<void> => {
    for (const n of [2, 3]) await cluster.catchUp(n, 1)
  }
  // m1 and m2 offer TLS.
  beforeAll(async () => {
    cluster = await MariadbCluster.start((servers, n) => {
      if (n === 1) files = makeCertificates(servers.folder('tls'))
      const parts = n === 3 ? [] : Object.entries({ ca: files.ca, cert: files.serverCertificate, key: files.serverKey })
      return parts.map(([name, file]) => `--ssl-${name}=${servers.file(`${name}.pem`, readFileSync(file, 'utf8'))}`)
    })
  })
  afterAll(() => cluster.close())

  test('the command line finds all from a replica, and leaves no broken connection behind', async () => {
    const aborted = () =>
      Promise.all(
        NUMBERS.flatMap((n) => ['Aborted_clients', 'Aborted_connects'].map((name) => cluster.status(n, name))),
      )
    const before = await aborted()
    const { stdout, code } = await observe(cluster, cluster.endpoint(2))
    expect([code, stdout]).toEqual([0, expect.stringContaining('2 replicas are following')])
    expect(await aborted()).toEqual(before)
  })

  test('a wrong password, a locked user, another way of signing in, and missing rights', async () => {
    await cluster.sql(
      1,
      `CREATE USER bare IDENTIFIED BY 'b'; CREATE USER locked IDENTIFIED BY 'l' ACCOUNT LOCK; SET sql_log_bin = 0; INSTALL SONAME 'auth_ed25519'; CREATE USER curve IDENTIFIED VIA ed25519 USING PASSWORD('c')`,
    )
    const as = (user: string, password: string): Target => ({ ...cluster.target(), auth: { user, password } })
    expect(await refusalOf(as('quorate', 'wrong'))).toContain('rejected the user name or password')
    expect(await refusalOf(as('locked', 'l'))).toContain('ACCOUNT UNLOCK')
    expect(await refusalOf(as('curve', 'c'))).toContain('IDENTIFIED VIA mysql_native_password')
    const [, grant = ''] = (await refusalOf(as('bare', 'b'))).split('Grant it: ')
    await cluster.sql(1, grant)
    await settled()
    await (
      await watch(as('bare', 'b'))
    ).untilSaid(/is not allowed to list the replicas of \S+, so 2 of them cannot be polled/)
    await (
      await watch({ ...as('bare', 'b'), endpoints: NUMBERS.map((n) => cluster.endpoint(n)) })
    ).untilSaid(/\)\. 2 standbys are following; can lose 2\./)
  })

  test('TLS', async () => {
    const secure = (tls: Target['tls'], n = 1): Promise<string> => refusalOf({ ...cluster.target(n), tls })
    expect([
      await secure(tlsOf()),
      await secure(tlsOf({ serverName: 'etcd.test' })),
      await secure(tlsOf({ ca: null, verify: 'none' })),
    ]).toEqual(['', '', ''])
    expect(await secure(tlsOf({ serverName: 'other.test' }))).toContain('was issued for another name')
    expect(await secure(tlsOf({ ca: null }))).toContain('whose certificate was not provided')
    expect(await secure(tlsOf(), 3)).toContain('does not use TLS')
    await cluster.sql(
      1,
      `CREATE USER certified IDENTIFIED BY 'c' REQUIRE X509; GRANT SLAVE MONITOR ON *.* TO certified`,
    )
    expect(
      await refusalOf({
        ...cluster.target(),
        auth: { user: 'certified', password: 'c' },
        tls: tlsOf({ certificate: files.clientCertificate, key: files.clientKey }),
      }),
    ).toBe('')
    await cluster.sql(1, 'SET GLOBAL require_secure_transport = 1')
    const unstated = await secure(null)
    const { stdout } = await observe(
      cluster,
      `${cluster.endpoint(1)}?ssl-mode=VERIFY_IDENTITY&ssl-ca=${files.ca}`,
      '--json',
    )
    await cluster.sql(1, 'SET GLOBAL require_secure_transport = 0')
    expect(unstated).toBe('')
    expect(stdout).toContain('Writes go on.')
  })

  test('the canary is confirmed, refused and blocked; a missing table or grant is no refusal', async () => {
    await expect((await canaryAt(cluster, 1, MONITOR.user)).write()).rejects.toThrow(/denied/)
    await expect(canaryAt(cluster, 1)).rejects.toThrow(/rejected the user name/)
    await cluster.sql(1, CANARY_SETUP)
    const canary = await canaryAt(cluster, 1)
    expect([
      await canary.write(),
      await canary.write(),
      await cluster.sql(1, 'SELECT COUNT(*) FROM quorate.canary'),
    ]).toEqual([null, null, '1'])
    for (const variable of ['read_only', 'tx_read_only']) {
      await cluster.sql(1, `SET GLOBAL ${variable} = 1`)
      const opened = await canaryAt(cluster, 1)
      expect(await canary.write()).toBe(`${variable} is ON`)
      await cluster.sql(1, `SET GLOBAL ${variable} = 0`)
      expect(await opened.write()).toBeNull()
    }
    await cluster.hold(1, 'FLUSH TABLES WITH READ LOCK')
    const blocked = canary.write()
    await cluster.untilRow(
      1,
      "SELECT 1 FROM information_schema.processlist WHERE state = 'Waiting for backup lock' AND user = 'quorate_canary'",
    )
    await cluster.release(1)
    expect(await blocked).toBeNull()
    await cluster.sql(1, 'DROP TABLE quorate.canary')
    await expect(canary.write()).rejects.toThrow(/doesn't exist/)
  })

  test('observing leaves no trace, and the charts get values', async () => {
    const traces = () => cluster.sql(1, 'SELECT @@gtid_binlog_pos; SHOW MASTER STATUS; XA RECOVER')
    const before = await traces()
    const watched = await watch(cluster.target())
    const { moment } = await watched.untilSeen('an idle primary', (seen) =>
      seen.moment.observations.some(({ nodeId, metrics }) => nodeId === '1' && metrics?.['mariadb.queries'] === 0),
    )
    expect(moment.observations.find(({ nodeId }) => nodeId === '1')).toMatchObject({
      clientAddress: cluster.endpoint(1),
      metrics: { 'mariadb.rows-changed': 0, 'mariadb.binlog-rate': 0 },
    })
    expect(await traces()).toBe(before)
  })

  test('a primary that only the console cannot reach is no outage', async () => {
    const relay = await relayTo(cluster.port(1))
    const watched = await watch({ ...cluster.target(), endpoints: [`127.0.0.1:${relay.port}`] })
    await watched.untilSaid(/2 standbys are following/)
    const sinceMs = Date.now()
    relay.isCut = true
    await watched.untilFiring('not-observed')
    expect([
      (await watched.see()).derivation.writes,
      await cluster.takesWrite(1),
      await watched.firedSince(sinceMs),
    ]).toEqual(['unknown', true, ['not-observed']])
  })

  test('a host that is blocked', async () => {
    const { port } = await relayTo(cluster.port(3))
    const target = { ...cluster.target(), endpoints: [`127.0.0.1:${port}`] }
    await cluster.sql(3, 'SET GLOBAL max_connect_errors = 3')
    // Each probe breaks one handshake, and the sign-in after it clears the count.
    for (let probes = 0; probes < 5; probes += 1) expect(await refusalOf(target)).toBe('')
    const knock = () =>
      new Promise<boolean>((resolve) => {
        const socket = connect(port, '127.0.0.1').once('data', (part) => {
          socket.end()
          resolve(part.includes('blocked'))
        })
      })
    for (let knocks = 0; knocks < 50 && !(await knock());) knocks += 1
    expect(await refusalOf(target)).toMatch(/has blocked this host.*FLUSH HOSTS/)
    await cluster.sql(3, 'FLUSH LOCAL HOSTS')
    expect(await refusalOf(target)).toBe('')
  })

  test('a replica that is cut off says that it is 0 s behind', async () => {
    const watched = await watch(cluster.target())
    await watched.untilSaid(/2 standbys are following/)
    const relay = await relayTo(cluster.port(1))
    await cluster.sql(3, `STOP SLAVE; CHANGE MASTER TO MASTER_PORT = ${relay.port}; START SLAVE`)
    await cluster.untilStatus(3, 'Slave_running', 'ON')
    await cluster.sql(1, 'INSERT INTO shop.orders VALUES ()')
    await settled()
    relay.isCut = true
    await cluster.sql(
      1,
      'INSERT INTO shop.orders VALUES (); SET gtid_domain_id = 4; INSERT INTO shop.orders VALUES (); INSERT INTO shop.orders VALUES ()',
    )
    await watched.untilSeen('3 entries and no time', ({ derivation }) =>
      derivation.lag.some(({ nodeId, entries, seconds }) => nodeId === '3' && entries === 3n && isUnknown(seconds)),
    )
    await cluster.sql(3, 'STOP SLAVE')
    await cluster.follow(3, 1)
    await watched.untilWell()
  })

  test('threads that stop, a second primary, and a primary that is read-only', async () => {
    const watched = await watch(cluster.target())
    await watched.untilWell()
    await cluster.sql(3, 'SET sql_log_bin = 0; INSERT INTO shop.orders VALUES (4711)')
    await cluster.sql(1, 'INSERT INTO shop.orders VALUES (4711)')
    expect((await watched.untilSaid(/The SQL thread on \S+ has stopped: .*Duplicate entry/)).sentence).not.toContain(
      "'4711'",
    )
    await watched.untilFiring('mariadb.sql-stopped')
    await cluster.sql(
      3,
      'SET sql_log_bin = 0; DELETE FROM shop.orders WHERE id = 4711; START SLAVE; STOP SLAVE IO_THREAD',
    )
    await watched.untilFiring('mariadb.io-stopped')
    await cluster.sql(3, 'STOP SLAVE; RESET SLAVE ALL; SET GLOBAL read_only = 0')
    await watched.untilFiring('two-primaries')
    for (const n of [1, 3]) await cluster.sql(n, 'SET GLOBAL read_only = 1')
    await watched.untilSaid(/^Writes have stopped.*read_only is on/)
    await cluster.sql(1, 'SET GLOBAL read_only = 0')
    await cluster.follow(3, 1)
    await watched.untilWell()
  })
})

test.skipIf(!hasMariadb())('one look at a ring needs only SLAVE MONITOR, from either side', async () => {
  const cluster = await MariadbCluster.start()
  onTestFinished(() => cluster.close())
  await cluster.sql(
    1,
    `SET GLOBAL rpl_semi_sync_master_enabled = 0; REVOKE REPLICATION MASTER ADMIN ON *.* FROM ${MONITOR.user}`,
  )
  await cluster.sql(3, 'STOP SLAVE')
  await cluster.untilStatus(1, 'Slaves_connected', '1')
  await cluster.catchUp(2, 1)
  await cluster.follow(1, 2)
  for (const n of [1, 2])
    await cluster.sql(n, `SET GLOBAL read_only = 0; SET gtid_domain_id = ${n}; INSERT INTO shop.orders VALUES (${n})`)
  const said = async (n: number) => (({ code, stdout }) => [code, stdout])(await observe(cluster, cluster.endpoint(n)))
  for (const n of [1, 2])
    expect(await said(n)).toEqual([0, expect.stringContaining('accept writes and replicate from each other')])
  await cluster.sql(2, 'STOP SLAVE')
  for (const n of [1, 2]) expect((await said(n))[1]).toContain('Split brain')
  await cluster.sql(2, 'START SLAVE')
  await cluster.servers.kill('m2')
  await cluster.untilStatus(1, 'Slave_running', 'OFF')
  expect((await said(1))[1]).toMatch(/(Writes go on|Idle)\./)
})

describe.skipIf(!hasGalera())('Galera, whose members announce no address', () => {
  let cluster: GaleraCluster
  const watchAll = () => watch({ ...cluster.target(), endpoints: NUMBERS.map((n) => cluster.endpoint(n)) })
  beforeAll(async () => {
    cluster = await GaleraCluster.start(false)
  })
  afterAll(() => cluster.close())

  test('one address tells how many are missing', async () => {
    const { stdout } = await observe(cluster, cluster.endpoint(1))
    expect(stdout).toMatch(/with Galera.*No address is known for 2 of the members/s)
  })

  test('the canary is confirmed, and refused by a node that rejects queries', async () => {
    await cluster.sql(2, CANARY_SETUP)
    const canary = await canaryAt(cluster, 2)
    await cluster.sql(2, 'SET GLOBAL wsrep_reject_queries = ALL')
    const refusal = await canary.write()
    await cluster.sql(2, 'SET GLOBAL wsrep_reject_queries = NONE')
    expect([refusal, await canary.write()]).toEqual([expect.stringContaining('WSREP has not yet prepared node'), null])
  })

  test('a member that applies nothing fills its receive queue, and flow control pauses all', async () => {
    const watched = await watchAll()
    await cluster.setOption(3, 'gcs.fc_limit=2')
    await cluster.hold(3, 'SET wsrep_on = 0; LOCK TABLES shop.orders WRITE')
    const writes = cluster.sql(1, 'INSERT INTO shop.orders VALUES ();'.repeat(40))
    await watched.untilSeen(
      'flow control',
      ({ derivation: { lag, issues } }) =>
        issues.some(({ code }) => code === 'mariadb.flow-control-stall') &&
        lag.some(
          ({ name, entries, flow }) =>
            name === 'g3' && !isUnknown(entries) && entries > 1n && flow === 'Synced, flow control',
        ),
    )
    await cluster.release(3)
    await writes
    await watched.untilWell()
  })

  test('a member hangs, is cut off, and is made a cluster of its own; then the others lose their majority', async () => {
    const watched = await watchAll()
    await watched.untilWell()
    cluster.servers.pause('m3')
    await watched.untilSaid(/^Writes may be (blocked|rejected)|g3 (is|has been) unreachable/)
    await cluster.untilStatus(1, 'wsrep_cluster_size', '2')
    cluster.servers.resume('m3')
    await cluster.untilStatus(1, 'wsrep_cluster_size', '3')
    await watched.untilWell()

    await cluster.setOption(3, 'gmcast.isolate=1')
    await watched.untilFiring('mariadb.non-primary')
    expect(await cluster.status(3, 'wsrep_cluster_conf_id')).toBe('18446744073709551615')
    await watched.untilSaid(
      /^Writes go on\. Any member of view \d accepts writes\. g3 is not in that view; losing one more stops writes\.$/,
    )
    await cluster.setOption(3, 'pc.bootstrap=YES')
    await watched.untilSaid(/g1, g2 and g3 are accepting writes in separate views/)

    for (const name of ['m3', 'm2']) await cluster.servers.kill(name)
    await watched.untilSaid(
      /^Writes have stopped.*No responding member is in contact with a majority of the last membership view\./,
    )
    await watched.untilFiring('quorum-lost')
    await cluster.setOption(1, 'pc.bootstrap=YES')
    expect((await watched.untilSaid(/^Writes go on\./)).derivation.margin).toMatchObject({
      voters: 3,
      needed: 1,
      canLose: 0,
    })
  })
})

test.skipIf(!hasGalera())(
  'an asynchronous replica of a Galera node is a cluster with that node as its primary',
  async () => {
    const cluster = await GaleraCluster.withReplica()
    onTestFinished(() => cluster.close())
    const said = async (n: number) =>
      (({ code, stdout, stderr }) => [code, stdout + stderr])(await observe(cluster, cluster.endpoint(n)))
    expect(await said(2)).toEqual([
      0,
      expect.stringMatching(/(Writes go on|Idle)\..*1 replica is following.*is also a node of a Galera cluster/s),
    ])
    expect(await said(1)).toEqual([
      0,
      expect.stringMatching(/(Writes go on|Idle)\..*g1 also replicates to asynchronous replicas/s),
    ])
    await cluster.sql(1, 'SET GLOBAL wsrep_reject_queries = ALL')
    expect(await said(2)).toEqual([4, expect.stringContaining('wsrep_reject_queries is ALL')])
    await cluster.sql(1, 'SET GLOBAL wsrep_reject_queries = NONE; SET GLOBAL wsrep_on = OFF')
    expect((await said(1))[1]).toContain('has wsrep_on=OFF')
  },
)
