/** Everything that the console sees happen, for those who act on it. */
import type { AlertState } from '#contract/health'
import type { Incident } from '#contract/incidents'
import type { Run } from '#contract/plans'
import type { AlertTransition } from './health'
import type { ClusterUpdate } from '../clusters/live'
import type { NewEvent } from '../clusters/events'

export type Happening =
  | { readonly update: ClusterUpdate }
  | { readonly event: NewEvent }
  | { readonly alert: AlertState; readonly transition: AlertTransition }
  /** `isRestored`: it was open before the subscription. */
  | { readonly incident: Incident; readonly isRestored: boolean }
  | { readonly run: Run }
