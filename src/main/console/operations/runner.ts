/**
 * Runs the steps of one plan, forward or back. A step is journaled before it is sent, and done only once its effect is
 * observed, so that the next console knows what may have happened.
 */
import { channel } from 'node:diagnostics_channel'
import type { Translations } from '../../../contract/engines'
import type { Explanation, RunState } from '../../../contract/plans'
import { formatDuration } from '../../../core/observe'
import { sleep } from '../time/wait'
import { NO_FENCE } from './fence'
import { topologyChange } from './preflight'
import type { Change, Progress } from './progress'
import { AttemptTimeout, type RunServices, type Session } from './session'
import { joined, OperationError, text, type Context, type Procedure, type Step } from './verb'

const STEP_TIMEOUT_MS = 30_000
const POLL_INTERVAL_MS = { paused: 10, usual: 100 }
const RECONCILE_TIMEOUT_MS = 3_000
/** If the other servers take longer to learn of a step, the cluster is checked again before it is sent. */
const CHECK_VALID_MS = 250

/** Publishes `{ id, stepId, phase }` before a step is sent, after `send` has returned, and once the step is done. */
const STEP_CHANNEL = channel('quorate:operation:step')

const CANCELLED: Explanation = { message: text('It was cancelled.', '操作已取消。') }
export const JOURNAL_FAILED: Explanation = {
  message: text('The journal cannot be written.', '无法写入操作日志。'),
  advice: text('Free some space on the disk of the data directory.', '请释放数据目录所在磁盘的空间。'),
}

const changesTopology = (step: Step<unknown>): boolean =>
  (step.pausesWrites ?? step.isPointOfNoReturn ?? step.changesTopology) === true

interface StepFailure {
  readonly explanation: Explanation
  /** The step was sent, and neither its effect nor its rejection was observed. */
  readonly isUnknown?: boolean
}

export class Runner {
  readonly #procedure: Procedure<unknown>
  readonly #progress: Progress
  readonly #session: Session
  /** Applies a change to the progress, and returns false if it could not be journaled. */
  readonly #record: (change: Change) => boolean
  /** By `performance.now()`. A run that is continued gets a new budget. */
  #pausedAtMs: number | null = null
  #isCancelled = false
  #hasDetached = false

  constructor(
    procedure: Procedure<unknown>,
    progress: Progress,
    session: Session,
    record: (change: Change) => boolean,
  ) {
    this.#procedure = procedure
    this.#progress = progress
    this.#session = session
    this.#record = (change) => !this.#isDetached && record(change)
  }

  get #isDetached(): boolean {
    return this.#hasDetached || !this.#session.fence.holds()
  }

  /** Rolls back as soon as that is possible: past a point of no return, at the next safe point. */
  cancel(): void {
    this.#isCancelled = true
  }

  /** Sends and records nothing more. The next console finds the run interrupted. */
  detach(): void {
    this.#hasDetached = true
    this.#session.close()
  }

  /** Records the effect of the steps that were in flight when the last console stopped. */
  async reconcile(): Promise<void> {
    const progress = this.#progress
    await Promise.all(
      this.#procedure.steps.map(async (step, index) => {
        if (progress.isDone(index) || !progress.mayBeInEffect(index)) return
        const isDone = await this.#attempt((context) => step.isDone?.(context), RECONCILE_TIMEOUT_MS).catch(() => false)
        if (isDone === true) this.#record({ type: 'step', index, status: 'done' })
      }),
    )
  }

  async forward(): Promise<void> {
    const [progress, { steps }] = [this.#progress, this.#procedure]
    const { rollbackLimit } = progress
    // Until the point of no return has taken effect, everything from the first fence that may have lapsed is repeated.
    const isCommitted = steps.some((step, i) => i >= rollbackLimit && step.isPointOfNoReturn && progress.isDone(i))
    const first = steps.findIndex(
      (step, i) => !progress.isDone(i) || (step.lapses && i >= rollbackLimit && !isCommitted),
    )
    let skipped: StepFailure | null = null
    for (const [index, step] of steps.entries()) {
      if (first < 0 || index < first || (isCommitted && progress.isDone(index))) continue
      const failure = await this.#runStep(step, index)
      if (this.#isDetached) return
      if (failure !== null && !(step.isOptional && progress.isPastPointOfNoReturn)) return this.#stop(failure, step)
      skipped ??= failure
      if (step.isSafePoint && skipped !== null) break
    }
    this.#end(skipped === null ? 'done' : progress.isPaused ? 'halted' : 'failed', skipped?.explanation ?? null)
  }

  /** Undoes the steps since the last safe point, last first. `cause` is null if the user asked for it. */
  async rollBack(cause: Explanation | null): Promise<void> {
    const progress = this.#progress
    this.#record({ type: 'state', state: 'rolling-back', failure: cause })
    // A command that hangs would block its connection.
    this.#session.close()
    const { rollbackLimit } = progress
    let failure: Explanation | null = null
    for (const [index, step] of [...this.#procedure.steps.entries()].slice(rollbackLimit).reverse()) {
      if (!progress.sent.has(index) && !progress.isDone(index)) continue
      try {
        await this.#session.fence.commit()
        if (progress.sent.has(index)) await this.#undo(step)
        this.#record({ type: 'step', index, status: 'undone' })
      } catch (error) {
        const { message, advice = step.advice } = this.#session.explain(error)
        const what = text(`Undoing "${step.title.en}" failed.`, `撤销“${step.title['zh-CN']}”失败。`)
        failure ??= { message: joined(cause?.message, what, message), ...(advice && { advice }) }
        if (error instanceof OperationError) break
      }
    }
    this.#end(failure === null ? 'rolled-back' : progress.isPaused ? 'halted' : 'failed', failure ?? cause)
  }

  async #stop({ explanation, isUnknown = false }: StepFailure, step: Step<unknown>): Promise<void> {
    const { isPastPointOfNoReturn, isPaused } = this.#progress
    if (!isPastPointOfNoReturn) return this.rollBack(explanation)
    // A step that both pauses and resumes writes leaves their state to the engine.
    const isHalted = isPaused && !(step.pausesWrites && step.resumesWrites)
    this.#end(isHalted ? 'halted' : isUnknown && step.isPointOfNoReturn ? 'unknown' : 'failed', explanation)
  }

  #end(state: RunState, failure: Explanation | null): void {
    this.#session.close()
    this.#record({ type: 'state', state, failure })
  }

  /** Returns null once the step is done. */
  async #runStep(step: Step<unknown>, index: number): Promise<StepFailure | null> {
    const progress = this.#progress
    const timeoutMs = step.timeoutMs ?? STEP_TIMEOUT_MS
    let endMs = performance.now() + timeoutMs
    const leftMs = (): number => Math.min(endMs - performance.now(), this.#budgetLeftMs())
    const publish = (phase: string): void => STEP_CHANNEL.publish({ id: progress.plan.id, stepId: step.id, phase })
    let lastError: unknown = null
    let isSent = false
    /** Polls until `isDone` gives an answer that `accepts` takes. */
    const observe = async (accepts: (isDone: boolean) => boolean): Promise<boolean> => {
      for (;;) {
        this.#throwIfStopped()
        if (leftMs() <= 0) throw new AttemptTimeout()
        try {
          const isDone = await this.#attempt((context) => step.isDone?.(context) ?? false, leftMs())
          if (accepts(isDone)) return isDone
        } catch (error) {
          if (error instanceof OperationError || error instanceof AttemptTimeout) throw error
          // The error of `send` says more than those of observing its effect.
          lastError = isSent ? (lastError ?? error) : error
        }
        await sleep(progress.isPaused ? POLL_INTERVAL_MS.paused : POLL_INTERVAL_MS.usual)
      }
    }
    try {
      if (!(await observe(() => true))) {
        await this.#announce(step, index)
        ;[isSent, lastError, endMs] = [true, null, performance.now() + timeoutMs]
        publish('before')
        try {
          await this.#attempt((context) => step.send?.(context), leftMs())
        } catch (error) {
          if (error instanceof OperationError || error instanceof AttemptTimeout || !step.isDone) throw error
          lastError = error
        }
        publish('sent')
        if (step.isDone) await observe((isDone) => isDone)
      }
      this.#record({ type: 'step', index, status: 'done' })
      publish('after')
      return null
    } catch (error) {
      const isOverBudget = error instanceof AttemptTimeout && this.#budgetLeftMs() <= POLL_INTERVAL_MS.paused
      const isRejected = isSent && error instanceof OperationError && error.hadNoEffect
      this.#record({ type: 'step', index, status: isRejected ? 'rejected' : 'failed' })
      if (step.memberId !== null) this.#session.close(step.memberId)
      if (error instanceof OperationError) return { explanation: this.#session.explain(error) }
      const cause = error instanceof AttemptTimeout ? lastError : error
      const detail = cause === null ? undefined : this.#session.explain(cause).message
      return { explanation: this.#describeFailure(step, { isOverBudget, detail }), isUnknown: isSent }
    }
  }

  /** Checks the cluster, and records that the step is about to be sent. Throws if it must not be. */
  async #announce(step: Step<unknown>, index: number): Promise<void> {
    const progress = this.#progress
    const guard = (): Promise<void> =>
      this.#attempt((context) => this.#guard(context, step), Math.min(STEP_TIMEOUT_MS, this.#budgetLeftMs()))
    await guard()
    this.#throwIfStopped()
    // The record of a point of no return lifts the budget, which must hold until the step is sent.
    const [checkedAtMs, budgetMs] = [performance.now(), this.#budgetLeftMs()]
    if (budgetMs <= 0) throw new AttemptTimeout()
    const [mustGoOn, wasSent] = [progress.isPaused || progress.isPastPointOfNoReturn, progress.mayBeInEffect(index)]
    try {
      if (!this.#record({ type: 'step', index, status: 'sent' }) && !mustGoOn) throw new OperationError(JOURNAL_FAILED)
      if (this.#session.fence === NO_FENCE) return
      await this.#session.fence.commit()
      if (performance.now() - checkedAtMs > CHECK_VALID_MS) await guard()
      if (performance.now() - checkedAtMs >= budgetMs) throw new AttemptTimeout()
    } catch (error) {
      if (!wasSent) this.#record({ type: 'step', index, status: 'undone' })
      throw error
    }
  }

  #describeFailure(
    { title, advice }: Step<unknown>,
    { isOverBudget, detail }: { readonly isOverBudget: boolean; readonly detail: Translations | undefined },
  ): Explanation {
    const budget = formatDuration(this.#progress.plan.pause?.budgetMs ?? 0)
    const what = isOverBudget
      ? text(
          `The write pause exceeded its budget of ${budget} at "${title.en}".`,
          `写入暂停在“${title['zh-CN']}”时超出了 ${budget} 的上限。`,
        )
      : text(`"${title.en}" did not complete.`, `“${title['zh-CN']}”未完成。`)
    const usual = isOverBudget
      ? text(
          'Check the members, and plan it again when there are fewer writes, or with a larger --max-pause.',
          '请检查各成员，然后在写入较少时重新生成计划，或提高暂停上限（--max-pause）。',
        )
      : text('Check the member and its log.', '请检查该成员及其日志。')
    return { message: joined(what, detail), advice: advice ?? usual }
  }

  /** Throws if leader, epoch or membership are not as the step expects. */
  async #guard(context: Context<unknown>, step: Step<unknown>): Promise<void> {
    const progress = this.#progress
    const isAsPlanned = !this.#procedure.steps.some((each, i) => changesTopology(each) && progress.mayBeInEffect(i))
    const change =
      (isAsPlanned
        ? topologyChange(this.#session.snapshot.moment, (await context.observe()).moment, progress.plan.input.group)
        : null) ?? (await this.#procedure.guard?.(context, step))
    if (change) throw new OperationError(change)
  }

  async #undo(step: Step<unknown>): Promise<void> {
    const endMs = performance.now() + (step.timeoutMs ?? STEP_TIMEOUT_MS)
    for (;;) {
      try {
        return await this.#attempt((context) => step.undo?.(context), endMs - performance.now())
      } catch (error) {
        if (step.memberId !== null) this.#session.close(step.memberId)
        const isLast = performance.now() + 2 * POLL_INTERVAL_MS.usual >= endMs
        if (error instanceof OperationError || this.#isDetached || isLast) throw error
        await sleep(POLL_INTERVAL_MS.usual)
      }
    }
  }

  #throwIfStopped(): void {
    if (this.#isDetached || (this.#isCancelled && !this.#progress.isPastPointOfNoReturn))
      throw new OperationError(CANCELLED)
  }

  /** Infinity while no budget applies: writes are not paused, or there is no way back. */
  #budgetLeftMs(): number {
    const { isPaused, isPastPointOfNoReturn, plan } = this.#progress
    this.#pausedAtMs = isPaused ? (this.#pausedAtMs ?? performance.now()) : null
    return this.#pausedAtMs === null || isPastPointOfNoReturn || plan.pause === null
      ? Infinity
      : this.#pausedAtMs + plan.pause.budgetMs - performance.now()
  }

  async #attempt<Value>(
    work: (context: Context<unknown>) => Value | Promise<Value>,
    timeoutMs: number,
  ): Promise<Value> {
    if (this.#isDetached) throw new OperationError(CANCELLED)
    const { memory, plan } = this.#progress
    const services: RunServices = {
      recall: (key) => memory.get(key),
      remember: (key, value) => {
        if (memory.get(key) === value || this.#record({ type: 'remembered', key, value })) return
        if (!this.#progress.isPaused && !this.#progress.isPastPointOfNoReturn) throw new OperationError(JOURNAL_FAILED)
      },
      report: (result) => void this.#record({ type: 'reported', result }),
      pauseLeftMs: () => Math.max(0, Math.min(plan.pause?.budgetMs ?? 0, this.#budgetLeftMs())),
    }
    return this.#session.attempt(work, timeoutMs, services)
  }
}
