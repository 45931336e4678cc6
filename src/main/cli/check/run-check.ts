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
} from '../../../core/checker'

export interface CheckLimits {
  readonly budgetMs: number
  readonly interrupted: AbortSignal
  /** Called every few seconds during a long check. */
  readonly progress: (text: string) => void
  readonly nowMs: () => number
}

export type StopReason = 'interrupted' | 'budget' | null

export interface CheckRun<Report> {
  readonly report: Report
  /** Why the search stopped early; null if it completed. */
  readonly stopped: StopReason
  readonly milliseconds: number
  /** The results for weaker guarantees, if the history is not linearizable. */
  readonly weaker: readonly ConsistencyReport[]
}

/** The interval at which the check yields, so that signals are handled. */
const SLICE_MS = 25
const PROGRESS_EVERY_MS = 3_000
/** The extra time for an explanation after the verdict. It is also capped by the budget. */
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
    this.#deadlineMs = this.fromMs + limits.budgetMs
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

  /** Resets the deadline for the explanation, once the verdict is certain. */
  startExplanation(): void {
    this.#deadlineMs = this.#limits.nowMs() + Math.min(EXPLAIN_MS_MAX, this.#limits.budgetMs)
  }

  /** Reports progress and yields to the event loop, each when it is due. */
  async yieldIfDue(progress: () => string): Promise<void> {
    const now = this.#limits.nowMs()
    if (now > this.#progressMs) {
      this.#limits.progress(`${progress()}, ${(this.elapsedMs / 1_000).toFixed(0)} s`)
      this.#progressMs = now + PROGRESS_EVERY_MS
    }
    if (now - this.#sliceFromMs < SLICE_MS) return
    await nextTurn()
    this.#sliceFromMs = this.#limits.nowMs()
  }
}

export async function runLinearizabilityCheck(
  history: History,
  model: ModelName,
  limits: CheckLimits,
): Promise<CheckRun<LinearizabilityReport>> {
  const timer = new CheckTimer(limits)
  const checking = linearizabilityCheck(history, model, { budget: Infinity, isCancelled: () => timer.isOver() })
  let isExplaining = false
  let iteration = checking.next()
  for (; iteration.done !== true; iteration = checking.next()) {
    const { steps, partitionsDone, partitions, phase } = iteration.value
    if (phase === 'explaining' && !isExplaining) {
      isExplaining = true
      timer.startExplanation()
    }
    await timer.yieldIfDue(() =>
      isExplaining
        ? 'not linearizable; looking for the smallest failing part'
        : `${formatCount(partitionsDone)} of ${formatCount(partitions)} keys decided, ${formatCount(steps)} steps`,
    )
  }
  const { value: report } = iteration
  return {
    report,
    stopped: timer.stopped,
    milliseconds: timer.elapsedMs,
    weaker: report.verdict === 'not-linearizable' ? weakerThanLinearizable(history, model) : [],
  }
}

/** Longer histories are not searched for a sequential order. */
const SEQUENTIAL_OPERATIONS_MAX = 2_000
const SEQUENTIAL_STEPS = 500_000

/**
 * Checks the weaker guarantees of a register or kv history that is not linearizable. Empty for other models. Scripts
 * depend on this exact list.
 */
export function weakerThanLinearizable(history: History, model: ModelName): readonly ConsistencyReport[] {
  if (model !== 'register' && model !== 'kv') return []
  return CONSISTENCY_CHECKS.filter(
    (check) =>
      check !== 'causal-convergence' &&
      (check !== 'sequential' || history.operations.length <= SEQUENTIAL_OPERATIONS_MAX),
  ).map((check) => checkConsistency(history, model, check, SEQUENTIAL_STEPS))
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
