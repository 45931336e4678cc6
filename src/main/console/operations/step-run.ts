/**
 * Runs one step forward: observes its effect, and sends it if that is missing. A step that never left the console is
 * sent once its host or member is back. One whose outcome is unknown is sent again only after its commands have ended,
 * and its effect is still missing.
 */
import type { Explanation } from '#contract/plans'
import { backoff } from '#core/base'
import { isDown } from '#core/observation'
import { NotSentError } from '#main/ssh'
import { sleep } from '../platform/time/wait'
import { UnknownOutcome } from './command-tracker'
import { POLL_INTERVAL_MS, STEP_TIMEOUT_MS, type Execution } from './execution'
import type { Gate } from './gate'
import { isLingeringStop, reachabilityOf, type AttemptTracking, type PendingCommand } from './pending-commands'
import { announce } from './send-checks'
import { AttemptTimeout } from './session'
import { describeFailure, type StepFailure } from './step-failure'
import { OperationError, type Step } from './verb'

/** From its first setback, a step is repeated for `withinMs` at most, however long its own timeout is. */
const REPEAT = { firstMs: 100, maxMs: 1_000, withinMs: 60_000 }

const isLasting = (error: unknown): boolean => error instanceof NotSentError && !error.mayPass

export class StepRun {
  readonly step: Step<unknown>
  readonly index: number
  /** Of the last try. */
  tracking: AttemptTracking | null = null
  readonly #execution: Execution
  readonly #gate: Gate
  readonly #throwIfStopped: () => void
  readonly #timeoutMs: number
  /** By an earlier runner. */
  readonly #wasSentBefore: boolean
  /** The times are by `performance.now()`. */
  #endMs: number
  #dueMs = 0
  #repeatsUntilMs = Infinity
  #setbacks = 0
  #isHostLost = false
  /** `due`: it is to be sent. `awaited`: only its effect is left to observe. */
  #phase: 'due' | 'sending' | 'awaited' = 'due'
  /** An earlier try may have taken effect. */
  #isInDoubt = false
  /** What the last try ended with. It says more than the errors of observing. */
  #sendError: unknown = null
  #observeError: unknown = null
  /** Why it waits in vain. */
  #endedBy: Explanation | null = null

  constructor(execution: Execution, gate: Gate, step: Step<unknown>, index: number, throwIfStopped: () => void) {
    this.#execution = execution
    this.#gate = gate
    this.step = step
    this.index = index
    this.#throwIfStopped = () => {
      throwIfStopped()
      if (this.#endedBy !== null) throw new OperationError(this.#endedBy)
    }
    this.#timeoutMs = step.timeoutMs ?? STEP_TIMEOUT_MS
    this.#endMs = performance.now() + this.#timeoutMs
    this.#wasSentBefore = execution.progress.mayBeInEffect(index)
  }

  /** It waits for its host to come back. */
  get isHostLost(): boolean {
    return this.#phase === 'due' && this.#isHostLost
  }

  /** Its last observation has shown no progress. */
  get isUnanswered(): boolean {
    return this.#observeError !== null
  }

  /** Makes the step fail at once. */
  end(cause: Explanation): void {
    this.#endedBy = cause
    this.#execution.session.expire()
  }

  /** Returns null once the step is done. */
  async run(): Promise<StepFailure | null> {
    const { pending, progress, record } = this.#execution
    try {
      // An earlier command must neither overtake this one, nor change what is observed.
      while ((await pending.remaining(this.#isInTheWay)).length > 0) {
        this.#throwIfOver()
        await sleep(POLL_INTERVAL_MS.usual)
      }
      while (!(await this.#advance())) await sleep(progress.isPaused ? POLL_INTERVAL_MS.paused : POLL_INTERVAL_MS.usual)
    } catch (error) {
      return this.#fail(error)
    }
    pending.onDone(this.index)
    record({ type: 'step', index: this.index, status: 'done' })
    this.#execution.publish(this.index, 'after')
    return null
  }

  readonly #isInTheWay = (command: PendingCommand): boolean =>
    !isLingeringStop(command) &&
    (command.isUndo || (this.step.send !== undefined && command.memberId === this.step.memberId))

  #leftMs(): number {
    return Math.min(this.#endMs - performance.now(), this.#execution.budgetLeftMs())
  }

  readonly #renew = (): number => {
    this.#throwIfStopped()
    this.#endMs = performance.now() + this.#timeoutMs
    return this.#leftMs()
  }

  #throwIfOver(): void {
    this.#throwIfStopped()
    if (this.#leftMs() <= 0) throw new AttemptTimeout()
  }

  /** Observes the step, and sends it if that is due. Returns true once it is done. */
  async #advance(): Promise<boolean> {
    // Only an observation that began after the end of its commands shows that they have had no effect.
    const canAct = this.#setbacks > 0 && this.#execution.pending.canAct(this.#isOwn)
    const isDone = await this.#observe()
    if (isDone !== false || this.#phase === 'awaited') return isDone === true
    if (performance.now() >= this.#repeatsUntilMs) throw new AttemptTimeout()
    if (canAct || performance.now() < this.#dueMs) return false
    if (this.#setbacks > 0 && (await this.#findHostLost())) return this.#postpone(this.#sendError)
    if (!(await this.#check()) || !(await this.#send())) return false
    return this.step.isDone === undefined || (await this.#observe()) === true
  }

  readonly #isOwn = (command: PendingCommand): boolean => command.stepIndex === this.index && !isLingeringStop(command)

  /** Null if the member gives no answer. */
  async #observe(): Promise<boolean | null> {
    this.#throwIfOver()
    try {
      const isDone = await this.#execution.attempt(
        (context) => this.step.isDone?.(context) ?? false,
        this.#leftMs(),
        undefined,
        this.#renew,
      )
      this.#observeError = null
      return isDone
    } catch (error) {
      if (error instanceof OperationError || error instanceof AttemptTimeout) throw error
      this.#observeError = error
      return null
    }
  }

  /** True if the step has a host, which is out of reach for now. */
  async #findHostLost(): Promise<boolean> {
    const { host, memberId } = this.step
    if (host === undefined || memberId === null) return false
    const timeoutMs = Math.min(this.#leftMs(), this.#repeatsUntilMs - performance.now())
    try {
      await this.#execution.attempt((context) => context.shell(memberId, ':'), timeoutMs)
      this.#isHostLost = false
    } catch (error) {
      if (error instanceof AttemptTimeout) throw error
      this.#isHostLost = !isLasting(error)
    }
    return this.#isHostLost
  }

  /** Returns false if the checks are to be repeated. Throws if they refuse the step. */
  async #check(): Promise<boolean> {
    try {
      if (!(await this.#hasStoppedMember()))
        await announce(this.#execution, this.#gate, this.step, this.index, this.#throwIfStopped)
      return true
    } catch (error) {
      this.#throwIfStopped()
      if (error instanceof AttemptTimeout || !this.#mayRepeat) throw error
      // The earlier try may be what they object to.
      if (this.#isInDoubt || !(error instanceof OperationError)) return this.#postpone(error)
      if (!(await this.#findHostLost().catch(() => false))) throw error
      return this.#postpone(error)
    }
  }

  /** The gate has allowed this stop, and cannot judge a member that is down. The command only waits for its end now. */
  async #hasStoppedMember(): Promise<boolean> {
    const { stopsMember, host, memberId } = this.step
    if (!this.#isInDoubt || !stopsMember || host === undefined || memberId === null) return false
    const { moment } = await this.#execution.attempt((context) => context.observe(), this.#leftMs())
    return isDown(reachabilityOf(moment, this.#execution.session.ownId(memberId)))
  }

  /** Returns false if the step is to be sent again. */
  async #send(): Promise<boolean> {
    const [execution, step, index] = [this.#execution, this.step, this.index]
    const tracking = execution.pending.track({ stepIndex: index, isUndo: false })
    this.tracking = tracking
    this.#phase = 'sending'
    this.#sendError = null
    if (!this.#isInDoubt) this.#endMs = performance.now() + this.#timeoutMs
    execution.publish(index, 'before')
    try {
      await execution.attempt((context) => step.send?.(context), this.#leftMs(), tracking, this.#renew)
    } catch (error) {
      if (error instanceof AttemptTimeout) throw error
      if (this.#isCutOff(error, tracking)) return this.#postpone(error)
      const isVerdict = error instanceof OperationError
      const isSettled = isVerdict || isLasting(error) || !this.#mayRepeat
      if (step.isDone === undefined || (isSettled && !this.#isInDoubt)) throw error
      // The rejection of a repeat may only mean that the member is at work on the earlier try.
      if (isVerdict) this.#endMs = Math.min(this.#endMs, performance.now() + REPEAT.withinMs)
      this.#sendError = error
    }
    this.#phase = 'awaited'
    execution.publish(index, 'sent')
    return true
  }

  /** Notes what a failed try has sent. True if it has lost its host or member, and may be repeated. */
  #isCutOff(error: unknown, tracking: AttemptTracking): boolean {
    const [{ record }, step] = [this.#execution, this.step]
    const isUnknown = error instanceof UnknownOutcome
    const isVerdict = error instanceof OperationError
    const hasLostContact = isVerdict
      ? error.hadNoEffect && tracking.hasLostHost
      : tracking.hasLostHost || tracking.hasControl
    if (!isUnknown && !hasLostContact) return false
    const isSent = isUnknown || (tracking.hasSent() && !isVerdict)
    this.#isInDoubt ||= isSent
    this.#isHostLost = tracking.hasLostHost
    if (!this.#isInDoubt && !this.#wasSentBefore) record({ type: 'step', index: this.index, status: 'pending' })
    // A hand-over by the engine goes on after its request has ended, and nothing shows when it is given up.
    const outlivesRequest = isSent && step.pausesWrites === true && step.resumesWrites === true
    return this.#mayRepeat && !outlivesRequest && !isLasting(error)
  }

  /** Writes must not wait for a step that the run can do without. */
  get #mayRepeat(): boolean {
    return !(this.step.isOptional && this.#execution.progress.isPaused)
  }

  #postpone(error: unknown): false {
    const nowMs = performance.now()
    if (this.#setbacks === 0) this.#repeatsUntilMs = nowMs + Math.min(REPEAT.withinMs, this.#heldBudgetMs())
    this.#dueMs = nowMs + backoff(REPEAT.firstMs, this.#setbacks, REPEAT.maxMs)
    this.#setbacks += 1
    this.#phase = 'due'
    this.#sendError = error
    return false
  }

  /** A route may hold its clients already, although the step that pauses writes has not been sent. */
  #heldBudgetMs(): number {
    const { procedure, progress } = this.#execution
    const isHeld =
      this.step.pausesWrites && procedure.steps[this.index - 1]?.participation?.addition.at === 'before-pause'
    return (isHeld ? progress.plan.pause?.budgetMs : undefined) ?? Infinity
  }

  #fail(thrown: unknown): StepFailure {
    const [execution, step, index] = [this.#execution, this.step, this.index]
    const { progress, session } = execution
    const isTimeout = thrown instanceof AttemptTimeout
    const isOverBudget = isTimeout && execution.budgetLeftMs() <= POLL_INTERVAL_MS.paused
    const error = isTimeout ? (this.#sendError ?? this.#observeError) : thrown
    const isSent = (this.#isInDoubt || this.#phase !== 'due') && progress.mayBeInEffect(index)
    const isRejected = isSent && !this.#isInDoubt && error instanceof OperationError && error.hadNoEffect
    execution.record({ type: 'step', index, status: isRejected ? 'rejected' : 'failed' })
    if (step.memberId !== null) session.close(step.memberId)
    if (this.#endedBy !== null) return { explanation: session.redact(this.#endedBy), isDefinite: true }
    if (error instanceof OperationError && (!isTimeout || error instanceof UnknownOutcome))
      return {
        explanation: session.explain(error),
        isFinal: isSent && !isRejected && !this.tracking?.hasFailedStart,
        isDefinite: !error.explanation.mayPass,
      }
    const detail = error === null ? undefined : session.explain(error).message
    return { explanation: describeFailure(execution, step, { isOverBudget, detail }), isUnknown: isSent }
  }
}
