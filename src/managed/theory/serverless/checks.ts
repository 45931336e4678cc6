/** The checks of the serverless model (burst.ts): at-least-once delivery, scaling to zero, and billing. */
import { t } from '#core/base'
import { findingOf } from '../checks'
import { fail, pass, labels, step, trace, type CheckResult } from '../checks/observed'
import type { Finding } from '../finding'
import { EVENTS, STEP_MS, type BurstRecord } from './burst'

function delivers({ runs }: BurstRecord): CheckResult {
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

function scales({ samples, limit }: BurstRecord): CheckResult {
  const counts = samples.map(({ instances }) => instances)
  const [first = 0, most, last = 0] = [counts[0], Math.max(...counts), counts.at(-1)]
  const clause = t`the instances go from ${first} to ${most} and to ${last}`
  if (first === 0 && most === limit && last === 0) return pass(clause)
  return fail(clause, trace([step(counts.indexOf(most) * STEP_MS, t`The limit is ${limit}.`)]))
}

function bills({ runs, billedMs }: BurstRecord): CheckResult {
  const [billed, ran] = [billedMs / 1_000, runs.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0) / 1_000]
  if (billed === ran) return pass(t`the bill of ${billed} s is the sum of the runs`)
  const text = t`The runs took ${ran} s.`
  return fail(t`${billed} s are billed`, trace([{ atMs: null, text }]))
}

export const checkBurst = (record: BurstRecord): readonly Finding[] => [
  findingOf('delivers', 0, delivers(record), labels(t`every event done`, t`event missing`)),
  findingOf('scales', 0, scales(record), labels(t`scales to zero`, t`does not scale`)),
  findingOf('bills', 0, bills(record), labels(t`bill correct`, t`bill wrong`)),
]
