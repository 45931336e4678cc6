/**
 * The checks of the serverless model (burst.ts): at-least-once delivery, scaling to zero, and billing.
 *
 * `pass` and `fail` take a clause (a phrase for the verdict's sentence) and the evidence.
 */
import { t } from '#core/base'
import { findingOf } from '../checks'
import { fail, pass, labels, step, trace, type CheckResult } from '../checks/observed'
import type { Finding } from '../finding'
import { EVENTS, STEP_MS, type BurstRecord } from './burst'

function deliversEveryEvent({ runs }: BurstRecord): CheckResult {
  const done = new Set(runs.flatMap(({ event, isComplete }) => (isComplete ? [event] : [])))
  const missing = Array.from({ length: EVENTS }, (_, i) => i + 1).filter((event) => !done.has(event))
  const [first] = missing
  if (first === undefined) {
    const repeats = runs.length - EVENTS
    return pass(t`all ${EVENTS} events are done (repeated runs: ${repeats})`)
  }
  const steps = runs
    .filter(({ event }) => event === first)
    .flatMap(({ fromMs, toMs }) => [
      step(fromMs, t`An instance starts for event ${first}.`),
      step(toMs, t`The crash kills it, and nothing repeats the event.`),
    ])
  return fail(t`event ${first} is never done (missing in all: ${missing.length})`, trace(steps))
}

function scalesToZero({ samples, limit }: BurstRecord): CheckResult {
  const counts = samples.map(({ instances }) => instances)
  const [first = 0, peak, last = 0] = [counts[0], Math.max(...counts), counts.at(-1)]
  const clause = t`the instances go from ${first} to ${peak} and to ${last}`
  if (first === 0 && peak === limit && last === 0) return pass(clause)
  return fail(clause, trace([step(counts.indexOf(peak) * STEP_MS, t`The limit is ${limit}.`)]))
}

function billsOnlyRuns({ runs, billedMs }: BurstRecord): CheckResult {
  const [billedSeconds, runSeconds] = [
    billedMs / 1_000,
    runs.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0) / 1_000,
  ]
  if (billedSeconds === runSeconds) return pass(t`the bill of ${billedSeconds} s is the sum of the runs`)
  const text = t`The runs took ${runSeconds} s.`
  return fail(t`${billedSeconds} s are billed`, trace([{ atMs: null, text }]))
}

/**
 * One finding for each check, with its labels for passing and failing. 0 is the index of the only system under test.
 */
export const checkBurst = (record: BurstRecord): readonly Finding[] => [
  findingOf('delivers', 0, deliversEveryEvent(record), labels(t`every event done`, t`event missing`)),
  findingOf('scales', 0, scalesToZero(record), labels(t`scales to zero`, t`does not scale`)),
  findingOf('bills', 0, billsOnlyRuns(record), labels(t`bill correct`, t`bill wrong`)),
]
