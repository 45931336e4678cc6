/** How a verb describes the cluster that it leaves, and what the judges of a running cluster say about that. */
import type { PlannedSetting } from '#contract/plans'
import type { Failover, ReadinessFinding } from '#contract/readiness'
import type { Translations } from '#core/base'
import type { Writes } from '#core/observation'
import type { Context } from '../verb'

/** What differs from now once the run is done. */
export interface Outcome {
  /** Under the names that readiness reads them by. */
  readonly settings?: readonly Omit<PlannedSetting, 'needsRestart'>[]
  /** The member that leaves for good. */
  readonly retiredId?: string
  /** It only brings back values that a run has replaced, so it may weaken durability. */
  readonly isRestoring?: boolean
}

/** `data`: writes can be lost. `access`: other clients get in, or none. `writes`: a successor would take none. */
export type Harm = 'data' | 'access' | 'writes'

export interface JudgedFinding extends ReadinessFinding {
  readonly harm: Harm | null
  /** It is about a member whose settings the outcome decides, and those are the cause. */
  readonly isOwn: boolean
}

/** What Quorate says of a cluster, whether it runs or is only described. */
export interface Assessment {
  readonly writes: Writes
  /** Fewer standbys can confirm a commit than it needs. */
  readonly lacksStandbys: boolean
  /** The summary's sentence, which says why writes fail. */
  readonly summary: Translations
  /** Null if it is unknown. */
  readonly canLose: number | null
  /** The worst one; null without a leader. */
  readonly failover: Failover | null
  readonly findings: readonly JudgedFinding[]
}

export interface Comparison {
  readonly now: Assessment
  readonly after: Assessment
  /** The names of the members that respond and remain, but whose settings cannot be read. */
  readonly unread: readonly string[]
}

/** Reads the members now. Readiness lends it. */
export type Assessor = (outcome: Outcome, context: Context<unknown>) => Promise<Comparison>
