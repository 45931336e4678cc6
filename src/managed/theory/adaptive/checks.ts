/**
 * Checks a failure detector's simulated day (noisy-day.ts) for accuracy and completeness.
 *
 * `pass` and `fail` take a clause (a phrase for the verdict's sentence) and the evidence.
 */
import { present, t } from '#core/base'
import { TIMEOUT_BOUNDS_MS } from '#core/foresight'
import { findingOf } from '../checks'
import { fail, pass, labels, step, trace, type CheckResult } from '../checks/observed'
import type { Finding } from '../finding'
import { PERIOD_MS, type NoisyDayRecord } from './noisy-day'

/** Accuracy: the healthy member is suspected at most once in the day, which is recorded in equal periods. */
function checkAccuracy({ periods }: NoisyDayRecord): CheckResult {
  const count = periods.reduce((sum, { suspicions }) => sum + suspicions, 0)
  const clause = t`false suspicions in a day: ${count}`
  if (count <= 1) return pass(clause)
  const first = periods.findIndex(({ suspicions }) => suspicions > 0)
  const { slowestMs, timeoutMs } = present(periods[first], 'a period has the suspicions')
  return fail(
    clause,
    trace([step(first * PERIOD_MS, t`A response takes ${slowestMs} ms, and the timeout is ${timeoutMs} ms.`)]),
  )
}

/** Completeness: the member hangs at the end of the day, so the last timeout is the time to detect that. */
function checkCompleteness({ periods }: NoisyDayRecord): CheckResult {
  const [detectionMs = Infinity, { max }] = [periods.at(-1)?.timeoutMs, TIMEOUT_BOUNDS_MS]
  const clause = t`the hang is noticed after ${detectionMs} ms`
  if (detectionMs <= max) return pass(clause)
  return fail(clause, trace([step(periods.length * PERIOD_MS, t`The bound is ${max} ms.`)]))
}

/**
 * One finding for each check, with its labels for passing and failing. 0 is the index of the only system under test.
 */
export const checkNoisyDay = (record: NoisyDayRecord): readonly Finding[] => [
  findingOf('accurate', 0, checkAccuracy(record), labels(t`rarely wrong`, t`often wrong`)),
  findingOf('complete', 0, checkCompleteness(record), labels(t`hang noticed`, t`noticed late`)),
]
