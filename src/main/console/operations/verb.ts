/**
 * A verb describes one kind of operation: its input, a pure plan, conditions and steps. The runner, the journal, the
 * window and the command line are the same for all verbs. `Control` is the engine's connection for commands.
 */
import type { ClusterInfo, ClusterView } from '#contract/clusters'
import { TextError, type Translations } from '#core/base'
import type { ControlledService } from '#contract/operation-settings'
import type { Refusal } from '#contract/operations'
import type { Assignment, Explanation, Plan, PlanStep, Risk, VerbDescription, VerbId, VerbInput } from '#contract/plans'
import type { LeadershipHistory } from '#core/leadership'
import type { NodeObservation } from '#core/observation'
import type { Succession } from '../clusters/resolver/cluster-resolutions'
import type { Participation } from './added-step'
import type { Outcome } from './afterwards/outcome'
import type { Context, ShellResult } from './context'
import type { Effect } from './effects'

/** A server that a plan is about to make a member. Its id is its address. */
export interface Newcomer {
  readonly id: string
  readonly name: string
  readonly endpoint: string
  readonly service: ControlledService
}

/** A cluster when its plan is made. It is stored with the plan, so that the next console derives the same steps. */
export interface ClusterSnapshot extends Pick<ClusterView, 'moment' | 'derivation'> {
  readonly info: ClusterInfo
  /** By member id. */
  readonly services: Readonly<Record<string, ControlledService>>
  /** The members with host access, whether or not it has host commands. */
  readonly readableIds?: readonly string[]
  /** The user that sends the commands; null without a login. */
  readonly operatorUser: string | null
  /** No login for changes is set, so the monitoring login stands in. */
  readonly lacksOperator?: boolean
  readonly replicationUser: string | null
  /** The last successful observation of each member that does not respond now, if this console has one. */
  readonly lastResponses?: readonly NodeObservation[]
  /** Omitted for a managed cluster. */
  readonly leadership?: LeadershipHistory
  /** By member id: when it last became a primary, as far as this console knows. */
  readonly promotedAtMs?: Readonly<Record<string, number>>
  /** The resolver's answer. Omitted while it has none. */
  readonly succession?: Succession
  /** The values that earlier runs of `set` have replaced on all members. */
  readonly replaced?: readonly Assignment[]
  /** It is not among the members, but a context reaches it and its host by its id. */
  readonly newcomer?: Newcomer
}

export type { Context, ShellResult }

/** Why a condition is not met. */
export interface Reason extends Explanation {
  /** It may pass by itself, as when other members are back. */
  readonly mayPass?: boolean
}

/**
 * A definite failure. Any other error that a condition or step throws means that the answer, or the effect of a
 * command, is unknown.
 */
export class OperationError extends TextError {
  readonly explanation: Reason
  /** The engine rejected the command, so even a point of no return was not passed. */
  readonly hadNoEffect: boolean

  constructor(explanation: Reason, { hadNoEffect = false, ...options }: ErrorOptions & { hadNoEffect?: boolean } = {}) {
    super(explanation.message, options)
    this.explanation = explanation
    this.hadNoEffect = hadNoEffect
  }
}

/** Asked of the members when the plan is made, and again when it is applied. All are asked at once. */
export interface Condition<Control> {
  readonly code: string
  readonly text: Translations
  /** The shell command that it runs on a host, so that the plan shows it. It may only read. */
  readonly command?: string
  /** Omitted if it guards against data loss. */
  readonly canWaive?: true
  /** If it is unknown, the plan shows that, and needs no waiver. */
  readonly onlyWarns?: true
  /** Default: 5 s. */
  readonly timeoutMs?: number
  /**
   * Resolves to null if it is met, or to the reason why not. If it throws or times out, the status is unknown; an
   * OperationError then gives the reason. It must not change the cluster.
   */
  check(context: Context<Control>): Promise<Reason | null> | Reason | null
}

export interface Step<Control> extends PlanStep {
  /** Replaces `command` in the plan, where that depends on the budget of the write pause. */
  commandWith?(budgetMs: number): string
  /** For sending and observing, and again for the undo. Default: 30 s. */
  readonly timeoutMs?: number
  /** What to do if it times out. */
  readonly advice?: Translations
  /** It changes the leader, epoch or membership, although it neither pauses writes nor is a point of no return. */
  readonly changesTopology?: true
  /**
   * Its effect ends by itself, or with the console, like a lock. A run that is continued before its point of no return
   * has taken effect starts again at this step.
   */
  readonly lapses?: true
  /** If it fails, the other steps still run, and the run ends as failed. For repairs after the point of no return. */
  readonly isOptional?: true
  /** The cluster is whole once it is done: no rollback goes back past it, and a cancelled run can end here. */
  readonly isSafePoint?: true
  /**
   * For a safe point: what stays changed once it is done. A run that fails later adds the last of these to its failure.
   */
  readonly leaves?: Explanation
  /** The gate judges them when planning, right before the step, and while a copy runs. */
  readonly effects?: readonly Effect[]
  /** It begins a member's turn. These conditions and those of the `outcome` are asked right before it is sent. */
  readonly rechecks?: readonly Condition<Control>[]
  /** It stops its member, which is back by the next safe point. */
  readonly stopsMember?: true
  /** Its member stops answering although no command stops it, as during a defragmentation or after a removal. */
  readonly blocksMember?: true
  /** It makes its member the primary by itself, not through an election, sentinels or Patroni. */
  readonly promotes?: true
  /** The settings that it changes on purpose. The check of the run's result does not report them. */
  readonly changesSettings?: readonly string[]
  /** The same for the settings that awaited a restart, which its plan lists. */
  readonly appliesPendingSettings?: true
  /** A manager passes those settings on in its own time, so members may still have them just after the undo. */
  readonly arrivesLater?: true
  /** Set on the steps of other domains, never by a verb. */
  readonly participation?: Participation
  /**
   * Observes the step's effect. Asked before sending, repeatedly afterwards, and by the next console. Nothing is sent
   * while it throws; an OperationError fails the step. If omitted, the step is done when `send` resolves, and must be
   * safe to repeat.
   */
  isDone?(context: Context<Control>): Promise<boolean>
  /** Repeated only if its earlier commands have ended without the effect. Omitted if the step only waits. */
  send?(context: Context<Control>): Promise<void>
  /**
   * Reverses the step, whether or not it took effect, and resolves once that is observed. It is repeated for as
   * long as it fails. An OperationError without `hadNoEffect` means that undoing is not safe, and stops the rollback.
   */
  undo?(context: Context<Control>): Promise<void>
}

export interface Procedure<Control> {
  readonly summary: Translations
  readonly candidate?: NonNullable<Plan['candidate']>
  /** Default: the verb's. */
  readonly risk?: Risk
  readonly tolerates: Omit<Plan['tolerates'], 'now'>
  /** `capMs` limits the budget to less than the engine's own failure timeout. */
  readonly pause?: { readonly expectedMs: number; readonly capMs?: number }
  readonly loss?: Translations
  readonly undo: Translations
  readonly settings?: NonNullable<Plan['settings']>
  /** The cluster that it leaves. Its judgement adds conditions, warnings and `failover`, and corrects `tolerates`. */
  readonly outcome?: Outcome
  readonly failover?: NonNullable<Plan['failover']>
  /** Shown as they are: redact what they quote from a member or a host. */
  readonly warnings?: readonly Translations[]
  /** See `Plan.isPersistent`. */
  readonly isPersistent?: true
  readonly conditions: readonly Condition<Control>[]
  readonly steps: readonly Step<Control>[]
  /**
   * Checks leader, epoch and membership before a step is sent, and resolves to what has changed, or null. Up to the
   * first step that pauses writes or changes one of the three, the runner also compares a fresh poll with the plan.
   * After that, only the verb knows what to expect, and whom it can ask without prolonging the pause.
   */
  guard?(context: Context<Control>, step: Step<Control>): Promise<Explanation | null>
}

export interface VerbRequest extends VerbInput {
  /** The codes of the conditions that the user waives. */
  readonly waive: readonly string[]
}

export interface Verb<Control, Facts = unknown> extends VerbDescription {
  readonly id: VerbId
  /** Only the console plans it. */
  readonly isInternal?: true
  /** It can be planned while no member responds. */
  readonly worksWhenDown?: true
  /** Its plan reads the snapshot's `succession`, so it waits for the resolver's first answer. */
  readonly needsResolver?: true
  /** Its `inspect` may send a password to a host, so a read-only cluster gets no plan. */
  readonly sendsPassword?: true
  /** For an `inspect` that reads files on a host. */
  readonly inspectTimeoutMs?: number
  /** Returns why the cluster does not offer the verb, or null. Pure. */
  whyNot?(cluster: ClusterSnapshot): Explanation | null
  /** For `set`: false if it leaves this setting to the user. Pure. */
  readonly accepts?: (assignment: Assignment) => boolean
  /** Returns the snapshot's `newcomer`. It is approved like new host commands before anything reaches it. Pure. */
  newcomerOf?(cluster: ClusterSnapshot, input: VerbInput): Newcomer | Refusal
  /**
   * Reads what the plan needs and observations lack, such as settings. The result is stored with the plan, so it holds
   * no secret. It may take 15 s, and should tolerate members that do not respond: the conditions report those.
   */
  inspect?(context: Context<Control>, cluster: ClusterSnapshot, request: VerbRequest): Promise<Facts>
  /** Pure: the next console calls it again with the same arguments. */
  plan(cluster: ClusterSnapshot, request: VerbRequest, facts: Facts): Procedure<Control> | Refusal
}

export const memberName = ({ moment }: Pick<ClusterSnapshot, 'moment'>, memberId: string): string =>
  moment.expected.find(({ id }) => id === memberId)?.name ?? memberId

/** Names a cluster in a suggested command: by its id, if a shell would need the name quoted. */
export const argumentFor = ({ id, name }: Pick<ClusterSnapshot['info'], 'id' | 'name'>): string =>
  /^[\w.-]+$/.test(name) ? name : id
