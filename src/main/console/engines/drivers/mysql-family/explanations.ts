/** What the engine's fatal messages mean, and what to do about them. */
import { t } from '#core/base'
import type { Advice, LineRule } from '../../cause-table'

/** Before version 8, MySQL names the subsystem in the message, as MariaDB does. */
const innodb = ({ source }: RegExp): RegExp => new RegExp(`(InnoDB: )?(Error: )?(${source})`)
const galera = ({ source }: RegExp): RegExp => new RegExp(`(WSREP: )?(\\S+\\.cpp:\\S+ )?(${source})`)
const receiver = ({ source }: RegExp): RegExp => new RegExp(`(Slave|Replica) I/O[^:]*: (${source})`)
const group = ({ source }: RegExp): RegExp => new RegExp(`Plugin group_replication reported: '(${source})`)

const OF_SERVER: readonly LineRule[] = [
  // The server goes on without its query log, so that denial explains nothing.
  ['routine', /Could not use \S+ for logging .*Turning logging off for the server process/],
  [
    'wrong-version',
    innodb(/Upgrade (after a crash is not supported|is not supported after a crash)/),
    {
      advice: t`Start {name} once with the version that its log names, and shut it down cleanly with innodb_fast_shutdown=0. Then upgrade. Do not delete the redo log: it holds committed writes.`,
    },
  ],
  ['wrong-version', innodb(/(Unsupported|Unknown) redo log format|Table flags are \w+ in the data dictionary but/)],
  [
    'wrong-version',
    /Cannot (boot server version|upgrade from \d|downgrade from \d)|Invalid MySQL server (up|down)grade|(Upgrading|Minor downgrade of) the [Dd]ata dictionary .*not supported|Data Dictionary version '\d+' not supported/,
  ],
  ['data-in-use', innodb(/Unable to lock \S+,? error: (11|35)\b/)],
  ['data-in-use', /(\S+: )?Can't lock aria control file|Another process with pid \d+ is using unix socket/],
  [
    'not-empty',
    /--initialize specified (but the data directory has files|on an existing)/,
    {
      advice: t`Check what the data directory of {name} holds: lost+found, the remains of an interrupted first start, or real data. Use an empty subdirectory for a new server. Do not empty a directory that holds data.`,
    },
  ],
  [
    'not-initialized',
    /Failed to find valid data directory|No data dictionary version number found|(Fatal error: )?Can't open and lock privilege tables: Table '[\w.]+' doesn't exist/,
  ],
  ['run-as-root', /(\S+: )?(Fatal error: )?Please (read "Security" section|consult the Knowledge Base).* as root/],
  [
    'unfit-host',
    /Can't create thread to handle bootstrap \(errno: 1\)/,
    {
      advice: t`Update the container runtime and libseccomp on the host of {name}: they forbid the system call that creates threads.`,
    },
  ],
  [
    'unfit-host',
    /Fatal glibc error: CPU does not support/,
    {
      advice: t`Give {name} a CPU type with the instructions that its image needs, or use an image built for older CPUs.`,
    },
  ],
  [
    'bad-setting',
    /Different lower_case_table_names settings/,
    {
      advice: t`Set lower_case_table_names on {name} to the data dictionary’s value in the log. Changing it takes a dump into a newly initialized server.`,
    },
  ],
  [
    'bad-setting',
    innodb(
      /(The )?[Ll]og file \S+ is of different size \d+ \d+ bytes|The (\S+ )*data file '\S+' is of a different size/,
    ),
    {
      advice: t`Set the InnoDB file sizes on {name} back to those of the existing files. Do not delete ibdata or the redo log.`,
    },
  ],
  [
    'no-permission',
    innodb(
      /The (\S+ )*data file '\S+' must be writable|\S+ must be writable|Operating system error number 13 |The error means (mysqld|mariadbd) does not have the access rights/,
    ),
  ],
  [
    'corrupt',
    /Bad magic header in tc log/,
    {
      advice: t`The tc.log of {name} is damaged, often by a full disk. Check the free space, copy the data directory aside, and move only tc.log away. Prepared transactions may then need --tc-heuristic-recover.`,
    },
  ],
  [
    'corrupt',
    /Found \d+ prepared transactions! It means/,
    {
      advice: t`{name} has prepared transactions, but lacks the binary log or tc.log that decides them. Restore that file, or rebuild it from a healthy member. --tc-heuristic-recover can make it differ from its peers.`,
    },
  ],
  [
    'corrupt',
    innodb(
      /(Ignoring the redo log due to m|M)issing (MLOG|FILE)_[A-Z]+|Malformed log record|Plugin initialization aborted .*Data structure corruption|Page .*log sequence number \d+ is in the future|Cannot create (redo )?log files because data files are corrupt|Your database may be corrupt|Header page consists of zero bytes|No valid checkpoint|(Tablespace \d+ was not found|Could not find any file associated with the tablespace)|Log scan aborted|Corrupt(ed)? (page|log record)/,
    ),
  ],
  [
    'no-memory',
    innodb(
      /(Fatal error: c|C)annot allocate (memory for the buffer pool|\d+ bytes)|mmap\(\d+ bytes\) failed; errno 12/,
    ),
  ],
  [
    'bad-setting',
    /(.{0,30}\[Entrypoint\]: |error: )?[Dd]atabase is uninitialized and password option is not specified/,
    {
      advice: t`For a new server, set the root password in the environment of {name}. For one that had data, check its volume first: the data directory is empty.`,
    },
  ],
  [
    'peer-lost',
    /(Slave|Replica) I\/O[^:]*: [Ee]rror (re)?connecting .*(Can't connect to|Unknown (MySQL )?server host)/,
    { isOfSource: true },
  ],
  ['corrupt', /(\S+: )?Aria recovery failed/],
  [
    'corrupt',
    /(\S+: )?Table '[^']*' is marked as crashed and (should|last)/,
    {
      advice: t`Copy the files of the table named in the log on {name}, and run CHECK TABLE and REPAIR TABLE on it. A repair can drop damaged rows.`,
    },
  ],
  [
    'missing-file',
    /(\S+: )?File '[^']*\.\d{6}' not found \((OS errno|Errcode:) 2\b|Failed to open log \(file '[^']*bin[^']*(?<!relay-bin)\.\d{6}', errno 2\)/,
    {
      advice: t`A binary log that the index on {name} lists is gone. Restore it, or take its line out of the index while the server is stopped. Remove binary logs only with PURGE BINARY LOGS.`,
    },
  ],
  [
    'stalled',
    innodb(
      /(\[FATAL\] )?(InnoDB: )?(Semaphore wait has lasted|innodb_fatal_semaphore_wait_threshold (for \S+ )?was exceeded)/,
    ),
  ],
  [
    'upgrade-pending',
    /(\S+: )?(Column count of \S+ is wrong|Incorrect definition of table mysql\.)/,
    {
      advice: t`Back up {name}, and run mariadb-upgrade or mysql_upgrade. In MariaDB’s image, set MARIADB_AUTO_UPGRADE.`,
    },
  ],
]

const OF_REPLICA: readonly LineRule[] = [
  [
    'log-went-back',
    receiver(
      /Got fatal error 1236 .*(impossible position|position > file size|binlog truncated in the middle|which is not in the master's binlog(?!.*diverged))/,
    ),
  ],
  [
    'setting-too-low',
    receiver(/Got fatal error 1236 .*exceeded max_allowed_packet|Got a packet bigger than/),
    {
      advice: t`Raise max_allowed_packet on the source, and its counterpart for replicas on {name}. The same error also follows from a position in the middle of an event, so check that with mysqlbinlog.`,
    },
  ],
  [
    'login-refused',
    receiver(/[Ee]rror (re)?connecting .*Authentication requires secure connection/),
    {
      advice: t`Turn on SOURCE_SSL for the replication channel of {name}, or set GET_SOURCE_PUBLIC_KEY: caching_sha2_password needs one of them.`,
    },
  ],
  ['login-refused', receiver(/[Ee]rror (re)?connecting .*Host '[^']*' is (not allowed|blocked)/)],
  [
    'corrupt',
    /(Slave|Replica) SQL[^:]*: Relay log read failure|(Slave|Replica)[^:]*(: \w+)? failed to initialize (relay log info|applier metadata) structure|Failed to open the relay log/,
    {
      advice: t`The relay log of {name} is damaged, or was renamed with its host. Note the source position that it has executed, reset its replica state, and replicate again from there. First check that the source still has that log.`,
    },
  ],
]

const OF_GALERA: readonly LineRule[] = [
  [
    'unsafe-bootstrap',
    galera(/It may not be safe to bootstrap the cluster from this node/),
    {
      advice: t`If any member is still Primary, start {name} without the bootstrap option. Otherwise compare the seqno of all members, from grastate.dat or --wsrep-recover, and bootstrap only the highest. Do not set safe_to_bootstrap before that: newer writes would be lost.`,
    },
  ],
  [
    'other-cluster',
    galera(/handshake (failed, my group|with .* failed: 'invalid group)/),
    {
      advice: t`Give {name} the wsrep_cluster_name of its peers, and check that wsrep_cluster_address names the right cluster.`,
    },
  ],
  [
    'join-failed',
    galera(
      /failed to open gcomm backend connection: (110|\d+: failed to reach primary)|Failed to open (backend connection|channel '[^']*' at '[^']*'): -110|gcs connect failed: (Connection|Operation) timed out/,
    ),
    {
      advice: t`{name} reached no Primary component. If one runs, check wsrep_cluster_address, and ports 4567, 4568 and 4444. If all members are down, bootstrap only the one with the highest seqno. Never bootstrap beside a running cluster.`,
    },
  ],
  [
    'diverged',
    galera(/Reversing history: |Quorum impossible: conflicting group UUIDs|.*conflicting prims/),
    {
      advice: t`The members have different histories, as after a bootstrap from the wrong one. Back up {name} before it starts again, since a state transfer would overwrite it. Then decide which side has the data that you need.`,
    },
  ],
  [
    'diverged',
    galera(/Inconsistency detected: |Node consistency compromi[sz]ed|Vote \d+ .*is inconsistent with group/),
    {
      advice: t`{name} could not apply a write that its peers applied, so its data differs. Keep a copy of it, and let it rejoin by a full state transfer. Check that the table has a primary key and uses InnoDB. Do not bootstrap from {name}.`,
    },
  ],
  [
    'missing-library',
    galera(/wsrep_load\(\): dlopen\(\)|Failed to load (wsrep )?provider/),
    { advice: t`Install the Galera library for this server on {name}, and set wsrep_provider to its path.` },
  ],
  [
    'missing-library',
    /WSREP_SST: \[ERROR\] \S+( binary)? not found in/,
    { advice: t`Install the tool that the state transfer’s script names, on {name} and on its donors.` },
  ],
  [
    'transfer-failed',
    galera(
      /Process completed with error: wsrep_sst|SST (script aborted|failed)|Will never receive state|Failed to (read uuid:seqno|prepare for '\S+' SST)|\S+ \([^)]*\): State transfer (to|from) .* failed: |State transfer request failed unrecoverably|Receiving IST failed/,
    ),
  ],
]

const OF_GROUP: readonly LineRule[] = [
  [
    'diverged',
    group(/This member has more executed transactions|The member contains transactions not present/),
    {
      advice: t`{name} has transactions that the group lacks. Find them by the GTID sets in its log, and save what is needed. Then clone it from a member of the group. Do not reset its GTIDs to hide them.`,
    },
  ],
  ['id-in-use', group(/There is already a member with server_uuid/)],
  [
    'wrong-version',
    group(/Member version is incompatible with the group/),
    { advice: t`Upgrade {name} to a version that is no older than the group’s.` },
  ],
  [
    'transfer-failed',
    group(
      /Maximum number of retries when trying to connect to a donor|There was an error when connecting to the donor/,
    ),
    {
      advice: t`Check the login of the channel group_replication_recovery on {name}, and that it can reach each MEMBER_HOST.`,
    },
  ],
  [
    'join-failed',
    group(
      /Timeout on wait for view after joining|\[GCS\] (The member was unable to join the group|Error connecting to all peers)/,
    ),
    {
      advice: t`If the group runs, check its seeds, its allowlist and its port from {name}. If all members are out of it, bootstrap only the one with the most transactions. Never bootstrap beside a running group.`,
    },
  ],
]

export const EXPLAINED = [...OF_SERVER, ...OF_REPLICA, ...OF_GALERA, ...OF_GROUP]

export const ADVICE: Advice = {
  'disk-full': t`Enlarge the volume of {name}, or free space with PURGE BINARY LOGS, up to what its replicas have read. Never delete ibdata, redo logs or binary logs by hand.`,
  corrupt: t`Copy the data directory of {name} aside, and check its disk. Then rebuild it from a healthy member, or restore a backup. Without either, dump a copy with innodb_force_recovery, from 1 upward. Do not delete the redo log or ibdata.`,
  'no-memory': t`Lower innodb_buffer_pool_size on {name}, or give its host or container more memory.`,
  'log-removed': t`Rebuild {name} from a fresh backup or clone, or replicate from a member that still has the binary logs. Then keep them longer. Do not skip the gap by changing its position or gtid_purged.`,
  'apply-failed': t`The data of {name} differs from its source’s. Compare the rows named in the error, repair them or rebuild {name}, and keep it read-only. Skipping the transaction leaves the difference in place.`,
  'same-id': t`Give {name} a server_id of its own. For equal UUIDs, delete auto.cnf on the clone, and restart it.`,
  'peer-unreachable': t`Check that the peers or the source of {name} are running, and the network and the ports between them. Force a new primary component only if the others are certainly down, and only on the most advanced member.`,
}
