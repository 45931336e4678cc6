/** Runs a check in time slices, until it completes, exceeds its time budget or is interrupted. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import {
  checkConsistency,
  CONSISTENCY_CHECKS,
  linearizabilityCheck,
  listAppendCheck,
  sequentialCheck,
  type ConsistencyReport,
  type History,
  type Isolation,
  type LinearizabilityReport,
  type ModelName,
  type Transaction,
  type TransactionReport,
  type WeakerName,
} from '#managed/core/checker'

export interface CheckLimits {
  /** The end of the budget, on the clock of `nowMs`. */
  readonly deadlineMs: number
  readonly interrupted: AbortSignal
  /** Receives the state of a long check. */
  readonly progress: (text: string) => void
  readonly nowMs: () => number
}

export type StopReason = 'interrupted' | 'budget' | null

export interface CheckRun<Report> {
  readonly report: Report
  /** Why the search stopped early; null if it completed. */
  readonly stopped: StopReason
  /** The time until the verdict. */
  readonly milliseconds: number
  /** The results for weaker guarantees, if the history is not linearizable. */
  readonly weaker: readonly ConsistencyReport[]
}

/** The interval at which the check yields, so that signals are handled. */
const SLICE_MS = 25
const PROGRESS_EVERY_MS = 500
/** The time for the smallest failing part after the verdict, as far as the budget allows. */
const EXPLAIN_MS_MAX = 20_000

const formatCount = (value: number): string => Math.round(value).toLocaleString('en')

class CheckTimer {
  readonly fromMs: number
  readonly #limits: CheckLimits
  #deadlineMs: number
  #sliceFromMs: number
  #progressMs: number
  stopped: StopReason = null

  constructor(limits: CheckLimits) {
    this.#limits = limits
    this.fromMs = limits.nowMs()
    this.#deadlineMs = limits.deadlineMs
    this.#sliceFromMs = this.fromMs
    this.#progressMs = this.fromMs + PROGRESS_EVERY_MS
  }

  get elapsedMs(): number {
    return this.#limits.nowMs() - this.fromMs
  }

  isOver(): boolean {
    this.stopped ??= this.#limits.interrupted.aborted
      ? 'interrupted'
      : this.#limits.nowMs() > this.#deadlineMs
        ? 'budget'
        : null
    return this.stopped !== null
  }

  /** Shortens the deadline for the explanation, once the verdict is certain. */
  startExplanation(): void {
    this.#deadlineMs = Math.min(this.#deadlineMs, this.#limits.nowMs() + EXPLAIN_MS_MAX)
  }

  /** Reports progress and yields to the event loop, each when it is due. */
  async yieldIfDue(progress: () => string): Promise<void> {
    const now = this.#limits.nowMs()
    if (now > this.#progressMs) {
      this.#limits.progress(progress())
      this.#progressMs = now + PROGRESS_EVERY_MS
    }
    if (now - this.#sliceFromMs < SLICE_MS) return
    await nextTurn()
    this.#sliceFromMs = this.#limits.nowMs()
  }
}

/** For a violation, `onVerdict` is called as soon as it is certain, and again whenever the explanation has grown. */
export async function runLinearizabilityCheck(
  history: History,
  model: ModelName,
  limits: CheckLimits,
  onVerdict: (partial: CheckRun<LinearizabilityReport>) => void,
): Promise<CheckRun<LinearizabilityReport>> {
  const timer = new CheckTimer(limits)
  const checking = linearizabilityCheck(history, model, { budget: Infinity, isCancelled: () => timer.isOver() })
  let verdictMs: number | null = null
  const runOf = (
    report: LinearizabilityReport,
    weaker: readonly ConsistencyReport[],
  ): CheckRun<LinearizabilityReport> => ({
    report,
    stopped: timer.stopped,
    milliseconds: (verdictMs ??= timer.elapsedMs),
    weaker,
  })
  let iteration = checking.next()
  for (; iteration.done !== true; iteration = checking.next()) {
    const { steps, partitionsDone, partitions, phase, verdict } = iteration.value
    if (verdict) {
      onVerdict(runOf(verdict, pendingWeakerChecks(history, model)))
      limits.progress(EXPLAINING)
      timer.startExplanation()
    }
    await timer.yieldIfDue(() =>
      phase === 'explaining'
        ? EXPLAINING
        : `${formatCount(partitionsDone)} of ${formatCount(partitions)} keys decided, ${formatCount(steps)} steps`,
    )
  }
  const { value: report } = iteration
  const weaker = report.verdict === 'not-linearizable' ? pendingWeakerChecks(history, model) : []
  const weakerTimer = new CheckTimer(limits)
  for (const [at, { check }] of weaker.entries()) {
    onVerdict(runOf(report, weaker))
    limits.progress(`not linearizable; checking ${check}`)
    await nextTurn()
    if (weakerTimer.isOver()) break
    weaker[at] = checkConsistency(history, model, check as WeakerName, SEQUENTIAL_STEPS)
  }
  return runOf(report, weaker)
}

const EXPLAINING = 'not linearizable; looking for the smallest failing part'
/** Longer histories are not searched for a sequential order. */
const SEQUENTIAL_OPERATIONS_MAX = 2_000
const SEQUENTIAL_STEPS = 500_000

/**
 * The weaker guarantees to check in a register or kv history that is not linearizable, each still inconclusive. Empty
 * for other models. Scripts depend on this exact list.
 */
function pendingWeakerChecks(history: History, model: ModelName): ConsistencyReport[] {
  if (model !== 'register' && model !== 'kv') return []
  return CONSISTENCY_CHECKS.filter(
    (check) =>
      check !== 'causal-convergence' &&
      (check !== 'sequential' || history.operations.length <= SEQUENTIAL_OPERATIONS_MAX),
  ).map((check) => ({ check, verdict: 'inconclusive', sentence: 'The check stopped before this.', evidence: [] }))
}

export async function runTransactionCheck(
  transactions: readonly Transaction[],
  limits: CheckLimits,
  isolation: Isolation = 'strict-serializable',
): Promise<CheckRun<TransactionReport>> {
  const timer = new CheckTimer(limits)
  const checking = listAppendCheck(transactions, isolation)
  let iteration = checking.next()
  for (; iteration.done !== true && !timer.isOver(); iteration = checking.next())
    await timer.yieldIfDue(() => 'looking for cycles')
  if (iteration.done === true)
    return { report: iteration.value, stopped: null, milliseconds: timer.elapsedMs, weaker: [] }
  const count = (outcome: string): number =>
    transactions.filter(({ operation }) => operation.outcome === outcome).length
  const report: TransactionReport = {
    verdict: 'inconclusive',
    model: 'list-append',
    isolation,
    operations: transactions.length,
    unknown: count('unknown'),
    failed: count('fail'),
    anomalies: [],
    reason: null,
  }
  return { report, stopped: timer.stopped, milliseconds: timer.elapsedMs, weaker: [] }
}

/** Checks sequential consistency, the only weaker check that can take long. */
export async function runSequentialCheck(
  history: History,
  model: ModelName,
  limits: CheckLimits,
): Promise<ConsistencyReport> {
  const timer = new CheckTimer(limits)
  const checking = sequentialCheck(history, model)
  let iteration = checking.next()
  for (; iteration.done !== true && !timer.isOver(); iteration = checking.next())
    await timer.yieldIfDue(() => 'looking for an order')
  const sentence =
    timer.stopped === 'interrupted' ? 'The search was interrupted.' : 'The time ran out (--budget-seconds).'
  return iteration.done === true
    ? iteration.value
    : { check: 'sequential', verdict: 'inconclusive', sentence, evidence: [] }
}
