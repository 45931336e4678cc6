/** What the engine's fatal messages mean, and what to do about them. */
import { t } from '#core/base'
import type { Advice, LineRule } from '../../cause-table'

const NO_STANDBY = String.raw`(streaming replication receiver "[^"]*" )?could not connect to the primary server: `

export const EXPLAINED: readonly LineRule[] = [
  [
    'wrong-version',
    /database files are incompatible with server/,
    {
      advice: t`Start {name} with the major version and build that the log names for its data directory. To move to a new one, use pg_upgrade or a dump. Do not edit PG_VERSION or delete the data.`,
    },
  ],
  [
    'data-in-use',
    /lock file "[^"]*" (is empty|already exists)|bogus data in lock file/,
    {
      advice: t`Look for another postmaster or container that uses the data directory or socket of {name}, and stop the one that is not wanted. Delete the lock file only after you have made sure that none runs.`,
    },
  ],
  [
    'data-in-use',
    /pre-existing shared memory block .*is still in use/,
    {
      advice: t`Wait for the old backend processes of {name} to exit, or terminate them. Do not delete postmaster.pid to get past this.`,
    },
  ],
  [
    'not-initialized',
    /data directory "[^"]*" does not exist|"[^"]*" is not a valid data directory|pg_ctl: directory "[^"]*" is not a database cluster directory|postgres: could not (find the database system|access the server configuration file)/,
  ],
  [
    'not-empty',
    /(initdb|pg_basebackup): (error: )?directory "[^"]*" exists but is not empty/,
    {
      advice: t`Check what the data directory of {name} holds. For a mount point with lost+found, set PGDATA to a subdirectory. Do not empty a directory that holds an earlier cluster.`,
    },
  ],
  [
    'run-as-root',
    /"root" execution of the PostgreSQL server is not permitted|(initdb|pg_ctl): (error: )?cannot be run as root/,
  ],
  [
    'no-permission',
    /data directory "[^"]*" has (invalid permissions|wrong ownership|group or)|initdb: (error: )?could not change permissions of/,
    {
      advice: t`Make the server’s user the owner of the data directory on {name}, with mode 0700 or 0750. In a container, use a volume that supports owners and modes.`,
    },
  ],
  [
    'no-permission',
    /private key file "[^"]*" (has group or|must be owned by)/,
    { advice: t`Give the TLS key on {name} mode 0600 and the server’s user as its owner, or mode 0640 and root.` },
  ],
  [
    'unfit-host',
    /could not (create (shared memory segment|semaphores)|map anonymous shared memory): (No space|Invalid arg)/,
    {
      advice: t`Raise the kernel’s limits on semaphores and shared memory for {name}, or lower max_connections and shared_buffers. This is not about disk space.`,
    },
  ],
  [
    'no-memory',
    /could not resize shared memory segment .*No space left/,
    {
      advice: t`Enlarge /dev/shm for {name}, with the container’s shm_size or a memory volume. This is not about the data disk.`,
    },
  ],
  [
    'no-memory',
    /could not map anonymous shared memory: Cannot allocate/,
    {
      advice: t`Lower shared_buffers or max_connections on {name}, or provide the memory and the huge pages that they need.`,
    },
  ],
  [
    'unfit-host',
    /database locale is incompatible with operating system/,
    { advice: t`Install on {name} the locale with which the database was created.` },
  ],
  // A client can ask for a library in the directory of plugins as it connects.
  [
    'missing-library',
    /could not (access file "(\$libdir\/)?[\w.-]+": No such file|load library "(?![^"]*plugins\/))|incompatible library "/,
    {
      advice: t`Install the extension named in the log on {name} for this major version, or remove it from shared_preload_libraries.`,
    },
  ],
  [
    'bad-setting',
    /using recovery command file "[^"]*" is not supported/,
    {
      advice: t`Move the settings of recovery.conf on {name} to postgresql.conf, and create standby.signal or recovery.signal in its place. Without that file, it starts as a primary.`,
    },
  ],
  [
    'bad-setting',
    /(logical )?replication slot "[^"]*" exists, but "?wal_level|too many replication slots active before shutdown/,
    {
      advice: t`Restore the earlier wal_level and max_replication_slots on {name}. Drop the slots before you lower either.`,
    },
  ],
  [
    'restore-incomplete',
    /could not (locate required checkpoint record|find redo location)|WAL ends before (end of online backup|consistent recovery)/,
    {
      advice: t`Give {name} the WAL of its base backup, with restore_command and recovery.signal or standby.signal, or take a new backup. Do not delete the backup_label of a restored backup or run pg_resetwal: the data would be inconsistent.`,
    },
  ],
  [
    'restore-incomplete',
    /recovery ended before configured recovery target was reached|requested recovery stop point is before consistent/,
    {
      advice: t`Choose a recovery target for {name} that lies between the end of its base backup and the end of the archived WAL, and check that restore_command finds every segment.`,
    },
  ],
  [
    'corrupt',
    /could not locate a valid checkpoint record|invalid (primary )?checkpoint record|required WAL directory "[^"]*" does not exist/,
    {
      advice: t`The WAL of {name} is missing or damaged. Copy its data directory aside, and check that pg_wal is mounted. Then rebuild it from a healthy member, or restore a backup. Use pg_resetwal only as a last resort on a copy: it loses data.`,
    },
  ],
  [
    'corrupt',
    /could not access status of transaction \d+|WAL contains references to invalid pages|replication checkpoint has wrong magic|replication slot file "[^"]*" has wrong magic|missing chunk number \d+ for toast|could not read blocks? [\d.]+ in file "[^"]*": read only/,
  ],
  [
    'corrupt',
    /could not open (directory "pg_\w+(\/\w+)?"|file "global\/pg_\w+(\.map)?"): No such file/,
    {
      advice: t`Files or directories of {name}’s data directory are missing, as after an incomplete copy. Copy it again whole, with its empty directories, or restore a backup. Do not run initdb over it.`,
    },
  ],
  ['wraparound', /database is not accepting commands .*to avoid wraparound data loss/],
  ['wraparound-near', /database .* must be vacuumed (within|before) \d+ /],
  [
    'other-cluster',
    /database system identifier differs between the primary and standby|WAL file is from different database system/,
    {
      advice: t`{name} was not copied from this primary. Check primary_conninfo and the archive’s path. If they are right, move its data directory aside, and take a new base backup.`,
    },
  ],
  [
    'slot-invalidated',
    /invalidating (obsolete replication )?slot "/,
    {
      advice: t`Rebuild the standby or subscriber of the slot named in the log on {name}, and create the slot again. Raise max_slot_wal_keep_size as far as the disk allows.`,
    },
  ],
  [
    'bad-setting',
    /Error: Database is uninitialized and superuser password is not specified/,
    {
      advice: t`For a new server, set POSTGRES_PASSWORD on {name}. For one that had data, check its volume first: the data directory is empty.`,
    },
  ],
  ['slot-missing', /could not start WAL streaming: ERROR: +replication slot "[^"]*" does not exist/],
  [
    'log-removed',
    /could not start WAL streaming: ERROR: +(can no longer (access|get changes from)|cannot read from logical) replication slot/,
  ],
  [
    'diverged',
    /could not start WAL streaming: ERROR: +requested starting point \S+ on timeline \d+ is not in|highest timeline \d+ of the primary is behind/,
  ],
  [
    'log-went-back',
    /could not (receive data from WAL stream|start WAL streaming): ERROR: +requested starting point \S+ is ahead of the WAL flush/,
  ],
  [
    'rewind-failed',
    /pg_rewind: (error|fatal): +target server needs to use either data checksums/,
    {
      advice: t`pg_rewind needs wal_log_hints or data checksums from before the failover. Save the writes that only {name} has, rebuild it from the primary, and turn on wal_log_hints.`,
    },
  ],
  ['rewind-failed', /pg_rewind: (error|fatal): /],
  ['setting-too-low', /hot standby is not possible because \w+ = \d+ is a lower setting/],
  [
    'connection-limit',
    new RegExp(`(${NO_STANDBY}.*)?number of requested standby connections exceeds`),
    {
      advice: t`Raise max_wal_senders on the source of {name}, first on its standbys, or end the senders that are no longer needed.`,
    },
  ],
  [
    'login-refused',
    new RegExp(
      `${NO_STANDBY}.*(permission denied to start WAL|must be superuser or replication|role "[^"]*" does not exist)`,
    ),
  ],
  ['login-refused', /pg_basebackup: (error: )?.*(authentication failed|no pg_hba\.conf entry|no password supplied)/],
  [
    'replica-rejected',
    /no pg_hba\.conf entry for replication connection/,
    {
      advice: t`Add a replication entry for the standby’s user and address to pg_hba.conf on the source, and reload it. The database “all” does not cover replication. Do not use trust.`,
    },
  ],
  ['transfer-failed', /pg_basebackup: (error: |could not )/],
  [
    'archive-failed',
    /archive command (failed with exit code|was terminated)|archiving (write-ahead|transaction) log file "[^"]*" failed too many times/,
  ],
  [
    'too-few-replicas',
    /canceling (the )?wait for synchronous replication/,
    {
      advice: t`Commits on {name} waited for a synchronous standby. Bring it back, or correct synchronous_standby_names. The canceled transactions are committed on {name}, so do not repeat them blindly.`,
    },
  ],
]

export const ADVICE: Advice = {
  'disk-full': t`Enlarge the volume of {name}, or free space outside its data directory. Then look for an inactive replication slot or a failing archive_command that retains WAL. Never delete files in pg_wal.`,
  'log-removed': t`Let {name} fetch the missing WAL with restore_command, or rebuild it with a new base backup. Then keep WAL for it with a replication slot or wal_keep_size.`,
  diverged: t`The timeline of {name} has forked from its source’s. Confirm which member is the primary, and save the writes that only {name} has. Then run pg_rewind, or take a new base backup. Do not promote it.`,
  'setting-too-low': t`Raise the setting named in the log on {name} to at least the primary’s value, and restart it. Raise such settings on the standbys first, and lower them on the primary first.`,
  'login-refused': t`Check the user and password in primary_conninfo on {name}, the user’s REPLICATION attribute, and the replication entry for its address in the source’s pg_hba.conf.`,
  'connection-limit': t`Find the clients that hold the connections to {name} in pg_stat_activity, and shrink their pools or add a pooler. For “too many open files”, raise the limit on open files.`,
}
