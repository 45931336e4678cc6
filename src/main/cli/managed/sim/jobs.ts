/** The messages between the command and its worker threads. */
import type { ProtocolName } from '#managed/core/machine'
import type { CampaignProfile, Explanation, SeedOutcome, ShrunkShards, SimulationPlan, Violation } from '#managed/sim'

/** A bug planted in our own code that the simulator must find. */
export interface PlantedBug {
  readonly id: string
  readonly protocol: ProtocolName
  /** A one-sentence description. */
  readonly what: string
  /** The invariant that it should violate. */
  readonly violates: string
  /** The profile used to search for it; the default swarm if absent. */
  readonly profile?: CampaignProfile
  /** Where the search begins. Default: 1. */
  readonly firstSeed?: number
}

export type Job =
  | {
      readonly kind: 'seeds'
      readonly protocol: ProtocolName
      readonly from: number
      readonly count: number
      readonly verifyEvery: number
      readonly profile: CampaignProfile | null
    }
  | {
      readonly kind: 'shrink'
      readonly protocol: ProtocolName
      readonly seed: number
      readonly profile: CampaignProfile | null
      readonly runsMax: number
    }
  | { readonly kind: 'planted'; readonly bug: PlantedBug; readonly seedsMax: number }

export interface Shrunk {
  readonly plan: SimulationPlan
  readonly violation: Violation
  readonly runs: number
  readonly steps: readonly string[]
  readonly explanation: Explanation
}

/** The simulator failed while shrinking the plan. */
export interface ShrinkFailure {
  readonly why: string
}

export type ShrinkOutcome = Shrunk | ShrunkShards | ShrinkFailure | null

export interface PlantedOutcome {
  readonly id: string
  readonly protocol: ProtocolName
  readonly caught: boolean
  readonly invariant: string | null
  /** The seed that exposed the bug, or the number of seeds tried if it was not caught. */
  readonly seeds: number
}

export type WorkerMessage =
  | { readonly kind: 'seed'; readonly outcome: SeedOutcome; readonly coreMs: number }
  | { readonly kind: 'shrunk'; readonly shrunk: Shrunk | ShrunkShards | null }
  | { readonly kind: 'planted'; readonly outcome: PlantedOutcome }
  | { readonly kind: 'broke'; readonly message: string }
  /** The job is done, and the worker can take the next one. */
  | { readonly kind: 'done' }
