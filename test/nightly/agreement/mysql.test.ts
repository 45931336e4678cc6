import { expect } from 'vitest'
import { hasMysql, MysqlCluster } from '../../integration/engines/support/mysql'
import { Sessions } from '../../integration/engines/support/mysql-sessions'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import type { Watched } from '../../integration/engines/support/watched'
import { until } from '../../integration/support/until'
import { agreement, type Outcome, type Situation } from './table'

type Row = Situation<MysqlCluster>

const sessions = new Sessions()
const INSERT = "INSERT INTO shop.written VALUES (REPLACE(UUID(), '-', ''))"
const LOCK = 'FLUSH TABLES WITH READ LOCK'
/** A further write, which a row may block while the usual one succeeds. */
let otherWrite: (() => Promise<unknown>) | null = null

async function tryWrite(cluster: MysqlCluster): Promise<Outcome> {
  const isAccepted = (await Promise.all(cluster.names.map((name) => cluster.takesWrite(name, INSERT)))).includes(true)
  return Boolean((await otherWrite?.()) ?? isAccepted) === isAccepted
    ? isAccepted
      ? 'accepted'
      : 'refused'
    : 'partial'
}

function restore(): Promise<void> {
  otherWrite = null
  return sessions.end()
}

const onPrimary = (cluster: MysqlCluster, ...statements: string[]) => cluster.sql(cluster.names[0], ...statements)
const grant = (cluster: MysqlCluster, ...tables: string[]) =>
  onPrimary(cluster, ...tables.map((table) => `GRANT SELECT ON performance_schema.${table} TO quorate`))
const untilTold = (watched: Watched, text: RegExp) =>
  watched.untilSeen(String(text), ({ derivation }) =>
    text.test(JSON.stringify(derivation.issues.map((each) => each.sentence))),
  )

async function queueBehindMigration(cluster: MysqlCluster, table: string): Promise<void> {
  const [socket, insert] = [cluster.socketOf(cluster.names[0]), `INSERT INTO ${table} VALUES ()`]
  await sessions.hold(socket, `CREATE TABLE ${table} (id SERIAL); BEGIN; SELECT COUNT(*) FROM ${table}`)
  await sessions.send(socket, `ALTER TABLE ${table} ADD e TEXT`)
  otherWrite = () => cluster.takesWrite(cluster.names[0], insert)
  await until('the migration to wait', PATIENCE_MS, async () => !(await otherWrite?.()))
  await sessions.send(socket, insert, 10)
}

async function lockPrimary(cluster: MysqlCluster): Promise<void> {
  await sessions.hold(cluster.socketOf(cluster.names[0]), LOCK)
  await sessions.send(cluster.socketOf(cluster.names[0]), INSERT, 3)
}

const REPLICATION: readonly Row[] = [
  {
    name: 'read_only on the primary',
    arrange: (cluster) => onPrimary(cluster, 'SET GLOBAL read_only = 1'),
    restore: (cluster) => onPrimary(cluster, 'SET GLOBAL read_only = 0'),
    writes: 'refused',
    alerts: ['mysql.read-only'],
    step: 'lift-read-only',
  },
  {
    name: 'a global lock on the primary',
    arrange: lockPrimary,
    restore,
    writes: 'refused',
    says: /Waiting for global read lock/,
    alerts: ['mysql.commits-wait'],
  },
  {
    name: 'writers queue behind a migration',
    arrange: (cluster) => queueBehindMigration(cluster, 'shop.t'),
    restore,
    writes: 'partial',
    says: /1\d writes are waiting for a table lock/,
    alerts: ['writes-waiting'],
    step: 'release-lock',
  },
  {
    name: 'writers queue for a row',
    async arrange(cluster) {
      const [socket, update] = [cluster.socketOf(cluster.names[0]), "DELETE FROM shop.written WHERE id = 'first'"]
      await sessions.hold(socket, `BEGIN; ${update}`)
      await sessions.send(socket, update, 5)
      otherWrite = () => cluster.takesWrite(cluster.names[0], update)
    },
    restore,
    writes: 'partial',
    says: /row lock/,
    alerts: ['writes-waiting'],
    step: 'release-lock',
  },
  {
    name: 'a lock holds up a replica',
    arrange: (cluster) => sessions.hold(cluster.socketOf(cluster.names[2]), LOCK),
    restore,
    writes: 'accepted',
    canLose: 1,
    alerts: ['member-stalled', 'mysql.time-lag (pending)'],
    passing: ['replication-lag'],
  },
  {
    name: 'a replica applies one huge transaction',
    async arrange(cluster, watched) {
      await onPrimary(
        cluster,
        'SET cte_max_recursion_depth = 1000000',
        'CREATE TABLE shop.keyless (a INT)',
        'INSERT INTO shop.keyless WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 500000) SELECT i FROM n',
      )
      await cluster.sql(
        cluster.names[1],
        'SET GLOBAL super_read_only = 0',
        'SET sql_log_bin = 0',
        `DO WAIT_FOR_EXECUTED_GTID_SET('${(await onPrimary(cluster, 'SELECT @@gtid_executed AS gtids'))[0]?.['gtids']}')`,
        'CREATE INDEX a ON shop.keyless (a)',
      )
      await onPrimary(cluster, 'UPDATE shop.keyless SET a = -a ORDER BY a DESC')
      const sinceMs = Date.now()
      const { derivation } = await watched.untilSeen(
        '45 s of work on it',
        ({ moment }) =>
          moment.atMs - sinceMs > 45_000 &&
          moment.observations.some(({ groups }) => (groups[0]?.behindSeconds ?? 0) > 45),
      )
      expect(derivation.issues.map(({ code }) => code)).not.toContain('member-stalled')
    },
    writes: 'accepted',
    alerts: ['mysql.time-lag (pending)'],
    passing: ['replication-lag'],
  },
  {
    name: 'with further grants, the head of a lock queue is named',
    arrange: (cluster) =>
      grant(cluster, 'threads', 'metadata_locks', 'session_connect_attrs').then(() =>
        queueBehindMigration(cluster, 'shop.u'),
      ),
    restore,
    writes: 'partial',
    says: /shop\.u: .*held by session \d+ \(reports, root@localhost, Sleep, \d+ s\)/,
    alerts: ['writes-waiting'],
    step: 'terminate',
  },
  {
    name: 'a replica stops at a duplicate key',
    async arrange(cluster, watched) {
      const insert = "INSERT INTO shop.written VALUES ('twice')"
      await grant(cluster, 'replication_applier_status_by_worker')
      await cluster.sql(cluster.names[2], 'SET GLOBAL super_read_only = 0', 'SET sql_log_bin = 0', insert)
      await onPrimary(cluster, insert)
      await untilTold(watched, /error 1062 on table shop\.written/)
    },
    writes: 'accepted',
    canLose: 1,
    alerts: ['mysql.sql-stopped'],
  },
  {
    name: 'max_connections is reached',
    async arrange(cluster) {
      await sessions.send(cluster.socketOf(cluster.names[0]), 'DO 1', 10)
      const session = await sessions.hold(cluster.socketOf(cluster.names[0]), 'SET GLOBAL max_connections = 10')
      otherWrite = () => session.query(INSERT)
    },
    writes: 'partial',
    needsHistoryBecause: 'A primary that admits no connection cannot tell its role.',
    says: /max_connections.*× localhost/,
    alerts: ['mysql.no-connections'],
    step: 'free-connections',
  },
  {
    name: 'the semi-synchronous replicas hang',
    async arrange(cluster) {
      await onPrimary(cluster, 'SET GLOBAL rpl_semi_sync_source_timeout = 600000')
      for (const name of cluster.names.slice(1)) cluster.servers.pause(name)
    },
    writes: 'refused',
    says: /semi-synchronous/,
    alerts: ['mysql.semi-sync-wait', 'node-failed'],
    step: 'reach-member',
  },
]

async function fillBinaryLog(cluster: MysqlCluster): Promise<void> {
  cluster.fillLogDisk(cluster.names[0])
  await sessions.send(cluster.socketOf(cluster.names[0]), `${INSERT};`.repeat(50), 6)
}

const FULL_DISKS: readonly Row[] = [
  {
    name: 'of the binary log',
    arrange: fillBinaryLog,
    writes: 'refused',
    says: /waiting for handler commit/,
    alerts: ['writes-stalled'],
    step: 'read-log',
  },
  {
    name: 'of the binary log, with the error log granted',
    arrange: (cluster) => grant(cluster, 'error_log').then(() => fillBinaryLog(cluster)),
    writes: 'refused',
    says: /MY-000035: .*binlog\.0/,
    alerts: ['mysql.disk-full'],
    step: 'free-disk',
  },
]

const WITHOUT_PERFORMANCE_SCHEMA: readonly Row[] = [
  {
    name: 'a global lock',
    arrange: lockPrimary,
    restore,
    writes: 'refused',
    unknownBecause: 'Without PROCESS, counters show only that a statement does not end.',
    says: /PROCESS/,
    alerts: ['writes-waiting'],
  },
  {
    name: 'a global lock, with PROCESS',
    async arrange(cluster) {
      const polls = "SELECT ID FROM information_schema.PROCESSLIST WHERE USER = 'quorate'"
      // A global privilege reaches only new sessions.
      for (const { ID } of await onPrimary(cluster, 'GRANT PROCESS ON *.* TO quorate', polls))
        await onPrimary(cluster, `KILL ${ID}`).catch(() => undefined)
      await lockPrimary(cluster)
    },
    writes: 'refused',
    alerts: ['mysql.commits-wait'],
    step: 'release-lock',
  },
]

async function lockSecondary(cluster: MysqlCluster, weight: number): Promise<void> {
  for (const name of cluster.names)
    await cluster.sql(name, 'SET GLOBAL group_replication_flow_control_applier_threshold = 100')
  await sessions.hold(
    cluster.socketOf(cluster.names[1]),
    `SET GLOBAL group_replication_member_weight = ${weight}; ${LOCK}`,
  )
  await onPrimary(cluster, ...Array<string>(120).fill(INSERT))
}

const killPrimary = (cluster: MysqlCluster) => cluster.servers.kill(cluster.names[0])

const GROUP: readonly Row[] = [
  {
    name: 'the member that would be elected applies nothing',
    arrange: (cluster, watched) =>
      lockSecondary(cluster, 80).then(() => untilTold(watched, /Waiting for global read lock/)),
    restore,
    writes: 'accepted',
    canLose: 0,
    says: /Flow control.*would still be elected/,
    alerts: ['mysql.flow-control'],
    passing: ['replication-lag'],
    step: 'relieve-replica',
  },
  {
    name: 'another member applies nothing',
    arrange: (cluster) => lockSecondary(cluster, 20),
    writes: 'accepted',
    canLose: 1,
    alerts: ['mysql.flow-control'],
    passing: ['replication-lag'],
    step: 'relieve-replica',
    fail: killPrimary,
  },
  {
    name: 'a locked member is elected',
    arrange: (cluster) => lockSecondary(cluster, 80).then(() => killPrimary(cluster)),
    writes: 'refused',
    says: /will not accept writes until it has applied 120 transactions \(Waiting for global read lock\)/,
    alerts: ['mysql.primary-backlog', 'node-failed'],
    passing: ['no-leader'],
    step: 'relieve-replica',
  },
  {
    name: 'all members restart',
    async arrange(cluster) {
      for (const name of cluster.names) await cluster.sql(name, 'SET PERSIST_ONLY super_read_only = ON')
      await Promise.all(cluster.names.map((name) => cluster.servers.kill(name)))
      for (const name of cluster.names) cluster.servers.restart(name)
    },
    writes: 'refused',
    says: /none will form without a bootstrap\. \S+ has the most transactions/,
    alerts: ['mysql.needs-bootstrap'],
    passing: ['node-failed', 'quorum-lost', 'no-leader', 'mysql.no-group'],
    step: 'bootstrap',
  },
]

for (const [name, layout, situations] of [
  ['GTID replication', {}, REPLICATION],
  ['a full disk', { hasLogDisks: true }, FULL_DISKS],
  ['performance_schema=OFF', { options: ['performance-schema=OFF'] }, WITHOUT_PERFORMANCE_SCHEMA],
  ['Group Replication', { isGroup: true }, GROUP],
] as const)
  agreement(`MySQL with ${name}`, {
    isInstalled: hasMysql() && (!('hasLogDisks' in layout) || process.getuid?.() === 0),
    start: () => restore().then(() => MysqlCluster.start({ ...layout, outlivesTest: true })),
    tryWrite,
    situations,
  })
