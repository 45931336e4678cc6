/** Checks a failure detector's simulated day (noisy-day.ts) for accuracy and completeness. */
import { present, t } from '#core/base'
import { TIMEOUT_BOUNDS_MS } from '#core/foresight'
import { findingOf } from '../checks'
import { fail, pass, labels, step, trace, type CheckResult } from '../checks/observed'
import type { Finding } from '../finding'
import { PERIOD_MS, type NoisyDayRecord } from './noisy-day'

function isAccurate({ periods }: NoisyDayRecord): CheckResult {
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

function isComplete({ periods }: NoisyDayRecord): CheckResult {
  const [afterMs = Infinity, { max }] = [periods.at(-1)?.timeoutMs, TIMEOUT_BOUNDS_MS]
  const clause = t`the hang is noticed after ${afterMs} ms`
  if (afterMs <= max) return pass(clause)
  return fail(clause, trace([step(periods.length * PERIOD_MS, t`The bound is ${max} ms.`)]))
}

export const checkNoisyDay = (record: NoisyDayRecord): readonly Finding[] => [
  findingOf('accurate', 0, isAccurate(record), labels(t`rarely wrong`, t`often wrong`)),
  findingOf('complete', 0, isComplete(record), labels(t`hang noticed`, t`noticed late`)),
]
