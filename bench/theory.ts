/**
 * npm run bench -- theory [--only cap,saga]: the time from new settings to the verdict and the first picture, as the
 * page's worker makes them. For a search: to its first runs. Each scenario is timed once in each half, and at both ends
 * of each assumption. Exit code 1 if a budget is missed.
 */
import { parseArgs } from 'node:util'
import { Trials } from '../src/renderer/src/composables/simulation/trials'
import { needsProcesses, SCENARIOS, type Assumption, type Question, type Scenario } from '../src/theory'
import { judgeParts, type Figure } from './fleet/stage'

const VERDICT_MS_MAX = 2_000

const { values } = parseArgs({ options: { only: { type: 'string' } } })
const trials = new Trials(() => performance.now())

function answerMs(scenario: Scenario, question: Question): number {
  const beganMs = performance.now()
  let verdict = trials.start(scenario, question)
  if (question.half === 'holds' || !('among' in scenario.breaks)) {
    while (!verdict.isDone) verdict = trials.resume()
    trials.record(verdict.trial.sides.flatMap(({ plan }) => plan ?? []))
    trials.framesAt(Infinity)
  }
  return performance.now() - beganMs
}

const endsOf = (assumption: Assumption) =>
  (assumption.kind === 'slider'
    ? [assumption.min, assumption.max]
    : assumption.kind === 'choice'
      ? assumption.options.map(({ value }) => value)
      : [true, false]
  ).filter((end) => end !== assumption.value)

function figuresOf(scenario: Scenario): readonly Figure[] {
  const halves = (['holds', 'breaks'] as const).map((half) => ({
    what: `${scenario.id}, ${half}, ms`,
    value: answerMs(scenario, { half }),
  }))
  const from = Object.fromEntries(
    scenario.assumptions.flatMap((assumption) =>
      endsOf(assumption).map(
        (end) =>
          [
            `${assumption.id}=${String(end)}`,
            answerMs(scenario, { half: 'holds', settings: { [assumption.id]: end } }),
          ] as const,
      ),
    ),
  )
  return [
    ...halves,
    { what: `${scenario.id}, slowest change of one assumption, ms`, value: Math.max(...Object.values(from)), from },
  ].map((figure) => ({ ...figure, atMost: VERDICT_MS_MAX }))
}

process.setMaxListeners(SCENARIOS.length)
await judgeParts(
  new Map(
    SCENARIOS.filter((each) => !needsProcesses(each)).map((scenario) => [
      scenario.id,
      () => Promise.resolve(figuresOf(scenario)),
    ]),
  ),
  values.only,
)
