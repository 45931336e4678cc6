/** What the engine's fatal messages mean, and what to do about them. */
import { t, type Translations } from '#core/base'
import type { Advice, LineRule } from '../../cause-table'

const KEY_FILE = t`Check the keyFile of {name}: it must exist, belong to the server’s user, have mode 0400 or 0600, and hold the same base64 key on all members.`
const SAME_KEY = t`Give {name} the same keyFile and clusterAuthMode as its peers.`
const TWO_SETS = t`{name} and its peer belong to different replica sets, as after a second rs.initiate(). Decide which has the data that you need. Move the other’s dbPath aside, and add it with rs.add() without initiating it.`

/** Up to 4.2, the error of a start follows this lead in an informational line. Later it is an attribute of an error. */
const ofStart = (kind: LineRule[0], { source }: RegExp, advice?: Translations): LineRule => [
  kind,
  new RegExp(`(exception in initAndListen:? (\\w+:? )?)?(${source})`),
  { isWrapped: true, ...(advice && { advice }) },
]

export const EXPLAINED: readonly LineRule[] = [
  ofStart(
    'wrong-version',
    /Wrong mongod version|(\*\* IMPORTANT: )?UPGRADE PROBLEM|This version of MongoDB is too recent|Failed to start up WiredTiger under any compatibility version\. This may/,
    t`Start {name} with the version that last ran on its data. Upgrade one major release at a time, and set featureCompatibilityVersion after each. Do not run --repair or delete files.`,
  ),
  ofStart(
    'wrong-version',
    /Version incompatibility detected|unsupported WiredTiger file version|Cannot start server(\. Detected data files in| with an unknown storage engine)/,
  ),
  ofStart(
    'corrupt',
    /old lock file, terminating/,
    t`{name} was not shut down cleanly, and has no journal. Copy its dbPath aside. Then resync it from another member, or else run mongod --repair. Do not just delete mongod.lock.`,
  ),
  ofStart(
    'data-in-use',
    /Unable to (lock (the lock )?file|acquire lock)|WiredTiger database is already being managed by another process/,
  ),
  ofStart(
    'no-permission',
    /Attempted to create a lock file on a read-only directory|Unable to (create\/open (the )?lock file|determine status of lock file)[^]*Permission denied/,
  ),
  ofStart(
    'not-initialized',
    /Data directory \S+ not found|NonExistentPath: /,
    t`Create the dbPath of {name} for the server’s user, or name the right one: without its configuration file, mongod uses /data/db.`,
  ),
  [
    'no-permission',
    /Failed to unlink socket file/,
    {
      advice: t`Remove the socket file named in the log on {name}, which a run as another user has left. Then check the owner of the data files, and start the server as its own user.`,
    },
  ],
  [
    'no-permission',
    /Read security file failed/,
    { field: /^error.*(too open|[Ee]rror opening file|bad file)/, advice: KEY_FILE },
  ],
  ['missing-file', /Read security file failed/, { field: /^error.*No such file/, advice: KEY_FILE }],
  ['no-permission', /permissions on \S+ are too open|error opening file: \S+ bad file/, { advice: KEY_FILE }],
  [
    'bad-setting',
    /Read security file failed/,
    { field: /^error.*(has length|invalid char|security key in)/, advice: KEY_FILE },
  ],
  ofStart(
    'bad-setting',
    /(BadValue: )?security\.keyFile is required/,
    t`Give {name} and all its peers the same security.keyFile: a replica set with authorization needs one.`,
  ),
  [
    'unfit-host',
    /WARNING: MongoDB \S+ requires (a CPU with AVX|ARMv8)/,
    {
      advice: t`Give {name} a CPU with AVX or ARMv8.2-A, as by passing the host’s CPU type to its virtual machine. Only versions before 5.0 run without, and they cannot open newer data.`,
    },
  ],
  ofStart(
    'corrupt',
    /WiredTiger metadata corruption detected|WT_TRY_SALVAGE|(read|calculated block) checksum (error|doesn't match)|potential hardware corruption|encountered an illegal file format|does not appear to be a WiredTiger file|An incomplete repair has been detected/,
  ),
  ofStart(
    'rewind-failed',
    /Rollback failed with unrecoverable error|UnrecoverableRollbackError/,
    t`{name} has writes that the primary lacks, and cannot roll them back. Copy its dbPath aside to keep them. Then resync it from a healthy primary with an empty dbPath.`,
  ),
  ['log-removed', /[Ww]e are too stale to use|Oplog fetcher discovered we are too stale/, { isDetail: true }],
  ['log-removed', /(replSet error RS102 )?too stale to catch up/],
  [
    'not-member',
    /Locally stored replica set configuration does not have a valid entry|This node is not a member of the config/,
    {
      outlastsStart: true,
      advice: t`No host in the replica set’s configuration maps to {name}. Restore its host name, port or DNS record, or correct its entry with rs.reconfig() on the primary. Force a reconfiguration only if no member can become primary.`,
    },
  ],
  [
    'other-cluster',
    /Heartbeat failed after max retries|Error in heartbeat/,
    { field: /^error.*(replica set IDs do not match|InconsistentReplicaSetNames)/, advice: TWO_SETS },
  ],
  [
    'other-cluster',
    /Error in heartbeat .*(replica set IDs do not match|InconsistentReplicaSetNames)|replica set (IDs|names) do not match/,
    { advice: TWO_SETS },
  ],
  [
    'other-cluster',
    /Local replica set configuration document (reports )?set name/,
    { advice: t`Set replSetName on {name} to the name that its data has.` },
  ],
  [
    'secret-refused',
    /Heartbeat failed after max retries/,
    { field: /^error.*(AuthenticationFailed|Unauthorized)/, advice: SAME_KEY },
  ],
  [
    'secret-refused',
    /Error in heartbeat .*(AuthenticationFailed|Unauthorized)|[Cc]an't authenticate (to \S+ (\S+ )?)?as internal user/,
    { advice: SAME_KEY },
  ],
  [
    'transfer-failed',
    /Initial sync (attempt )?failed/,
    {
      advice: t`Correct the error that ended the initial sync of {name}. Check its link and free space, and that the source’s oplog covers the time of a whole copy.`,
    },
  ],
]

export const ADVICE: Advice = {
  corrupt: t`Copy the dbPath of {name} aside, and check its disk. Resync a member from a healthy primary, or restore a backup. Use mongod --repair only on a copy of a server without peers: it discards what it cannot read.`,
  'log-removed': t`The oplog no longer reaches back to {name}. Resync it from a healthy primary with an empty dbPath, or from a recent snapshot. Then enlarge the oplog.`,
  'connection-limit': t`Raise the limit on open files for {name} to at least 64000, and shrink the connection pools of its clients.`,
  'no-permission': t`Make the server’s user the owner of the dbPath and log of {name}, with all their files. In a container, use a volume that supports owners and fsync, not a shared folder.`,
}
