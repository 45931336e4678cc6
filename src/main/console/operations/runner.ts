/**
 * Runs the steps of one plan, forward or back. A step is journaled before it is sent, and done only once its effect is
 * observed, so that the next console knows what may have happened.
 */
import { joined, t, TextError } from '#core/base'
import type { Explanation, Recovery, RunState } from '#contract/plans'
import { isClosing, type Participation } from './added-step'
import { ofKind } from './effects'
import { CANCELLED, type Execution } from './execution'
import type { Gate } from './gate'
import { roleEdits } from './gate/deployments'
import type { Participant } from './participants'
import type { Change, Progress } from './progress'
import { ResultChecker } from './result'
import { undoSteps, type Obstacle } from './rollback'
import { GATE_TIMEOUT_MS } from './send-checks'
import { AttemptTimeout, type Session } from './session'
import { describeFailure, type StepFailure } from './step-failure'
import { StepRun } from './step-run'
import { memberName, OperationError, type Procedure, type Step } from './verb'
import { Waiting } from './waiting'

const RECONCILE_TIMEOUT_MS = 3_000

const LEFT_AT_SAFE_POINT: Explanation = {
  message: t`The operation was delayed for too long to continue without confirmation.`,
}

export class Runner {
  readonly execution: Execution
  readonly #procedure: Procedure<unknown>
  readonly #progress: Progress
  readonly #session: Session
  readonly #record: (change: Change) => boolean
  readonly #gate: Gate
  readonly #result: ResultChecker
  readonly #waiting: Waiting
  readonly #participants: readonly Participant[]
  readonly #cancellation = new AbortController()
  /** The indexes of the added steps that this runner has run. */
  readonly #participated = new Set<number>()
  #interruption: Explanation | null = null
  /** The checks of bystanders, which may still be starting one. */
  readonly #restoring: Promise<unknown>[] = []

  constructor(execution: Execution, gate: Gate, participants: readonly Participant[] = []) {
    this.execution = execution
    this.#gate = gate
    this.#result = new ResultChecker(execution)
    this.#waiting = new Waiting(execution, gate.fleet)
    this.#participants = participants
    this.#procedure = execution.procedure
    this.#progress = execution.progress
    this.#session = execution.session
    this.#record = execution.record
  }

  /** Rolls back as soon as that is possible: past a point of no return, at the next safe point. */
  cancel(): void {
    this.#cancellation.abort()
    this.#result.hurry()
  }

  /** Ends the step in progress at once, also past a point of no return, and rolls back what can be. */
  interrupt(cause: Explanation): void {
    this.#interruption ??= cause
    this.cancel()
    this.#session.abort()
  }

  /** Records the effect of the steps that were in flight when the last console stopped. */
  async reconcile(): Promise<void> {
    const progress = this.#progress
    await Promise.all(
      this.#procedure.steps.map(async (step, index) => {
        if (progress.isDone(index) || !progress.mayBeInEffect(index)) return
        const isDone = await this.execution
          .attempt((context) => step.isDone?.(context), RECONCILE_TIMEOUT_MS)
          .catch(() => false)
        if (isDone === true) this.#record({ type: 'step', index, status: 'done' })
      }),
    )
  }

  async forward({ endsAtSafePoint = false } = {}): Promise<void> {
    this.execution.pending.cancelAll()
    await this.#result.begin(this.#gate.isEmergency)
    const [progress, { steps }] = [this.#progress, this.#procedure]
    const { rollbackLimit } = progress
    // Until the point of no return has taken effect, everything from the first fence that may have lapsed is repeated.
    const isCommitted = steps.some((step, i) => i >= rollbackLimit && step.isPointOfNoReturn && progress.isDone(i))
    const first = steps.findIndex(
      (step, i) => !step.participation && (!progress.isDone(i) || (step.lapses && i >= rollbackLimit && !isCommitted)),
    )
    let skipped: StepFailure | null = null
    /** After a failure, the run goes on only as far as the next safe point. */
    const isOver = (index: number): boolean =>
      skipped !== null && steps.slice(0, index).findLast((each) => !each.participation)?.isSafePoint === true
    for (const [index, step] of steps.entries()) {
      const isPast = first < 0 || index < first || (isCommitted && progress.isDone(index))
      if (step.participation !== undefined) {
        const { addition, span } = step.participation
        if (addition.at === 'after' || (isOver(index) && !isClosing(addition))) break
        const isInSpan = first >= 0 && this.#indexOf(span[1]) >= first
        const isRepeated = addition.at === 'in-pause' ? !isPast : addition.at !== 'before' && isInSpan
        // What was to precede a step that has begun is too late now.
        const isLate = !isClosing(addition) && this.#hasBegun(index)
        if (!isRepeated && (progress.isDone(index) || isLate)) continue
        const failure = await this.#participate(step.participation, index, null)
        if (this.execution.isDetached) return
        if (failure !== null && !isClosing(addition) && !progress.isPastPointOfNoReturn)
          return this.#stop(failure, step)
        skipped ??= failure
        continue
      }
      if (isPast) continue
      if (isOver(index)) break
      const failure = await this.#runWatched(step, index)
      if (this.execution.isDetached) return
      if (failure !== null && !(step.isOptional && progress.isPastPointOfNoReturn)) return this.#stop(failure, step)
      skipped ??= failure
      if (endsAtSafePoint && step.isSafePoint && steps.some((each, i) => i > index && each.stopsMember))
        skipped ??= { explanation: LEFT_AT_SAFE_POINT, isFinal: true }
    }
    const state = skipped === null ? 'done' : progress.isPaused ? 'halted' : 'failed'
    if (state === 'done')
      for (const result of roleEdits(this.#procedure, this.#session.snapshot))
        this.#record({ type: 'reported', result })
    await this.#end(state, skipped?.explanation ?? null, skipped?.isFinal ? 'watch' : 'continue')
  }

  /** Undoes the steps since the last safe point. `cause` is null if the user asked for it. */
  async rollBack(cause: Explanation | null): Promise<void> {
    this.#record({ type: 'state', state: 'rolling-back', failure: cause, recovery: 'undo' })
    // A command that hangs would block its connection.
    this.#session.close()
    this.execution.pending.cancelAll()
    await this.endRollback(await undoSteps(this.execution, undefined, this.#waiting))
  }

  async endRollback(obstacle: Obstacle | null): Promise<void> {
    const { rollbackCause: cause, isPaused } = this.#progress
    const left = obstacle ?? this.#replacedData()
    const stuck = left?.explanation
    const state = left === null ? 'rolled-back' : isPaused ? 'halted' : stuck ? 'failed' : 'unknown'
    const advice = stuck && joined(cause?.advice, stuck.advice)
    const failure = stuck ? { message: joined(cause?.message, stuck.message), ...(advice?.en && { advice }) } : cause
    await this.#end(state, failure, left?.isUnsafe ? 'watch' : 'undo')
  }

  #withLeftChanges(failure: Explanation | null): Explanation | null {
    const left = this.#procedure.steps.findLast(({ leaves }, i) => leaves && this.#progress.isDone(i))?.leaves
    if (failure === null || left === undefined) return failure
    return { ...failure, message: joined(failure.message, left.message), advice: joined(failure.advice, left.advice) }
  }

  /** A rollback ends at a safe point, and so may leave a member with other data, or none. */
  #replacedData(): Obstacle | null {
    const done = this.#procedure.steps.filter((_, i) => this.#progress.isDone(i))
    const [replaced] = ofKind(
      done.flatMap(({ effects = [] }) => effects),
      'replaces-data',
    )
    if (replaced === undefined) return null
    const name = memberName(this.#session.snapshot, replaced.memberId)
    const message = t`The change to ${name}’s data was not undone.`
    const advice = t`Continue the operation, or plan it again.`
    return { explanation: { message, advice }, isUnsafe: true }
  }

  async #stop(
    { explanation, isUnknown = false, isFinal, isDefinite }: StepFailure,
    step: Step<unknown>,
  ): Promise<void> {
    const { isPastPointOfNoReturn, isPaused, plan, rollbackLimit } = this.#progress
    // A member that ran is not left stopped for a run that cannot go on.
    const hasStopped = this.#procedure.steps.some(
      (each, i) => i >= rollbackLimit && each.stopsMember && each.undo !== undefined && this.#progress.mayBeInEffect(i),
    )
    const stays =
      plan.isPersistent && !this.#cancellation.signal.aborted && this.#hasBegun(0) && !(isDefinite && hasStopped)
    if (!isPastPointOfNoReturn && !stays) return this.rollBack(explanation)
    // A step that both pauses and resumes writes leaves their state to the engine.
    const isHalted = isPaused && !(step.pausesWrites && step.resumesWrites)
    const state = isHalted ? 'halted' : isUnknown && step.isPointOfNoReturn ? 'unknown' : 'failed'
    await this.#end(state, explanation, isFinal ? 'watch' : 'continue')
  }

  /**
   * Runs the added steps that close a span which has begun, and records the end. While a command can still act, the
   * outcome is unknown. `recovery` applies if anything is left to do.
   */
  async #end(reached: RunState, cause: Explanation | null, recovery: Recovery): Promise<void> {
    const { pending } = this.execution
    await Promise.all([...this.#restoring, this.#releaseBystanders()])
    this.#session.close()
    const acting = await pending.remaining()
    pending.flush()
    this.execution.recordProvenPause()
    const state = acting.length > 0 && reached !== 'halted' ? 'unknown' : reached
    const failure = this.#withLeftChanges(
      acting.length > 0
        ? { message: joined(cause?.message, pending.describe(acting)), ...(cause?.advice && { advice: cause.advice }) }
        : cause,
    )
    const isLeft = state === 'halted' || state === 'unknown' || (state === 'failed' && recovery === 'undo')
    let missed: Explanation | undefined
    for (const [index, { participation }] of this.#procedure.steps.entries()) {
      if (participation === undefined || !isClosing(participation.addition) || this.#participated.has(index)) continue
      if (participation.addition.at !== 'after' && !this.#isOpen(participation, index)) continue
      const result = await this.#participate(participation, index, state)
      missed ??= result?.explanation
    }
    if (isLeft || this.#progress.isPaused || this.#interruption !== null) this.#result.skip()
    else if (!this.execution.isDetached) await this.#result.end(state)
    this.#record({
      type: 'state',
      state: state === 'done' && missed ? 'failed' : state,
      failure: failure ?? missed ?? null,
      ...(isLeft && { recovery }),
    })
  }

  #indexOf(stepId: string): number {
    return this.#procedure.steps.findIndex(({ id }) => id === stepId)
  }

  /** True if one of the verb's steps from `index` on may be in effect. */
  #hasBegun(index: number): boolean {
    return this.#procedure.steps.some((step, i) => i >= index && !step.participation && this.#progress.mayBeInEffect(i))
  }

  /** True if the span of a closing step has begun, and was not closed since. */
  #isOpen({ addition, span }: Participation, index: number): boolean {
    const [progress, opening] = [this.#progress, addition.at.replace('after', 'before')]
    return this.#procedure.steps.some(({ id, participation: other }, i) => {
      const opens = other === undefined ? id === span[0] : other.span[0] === span[0] && other.addition.at === opening
      return opens && (this.#participated.has(i) || (!progress.isDone(index) && progress.wasReached(i)))
    })
  }

  /** Runs an added step. Returns its failure only if it is required; another is reported among the results. */
  async #participate(
    { addition }: Participation,
    index: number,
    outcome: RunState | null,
  ): Promise<StepFailure | null> {
    const [progress, cancellation] = [this.#progress, this.#cancellation.signal]
    const canStop = !isClosing(addition) && !progress.isPastPointOfNoReturn
    if (canStop && cancellation.aborted) return { explanation: CANCELLED }
    const participant = this.#participants.find(({ name }) => name === addition.participant)
    const timeoutMs = Math.min(addition.timeoutMs, isClosing(addition) ? Infinity : this.execution.budgetLeftMs())
    this.#participated.add(index)
    try {
      this.#record({ type: 'step', index, status: 'sent' })
      await this.#session.fence.commit()
      this.execution.publish(index, 'before')
      await this.execution.attempt(async (context) => {
        if (participant === undefined) throw new TextError(t`${addition.participant} is not available on this console.`)
        const signal = canStop ? AbortSignal.any([context.signal, cancellation]) : context.signal
        const [{ plan, pausedAtMs }, cluster] = [progress, this.#session.snapshot]
        await participant.run(addition, { ...context, signal, plan, cluster, outcome, pausedAtMs })
      }, timeoutMs)
      this.execution.publish(index, 'sent')
      this.#record({ type: 'step', index, status: 'done' })
      this.execution.publish(index, 'after')
      return null
    } catch (error) {
      this.#record({ type: 'step', index, status: 'failed' })
      if (canStop && cancellation.aborted) return { explanation: CANCELLED }
      const isOverBudget = error instanceof AttemptTimeout && timeoutMs < addition.timeoutMs
      const cause = this.#session.explain(error)
      const explanation =
        error instanceof OperationError
          ? cause
          : describeFailure(this.execution, addition, {
              isOverBudget,
              detail: isOverBudget ? undefined : cause.message,
            })
      if (addition.isRequired) return { explanation }
      this.#record({ type: 'reported', result: explanation.message })
      return null
    }
  }

  /** Reports the members that the last stop command took down. Returns that, or null. */
  async #releaseBystanders(): Promise<Explanation | null> {
    const fallen = this.execution.isDetached ? null : await this.#gate.bystanders.release()
    if (fallen !== null) this.#record({ type: 'reported', result: fallen.message })
    return fallen
  }

  /** Runs a step while the gate watches it. A copy or a save that is ended removes what it has written. */
  async #runWatched(step: Step<unknown>, index: number): Promise<StepFailure | null> {
    const progress = this.#progress
    const isLong = this.#gate.isLong(step)
    const over = new AbortController()
    // After a stop that is a point of no return, only the start brings writes back.
    const mayEnd = (): boolean => isLong || !(progress.isPastPointOfNoReturn || this.#gate.isEmergency)
    const watching = this.#gate.watch(step, over.signal).then((cause) => {
      if (cause === null || (isLong && over.signal.aborted)) return null
      if (mayEnd() && !over.signal.aborted) this.interrupt(cause)
      else this.#record({ type: 'reported', result: cause.message })
      return cause
    })
    const run = new StepRun(this.execution, this.#gate, step, index, () => this.#throwIfStopped())
    void this.#waiting.watch(run, over.signal)
    const failure = await run.run().finally(() => over.abort())
    if (this.#interruption !== null && failure !== null) {
      if (isLong && progress.isPastPointOfNoReturn)
        await this.execution.attempt((context) => step.undo?.(context), GATE_TIMEOUT_MS).catch(() => undefined)
      return { explanation: this.#interruption, isFinal: true }
    }
    if (isLong) return failure
    const checks = Promise.all([watching, this.#releaseBystanders()])
    this.#restoring.push(checks)
    // A poll must not prolong a write pause.
    const fallen = mayEnd() && !progress.isPaused ? (await checks).find(Boolean) : null
    return failure ?? (fallen ? { explanation: fallen, isFinal: true, isDefinite: true } : null)
  }

  #throwIfStopped(): void {
    if (this.#interruption !== null) throw new OperationError(this.#interruption)
    if (this.execution.isDetached || (this.#cancellation.signal.aborted && !this.#progress.isPastPointOfNoReturn))
      throw new OperationError(CANCELLED)
  }
}
