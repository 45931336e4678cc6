/** What monitoring brings across the network, as a proxy in front of a real server records it. */
import { spawnSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { connect, createServer, type AddressInfo } from 'node:net'
import pg from 'pg'
import { expect, onTestFinished, test } from 'vitest'
import type { Target } from '#contract/engines'
import { redactCommand } from '#core/base'
import { SECRET_SETTING } from '#console/engines/drivers/etcd/readiness'
import { SECRET_OPTION } from '#console/engines/drivers/mysql-family/readiness/read'
import { settingWithheld } from '#console/engines/drivers/postgres/withheld'
import { SECRET_DIRECTIVE } from '#console/engines/drivers/redis/readiness/passwords'
import { withheld, withholdingOnHost, withoutChecksum } from '#console/engines/readiness/withheld'
import { runHere } from '../support/command-here'
import { value } from '../support/console'
import { hasMariadb, MariadbCluster } from './support/mariadb'
import { hasMysql, MysqlCluster } from './support/mysql'
import { PostgresCluster, program } from './support/postgres'
import { freeNames, monitorOf, redisInstalled, RedisServers, targetAt } from './support/redis-servers'
import { installed } from './support/servers'
import { watch } from './support/watched'

const SECRET = 'planted'

/** Watches the first address of `target` through the proxy. */
async function watchWire(target: Target) {
  const received: Buffer[][] = []
  const port = Number(target.endpoints[0]?.split(':')[1])
  const proxy = createServer((near) => {
    const far = connect(port, '127.0.0.1')
    const chunks: Buffer[] = []
    received.push(chunks)
    far.on('data', (chunk: Buffer) => chunks.push(chunk))
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const)
      from.on('error', () => to.destroy()).pipe(to)
  })
  onTestFinished(() => void proxy.close())
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  const { client, clusterId, untilSeen } = await watch({
    ...target,
    endpoints: [`127.0.0.1:${(proxy.address() as AddressInfo).port}`],
  })
  const { moment } = await untilSeen('a response', (seen) => seen.moment.observations[0]?.reachability === 'ok')
  const nodeId = moment.observations[0]?.nodeId ?? ''
  const check = async () => value(await client.call('readiness.get', { clusterId, isFresh: true }))
  return {
    client,
    nodeId,
    check,
    statements: async () =>
      value(await client.call('sessions.read', { clusterId, nodeId })).sessions.map(({ statement }) => statement),
    parameters: async () => {
      await check()
      const { rows } = value(await client.call('readiness.parameters', { clusterId }))
      return Object.fromEntries(
        rows.map(({ name, values }) => [name, values.find((each) => each?.saved) ?? values.find(Boolean)]),
      )
    },
    /** `readable` proves that the replies were not encrypted. */
    expectNoSecret(readable: string, ...others: readonly string[]) {
      const wire = Buffer.concat(received.flat()).toString('latin1')
      expect(wire).toContain(readable)
      expect(wire.match(new RegExp(`.{0,60}(${[SECRET, ...others].join('|')})`, 'g'))).toBeNull()
    },
  }
}

test.skipIf(!installed('postgresql', program('postgres')))('PostgreSQL keeps its secrets', async () => {
  const cluster = await PostgresCluster.start({ standbys: 0 })
  onTestFinished(() => cluster.close())
  const session = new pg.Client({ host: '127.0.0.1', port: Number(cluster.port('p1')), user: 'postgres' })
  await session.on('error', () => undefined).connect()
  await cluster.sql(
    'p1',
    'grant select on pg_file_settings to quorate; grant execute on function pg_show_all_file_settings() to quorate',
    `alter database postgres set app.jwt = '${SECRET}'`,
    `copy (values ('app.signing = ${SECRET}')) to program 'cat >> postgresql.conf'`,
  )
  await cluster.set('p1', {
    primary_conninfo: `host=db1 password=''${SECRET} ${SECRET}'' sslpassword=${SECRET} application_name=p1`,
    archive_command: `curl -u backup:${SECRET} -T %p https://store/${SECRET}`,
    restore_command: `PGPASSWORD=${SECRET} pgbackrest --stanza=main archive-get %f "%p"`,
    archive_cleanup_command: 'pg_archivecleanup /archive %r',
    ssl_passphrase_command: `/bin/${SECRET}`,
  })
  await session.query(`create role app password '${SECRET}'`)

  const watched = await watchWire(cluster.target())
  const parameters = await watched.parameters()
  expect(parameters).toMatchObject({
    primary_conninfo: { value: 'host=db1 password=? sslpassword=? application_name=p1' },
    restore_command: { value: 'PGPASSWORD=? pgbackrest --stanza=main archive-get %f "%p"' },
    archive_cleanup_command: { value: 'pg_archivecleanup /archive %r' },
    ssl_passphrase_command: { value: '?' },
    'app.signing': { value: '?' },
  })
  expect(Object.entries(parameters).filter(([, each]) => each?.saved !== undefined)).toEqual([])
  expect(await watched.statements()).toContain('create role app password ?')
  watched.expectNoSecret('app.jwt=')

  const sent = async (name: string, setting: string): Promise<string> =>
    (
      await session.query(
        `select ${settingWithheld('given')} as sent from (select $1::text as name, $2::text as given) s`,
        [name, setting],
      )
    ).rows[0].sent
  for (const command of [
    'test ! -f /archive/%f && cp %p /archive/%f',
    'gzip < %p > /archive/%f.gz; sync',
    `curl -u backup:${SECRET} -T %p https://u:${SECRET}@store/${SECRET}`,
    `envdir /etc/wal-g wal-g wal-push %p`,
    `/opt/push --key=${SECRET} -p${SECRET} --host db1 '${SECRET} ; ${SECRET}' ${SECRET}`,
    `echo ${SECRET} | sshpass -p ${SECRET} scp %p db1:/${SECRET}`,
  ]) {
    const shown = withoutChecksum(await sent('archive_command', command))
    expect.soft(shown).not.toContain(SECRET)
    expect.soft(redactCommand(shown)).toBe(redactCommand(command))
  }
  const uris = await Promise.all(
    [1, 2].map((n) => sent('primary_conninfo', `postgres://u:${SECRET}${n}@h/?port=1&password=${SECRET}`)),
  )
  expect(uris.map(withoutChecksum)).toEqual(Array(2).fill('postgres://u:*@h/?port=1&password=?'))
  expect(uris[0], 'the checksums tell them apart').not.toBe(uris[1])
})

test.skipIf(!redisInstalled())('Redis keeps its passwords, which are checked on its host', async () => {
  const servers = new RedisServers()
  onTestFinished(() => servers.close())
  const [name = ''] = await freeNames(1)
  const monitor = `${monitorOf('Server')} +config|get +acl|list`
  servers.launch(name, 'redis-server', [monitor, `masterauth "${SECRET} \\"1"`, `tls-key-file-pass ${SECRET}`])
  await servers.untilAll([name], /PONG/, 'ping')

  const watched = await watchWire(targetAt(name))
  const names = (await servers.cli(name, 'config', 'get', '*')).split('\n').filter((_, at) => at % 2 === 0)
  const parameters = await watched.parameters()
  expect(names.filter((each) => !(each in parameters) && !/slave|ziplist|primary|^$/.test(each)).sort()).toEqual([
    'masterauth',
    'requirepass',
    'tls-client-key-file-pass',
    'tls-key-file-pass',
  ])

  const codes = async () =>
    (await watched.check()).findings.map(({ code }) => code).filter((code) => /auth|pass/.test(code))
  const { dataDirectory } = value(await watched.client.call('system.status', {}))
  const service = ['cluster', 'service', 'Watched', watched.nodeId, '--host', 'local://', '--data', dataDirectory]
  expect(await runHere(...service)).toMatchObject({ code: 0 })
  expect(await codes()).toEqual(['wrong-masterauth'])
  await servers.cli(name, 'config', 'set', 'requirepass', `${SECRET} "1`)
  expect(await codes()).toEqual(['unsaved.requirepass'])
  watched.expectNoSecret('maxmemory-policy', 'admin-sesame')
})

test.skipIf(!hasMariadb())('MariaDB keeps its secrets', async () => {
  const cluster = await MariadbCluster.start(() => [`--report-password=${SECRET}`])
  onTestFinished(() => cluster.close())
  for (const n of [2, 3]) await cluster.shutDown(n)
  await cluster.sql(1, 'SET GLOBAL rpl_semi_sync_master_enabled = 0; GRANT PROCESS, SELECT ON *.* TO quorate')
  const stored = await cluster.sql(1, `SELECT SUBSTR(PASSWORD('writes'), 2)`)
  await cluster.hold(1, `SELECT SLEEP(60), PASSWORD('${SECRET}')`)

  const watched = await watchWire(cluster.target())
  expect(await watched.parameters()).toMatchObject({
    report_password: { value: '?' },
    'user.app@%': { value: 'mysql_native_password' },
  })
  expect(await watched.statements()).toContain('SELECT SLEEP(?), PASSWORD(?')
  watched.expectNoSecret('innodb_adaptive_flushing', stored.trim())
})

test.skipIf(!hasMysql())('MySQL keeps its secrets', async () => {
  const cluster = await MysqlCluster.start({ options: [`report-password=${SECRET}`] })
  const [name] = cluster.names
  await cluster.sql(name, 'GRANT PROCESS, SELECT ON *.* TO quorate', 'SET PERSIST_ONLY wait_timeout = 77')
  await cluster.sql(name, `SET GLOBAL tls_version = ''`, 'ALTER INSTANCE RELOAD TLS NO ROLLBACK ON ERROR')

  const watched = await watchWire(cluster.target())
  expect(await watched.parameters()).toMatchObject({
    report_password: { value: '?' },
    'user.app@%': { value: expect.stringMatching(/^caching_sha2_password/) },
    wait_timeout: { saved: '77' },
  })
  expect(await watched.statements()).not.toEqual([])
  watched.expectNoSecret('innodb_adaptive_flushing', String.raw`\$A\$0`)
})

test.each([
  [SECRET_OPTION, ['/my.cnf\tpassword = ', '/my.cnf\twsrep_sst_auth=', '--report-password='], '/my.cnf\tsecure_auth=1'],
  [SECRET_SETTING, ['ETCD_ROOT_PASSWORD=', 'discovery-password: '], 'ETCD_KEY_FILE=/a.key'],
  [SECRET_DIRECTIVE, ['requirepass ', ' user app ', 'rename-command CONFIG '], 'masterauth ""'],
])('a host keeps the secrets of its files: %#', (lead, names, harmless) => {
  const input = [...names.map((name) => `${name}'${SECRET} 1'`), harmless].join('\n')
  const run = spawnSync('sh', ['-c', withholdingOnHost('cat; exit 3', lead)], { input, encoding: 'utf8' })
  const lines = [...names.map((name) => name + withheld(hash('sha256', `${SECRET} 1`))), harmless, '']
  expect(run).toMatchObject({ status: 3, stdout: lines.join('\n') })
})
