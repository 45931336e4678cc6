/**
 * What one member of a replicated system itself says, and when: the one record from which everything on screen, in
 * history and in alerts is derived. Members' answers are never merged here.
 *
 * Every value in an observation is a claim by `nodeId` at `atMs`; these two are stated once per observation. A quantity
 * that was not measured is Unknown with its reason, never 0. 64-bit quantities are bigint.
 */
import type { CanaryResult, DependencyStatus, Ineligibility } from './availability'
import type { PlacementObservation, ShardObservation } from './shards'
import type { VitalName } from './vitals'

/** Why a quantity is not known. */
export type UnknownReason =
  | 'unreachable' // the member did not answer
  | 'not-reported' // the member answered and does not say
  | 'not-supported' // this engine or version has no such quantity
  | 'not-measured' // no measurement has been made yet
  | 'refused' // the member declined: authentication or permission

export interface Unknown {
  readonly unknown: UnknownReason
}

export type Measured<Value> = Value | Unknown

export const unknown = (why: UnknownReason): Unknown => ({ unknown: why })

export function isUnknown(value: unknown): value is Unknown {
  return typeof value === 'object' && value !== null && 'unknown' in value
}

/** The value, or `otherwise` where it is not known. */
export function knownOr<Value, Other>(value: Measured<Value>, otherwise: Other): Value | Other {
  return isUnknown(value) ? otherwise : value
}

/** A value with whose word it is and when it was said; what derivations hand to a screen. */
export type Claim<Value> =
  | { readonly value: Value; readonly by: string; readonly atMs: number }
  | { readonly unknown: UnknownReason; readonly by: string; readonly atMs: number }

/**
 * Whether a member answered, and why not. `stopped`, `ended` and `damaged` are said by who supervises its process,
 * without dialling: stopped on purpose; ended otherwise (killed, crashed, never came up); its data cannot be trusted,
 * so that it takes no part until it is filled again. The rest is what asking it met with.
 */
export type Reachability =
  | 'ok'
  | 'refused'
  | 'timeout'
  | 'auth-failed'
  | 'tunnel-down'
  | 'stopped'
  | 'ended'
  | 'damaged'
  | 'unknown'

/** The member is known not to run. */
export const isDown = (reachability: Reachability | undefined): boolean =>
  reachability === 'refused' || reachability === 'stopped' || reachability === 'ended' || reachability === 'damaged'

export type Role =
  | 'leader'
  | 'follower'
  | 'candidate'
  | 'learner'
  | 'observer'
  | 'witness'
  | 'watcher'
  | 'primary'
  | 'standby'
  | 'replica'

/**
 * What orders reigns. Values compare within one kind and one lineage only. A `writer` orders nothing: it is the number
 * of the server that wrote last.
 */
export interface Fence {
  readonly kind:
    | 'raft-term'
    | 'ballot'
    | 'view'
    | 'pg-timeline'
    | 'redis-epoch'
    | 'zab-epoch'
    | 'leader-epoch'
    | 'configuration'
    | 'writer'
  readonly value: bigint
  /** How the protocol itself writes it, where that is not the bare number: a ballot as `7.n2`. */
  readonly label?: string
}

/** A place in a replicated log. Two positions compare only where unit and lineage are equal. */
export interface Position {
  readonly unit: 'entries' | 'bytes'
  /** What the count is counted in: a cluster id, a timeline, a replication id. */
  readonly lineage: string
  readonly value: bigint
  /**
   * How the engine writes it, where that is not the bare number. `lsn`: both halves of its 64 bits in hexadecimal, as
   * `5/8A3F21C8`.
   */
  readonly notation?: 'lsn'
  /**
   * If the log is several streams that are counted apart: the count of each, and how the engine writes them all.
   * `value` is their sum.
   */
  readonly streams?: { readonly counts: Readonly<Record<string, bigint>>; readonly label: string }
}

/** As the engine itself writes it. */
export const positionLabel = ({ value, notation, streams }: Omit<Position, 'unit' | 'lineage'>): string =>
  notation === 'lsn'
    ? `${(value >> 32n).toString(16)}/${BigInt.asUintN(32, value).toString(16)}`.toUpperCase()
    : (streams?.label ?? value.toString())

export interface MemberClaim {
  readonly id: string
  readonly name: string
  readonly address: string
  readonly voter: boolean
  /** Votes and acknowledges, and keeps no data: it can never lead. */
  readonly witness?: boolean
  /**
   * Between two configurations (joint consensus): it votes in this one only. Left out: in both, or there is but one.
   */
  readonly half?: 'outgoing' | 'incoming'
}

export interface LogObservation {
  readonly firstAvailable: Measured<Position>
  readonly last: Measured<Position>
  /** The last position durable on this member's own disk. */
  readonly persisted: Measured<Position>
  readonly committed: Measured<Position>
  readonly applied: Measured<Position>
  /**
   * If members renew their positions only now and then: what was committed before any of them last did. Lag is counted
   * from here. Left out: `committed`.
   */
  readonly committedEarlier?: Position
  /**
   * The protocol promises: every leader whose fence is above this value has all that is committed here, at any time of
   * its reign. Left out where the engine promises or tells no such thing, and by a leader that still gathers what
   * earlier ones left.
   */
  readonly keptAfter?: bigint
  /**
   * The leader of the reign `keptAfter`, which has it too. Any other leader of that reign breaks the protocol. Left out
   * where it is not known.
   */
  readonly keptBy?: string
}

/** How far a follower is behind, on the word of the member that reports it. */
export interface Lag {
  readonly entries: Measured<bigint>
  readonly bytes: Measured<bigint>
  readonly seconds: Measured<number>
  /** How long the follower has said nothing to the reporter. */
  readonly silentForMs: Measured<number>
  readonly basis: 'leader-progress' | 'self-report-difference' | 'server-computed'
}

/** What a write goes through on its way to a follower, in this order. */
export const STAGES = ['sent', 'written', 'flushed', 'applied'] as const
export type Stage = (typeof STAGES)[number]

/**
 * Whether commits wait for a standby: each does · it is one of several, of which enough have to confirm · it steps in
 * if a `sync` one fails · none does.
 */
export type SyncState = 'sync' | 'quorum' | 'potential' | 'async'

export interface PeerObservation {
  readonly id: string
  /** What the reporter calls a peer that is no known member. */
  readonly name?: string
  readonly stage: Stage
  /** The last position the reporter knows this peer to hold at that stage. */
  readonly position: Measured<Position>
  readonly lag: Lag
  /** The protocol's own word for the flow to this peer: probe, replicate, snapshot, streaming, catchup... */
  readonly flow: Measured<string>
  /** Its position at each stage that the engine tells apart. Left out if `stage` is the only one. */
  readonly stages?: { readonly [Each in Stage]?: Measured<Position> }
  /** By the rule 'primary'. Left out if the engine does not tell. */
  readonly sync?: SyncState
  /** It takes changes that are decoded from the log, and is no copy that could be promoted. */
  readonly isSubscriber?: true
  /** It archives the log and never replays it. It has no address to find, and cannot be promoted. */
  readonly isArchiver?: true
}

/** A promise of a member to keep its log until one reader has it, also while that reader is away. */
export interface SlotObservation {
  readonly name: string
  /** Its reader takes the log as it is, or the changes decoded from it. */
  readonly kind: 'physical' | 'logical'
  /** Of a logical slot: whose changes it gives. */
  readonly database?: string
  readonly isActive: boolean
  readonly keptBytes: Measured<bigint>
  /** `at-risk`: the member is about to give up log that the reader still needs. `lost`: it has done so. */
  readonly state: 'kept' | 'at-risk' | 'lost'
}

/**
 * What a member waits for that lost its log and comes back under its own name: the words of a quorum of the others, a
 * view after all in which it may have spoken, or a checkpoint of all that was committed before. Until then it follows
 * and does not count.
 */
export type RefillStep = 'others' | 'view' | 'checkpoint'

/**
 * By which rule a group decides: by more than half of the voters; by so large a part of them that a third may lie; by
 * the leader alone, whose place any other member can take; by all voters; or, where nobody leads, by as many as a read
 * and a write have to reach. By 'last-view' nobody leads either: every member of a view takes writes, and the next view
 * needs more than half of the last one.
 */
export type QuorumRule =
  | 'majority'
  | 'byzantine'
  | 'primary'
  | 'all'
  | 'last-view'
  | { readonly read: number; readonly write: number }

/**
 * How entries travel if every member has to hold them: from the first member to all others, or from each member to the
 * next.
 */
export type Route = 'star' | 'line'

/** How many conflicts an observation names at most, and how much of each key. */
export const CONFLICTS_TOLD = { countMax: 16, keyCharactersMax: 128 } as const
/** The keys of a probe begin so. Their settled conflicts are not kept: they would push out those of the user. */
export const PROBE_PREFIX = 'quorate-probe/'

/** A key with siblings. Observations are recorded, so they hold no values. */
export interface ConflictBrief {
  readonly key: string
  readonly versions: number
  /** When the newest of its versions was written, by the writer's clock. */
  readonly sinceAtMs: Measured<number>
}

/** What a member of a group without a leader says of the updates that it holds. */
export interface StoreObservation {
  /**
   * Updates that this member has acknowledged and that no other member is known to hold: what losing its disk would
   * cost.
   */
  readonly onlyHere: { readonly updates: Measured<number>; readonly oldestForMs: Measured<number> }
  /**
   * `open`: keys with siblings, the first of which `keys` names. `settled`: conflicts that a rule has decided since
   * this member started.
   */
  readonly conflicts: { readonly open: number; readonly settled: number; readonly keys: readonly ConflictBrief[] }
  /**
   * Updates or deletions that this member may not forget yet, and the members that have not confirmed the oldest of
   * them.
   */
  readonly kept: { readonly updates: number; readonly waitsFor: readonly string[] }
}

/**
 * Commits of a primary wait until `count` standbys have confirmed them. `among` are the connected standbys that may
 * confirm.
 */
export interface Confirmation {
  readonly count: number
  readonly among: readonly string[]
  /** The setting by which the primary refuses writes at once, in place of waiting. */
  readonly refusesBy?: string
}

/**
 * What a group is, if a cluster has several. Two kinds take no writes of clients: `watchers` decide on failovers, and
 * `meta` decides which other groups exist.
 */
export type GroupKind = 'data' | 'shard' | 'queue' | 'stream' | 'consumer' | 'watchers' | 'meta'

export interface GroupObservation {
  readonly groupId: string
  readonly kind?: GroupKind
  /** Left out: 'majority'. */
  readonly rule?: QuorumRule
  /** How many votes a decision takes, if that is more than the rule says. */
  readonly needed?: number
  /**
   * A quorum needs more than half of the weight in more than half of these groups. Each has the weights of its members
   * by their ids.
   */
  readonly votingGroups?: readonly Readonly<Record<string, number>>[]
  /**
   * Reported by the primary: a failover survives at most this many failures, its own included, although no single
   * member is ineligible.
   */
  readonly canLoseMax?: number
  readonly role: Measured<Role>
  readonly fence: Measured<Fence>
  /** Whom this member takes for the leader; null where it says that there is none. */
  readonly leaderId: Measured<string | null>
  /**
   * The member is in step with an elected leader, and does not tell which. Its fence is that of its last entry, so the
   * leader's may be later. Standbys need no such word: one that does not name its source follows the member that lists
   * it among its `peers`.
   */
  readonly followsUnnamed?: true
  readonly members: Measured<readonly MemberClaim[]>
  readonly log: LogObservation
  readonly peers: readonly PeerObservation[]
  readonly refill?: RefillStep
  /** A later leader that lacks entries which this member has committed: acknowledged writes are lost. */
  readonly lackedBy?: string
  /** By the rule 'primary': whether anything promotes a standby when the primary fails. Left out: 'automatic'. */
  readonly failover?: 'automatic' | 'manual' | 'paused'
  /** By the rule 'primary', said by the primary. Left out if commits go on without any standby. */
  readonly waitsFor?: Confirmation
  /**
   * The member refuses or blocks writes to this group, for the reason of this rule. It also reports a reading of the
   * rule, which gives the alert. It counts if the leader reports it; where several members take writes, if all of them
   * do.
   */
  readonly writesRefused?: EngineRuleCode
  /** Like `writesRefused`, if the member shows a sign of refusing writes and does not reveal whether it does. */
  readonly writesInDoubt?: EngineRuleCode
  /**
   * Members that the engine would not promote, or that would lose data by it. Any member or watcher may report them,
   * also of itself.
   */
  readonly ineligible?: readonly Ineligibility[]
  /**
   * By the rule 'primary': the members that it replicates from now, if it is a primary itself or has several sources.
   */
  readonly sources?: readonly string[]
  /** By the rule 'primary': this standby restores the log from an archive, and streams from nobody. */
  readonly isFedFromArchive?: true
  /**
   * Reported by a promoted primary: the last position of the former primary that it holds. It has the unit and the
   * streams of `log.last`, and the lineage that the former primary reported. Left out if it is not known.
   */
  readonly forkedAt?: Position
  /**
   * Reported by the primary: it keeps taking writes without the store that the cluster depends on, while it reaches all
   * members.
   */
  readonly hasFailsafe?: true
  /** Left out if the engine has no slots. */
  readonly slots?: readonly SlotObservation[]
  /**
   * By the rule 'primary', said by a standby that gets nothing: the address that it is set to follow, if no known
   * member has it.
   */
  readonly unattachedSource?: string
  /**
   * By the rule 'primary', said by a standby: how old the write is that it applies now. Left out if it is idle or does
   * not tell.
   */
  readonly behindSeconds?: number
  /**
   * By the rule 'last-view': how many members the view of `fence` has, and how many of them only vote and cannot be
   * asked. Left out, with an unknown fence, by a member that is in no view. A member's own backlog stands in `peers`,
   * under its own id.
   */
  readonly view?: {
    readonly size: number
    readonly arbiters: number
    readonly weight?: { readonly own: number; readonly total: number }
  }
  /**
   * With a route, the voters of `members` are the configuration, in its order. A member that is left out or joins has
   * the role `learner`.
   */
  readonly route?: Route
  /** This group holds no data: it decides who belongs to the other group of the cluster. */
  readonly purpose?: 'configuration'
  /**
   * Only in a group without a leader. `peers` then tells how many of this member's own updates each other member lacks.
   */
  readonly store?: StoreObservation
  /** Only in a sharded cluster: of a group that holds data, and of the configuration group. */
  readonly shard?: ShardObservation
  readonly placement?: PlacementObservation
}

/** A link as measured by the observing member, in the direction from it to `peerId`. */
export interface LinkObservation {
  readonly peerId: string
  readonly connected: Measured<boolean>
  readonly rttMs: Measured<number>
  readonly bytesPerSecond: Measured<number>
  /** Messages sent on this link, by protocol message kind. */
  readonly messagesPerSecond: Readonly<Record<string, number>>
  readonly silentForMs: Measured<number>
}

export interface Alarm {
  readonly code: string
  readonly text: string
  /** Another member that it accuses. Code `misbehaviour`: of having broken the protocol. */
  readonly about?: string
  /** Of that, in base64: whoever passes it on has checked it. Absent of a mere accusation. */
  readonly proof?: string
}

/** What a member reports for one alert rule of its engine. A rule without a limit holds whenever it is reported. */
export interface Reading {
  readonly rule: EngineRuleCode
  readonly value?: number
  /**
   * The member that it is about. Left out: the reporter. Null: the whole cluster, so that equal readings of several
   * members are one issue.
   */
  readonly about?: string | null
  /** Which slot, queue or thread it is about. */
  readonly subject?: string
  /** The engine's own text, such as its last error. It may change while the issue stays the same. */
  readonly detail?: string
}

/** The id of the engine, a dot, and the name of the rule. */
export type EngineRuleCode = `${string}.${string}`

/** The id of the engine, a dot, and the name of the metric. */
export type EngineMetricName = `${string}.${string}`

/** The code of the alarm that stays with a member that ended because its disk was full. */
export const NO_SPACE = 'no-space'

/** Codes of alarms about input that a member had to drop or doubt. */
export const ALARM_CODES = {
  clockAhead: 'clock-ahead',
  unknownGroup: 'unknown-group',
  unknownMember: 'unknown-member',
} as const

/** A figure that is left out is not reported. */
export type Vitals = { readonly [Name in VitalName]?: Measured<number> }

export interface NodeObservation {
  readonly clusterId: string
  readonly nodeId: string
  /** What people call this member. */
  readonly name: string
  /** Console clock. */
  readonly atMs: number
  readonly rttMs: Measured<number>
  readonly source: { readonly endpoint: string; readonly path: 'process' | 'direct' | 'ssh' | 'simulated' }
  readonly reachability: Reachability
  /** In words, why it is not reachable. */
  readonly reason?: string
  /** With 'auth-failed': the member was not asked, because its password or key was not kept. */
  readonly lacksSecret?: true
  /** With 'tunnel-down': the first host on the route that cannot be reached, such as a jump host. */
  readonly unreachedHost?: string
  /** No member has ever identified itself, so nothing is known of the cluster behind this endpoint. */
  readonly isUnidentified?: true
  /** The host:port at which applications connect to this member. */
  readonly clientAddress?: string
  /**
   * What the engine's own failure detector says of other members, by their ids. 'up' needs a sign of life from the last
   * few seconds. A member of which there is no such evidence is left out.
   */
  readonly peerStatus?: Readonly<Record<string, 'up' | 'down'>>
  /** The engine marks a switchover as planned: it is due, under way, or has just made this member the leader. */
  readonly isSwitchingOver?: true
  /** Added by the console to the observation of the member that its canary writes to. */
  readonly canary?: CanaryResult
  /** Added by the console if the cluster depends on another. */
  readonly dependency?: DependencyStatus
  readonly groups: readonly GroupObservation[]
  /** The member told of more groups. They are left out to keep a message small. */
  readonly hasMoreGroups?: true
  readonly links: readonly LinkObservation[]
  readonly alarms: readonly Alarm[]
  readonly readings?: readonly Reading[]
  readonly version: Measured<string>
  readonly storage: {
    readonly usedBytes: Measured<bigint>
    readonly inUseBytes: Measured<bigint>
    readonly quotaBytes: Measured<bigint>
  }
  /** Left out by silent members, older agents and older recordings. */
  readonly vitals?: Vitals
  /** The values of the metrics that its engine declares, by their names. A metric that was not measured is left out. */
  readonly metrics?: Readonly<Record<EngineMetricName, number>>
  /** Figures of one engine only, by its own names. */
  readonly extras: Readonly<Record<string, string | number | bigint | boolean>>
}

/** Why a member does not answer, as sentences tell it apart. */
export const silenceOf = ({ reachability, lacksSecret }: NodeObservation): Reachability | 'no-secret' =>
  lacksSecret ? 'no-secret' : reachability

/** Members of a managed cluster serve clients at their own endpoint. */
export const clientAddressOf = (
  { clientAddress, source }: NodeObservation,
  { isManaged }: { readonly isManaged?: boolean },
): string | undefined => (isManaged === true ? source.endpoint : clientAddress)

export const vitalOf = ({ vitals, reachability }: NodeObservation, name: VitalName): Measured<number> =>
  vitals?.[name] ?? unknown(reachability === 'ok' ? 'not-reported' : 'unreachable')

/** A member the cluster is expected to have. Engines forget the dead; the console does not. */
export interface ExpectedMember {
  readonly id: string
  readonly name: string
  readonly endpoint: string
  readonly voter: boolean
  /** It votes and keeps no data. */
  readonly witness?: boolean
  /** The machine that it runs on, where other members may run on it too. */
  readonly host?: string
  /** What fails together, as people call it: a rack or a zone. */
  readonly domain?: string
}

/** A cluster as of a moment: the latest word of each member at that time. Live and history give the same record. */
export interface ClusterMoment {
  readonly clusterId: string
  readonly atMs: number
  readonly expected: readonly ExpectedMember[]
  /** At most one per member: its latest at `atMs`. Each carries its own `atMs`. */
  readonly observations: readonly NodeObservation[]
  /**
   * In the moment of one group of several: members of the cluster that the group may name, though they do not belong to
   * it. Left out if the cluster is stopped.
   */
  readonly outsiders?: readonly ExpectedMember[]
  /** In the moment of one group of several: the `peerStatus` of all members of the cluster, merged. */
  readonly peerStatus?: NodeObservation['peerStatus']
  /** In the moment of one group of several: the members that the watchers would not promote. */
  readonly ineligible?: readonly Ineligibility[]
}

/** The observation of a member that did not answer. */
export function silentObservation(
  about: Pick<NodeObservation, 'clusterId' | 'nodeId' | 'name' | 'atMs' | 'source'>,
  reachability: Exclude<Reachability, 'ok'>,
  reason: string,
): NodeObservation {
  const none = unknown(reachability === 'auth-failed' ? 'refused' : 'unreachable')
  return {
    ...about,
    rttMs: none,
    reachability,
    reason,
    groups: [],
    links: [],
    alarms: [],
    version: none,
    storage: { usedBytes: none, inUseBytes: none, quotaBytes: none },
    extras: {},
  }
}
