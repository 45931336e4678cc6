import type { Connection } from 'mysql2/promise'
import { expect } from 'vitest'
import { GaleraCluster, hasGalera } from '../../integration/engines/support/galera'
import {
  grantOfManual,
  hasMariadb,
  MariadbCluster,
  MONITOR,
  NUMBERS,
  type MariadbServers,
} from '../../integration/engines/support/mariadb'
import { Sessions } from '../../integration/engines/support/mysql-sessions'
import { installed } from '../../integration/engines/support/servers'
import { agreement, type Situation } from './table'

const onEach = (numbers: readonly number[], act: (n: number) => Promise<unknown>) => Promise.all(numbers.map(act))

/** `arrange` and `restore` of a global variable. */
const setting = (numbers: readonly number[], variable: string, value: string, usual = '0') => ({
  arrange: (cluster: MariadbServers) => onEach(numbers, (n) => cluster.sql(n, `SET GLOBAL ${variable} = ${value}`)),
  restore: (cluster: MariadbServers) => onEach(numbers, (n) => cluster.sql(n, `SET GLOBAL ${variable} = ${usual}`)),
})

const holding = (numbers: readonly number[], statements: string) => ({
  arrange: (cluster: MariadbServers) => onEach(numbers, (n) => cluster.hold(n, statements)),
  restore: (cluster: MariadbServers) => onEach(numbers, (n) => cluster.release(n)),
})

/** The servers to which the application writes. */
let writers = [1]
const sessions = new Sessions()
/** A session that is connected already, and writes to another table. */
let bystander: Connection | null = null
const INSERT = 'INSERT INTO shop.orders VALUES ()'

const socketOf = ({ servers }: MariadbServers, n: number): string => `${servers.directory}/m${n}.sock`

async function connectBystander(cluster: MariadbServers): Promise<void> {
  bystander = await sessions.hold(socketOf(cluster, 1), 'CREATE TABLE IF NOT EXISTS shop.other (id SERIAL)')
}

function endSessions(): Promise<void> {
  bystander = null
  return sessions.end()
}

/** A global privilege reaches only new sessions. */
const grantProcess = (cluster: MariadbServers) =>
  cluster.sql(1, `${grantOfManual('GRANT PROCESS')} KILL USER ${MONITOR.user}`)
const revokeProcess = (cluster: MariadbServers) => cluster.sql(1, `REVOKE PROCESS ON *.* FROM ${MONITOR.user}`)

async function queueBehindMigration(cluster: MariadbServers): Promise<void> {
  await sessions.hold(socketOf(cluster, 1), 'BEGIN; SELECT COUNT(*) FROM shop.orders')
  await sessions.send(socketOf(cluster, 1), 'ALTER TABLE shop.orders FORCE')
  await cluster.untilRow(1, "SELECT 1 FROM information_schema.PROCESSLIST WHERE STATE LIKE '%metadata lock'")
  await sessions.send(socketOf(cluster, 1), INSERT, 10)
}

const reconfigure = async (cluster: MariadbCluster, n: number, statements: string): Promise<void> => {
  await cluster.sql(n, `STOP SLAVE; ${statements}; START SLAVE`)
  await cluster.untilStatus(n, 'Slave_running', 'ON')
}

const onReplica = (statements: string, undo: string) => ({
  arrange: (cluster: MariadbCluster) => reconfigure(cluster, 3, statements),
  restore: (cluster: MariadbCluster) => reconfigure(cluster, 3, undo),
})

async function promoteNext(cluster: MariadbCluster, count: number): Promise<void> {
  for (const n of NUMBERS.slice(0, count)) await cluster.servers.kill(`m${n}`)
  writers = [count + 1]
  await cluster.sql(count + 1, 'STOP SLAVE; RESET SLAVE ALL; SET GLOBAL read_only = 0')
}

/** m1 and m2 follow each other and both take writes. */
async function closeRing(cluster: MariadbCluster): Promise<void> {
  await cluster.sql(1, 'SET GLOBAL rpl_semi_sync_master_enabled = 0')
  await cluster.catchUp(2, 1)
  await cluster.follow(1, 2)
  await onEach([1, 2], (n) =>
    cluster.sql(
      n,
      `SET GLOBAL gtid_domain_id = ${n}, auto_increment_increment = 2, auto_increment_offset = ${n}, read_only = 0`,
    ),
  )
  writers = [1, 2]
}

const OF_A_RESTART = ['node-failed', 'no-leader']

const REPLICATION: readonly Situation<MariadbCluster>[] = [
  {
    name: 'read_only on the primary',
    ...setting([1], 'read_only', '1'),
    writes: 'refused',
    says: /read_only is on/,
    alerts: ['mariadb.read-only'],
    step: 'lift-read-only',
  },
  {
    name: 'tx_read_only on the primary',
    ...setting([1], 'tx_read_only', '1'),
    writes: 'refused',
    says: /tx_read_only is on/,
    alerts: ['mariadb.read-only-transactions'],
    step: 'lift-read-only',
  },
  {
    name: 'FLUSH TABLES WITH READ LOCK on the primary',
    ...holding([1], 'FLUSH TABLES WITH READ LOCK'),
    writes: 'refused',
    says: /global lock/,
    alerts: ['mariadb.commit-lock'],
  },
  {
    name: 'BACKUP STAGE BLOCK_COMMIT on the primary',
    ...holding([1], 'BACKUP STAGE START; BACKUP STAGE BLOCK_COMMIT'),
    writes: 'refused',
    says: /global lock/,
    alerts: ['mariadb.commit-lock'],
  },
  {
    name: 'BACKUP STAGE BLOCK_DDL on the primary',
    ...holding([1], 'BACKUP STAGE START; BACKUP STAGE BLOCK_DDL'),
    writes: 'accepted',
    canLose: 2,
    alerts: [],
  },
  {
    name: 'a global lock waits for a long write',
    async arrange(cluster) {
      await grantProcess(cluster)
      await cluster.hold(1, 'LOCK TABLES shop.orders WRITE')
      void cluster.sql(1, 'FLUSH TABLES WITH READ LOCK').catch(() => undefined)
    },
    async restore(cluster) {
      await cluster.release(1)
      await revokeProcess(cluster)
    },
    writes: 'refused',
    alerts: ['mariadb.commits-wait'],
    step: 'release-lock',
  },
  {
    name: 'writers queue behind a migration',
    arrange: queueBehindMigration,
    restore: endSessions,
    writes: 'refused',
    unknownBecause: 'Without PROCESS, counters show only that statements do not end.',
    says: /PROCESS/,
    alerts: ['writes-waiting'],
  },
  {
    name: 'writers queue behind a migration, with PROCESS',
    async arrange(cluster) {
      await grantProcess(cluster)
      await connectBystander(cluster)
      await queueBehindMigration(cluster)
    },
    restore: (cluster) => endSessions().then(() => revokeProcess(cluster)),
    writes: 'partial',
    says: /table lock.*shop\.orders.*oldest transaction: session \d+ \(root@localhost, Sleep, \d+ s\)/,
    alerts: ['writes-waiting'],
    step: 'release-lock',
  },
  {
    name: 'an idle primary creates no temporary table on disk, with PROCESS',
    async arrange(cluster, watched) {
      await grantProcess(cluster)
      const session = await sessions.hold(socketOf(cluster, 1), 'DO 1')
      const tablesAfter = async (ms: number): Promise<unknown> => {
        const untilMs = Date.now() + ms
        await watched.untilSeen('further polls', ({ moment }) => moment.atMs > untilMs)
        return (await session.query("SHOW GLOBAL STATUS LIKE 'Created_tmp_disk_tables'"))[0]
      }
      expect(await tablesAfter(8_000)).toEqual(await tablesAfter(5_000))
    },
    restore: (cluster) => endSessions().then(() => revokeProcess(cluster)),
    writes: 'accepted',
    alerts: [],
  },
  {
    name: 'a lock holds up a replica',
    ...holding([3], 'FLUSH TABLES WITH READ LOCK'),
    writes: 'accepted',
    canLose: 1,
    alerts: ['member-stalled', 'mariadb.time-lag (pending)'],
    passing: ['replication-lag'],
  },
  {
    name: 'no replica is semi-synchronous',
    arrange: (cluster) => onEach([2, 3], (n) => reconfigure(cluster, n, 'SET GLOBAL rpl_semi_sync_slave_enabled = 0')),
    restore: (cluster) =>
      reconfigure(cluster, 2, 'SET GLOBAL rpl_semi_sync_slave_enabled = 1').then(() => cluster.takesWrite(1)),
    writes: 'refused',
    says: /semi-synchronous/,
    alerts: ['mariadb.semi-sync-wait'],
  },
  {
    name: 'the only semi-synchronous replica hangs',
    async arrange(cluster) {
      await reconfigure(cluster, 3, 'SET GLOBAL rpl_semi_sync_slave_enabled = 0')
      await cluster.sql(1, 'SET GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC')
      cluster.servers.pause('m2')
    },
    async restore(cluster) {
      cluster.servers.resume('m2')
      await cluster.catchUp(2, 1)
      await cluster.sql(1, 'SET GLOBAL rpl_semi_sync_master_wait_point = DEFAULT')
    },
    writes: 'refused',
    says: /semi-synchronous/,
    alerts: ['mariadb.semi-sync-wait', 'node-failed'],
    step: 'reach-member',
  },
  {
    name: 'max_connections is reached',
    async arrange(cluster) {
      await sessions.send(socketOf(cluster, 1), 'DO 1', 10)
      await connectBystander(cluster)
      await bystander?.query('SET GLOBAL max_connections = 10')
    },
    async restore() {
      await bystander?.query('SET GLOBAL max_connections = DEFAULT')
      await endSessions()
    },
    writes: 'partial',
    needsHistoryBecause: 'A primary that admits no connection cannot tell its role.',
    says: /max_connections/,
    alerts: ['mariadb.no-connections'],
    step: 'free-connections',
  },
  {
    name: 'only the monitoring user is locked out of the primary',
    arrange: (cluster) =>
      cluster.sql(1, `SET sql_log_bin = 0; ALTER USER ${MONITOR.user} ACCOUNT LOCK; KILL USER ${MONITOR.user}`),
    restore: (cluster) => cluster.sql(1, `SET sql_log_bin = 0; ALTER USER ${MONITOR.user} ACCOUNT UNLOCK`),
    writes: 'accepted',
    unknownBecause: 'The primary cannot be asked.',
    alerts: ['not-observed'],
    step: 'check-login',
  },
  {
    name: 'a replica with a filter',
    ...onReplica("SET GLOBAL replicate_wild_ignore_table = 'logs.%'", "SET GLOBAL replicate_wild_ignore_table = ''"),
    writes: 'accepted',
    canLose: 1,
    says: /Replicate_Wild_Ignore_Table/,
    alerts: [],
  },
  {
    name: 'a replica whose SQL thread is stopped',
    arrange: (cluster) => cluster.sql(3, 'STOP SLAVE SQL_THREAD'),
    restore: (cluster) => cluster.sql(3, 'START SLAVE'),
    writes: 'accepted',
    canLose: 1,
    alerts: ['mariadb.sql-stopped'],
    step: 'resume-replication',
  },
  {
    name: 'a replica with an errant GTID that later writes have passed',
    arrange: (cluster) =>
      cluster
        .sql(3, 'CREATE DATABASE stray')
        .then(() => cluster.sql(1, 'INSERT INTO shop.orders VALUES ();'.repeat(3))),
    restore: (cluster) => reconfigure(cluster, 3, 'RESET MASTER'),
    writes: 'accepted',
    canLose: 1,
    says: /gtid_binlog_state 0-3-/,
    alerts: ['cannot-take-over'],
    step: 'rebuild-by-hand',
  },
  {
    name: 'a replica without log_bin',
    arrange: (cluster) => cluster.restart(3, '--skip-log-bin'),
    restore: (cluster) => cluster.restart(3),
    writes: 'accepted',
    canLose: 1,
    says: /log_bin=OFF/,
    alerts: [],
    followsRestart: true,
    passing: ['node-failed'],
  },
  {
    name: 'a chain',
    async arrange(cluster, watched) {
      await cluster.follow(3, 2)
      await watched.untilSeen('the chain', ({ moment }) =>
        moment.observations.some(({ nodeId, groups }) => nodeId === '3' && groups[0]?.leaderId === '2'),
      )
    },
    writes: 'accepted',
    canLose: 2,
    alerts: [],
    fail: promoteNext,
  },
  {
    name: 'a chain whose relay has no log_slave_updates',
    prepare: (cluster) => cluster.restart(2, '--skip-log-slave-updates'),
    arrange: (cluster) => cluster.follow(3, 2),
    restore: (cluster) => cluster.follow(3, 1).then(() => cluster.restart(2)),
    writes: 'accepted',
    canLose: 1,
    says: /log_slave_updates=OFF/,
    alerts: ['cannot-take-over'],
    passing: ['standby-astray'],
  },
  {
    name: 'a delayed replica',
    arrange: (cluster) => reconfigure(cluster, 3, 'CHANGE MASTER TO MASTER_DELAY = 3600'),
    writes: 'accepted',
    canLose: 1,
    says: /MASTER_DELAY=3600/,
    alerts: [],
    fail: promoteNext,
  },
  {
    name: 'innodb_force_recovery on the primary',
    arrange: (cluster) => cluster.restart(1, '--skip-read-only', '--innodb-force-recovery=5'),
    restore: (cluster) => cluster.restart(1, '--skip-read-only'),
    writes: 'refused',
    says: /innodb_force_recovery=5/,
    alerts: ['mariadb.innodb-read-only'],
    passing: OF_A_RESTART,
    step: 'read-log',
  },
  {
    name: 'innodb_read_only on the primary',
    arrange: (cluster) => cluster.restart(1, '--skip-read-only', '--innodb-read-only'),
    restore: (cluster) => cluster.restart(1, '--skip-read-only'),
    writes: 'refused',
    says: /innodb_read_only=ON/,
    alerts: ['mariadb.innodb-read-only'],
    passing: OF_A_RESTART,
    step: 'read-log',
  },
  {
    name: 'two primaries follow each other',
    arrange: closeRing,
    writes: 'accepted',
    canLose: 2,
    says: /each other/,
    alerts: [],
    fail: promoteNext,
  },
  {
    name: 'two primaries, and one direction has stopped',
    async arrange(cluster, watched) {
      await closeRing(cluster)
      await watched.untilSaid(/each other/)
      await cluster.sql(2, 'STOP SLAVE')
    },
    writes: 'accepted',
    says: /Split brain/,
    alerts: ['mariadb.replication-stopped', 'primary-unconfirmed', 'two-primaries'],
    severity: 'critical',
    step: 'isolate-member',
  },
  {
    name: 'two primaries feed one multi-source replica',
    async arrange(cluster) {
      await cluster.sql(1, 'SET GLOBAL rpl_semi_sync_master_enabled = 0, gtid_domain_id = 1')
      await onEach([2, 3], (n) => cluster.catchUp(n, 1))
      await cluster.sql(2, 'STOP SLAVE; RESET SLAVE ALL')
      await cluster.connectTo(3, 2, 'second')
      await cluster.sql(2, 'SET GLOBAL gtid_domain_id = 2, read_only = 0')
      await onEach([1, 2], (n) =>
        cluster.sql(n, `SET GLOBAL auto_increment_increment = 2, auto_increment_offset = ${n}`),
      )
      writers = [1, 2]
    },
    writes: 'accepted',
    canLose: 1,
    says: /feed the same multi-source replica/,
    alerts: [],
  },
]

agreement('MariaDB with GTID replication', {
  isInstalled: hasMariadb(),
  start() {
    writers = [1]
    return endSessions().then(() => MariadbCluster.start())
  },
  tryWrite: async (cluster) =>
    (await onEach(writers, (n) => cluster.takesWrite(n))).every(Boolean)
      ? 'accepted'
      : (await bystander?.query('INSERT INTO shop.other VALUES ()'))
        ? 'partial'
        : 'refused',
  situations: REPLICATION,
})

const killFirst = (cluster: GaleraCluster, count: number) =>
  onEach(NUMBERS.slice(0, count), (n) => cluster.servers.kill(`m${n}`))

const WITH_ARBITRATOR: Situation<GaleraCluster> = {
  name: 'two nodes and an arbitrator',
  arrange: (cluster) => cluster.addArbitrator().then(() => cluster.shutDown(3)),
  writes: 'accepted',
  canLose: 1,
  alerts: ['node-failed'],
  fail: killFirst,
}

const GALERA: readonly Situation<GaleraCluster>[] = [
  {
    name: 'read_only on all nodes but one',
    ...setting([2, 3], 'read_only', '1'),
    writes: 'accepted',
    canLose: 0,
    says: /read_only=ON/,
    alerts: [],
  },
  {
    name: 'read_only on all nodes',
    ...setting(NUMBERS, 'read_only', '1'),
    writes: 'refused',
    says: /read_only is on/,
    alerts: ['mariadb.read-only'],
    step: 'lift-read-only',
  },
  {
    name: 'one node rejects queries',
    ...setting([1], 'wsrep_reject_queries', 'ALL', 'NONE'),
    writes: 'accepted',
    canLose: 1,
    says: /wsrep_reject_queries=ALL/,
    alerts: [],
  },
  {
    name: 'all nodes reject queries',
    ...setting(NUMBERS, 'wsrep_reject_queries', 'ALL', 'NONE'),
    writes: 'refused',
    says: /wsrep_reject_queries is ALL/,
    alerts: ['mariadb.rejects-queries'],
  },
  {
    name: 'one node is desynced on purpose',
    ...setting([3], 'wsrep_desync', '1'),
    writes: 'accepted',
    canLose: 1,
    alerts: [],
  },
  {
    name: 'one node is a donor',
    restore: (cluster) => cluster.release(3),
    async arrange(cluster, { untilSeen }) {
      await cluster.hold(3, 'FLUSH TABLES WITH READ LOCK')
      await untilSeen(
        'a healthy cluster with a donor',
        ({ derivation: { need, issues } }) => need === 'well' && issues.some(({ code }) => code === 'mariadb.donor'),
      )
    },
    writes: 'accepted',
    alerts: ['mariadb.donor (pending)'],
  },
  {
    name: 'FLUSH TABLES WITH READ LOCK on all nodes',
    ...holding(NUMBERS, 'FLUSH TABLES WITH READ LOCK'),
    writes: 'refused',
    unknownBecause: 'A locked node looks like a donor, which may take writes.',
    alerts: ['mariadb.donor (pending)'],
    passing: ['writes-waiting'],
  },
  {
    name: 'flow control pauses all writes',
    async arrange(cluster) {
      await cluster.setOption(3, 'gcs.fc_limit=2')
      await cluster.hold(3, 'SET wsrep_on = 0; LOCK TABLES shop.orders WRITE')
      void cluster.sql(1, 'INSERT INTO shop.orders VALUES ();'.repeat(40)).catch(() => undefined)
    },
    restore: (cluster) => cluster.release(3).then(() => cluster.setOption(3, 'gcs.fc_limit=16')),
    writes: 'refused',
    says: /Flow control/,
    alerts: ['mariadb.flow-control-stall'],
    step: 'relieve-replica',
  },
  {
    name: 'one node has half of the weight',
    arrange: (cluster) => cluster.setOption(1, 'pc.weight=2'),
    restore: (cluster) => cluster.setOption(1, 'pc.weight=1'),
    writes: 'accepted',
    canLose: 0,
    alerts: [],
  },
  {
    name: 'three nodes',
    arrange: () => Promise.resolve(),
    writes: 'accepted',
    canLose: 1,
    alerts: [],
    fail: killFirst,
  },
  {
    name: 'one node is outside the primary component',
    arrange: (cluster) =>
      cluster.setOption(3, 'gmcast.isolate=1').then(() => cluster.untilStatus(1, 'wsrep_cluster_size', '2')),
    writes: 'accepted',
    canLose: 0,
    alerts: ['mariadb.non-primary', 'quorum-at-risk'],
  },
  {
    name: 'all nodes are outside the primary component',
    arrange: (cluster) => onEach(NUMBERS, (n) => cluster.setOption(n, 'gmcast.isolate=1')),
    writes: 'refused',
    says: /majority/,
    alerts: ['mariadb.needs-bootstrap', 'quorum-lost'],
    step: 'bootstrap',
  },
  {
    name: 'the majority dies',
    arrange: (cluster) => killFirst(cluster, 2),
    writes: 'refused',
    says: /majority/,
    alerts: ['mariadb.non-primary', 'node-failed', 'quorum-lost'],
  },
  ...(installed('galera-arbitrator-4', 'garbd') ? [WITH_ARBITRATOR] : []),
]

agreement('MariaDB with Galera', {
  isInstalled: hasGalera(),
  start: () => GaleraCluster.start(),
  tryWrite: async (cluster) =>
    (await onEach(NUMBERS, (n) => cluster.takesWrite(n))).some(Boolean) ? 'accepted' : 'refused',
  situations: GALERA,
})
