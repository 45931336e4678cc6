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
    text: t`Free disk space on {name}, but do not delete any of the engine’s files.`,
    opens: 'hosts',
  },
  repairDisk: {
    code: 'repair-disk',
    text: t`Repair the disk and the file system on {name}.`,
    opens: 'hosts',
    isUnverifiable: true,
  },
  relieveDisk: {
    code: 'relieve-disk',
    text: t`Find what is slowing the disk on {name}, and move that workload elsewhere.`,
    opens: 'hosts',
  },
  freeMemory: {
    code: 'free-memory',
    text: t`Free up memory on {name}’s host, or lower the member’s memory settings.`,
    opens: 'hosts',
    isUnverifiable: true,
    isPreventive: true,
  },
  checkStatement: {
    code: 'check-statement',
    text: t`Check memory use on {name}, and the statement that the killed process was running.`,
    opens: 'logs',
    isPreventive: true,
  },
  raiseMemoryLimit: {
    code: 'raise-memory-limit',
    text: t`Raise the memory limit on {name}, but by no more than its host can spare.`,
    opens: 'member',
    freesLeader: true,
  },
  raiseQuota: {
    code: 'raise-quota',
    text: t`Raise the storage limit on {name}, but by no more than its disk can spare.`,
    opens: 'health',
    freesLeader: true,
  },
  raiseAccountLimit: {
    code: 'raise-account-limit',
    text: t`Raise the storage limit of the account named in the alert.`,
    opens: 'health',
    freesLeader: true,
  },
  freeConnections: {
    code: 'free-connections',
    text: t`Find the client that holds the most connections to {name}, and shrink its connection pool.`,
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
    text: t`Bring {name}’s host back up.`,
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
    text: t`Correct the certificate or TLS setting reported in the log on {name}.`,
    opens: 'logs',
    isUnverifiable: true,
  },
  correctSetting: {
    code: 'correct-setting',
    text: t`Correct the setting named in the log on {name}.`,
    opens: 'logs',
    isUnverifiable: true,
  },
  freePort: {
    code: 'free-port',
    text: t`Find the process that is using the port on {name}.`,
    opens: 'logs',
    isUnverifiable: true,
  },
  correctPermissions: {
    code: 'correct-permissions',
    text: t`Correct the owner and mode of the files named in the log on {name}.`,
    opens: 'logs',
    isUnverifiable: true,
  },
  raiseStartTimeout: {
    code: 'raise-start-timeout',
    text: t`Raise TimeoutStartSec in the systemd unit for {name}.`,
    opens: 'logs',
    isUnverifiable: true,
  },
  raiseSetting: {
    code: 'raise-setting',
    text: t`Raise the setting named in the log on {name}, and restart the member.`,
    opens: 'logs',
  },
  raiseBufferLimit: {
    code: 'raise-buffer-limit',
    text: t`Raise the output buffer limit for replicas on {name}.`,
    opens: 'member',
  },
  correctLogin: {
    code: 'correct-login',
    text: t`Correct the replication login on {name}, or the access rules on the replication source.`,
    opens: 'logs',
  },
  resolveConflict: {
    code: 'resolve-conflict',
    text: t`Repair the data identified in the log on {name}, and resume replication.`,
    opens: 'logs',
  },
  compareCopies: {
    code: 'compare-copies',
    text: t`Find out whether the primary still has all the data of {name}, before you rebuild or reconnect a replica.`,
    opens: 'replication',
  },
  repairNetwork: {
    code: 'repair-network',
    text: t`Repair the network between {name} and the rest of the cluster.`,
    opens: 'topology',
    mayRevive: true,
  },
  reachStore: {
    code: 'reach-store',
    text: t`Check the coordination store, and the network path to it from {name}.`,
    opens: 'logs',
  },
  releaseLock: {
    code: 'release-lock',
    text: t`Find the session that holds the lock on {name}, and ask its owner to release the lock.`,
    opens: 'sessions',
  },
  unlockWrites: {
    code: 'unlock-writes',
    text: t`Make sure that no backup is still copying files from {name}, and run db.fsyncUnlock() there.`,
    opens: 'sessions',
  },
  changeServerId: {
    code: 'change-server-id',
    text: t`Assign the cloned server a unique ID, and restart its replication.`,
    opens: 'replication',
  },
  examineStatement: {
    code: 'examine-statement',
    text: t`Look at the client’s slow statement on {name}: its plan, its indexes and its triggers.`,
    opens: 'health',
  },
  avoidCommand: {
    code: 'avoid-command',
    text: t`Stop clients from running the slow command {command} on {name}.`,
    opens: 'sessions',
    isPreventive: true,
  },
  shortenFork: {
    code: 'shorten-fork',
    text: t`Turn off transparent huge pages on {name}’s host, or take snapshots on a replica.`,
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
    text: t`Provide {name}’s pod with the resource named in its eviction message.`,
    opens: 'logs',
    isPreventive: true,
  },
  schedulePod: {
    code: 'schedule-pod',
    text: t`Check that an uncordoned node can host {name}’s pod and its volume.`,
    opens: 'logs',
  },
  closeSessions: {
    code: 'close-sessions',
    text: t`Close the applications’ open connections to {name}, so that it can finish shutting down.`,
    opens: 'logs',
  },
  reduceLoad: { code: 'reduce-load', text: t`Reduce the load on {name}.`, opens: 'health' },
  relieveReplica: {
    code: 'relieve-replica',
    text: t`Find what is slowing replication on {name}: its disk, its link or a lock.`,
    opens: 'replication',
    freesLeader: true,
  },
  readLog: {
    code: 'read-log',
    text: t`Look for the cause in {name}’s log before you restart anything.`,
    opens: 'logs',
  },
  readContainerLog: {
    code: 'read-container-log',
    text: t`Read the log of {name}’s container to find out why its entrypoint does not start the server.`,
    opens: 'logs',
  },
  guardCopy: {
    code: 'guard-copy',
    text: t`In the command of {name}’s container, put the data copy behind this test: {command}. Then recreate the container.`,
    opens: 'logs',
  },
  restoreMembers: {
    code: 'restore-members',
    text: t`Bring back the members that are down, cut off or lagging.`,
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
    text: t`Check replication on {name}: its source, its link and its log.`,
    opens: 'replication',
  },
  checkRoute: {
    code: 'check-route',
    text: t`Check the address of {name}, and the network path to it from Quorate.`,
    opens: 'credentials',
  },
  mapAddress: {
    code: 'map-address',
    text: t`Publish each member’s port, and map its announced address to the published one.`,
    opens: 'credentials',
  },
  enterCredentials: {
    code: 'enter-credentials',
    text: t`Correct the credentials that Quorate uses to log in.`,
    opens: 'credentials',
  },
  grantAccess: { code: 'grant-access', text: t`Grant the monitoring user the missing privileges.`, opens: 'readiness' },
  liftReadOnly: {
    code: 'lift-read-only',
    text: t`Find out why writes were turned off on {name} before you turn them back on.`,
    opens: 'logs',
    freesLeader: true,
  },
  restoreSync: {
    code: 'restore-sync',
    text: t`Check that the standbys are streaming, and turn synchronous replication on again.`,
    opens: 'replication',
  },
  resumeReplication: {
    code: 'resume-replication',
    text: t`Find out why replication was stopped on {name}, before you resume it.`,
    opens: 'logs',
  },
  startConsumer: {
    code: 'start-consumer',
    text: t`Read the log of the slot’s consumer, and get it to consume from {name} again.`,
    opens: 'replication',
  },
  checkConsumers: {
    code: 'check-consumers',
    text: t`Check that the consumers are running, and read their logs.`,
    opens: 'health',
  },
  retainLog: {
    code: 'retain-log',
    text: t`Increase log retention, so that members can still catch up.`,
    opens: 'replication',
  },
  addReplicas: { code: 'add-replicas', text: t`Add replicas on two more members.`, opens: 'replication' },
  endScript: {
    code: 'end-script',
    text: t`Terminate the script that is blocking {name}.`,
    opens: 'sessions',
    freesLeader: true,
  },
  checkHolder: { code: 'check-holder', text: t`Check the pods that should hold the lease.`, opens: 'topology' },
  isolateMember: {
    code: 'isolate-member',
    text: t`Keep clients away from {name}, and save the data that they wrote to it.`,
    opens: 'member',
  },
  redirectClients: {
    code: 'redirect-clients',
    text: t`Redirect clients from {name} to the other members.`,
    opens: 'member',
  },
  admitClients: {
    code: 'admit-clients',
    text: t`Find which limit is making {name} reject clients, and who is exhausting it.`,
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
    text: t`Restart the failover manager on {name}: nothing else will demote the member.`,
    opens: 'logs',
  },
  reachMember: {
    code: 'reach-member',
    text: t`Check {name}’s host and network: the member is hung or unreachable.`,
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
