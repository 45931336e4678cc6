/** The results of a sharded simulation, all plain JSON. */
import type { ShardTable } from '#core/observation'
import type { SimulationReport, Violation } from '../types'
import type { ShardFault, ShardPlan, Step } from './plan'

/** One line of a run's transcript. */
export interface ShardEvent {
  readonly kind: 'fault' | 'healed' | 'leader' | 'step' | 'request' | 'answer' | 'phase' | 'violated'
  readonly atMs: number
  readonly text: string
  readonly group?: number
  readonly step?: Step
  /** How the group resolved its part of a transaction. */
  readonly outcome?: 'commit' | 'abort'
  /** What the step locks or changes. */
  readonly keys?: readonly string[]
  /** Set if the fault targeted `group`. The matching `healed` event has the same object. */
  readonly fault?: { readonly kind: ShardFault['kind']; readonly nodes: readonly string[] }
}

export interface ShardSimulationOptions {
  readonly onEvent?: (event: ShardEvent) => void
  /** Stop only at the end, not at the first violation. */
  readonly continuesAfterViolation?: boolean
}

/** The result of a scripted request. */
export interface ScriptResult {
  /** Its index in the script. */
  readonly at: number
  readonly askedAtMs: number
  readonly answeredAtMs: number
  /** `ok`, `committed`, `unmet`, `done`, `undone`, `running`, `unknown`, or the code of a failure, such as `locked`. */
  readonly outcome: string
  /** What it read. Null for a key that holds nothing. */
  readonly values: readonly (string | null)[]
}

export interface ShardRunMetrics {
  /** Keys that came to another group, summed over all moves. */
  readonly keysMoved: number
  /** The table at the end, and how many keys each of its groups holds. */
  readonly table: ShardTable
  readonly keysByGroup: Readonly<Record<string, number>>
  /** Transactions over several groups. `mixed`: one group committed what another aborted. */
  readonly transactions: { readonly committed: number; readonly aborted: number; readonly mixed: number }
  /** The longest time for which a group held keys for a transaction. */
  readonly blockedMsMax: number
  /** The longest time that a write of one key took. */
  readonly writeMsMax: number
  readonly answers: readonly ScriptResult[]
}

export interface ShardReport extends Omit<SimulationReport, 'plan' | 'liveness'> {
  readonly plan: ShardPlan
  /** With `continuesAfterViolation`: the first violation of each invariant. */
  readonly violations: readonly Violation[]
  /**
   * Three-phase commit broke *Atomic* in a plan that is not synchronous. The theory expects that, so `violation` is
   * null.
   */
  readonly mixedOutcome: Violation | null
  readonly figures: ShardRunMetrics
}
