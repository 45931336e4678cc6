/** Messages between the page and the simulator's worker. Plain data in both directions. */
import type { ClusterMoment } from '#core/observation'
import type { EpochTimeline } from '#core/observe/types'
import type {
  Explanation,
  FaultEvent,
  ComparisonMetrics,
  LinearizabilityVerdict,
  LogRow,
  NodeSummary,
  SimulationCounts,
  SimulationPlan,
  TraceEvent,
  Violation,
} from '#managed/sim'

/** A local midnight, so that a simulation starts at 00:00:00. */
export const ORIGIN_MS = new Date(2000, 0, 1).getTime()

export type ToSimulator =
  | { readonly kind: 'open'; readonly plan: SimulationPlan; readonly originMs: number }
  /** Restores the branches of a terminated worker. */
  | {
      readonly kind: 'reopen'
      readonly branches: readonly Pick<Branch, 'name' | 'plan' | 'isShown'>[]
      readonly originMs: number
    }
  /** Shows another branch at the same time. */
  | { readonly kind: 'switch'; readonly number: number }
  /** Seeking backwards replays from the start. */
  | { readonly kind: 'go-to'; readonly atMs: number }
  /** Cancels a seek beyond what is shown. */
  | { readonly kind: 'stay' }
  /** Advances to the next notable event. */
  | { readonly kind: 'step' }
  /** Injects a fault now, in a new branch. */
  | { readonly kind: 'inject'; readonly fault: FaultEvent }
  /** Searches for the shortest run that violates the same invariant. May take long; terminate the worker to abort. */
  | { readonly kind: 'explain' }
  /** Runs a plan for the protocol comparison, retaining no state. */
  | { readonly kind: 'measure'; readonly plan: SimulationPlan }

export interface MeasuredRun {
  readonly plan: SimulationPlan
  /** Metrics of the run; null if an invariant was violated first. */
  readonly figures: ComparisonMetrics | null
}

export interface InFlightMessage {
  readonly id: number
  readonly from: string
  readonly to: string
  readonly message: string
  readonly sentMs: number
  readonly arrivesMs: number
  readonly lost: boolean
}

export interface NodeLog {
  readonly nodeId: string
  readonly firstIndex: number
  readonly rows: readonly LogRow[]
}

/** A fault that has started, identified by its index in the plan's schedule. */
export interface ObservedFault {
  readonly at: number
  /** The fault, with its target members resolved. */
  readonly what: FaultEvent
  readonly fromMs: number
  /** Null until its end is observed; equals `fromMs` for an instantaneous fault. */
  readonly untilMs: number | null
  readonly isInForce: boolean
}

export interface SimulatorFrame {
  readonly nowMs: number
  readonly endMs: number
  readonly isDone: boolean
  /**
   * False while seeking: members and logs come from the last sample before this time, or the target has not been
   * reached yet.
   */
  readonly isSettled: boolean
  /** Furthest time simulated for this plan; scrubbing up to it shows recorded data. */
  readonly simulatedToMs: number
  readonly plan: SimulationPlan
  /** Set once first observed, regardless of the playback position. */
  readonly violation: Violation | null
  /** Verdict on the clients' histories; null until the run has ended, and if an invariant was violated first. */
  readonly verdict: LinearizabilityVerdict | null
  /** Times are offset by `originMs`, so that clocks show the time since the simulation's start. */
  readonly moment: ClusterMoment
  readonly timeline: EpochTimeline
  readonly nodes: readonly NodeSummary[]
  readonly messages: readonly InFlightMessage[]
  /** The same index range of every node's log. */
  readonly logs: readonly NodeLog[]
  /** The latest events up to now, excluding individual messages; newest last. */
  readonly events: readonly TraceEvent[]
  readonly faults: readonly ObservedFault[]
  readonly counts: SimulationCounts
}

/** The state that the playback controls need. */
export type PlaybackState = Pick<
  SimulatorFrame,
  'nowMs' | 'endMs' | 'isDone' | 'isSettled' | 'simulatedToMs' | 'violation' | 'faults'
> & { readonly plan: Pick<SimulationPlan, 'durationMs' | 'faults'> }

export type RunOutline = Pick<SimulatorFrame, 'plan' | 'simulatedToMs' | 'violation' | 'timeline'>

export interface Branch extends RunOutline {
  /**
   * `parent` is null for the first run. `added` counts the manually injected faults, which are the last in its plan.
   */
  readonly name: { readonly number: number; readonly parent: number | null; readonly added: number }
  readonly isShown: boolean
}

export interface ShortestRun {
  readonly plan: SimulationPlan
  readonly explanation: Explanation
  /** The shrinking steps that produced the plan. */
  readonly steps: readonly string[]
  readonly runs: number
}

export type FromSimulator =
  /** A response to a request, or a progress update after one. */
  | {
      readonly kind: 'frame'
      readonly isAnswer: boolean
      readonly frame: SimulatorFrame
      readonly branches: readonly Branch[]
    }
  | { readonly kind: 'measured'; readonly run: MeasuredRun }
  | { readonly kind: 'explained'; readonly shortest: ShortestRun }
  /** The simulator itself failed; `message` is for a bug report. */
  | { readonly kind: 'failed'; readonly message: string }
