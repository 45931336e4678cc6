/** What the steps of a run share, forward and back: its journal, its connections, and the budget of its pause. */
import type { Explanation } from '#contract/plans'
import { t } from '#core/base'
import { PendingCommands, type AttemptTracking } from './pending-commands'
import type { Change, Progress } from './progress'
import type { RunServices, Session } from './session'
import { OperationError, type Context, type Procedure } from './verb'

export const STEP_TIMEOUT_MS = 30_000
export const POLL_INTERVAL_MS = { paused: 10, usual: 100 }

export const CANCELLED: Explanation = { message: t`It was cancelled.`, isCancellation: true }
export const JOURNAL_FAILED: Explanation = {
  message: t`The journal cannot be written.`,
  advice: t`Free some space on the disk of the data directory.`,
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
