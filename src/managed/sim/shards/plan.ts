/**
 * The plan of one run of a sharded cluster: plain JSON that holds all that the run depends on. Nodes are called n1, n2,
 * ..., clients c1, c2, ...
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
export const CANCEL_STEPS = ['cancel', 'refuse', 'thaw', 'taken-back'] as const
/** `prepared`: the last group of a transaction has said yes. */
export const COMMIT_STEPS = ['begin', 'prepare', 'prepared', 'decide', 'resolve', 'end'] as const
export const SAGA_STEPS = ['saga-begin', 'saga-do', 'saga-undo', 'saga-note'] as const
/**
 * A log entry of a move, a commit or a saga. `voted` is no entry: a client has heard every yes, and sends its
 * `pre-commit`.
 */
export type Step =
  | (typeof MOVE_STEPS | typeof CANCEL_STEPS | typeof COMMIT_STEPS | typeof SAGA_STEPS)[number]
  | 'voted'
  | 'pre-commit'

export interface Timed {
  readonly atMs: number
  /**
   * Waits from `atMs` on until a member applies this step for the `nth` time (default 1), and begins before that member
   * can answer.
   */
  readonly after?: { readonly step: Step; readonly nth?: number }
}
/** A fault that waits for a step keeps its length, `untilMs - atMs`. */
interface Lasting extends Timed {
  readonly untilMs: number
}

/**
 * A group by its id, or by its part in the latest move, transaction or saga. `participant` is not the coordinator.
 * `stepping` applied the latest step.
 */
export type GroupName = number | 'configuration' | 'source' | 'target' | 'coordinator' | 'participant' | 'stepping'
/** A node by its id, or members of a group. `majority` includes the leader. */
export type Whom = string | { readonly group: GroupName; readonly who: 'leader' | 'follower' | 'majority' | 'all' }

export type ShardNetworkFault = NetworkFault & { readonly when?: never } & Timed

export type ShardFault =
  | ShardNetworkFault
  /**
   * `cut`: they hear only each other, and no client. `disk-low`: they report that their disks are nearly full.
   * `disk-lies`: their logs of that group report flushes that a crash takes back, which the theory excludes.
   */
  | (Lasting & {
      readonly kind: 'crash' | 'power-loss' | 'pause' | 'cut' | 'disk-stall' | 'disk-low' | 'disk-lies'
      readonly whom: Whom
    })
  /** All nodes lose power. */
  | (Lasting & { readonly kind: 'blackout' })
  /** All clients die in the middle of their requests. New ones take their places. */
  | (Lasting & { readonly kind: 'client-crash' })
  /**
   * A share of the requests to groups, or of the answers to clients, is held for up to `lateMs`. `late-copies`: log
   * entries are proposed again that much later.
   */
  | (Lasting & {
      readonly kind: 'late-requests' | 'late-answers' | 'late-copies'
      readonly share: number
      readonly lateMs: number
    })
  | (Timed & { readonly kind: 'clock-jump'; readonly whom: Whom; readonly byMs: number })
  | (Lasting & { readonly kind: 'clock-drift'; readonly whom: Whom; readonly rate: number })

/** What an operator asks of the table. `nth` picks a group by its place in the table, counted round. */
export type TableWish =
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
 * `filled` reads a key that was written at the start, and `thinning` deletes one. `level` reads and writes at
 * `read-your-writes`.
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
  /** Sessions of the real client, beside the clients; absent: none. */
  readonly realSessions?: number
  /** Mean pause of a client between two requests. */
  readonly thinkMs: number
  /** Clients make no pause for this long after each step of a move, so that their writes meet it. */
  readonly rushMs: number
  /** A client gives a request up after this time. */
  readonly patienceMs: number
  /** Keys of each kind. */
  readonly keys: number
  /** Relative weights. A kind that is left out does not occur. */
  readonly mix: Readonly<Partial<Record<RequestKind, number>>>
  /** Keys that are written at the start: the prefix and a number from 0. */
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
  /** The steady clock of a node begins at its `skewMs`. */
  readonly clocks: readonly ClockPlan[]
  /** Each group takes a snapshot after this many entries. */
  readonly snapshotAfterEntries: number
  /** Size of the smallest page of a move. The largest is four times as large. */
  readonly pageBytes: number
  /** The deadlines of members, where they differ from those of a real cluster. */
  readonly commitTimes: Partial<CommitTimes>
  readonly workload: ShardWorkload
  readonly changes: readonly (Timed & TableWish)[]
  readonly faults: readonly ShardFault[]
}

/** What a caller fixes. The seed draws the rest. */
export type ShardOverrides = Partial<Omit<ShardPlan, 'profile' | 'seed' | 'workload'>> & {
  readonly workload?: Partial<ShardWorkload>
}
