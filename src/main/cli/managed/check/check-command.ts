/** `quorate check FILE --model NAME` */
import { Command, Option } from 'commander'
import { parseDuration } from '#core/base'
import { CONSISTENCY_CHECKS, ISOLATIONS, MODELS, formatValue, type HistoryFormat } from '#managed/core/checker'
import { nameOf, readBytes } from '#main/text-file'
import { jsonOption } from '../../flags'
import type { Outcome, Finish } from '../../outcome'
import { inputError, type CheckJob } from './check-job'
import { superviseCheck, type CheckContext } from './supervisor'
import { standardInput } from '#main/terminal/input'

interface Options {
  readonly model: CheckJob['model']
  readonly consistency?: string
  readonly total?: string
  readonly json?: boolean
  readonly draw?: boolean
  readonly budgetSeconds: string
  readonly format?: HistoryFormat
}

const BUDGET_MS_MAX = 7 * 24 * 3_600_000
const COLUMNS_DEFAULT = 120
/** A string holds at most 512 MiB. */
const HISTORY_BYTES_MAX = 500 * 1024 * 1024
const KEY_GUARANTEES = ['linearizable', ...CONSISTENCY_CHECKS]
/** The values of `--consistency` for each model, the default first. Other models are checked for linearizability. */
const GUARANTEES: Readonly<Partial<Record<Options['model'], readonly string[]>>> = {
  register: KEY_GUARANTEES,
  kv: KEY_GUARANTEES,
  'list-append': ISOLATIONS,
  bank: ['constant-sum'],
}

async function check(file: string, options: Options, context: CheckContext): Promise<Outcome> {
  const { model, consistency, total, json, draw, budgetSeconds, format } = options
  const guarantees = GUARANTEES[model] ?? ['linearizable']
  if (consistency !== undefined && !guarantees.includes(consistency))
    return inputError(
      `The model ${model} cannot be checked for ${formatValue(consistency)}.`,
      `Choose one of: ${guarantees.join(', ')}.`,
    )
  if (total !== undefined && (model !== 'bank' || !/^-?\d+$/.test(total)))
    return inputError('--total takes a whole number, and only with --model bank.')
  const budget = parseDuration(budgetSeconds, { bare: 's', maxMs: BUDGET_MS_MAX, stepMs: 0.001 })
  if (!budget.ok) return inputError(budget.error.message, budget.error.hint)
  const controller = new AbortController()
  const stop = (): void => {
    controller.abort()
  }
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, stop)
  try {
    const reading = { bytesMax: HISTORY_BYTES_MAX, standardInput, signal: controller.signal }
    const bytes = await readBytes(file, reading)
    if (!bytes.ok)
      return inputError(
        bytes.error.message,
        bytes.error.code === 'too-large'
          ? 'Split the history by key, and check each part.'
          : 'Give a file with a history, or - for standard input.',
      )
    const job: CheckJob = {
      name: nameOf(file, reading),
      model,
      consistency,
      total,
      format,
      budgetMs: budget.value,
      json: json === true,
      draw: draw === true,
      columns: process.stdout.isTTY ? process.stdout.columns : COLUMNS_DEFAULT,
    }
    return await superviseCheck(bytes.value, job, context, controller.signal)
  } finally {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.removeListener(signal, stop)
  }
}

export function checkCommand(context: CheckContext, finish: Finish): Command {
  return new Command('check')
    .description('check a recorded history for linearizability or another consistency model')
    .argument('<file>', "the history, JSON events or Jepsen's EDN; - for standard input")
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
    .option(
      '--budget-seconds <seconds>',
      'the time limit of the whole check; without a verdict by then, it is inconclusive',
      '60',
    )
    .option('--draw', 'draw the smallest failing part as a timeline')
    .addOption(new Option('--format <name>', 'the file format (default: detected)').choices(['ndjson', 'edn']))
    .action(async (file: string, options: Options) => {
      finish(await check(file, options, context))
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
