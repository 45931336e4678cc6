/** The results of deriving a ClusterMoment. The UI, alerts and the CLI show these and derive nothing themselves. */
import type { Localized } from '../base'
import type {
  EntryReport,
  Blocker,
  EngineRuleCode,
  Epoch,
  GroupKind,
  Ineligibility,
  Joining,
  KeyExchange,
  Lag,
  LeaderlessObservation,
  LimitName,
  Measured,
  MemberLocation,
  PlannedStop,
  Position,
  Reachability,
  ReplicationRoute,
  ReportedValue,
  Role,
  Stage,
  SyncState,
  Writes,
} from '../observation'
import type { SharedRuleCode, ThresholdName } from './rules'
import type { IsrState } from './isr'
import type { LimitUnit, Severity } from './rules/rule'
import type { MetricName } from './metrics'
import type { ShardsDerivation } from './shards/types'

/**
 * The state of a group or cluster, according to its members.
 * - quorate: every voter participates, as designed.
 * - at-risk: there is a quorum, but a voter is missing or unreliable.
 * - no-quorum: writes have stopped.
 * - starting: it has never had a quorum.
 * - stopped: it was stopped on purpose.
 * - unknown: too few members responded.
 */
export type QuorumState = 'quorate' | 'at-risk' | 'no-quorum' | 'starting' | 'stopped' | 'unknown'
/**
 * `behind`: the console is late in processing observations, so its data is stale. That implies nothing about the
 * members.
 */
export type ClusterState = QuorumState | 'behind'

/**
 * How urgently a cluster needs an operator.
 * - needs-you: writes have stopped, or the cluster is degraded and one more failure stops them.
 * - watch: it is degraded in any other way.
 * - well: it is healthy, or was stopped on purpose.
 */
export type AttentionLevel = 'needs-you' | 'watch' | 'well'

/** A message key with its parameters. They are in English, and `localized` has their translations. */
export interface LocalizedMessage extends Localized<string> {
  readonly key: string
  readonly parameters: Readonly<Record<string, string | number>>
  /**
   * The messages that follow. In a cluster summary, the first gives the write status, and these give the leader and the
   * problems.
   */
  readonly rest?: readonly LocalizedMessage[]
}

export interface QuorumMargin {
  readonly voters: number
  /** Voters that responded recently. */
  readonly answering: number
  /** Voters that responded and agree with the majority on the leader and the epoch. */
  readonly agreeing: number
  /** A lower bound on how many agreeing voters have violated the protocol, according to others. */
  readonly faulty: number
  readonly needed: number
  /**
   * How many more voters may fail before writes stop; negative if the quorum is already lost; null if unknown. Only
   * failover candidates count.
   */
  readonly canLose: number | null
  /** The cluster depends on another that is not attached, and that may tolerate fewer failures. */
  readonly isUpperBound?: true
  /** Members or failure domains whose loss alone would stop writes. */
  readonly critical: readonly string[]
}

/** A member's position in a group with a route. `alone`: the only member of the configuration. */
export type ChainPosition = 'head' | 'middle' | 'tail' | 'primary' | 'backup' | 'alone' | 'joining' | 'left-out'

export interface TopologyNode {
  readonly id: string
  readonly name: string
  readonly endpoint: string
  readonly role: Measured<Role>
  readonly reachability: Reachability
  readonly voter: boolean
  readonly expected: boolean
  readonly stale: boolean
  /** The time of the last response or failed poll; null if it was never polled. */
  readonly heardAtMs: number | null
  readonly fence: Measured<Epoch>
  readonly location?: MemberLocation
  /** The failure domain in which it is drawn. */
  readonly domain?: string
  /** It does not respond to the console, but nothing shows that it has failed. */
  readonly isUnobserved?: true
  /** With `isUnobserved`: the console has never reached it, but other members see it. */
  readonly isOutOfReach?: true
  /** The name of its host, if neither the console nor the other members can reach that. */
  readonly unreachableHost?: string
  /** A watcher that has never responded. */
  readonly isWatcher?: true
  /** The addresses of its replicas that the console cannot reach. They have no nodes of their own. */
  readonly unreachedPeers?: readonly string[]
  readonly plannedStop?: PlannedStop
  /** Its first copy advances. It raises no issue, counts toward no tolerance, and gets no route. */
  readonly joining?: Joining
  /** It reports being the leader, but another member leads in a later epoch. */
  readonly isDeposed?: true
  /** Another member holds a verifiable proof that this one violated the protocol. */
  readonly isProvenByzantine?: true
  /** During joint consensus: the only configuration in which it votes. */
  readonly half?: 'outgoing' | 'incoming'
  /** It lost its log and is being rebuilt from the others. It does not vote yet. */
  readonly isRefilling?: true
  /** It responds, but a fault keeps it from taking over. */
  readonly fault?: Ineligibility
  readonly place?: ChainPosition
  /** The member that sends it entries along the route. */
  readonly fedBy?: string
}

/** Directed. Two of them between two nodes may differ: a one-way fault is drawn as a half-line. */
export interface TopologyLink {
  readonly from: string
  readonly to: string
  readonly state: 'up' | 'down' | 'unknown'
  /** Set if the link is unstable, whether it is up or down just now. */
  readonly instability?: { readonly lossShare: number } | { readonly recentOutages: number }
  readonly rttMs: Measured<number>
  readonly bytesPerSecond: Measured<number>
  readonly messagesPerSecond: Readonly<Record<string, number>>
  readonly keyExchange?: KeyExchange
}

export type MatrixColumn = 'leader' | 'fence' | 'members' | 'last' | 'committed' | 'applied' | 'age'

export interface MatrixCell {
  readonly column: MatrixColumn
  /** The value as display text, or unknown with a reason. In the column `age`: the time of the observation, in ms. */
  readonly claim: ReportedValue<string>
  /** The comparison with the majority's value. `none`: the value is unknown, or there is nothing to compare it with. */
  readonly verdict: 'agrees' | 'differs' | 'behind' | 'none'
}

export interface DisagreementMatrix {
  readonly columns: readonly MatrixColumn[]
  readonly rows: readonly {
    readonly nodeId: string
    readonly name: string
    readonly stale: boolean
    readonly cells: readonly MatrixCell[]
  }[]
}

export interface Disagreement {
  readonly about: 'leader' | 'fence' | 'members' | 'leaders-in-one-reign'
  /** Each distinct value, with the members that report it. */
  readonly views: readonly { readonly value: string; readonly nodeIds: readonly string[] }[]
}

export interface FollowerLag {
  readonly nodeId: string
  readonly name: string
  /** The member that reports the lag. */
  readonly by: string
  readonly atMs: number
  readonly stage: Stage
  /** The source: reported by the leader, computed by the server, or the difference of two members' own positions. */
  readonly basis: Lag['basis']
  readonly entries: Measured<bigint>
  readonly bytes: Measured<bigint>
  /** The engine's own figure. Pages and commands show that of `replicationLagOf`. */
  readonly seconds: Measured<number>
  /** From the member's `LagAge`. Omitted if the polls cannot tell. */
  readonly polledSeconds?: number
  readonly silentForMs: Measured<number>
  /**
   * The growth of the lag per second (negative: shrinking), in entries, or in bytes if entries are unknown. Needs
   * earlier moments.
   */
  readonly trendPerSecond: Measured<number>
  /** The time to catch up at the current trend. */
  readonly etaSeconds: Measured<number>
  readonly flow: Measured<string>
  /** How far it is behind `by` at each stage that the engine distinguishes, in the unit of the log. */
  readonly behind?: { readonly [Each in Stage]?: Measured<bigint> }
  readonly sync?: SyncState
  readonly isSubscriber?: true
}

export interface LogPositions {
  readonly nodeId: string
  readonly name: string
  readonly firstAvailable: Measured<Position>
  readonly applied: Measured<Position>
  readonly committed: Measured<Position>
  readonly persisted: Measured<Position>
  readonly last: Measured<Position>
}

export type IssueCode = SharedRuleCode | EngineRuleCode
export type { LimitUnit, Severity }

export interface HealthIssue {
  /** Stable over time for the same condition: the code and its subject. */
  readonly key: string
  readonly code: IssueCode
  readonly severity: Severity
  readonly clusterId: string
  readonly nodeId?: string
  readonly peerId?: string
  /** The affected members, if there can be several: the ends of a cut link, or the side that is cut off. */
  readonly nodeIds?: readonly string[]
  /** The reporters on which it is based. */
  readonly by: readonly string[]
  readonly sentence: LocalizedMessage
  /** Message keys: likely cause, and what to do. */
  readonly cause: string
  readonly advice: string
  /** The measured value and the threshold that it crossed, with their unit, if the issue has one. */
  readonly measure?: { readonly value: number; readonly limit: number; readonly unit: LimitUnit | 'voters' }
  /** For an engine rule: it is often a consequence of another failure, and then belongs to that failure's incident. */
  readonly isEffect?: true
  /** See `EngineLimit`. */
  readonly concernsSpace?: true
  readonly isStated?: true
  readonly isVague?: true
  /** In a multi-group cluster: how many groups have this issue, and the worst of them. */
  readonly groups?: { readonly count: number; readonly worst: readonly string[] }
  /** The cluster, or some of its groups, refuse writes because of it. */
  readonly stopsWrites?: true
  /** Only some writes are refused because of it. */
  readonly stopsSomeWrites?: true
  /** Since when the members have given errors to writing clients. That is no downtime of the cluster. */
  readonly clientsFailSinceMs?: number
  /** The user has disabled its rule. */
  readonly isRuleOff?: true
  /** For `limit-near` and `limit-reached`. */
  readonly clientLimit?: LimitName
  /** For a lock queue. What the engine does not reveal is omitted. */
  readonly lock?: Blocker & { readonly table?: string }
  /** For an issue about a replica's lag. What the engine does not reveal is omitted. */
  readonly lag?: { readonly stage?: Stage; readonly share?: number; readonly size?: number }
  /** The key of the engine's issue whose cause and advice it shows. */
  readonly explainedBy?: string
  /** The minimum pending time of its alert, regardless of the rule. */
  readonly pendingForMsMin?: number
  /** The maximum, likewise. */
  readonly pendingForMsMax?: number
}

/** Defines when the readings for an engine rule are an issue. */
export interface EngineLimit {
  /** Default: info. */
  readonly severity?: Severity
  /** A reading above the value is an issue, or with `isLower` one below it. Without a limit, every reading is. */
  readonly limit?: { readonly value: number; readonly unit: LimitUnit; readonly isLower?: true } | null
  readonly isEffect?: true
  /** A filling disk or quota violates it. All such issues of a cluster are one incident. */
  readonly concernsSpace?: true
  /** The member states it outright, so it holds even while the console's timing proves nothing. */
  readonly isStated?: true
  /** It says that a member is unwell, and not how, so it takes the place of no finding of progress. */
  readonly isVague?: true
  /** While the rule is violated, the cluster rejects all writes or some, although its groups have leaders. */
  readonly stops?: 'all' | 'some'
  /** Its advice is to promote a member or make one writable, so a cluster with a manager gets other advice. */
  readonly advisesPromotion?: true
  /**
   * The shared issue that is suppressed while this rule is enabled. The rule has the engine's own cause and advice for
   * it.
   */
  readonly replaces?: IssueCode
  /** The shared issues that show this rule's cause and advice, while it has an issue about their member or cluster. */
  readonly explains?: readonly IssueCode[]
  /** The shared issues that are expected of a member while it violates this rule. They are dropped. */
  readonly excuses?: readonly IssueCode[]
  /** The classes of symptom that it reports, such as `down`. */
  readonly shows?: readonly string[]
  /** Set for the records that raise no alert: see `EngineLayout` and `EngineAdvice`. */
  readonly kind?: 'layout' | 'advice'
  /** Limits an advice record to the issues with this cause. */
  readonly forCause?: string
  /** Only some readings have a `detail`, which then follows the message. */
  readonly appendsDetail?: true
  /** The readings of all members make one issue of the cluster, whose `name` lists them. */
  readonly isShared?: true
  /** It reports an absent consumer. It is expected if `subject` names a member that is stopped or in maintenance. */
  readonly namesConsumer?: true
  /** It reports a replica's lag: at this stage, or at any. */
  readonly measuresLag?: Stage | 'any'
  /** It reports fewer copies than intended, which is expected while a member is stopped on purpose. */
  readonly concernsRedundancy?: true
}

/** With the limit in force of each shared rule that names a `threshold`. */
export interface Thresholds extends Readonly<Record<ThresholdName, number>> {
  /** A response older than this is stale. */
  readonly staleAfterMs: number
  /** A one-off check, with no earlier or later moments: a warning counts without a grace period. */
  readonly isSingleLook?: true
  /** Rules that the user has disabled. Their warnings do not raise a cluster to `watch`. */
  readonly rulesOff?: readonly string[]
  /** The enabled rules of the cluster's engine, by code. */
  readonly engineRules?: Readonly<Record<string, EngineLimit>>
}

/** The membership of a group with a route, and the configuration group that decides it. */
export interface ConfigurationDerivation {
  readonly route: ReplicationRoute
  /** In order: the first accepts writes. */
  readonly members: readonly string[]
  /** Excluded or still joining. */
  readonly outside: readonly string[]
  readonly witnesses: readonly string[]
  /** Which of the two margins is the smaller, and so the cluster's. */
  readonly limitedBy: 'members' | 'configuration-group'
  /** The margin while all members participate. */
  readonly canLoseAsBuilt: number
  /** The configuration group; null if no member reports it. */
  readonly group: {
    readonly leaderId: string | null
    readonly margin: QuorumMargin
    readonly nodes: readonly TopologyNode[]
    readonly matrix: DisagreementMatrix
  } | null
}

/** How many updates written at `from` have not reached `to`, as reported by `from`. */
export interface PairLag extends Omit<Lag, 'basis'> {
  readonly from: string
  readonly to: string
  /** False if `to` is down, cut off or not responding. The values then show only what it has not acknowledged. */
  readonly isHeard: boolean
}

/** What is derived for a leaderless group. */
export interface LeaderlessDerivation {
  readonly read: number
  readonly write: number
  readonly pairs: readonly PairLag[]
  readonly onOneDisk: readonly ({ readonly nodeId: string } & LeaderlessObservation['onlyHere'])[]
  /** The number of keys with siblings, on the member that has the most. */
  readonly conflicts: number
  /**
   * Unreachable members for which others retain updates, at most `updates` each. Null if no member blocks the cleanup.
   */
  readonly heldUp: { readonly by: readonly string[]; readonly updates: number } | null
}

/** What is derived for each replication group. */
export interface GroupDerivation {
  readonly groupId: string
  readonly state: QuorumState
  readonly writes: Writes
  /** Writes are rejected by design, as in a standby cluster. That is not an outage. */
  readonly isReadOnly?: true
  readonly sentence: LocalizedMessage
  readonly leader: ReportedValue<string | null>
  readonly fence: ReportedValue<Epoch>
  readonly margin: QuorumMargin
  readonly matrix: DisagreementMatrix
  readonly disagreements: readonly Disagreement[]
  readonly positions: readonly LogPositions[]
  /** With a route: the lag behind its sender. In a leaderless group: behind the member from which it lacks the most. */
  readonly lag: readonly FollowerLag[]
  readonly configuration?: ConfigurationDerivation
  readonly store?: LeaderlessDerivation
  /** Set only for the rules without elections that have neither `configuration` nor `store`. */
  readonly rule?: 'primary' | 'last-view'
  readonly isr?: IsrState
}

/** One group of a multi-group cluster, as lists show it. */
export interface GroupOverview extends Omit<GroupDerivation, 'matrix' | 'positions'> {
  readonly kind: GroupKind
  readonly need: AttentionLevel
  /** `role` is as the member itself reports it. */
  readonly members: readonly {
    readonly nodeId: string
    readonly name: string
    readonly role: Measured<Role>
    readonly agrees: boolean
  }[]
  /** Its main symptom; null if it is healthy. */
  readonly ailment: LocalizedMessage | null
}

/**
 * Conditions by which groups are counted and filtered.
 * - stopped: accepts no writes.
 * - edge: cannot lose a member.
 * - reduced: lacks a member, and can lose another.
 * - lagging: a member exceeds the lag threshold.
 */
export const GROUP_CONDITIONS = ['stopped', 'edge', 'reduced', 'lagging', 'unknown'] as const
export type GroupCondition = (typeof GROUP_CONDITIONS)[number]

export interface GroupTotals {
  readonly total: number
  /** Each kind that the cluster has, the most significant first. */
  readonly kinds: readonly { readonly kind: GroupKind; readonly total: number }[]
  readonly conditions: Readonly<Record<GroupCondition, number>>
  /** Per member: how many groups it is in, how many it leads, and how many would stop or stay stopped without it. */
  readonly members: readonly {
    readonly nodeId: string
    readonly groups: number
    readonly leads: number
    readonly neededBy: number
    /** One of those is the quorum that controls the partitions or shards. */
    readonly isNeededByQuorum?: true
  }[]
}

/**
 * In a multi-group cluster, the worst group that accepts writes provides the leader, the margin and the other per-group
 * fields. The summary (`sentence`) covers all groups.
 */
export interface ClusterDerivation extends Omit<GroupDerivation, 'groupId' | 'state'> {
  readonly clusterId: string
  /** The time of the derivation. Earlier than requested if the console had no observations up to then. */
  readonly atMs: number
  readonly state: ClusterState
  readonly need: AttentionLevel
  readonly topology: { readonly nodes: readonly TopologyNode[]; readonly links: readonly TopologyLink[] }
  readonly issues: readonly HealthIssue[]
  /** The worst groups, worst first. Empty if there is only one. */
  readonly groups: readonly GroupOverview[]
  /** How many the members coordinate. Omitted if none reports on consumer groups. */
  readonly consumerGroups?: number
  /** In a multi-group cluster: the group that the leader, margin and matrix belong to. */
  readonly groupId?: string
  /** Omitted if there is only one group. */
  readonly totals?: GroupTotals
  /** Set only for a sharded cluster whose table is known. */
  readonly shards?: ShardsDerivation
  /** The cluster that it depends on has lost redundancy, and limits its margin. */
  readonly isDependencyAtRisk?: true
  /** The state is unknown although every member responds: its untested product shows no more. Alerts can resolve. */
  readonly isOpaque?: true
  readonly entryPoints?: readonly EntryReport[]
  /** Set while the errors of clients or an entry point decide `writes`: what it would be without them. */
  readonly ownWrites?: Writes
  /** Only slow writes keep `need` from being `well`. */
  readonly isOnlySlow?: true
  /** Added by the last step of `derive`. */
  readonly evidence?: WriteEvidence
}

/** What `writes` rests on. `idle`: commits would be seen, and there is neither one nor an obstacle. */
export interface WriteEvidence {
  readonly kind: 'commits' | 'canary' | 'idle' | 'none'
  /** Omitted if no writes are claimed to go on. */
  readonly sentence?: LocalizedMessage
}

/**
 * Proof that acknowledged data is lost: from the members' reported log positions, or from a member's own report
 * (`lackedBy`).
 */
export type DataLoss = CountedDataLoss | { readonly nodeId: string; readonly leaderId: string }

export interface CountedDataLoss {
  /** The member whose report proves it. */
  readonly nodeId: string
  /**
   * The later leader that lacks what the member has committed; null if the member itself lacks entries that were on its
   * disk.
   */
  readonly leaderId: string | null
  /** That leader's epoch; 0 if there is none. */
  readonly fence: bigint
  /** The number of committed entries, and the end of the log that lacks them. */
  readonly had: bigint
  readonly has: bigint
}

/** One span of the epoch timeline, in which a member had one role in one epoch. */
export interface TimelineSpan {
  readonly nodeId: string
  readonly fromMs: number
  readonly toMs: number
  readonly role: Measured<Role>
  readonly fence: Measured<Epoch>
  readonly reachability: Reachability
}

export interface TimelineMark {
  readonly atMs: number
  readonly kind: 'election-started' | 'leader-elected' | 'leader-lost'
  readonly nodeId: string
  readonly fence: Measured<Epoch>
}

export interface EpochTimeline {
  readonly spans: readonly TimelineSpan[]
  readonly marks: readonly TimelineMark[]
}

/** An entry in the event list, found by comparing two moments. */
export interface ClusterEvent {
  readonly atMs: number
  readonly clusterId: string
  readonly nodeId?: string
  readonly kind:
    | 'leader-elected'
    | 'leader-lost'
    | 'election-started'
    | 'epoch-changed'
    | 'role-changed'
    | 'node-down'
    | 'node-up'
    | 'member-added'
    | 'member-removed'
    | 'link-down'
    | 'link-up'
    | 'quorum-lost'
    | 'quorum-regained'
    | 'alarm-raised'
    | 'alarm-cleared'
    | 'no-leader'
    | 'version-changed'
    | 'disagreement'
    | 'agreement'
    | 'misbehaviour'
    | 'data-lost'
    | 'groups-changed'
    | 'slots-moved'
  readonly severity: Severity
  readonly sentence: LocalizedMessage
}

/** One metric sample of one member, for history. */
export interface Sample {
  readonly nodeId: string
  readonly metric: MetricName
  /** For a metric of a link or a follower: the other end. For a replication slot: its name. */
  readonly peerId?: string
  readonly atMs: number
  readonly value: number
}
