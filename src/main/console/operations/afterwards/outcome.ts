/** How a verb describes the cluster that it leaves, and what the judges of a running cluster say about that. */
import type { Explanation, PlannedSetting } from '#contract/plans'
import type { Failover, ReadinessFinding } from '#contract/readiness'
import type { Translations } from '#core/base'
import type { ClusterMoment, ExpectedMember, Ineligibility, Writes } from '#core/observation'
import type { Context } from '../context'

/** The members that a new replica joins, and that respond. `Sheet` is what readiness has read from one. */
export interface Joined<Sheet = unknown> {
  readonly leader: { readonly id: string; readonly sheet: Sheet }
  readonly replicas: readonly { readonly id: string; readonly sheet: Sheet }[]
}

/** A new replica once it has caught up. */
export interface Foreseen<Sheet = unknown> {
  readonly sheet: Sheet
  readonly ineligible?: Pick<Ineligibility, 'reason' | 'setting'>
  /** What could not be compared with the leader. */
  readonly doubt?: Explanation
}

export interface Joiner {
  readonly member: Pick<ExpectedMember, 'id' | 'name' | 'endpoint'>
  readonly leaderId: string
  /** Its id once the polls have found it. From then on it is read like any member. */
  idIn(moment: ClusterMoment): string | undefined
  /** It may complete the sheets of the members, so that they compare with its own. */
  foresee(context: Context<unknown>, joined: Joined): Promise<Foreseen>
}

/** What differs from now once the run is done. */
export interface Outcome {
  /** Under the names that readiness reads them by. */
  readonly settings?: readonly Omit<PlannedSetting, 'needsRestart'>[]
  /** The member that leaves for good. */
  readonly retiredId?: string
  /** The server that becomes a replica. */
  readonly joiner?: Joiner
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
  /** Says why writes fail, or why that is unknown. */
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
  /** That of a new replica, which says more than `unread`. */
  readonly doubt?: Explanation
}

/** Reads the members now. Readiness lends it. */
export type Assessor = (outcome: Outcome, context: Context<unknown>) => Promise<Comparison>
