/** What goes wrong with a real PostgreSQL, and on the way to it. */
import { readFileSync } from 'node:fs'
import path from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Target } from '#contract/engines'
import { present } from '#core/base'
import { isUnknown } from '#core/observation'
import { engineOf, runConnectionTest } from '#console/engines'
import { openCanary } from '#console/engines/drivers/postgres'
import { formatInEnglish } from '#console/engines/messages'
import { CANARY, CREATE_CANARY, MONITOR, PostgresCluster, program } from '../../integration/engines/support/postgres'
import { installed } from '../../integration/engines/support/servers'
import { watch, type Seen, type Watched } from '../../integration/engines/support/watched'
import { makeCertificates } from '../../integration/support/etcd-cluster'
import { run } from '../../integration/support/quorate'

const WRITE = `insert into notes select repeat('x', 100) from generate_series(1, 1000)`
const issuesIn = ({ derivation }: Seen): string[] => derivation.issues.map(({ sentence }) => formatInEnglish(sentence))
const untilIssue = (watched: Watched, text: RegExp) =>
  watched.untilSeen(`the issue ${text.source}`, (seen) => issuesIn(seen).some((each) => text.test(each)))

async function started(options?: Parameters<typeof PostgresCluster.start>[0]): Promise<PostgresCluster> {
  const cluster = await PostgresCluster.start(options)
  onTestFinished(() => cluster.close())
  return cluster
}

async function refusal(target: Target): Promise<string> {
  const probed = await runConnectionTest(present(engineOf(target), 'it is in the table'), target, Date.now, null)
  const failure = probed.ok ? probed.value.failure : probed.error
  return failure === null ? 'none' : `${failure.code}: ${failure.message} ${failure.hint ?? ''}`
}

const story = test.skipIf(!installed('postgresql openssl', program('postgres'), 'openssl'))

story(
  'standbys without names or slots are told apart, and a server is one member under two addresses and after a restart',
  async () => {
    const cluster = await started({ isPlain: true })
    const watched = await watch({
      ...cluster.target(),
      endpoints: [...cluster.target().endpoints, `127.0.0.2:${cluster.port('p1')}`],
    })
    const { moment } = await watched.untilSaid(
      /2 standbys are following; can lose 2\. Quorate sees no automatic failover\.$/,
    )
    await cluster.sql('p2', 'select pg_wal_replay_pause()')
    await cluster.sql('p1', WRITE)
    const { derivation } = await watched.untilSeen(
      'one standby behind',
      ({ derivation: { lag } }) =>
        lag.some(({ bytes }) => bytes === 0n) && lag.some(({ bytes }) => !isUnknown(bytes) && bytes > 100_000n),
    )
    expect(derivation.lag.find(({ bytes }) => bytes !== 0n)?.name).toContain(`:${cluster.port('p2')}`)
    await untilIssue(watched, /has paused WAL replay/)

    await cluster.servers.kill('p2')
    await watched.untilSaid(/refus/)
    cluster.servers.restart('p2')
    await cluster.untilTrue('p2', 'true')
    await cluster.set('p3', { primary_conninfo: cluster.conninfo('p2') })
    const cascaded = await watched.untilSeen(
      'p3 behind p2',
      ({ derivation: { lag, state } }) =>
        state === 'quorate' && lag.length === 2 && new Set(lag.map(({ by }) => by)).size === 2,
    )
    expect(cascaded.moment.expected).toEqual(moment.expected)
  },
)

story('synchronous standbys hang, are cut off, and leave their slots behind', async () => {
  const cluster = await started()
  const { stdout, code } = await run(
    'observe',
    `postgres://${cluster.endpoint('p2')},${cluster.endpoint('p3')}`,
    '--user',
    MONITOR.user,
    '--password-file',
    cluster.servers.file('password', MONITOR.password),
    '--timeout',
    '20000',
  )
  expect([code, stdout]).toEqual([
    0,
    expect.stringMatching(/TIMELINE.*p3 .* standby +p1 +1 +0\/[0-9A-F]+ .*each commit waits for this standby.*Slots/s),
  ])
  const watched = await watch(cluster.target())
  await watched.untilSaid(/2 standbys are following/)

  cluster.servers.pause('p2')
  const committed = cluster.sql('p1', WRITE)
  await watched.untilSaid(
    /^Writes have stopped.*Every commit on p1 needs confirmation from 1 standby, with 0 currently available/,
  )
  await cluster.set('p1', { wal_sender_timeout: '2s' })
  await committed
  await cluster.set('p1', { wal_sender_timeout: '0' })
  await watched.untilSaid(/^Writes go on.*p2 .*losing one more stops writes/)
  await untilIssue(watched, /^The slot p2 is inactive and retains \S+ KiB of WAL on p1/)

  await cluster.set('p3', { primary_conninfo: 'host=127.0.0.1 port=1' })
  await watched.untilSaid(/^Writes have stopped.*0 currently available/)
  await watched.untilSeen('p3 cut off', ({ derivation }) =>
    derivation.issues.some((issue) => issue.code === 'standby-astray'),
  )
  await cluster.set('p1', { synchronous_commit: 'local', max_slot_wal_keep_size: '1MB' })
  await untilIssue(watched, /commits do not wait: synchronous_commit is local/)
  await cluster.sql('p1', ...Array.from({ length: 4 }, () => [WRITE, 'select pg_switch_wal()']).flat())
  await untilIssue(watched, /^The slot p2 .* will soon remove\./)
  await cluster.sql('p1', 'checkpoint')
  await untilIssue(watched, /deleted WAL that the consumer of the slot p2 still needs/)

  await cluster.set('p1', { archive_mode: 'on', archive_command: 'false' })
  await cluster.servers.kill('p1')
  cluster.servers.restart('p1')
  await cluster.untilTrue('p1', 'true')
  await cluster.sql('p1', WRITE, 'select pg_switch_wal()')
  await untilIssue(watched, /^p1 is failing to archive 0000/)
})

story('after a promotion the old primary goes on writing, and then cannot follow', async () => {
  const cluster = await started()
  const watched = await watch(cluster.target())
  await watched.untilSaid(/2 standbys are following/)
  await cluster.sql('p2', 'select pg_promote()')
  await cluster.sql('p1', WRITE)
  await watched.untilSaid(/p1 remains the primary, and p2 is a diverging copy/)
  const { client, clusterId } = watched
  const request = { clusterId, verb: 'confirm-primary', input: { member: 'p2' }, waive: [] }
  const planned = await client.call('operations.plan', request)
  const id = planned.ok && 'plan' in planned.value ? planned.value.plan.id : ''
  expect(await client.call('operations.apply', { id })).toHaveProperty('value.run')
  await watched.untilSaid(
    /p1 and p2 are each accepting writes as primary\. p1 is still in timeline 1, which has been superseded by timeline 2/,
  )
  await untilIssue(watched, /^Commits on p2 are not waiting for any standby.*p1: FIRST 1 \(p2, p3\)/)
  await untilIssue(watched, /^p3 was left behind in timeline 1/)

  // This is also what pg_rewind leaves if the new primary has made no checkpoint yet.
  await cluster.set('p1', { primary_conninfo: cluster.conninfo('p2') })
  await cluster.servers.kill('p1')
  cluster.servers.file('p1/standby.signal', '')
  cluster.servers.restart('p1')
  await untilIssue(watched, /^p1 was left behind in timeline 1; p2 is writing in timeline 2/)
  // p2 can list the WAL sender a poll before it is matched to its member.
  const seen = await watched.untilSeen(
    'p1 at the door of p2',
    ({ derivation }) => derivation.lag.find(({ name }) => name === 'p1')?.flow === 'startup',
  )
  expect(seen.derivation.lag.map(({ bytes }) => isUnknown(bytes))).toEqual([true, true])
})

story('whatever keeps Quorate out is said, with what to do', async () => {
  const cluster = await started()
  const target = cluster.target('p1')
  const as = (user: string): Target => ({ ...target, auth: { user, password: MONITOR.password } })
  const tls = (more: Partial<NonNullable<Target['tls']>>): Target => ({
    ...target,
    tls: { ca: null, certificate: null, key: null, serverName: null, ...more },
  })
  const untilRefusal = (tried: Target, text: RegExp) =>
    expect.poll(() => refusal(tried), { timeout: 60_000, interval: 200 }).toMatch(text)
  onTestFinished(() => {
    vi.unstubAllEnvs()
  })
  const pgpass = cluster.servers.file('pgpass', `*:*:*:*:${MONITOR.password}`)
  for (const [name, value] of Object.entries({
    PGPASSWORD: MONITOR.password,
    PGPASSFILE: pgpass,
    PGDATABASE: 'none',
    PGSSLMODE: 'require',
    PGOPTIONS: '-c none',
    PGREPLICATION: 'true',
    PGSSLNEGOTIATION: 'direct',
  }))
    vi.stubEnv(name, value)

  await untilRefusal(target, /^none$/)
  await untilRefusal(
    { ...target, auth: { user: MONITOR.user, password: '' } },
    /^auth-failed: .* requires a user and a password/,
  )
  await untilRefusal(
    { ...target, auth: { user: MONITOR.user, password: 'wrong' } },
    /^auth-failed: .* rejected the user name or password/,
  )
  await untilRefusal({ ...target, options: { database: 'shop' } }, /has no database shop/)
  await cluster.sql(
    'p1',
    `create role "App" login password '${MONITOR.password}'`,
    'create database shop',
    'revoke connect on database shop from public',
  )
  await untilRefusal(as('App'), /^no-rights: .*GRANT pg_monitor TO "App";$/)
  await untilRefusal(
    { ...target, options: { database: 'shop' } },
    /^no-rights: .*GRANT CONNECT ON DATABASE shop TO quorate;$/,
  )
  await untilRefusal(tls({ verify: 'none' }), /^tls-failed: .* does not use TLS/)

  const files = makeCertificates(path.join(cluster.servers.directory, 'pki'))
  const own = (name: string, file: string): string => cluster.servers.file(name, readFileSync(file, 'utf8'))
  cluster.servers.file(
    'p1/pg_hba.conf',
    'local all all trust\nhost all "App" 127.0.0.0/8 password\nhostssl all all 127.0.0.0/8 password\n',
  )
  await cluster.set('p1', {
    ssl_cert_file: own('server.pem', files.serverCertificate),
    ssl_key_file: own('server.key', files.serverKey),
    ssl: 'on',
  })
  await untilRefusal({ ...target, options: { sslmode: 'disable' } }, /^tls-failed: .* expects TLS.*sslmode=verify-full/)
  await untilRefusal(target, /requests the password in clear text/)
  await untilRefusal({ ...target, options: { cleartext: 'allow' } }, /^none$/)
  await untilRefusal(as('App'), /requests the password in clear text/)
  await untilRefusal(tls({ verify: 'none' }), /requests the password in clear text/)
  await untilRefusal({ ...tls({ verify: 'none' }), options: { cleartext: 'allow' } }, /^none$/)
  await untilRefusal(tls({ ca: files.ca }), /^none$/)
  await untilRefusal(tls({}), /^certificate-rejected/)
  await untilRefusal(tls({ ca: 'system', verify: 'none' }), /^certificate-rejected/)
  await untilRefusal(tls({ ca: files.ca, serverName: 'other.test' }), /was issued for another name/)
  await untilRefusal(tls({ ca: files.ca, serverName: 'other.test', verify: 'ca' }), /^none$/)
})

story(
  "the canary's write is confirmed, refused or blocked, and a missing grant or a standby is none of these",
  async () => {
    const cluster = await started({ standbys: 1 })
    await cluster.sql('p1', ...CREATE_CANARY)
    async function opened(name: 'p1' | 'p2') {
      const connection = await openCanary(
        { endpoint: cluster.endpoint(name) },
        { tls: null, tunnel: null, auth: CANARY },
      )
      onTestFinished(() => {
        connection.close()
      })
      return connection
    }
    const canary = await opened('p1')
    expect([
      await canary.write(),
      await canary.write(),
      await cluster.sql('p1', 'select count(*) from quorate_canary'),
    ]).toEqual([null, null, '1'])
    await cluster.untilTrue('p2', 'count(*) = 1 from quorate_canary')
    await expect((await opened('p2')).write()).rejects.toThrow('is a standby')

    await cluster.sql('p1', `alter role ${CANARY.user} set default_transaction_read_only = on`)
    const readOnly = await opened('p1')
    expect(await readOnly.write()).toMatch(/read-only transaction/)
    await cluster.sql('p1', `alter role ${CANARY.user} reset all`)
    expect(await readOnly.write()).toBeNull()

    cluster.servers.pause('p2')
    const blocked = canary.write()
    await cluster.untilTrue(
      'p1',
      `count(*) = 1 from pg_stat_activity where wait_event = 'SyncRep' and usename = '${CANARY.user}'`,
    )
    cluster.servers.resume('p2')
    expect(await blocked).toBeNull()

    await cluster.sql('p1', `revoke update on quorate_canary from ${CANARY.user}`)
    await expect(canary.write()).rejects.toThrow('permission denied')
  },
)

story('a look at the one address that was given, while that server is down, claims no outage', async () => {
  const cluster = await started()
  await cluster.servers.kill('p1')
  const { stdout, stderr } = await run(
    'observe',
    `postgres://${cluster.endpoint('p1')}`,
    '--user',
    MONITOR.user,
    '--password-file',
    cluster.servers.file('password', MONITOR.password),
  )
  expect(stdout + stderr).toMatch(/specify the address of another member/i)
  expect(stdout + stderr).not.toMatch(/Writes have stopped|Quorum lost/)
})
