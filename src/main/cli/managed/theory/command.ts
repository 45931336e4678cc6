/** `quorate theory`: lists the scenarios, and runs one variant (holds or breaks) of a scenario. */
import { setImmediate } from 'node:timers/promises'
import { Command } from 'commander'
import { asTranslations, ok, type Result } from '#core/base'
import { timeline } from '#managed/core/checker'
import {
  canRunOnProcesses,
  CHAPTERS,
  Evaluation,
  needsProcesses,
  SCENARIOS,
  scenarioOf,
  SEED_MAX,
  settingsOf,
  type Half,
  type Reason,
  type Scenario,
  type Verdict,
} from '#managed/theory'
import { EXIT } from '../../exit-codes'
import { failed, applyOutputFormat, printed, type Outcome, type Finish } from '../../outcome'
import { clearProgress, createProgressReporter, type ProgressTerminal } from '../../progress'
import { parseInteger } from '../../parse-values'
import { formatColumns } from '../../columns'
import { reportHandshakes } from './handshakes'

export interface TheoryEnvironment extends ProgressTerminal {
  /** Aborted by Ctrl-C. */
  readonly stop: () => AbortSignal
}

interface Flags {
  readonly breaks?: boolean
  readonly real?: boolean
  readonly seed?: string
  readonly json?: boolean
}

const COLUMNS = 120
const STOPPED = {
  asExpected: false,
  isDone: false,
  runs: 0,
  runsMax: 0,
  sentence: { en: 'The run was stopped before it had a verdict.' },
  reason: null,
}

const HELP = `
Examples:
  $ quorate theory list
  $ quorate theory run cap
  $ quorate theory run read-your-writes --breaks --seed 7
  $ quorate theory run cap --real

Exit codes:
  0  the run ended as the theory predicts: it held, it broke, or the search found nothing
  1  it did not, or it was stopped before the end
  2  usage error, or no such scenario
  6  the real processes could not be started, or a step failed`

function list(): Outcome {
  const idWidth = Math.max(...SCENARIOS.map(({ id }) => id.length))
  const text = [...Map.groupBy(SCENARIOS, ({ chapter }) => chapter)]
    .flatMap(([chapter, scenarios]) => [
      CHAPTERS[chapter].en,
      formatColumns(
        scenarios.map(({ number, id, title }) => [String(number).padStart(4), id.padEnd(idWidth), title.en]),
      ),
    ])
    .join('\n')
  return printed(text, EXIT.ok, {
    scenarios: SCENARIOS.map(({ id, title, chapter }) => ({ id, title: title.en, chapter })),
  })
}

function unknownScenario(flags: string): Outcome {
  const word = flags.toLowerCase()
  const near = SCENARIOS.filter(
    ({ id, number }) =>
      String(number) === word || (word.length > 2 && (id.includes(word) || id.startsWith(word.slice(0, 3)))),
  )
  const hint =
    near.length > 0
      ? `Try ${near.map(({ id }) => id).join(' or ')}, or see quorate theory list.`
      : 'See quorate theory list for the ids.'
  return failed({ code: 'usage', message: `There is no scenario "${flags}".`, hint })
}

function formatEvidence(reason: Reason): readonly string[] {
  if (reason.kind === 'trace')
    return reason.steps.map(
      ({ atMs, text }) => `${(atMs === null ? '' : `${(atMs / 1_000).toFixed(3)} s`).padStart(9)}  ${text.en}`,
    )
  return timeline(reason.operations, reason.operations.find(({ index }) => index === reason.marked) ?? null, COLUMNS)
}

/** Runs a scenario to its verdict. Between runs it shows progress and yields, so that signals are handled. */
async function runInSimulator(inquiry: Evaluation, environment: TheoryEnvironment, isJson: boolean): Promise<Verdict> {
  const [stop, show] = [environment.stop(), createProgressReporter(environment, isJson)]
  for (;;) {
    const verdict = inquiry.step()
    if (!verdict.isDone)
      show(`No counterexample in ${verdict.runs} of ${verdict.runsMax} runs. Ctrl-C stops the search.`)
    await setImmediate()
    if (!verdict.isDone && !stop.aborted) continue
    clearProgress(environment, isJson)
    if (verdict.isDone) return verdict
    const stopped = `The search was stopped after ${verdict.runs} of ${verdict.runsMax} runs, so it has no verdict.`
    return { ...verdict, reason: null, sentence: asTranslations(stopped) }
  }
}

function realModeUnsupported(scenario: Scenario, half: Half): Outcome {
  const others = SCENARIOS.filter((each) => each.real !== undefined).map(({ id }) => id)
  return scenario.real === undefined
    ? failed({
        code: 'usage',
        message: `The scenario ${scenario.id} does not run on real processes.`,
        hint: `Omit --real, or choose one of ${others.join(', ')}.`,
      })
    : failed({
        code: 'usage',
        message: `The "${half}" variant of ${scenario.id} can only run in the simulator.`,
        hint: 'Omit --real or --breaks.',
      })
}

async function run(id: string, flags: Flags, environment: TheoryEnvironment): Promise<Outcome> {
  const scenario = scenarioOf(id)
  if (scenario === null) return unknownScenario(id)
  const seed = flags.seed === undefined ? ok(scenario.seed) : parseInteger(flags.seed, 0, SEED_MAX, 'seed')
  if (!seed.ok) return failed(seed.error)
  const half = flags.breaks === true ? 'breaks' : 'holds'
  const isReal = needsProcesses(scenario) || flags.real === true
  if (isReal && !canRunOnProcesses(scenario, settingsOf(scenario, half), half))
    return realModeUnsupported(scenario, half)
  const inquiry = new Evaluation(scenario, { half, seed: seed.value }, isReal ? 'processes' : 'simulator')
  const result: Result<Verdict> = isReal
    ? await (await import('./real-processes')).runWithEmbeddedConsole(inquiry, environment.write.err)
    : ok(await runInSimulator(inquiry, environment, flags.json === true))
  if (!result.ok && result.error.code !== 'cancelled') return failed(result.error)
  const { asExpected, isDone, runs, runsMax, sentence, reason } = result.ok ? result.value : STOPPED
  const ending = asExpected ? 'as the theory says' : isDone ? 'NOT as the theory says' : 'stopped before the end'
  const tls = scenario.runs.kind === 'quantum' ? await reportHandshakes() : null
  const text = [
    `${scenario.number}. ${scenario.title.en}`,
    `   ${scenario.formula}`,
    '',
    `${asExpected ? '✓' : '✗'} ${sentence.en}`,
    ...(reason === null ? [] : ['', ...formatEvidence(reason).map((line) => `  ${line}`)]),
    ...(tls === null ? [] : ['', tls.sentence, tls.table]),
    '',
    `${half}, seed ${seed.value}, ${runs} ${runs === 1 ? 'run' : 'runs'}${runs < runsMax ? ` of at most ${runsMax}` : ''}: ${ending}`,
  ]
  return printed(text.join('\n'), asExpected ? EXIT.ok : EXIT.atRisk, {
    id,
    half,
    seed: seed.value,
    runs,
    asExpected,
    sentence: tls === null ? sentence.en : `${sentence.en} ${tls.sentence}`,
  })
}

export function theoryCommand(environment: TheoryEnvironment, finish: Finish): Command {
  const command = new Command('theory')
    .description('run scenarios of distributed systems theory against a checker')
    .addHelpText('after', HELP)
  command
    .command('list')
    .description('list the scenarios by chapter')
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action((flags: Flags) => {
      finish(applyOutputFormat(list(), flags.json))
    })
  command
    .command('run')
    .description('run one variant of a scenario')
    .argument('<id>', 'scenario id, from `quorate theory list`')
    .option('--breaks', 'remove one assumption: the checker must find a violation')
    .option('--real', 'run a simulated scenario on real processes')
    .option('--seed <seed>', 'the seed of the first run')
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action(async (id: string, flags: Flags) => {
      finish(applyOutputFormat(await run(id, flags, environment), flags.json))
    })
  return command
}
