/**
 * The steps of causes that only a log line shows. None discards data or chooses a leader, unless it is in `REPAIRS`.
 */
import { t } from '../../base'
import type { Step } from '../steps'

const inLog = (code: string, text: Step['text']): Step => ({ code, text, opens: 'logs' })
const beforeStart = (code: string, text: Step['text']): Step => ({ ...inLog(code, text), isUnverifiable: true })

export const LOG_STEPS = {
  matchVersion: beforeStart(
    'match-version',
    t`Run the version that wrote the data on {name}, and upgrade from there by the engine’s procedure. Do not delete or edit the data files.`,
  ),
  findLockHolder: beforeStart(
    'find-lock-holder',
    t`Find the other process or container that uses the data directory of {name}. Do not delete the lock file while one runs: two servers would damage the data.`,
  ),
  checkDataPath: beforeStart(
    'check-data-path',
    t`Check the path of the data directory on {name}, and that the right volume is mounted there. Do not initialize or empty a directory that should hold data.`,
  ),
  compareIdentity: inLog(
    'compare-identity',
    t`Compare the IDs in the log on {name} with its settings, its volume and the addresses of its peers. Do not edit or delete the stored ID.`,
  ),
  assignId: beforeStart(
    'assign-id',
    t`Find the running server that has the name or ID of {name}, and give each server its own.`,
  ),
  compareMembers: inLog(
    'compare-members',
    t`Compare the name, address and peers of {name} with the cluster’s list of members.`,
  ),
  prepareHost: beforeStart('prepare-host', t`Give the host or container of {name} what its log reports as lacking.`),
  useOwnAccount: beforeStart('use-own-account', t`Run {name} as the unprivileged user that owns its data directory.`),
  installLibrary: beforeStart(
    'install-library',
    t`Install the library or plugin named in the log on {name}, built for this version of the server.`,
  ),
  restoreLog: beforeStart(
    'restore-log',
    t`Give {name} the archived log that its backup needs, or restore a complete backup. Do not reset the log: the data would be inconsistent.`,
  ),
  matchSecret: beforeStart(
    'match-secret',
    t`Give {name} the same key or credentials that its peers and its store expect.`,
  ),
  readDonorLog: inLog(
    'read-donor-log',
    t`Read the logs of {name} and of its donor for the reason: the copy’s login, its port, its tool or free space. Do not start {name} as a new cluster.`,
  ),
  vacuum: inLog(
    'vacuum',
    t`End the old transactions, prepared transactions and stale replication slots that hold back vacuum on {name}, and run a plain VACUUM in the database named in the log. Do not use VACUUM FULL or reset the transaction counter.`,
  ),
  repairArchiving: inLog(
    'repair-archiving',
    t`Correct the archive command on {name}, or its destination, before the log fills the disk. Do not delete log files that are not archived yet.`,
  ),
  createSlot: inLog(
    'create-slot',
    t`Create the replication slot for {name} on its current source, or correct the slot’s name.`,
  ),
  awaitRecovery: inLog(
    'await-recovery',
    t`Let {name} finish its recovery, and raise the start timeout or the startup probe that would interrupt it. Do not restart it or delete its log files.`,
  ),
  syncClocks: inLog('sync-clocks', t`Synchronize the clocks of {name} and its peers with NTP.`),
  findStall: inLog(
    'find-stall',
    t`Find what stalled the host of {name}: its disk, swapping, a CPU limit or a paused machine.`,
  ),
  repairSaving: inLog(
    'repair-saving',
    t`Check the free space, the permissions and the memory that {name} needs to save its data. Do not restart it before a save succeeds: it would lose the unsaved writes.`,
  ),
} as const

/** For log files alone. A console knows the members' present state, so it plans such a repair itself, and vets it. */
export const REPAIRS = {
  rebuildDamaged: inLog(
    'rebuild-damaged',
    t`Copy the data directory of {name} aside, and check its disk. Then rebuild it from a healthy member, or restore a backup. Do not run a forced repair on the only copy.`,
  ),
  rebuildDiverged: inLog(
    'rebuild-diverged',
    t`Confirm which member is the primary, and save the writes that only {name} has. Then rewind or rebuild it from the primary. Do not promote it.`,
  ),
  rebuildBehind: inLog(
    'rebuild-behind',
    t`Restore the missing log from an archive, or rebuild {name} from the primary. Then keep more log. Do not skip the gap.`,
  ),
  joinAfresh: inLog(
    'join-afresh',
    t`Make sure that the other members are a healthy cluster with the data that you need. Then move the data directory of {name} aside, and add it as a new member.`,
  ),
  bootstrapNewest: inLog(
    'bootstrap-newest',
    t`If any member still runs as the cluster, start {name} normally, so that it joins. Otherwise compare the positions of all members, and bootstrap only the most advanced. Do not force this one: it may lack writes.`,
  ),
  reachPeers: inLog(
    'reach-peers',
    t`Check that the peers of {name} are running, and that it can reach them at the addresses and ports in its log. Do not force a new cluster while they may be running.`,
  ),
  restoreReplicas: inLog(
    'restore-replicas',
    t`Bring back the replicas that {name} is waiting for, or lower the required number to what the cluster has. A lower number weakens durability.`,
  ),
  recoverPrimary: inLog(
    'recover-primary',
    t`Bring back the former primary, or find out why no replica qualifies: its lag, its link or its priority. Promoting one by force loses the writes that it lacks.`,
  ),
  examineCrash: inLog(
    'examine-crash',
    t`Keep the crash report of {name}, and look up its first frames in the engine’s release notes. Check the host’s memory and disk, and copy the data directory before any repair.`,
  ),
  findKiller: inLog(
    'find-killer',
    t`Look for an out-of-memory kill in the kernel log of {name}’s host, or in the status of its container. If there is one, lower the memory settings or raise the limit.`,
  ),
  finishUpgrade: inLog('finish-upgrade', t`Back up {name}, and run the engine’s upgrade of its system tables.`),
} as const
