/**
 * An observation is what one member of a replicated system reports about itself at one time. The UI, history and alerts
 * are all derived from it. Reports of different members are never merged here.
 *
 * Every value is reported by `nodeId` at `atMs`, which are stated once per observation. A quantity that was not
 * measured is Unknown with a reason, never 0. 64-bit quantities are bigint.
 */
import { localize, type Localized, type Text } from '../base'
import type { TlsChange } from './tls'
import type {
  CanaryResult,
  DependencyStatus,
  Ineligibility,
  PlannedStop,
  RouteFault,
  UnfinishedOperation,
} from './availability'
import type { PlacementObservation, ShardObservation } from './shards'
import type { ClientWrites } from './client-writes'
import type { EntryReport } from './entry-points'
import type { ConsumerGroupList } from './consumer-groups'
import type { MemberLocation } from './location'
import type { Manager } from './managers'
import type { MemberMetricName } from './member-metrics'
import type { Persistence } from './persistence'
import type { Joining, ProgressCode, ProgressObservation } from './progress'
import type { UntestedProduct } from './untested'

/** Why a quantity is not known. */
export type UnknownReason =
  | 'unreachable' // the member did not respond
  | 'not-reported' // the member responded without this value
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

/** Returns the value, or `otherwise` if it is unknown. */
export function knownOr<Value, Other>(value: Measured<Value>, otherwise: Other): Value | Other {
  return isUnknown(value) ? otherwise : value
}

/** A value with the member that reported it and the time. Derivations pass these to the UI. */
export type ReportedValue<Value> =
  | { readonly value: Value; readonly by: string; readonly atMs: number }
  | { readonly unknown: UnknownReason; readonly by: string; readonly atMs: number }

/**
 * Whether a member responded, and if not, why. The supervisor of its process sets three values without connecting:
 * `stopped` (on purpose), `ended` (killed, crashed or never started) and `damaged` (its data is untrusted, so it takes
 * no part until it is rebuilt). The others are results of polling it.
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

/** True if the member is known not to be running. */
export const isDown = (reachability: Reachability | undefined): boolean =>
  reachability === 'refused' || reachability === 'stopped' || reachability === 'ended' || reachability === 'damaged'

/** False if a server has answered at the member's address, if only to reject the console. */
export const mayBeStopped = ({ reachability, lacksSecret, isOtherCluster }: NodeObservation): boolean =>
  lacksSecret !== undefined || !(isOtherCluster ?? ['ok', 'auth-failed', 'damaged'].includes(reachability))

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
 * The number that orders leader terms: a Raft term, a timeline, a ballot. Values are comparable only within one kind
 * and lineage. A `writer` is unordered: it is the id of the server that wrote last.
 */
export interface Epoch {
  readonly kind:
    | 'raft-term'
    | 'ballot'
    | 'view'
    | 'pg-timeline'
    | 'redis-epoch'
    | 'zab-epoch'
    | 'leader-epoch'
    | 'primary-term'
    | 'configuration'
    | 'writer'
  readonly value: bigint
  /** The protocol's own notation, if not the plain number: a ballot as `7.n2`. */
  readonly label?: string
}

/** A position in a replicated log. Two positions are comparable only if unit and lineage are equal. */
export interface Position {
  readonly unit: 'entries' | 'bytes'
  /** The history that the value belongs to: a cluster id, a timeline, a replication id. */
  readonly lineage: string
  readonly value: bigint
  /**
   * The engine's notation, if not the plain number. `lsn`: both halves of its 64 bits in hexadecimal, as `5/8A3F21C8`.
   */
  readonly notation?: 'lsn'
  /**
   * For a log of several independently counted streams: the count of each, and the engine's notation for all of them.
   * `value` is their sum.
   */
  readonly streams?: { readonly counts: Readonly<Record<string, bigint>>; readonly label: string }
}

/** Formats a position in the engine's notation. */
export const positionLabel = ({ value, notation, streams }: Omit<Position, 'unit' | 'lineage'>): string =>
  notation === 'lsn'
    ? `${(value >> 32n).toString(16)}/${BigInt.asUintN(32, value).toString(16)}`.toUpperCase()
    : (streams?.label ?? value.toString())

export interface ReportedMember {
  readonly id: string
  readonly name: string
  readonly address: string
  readonly voter: boolean
  /** Votes and acknowledges, but stores no data. It can never lead. */
  readonly witness?: boolean
  /**
   * During joint consensus: the only configuration in which it votes. Omitted if it votes in both, or if there is only
   * one.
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
   * For members that refresh their positions only periodically: the commit position before the oldest of their latest
   * refreshes. Lag is measured from here. Default: `committed`.
   */
  readonly committedEarlier?: Position
  /**
   * Leader completeness: every leader with an epoch above this value holds all entries committed here, throughout its
   * term. Omitted if the engine does not guarantee or report that, and by a leader that is still recovering the entries
   * of earlier leaders.
   */
  readonly keptAfter?: bigint
  /**
   * The leader of epoch `keptAfter`, which holds those entries too. Any other leader in that epoch violates the
   * protocol. Omitted if unknown.
   */
  readonly keptBy?: string
}

/** A follower's replication lag, according to the reporting member. */
export interface Lag {
  readonly entries: Measured<bigint>
  readonly bytes: Measured<bigint>
  readonly seconds: Measured<number>
  /** The time since the reporter last received anything from the follower. */
  readonly silentForMs: Measured<number>
  readonly basis: 'leader-progress' | 'self-report-difference' | 'server-computed'
}

/** For how long a follower's source has been seen beyond the follower's position. The console adds it. */
export interface LagAge {
  readonly groupId: string
  readonly memberId: string
  readonly ms: number
}

/** The stages of replicating a write to a follower, in order. */
export const STAGES = ['sent', 'written', 'flushed', 'applied'] as const
export type Stage = (typeof STAGES)[number]

/**
 * Whether commits wait for a standby. `sync`: always. `quorum`: it is one of several, of which enough must confirm.
 * `potential`: it replaces a failed `sync` standby. `async`: never.
 */
export type SyncState = 'sync' | 'quorum' | 'potential' | 'async'

export interface PeerObservation {
  readonly id: string
  /** The reporter's name for a peer that is not a known member. */
  readonly name?: string
  readonly stage: Stage
  /** The last position the reporter knows this peer to hold at that stage. */
  readonly position: Measured<Position>
  readonly lag: Lag
  /**
   * The protocol's own term for the replication state of this peer: probe, replicate, snapshot, streaming, catchup...
   */
  readonly flow: Measured<string>
  /** Its position at each stage that the engine distinguishes. Omitted if `stage` is the only one. */
  readonly stages?: { readonly [Each in Stage]?: Measured<Position> }
  /** For the rule 'primary'. Omitted if the engine does not report it. */
  readonly sync?: SyncState
  /** A logical subscriber: it receives decoded changes, and cannot be promoted. */
  readonly isSubscriber?: true
  /** A log archiver: it never replays the log, has no address to discover, and cannot be promoted. */
  readonly isArchiver?: true
}

/**
 * A replication slot: the member retains its log until one consumer has received it, even while that consumer is
 * disconnected.
 */
export interface SlotObservation {
  readonly name: string
  /** Whether the consumer receives the raw log or decoded changes. */
  readonly kind: 'physical' | 'logical'
  /** The database of a logical slot. */
  readonly database?: string
  readonly isActive: boolean
  readonly keptBytes: Measured<bigint>
  /** The member removes log that the slot retains beyond this. Omitted if there is no limit. */
  readonly limitBytes?: bigint
  /** `at-risk`: the member is about to remove log that the consumer still needs. `lost`: it has done so. */
  readonly state: 'kept' | 'at-risk' | 'lost'
}

/**
 * What a member waits for while it is rebuilt under its own name after losing its log: responses from a quorum of the
 * others, a view later than any in which it may have voted, or a checkpoint of everything committed before. Until then
 * it follows, but does not count towards the quorum.
 */
export type RebuildStep = 'others' | 'view' | 'checkpoint'

/**
 * How a group reaches decisions.
 * - 'majority': more than half of the voters.
 * - 'byzantine': enough voters to tolerate a third being Byzantine.
 * - 'primary': the leader alone, which any other member can replace.
 * - 'all': all voters.
 * - 'isr': all in-sync replicas, of which there must be a minimum. Another group elects, and changes the set.
 * - `{ read, write }`: leaderless, with read and write quorums.
 * - 'last-view': leaderless. Every member of a view accepts writes, and the next view needs a majority of the last one.
 */
export type QuorumRule =
  | 'majority'
  | 'byzantine'
  | 'primary'
  | 'all'
  | 'isr'
  | 'last-view'
  | { readonly read: number; readonly write: number }

/**
 * How entries are replicated if every member must hold them: from the first member to all others (primary-backup), or
 * from each member to the next (chain).
 */
export type ReplicationRoute = 'star' | 'line'

/** The most conflicts that an observation lists, and the most characters of each key. */
export const REPORTED_CONFLICT_LIMITS = { countMax: 16, keyCharactersMax: 128 } as const
/**
 * The key prefix of consistency tests. Their resolved conflicts are not retained, because they would evict the user's.
 */
export const CONSISTENCY_TEST_KEY_PREFIX = 'quorate-probe/'

/** A key with siblings. Observations are recorded, so they hold no values. */
export interface ConflictSummary {
  readonly key: string
  readonly versions: number
  /** When the newest of its versions was written, by the writer's clock. */
  readonly sinceAtMs: Measured<number>
}

/** What a member of a leaderless group reports about its updates. */
export interface LeaderlessObservation {
  /** Acknowledged updates that no other member is known to hold. They are lost if this member's disk is. */
  readonly onlyHere: { readonly updates: Measured<number>; readonly oldestForMs: Measured<number> }
  /**
   * `open`: the number of keys with siblings; `keys` lists the first of them. `settled`: conflicts resolved
   * automatically since this member started.
   */
  readonly conflicts: { readonly open: number; readonly settled: number; readonly keys: readonly ConflictSummary[] }
  /**
   * Updates or deletions that this member must still retain, and the members that have not acknowledged the oldest of
   * them.
   */
  readonly kept: { readonly updates: number; readonly waitsFor: readonly string[] }
}

/**
 * Commits of a primary wait until `count` standbys have confirmed them. `among` are the connected standbys that may
 * confirm.
 */
export interface SyncStandbyRequirement {
  readonly count: number
  readonly among: readonly string[]
  /** The setting that makes the primary reject writes immediately instead of waiting. */
  readonly refusesBy?: string
  /** That setting could not be read, so `count` is a lower bound. */
  readonly isCountHidden?: true
  /** The cluster's manager lowers `count` to the standbys that are left, so losing one only pauses commits. */
  readonly isLoweredByManager?: true
}

/** The in-sync replicas (ISR) of a group. */
export interface InSyncSet {
  /** With the leader. */
  readonly ids: readonly string[]
  /** With fewer, the leader rejects writes. Null if it is hidden. */
  readonly minimum: number | null
  /** The configured number of replicas, which includes any that no member holds. */
  readonly wanted: number
}

/**
 * The kind of a group in a multi-group cluster. The last four accept no client writes: `watchers` decide on failovers,
 * and `meta` decides which other groups exist. `controllers` and `voters` do both, for groups with the rule 'isr'.
 */
export type GroupKind =
  | 'data'
  | 'shard'
  | 'partition'
  | 'queue'
  | 'stream'
  | 'consumer'
  | 'watchers'
  | 'meta'
  | 'controllers'
  | 'voters'

export interface GroupObservation {
  readonly groupId: string
  readonly kind?: GroupKind
  /** Default: 'majority'. */
  readonly rule?: QuorumRule
  /** For the rule 'isr'. A reporter that is not among `members` has the role `observer`. */
  readonly isr?: InSyncSet
  /** The quorum size, if larger than the rule implies. */
  readonly needed?: number
  /**
   * A hierarchical quorum: more than half of the weight in more than half of these groups. Each maps member ids to
   * weights.
   */
  readonly votingGroups?: readonly Readonly<Record<string, number>>[]
  /**
   * Reported by the primary: a failover tolerates at most this many failures, including its own, although no single
   * member is ineligible.
   */
  readonly canLoseMax?: number
  /** Reported by the primary: who may succeed it, or whom its commits need, could not be read. */
  readonly isFailoverUnknown?: true
  /** Reported by the leader, if the engine elects by a fixed order and regardless of progress: its next leader. */
  readonly successorId?: string
  /** Reported by a follower: the engine promotes one with the lowest. Default: 0. */
  readonly rank?: number
  /** How much data the member keeps while it leads. Omitted if there is no limit. */
  readonly limitBytes?: number
  /** Reported by a follower: it holds more than `limitBytes`, and would delete the excess once it leads. */
  readonly wouldEvict?: true
  readonly role: Measured<Role>
  readonly fence: Measured<Epoch>
  /** The leader according to this member; null if it reports that there is none. */
  readonly leaderId: Measured<string | null>
  /**
   * The member follows an elected leader, but does not report which. Its epoch is that of its last entry, so the
   * leader's may be later. Standbys do not need this flag: one that names no source follows the member that lists it in
   * `peers`.
   */
  readonly followsUnnamed?: true
  readonly members: Measured<readonly ReportedMember[]>
  /** The engine removes failed members from `members`, so an expected member that is missing there is a fault. */
  readonly expelsMembers?: true
  readonly log: LogObservation
  readonly peers: readonly PeerObservation[]
  readonly refill?: RebuildStep
  /** A later leader that lacks entries which this member has committed: acknowledged writes are lost. */
  readonly lackedBy?: string
  /** For the rule 'primary': whether a standby is promoted when the primary fails. Default: 'automatic'. */
  readonly failover?: 'automatic' | 'manual' | 'paused'
  /** Set if the cluster's manager would not fail over now, or should show whether it runs and does not. */
  readonly managerState?: 'inactive' | 'unknown'
  /** For the rule 'primary', reported by the primary. Omitted if commits need no standby. */
  readonly waitsFor?: SyncStandbyRequirement
  /**
   * The member rejects or blocks writes to this group, for the reason that this alert rule describes. It also reports a
   * reading for the rule, which raises the alert. It takes effect if the leader reports it or, with several writers, if
   * all of them do.
   */
  readonly writesRefused?: EngineRuleCode | ProgressCode
  /** Set if `writesRefused` was concluded from a lack of progress. The member has not given up its role. */
  readonly stalledSinceMs?: number
  /** Like `writesRefused`, if the member shows a symptom of rejecting writes but does not reveal whether it does. */
  readonly writesInDoubt?: EngineRuleCode | ProgressCode | 'leader-unobserved'
  /**
   * Members that the engine would not promote, or whose promotion would lose data. Any member or watcher may list them,
   * including itself.
   */
  readonly ineligible?: readonly Ineligibility[]
  /** For the rule 'primary': its current replication sources, if it is a primary itself or has several. */
  readonly sources?: readonly string[]
  /** For the rule 'primary': this standby restores the log from an archive, and does not stream. */
  readonly isFedFromArchive?: true
  /**
   * Reported by a promoted primary: the last position of the former primary that it holds. It has the unit and streams
   * of `log.last`, and the lineage that the former primary reported. Omitted if unknown.
   */
  readonly forkedAt?: Position
  /**
   * Reported by the primary: it keeps accepting writes without the cluster's DCS, as long as it reaches all members.
   */
  readonly hasFailsafe?: true
  /** Omitted if the engine has no replication slots. */
  readonly slots?: readonly SlotObservation[]
  /**
   * For the rule 'primary', reported by a standby that receives nothing: its configured source address, if no known
   * member has that address.
   */
  readonly unattachedSource?: string
  /**
   * For the rule 'primary', reported by a standby: the age of the write that it is applying. Omitted if it is idle or
   * does not report this.
   */
  readonly behindSeconds?: number
  /**
   * For the rule 'last-view': the size of the view numbered `fence`, and how many of its members are arbiters, which
   * only vote and cannot be polled. A member in no view omits it and reports an unknown epoch. A member's own backlog
   * is in `peers`, under its own id.
   */
  readonly view?: {
    readonly size: number
    readonly arbiters: number
    readonly weight?: { readonly own: number; readonly total: number }
  }
  /**
   * With a route, the voters in `members` are the configuration, in order. An excluded or joining member has the role
   * `learner`.
   */
  readonly route?: ReplicationRoute
  /** This group holds no data: it decides the membership of the cluster's other group. */
  readonly purpose?: 'configuration'
  /** Only in a leaderless group. `peers` then reports how many of this member's own updates each other member lacks. */
  readonly store?: LeaderlessObservation
  /** Only in a sharded cluster: `shard` for a data group, `placement` for the configuration group. */
  readonly shard?: ShardObservation
  readonly placement?: PlacementObservation
}

/** The key exchange group that a TLS connection has agreed, such as `X25519MLKEM768`; null for one without TLS. */
export type KeyExchange = Measured<string> | null

/** A link as measured by the observing member, in the direction from it to `peerId`. */
export interface LinkObservation {
  readonly peerId: string
  readonly connected: Measured<boolean>
  readonly rttMs: Measured<number>
  readonly bytesPerSecond: Measured<number>
  /** Messages sent on this link, by protocol message kind. */
  readonly messagesPerSecond: Readonly<Record<string, number>>
  readonly silentForMs: Measured<number>
  /** The share of the peer's messages that is lost on the way here. Omitted unless losses keep occurring. */
  readonly lossShare?: number
  /** The link's short outages in the last five minutes. Omitted unless it comes and goes. Added by the console. */
  readonly recentOutages?: number
  /** Only for a connected link of a managed cluster. */
  readonly keyExchange?: KeyExchange
}

export interface Alarm extends Localized<'text'> {
  readonly code: string
  readonly text: string
  /** The member that it accuses. With the code `misbehaviour`: of violating the protocol. */
  readonly about?: string
  /** Proof of the accusation, in base64, verified by whoever forwards it. Absent if there is none. */
  readonly proof?: string
}

/** A member's reading for one alert rule of its engine. A rule without a threshold matches whenever it is reported. */
export interface Reading extends Localized<'subject' | 'detail'> {
  readonly rule: EngineRuleCode
  readonly value?: number
  /**
   * The affected member; the reporter by default. Null: the whole cluster, so that equal readings of several members
   * form one issue.
   */
  readonly about?: string | null
  /** An advice record whose message, cause and advice fit this case better. The alert keeps the code of `rule`. */
  readonly wordedAs?: EngineRuleCode
  /** It rests on the reporter's view that these members are down, and is dropped while all of them respond. */
  readonly presumesDown?: readonly string[]
  /** The affected slot, queue or thread. */
  readonly subject?: string
  /** The engine's own text, such as its last error. It may change while the issue stays the same. */
  readonly detail?: string
}

/** The id of the engine, a dot, and the name of the rule. */
export type EngineRuleCode = `${string}.${string}`

/** The id of the engine, a dot, and the name of the metric. */
export type EngineMetricName = `${string}.${string}`

/** The code of the alarm that persists for a member that exited because its disk was full. */
export const NO_SPACE = 'no-space'

/** Codes of alarms about input that a member had to drop or distrust. */
export const ALARM_CODES = {
  clockAhead: 'clock-ahead',
  unknownGroup: 'unknown-group',
  unknownMember: 'unknown-member',
} as const

/** The metrics common to all engines. An omitted one is not reported. */
export type MemberMetrics = { readonly [Name in MemberMetricName]?: Measured<number> }

export interface NodeObservation extends Localized<'reason'> {
  readonly clusterId: string
  readonly nodeId: string
  /** The display name. */
  readonly name: string
  /** Console clock. */
  readonly atMs: number
  readonly rttMs: Measured<number>
  readonly source: {
    readonly endpoint: string
    readonly path: 'process' | 'direct' | 'ssh' | 'port-forward' | 'simulated'
  }
  readonly reachability: Reachability
  /** Why it is unreachable, as text. */
  readonly reason?: string
  /** With 'auth-failed': the member was not polled, because its password or key is locked or unavailable. */
  readonly lacksSecret?: true | 'locked'
  readonly tlsChange?: TlsChange
  /** The console's users that the member accepts only without TLS, although it offers TLS. `*` is every user. */
  readonly plaintextLogins?: readonly string[]
  /** A limit on the monitoring user alone turned the poll away. */
  readonly isOwnLimit?: true
  /** The server has replied that it belongs to no cluster yet. */
  readonly isUnjoined?: true
  /** With 'timeout': its platform's own probe of the polled port succeeds. `reason` names the path that fails. */
  readonly isReportedReady?: true
  /** With 'tunnel-down': the first host on the route that cannot be reached, such as a jump host. */
  readonly unreachedHost?: string
  /** With 'unknown': its address serves another cluster. */
  readonly isOtherCluster?: true
  /** With 'unknown': it responds, as this untested product, but has never given a status that the driver can read. */
  readonly relative?: string
  /** What runs in place of the engine. The console repeats the cluster's on a member that does not respond. */
  readonly untested?: UntestedProduct
  /** No member has ever identified itself, so nothing is known of the cluster behind this endpoint. */
  readonly isUnidentified?: true
  /** It has no endpoint, and no other member reports on it now. That is no evidence of a failure. */
  readonly isUnpolled?: true
  /** With 'unknown': the console has never reached the address that it announces, but other members see it. */
  readonly isOutOfReach?: true
  /** Set on a watcher that has never responded, and so has never reported its role. */
  readonly isWatcher?: true
  /** The addresses of its connected replicas that are not members, because the console cannot reach them. */
  readonly unreachedPeers?: readonly string[]
  /** Its engine keeps the leader lock or the metadata in another cluster, whose failures also count. */
  readonly needsStore?: true
  /** It missed a learnt timeout, but not yet the initial one. That alone moves no client. */
  readonly isSuspected?: true
  /** The console or its route was starved or cut off, so neither silence nor delay says anything of the member. */
  readonly isUntimed?: true
  /**
   * Its cluster was quiet, so it goes stale this much later: by the longer wait for the next poll or, in history, for
   * the next record.
   */
  readonly graceMs?: number
  /** Of this member, and of the followers whose positions it reports. */
  readonly lagAges?: readonly LagAge[]
  /** The latency warning learnt from its response times. Omitted unless it is above the default. */
  readonly latencyLimitMs?: number
  /** The short outages of the console's link to it in the last five minutes. Omitted unless that comes and goes. */
  readonly recentOutages?: number
  /** The host:port at which applications connect to this member. */
  readonly clientAddress?: string
  /** Where its container publishes that port, for applications outside the containers' network. */
  readonly publishedAddress?: string
  /** The setting by which the operator keeps reads away from this replica, in the engine's spelling. */
  readonly hiddenBy?: string
  readonly persistence?: Persistence
  /** The commands with which an operator has paused replication on this member. A restart can end the pause. */
  readonly pausedBy?: readonly string[]
  /** The member that holds the leader lock in the cluster's DCS, as this member last read it. */
  readonly lockHolderId?: string
  /** Where it runs, according to its engine's tags or its scheduler's labels. */
  readonly location?: MemberLocation
  /**
   * The status of other members according to the engine's own failure detector, by id. 'up' requires a sign of life in
   * the last few seconds. Members without such evidence are omitted.
   */
  readonly peerStatus?: Readonly<Record<string, 'up' | 'down'>>
  /**
   * The engine reports a planned switchover: it is scheduled, in progress, or has just made this member the leader.
   * False: if this member has stepped down, a fault forced it to.
   */
  readonly isSwitchingOver?: boolean
  /** When its server started, by the member's clock. */
  readonly startedAtMs?: number
  /** What the server tells any client of itself, so that it is recognised behind an entry point. */
  readonly serverKey?: string
  /** It is polled through a proxy, a pooler or a forwarded port: the server listens at another address. */
  readonly isRelayed?: true
  /** Reported by a leader: the latest promotions that the engine remembers, by the member's clock. Oldest first. */
  readonly promotions?: readonly { readonly memberId: string; readonly atMs: number; readonly isPlanned?: true }[]
  /** Added by the console to the observation of the member that its canary writes to. */
  readonly canary?: CanaryResult
  /** Added by the console to the observation of every member. */
  readonly routeFaults?: readonly RouteFault[]
  /** Added by the console to the observation of every member. */
  readonly entryPoints?: readonly EntryReport[]
  /** Added by the console, from the member's counters and log. */
  readonly clientWrites?: ClientWrites
  /** Added by `core/progress/`. */
  readonly progress?: ProgressObservation
  /** Added by `core/progress/`, also to a member that cannot respond before it has its copy. */
  readonly joining?: Joining
  /** Added by the console to the observation of every member. */
  readonly operation?: UnfinishedOperation
  /** Added by the console to a member that claims to be the primary: the id of the one that the resolver keeps. */
  readonly rivalOf?: string
  /** With `rivalOf`: that primary has responded since this member's promotion, and is still the resolver's answer. */
  readonly isCopy?: true
  /** Added by the console while the member's host is in maintenance. */
  readonly reservedHost?: string
  /** Set while a member that the console or its manager has taken out does not respond. */
  readonly plannedStop?: PlannedStop
  /** Added by the console if the cluster depends on another. */
  readonly dependency?: DependencyStatus
  /**
   * Drivers report the one whose mark they see. The console puts the cluster's on every member, also one that is down.
   */
  readonly manager?: Manager
  readonly groups: readonly GroupObservation[]
  /** The member reported more groups, which are omitted to keep the message small. */
  readonly hasMoreGroups?: true
  readonly consumerGroups?: ConsumerGroupList
  readonly links: readonly LinkObservation[]
  readonly alarms: readonly Alarm[]
  readonly readings?: readonly Reading[]
  readonly version: Measured<string>
  readonly storage: {
    readonly usedBytes: Measured<bigint>
    readonly inUseBytes: Measured<bigint>
    readonly quotaBytes: Measured<bigint>
  }
  /** The common member metrics. Omitted for unreachable members, and in some stored observations. */
  readonly vitals?: MemberMetrics
  /** The values of its engine's own metrics, by name. A metric that was not measured is omitted. */
  readonly metrics?: Readonly<Record<EngineMetricName, number>>
  /** Engine-specific values, under the engine's own names. */
  readonly extras: Readonly<Record<string, string | number | bigint | boolean>>
}

/** The time from which its age counts towards going stale. */
export const currentUntilMs = ({ atMs, graceMs = 0 }: NodeObservation): number => atMs + graceMs

/** Returns why a member does not respond, with the distinctions that messages make. */
export const unreachableReasonOf = ({
  reachability,
  lacksSecret,
  isOtherCluster,
}: NodeObservation): Reachability | 'locked' | 'no-secret' | 'other-cluster' =>
  lacksSecret === 'locked' ? 'locked' : lacksSecret ? 'no-secret' : isOtherCluster ? 'other-cluster' : reachability

/** Returns the address for clients. Members of a managed cluster serve them at their own endpoint. */
export const clientAddressOf = (
  { clientAddress, source }: NodeObservation,
  { isManaged }: { readonly isManaged?: boolean },
): string | undefined => (isManaged === true ? source.endpoint : clientAddress)

/** Returns the address to offer the user. That of a container is often unreachable from outside, and does not last. */
export const offeredAddressOf = (observation: NodeObservation | null | undefined): string | undefined =>
  observation?.publishedAddress ?? observation?.clientAddress

export const memberMetricOf = ({ vitals, reachability }: NodeObservation, name: MemberMetricName): Measured<number> =>
  vitals?.[name] ?? unknown(reachability === 'ok' ? 'not-reported' : 'unreachable')

/**
 * A member that the cluster is expected to have. Engines may drop dead members from their lists; the console does not.
 */
export interface ExpectedMember {
  readonly id: string
  readonly name: string
  readonly endpoint: string
  readonly voter: boolean
  /** It votes, but stores no data. */
  readonly witness?: boolean
  /** The machine that it runs on, if other members may share it. */
  readonly host?: string
  readonly rack?: string
  /** Its zone. */
  readonly domain?: string
  readonly region?: string
}

/**
 * A cluster at one point in time: the latest observation of each member. Live views and history use the same record.
 */
export interface ClusterMoment {
  readonly clusterId: string
  readonly atMs: number
  readonly expected: readonly ExpectedMember[]
  /** At most one per member: its latest at `atMs`. Each carries its own `atMs`. */
  readonly observations: readonly NodeObservation[]
  /**
   * In the moment of a single group of a multi-group cluster: cluster members outside the group, which it may still
   * refer to. Omitted if the cluster is stopped.
   */
  readonly outsiders?: readonly ExpectedMember[]
  /** In the moment of a single group of a multi-group cluster: the merged `peerStatus` of all cluster members. */
  readonly peerStatus?: NodeObservation['peerStatus']
  /** In the moment of a single group of a multi-group cluster: the members that the watchers would not promote. */
  readonly ineligible?: readonly Ineligibility[]
  /** In a moment from which the watchers' group was left out: the primary that a majority of them names. */
  readonly namedPrimaryId?: string | undefined
  /** The watchers, also those that are down. Only in a moment without its groups. */
  readonly watcherIds?: readonly string[]
}

/** Builds the observation of a member that did not respond. */
export function unreachableObservation(
  about: Pick<NodeObservation, 'clusterId' | 'nodeId' | 'name' | 'atMs' | 'source'>,
  reachability: Exclude<Reachability, 'ok'>,
  reason: Text,
): NodeObservation {
  const none = unknown(reachability === 'auth-failed' ? 'refused' : 'unreachable')
  return {
    ...about,
    rttMs: none,
    reachability,
    ...localize({ reason }),
    groups: [],
    links: [],
    alarms: [],
    version: none,
    storage: { usedBytes: none, inUseBytes: none, quotaBytes: none },
    extras: {},
  }
}
