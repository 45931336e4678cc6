/** The progress of a run, as a fold over its journal's records. The live runner and the next console share it. Pure. */
import * as v from 'valibot'
import type { Translations } from '#core/base'
import { lostWritesSchema } from '#contract/lost-writes'
import { memberActivitySchema } from '#contract/member-activity'
import {
  isRunning,
  type Explanation,
  type Plan,
  type Recovery,
  type Run,
  type RunState,
  type StepStatus,
} from '#contract/plans'
import { resultCheckSchema } from '#contract/result-check'

export type JournalRecord = { readonly atMs: number } & Change
export type Change =
  | { readonly type: 'applied'; readonly operator: string; readonly reason: string | null }
  | {
      readonly type: 'state'
      readonly state: RunState
      readonly failure: Explanation | null
      readonly recovery?: Recovery
    }
  /**
   * `pending`: it was about to be sent, but never left the console. `rejected`: it failed without any effect.
   * `isProvisional`: it is undone, but its command can still act. `isKept`: a rollback has passed it and reversed
   * nothing, so it is repeated like an undone step, but not shown as one.
   */
  | {
      readonly type: 'step'
      readonly index: number
      readonly status: StepStatus | 'rejected'
      readonly isProvisional?: true
      readonly isKept?: true
    }
  | { readonly type: 'remembered'; readonly key: string; readonly value: string }
  | { readonly type: 'reported'; readonly result: Translations }
  /** What follows was done with a waiver, while the server was isolated. */
  | { readonly type: 'unfenced' }

/** The key under which the commands that can still act are remembered, as a JSON list. */
export const PENDING_KEY = 'pending-commands'
/** The key of the pause that the clients of routes saw: milliseconds, or `unknown`. */
export const CLIENTS_PAUSE_KEY = 'clients-paused-ms'
/** The key of `Run.pausedThrough`, as JSON. */
export const PAUSED_THROUGH_KEY = 'paused-through'
/** The key of the longest pause that polls have proved, in milliseconds. */
export const PROVEN_PAUSE_KEY = 'proven-pause-ms'
export const ROUTE_IN_DOUBT_KEY = 'route-in-doubt'
/** The key of a copy's progress: bytes and their total, with a space between. */
export const COPIED_KEY = 'copied'
/** The key of what a waiting step's member is doing, as JSON; empty if there is nothing to show. */
export const ACTIVITY_KEY = 'member-activity'
export const SAVED_WRITES_KEY = 'saved-writes'
export const RESULT_CHECK_KEY = 'result-check'
/** Is `yes` while the run has changed what must not wait for the user. The next console then recovers it unasked. */
export const RECOVERS_KEY = 'recovers-unasked'
const savedWritesSchema = v.pipe(v.string(), v.parseJson(), lostWritesSchema)
const activitySchema = v.pipe(v.string(), v.parseJson(), memberActivitySchema)
const onlyStopsSchema = v.pipe(v.string(), v.parseJson(), v.array(v.object({ kind: v.literal('stop') })))
const throughSchema = v.pipe(v.string(), v.parseJson(), v.object({ address: v.string(), aboutMs: v.number() }))
const checkSchema = v.pipe(v.string(), v.parseJson(), resultCheckSchema)

export class Progress {
  readonly plan: Plan
  readonly memory = new Map<string, string>()
  /** The steps that were sent and not undone. A step that was found done is not among them. */
  readonly sent = new Set<number>()
  /** The steps that must be undone once more. */
  readonly provisional = new Set<number>()
  /** Why the last rollback began; null if on request. */
  rollbackCause: Explanation | null = null
  /** When the latest write pause began. */
  pausedAtMs: number | null = null
  #recovery: Recovery | undefined
  #check: Run['check']
  readonly #safePoints: readonly number[]
  readonly #statuses: (StepStatus | 'rejected')[]
  /** By index: how the steps are shown that a rollback has kept. */
  readonly #kept = new Map<number, StepStatus>()
  #run: Omit<Run, 'plan' | 'steps' | 'canCancel' | 'canContinue' | 'canUndo'> | null = null

  /** `safePoints`: the indexes of the steps that are safe points. */
  constructor(plan: Plan, safePoints: readonly number[]) {
    this.plan = plan
    // The end of a plan is not a place to roll back to.
    const last = plan.steps.findLastIndex(({ onFailure }) => onFailure === undefined)
    this.#safePoints = safePoints.filter((index) => index < last)
    this.#statuses = plan.steps.map(() => 'pending')
  }

  static of(plan: Plan, safePoints: readonly number[], records: readonly JournalRecord[]): Progress {
    const progress = new Progress(plan, safePoints)
    for (const record of records) progress.apply(record)
    return progress
  }

  apply(record: JournalRecord): void {
    const { atMs } = record
    if (record.type === 'applied') {
      const { operator, reason } = record
      const times = { startedAtMs: atMs, endedAtMs: null, pausedSinceMs: null, pausedForMs: null }
      this.#run = { state: 'running', operator, reason, ...times, failure: null, results: [] }
    }
    if (this.#run === null) return
    if (record.type === 'state' && isRunning(record)) this.#check = undefined
    if (record.type === 'remembered' && record.key === RESULT_CHECK_KEY) {
      const parsed = v.safeParse(checkSchema, record.value)
      this.#check = parsed.success ? parsed.output : undefined
    } else if (record.type === 'remembered') this.memory.set(record.key, record.value)
    else if (record.type === 'reported') this.#run = { ...this.#run, results: [...this.#run.results, record.result] }
    else if (record.type === 'state') {
      const { state, failure } = record
      this.#recovery = record.recovery
      if (state === 'rolling-back') this.rollbackCause = failure
      const endedAtMs = isRunning(record) || state === 'interrupted' ? null : atMs
      this.#run = { ...this.#run, state, failure, endedAtMs, ...(state === 'abandoned' && { pausedSinceMs: null }) }
    } else if (record.type === 'step') {
      this.memory.delete(ACTIVITY_KEY)
      if (!record.isKept) this.#kept.delete(record.index)
      else if (!this.#kept.has(record.index))
        this.#kept.set(record.index, this.isDone(record.index) ? 'done' : 'failed')
      this.#statuses[record.index] = record.status
      this.provisional[record.isProvisional ? 'add' : 'delete'](record.index)
      if (record.status === 'sent') this.sent.add(record.index)
      if (record.status === 'undone' || record.status === 'pending') this.sent.delete(record.index)
      const { pausedSinceMs, pausedForMs } = this.#run
      if (this.isPaused) this.pausedAtMs = pausedSinceMs ?? atMs
      if (this.isPaused) this.#run = { ...this.#run, pausedSinceMs: pausedSinceMs ?? atMs }
      else if (record.status === 'pending') this.#run = { ...this.#run, pausedSinceMs: null }
      else if (pausedSinceMs !== null)
        this.#run = { ...this.#run, pausedSinceMs: null, pausedForMs: Math.max(pausedForMs ?? 0, atMs - pausedSinceMs) }
    }
  }

  isDone(index: number): boolean {
    return this.#statuses[index] === 'done'
  }

  /** True if a runner has come to the step, whatever became of it. */
  wasReached(index: number): boolean {
    return this.#statuses[index] !== 'pending'
  }

  /** True if the step has taken effect, or may have. */
  mayBeInEffect(index: number): boolean {
    return this.isDone(index) || (this.sent.has(index) && this.#statuses[index] !== 'rejected')
  }

  /** The first step after the last safe point that was reached. */
  get rollbackLimit(): number {
    const reached = this.#safePoints.findLast((point) =>
      this.#statuses
        .slice(0, point + 1)
        .every((each, i) => each === 'done' || this.plan.steps[i]?.onFailure !== undefined),
    )
    return (reached ?? -1) + 1
  }

  get isPastPointOfNoReturn(): boolean {
    const { rollbackLimit } = this
    return this.plan.steps.some((step, i) => i >= rollbackLimit && step.isPointOfNoReturn && this.mayBeInEffect(i))
  }

  get hasPendingCommands(): boolean {
    return (this.memory.get(PENDING_KEY) ?? '[]') !== '[]'
  }

  get #awaitsOnlyFence(): boolean {
    const isRollingBack = this.#run?.state === 'unknown' && this.#recovery === 'undo'
    return this.plan.verb === 'failover' && isRollingBack && v.is(onlyStopsSchema, this.memory.get(PENDING_KEY))
  }

  /** The last step that has paused writes, or still may; -1 if none. */
  get pauseIndex(): number {
    return this.plan.steps.findLastIndex(
      (step, i) => step.pausesWrites && (this.mayBeInEffect(i) || this.provisional.has(i)),
    )
  }

  get isPaused(): boolean {
    const paused = this.plan.steps.findLastIndex((step, i) => step.pausesWrites && this.mayBeInEffect(i))
    return paused >= 0 && !this.plan.steps.some((step, i) => i >= paused && step.resumesWrites && this.isDone(i))
  }

  /** Null until the plan is applied. Only the latest run of a cluster can be continued or undone. */
  toRun(isLatest: boolean): Run | null {
    if (this.#run === null) return null
    const { state } = this.#run
    const canContinue = isLatest && ['interrupted', 'failed', 'halted', 'unknown'].includes(state)
    const clientsMs = this.memory.get(CLIENTS_PAUSE_KEY)
    const provenMs = Math.min(Number(this.memory.get(PROVEN_PAUSE_KEY)), this.#run.pausedForMs ?? 0)
    const [bytes = 0, totalBytes = 0] = this.memory.get(COPIED_KEY)?.split(' ').map(Number) ?? []
    const saved = this.memory.has(SAVED_WRITES_KEY)
      ? v.safeParse(savedWritesSchema, this.memory.get(SAVED_WRITES_KEY))
      : null
    const through = v.safeParse(throughSchema, this.memory.get(PAUSED_THROUGH_KEY))
    const activity = state === 'running' ? v.safeParse(activitySchema, this.memory.get(ACTIVITY_KEY)) : null
    return {
      plan: this.plan,
      ...this.#run,
      ...(state === 'running' && totalBytes > 0 && { copied: { bytes, totalBytes } }),
      ...(activity?.success && { activity: activity.output }),
      ...(saved?.success && { savedWrites: saved.output }),
      ...(this.#check && { check: this.#check }),
      ...(provenMs > 0 && { pausedAtLeastMs: provenMs }),
      ...(through.success && { pausedThrough: through.output }),
      ...(clientsMs !== undefined && {
        pausedForMs: Number.isNaN(Number(clientsMs)) ? null : Math.max(this.#run.pausedForMs ?? 0, Number(clientsMs)),
      }),
      ...(this.memory.get(ROUTE_IN_DOUBT_KEY) === 'true' && { isRouteInDoubt: true }),
      ...(this.#awaitsOnlyFence && { awaitsOnlyFence: true }),
      ...(this.#recovery && { recovery: isLatest ? this.#recovery : 'watch' }),
      steps: this.#statuses.map((status, i) => this.#kept.get(i) ?? (status === 'rejected' ? 'failed' : status)),
      canCancel: canContinue || state === 'running',
      canContinue,
      canUndo: canContinue && !this.isPastPointOfNoReturn,
    }
  }
}
