/**
 * The script of a theory scenario on a sharded cluster, and the recording of its run. Both are plain data.
 *
 * Keys hash to slots, each replica group owns some slots, and a move transfers slots between groups.
 */
import type { Translations } from '#core/base'
import type { Move, SagaSummary } from '#core/observation'
import type { ShardGroup, TransactionInDoubt } from '#core/observe'
import type { ScriptResult, ShardRunMetrics, ShardOverrides, Violation } from '../../sim'

/**
 * A scripted client request. `is` gives its role in the checks: `first` writes the initial state, `last` reads the
 * final state, and `between` reads while others write.
 */
export interface ShardRequest {
  readonly label: Translations
  readonly is?: 'first' | 'last' | 'between'
  readonly atMs: number
  /** Delays the request until a member applies this protocol step. */
  readonly after?: NonNullable<ShardOverrides['changes']>[number]['after']
  /** `body` is the JSON that `quorate data transact` or `saga` takes. */
  readonly asks:
    | {
        readonly kind: 'transact' | 'saga'
        readonly body: {
          readonly read?: readonly string[]
          readonly write?: readonly object[]
          readonly steps?: readonly object[]
        }
      }
    | { readonly kind: 'count'; readonly key: string }
}

export type ShardScript = ShardOverrides & { readonly requests?: readonly ShardRequest[] }

/** A fault that the user adds to a run. It affects the leader, a majority or all members of one group. */
export interface ShardFork {
  readonly kind: 'crash' | 'cut'
  readonly whom: { readonly group: number; readonly who: 'leader' | 'majority' | 'all' }
  readonly atMs: number
  readonly untilMs: number
}

export type ShardCheck =
  /** `times`: the limit, as a multiple of the mean number of keys in a group. */
  | { readonly name: 'even-load' | 'few-moves'; readonly times: number }
  /** `sum`: the expected total of the counters that the final requests read. */
  | { readonly name: 'all-or-none'; readonly sum: number }
  | { readonly name: 'never-blocks'; readonly withinMs: number }
  | { readonly name: 'no-read-misses' | 'done-or-undone' | 'isolated' }

/** The cluster from `atMs` until the next frame. */
export interface ShardFrame {
  readonly atMs: number
  readonly groups: readonly (Pick<ShardGroup, 'id' | 'slots' | 'state'> & { readonly keys: number })[]
  readonly moves: readonly Move[]
  /** A prepared transaction that awaits its decision; null if there is none. */
  readonly inDoubt: TransactionInDoubt | null
  readonly saga: SagaSummary | null
}

export interface GroupSpan {
  readonly group: number
  readonly fromMs: number
  /** Null if it lasted to the end of the run. */
  readonly untilMs: number | null
}

/** The time from a group's yes vote until it commits or aborts. */
export interface Lock extends GroupSpan {
  readonly outcome: 'commit' | 'abort' | null
}

/** A group was added or removed. */
export interface Resize {
  readonly fromMs: number
  readonly untilMs: number
  /** The number of groups before and after. */
  readonly from: number
  readonly to: number
  readonly keys: number
  readonly moved: number
  /** How many of the same keys would have moved if the group of a key were its hash modulo the number of groups. */
  readonly movedByModulo: number
}

export interface ShardRecording {
  readonly durationMs: number
  /** No fault begins after this time. The recording continues while slots are moving. */
  readonly faultsUntilMs: number
  readonly frames: readonly ShardFrame[]
  /** The displayed timeline. `outcome` is a commit or abort, `do` a saga's step, and `undo` its compensation. */
  readonly steps: readonly {
    readonly atMs: number
    readonly text: Translations
    readonly is: 'fault' | 'transaction' | 'outcome' | 'do' | 'undo' | 'other'
    readonly keys: readonly string[]
  }[]
  readonly locks: readonly Lock[]
  /** The faults that affected a majority of a group. */
  readonly outages: readonly (GroupSpan & { readonly kind: 'down' | 'cut' })[]
  readonly requests: readonly (ScriptResult & Pick<ShardRequest, 'label' | 'is'> & { readonly answer: Translations })[]
  readonly resizes: readonly Resize[]
  /**
   * The quiescent frames, with all keys written and none moving: before each change of the slot table, and at the end.
   */
  readonly quiescentFrames: readonly Pick<ShardFrame, 'atMs' | 'groups'>[]
  readonly transactions: ShardRunMetrics['transactions']
  /** The number of successful requests of the generated clients. */
  readonly answered: number
  readonly violations: readonly Violation[]
}
