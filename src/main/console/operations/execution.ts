/** What the steps of a run share, forward and back: its journal, its connections, and the budget of its pause. */
import { channel } from 'node:diagnostics_channel'
import type { Explanation } from '#contract/plans'
import { t } from '#core/base'
import { StopWatch } from '#core/observe'
import type { ClusterUpdate } from '../module'
import { PendingCommands, type AttemptTracking } from './pending-commands'
import { PROVEN_PAUSE_KEY, type Change, type Progress } from './progress'
import type { RunServices, Session } from './session'
import { OperationError, type Context, type Procedure } from './verb'

export const STEP_TIMEOUT_MS = 30_000
export const POLL_INTERVAL_MS = { paused: 10, usual: 100 }

const STEP_CHANNEL = channel('quorate:operation:step')

export const CANCELLED: Explanation = { message: t`The operation was cancelled.`, isCancellation: true }
export const JOURNAL_FAILED: Explanation = {
  message: t`The operation journal cannot be written.`,
  advice: t`Free some space on the disk that holds the data directory.`,
}

export class Execution {
  readonly procedure: Procedure<unknown>
  readonly progress: Progress
  readonly session: Session
  readonly pending: PendingCommands
  /** Applies a change to the progress, and returns false if it could not be journaled. */
  readonly record: (change: Change) => boolean
  /** By `performance.now()`. A run that is continued gets a new budget. */
  #pausedAtMs: number | null = null
  #hasDetached = false
  /** Of the present pause. */
  #stopWatch: StopWatch | null = null
  #provenPauseMs = 0

  constructor(procedure: Procedure<unknown>, progress: Progress, session: Session, record: Execution['record']) {
    this.procedure = procedure
    this.progress = progress
    this.session = session
    this.record = (change) => !this.isDetached && record(change)
    this.pending = new PendingCommands(session, progress, this.#remember)
  }

  get isDetached(): boolean {
    return this.#hasDetached || !this.session.fence.holds()
  }

  /** Sends and records nothing more. */
  detach(): void {
    this.#hasDetached = true
    this.pending.close()
    this.session.abort()
  }

  /** The steps bound a pause from above. The polls during it bound it from below. */
  observe({ moment, derivation }: ClusterUpdate): void {
    const isStopped = this.progress.isPaused && derivation.writes === 'refused'
    this.#stopWatch = isStopped ? (this.#stopWatch ?? new StopWatch()) : null
    this.#stopWatch?.step(moment, derivation)
    this.#provenPauseMs = Math.max(this.#provenPauseMs, Math.floor(this.#stopWatch?.stoppedMs ?? 0))
  }

  /** Call it at the end, since a write to the journal would prolong the pause. */
  recordProvenPause(): void {
    if (this.#provenPauseMs > Number(this.progress.memory.get(PROVEN_PAUSE_KEY) ?? 0))
      this.record({ type: 'remembered', key: PROVEN_PAUSE_KEY, value: String(this.#provenPauseMs) })
  }

  /** Publishes `{ id, stepId, phase }` before a step is sent, after `send` has returned, and once the step is done. */
  publish(index: number, phase: 'before' | 'sent' | 'after'): void {
    STEP_CHANNEL.publish({ id: this.progress.plan.id, stepId: this.procedure.steps[index]?.id, phase })
  }

  /** Infinity while no budget applies: writes are not paused, or there is no way back. */
  budgetLeftMs(): number {
    const { isPaused, isPastPointOfNoReturn, plan } = this.progress
    this.#pausedAtMs = isPaused ? (this.#pausedAtMs ?? performance.now()) : null
    return this.#pausedAtMs === null || isPastPointOfNoReturn || plan.pause === null
      ? Infinity
      : this.#pausedAtMs + plan.pause.budgetMs - performance.now()
  }

  /** An attempt that changes the cluster has a `tracking`. `renew` serves `Context.keepWaiting`. */
  async attempt<Value>(
    work: (context: Context<unknown>) => Value | Promise<Value>,
    timeoutMs: number,
    tracking?: AttemptTracking,
    renew?: () => number,
  ): Promise<Value> {
    if (this.isDetached) throw new OperationError(CANCELLED)
    const { memory, plan } = this.progress
    const services: RunServices = {
      recall: (key) => memory.get(key),
      remember: this.#remember,
      renew,
      report: (result) => void this.record({ type: 'reported', result }),
      pauseLeftMs: () => Math.max(0, Math.min(plan.pause?.budgetMs ?? 0, this.budgetLeftMs())),
    }
    try {
      const value = await this.session.attempt(work, timeoutMs, services, tracking)
      tracking?.end('done')
      return value
    } catch (error) {
      tracking?.end(error instanceof OperationError ? 'failed' : 'unknown')
      throw error
    }
  }

  readonly #remember = (key: string, value: string): void => {
    const { progress } = this
    if (this.isDetached) throw new OperationError(CANCELLED)
    if (progress.memory.get(key) === value || this.record({ type: 'remembered', key, value })) return
    if (!progress.isPaused && !progress.isPastPointOfNoReturn && progress.toRun(true)?.state === 'running')
      throw new OperationError(JOURNAL_FAILED)
  }
}
