/** `quorate check FILE --model NAME` */
import { readFile } from 'node:fs/promises'
import { addAbortSignal } from 'node:stream'
import { text as readAll } from 'node:stream/consumers'
import { Command, Option } from 'commander'
import { fail, ok, type Result } from '../../../core/base'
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
  shown,
  SIBLING_CHECKS,
  type ConsistencyReport,
  type History,
  type HistoryFormat,
  type ModelName,
  type Operation,
} from '../../../core/checker'
import { EXIT, type ExitCode } from '../exit-codes'
import { jsonOption } from '../flags'
import { printed, type Outcome, type Finish } from '../outcome'
import { runLinearizabilityCheck, runSequentialCheck, runTransactionCheck, type CheckLimits } from './run-check'
import { guaranteeReport, reportJson, reportText, type PrintOptions } from './report'

interface Options {
  readonly model: ModelName | 'list-append' | 'bank'
  readonly consistency?: string
  readonly total?: string
  readonly json?: boolean
  readonly draw?: boolean
  readonly budgetSeconds: string
  readonly format?: HistoryFormat
}

const BUDGET_SECONDS_MAX = 7 * 24 * 3_600
const COLUMNS_DEFAULT = 120
const VERDICT_CODES: Readonly<Record<'linearizable' | 'not-linearizable' | ConsistencyReport['verdict'], ExitCode>> = {
  linearizable: EXIT.ok,
  'not-linearizable': EXIT.notLinearizable,
  ok: EXIT.ok,
  violated: EXIT.notLinearizable,
  inconclusive: EXIT.inconclusive,
}
const KEY_GUARANTEES = ['linearizable', ...CONSISTENCY_CHECKS]
/** The values of `--consistency` for each model, the default first. Other models are checked for linearizability. */
const GUARANTEES: Readonly<Partial<Record<Options['model'], readonly string[]>>> = {
  register: KEY_GUARANTEES,
  kv: KEY_GUARANTEES,
  'list-append': ISOLATIONS,
  bank: ['constant-sum'],
}

/** Exit codes 1 and 2 are verdicts here, so any error that prevents the check has its own code. */
const inputError = (message: string, hint?: string): Outcome => ({
  exitCode: EXIT.unreadable,
  stderr: `✗ ${message}${hint === undefined ? '' : `\n  What to do: ${hint}`}\n`,
})

async function readText(file: string, interrupted: AbortSignal): Promise<Result<string, 'bad-history'>> {
  try {
    return ok(
      file === '-'
        ? await readAll(addAbortSignal(interrupted, process.stdin))
        : await readFile(file, { encoding: 'utf8', signal: interrupted }),
    )
  } catch (error) {
    return fail(
      'bad-history',
      `${file === '-' ? 'Standard input' : file} cannot be read: ${error instanceof Error ? error.message : String(error)}.`,
      'Give a file with a history, or - for standard input.',
    )
  }
}

const unexpectedOperation = ({ line, f, input }: Operation, expected: string): Outcome =>
  inputError(
    `Line ${String(line)}: expected ${expected}, found ${f}${input === null ? '' : ` ${shown(input)}`}.`,
    'Is it a history of another model? See --model.',
  )

async function checkHistory(
  history: History,
  { model, consistency = 'linearizable', total }: Options,
  limits: CheckLimits,
  printOptions: PrintOptions,
): Promise<Outcome> {
  const fromMs = limits.nowMs()
  const among = <Name extends string>(names: readonly Name[]): Name | undefined =>
    names.find((each) => each === consistency)
  const guaranteeOutcome = (report: ConsistencyReport): Outcome =>
    printed(
      guaranteeReport(report, model, history, limits.nowMs() - fromMs, printOptions),
      VERDICT_CODES[report.verdict],
    )
  const print = (checkRun: Parameters<typeof reportJson>[0]): Outcome =>
    printed(
      printOptions.json ? reportJson(checkRun) : reportText(checkRun, printOptions),
      VERDICT_CODES[checkRun.report.verdict],
    )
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
  if (weaker === undefined) return print(await runLinearizabilityCheck(history, model, limits))
  return guaranteeOutcome(
    weaker === 'sequential'
      ? await runSequentialCheck(history, model, limits)
      : checkConsistency(history, model, weaker),
  )
}

async function check(file: string, options: Options, writeError: (text: string) => void): Promise<Outcome> {
  const { model, consistency, total, json, draw, budgetSeconds, format } = options
  const guarantees = GUARANTEES[model] ?? ['linearizable']
  if (consistency !== undefined && !guarantees.includes(consistency))
    return inputError(
      `The model ${model} cannot be checked for ${shown(consistency)}.`,
      `Choose one of: ${guarantees.join(', ')}.`,
    )
  if (total !== undefined && (model !== 'bank' || !/^-?\d+$/.test(total)))
    return inputError('--total takes a whole number, and only with --model bank.')
  const seconds = Number(budgetSeconds)
  if (!(seconds > 0) || seconds > BUDGET_SECONDS_MAX)
    return inputError(
      `${budgetSeconds} is not a valid budget in seconds.`,
      `Give a number above 0, up to ${String(BUDGET_SECONDS_MAX)}.`,
    )
  const controller = new AbortController()
  const stop = (): void => {
    controller.abort()
  }
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, stop)
  try {
    const text = await readText(file, controller.signal)
    if (!text.ok) return inputError(text.error.message, text.error.hint)
    const history = format === undefined ? readHistory(text.value) : readHistory(text.value, format)
    if (!history.ok) return inputError(history.error.message, history.error.hint)
    const limits: CheckLimits = {
      budgetMs: seconds * 1_000,
      interrupted: controller.signal,
      progress: (each) => {
        writeError(`… ${each}\n`)
      },
      nowMs: () => performance.now(),
    }
    const columns = process.stdout.isTTY ? process.stdout.columns : COLUMNS_DEFAULT
    return await checkHistory(history.value, options, limits, { json: json === true, draw: draw === true, columns })
  } finally {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.removeListener(signal, stop)
  }
}

export function checkCommand(writeError: (text: string) => void, finish: Finish): Command {
  return new Command('check')
    .description('check a recorded history for linearizability or another consistency model')
    .argument('<file>', "the history, one JSON event a line or Jepsen's EDN; - for standard input")
    .addOption(
      new Option('--model <name>', 'the data model')
        .choices([...Object.keys(MODELS), 'list-append', 'bank'])
        .makeOptionMandatory(),
    )
    .option(
      '--consistency <name>',
      `the guarantee, by default the first. register and kv: ${KEY_GUARANTEES.join(', ')}. list-append: ${ISOLATIONS.join(', ')}`,
    )
    .option('--total <amount>', 'bank: the sum of all accounts; by default what most reads show')
    .addOption(jsonOption())
    .option('--budget-seconds <seconds>', 'how long the search may take before the verdict is inconclusive', '60')
    .option('--draw', 'draw the smallest failing part as a timeline')
    .addOption(new Option('--format <name>', 'the file format (default: detected)').choices(['ndjson', 'edn']))
    .action(async (file: string, options: Options) => {
      finish(await check(file, options, writeError))
    })
    .addHelpText(
      'after',
      `
Examples:
  $ quorate check history.ndjson --model register
  $ quorate check store/latest/history.edn --model list-append --json
  $ quorate check history.ndjson --model kv --consistency causal-convergence
  $ generate-load | quorate check - --model kv --draw

Exit codes of check:
  0  the guarantee holds
  1  the guarantee is violated
  2  inconclusive: the budget or the memory ran out, or Ctrl-C
  7  usage error, or the file is not a history; the line and what was expected are on standard error`,
    )
}
