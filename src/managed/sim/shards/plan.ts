/**
 * The plan of one run of a sharded cluster: plain JSON that holds all that the run depends on. Nodes are called n1, n2,
 * ..., clients c1, c2, ...
 *
 * Keys hash to slots. The shard table, stored by the configuration group, assigns slots to Raft groups, and a move
 * transfers some. A profile is the focus of a generated plan. A page is one batch of a move's keys.
 */
import type { Timing } from '../../core/machine'
import type { ShardTable, SlotRanges } from '#core/observation'
import type { CommitTimes } from '../../core/shards'
import type { ClockPlan, DiskPlan, NetworkFault, NetworkPlan, Synchrony } from '../plan'

/**
 * `three-phase` is `transactions` with that kind of commit only. `kills` numbers all pairs of a step and a process, and
 * kills that process at that step.
 */
export const SHARD_PROFILES = ['shards', 'transactions', 'three-phase', 'kills'] as const
export type ShardProfile = (typeof SHARD_PROFILES)[number]
export const isShardProfile = (name: string | null | undefined): name is ShardProfile =>
  SHARD_PROFILES.some((each) => each === name)

/** The steps of moving slots between groups, in order. */
export const MOVE_STEPS = [
  'plan',
  'start',
  'receive',
  'send',
  'page',
  'freeze',
  'own',
  'hand-over',
  'forget',
  'finish',
] as const
/** The steps of rolling a move back. */
export const CANCEL_STEPS = ['cancel', 'refuse', 'thaw', 'taken-back'] as const
/** `prepared`: the last group of a transaction has voted yes. */
export const COMMIT_STEPS = ['begin', 'prepare', 'prepared', 'decide', 'resolve', 'end'] as const
export const SAGA_STEPS = ['saga-begin', 'saga-do', 'saga-undo', 'saga-note'] as const
/**
 * A log entry of a move, a commit or a saga. The exception is `voted`: a client has received all yes votes and sends
 * `pre-commit`.
 */
export type Step =
  | (typeof MOVE_STEPS | typeof CANCEL_STEPS | typeof COMMIT_STEPS | typeof SAGA_STEPS)[number]
  | 'voted'
  | 'pre-commit'

export interface Timed {
  readonly atMs: number
  /**
   * From `atMs` on, waits until a member applies this step for the `nth` time (default 1), and fires before that member
   * can reply.
   */
  readonly after?: { readonly step: Step; readonly nth?: number }
}
/** A fault that waits for a step keeps its length, `untilMs - atMs`. */
interface Lasting extends Timed {
  readonly untilMs: number
}

/**
 * A group by its id, or by its role in the latest move, transaction or saga. `participant` is not the coordinator.
 * `stepping` applied the latest step.
 */
export type GroupName = number | 'configuration' | 'source' | 'target' | 'coordinator' | 'participant' | 'stepping'
/** A node by its id, or members of a group. `majority` includes the leader. */
export type FaultTarget =
  | string
  | { readonly group: GroupName; readonly who: 'leader' | 'follower' | 'majority' | 'all' }

export type ShardNetworkFault = NetworkFault & { readonly when?: never } & Timed

export type ShardFault =
  | ShardNetworkFault
  /**
   * `cut`: the targets reach only each other, and no client. `disk-low`: they report nearly full disks. `disk-lies`:
   * their logs of that group acknowledge flushes that a crash loses, which is outside the fault model.
   */
  | (Lasting & {
      readonly kind: 'crash' | 'power-loss' | 'pause' | 'cut' | 'disk-stall' | 'disk-low' | 'disk-lies'
      readonly whom: FaultTarget
    })
  /** All nodes lose power. */
  | (Lasting & { readonly kind: 'blackout' })
  /** All clients die in the middle of their requests. New ones take their places. */
  | (Lasting & { readonly kind: 'client-crash' })
  /**
   * A share of the requests to groups, or of the replies to clients, is delayed by up to `lateMs`. `late-copies`: log
   * entries are proposed again that much later.
   */
  | (Lasting & {
      readonly kind: 'late-requests' | 'late-answers' | 'late-copies'
      readonly share: number
      readonly lateMs: number
    })
  | (Timed & { readonly kind: 'clock-jump'; readonly whom: FaultTarget; readonly byMs: number })
  | (Lasting & { readonly kind: 'clock-drift'; readonly whom: FaultTarget; readonly rate: number })

/** An operator's change to the shard table. `nth` is a group's index in the table, modulo the number of groups. */
export type TableChangeRequest =
  | { readonly kind: 'add' | 'cancel' | 'continue' | 'undo' }
  /** Members on the nodes `without` move to other nodes. */
  | { readonly kind: 'balance'; readonly without?: readonly string[] }
  | { readonly kind: 'remove'; readonly nth: number }
  /** Slots that the group owns already stay out of the move. */
  | { readonly kind: 'move'; readonly slots: SlotRanges; readonly nth: number }

/** One request. `text` is the JSON that `quorate data transact` or `saga` takes. */
export type Scripted = Timed &
  (
    | { readonly kind: 'transact'; readonly text: string }
    | { readonly kind: 'saga'; readonly text: string }
    | { readonly kind: 'get' | 'count'; readonly key: string }
    | { readonly kind: 'put'; readonly key: string; readonly value: string }
  )

/**
 * `filled` reads a preloaded key, and `thinning` deletes one. `level` reads and writes at `read-your-writes` or
 * `causal`.
 */
export const REQUEST_KINDS = [
  'register',
  'kv',
  'queue',
  'counter',
  'level',
  'filled',
  'thinning',
  'scan',
  'list-append',
  'bank',
  'saga',
] as const
export type RequestKind = (typeof REQUEST_KINDS)[number]

export interface ShardWorkload {
  readonly clients: number
  /** Extra sessions that use the production client; absent: none. */
  readonly realSessions?: number
  /** Mean pause of a client between two requests. */
  readonly thinkMs: number
  /** Clients do not pause for this long after each step of a move, so that their writes race with it. */
  readonly rushMs: number
  /** The clients' request timeout. */
  readonly patienceMs: number
  /** Keys of each kind. */
  readonly keys: number
  /** Relative weights. A kind that is left out does not occur. */
  readonly mix: Readonly<Partial<Record<RequestKind, number>>>
  /** The preloaded keys, named by the prefix and a number from 0. */
  readonly filled: { readonly keys: number; readonly prefix: string }
  readonly script: readonly Scripted[]
}

export interface ShardPlan {
  readonly profile: ShardProfile
  readonly seed: number
  readonly nodes: number
  /** Data groups at the start. */
  readonly groups: number
  readonly commit: ShardTable['commit']
  /** Faults, changes and requests begin within this time. */
  readonly durationMs: number
  /** Everything must have ended this long after the last fault. */
  readonly livenessMs: number
  readonly timing: Timing
  readonly synchrony: Synchrony
  readonly network: NetworkPlan
  readonly disk: DiskPlan
  /** A node's monotonic clock starts at its `skewMs`. */
  readonly clocks: readonly ClockPlan[]
  /** Each group takes a snapshot after this many entries. */
  readonly snapshotAfterEntries: number
  /** Size of the smallest page of a move. The largest is four times as large. */
  readonly pageBytes: number
  /** The deadlines of members, where they differ from those of a real cluster. */
  readonly commitTimes: Partial<CommitTimes>
  readonly workload: ShardWorkload
  readonly changes: readonly (Timed & TableChangeRequest)[]
  readonly faults: readonly ShardFault[]
}

/** Fields that a caller fixes; the others are generated from the seed. */
export type ShardOverrides = Partial<Omit<ShardPlan, 'profile' | 'seed' | 'workload'>> & {
  readonly workload?: Partial<ShardWorkload>
}
