/** Parses and checks one history. It may take any time and memory, so `supervisor.ts` runs it in a child process. */
import { decodeText } from '#core/base'
import {
  bankExpects,
  checkBank,
  checkConsistency,
  checkSiblings,
  CONSISTENCY_CHECKS,
  hasSiblings,
  ISOLATIONS,
  MODELS,
  parseTransactions,
  readHistory,
  formatValue,
  SIBLING_CHECKS,
  type ConsistencyReport,
  type History,
  type HistoryFormat,
  type ModelName,
  type Operation,
} from '#managed/core/checker'
import { EXIT, type ExitCode } from '../../exit-codes'
import { failed, printed, type Outcome } from '../../outcome'
import { guaranteeReport, headline, reportJson, reportText, type PrintOptions } from './report'
import { runLinearizabilityCheck, runSequentialCheck, runTransactionCheck, type CheckLimits } from './run-check'

export interface CheckJob extends PrintOptions {
  /** The name of the file, for messages. */
  readonly name: string
  readonly model: ModelName | 'list-append' | 'bank'
  readonly consistency?: string | undefined
  readonly total?: string | undefined
  readonly format?: HistoryFormat | undefined
  readonly budgetMs: number
}

export type JobEvent =
  | { readonly kind: 'progress'; readonly text: string }
  | { readonly kind: 'parsed'; readonly operations: number; readonly warnings: readonly string[] }
  /** The history is not linearizable. `outcome` has as much of the explanation as is known. */
  | { readonly kind: 'verdict'; readonly headline: string; readonly outcome: Outcome }
  | { readonly kind: 'done'; readonly outcome: Outcome }

const VERDICT_CODES: Readonly<Record<'linearizable' | 'not-linearizable' | ConsistencyReport['verdict'], ExitCode>> = {
  linearizable: EXIT.ok,
  'not-linearizable': EXIT.notLinearizable,
  ok: EXIT.ok,
  violated: EXIT.notLinearizable,
  inconclusive: EXIT.inconclusive,
}

/** Exit codes 1 and 2 are verdicts here, so any error that prevents the check has its own code. */
export const inputError = (message: string, hint?: string): Outcome => ({
  exitCode: EXIT.unreadable,
  stderr: failed({ code: 'usage', message, ...(hint !== undefined && { hint }) }).stderr ?? '',
})

const unexpectedOperation = ({ line, f, input }: Operation, expected: string): Outcome =>
  inputError(
    `Line ${String(line)}: expected ${expected}, found ${f}${input === null ? '' : ` ${formatValue(input)}`}.`,
    'Is it a history of another model? See --model.',
  )

async function checkHistory(
  history: History,
  job: CheckJob,
  limits: CheckLimits,
  emit: (event: JobEvent) => void,
): Promise<Outcome> {
  const { model, consistency = 'linearizable', total } = job
  const fromMs = limits.nowMs()
  const among = <Name extends string>(names: readonly Name[]): Name | undefined =>
    names.find((each) => each === consistency)
  const guaranteeOutcome = (report: ConsistencyReport): Outcome =>
    printed(guaranteeReport(report, model, history, limits.nowMs() - fromMs, job), VERDICT_CODES[report.verdict])
  const print = (checkRun: Parameters<typeof reportJson>[0]): Outcome =>
    printed(job.json ? reportJson(checkRun) : reportText(checkRun, job), VERDICT_CODES[checkRun.report.verdict])
  if (model === 'list-append') {
    const transactions = parseTransactions(history)
    return 'expected' in transactions
      ? unexpectedOperation(transactions.operation, transactions.expected)
      : print(await runTransactionCheck(transactions, limits, among(ISOLATIONS)))
  }
  if (model === 'kv' && hasSiblings(history)) {
    const guarantee = among(SIBLING_CHECKS)
    return guarantee
      ? guaranteeOutcome(checkSiblings(history, guarantee))
      : inputError(
          `A history with siblings cannot be checked for ${consistency}.`,
          `Choose one of: ${SIBLING_CHECKS.join(', ')}.`,
        )
  }
  for (const operation of history.operations) {
    const expected = model === 'bank' ? bankExpects(operation) : MODELS[model].expects(operation)
    if (expected !== null) return unexpectedOperation(operation, expected)
  }
  if (model === 'bank') return guaranteeOutcome(checkBank(history, total === undefined ? undefined : BigInt(total)))
  const weaker = among(CONSISTENCY_CHECKS)
  if (weaker === undefined)
    return print(
      await runLinearizabilityCheck(history, model, limits, (partial) => {
        emit({ kind: 'verdict', headline: headline(partial), outcome: print(partial) })
      }),
    )
  return guaranteeOutcome(
    weaker === 'sequential'
      ? await runSequentialCheck(history, model, limits)
      : checkConsistency(history, model, weaker),
  )
}

export async function runJob(
  bytes: Uint8Array,
  job: CheckJob,
  emit: (event: JobEvent) => void,
  interrupted: AbortSignal,
): Promise<Outcome> {
  const deadlineMs = performance.now() + job.budgetMs
  const text = decodeText(bytes, job.name)
  const history = text.ok ? readHistory(text.value, job.format) : text
  if (!history.ok) return inputError(history.error.message, history.error.hint)
  const { operations, hasValues, warnings } = history.value
  if (operations.length === 0) return inputError(`${job.name} has no operations.`, 'Check the export of the history.')
  if (!hasValues && job.model !== 'lock')
    return inputError('No event has a "value".', 'Give what was written, and what was read, in the field "value".')
  const isKeyless = job.model === 'kv' && operations.every(({ key }) => key === null)
  emit({
    kind: 'parsed',
    operations: operations.length,
    warnings: isKeyless ? [...warnings, 'No event has a "key", so all operations are on the same key.'] : warnings,
  })
  const limits: CheckLimits = {
    deadlineMs,
    interrupted,
    progress: (each) => {
      emit({ kind: 'progress', text: each })
    },
    nowMs: () => performance.now(),
  }
  return checkHistory(history.value, job, limits, emit)
}
