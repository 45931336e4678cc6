/** The next steps that causes and rules name. The judge adds those that follow from the state of the members. */
import { t, type Translations } from '../base'
import type { AdviceTarget } from './advice-targets'

export interface Step {
  /** Public: programs read it as the code of an incident's next step. */
  readonly code: string
  /** One instruction without a condition. {name} is the member. */
  readonly text: Translations
  readonly opens: AdviceTarget
  /** Only a start shows whether the step was followed, so it leads on to the repair. */
  readonly isUnverifiable?: true
  /** The step keeps the fault from returning, so it also holds once the incident is over. */
  readonly isPreventive?: true
  /** The step ends a stop of writes that lies with the leader itself, whichever other member is down. */
  readonly freesLeader?: true
  /** After the step, a member may be back without a start that anybody has judged. */
  readonly mayRevive?: true
}

export const STEPS = {
  freeDisk: {
    code: 'free-disk',
    text: t`Free space on the disk of {name}, but delete none of the engine’s files.`,
    opens: 'hosts',
  },
  repairDisk: {
    code: 'repair-disk',
    text: t`Repair the disk and the file system of {name}.`,
    opens: 'hosts',
    isUnverifiable: true,
  },
  relieveDisk: {
    code: 'relieve-disk',
    text: t`Find what slows the disk of {name}, and move that work away.`,
    opens: 'hosts',
  },
  freeMemory: {
    code: 'free-memory',
    text: t`Free memory on the host of {name}, or lower its memory settings.`,
    opens: 'hosts',
    isUnverifiable: true,
    isPreventive: true,
  },
  checkStatement: {
    code: 'check-statement',
    text: t`Check the memory of {name}, and the statement that its killed process ran.`,
    opens: 'logs',
    isPreventive: true,
  },
  raiseMemoryLimit: {
    code: 'raise-memory-limit',
    text: t`Raise the memory limit of {name}, within what its host can spare.`,
    opens: 'member',
    freesLeader: true,
  },
  raiseQuota: {
    code: 'raise-quota',
    text: t`Raise the storage limit of {name}, within what its disk can spare.`,
    opens: 'health',
    freesLeader: true,
  },
  raiseAccountLimit: {
    code: 'raise-account-limit',
    text: t`Raise the storage limit of the account that the alert names.`,
    opens: 'health',
    freesLeader: true,
  },
  freeConnections: {
    code: 'free-connections',
    text: t`Shrink the pool of the client that holds most connections to {name}.`,
    opens: 'sessions',
    freesLeader: true,
  },
  resumeProcess: {
    code: 'resume-process',
    text: t`Keep clients away from {name}, and resume its suspended process.`,
    opens: 'member',
    mayRevive: true,
  },
  startHost: {
    code: 'start-host',
    text: t`Bring the host of {name} back up.`,
    opens: 'hosts',
    isUnverifiable: true,
    mayRevive: true,
  },
  restoreFile: {
    code: 'restore-file',
    text: t`Restore the file that {name} reports missing, or correct its path.`,
    opens: 'logs',
    isUnverifiable: true,
  },
  correctHostName: {
    code: 'correct-host-name',
    text: t`Correct the host name that {name} cannot resolve, or its DNS record.`,
    opens: 'logs',
    isUnverifiable: true,
  },
  correctTls: {
    code: 'correct-tls',
    text: t`Correct the certificate or TLS setting that the log of {name} reports.`,
    opens: 'logs',
    isUnverifiable: true,
  },
  correctSetting: {
    code: 'correct-setting',
    text: t`Correct the setting that the log of {name} names.`,
    opens: 'logs',
    isUnverifiable: true,
  },
  freePort: {
    code: 'free-port',
    text: t`Find the process that holds the port of {name}.`,
    opens: 'logs',
    isUnverifiable: true,
  },
  correctPermissions: {
    code: 'correct-permissions',
    text: t`Correct the owner and mode of the files that the log of {name} names.`,
    opens: 'logs',
    isUnverifiable: true,
  },
  raiseStartTimeout: {
    code: 'raise-start-timeout',
    text: t`Raise TimeoutStartSec in the unit of {name}.`,
    opens: 'logs',
    isUnverifiable: true,
  },
  raiseSetting: {
    code: 'raise-setting',
    text: t`Raise the setting that the log of {name} names, and restart it.`,
    opens: 'logs',
  },
  raiseBufferLimit: {
    code: 'raise-buffer-limit',
    text: t`Raise the output buffer limit for replicas on {name}.`,
    opens: 'member',
  },
  correctLogin: {
    code: 'correct-login',
    text: t`Correct the replication login of {name}, or the access rules of its source.`,
    opens: 'logs',
  },
  resolveConflict: {
    code: 'resolve-conflict',
    text: t`Repair the data that the log of {name} names, and resume its replication.`,
    opens: 'logs',
  },
  repairNetwork: {
    code: 'repair-network',
    text: t`Repair the network between {name} and the rest of the cluster.`,
    opens: 'topology',
    mayRevive: true,
  },
  reachStore: { code: 'reach-store', text: t`Check the store, and the network from {name} to it.`, opens: 'logs' },
  releaseLock: {
    code: 'release-lock',
    text: t`Find the session that holds the lock on {name}, and have it released.`,
    opens: 'sessions',
  },
  unlockWrites: {
    code: 'unlock-writes',
    text: t`Make sure that no backup still copies the files of {name}, and run db.fsyncUnlock() there.`,
    opens: 'sessions',
  },
  changeServerId: {
    code: 'change-server-id',
    text: t`Give the cloned server an ID of its own, and restart its replication.`,
    opens: 'replication',
  },
  avoidCommand: {
    code: 'avoid-command',
    text: t`Keep clients from running the slow command {command} on {name}.`,
    opens: 'sessions',
    isPreventive: true,
  },
  shortenFork: {
    code: 'shorten-fork',
    text: t`Turn off transparent huge pages on the host of {name}, or take snapshots on a replica.`,
    opens: 'hosts',
    isPreventive: true,
  },
  relieveHeap: {
    code: 'relieve-heap',
    text: t`Reduce the load on {name}, or enlarge its heap.`,
    opens: 'health',
    isPreventive: true,
  },
  relieveNode: {
    code: 'relieve-node',
    text: t`Give the pod of {name} the resource that its eviction names.`,
    opens: 'logs',
    isPreventive: true,
  },
  schedulePod: {
    code: 'schedule-pod',
    text: t`Check that an uncordoned node can take the pod of {name} and its volume.`,
    opens: 'logs',
  },
  closeSessions: {
    code: 'close-sessions',
    text: t`Close the applications’ open connections to {name}, so that its shutdown ends.`,
    opens: 'logs',
  },
  reduceLoad: { code: 'reduce-load', text: t`Reduce the load on {name}.`, opens: 'health' },
  relieveReplica: {
    code: 'relieve-replica',
    text: t`Find what slows replication on {name}: its disk, its link or a lock.`,
    opens: 'replication',
    freesLeader: true,
  },
  readLog: {
    code: 'read-log',
    text: t`Read the log of {name} for the reason, before you restart anything.`,
    opens: 'logs',
  },
  restoreMembers: {
    code: 'restore-members',
    text: t`Bring back the members that are down, cut off or behind.`,
    opens: 'topology',
    mayRevive: true,
  },
  coverSlots: {
    code: 'cover-slots',
    text: t`Find out which node held the keys of the unassigned slots, before you assign them again.`,
    opens: 'topology',
  },
  checkReplication: {
    code: 'check-replication',
    text: t`Check the replication of {name}: its source, its link and its log.`,
    opens: 'replication',
  },
  checkRoute: {
    code: 'check-route',
    text: t`Check the address of {name}, and the route to it from Quorate.`,
    opens: 'credentials',
  },
  mapAddress: {
    code: 'map-address',
    text: t`Publish each member’s port, and map its announced address to the published one.`,
    opens: 'credentials',
  },
  enterCredentials: {
    code: 'enter-credentials',
    text: t`Correct the credentials with which Quorate logs in.`,
    opens: 'credentials',
  },
  grantAccess: { code: 'grant-access', text: t`Grant the monitoring user the missing rights.`, opens: 'readiness' },
  liftReadOnly: {
    code: 'lift-read-only',
    text: t`Find out why writes were turned off on {name}, before you turn them on.`,
    opens: 'logs',
    freesLeader: true,
  },
  restoreSync: {
    code: 'restore-sync',
    text: t`Check that the standbys stream, and turn synchronous replication on again.`,
    opens: 'replication',
  },
  resumeReplication: {
    code: 'resume-replication',
    text: t`Find out why replication was stopped on {name}, before you resume it.`,
    opens: 'logs',
  },
  startConsumer: {
    code: 'start-consumer',
    text: t`Start the consumer of the slot on {name} again.`,
    opens: 'replication',
  },
  checkConsumers: {
    code: 'check-consumers',
    text: t`Check that the consumers run, and read their logs.`,
    opens: 'health',
  },
  retainLog: {
    code: 'retain-log',
    text: t`Retain more log, so that members can still catch up.`,
    opens: 'replication',
  },
  addReplicas: { code: 'add-replicas', text: t`Add replicas on two more members.`, opens: 'replication' },
  endScript: { code: 'end-script', text: t`End the script that blocks {name}.`, opens: 'sessions', freesLeader: true },
  checkHolder: { code: 'check-holder', text: t`Check the pods that should hold the lease.`, opens: 'topology' },
  isolateMember: {
    code: 'isolate-member',
    text: t`Keep clients away from {name}, and save what they wrote there.`,
    opens: 'member',
  },
  redirectClients: {
    code: 'redirect-clients',
    text: t`Send the clients of {name} to the other members.`,
    opens: 'member',
  },
  admitClients: {
    code: 'admit-clients',
    text: t`Find the limit at which {name} turns clients away, and who uses it up.`,
    opens: 'sessions',
    freesLeader: true,
  },
  recreateSlot: {
    code: 'recreate-slot',
    text: t`Drop the invalid slot on {name}, and rebuild its consumer.`,
    opens: 'replication',
  },
  rebuild: { code: 'rebuild', text: t`Rebuild {name} from the leader.`, opens: 'member' },
  startManager: {
    code: 'start-manager',
    text: t`Start the failover manager of {name} again: nothing else demotes it.`,
    opens: 'logs',
  },
  reachMember: {
    code: 'reach-member',
    text: t`Check the host and the network of {name}: it hangs or is cut off.`,
    opens: 'member',
    mayRevive: true,
  },
} as const satisfies Readonly<Record<string, Step>>

/** Returns the same step in an engine's own terms. */
export const reworded = (step: Step, text: Translations): Step => ({ ...step, text })

const BY_CODE = new Map<string, Step>(Object.values(STEPS).map((step) => [step.code, step]))

export const stepByCode = (code: string): Step | undefined => BY_CODE.get(code)

export const STEP_MESSAGES = Object.fromEntries(
  Object.values(STEPS).map(({ code, text }) => [`step.${code}`, text]),
) as Readonly<Record<`step.${(typeof STEPS)[keyof typeof STEPS]['code']}`, Translations>>
