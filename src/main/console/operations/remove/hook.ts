/** What an engine gives to the verb `remove`: all that refers to a replica, and how to take that away. */
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import type { Translations } from '#core/base'
import type { Outcome } from '../afterwards/outcome'
import type { Named } from '../repair/hook'
import type { ClusterSnapshot, Context, Procedure, Step } from '../verb'

/** What the console has stored of a member, also of one that has been down since before its own start. */
export interface ListedMember extends Named {
  readonly addresses: readonly string[]
  readonly voter: boolean
  readonly notes?: Readonly<Record<string, string>>
}

/** The console's own list of a cluster's members. */
export interface Roster {
  members(): readonly ListedMember[]
  /** Drops a member with its settings. Returns the name of a member that still lists it, or null. Safe to repeat. */
  forget(memberId: string): string | null
}

/** One replica's removal. It may be running or down, and its host may be gone. */
export interface Retirement {
  readonly cluster: ClusterSnapshot
  readonly member: Named
  readonly leader: Named
  /** It responds to the console. */
  readonly isUp: boolean
}

export interface RemovePart<Control> extends Partial<Pick<Procedure<Control>, 'conditions' | 'warnings' | 'guard'>> {
  /** What `beforeStop` sets, for the judgement of the cluster afterwards. */
  readonly settings?: NonNullable<Outcome['settings']>
  /** Each needs an undo: the stop is the point of no return. */
  readonly beforeStop?: readonly Step<Control>[]
  readonly afterStop?: readonly Step<Control>[]
  /** They put back what `afterStop` has changed for a while, also if the member is running again. */
  readonly restoring?: readonly Step<Control>[]
  /** Why the member may hold writes of its own although its position does not show any. The gate judges it. */
  readonly ownWrites?: Translations | undefined
  /** What stays behind, and what to do about it. The plan warns of it, and the run reports it. */
  readonly leftOver?: readonly Translations[]
}

/** Facts are stored with the plan, and `plan` is pure, as for a verb. An OperationError of `inspect` refuses. */
export interface RemoveHook<Control, Facts = unknown> {
  /** For a layout whose members the engine itself must remove. */
  whyNot?(cluster: ClusterSnapshot): Explanation | null
  /** For a member that is no replica, such as a sentinel. */
  whyNotMember?(cluster: ClusterSnapshot, member: Named): Explanation | null
  inspect(context: Context<Control>, retirement: Retirement, members: readonly ListedMember[]): Promise<Facts>
  plan(retirement: Retirement, facts: Facts): RemovePart<Control> | Refusal
}
