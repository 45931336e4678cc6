/**
 * What the pure derivations make of a ClusterMoment. Screens, alerts and the command line show these and derive nothing
 * else.
 */
import type {
  Claim,
  EngineRuleCode,
  Fence,
  GroupKind,
  Lag,
  Measured,
  Position,
  Reachability,
  Role,
  Route,
  Stage,
  StoreObservation,
  SyncState,
  Writes,
} from '../observation'
import type { MetricName } from './metrics'
import type { ShardsDerivation } from './shards/types'

/**
 * quorate: every voter takes part, as built · at-risk: a quorum holds, but a voter is missing or cannot be
 * relied on · no-quorum: writes have stopped · starting: never yet quorate · stopped: stopped on purpose ·
 * unknown: too little was heard to say.
 */
export type MemberState = 'quorate' | 'at-risk' | 'no-quorum' | 'starting' | 'stopped' | 'unknown'
/**
 * behind: the console is late with reading what the members say, so what it knows is old. It says nothing about the
 * members.
 */
export type ClusterState = MemberState | 'behind'

/**
 * needs-you: writes have stopped, or one more loss stops them and the cluster is worse than it was built · watch: it is
 * worse than it was built in any other way · well: as built, or stopped on purpose.
 */
export type Need = 'needs-you' | 'watch' | 'well'

/**
 * A state in words: a message key with its parameters, told in the user's language by the screen, in English by
 * words.ts.
 */
export interface Sentence {
  readonly key: string
  readonly parameters: Readonly<Record<string, string | number>>
  /**
   * Sentences that follow it. Of a cluster: this one says whether writes go on, these say who leads and what is wrong.
   */
  readonly rest?: readonly Sentence[]
}

export interface QuorumMargin {
  readonly voters: number
  /** Voters that answered recently. */
  readonly answering: number
  /** Voters that answered and agree on the leader and the fence of the majority. */
  readonly agreeing: number
  /** How many of those that agree have broken the protocol at least, by the word of others. */
  readonly faulty: number
  readonly needed: number
  /**
   * How many more voters may fail before writes stop; negative where quorum is already lost; null where it is not
   * known. Only members that can take over count.
   */
  readonly canLose: number | null
  /** Members or failure domains whose loss alone would stop writes. */
  readonly critical: readonly string[]
}

/** What a member is in a group with a route. `alone`: the only member of the configuration. */
export type Place = 'head' | 'middle' | 'tail' | 'primary' | 'backup' | 'alone' | 'joining' | 'left-out'

export interface TopologyNode {
  readonly id: string
  readonly name: string
  readonly endpoint: string
  readonly role: Measured<Role>
  readonly reachability: Reachability
  readonly voter: boolean
  readonly expected: boolean
  readonly stale: boolean
  /** When it last answered, or failed to; null if it was never asked. */
  readonly heardAtMs: number | null
  readonly fence: Measured<Fence>
  readonly domain?: string
  /** It does not answer the console, and nothing shows that it has failed. */
  readonly isUnobserved?: true
  /** It says that it leads, and another member leads in a later epoch. */
  readonly isDeposed?: true
  /** Between two configurations (joint consensus): it votes in this one only. */
  readonly half?: 'outgoing' | 'incoming'
  /** It lost its log and gets it from the others: it does not vote yet. */
  readonly isRefilling?: true
  readonly place?: Place
  /** The member that sends it entries along the route. */
  readonly fedBy?: string
}

/** Directed. Two of them between two nodes may differ: a one-way fault is drawn as a half-line. */
export interface TopologyLink {
  readonly from: string
  readonly to: string
  readonly state: 'up' | 'down' | 'unknown'
  readonly rttMs: Measured<number>
  readonly bytesPerSecond: Measured<number>
  readonly messagesPerSecond: Readonly<Record<string, number>>
}

export type MatrixColumn = 'leader' | 'fence' | 'members' | 'last' | 'committed' | 'applied' | 'age'

export interface MatrixCell {
  readonly column: MatrixColumn
  /** As text, ready to be typeset; unknown with its reason. In the column `age`: when it was said, in ms. */
  readonly claim: Claim<string>
  /** agrees with the majority's word · differs · none (unknown, or nothing to compare with). */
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
  /** Each distinct word, with the members who say it. */
  readonly views: readonly { readonly value: string; readonly nodeIds: readonly string[] }[]
}

export interface FollowerLag {
  readonly nodeId: string
  readonly name: string
  /** Whose word the lag is. */
  readonly by: string
  readonly atMs: number
  readonly stage: Stage
  /**
   * How it was found: told by the leader, computed by the server, or the difference of what two members say of
   * themselves.
   */
  readonly basis: Lag['basis']
  readonly entries: Measured<bigint>
  readonly bytes: Measured<bigint>
  readonly seconds: Measured<number>
  readonly silentForMs: Measured<number>
  /**
   * Entries, or bytes where entries are not known, per second by which the lag grows (positive) or shrinks; from
   * earlier moments where given.
   */
  readonly trendPerSecond: Measured<number>
  /** When it will have caught up at the present trend. */
  readonly etaSeconds: Measured<number>
  readonly flow: Measured<string>
  /** How far it is behind `by` at each stage that the engine tells apart, in the unit of the log. */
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

export type IssueCode =
  | 'data-lost'
  | 'node-failed'
  | 'member-damaged'
  | 'link-failed'
  | 'high-latency'
  | 'low-availability'
  | 'no-leader'
  | 'members-disagree'
  | 'quorum-at-risk'
  | 'quorum-lost'
  | 'replication-lag'
  | 'engine-alarm'
  | 'misbehaviour'
  | 'host-away'
  | 'host-disk'
  | 'host-memory'
  | 'host-cpu'
  | 'host-clock'
  | 'leader-changes'
  | 'slow-disk'
  | 'quota'
  | 'certificate-expiry'
  | 'clock-offset'
  | 'two-primaries'
  | 'standby-astray'
  | EngineRuleCode
  | 'not-observed'
  | 'cannot-take-over'
  | 'canary-refused'
  | 'canary-failed'
  | 'dependency-down'
  | 'transaction-in-doubt'
  | 'saga-stuck'
  | 'move-waits'
  | 'move-taken-back'
  | 'group-over-bound'

export type Severity = 'info' | 'warning' | 'critical'

export interface HealthIssue {
  /** Stable over time for one and the same condition: code and what it is about. */
  readonly key: string
  readonly code: IssueCode
  readonly severity: Severity
  readonly clusterId: string
  readonly nodeId?: string
  readonly peerId?: string
  /** The members that it is about, if they can be several: the ends of a cut link, the side that is cut off. */
  readonly nodeIds?: readonly string[]
  /** Whose word it rests on. */
  readonly by: readonly string[]
  readonly sentence: Sentence
  /** Message keys: likely cause, and what to do. */
  readonly cause: string
  readonly advice: string
  /** The measured figure and the limit it crossed, with their unit, where the issue has one. */
  readonly measure?: { readonly value: number; readonly limit: number; readonly unit: LimitUnit | 'voters' }
  /** Of an engine's rule: it often follows from another failure, and then belongs to the incident of that failure. */
  readonly isEffect?: true
  /** In a cluster of several groups: how many groups have this issue, and the worst of them. */
  readonly groups?: { readonly count: number; readonly worst: readonly string[] }
  /** The cluster, or some of its groups, refuse writes because of it. */
  readonly stopsWrites?: true
  /** Only some writes are refused because of it. */
  readonly stopsSomeWrites?: true
  /** Its alert waits at least this long, whatever its rule says. */
  readonly pendingForMsMin?: number
}

export type LimitUnit = 'ms' | 'share' | 'entries' | 'days' | 'changes' | 'bytes' | 'count'

/** When the readings for a rule of an engine are an issue. */
export interface EngineLimit {
  readonly severity: Severity
  /** A reading above the value is an issue, or with `isLower` one below it. Null: every reading is. */
  readonly limit: { readonly value: number; readonly unit: LimitUnit; readonly isLower?: true } | null
  readonly isEffect?: true
  /** While the rule is broken the cluster refuses writes, although its groups have leaders. */
  readonly stopsWrites?: true
  /** While the rule is broken the cluster refuses some writes, such as those to one database. */
  readonly stopsSomeWrites?: true
  /**
   * While the rule is switched on, this shared issue is not raised: the rule has the engine's own cause and advice for
   * it.
   */
  readonly replaces?: IssueCode
  /**
   * A reading names an intended layout, such as a pooler in front. The summary repeats it, and it raises no alert. As
   * `writesRefused`: the cluster is meant to be read-only.
   */
  readonly isLayout?: true
}

export interface Thresholds {
  /** An answer older than this is stale. */
  readonly staleAfterMs: number
  /** Nothing came before, and nothing follows: a warning counts without having lasted. */
  readonly isSingleLook?: true
  /** Rules that the user has switched off: their warnings do not put a cluster on watch. */
  readonly rulesOff?: readonly string[]
  readonly highLatencyMs: number
  /** Share of members answering below which availability is low. */
  readonly lowAvailabilityShare: number
  readonly lagEntries: number
  /** Shares of a host's disk, memory and processor time that may be in use. */
  readonly hostDiskShare: number
  readonly hostMemoryShare: number
  readonly hostCpuShare: number
  /** How far the clock of a host may differ from the console's. */
  readonly hostClockMs: number
  /** How often the leader may change in a quarter of an hour. */
  readonly leaderChanges: number
  /** How long most flushes of a member may take for seconds on end. */
  readonly slowDiskMs: number
  /** Share of its quota that a database may fill. */
  readonly quotaShare: number
  /** How long a certificate must still be valid. */
  readonly certificateDays: number
  /** How far the clock of a member may differ from the console's. */
  readonly clockOffsetMs: number
  /** The rules of the cluster's engine that are switched on, by their codes. */
  readonly engineRules?: Readonly<Record<string, EngineLimit>>
}

/** Who belongs to a group with a route, and who decides that. */
export interface ConfigurationDerivation {
  readonly route: Route
  /** In their order: the first takes writes. */
  readonly members: readonly string[]
  /** Left out, or still joining. */
  readonly outside: readonly string[]
  readonly witnesses: readonly string[]
  /** Which of the two margins is the smaller, and so the cluster's. */
  readonly limitedBy: 'members' | 'configuration-group'
  /** How many members the cluster can lose while all take part. */
  readonly canLoseAsBuilt: number
  /** The configuration group; null if no member tells of it. */
  readonly group: {
    readonly leaderId: string | null
    readonly margin: QuorumMargin
    readonly nodes: readonly TopologyNode[]
    readonly matrix: DisagreementMatrix
  } | null
}

/** How many updates that were written at `from` have not reached `to`, by the word of `from`. */
export interface PairLag extends Omit<Lag, 'basis'> {
  readonly from: string
  readonly to: string
  /** False if `to` is down, cut off or silent: the figures then tell only what it has not confirmed. */
  readonly isHeard: boolean
}

/** A group without a leader. */
export interface StoreDerivation {
  readonly read: number
  readonly write: number
  readonly pairs: readonly PairLag[]
  readonly onOneDisk: readonly ({ readonly nodeId: string } & StoreObservation['onlyHere'])[]
  /** Keys with siblings, at the member that has most. */
  readonly conflicts: number
  /**
   * Members that are not heard, and for which others keep updates: at most `updates` each. Null if nobody holds up
   * forgetting.
   */
  readonly heldUp: { readonly by: readonly string[]; readonly updates: number } | null
}

/** What is derived for each replication group. */
export interface GroupDerivation {
  readonly groupId: string
  readonly state: MemberState
  readonly writes: Writes
  /** Writes are refused by design, as in a standby cluster. That is no outage. */
  readonly isReadOnly?: true
  readonly sentence: Sentence
  readonly leader: Claim<string | null>
  readonly fence: Claim<Fence>
  readonly margin: QuorumMargin
  readonly matrix: DisagreementMatrix
  readonly disagreements: readonly Disagreement[]
  readonly positions: readonly LogPositions[]
  /** Along a route: behind its sender. Without a leader: behind the member that it lacks most of. */
  readonly lag: readonly FollowerLag[]
  readonly configuration?: ConfigurationDerivation
  readonly store?: StoreDerivation
  /** Only of the rules by which nobody is elected, and that have neither a configuration nor a store. */
  readonly rule?: 'primary' | 'last-view'
}

/** One group of several, as lists show it. */
export interface GroupBrief extends Omit<GroupDerivation, 'matrix' | 'positions'> {
  readonly kind: GroupKind
  readonly need: Need
  /** `role` is the member's own word. */
  readonly members: readonly {
    readonly nodeId: string
    readonly name: string
    readonly role: Measured<Role>
    readonly agrees: boolean
  }[]
  /** What is wrong with it; null if nothing is. */
  readonly ailment: Sentence | null
}

/**
 * stopped: takes no writes · edge: cannot lose a member · reduced: lacks a member, and can lose another · lagging: a
 * member is over the limit of lag.
 */
export const GROUP_CONDITIONS = ['stopped', 'edge', 'reduced', 'lagging', 'unknown'] as const
export type GroupCondition = (typeof GROUP_CONDITIONS)[number]

export interface GroupTotals {
  readonly total: number
  /** Each kind that the cluster has, the most telling first. */
  readonly kinds: readonly { readonly kind: GroupKind; readonly total: number }[]
  readonly conditions: Readonly<Record<GroupCondition, number>>
  /** In how many groups each member is, how many it leads, and how many would stop or stay stopped without it. */
  readonly members: readonly {
    readonly nodeId: string
    readonly groups: number
    readonly leads: number
    readonly neededBy: number
  }[]
}

/**
 * Of several groups the worst one that takes writes gives the leader, the margin and all else that is a group's own;
 * the sentence speaks for all of them.
 */
export interface ClusterDerivation extends Omit<GroupDerivation, 'groupId' | 'state'> {
  readonly clusterId: string
  /** As of when: earlier than asked for where the console had not heard that far. */
  readonly atMs: number
  readonly state: ClusterState
  readonly need: Need
  readonly topology: { readonly nodes: readonly TopologyNode[]; readonly links: readonly TopologyLink[] }
  readonly issues: readonly HealthIssue[]
  /** The worst groups, worst first. Empty if there is only one. */
  readonly groups: readonly GroupBrief[]
  /** Of several groups: the one whose leader, margin and matrix these are. */
  readonly groupId?: string
  /** Left out if there is only one group. */
  readonly totals?: GroupTotals
  /** Only of a sharded cluster whose table is known. */
  readonly shards?: ShardsDerivation
}

/**
 * Proof that acknowledged data is lost: from what members have said of their logs, or as a member tells it
 * (`lackedBy`).
 */
export type LostData = CountedLoss | { readonly nodeId: string; readonly leaderId: string }

export interface CountedLoss {
  /** Whose word proves it. */
  readonly nodeId: string
  /**
   * The later leader that lacks what the member has committed; null where the member itself lacks what was on its own
   * disk.
   */
  readonly leaderId: string | null
  /** The reign of that leader; 0 without one. */
  readonly fence: bigint
  /** Entries that were committed, and where the log of the one that lacks them ends. */
  readonly had: bigint
  readonly has: bigint
}

/** One stretch of the epoch timeline: a member kept one role in one epoch for this long. */
export interface TimelineSpan {
  readonly nodeId: string
  readonly fromMs: number
  readonly toMs: number
  readonly role: Measured<Role>
  readonly fence: Measured<Fence>
  readonly reachability: Reachability
}

export interface TimelineMark {
  readonly atMs: number
  readonly kind: 'election-started' | 'leader-elected' | 'leader-lost'
  readonly nodeId: string
  readonly fence: Measured<Fence>
}

export interface EpochTimeline {
  readonly spans: readonly TimelineSpan[]
  readonly marks: readonly TimelineMark[]
}

/** A change worth a line in the list of events, found by comparing two moments. */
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
  readonly sentence: Sentence
}

/** One measured figure of one member, for history. */
export interface Sample {
  readonly nodeId: string
  readonly metric: MetricName
  /** For figures about a link or a follower: the other end. Of a slot: its name. */
  readonly peerId?: string
  readonly atMs: number
  readonly value: number
}
