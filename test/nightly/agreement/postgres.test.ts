import pg from 'pg'
import type { Target } from '#contract/engines'
import { MONITOR, PostgresCluster, program, type Name } from '../../integration/engines/support/postgres'
import { installed, PATIENCE_MS } from '../../integration/engines/support/servers'
import { until } from '../../integration/support/until'
import { AFTER_A_FAILOVER } from './incident'
import { agreement, type Outcome, type Situation } from './table'

const BLOCKED_AFTER_MS = 2_000
const APP = { user: 'app', password: 'of-the-app' }
const WRITERS = [
  { ...APP, database: 'postgres' },
  { ...APP, database: 'shop' },
  { user: 'postgres', database: 'shop' },
]
const READ_ONLY = 'default_transaction_read_only'
const WRITE_2_MB = `insert into notes select repeat('x', 1000) from generate_series(1, 2000)`

interface Cluster {
  readonly db: PostgresCluster
  primary: Name
  /** Sessions that a row holds open. */
  readonly held: pg.Client[]
  target(): Target
  close(): Promise<void>
}

const clientOf = ({ db, primary }: Cluster, login: pg.ClientConfig): pg.Client =>
  new pg.Client({
    host: '127.0.0.1',
    port: Number(db.port(primary)),
    connectionTimeoutMillis: BLOCKED_AFTER_MS,
    query_timeout: BLOCKED_AFTER_MS,
    ...login,
  }).on('error', () => undefined)

async function hold(cluster: Cluster): Promise<boolean> {
  const client = clientOf(cluster, { ...APP, database: 'shop' })
  cluster.held.push(client)
  return client.connect().then(
    () => true,
    () => false,
  )
}

const release = (cluster: Cluster): Promise<unknown> =>
  Promise.all(cluster.held.splice(0).map((client) => client.end()))

async function start(layout: Parameters<typeof PostgresCluster.start>[0], isPooled = false): Promise<Cluster> {
  const db = await PostgresCluster.start(layout)
  const grant = `grant insert on notes to ${APP.user}`
  await db.sql(
    'p1',
    `create role ${APP.user} login password '${APP.password}'`,
    grant,
    'create database shop',
    String.raw`\connect shop`,
    'create table notes (text text)',
    grant,
  )
  const endpoints = db.target().endpoints.with(0, isPooled ? await db.startPooler() : db.endpoint('p1'))
  const cluster: Cluster = {
    db,
    primary: 'p1',
    held: [],
    target: () => ({ ...db.target(), endpoints }),
    close: () => release(cluster).then(() => db.close()),
  }
  return cluster
}

/** New sessions of two roles write to two databases. */
async function tryWrite(cluster: Cluster): Promise<Outcome> {
  const errorOf = (login: (typeof WRITERS)[number]) => {
    const client = clientOf(cluster, login)
    return client
      .connect()
      .then(() => client.query(`insert into notes values ('x')`))
      .then(() => null, String)
      .finally(() => client.end())
  }
  const errors = await Promise.all(WRITERS.map(errorOf))
  // A login holds a reserved connection until it is refused, so the others and a probe can crowd out the superuser.
  for (const [at, login] of WRITERS.entries())
    if (errors[at]?.includes('too many clients')) errors[at] = await errorOf(login)
  const succeeded = errors.map((error) => error === null)
  return succeeded.every(Boolean) ? 'accepted' : succeeded.some(Boolean) ? 'partial' : 'refused'
}

const failOverTo =
  (successor: Name) =>
  async (cluster: Cluster, count: number): Promise<void> => {
    for (const name of (['p1', 'p2', 'p3'] as const).filter((each) => each !== successor).slice(0, count))
      await cluster.db.servers.kill(name)
    await cluster.db.sql(successor, 'select pg_promote()')
    cluster.primary = successor
  }

/** A row that runs one statement on the primary, and another to undo it. */
const altered = (statement: string, undo: string): Pick<Situation<Cluster>, 'arrange' | 'restore'> => ({
  arrange: ({ db }) => db.sql('p1', statement),
  restore: ({ db }) => db.sql('p1', `set ${READ_ONLY} = off`, undo),
})

const rejectMonitor = ({ db }: Cluster): Promise<unknown> => {
  db.servers.file(
    'p1/pg_hba.conf',
    `local all all trust\nhost all ${MONITOR.user} all reject\nhost all,replication all 127.0.0.0/8 trust\n`,
  )
  return db.sql('p1', 'select pg_reload_conf()')
}
const DISCONNECT_MONITOR = `select pg_terminate_backend(pid) from pg_stat_activity where usename = '${MONITOR.user}'`
const signalReceiver = async ({ db }: Cluster, name: Name, signal: NodeJS.Signals): Promise<unknown> =>
  process.kill(Number(await db.sql(name, 'select pid from pg_stat_wal_receiver')), signal)

const SYNCHRONOUS: readonly Situation<Cluster>[] = [
  {
    name: 'the server is read-only',
    writes: 'refused',
    says: /default_transaction_read_only is on \(configuration file\)/,
    alerts: ['postgres.read-only'],
    step: 'lift-read-only',
    arrange: ({ db }) => db.set('p1', { [READ_ONLY]: 'on' }),
    restore: ({ db }) => db.reset('p1', READ_ONLY),
  },
  {
    name: 'one of two databases is read-only',
    writes: 'partial',
    says: /DATABASE shop/,
    alerts: ['postgres.read-only-in-part'],
    step: 'lift-read-only',
    ...altered(`alter database shop set ${READ_ONLY} = on`, 'alter database shop reset all'),
  },
  {
    name: "the application's role is read-only",
    writes: 'partial',
    says: /ROLE app/,
    alerts: ['postgres.read-only-in-part'],
    step: 'lift-read-only',
    ...altered(`alter role app set ${READ_ONLY} = true`, 'alter role app reset all'),
  },
  {
    name: 'only the monitoring role is read-only',
    writes: 'accepted',
    canLose: 1,
    says: /hides the server-wide value on p1/,
    alerts: [],
    ...altered(
      `alter role ${MONITOR.user} set ${READ_ONLY} = on; commit; ${DISCONNECT_MONITOR}`,
      `alter role ${MONITOR.user} reset all`,
    ),
  },
  {
    name: 'the monitoring role gets no connection to the primary',
    writes: 'accepted',
    unknownBecause: 'the primary cannot be queried',
    alerts: ['not-observed'],
    step: 'not-observed',
    ...altered(
      `alter role ${MONITOR.user} connection limit 0; commit; ${DISCONNECT_MONITOR}`,
      `alter role ${MONITOR.user} connection limit -1`,
    ),
  },
  ...[`ROLE ${APP.user}`, 'DATABASE shop'].map((scope): Situation<Cluster> => ({
    name: `the CONNECTION LIMIT of the ${scope} is reached`,
    writes: 'partial',
    mayBeReader: scope.startsWith('ROLE'),
    says: new RegExp(String.raw`3 of 3 are in use \(CONNECTION LIMIT, ${scope}\)`),
    alerts: ['limit-reached'],
    async arrange(cluster) {
      for (let held = 0; held < 3; held++) await hold(cluster)
      await cluster.db.sql('p1', `alter ${scope} connection limit 3`)
    },
    restore: (cluster) => cluster.db.sql('p1', `alter ${scope} connection limit -1`).then(() => release(cluster)),
  })),
  {
    name: 'a working pool fills the CONNECTION LIMIT of its role',
    writes: 'accepted',
    alerts: [],
    async arrange(cluster) {
      await cluster.db.sql('p1', `create role pool login password '${APP.password}' connection limit 2`)
      const pool = [1, 2].map(() => clientOf(cluster, { ...APP, user: 'pool', database: 'shop' }))
      cluster.held.push(...pool)
      await Promise.all(pool.map((client) => client.connect()))
      // For longer than a full limit takes to fire.
      for (let count = 0; count < 60; count++) await pool[0]?.query('select pg_sleep(0.5)')
    },
    restore: release,
  },
  {
    name: 'max_connections is reached',
    writes: 'partial',
    says: /is refusing new clients.*app@127\.0\.0\.1: \d+/,
    alerts: ['postgres.connections-exhausted'],
    step: 'free-connections',
    needsHistoryBecause: 'a new monitoring connection is refused too',
    restore: release,
    arrange: (cluster) => until('the last connection', PATIENCE_MS, async () => !(await hold(cluster))),
  },
  {
    name: 'the synchronous standby freezes while nobody writes',
    writes: 'refused',
    says: /needs confirmation from 1 standby, with 0 currently available/,
    alerts: ['node-failed', 'quorum-lost'],
    step: 'reach-member',
    arrange: async ({ db }, watched) => {
      db.servers.pause('p2')
      await watched.untilSaid(/^Writes have stopped/)
    },
    restore: async ({ db }) => {
      db.servers.resume('p2')
    },
  },
  {
    name: 'remote_apply waits for a standby whose replay is paused',
    writes: 'refused',
    says: /0 currently available/,
    alerts: ['postgres.replay-paused (pending)', 'quorum-lost'],
    step: 'restore-members',
    arrange: ({ db }) =>
      Promise.all([db.set('p1', { synchronous_commit: 'remote_apply' }), db.sql('p2', 'select pg_wal_replay_pause()')]),
    restore: ({ db }) => db.sql('p2', 'select pg_wal_replay_resume()'),
  },
  {
    name: 'remote_apply waits for a delayed standby',
    writes: 'refused',
    says: /is connected but is not confirming/,
    alerts: ['postgres.commits-blocked'],
    arrange: ({ db }) =>
      Promise.all([
        db.set('p1', { synchronous_commit: 'remote_apply' }),
        db.set('p2', { recovery_min_apply_delay: '1h' }),
      ]),
    restore: ({ db }) =>
      Promise.all([db.reset('p1', 'synchronous_commit'), db.reset('p2', 'recovery_min_apply_delay')]),
  },
  {
    name: 'ANY 1 of two standbys, of which one freezes',
    writes: 'accepted',
    canLose: 0,
    alerts: ['node-failed'],
    step: 'reach-member',
    arrange: async ({ db }) => {
      await db.set('p1', { synchronous_standby_names: 'ANY 1 (p2, p3)' })
      db.servers.pause('p2')
    },
    restore: async ({ db }) => {
      db.servers.resume('p2')
    },
  },
  {
    name: 'two standbys that can confirm',
    writes: 'accepted',
    canLose: 1,
    alerts: [],
    arrange: async () => undefined,
    fail: failOverTo('p2'),
  },
  {
    name: 'no standby is left, and synchronous_commit is local',
    writes: 'accepted',
    canLose: 0,
    alerts: ['node-failed', 'postgres.slot-inactive (pending)', 'postgres.sync-unused'],
    arrange: async ({ db }) => {
      await db.set('p1', { synchronous_commit: 'local' })
      await Promise.all([db.servers.kill('p2'), db.servers.kill('p3')])
    },
  },
]

const ASYNCHRONOUS: readonly Situation<Cluster>[] = [
  {
    name: 'a standby has paused WAL replay',
    writes: 'accepted',
    canLose: 1,
    says: /p3 cannot take over/,
    alerts: ['postgres.replay-paused (pending)'],
    arrange: ({ db }) => db.sql('p3', 'select pg_wal_replay_pause()'),
    restore: ({ db }) => db.sql('p3', 'select pg_wal_replay_resume()'),
  },
  {
    name: "a standby's WAL receiver hangs",
    writes: 'accepted',
    canLose: 1,
    says: /p3 cannot take over/,
    alerts: ['cannot-take-over'],
    arrange: (cluster) => signalReceiver(cluster, 'p3', 'SIGSTOP'),
    restore: (cluster) => signalReceiver(cluster, 'p3', 'SIGCONT'),
  },
  {
    name: 'a WAL archiver and a base backup run',
    writes: 'accepted',
    canLose: 2,
    says: /automatic failover\. barman_receive_wal archives the log\.$/,
    alerts: [],
    arrange: async ({ db }) => {
      const source = (name: string): string[] => ['-d', `${db.conninfo('p1')} application_name=${name}`]
      db.servers.start('barman', [
        program('pg_receivewal'),
        ...source('barman_receive_wal'),
        '-D',
        db.servers.folder('wal'),
        '--synchronous',
      ])
      db.servers.start('backup', [
        program('pg_basebackup'),
        ...source('barman_streaming_backup'),
        '-D',
        'backup',
        '-c',
        'fast',
        '-r',
        '32k',
      ])
      await db.untilTrue('p1', 'count(*) = 5 from pg_stat_replication')
    },
    restore: ({ db }) => Promise.all([db.servers.kill('barman'), db.servers.kill('backup')]),
  },
  {
    name: 'a standby is delayed',
    writes: 'accepted',
    canLose: 1,
    says: /p3 cannot take over: .*recovery_min_apply_delay/,
    alerts: [],
    arrange: ({ db }) => db.set('p3', { recovery_min_apply_delay: '1h' }),
    fail: failOverTo('p2'),
  },
  {
    name: 'a standby cascades from the other',
    writes: 'accepted',
    canLose: 2,
    alerts: [],
    passing: ['standby-astray'],
    fail: failOverTo('p3'),
    arrange: async ({ db }) => {
      await db.set('p3', { primary_conninfo: db.conninfo('p2'), primary_slot_name: '' })
      await db.untilTrue('p1', `not active from pg_replication_slots where slot_name = 'p3'`)
      await db.sql('p1', `select pg_drop_replication_slot('p3')`)
    },
  },
  {
    name: 'a standby is fed from an archive',
    writes: 'accepted',
    canLose: 1,
    says: /p3 replicates from the log archive/,
    alerts: [],
    arrange: async ({ db }) => {
      await db.set('p3', { primary_conninfo: '', restore_command: 'cp ../p1/pg_wal/%f %p' })
      await db.untilTrue('p1', `not active from pg_replication_slots where slot_name = 'p3'`)
      await db.sql('p1', `select pg_drop_replication_slot('p3')`)
    },
  },
  {
    name: "a standby's slot has lost its WAL",
    writes: 'accepted',
    canLose: 1,
    alerts: ['postgres.slot-lost', 'standby-astray'],
    passing: ['node-failed', 'postgres.slot-at-risk'],
    severity: 'critical',
    step: 'drop-slot',
    arrange: async ({ db }) => {
      await db.servers.kill('p3')
      await db.set('p1', { max_slot_wal_keep_size: '4MB' })
      await until('the slot to be lost', PATIENCE_MS, async () => {
        await db.sql('p1', WRITE_2_MB)
        await db.untilTrue('p1', 'bool_and(flush_lsn = pg_current_wal_flush_lsn()) from pg_stat_replication')
        return (
          (await db.sql('p1', 'checkpoint', `select wal_status from pg_replication_slots where slot_name = 'p3'`)) ===
          'lost'
        )
      })
      db.servers.restart('p3')
    },
  },
  {
    name: 'the primary freezes',
    writes: 'refused',
    alerts: ['no-leader', 'node-failed'],
    step: 'failover',
    needsHistoryBecause: 'the standbys name a server that has never answered',
    arrange: async ({ db }) => {
      await Promise.all([db.set('p2', { wal_receiver_timeout: '6s' }), db.set('p3', { wal_receiver_timeout: '6s' })])
      db.servers.pause('p1')
    },
    restore: async ({ db }) => {
      db.servers.resume('p1')
    },
  },
  {
    name: 'the primary is killed',
    writes: 'refused',
    says: /No member is primary/,
    alerts: ['no-leader', 'node-failed'],
    arrange: ({ db }) => db.servers.kill('p1'),
    needsHistoryBecause: 'the standbys name a server that has never answered',
  },
  {
    name: 'the other standby has diverged from the promoted one',
    step: 'isolate-member',
    writes: 'accepted',
    canLose: 0,
    // No standby follows the new primary, so routes wait for a confirmation.
    alerts: ['data-lost', 'node-failed', 'primary-unconfirmed', 'standby-astray'],
    passing: ['two-primaries'],
    severity: 'critical',
    arrange: async (cluster) => {
      const { db } = cluster
      await db.sql('p2', 'select pg_promote()')
      await db.untilTrue(
        'p3',
        `pg_last_wal_replay_lsn() >= '${await db.sql('p1', WRITE_2_MB, 'select pg_current_wal_flush_lsn()')}'`,
      )
      await db.servers.kill('p1')
      await db.set('p3', { primary_conninfo: db.conninfo('p2'), primary_slot_name: '' })
      cluster.primary = 'p2'
    },
  },
]

/** Opens a session that the row holds, and runs statements in it without a timeout. */
async function session(cluster: Cluster, text: string, name: Name = 'p1'): Promise<void> {
  const client = clientOf(
    { ...cluster, primary: name },
    { user: 'postgres', database: 'shop', application_name: 'report', query_timeout: 0 },
  )
  cluster.held.push(client)
  await client.connect()
  await client.query(text)
}

async function queue(cluster: Cluster, ...statements: readonly string[]): Promise<void> {
  for (const [at, text] of statements.entries()) {
    session(cluster, text).catch(() => undefined)
    await cluster.db.untilTrue('p1', `count(*) > ${at} from pg_locks where not granted`)
  }
}

async function restartWith({ db }: Cluster, settings: Record<string, string>): Promise<void> {
  await db.set('p1', settings)
  await db.servers.run([program('pg_ctl'), 'stop', '-D', 'p1', '-m', 'fast'])
  db.servers.restart('p1')
  await db.untilTrue('p1', 'true')
}

const PROGRESS: readonly Situation<Cluster>[] = [
  {
    name: 'writers queue behind a migration',
    writes: 'partial',
    says: /table lock.*pid \d+, which is waiting for pid \d+ \(report, user postgres, idle in transaction/,
    alerts: ['writes-waiting'],
    step: 'terminate',
    arrange: async (cluster) => {
      await session(cluster, 'begin; select from notes')
      await queue(cluster, 'alter table notes add e text')
    },
    restore: release,
  },
  {
    name: 'one session waits for a row, and two for an advisory lock',
    writes: 'accepted',
    alerts: [],
    arrange: async (cluster) => {
      const [row, advisory] = ['select from notes for update', 'select pg_advisory_lock(1)']
      await session(cluster, `insert into notes values ('x'); commit; begin; ${row}; ${advisory}`)
      await queue(cluster, row, advisory, advisory)
      await cluster.db.untilTrue('p1', `max(waitstart) < now() - interval '20 s' from pg_locks`)
    },
    restore: release,
  },
  {
    name: 'a query holds up replay',
    writes: 'accepted',
    canLose: 0,
    says: /Replay on p2 is blocked.*pid \d+ \(report/,
    alerts: ['postgres.replay-conflict'],
    step: 'terminate',
    arrange: async (cluster) => {
      await cluster.db.set('p2', { max_standby_streaming_delay: '-1' })
      await session(cluster, 'begin; select from notes', 'p2')
      await session(cluster, 'alter table notes add f text')
    },
    restore: release,
  },
  {
    name: 'an idle synchronous standby keeps reloading',
    writes: 'accepted',
    alerts: [],
    arrange: async ({ db }) => {
      await db.set('p1', { synchronous_standby_names: 'p2' })
      await db.sql('p2', 'select pg_reload_conf(), pg_sleep(0.5) from generate_series(1, 30)')
    },
    restore: ({ db }) => db.reset('p1', 'synchronous_standby_names'),
  },
  {
    name: 'a function of the status query is revoked',
    writes: 'accepted',
    canLose: 1,
    says: /pg_ls_waldir/,
    late: { because: 'a privilege that was missing from the start is named in the summary', alerts: [] },
    alerts: ['request-failing'],
    step: 'read-log',
    arrange: ({ db }) => db.sql('p1', 'revoke execute on function pg_ls_waldir from pg_monitor'),
  },
  {
    name: 'a standby pauses for a lower max_connections',
    writes: 'accepted',
    canLose: 0,
    says: /max_connections 40 < 50/,
    alerts: ['postgres.setting-too-low'],
    passing: ['node-failed', 'no-leader', 'standby-astray'],
    step: ['postgres.setting-too-low', 'raise-setting'],
    severity: AFTER_A_FAILOVER,
    arrange: (cluster) => restartWith(cluster, { max_connections: '50' }),
  },
]

const POOLED: readonly Situation<Cluster>[] = [
  {
    name: 'PgBouncer is in front of the primary',
    writes: 'accepted',
    canLose: 1,
    says: /p1 is reached through a connection pooler/,
    alerts: [],
    arrange: async () => undefined,
    restore: async () => undefined,
  },
  {
    name: 'the primary behind PgBouncer is read-only',
    writes: 'refused',
    alerts: ['postgres.read-only'],
    step: 'lift-read-only',
    arrange: ({ db }) => db.set('p1', { [READ_ONLY]: 'on' }),
    restore: ({ db }) => db.reset('p1', READ_ONLY),
  },
  {
    name: "the console's route to the primary hangs",
    writes: 'accepted',
    unknownBecause: 'the primary cannot be queried',
    alerts: ['not-observed'],
    step: 'check-route',
    arrange: async (cluster) => {
      await rejectMonitor(cluster)
      cluster.db.servers.pause('pooler')
    },
    restore: async ({ db }) => {
      db.servers.resume('pooler')
    },
  },
  {
    name: 'PgBouncer is killed, and the primary runs',
    writes: 'accepted',
    unknownBecause: 'the primary cannot be queried',
    alerts: ['not-observed'],
    step: 'check-route',
    arrange: async (cluster) => {
      await rejectMonitor(cluster)
      await cluster.db.servers.kill('pooler')
    },
  },
]

const ALONE: readonly Situation<Cluster>[] = [
  {
    name: 'a prepared transaction holds a table lock',
    writes: 'partial',
    says: /prepared transaction 'forgotten'/,
    alerts: ['writes-waiting'],
    step: 'release-lock',
    prepare: (cluster) => restartWith(cluster, { max_prepared_transactions: '1' }),
    arrange: (cluster) => session(cluster, `begin; lock notes; prepare transaction 'forgotten'`),
  },
  {
    name: 'a logical subscriber copies a table',
    writes: 'accepted',
    canLose: 0,
    says: /reports is a logical subscriber\. .* copying tables/,
    alerts: [],
    arrange: async ({ db }) => {
      await db.sql(
        'p1',
        `insert into notes select repeat('x', 1000) from generate_series(1, 20000)`,
        'create publication everything for all tables',
        `select pg_create_logical_replication_slot('reports', 'pgoutput')`,
        'create database reports',
        String.raw`\connect reports`,
        'create table notes (text text check (pg_sleep(600) is not null))',
        `create subscription reports connection '${db.conninfo('p1')} dbname=postgres' publication everything with (create_slot = false)`,
      )
    },
  },
  {
    name: 'the apply worker of a subscription keeps failing',
    writes: 'accepted',
    says: /subscription orphan on .* has no apply worker/,
    alerts: ['postgres.subscription-stuck'],
    arrange: ({ db }) =>
      db.sql(
        'p1',
        `create subscription orphan connection '${db.conninfo('p1')} dbname=gone' publication gone with (connect = false)`,
        'alter subscription orphan enable',
      ),
  },
  {
    name: 'transaction IDs are exhausted',
    writes: 'refused',
    says: /has stopped assigning transaction IDs/,
    passing: ['node-failed', 'quorum-lost'],
    alerts: ['postgres.slot-inactive (pending)', 'postgres.wraparound (pending)', 'postgres.xids-exhausted'],
    step: 'postgres.xids-exhausted',
    arrange: async ({ db }) => {
      // The slot keeps autovacuum from freezing the catalogs. The ID is the first of a file of pg_xact, two million
      // before wraparound.
      await db.sql('p1', `select pg_create_logical_replication_slot('forgotten', 'pgoutput')`)
      await db.servers.run([program('pg_ctl'), 'stop', '-D', 'p1', '-m', 'fast'])
      await db.servers.run([program('pg_resetwal'), '-x', String(2 ** 31 - 2 ** 21), 'p1'])
      db.servers.restart('p1')
      await db.untilTrue('p1', 'true')
    },
  },
  {
    name: 'a smart shutdown waits for a session',
    writes: 'refused',
    alerts: ['node-failed', 'quorum-lost'],
    passing: ['connections-rejected'],
    needsHistoryBecause: 'the server has never answered',
    arrange: async (cluster) => {
      await hold(cluster)
      await cluster.db.servers.run([program('pg_ctl'), 'stop', '-D', 'p1', '-m', 'smart', '-W'])
    },
  },
]

const isInstalled = installed('postgresql', program('postgres'))
agreement('PostgreSQL', { isInstalled, start: () => start({}), tryWrite, situations: SYNCHRONOUS })
agreement('PostgreSQL', {
  isInstalled,
  start: () => start({ isSynchronous: false }),
  tryWrite,
  situations: ASYNCHRONOUS,
})
agreement('PostgreSQL', {
  isInstalled: isInstalled && installed('pgbouncer', 'pgbouncer'),
  start: () => start({}, true),
  tryWrite,
  situations: POOLED,
})
agreement('PostgreSQL', {
  isInstalled,
  start: () => start({ standbys: 1, isSynchronous: false }),
  tryWrite,
  situations: PROGRESS,
})
agreement('PostgreSQL', { isInstalled, start: () => start({ standbys: 0 }), tryWrite, situations: ALONE })
