/**
 * The facts from which `core/progress/` judges whether work gets done, and its findings. A driver omits each fact that
 * its engine lacks, or that it could not read in this poll: an omitted fact is never good news.
 */
import type { Localized, Text } from '../base'
import type { ActivitySample } from './activity'
import type { ClientLimit, LimitFacts } from './client-limits'
import type { ClientCounters } from './client-writes'

/** The session at the head of a lock queue, if the engine proves which it is. */
export interface Blocker {
  /** As the list of sessions has it, and the verb `terminate` takes it. */
  readonly sessionId?: string
  readonly application?: string
}

/** Why, as far as the engine reveals it. A reason explains a finding, and never makes one. */
export interface ProgressReason {
  /** The engine's own rule, which is raised in place of the shared issue. Its `value` is the duration in ms. */
  readonly rule?: `${string}.${string}`
  /** The rule is about the cluster, so that the findings of several members are one issue. */
  readonly isClusterWide?: true
  /** The affected table, file or thread. */
  readonly subject?: string
  /** A wait event, an error or a session. Never a statement's text. */
  readonly detail?: Text
  /** Empty for a lock whose holder is unknown. */
  readonly blocker?: Blocker
  /** A shorter patience, where this state is never normal for that long. Only with `rule`. */
  readonly afterMs?: number
}

export interface WaitingWrites {
  /**
   * `commit`: for anything that every write needs, such as the disk, a quorum, flow control or a global lock, or for
   * something unknown. Work that is merely long, readers, and waiters on advisory locks are not reported.
   */
  readonly on: 'commit' | 'table-lock' | 'row-lock'
  /** Omitted if the engine shows only that some wait. */
  readonly count?: number
  /** How long the oldest has waited, by the engine's clock. Not the age of its statement, if that worked before. */
  readonly oldestMs?: number
  /** Identifies the transaction at the head of the queue, so that a queue lasts although its waiters time out. */
  readonly blockerId?: string
  /** They may not be writes. A stall then leaves writes unknown. */
  readonly isUncertain?: true
  /** It shows only by comparison with the previous poll, so a quiet cluster's rest between the two counts. */
  readonly isInferred?: boolean
  readonly reason?: ProgressReason
}

/** A counter since the member started. */
export interface FailureCount {
  readonly total: number
  /** The engine shows that what made them fail is over. A counter that stands still does not. */
  readonly isCauseGone?: boolean
  readonly reason?: ProgressReason
}

/** One step of replication. */
export interface StepFacts {
  readonly position: bigint
  /** Whether it has work, if the positions cannot show that. Default: it is behind the step before it. */
  readonly isBehind?: boolean
  /** Changes while it works on one large item, and its position cannot: bytes read, rows changed. */
  readonly activity?: bigint | number | string
  /** How long it has had work and stood still, if the engine tells. A single look depends on it. */
  readonly stillForMs?: number
  readonly reason?: ProgressReason
}

export interface ReplicaFacts {
  /** Default: the reporter. */
  readonly memberId?: string
  /** What it has stored, comparable with the leader's `logEnd`. Omitted where it is meant to trail. */
  readonly received?: StepFacts
  /** Comparable with `received`. Omitted for a delayed replica. */
  readonly applied?: StepFacts
  /** While it takes a full copy: a value that differs for each attempt. */
  readonly copy?: { readonly attempt: number | string; readonly reason?: ProgressReason }
}

export interface GroupFacts {
  /** The age of these facts, if they come from a cache. */
  readonly ageMs?: number
  /**
   * Changes when a client's write completes, and only then: not by heartbeats, background work, rejected writes or
   * polls. A change at any member counts for its group, so a replica that merely replays omits it. A number that falls
   * is a restart.
   */
  readonly commits?: bigint | number | string
  /** The age of the last commit, if the engine tells. */
  readonly committedAgoMs?: number
  /** Empty if none waits. */
  readonly waiting?: readonly WaitingWrites[]
  /**
   * The engine shows that a write would not wait now, as by a request that has passed where writes do. This ends a
   * stall without a commit. An empty `waiting` does not, since its clients may have given up.
   */
  readonly isPassable?: boolean
  /** The uncommitted entries of a leader that has lost its majority, and still takes writes. */
  readonly stranded?: number
  /** With `afterMs: 0`, the driver knows that clients still wait there, whatever the new leader commits. */
  readonly strandedReason?: ProgressReason
  /** Writes that failed through the server's fault, unlike a duplicate key or a missing grant. */
  readonly failedWrites?: FailureCount
  /** Reported by the leader: the position that its replicas have to reach. */
  readonly logEnd?: bigint
  readonly replicas?: readonly ReplicaFacts[]
  /** Cheap counters, read at `position`, that are equal on all members at that position: "keys=12". */
  readonly contents?: { readonly position: string; readonly counters: string }
  /** In a broker: deliveries. `isBehind` while messages are ready and consumers are connected. */
  readonly delivered?: StepFacts
}

/** The outcome of a request that was sent since the last poll. The last outcome stands until the next. */
export interface RequestOutcome {
  /** As the engine's documentation calls it: a path, a command, a view. */
  readonly name: string
  /** Null if it succeeded. */
  readonly error: Text | null
  /**
   * `client`: it failed on the path that every client's request takes. `connect`: a new connection. `health`: the
   * engine's own check. Any other request counts only once it has succeeded.
   */
  readonly kind?: 'client' | 'connect' | 'health'
  readonly reason?: ProgressReason
}

/** A full copy that is under way. */
export interface CopyFacts extends Omit<Joining, 'isUnconfirmed'> {
  /** Differs for each attempt, if the engine tells them apart. */
  readonly attempt?: number | string
  /** In the stage `preparing`: its source has not begun to work on it. */
  readonly isQueued?: true
  /** In the stage `catching-up`: how much of the copy it has loaded. */
  readonly loadedBytes?: number
}

/** It may be a backup job's. */
export interface SentCopy extends CopyFacts {
  /** The receiver's host, with its port if the source knows it. */
  readonly to: string
}

/** Only the members of an engine that reports these can be joining. */
export interface JoinFacts {
  /** It has no complete copy of the data, and shows no sign of having had one. */
  readonly lacksData?: true
  /** The copy that it takes, as far as it shows that itself. */
  readonly copy?: CopyFacts
  readonly sends?: readonly SentCopy[]
  /** Its lag while it replicates, where its positions cannot be compared with a `logEnd`. */
  readonly behindSeconds?: number
}

/** Without `groups`, the facts are those of the member's only group. With it, they cover the member as a whole. */
export interface ProgressFacts extends GroupFacts {
  /** By id. A group without pending work may be left out, so the map is omitted if it could not be read. */
  readonly groups?: ReadonlyMap<string, GroupFacts>
  /**
   * Connections turned away by a limit, unlike failed logins. `stopsWriters` is false if the server has room for other
   * clients, as under a limit for each address.
   */
  readonly rejectedConnections?: FailureCount & Pick<LimitFacts, 'stopsWriters'>
  readonly limits?: readonly LimitFacts[]
  readonly join?: JoinFacts
  readonly clients?: ClientCounters
  readonly activity?: ActivitySample
  readonly requests?: readonly RequestOutcome[]
}

/** The kinds of finding, each with the issue that it raises unless its reason names a rule. */
export const FINDING_CODES = {
  stalled: 'writes-stalled',
  failing: 'writes-failing',
  client: 'writes-failing',
  'some-failing': 'writes-failing',
  commit: 'writes-waiting',
  'table-lock': 'writes-waiting',
  'row-lock': 'writes-waiting',
  uncertain: 'writes-waiting',
  unconfirmed: 'writes-unconfirmed',
  connect: 'connections-rejected',
  received: 'member-stalled',
  applied: 'member-stalled',
  copy: 'member-stalled',
  'first-copy': 'member-stalled',
  contents: 'member-diverged',
  delivered: 'delivery-stalled',
  request: 'request-failing',
  health: 'request-failing',
} as const
export type ProgressCode = (typeof FINDING_CODES)[keyof typeof FINDING_CODES]
export type FindingKind = keyof typeof FINDING_CODES

export interface ProgressFinding
  extends Pick<ProgressReason, 'rule' | 'isClusterWide' | 'blocker'>, Localized<'subject' | 'detail'> {
  readonly kind: FindingKind
  readonly subject?: string
  readonly detail?: string
  /** Console clock. */
  readonly sinceMs: number
  /** Default: the reporter. */
  readonly memberId?: string
  /** Only in a multi-group cluster: the first of the groups that it applies to. */
  readonly groupId?: string
  /** Of waiting writes, of attempts, or of the connections that a limit has rejected. */
  readonly count?: number
  /** Which writes it stops at this member. */
  readonly stops?: 'all' | 'some'
}

/** The state of a member that has never replicated, while its first copy advances. It is no fault. */
export interface Joining {
  /** `preparing`: its source makes a checkpoint or a snapshot. `catching-up`: it loads the copy, or replays the log. */
  readonly stage: 'preparing' | 'copying' | 'catching-up'
  readonly copiedBytes?: number
  /** The source's estimate, which `copiedBytes` may exceed. */
  readonly totalBytes?: number
  /** The copy has not been seen to move, or its present stage shows no progress. It may have stalled. */
  readonly isUnconfirmed?: true
}

/** Below 1, since the total is an estimate and the copy is not complete. */
export const joinedShareOf = ({ copiedBytes, totalBytes }: Joining): number | undefined =>
  copiedBytes === undefined || !totalBytes ? undefined : Math.min(0.99, copiedBytes / totalBytes)

/** What the console has concluded from a member's facts so far. */
export interface ProgressObservation extends Localized<'rejectsClients'> {
  /** When it was last seen to commit, to the second; null if never. Omitted if commits cannot be seen. */
  readonly committedAtMs?: number | null
  /** Writes wait or fail, if only briefly so far. */
  readonly hasObstacle?: true
  /** The poll failed with this error, which every new client of the running member gets. */
  readonly rejectsClients?: string
  /** That error is about a certificate that has expired, or is not valid yet. */
  readonly hasInvalidCertificate?: true
  /** Those that reject clients, and the fullest. */
  readonly limits?: readonly ClientLimit[]
  readonly findings?: readonly ProgressFinding[]
}
