/** What the engine's fatal messages mean, and what to do about them. */
import { t } from '#core/base'
import type { Advice, LineRule } from '../../cause-table'

const CHECK_AOF = t`Copy the append-only files of {name} aside. Then restore them from a backup or a replica, or run redis-check-aof --fix, which drops all that follows the damage. Do not start a primary empty: its replicas would copy that.`

export const EXPLAINED: readonly LineRule[] = [
  [
    'wrong-version',
    /Can't handle RDB format version/,
    {
      advice: t`Run on {name} a version at least as new as the one that wrote the RDB file, or as its primary. Valkey cannot read the files of Redis 7.4 or later. Do not delete the file: it holds the data.`,
    },
  ],
  ['missing-library', /The RDB file contains (AUX )?module data I can't load|Can't load module from/],
  [
    'data-in-use',
    /Sorry, the cluster configuration file \S+ is already used/,
    { advice: t`Give {name} a dir or cluster-config-file of its own, or stop the other server that uses it.` },
  ],
  [
    'corrupt',
    /Unrecoverable error: corrupted cluster config file/,
    {
      advice: t`Keep a copy of nodes.conf on {name}, and repair it by a peer’s CLUSTER NODES. Without the file, {name} gets a new ID and no slots, and must be added again; first let a replica take over.`,
    },
  ],
  [
    'corrupt',
    /(Bad file format|Unexpected end of file) reading the append only|\*\*\* FATAL AOF MANIFEST FILE ERROR|Fatal error: the truncated file is not the last|Error reading the RDB (preamble|base file)/,
    { advice: CHECK_AOF },
  ],
  ['corrupt', /Internal error in RDB reading|Unexpected EOF reading RDB file/],
  [
    'no-permission',
    /Sentinel config file \S+ is not writable|WARNING: Sentinel was not able to save the new configuration on disk!!!: (Permission|Device or resource|Read-only)/,
    {
      advice: t`Sentinel rewrites its configuration. Put the file of {name} in a directory that it may write to: mount the directory, not the file, and copy a ConfigMap into it.`,
    },
  ],
  [
    'bad-setting',
    /Sentinel (needs config file on disk|started without a config file)|Configured to not listen anywhere|\w+ port number too high|Failed to configure (TLS|LOCALE)|You can't have keys in a DB different than DB 0/,
  ],
  // By default, the server goes on without IPv6.
  [
    'address-unavailable',
    /(Warning: )?(Could not create server|Creating Server) TCP listening socket \d\S*: bind: Cannot assign/,
  ],
  [
    'dns-failure',
    /Can't resolve ((master|primary|instance|replica|slave) )?(instance )?hostname|Failed to resolve hostname/,
    {
      advice: t`Set “sentinel resolve-hostnames yes” on {name}, and make sure that the primary’s name resolves before Sentinel starts.`,
    },
  ],
  [
    'unfit-host',
    /\w+ will now exit to prevent data corruption/,
    { advice: t`Update the kernel on the host of {name}: it has a bug that can corrupt background saves.` },
  ],
  [
    'unfit-host',
    /<jemalloc>: Unsupported system page size/,
    { advice: t`Run on {name} a build for the page size of its kernel.` },
  ],
  [
    'unfit-host',
    /Fatal: Can't initialize Background Jobs/,
    {
      advice: t`Update the container runtime and libseccomp on the host of {name}: they forbid the system call that creates threads.`,
    },
  ],
  [
    'no-memory',
    /Can't (save|rewrite)[^:]*: fork: Cannot allocate memory/,
    {
      advice: t`Set vm.overcommit_memory=1 on the host of {name}, and leave memory for the fork. Do not restart it before a save succeeds: it would lose the unsaved writes.`,
    },
  ],
  [
    'save-failed',
    /Background (saving|AOF rewrite) terminated by signal 9\b/,
    {
      advice: t`The saving process of {name} was killed, most likely for lack of memory. Check the kernel log, and raise the memory limit or lower maxmemory. Do not restart it before a save succeeds.`,
    },
  ],
  [
    'save-failed',
    /Background saving error|Error trying to save the DB, can't exit|Failed opening the (temp )?RDB file|Write error (while )?saving DB|Error writing to the AOF file/,
  ],
  [
    'login-refused',
    /(Unexpected reply to PSYNC from|Error reply to PING from) (master|primary): '?-(NOAUTH|NOPERM|WRONGPASS)/,
  ],
  [
    'login-refused',
    /Error reply to PING from (master|primary): '?-DENIED/,
    {
      advice: t`The primary of {name} is in protected mode. Set a password on it, and the same one for replication on {name}. Do not open it to the network without one.`,
    },
  ],
  [
    'transfer-failed',
    /Failed trying to load the (MASTER|PRIMARY) synchronization DB|SYNC failed\. BGSAVE child returned an error|Opening the temp file needed for|Timeout receiving bulk data/,
    {
      advice: t`Read the logs of {name} and of its peer for the reason: free space, memory for the fork, repl-timeout, or the output buffer limit for replicas.`,
    },
  ],
  [
    'join-failed',
    /(Master|Primary) is currently unable to PSYNC but should be in the future: -NOMASTERLINK/,
    {
      advice: t`{name} follows a replica that has no primary. Find the primary with INFO replication, and point both at it. Do not promote a member before you have compared their offsets.`,
    },
  ],
  [
    'no-candidate',
    /Currently unable to failover: Disconnected from (master|primary) for longer than allowed/,
    {
      advice: t`The data of {name} is too old for an automatic failover. Bring back its primary. CLUSTER FAILOVER FORCE loses the writes that {name} lacks.`,
    },
  ],
  [
    'join-failed',
    /-failover-abort-not-elected/,
    {
      advice: t`No Sentinel won a majority for the failover. Check SENTINEL CKQUORUM on {name}, start the missing Sentinels, and forget those that are gone with SENTINEL RESET.`,
    },
  ],
  [
    'stalled',
    /\+tilt #tilt mode entered/,
    {
      advice: t`Sentinel starts no failover in TILT mode. Find what blocks it on {name}: slow DNS lookups, a CPU limit, a paused machine or a jumping clock.`,
    },
  ],
]

export const ADVICE: Advice = {
  corrupt: t`Keep a copy of the damaged file on {name}, and examine it with redis-check-rdb. Restore it from a backup or a replica. Do not start a primary empty: its replicas would copy that.`,
  'no-permission': t`Give the server’s user write access to the directory and files named in the log on {name}. A dir that you did not set suggests an intruder. Do not restart a running server before a save succeeds.`,
  'buffer-limit': t`Raise client-output-buffer-limit for replicas on {name}, and repl-backlog-size, within its free memory. Otherwise each full sync fails in the same way.`,
  'peer-unreachable': t`{name} cannot connect to its primary. Check that the primary runs, that replicaof names its present address, and its bind, port and TLS settings.`,
  'no-candidate': t`Bring back the primary, or check why no replica qualifies: Sentinel cannot reach or log in to it, its link was down too long, or its replica-priority is 0.`,
}
