import type { Finding, Scenario, Settings, TrialSide } from '#managed/theory'
import type { SimulatorFrame } from '#renderer/composables/simulation/messages'
import type { RunReplay } from '#renderer/composables/simulation/trials'

/** The recording of a simulated run, with its current frame. */
export type PlaybackState = RunReplay & { readonly frame: SimulatorFrame }

/** A picture may emit `seek` with a time. */
export interface PictureProps {
  readonly scenario: Scenario
  readonly settings: Settings
  readonly side: TrialSide
  /** The findings of this side. */
  readonly findings: readonly Finding[]
  /** 0 before the user's guess. Afterwards, Infinity if the run has no timeline. */
  readonly nowMs: number
  /** Null if the side has no plan. */
  readonly replay: PlaybackState | null
}
