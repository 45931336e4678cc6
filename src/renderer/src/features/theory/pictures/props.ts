import type { Finding, Scenario, Settings, TrialSide } from '../../../../../theory'
import type { SimulatorFrame } from '../../../composables/simulation/messages'
import type { Reel } from '../../../composables/simulation/trials'

/** A simulated run, and the moment of it that is shown. */
export type Film = Reel & { readonly frame: SimulatorFrame }

/** A picture may emit `seek` with a time. */
export interface PictureProps {
  readonly scenario: Scenario
  readonly settings: Settings
  readonly side: TrialSide
  /** Those of this side. */
  readonly findings: readonly Finding[]
  /** 0 before the reader's guess. After it, Infinity if the run has no time. */
  readonly nowMs: number
  /** Null if the side has no plan. */
  readonly film: Film | null
}
