/** Checks a failure detector's simulated day (noisy-day.ts) for accuracy and completeness. */
import { TIMEOUT_BOUNDS_MS } from '#core/foresight'
import { findingOf } from '../checks'
import { fail, pass, labels, step, trace, type CheckResult } from '../checks/observed'
import type { Finding } from '../finding'
import { PERIOD_MS, type NoisyDayRecord } from './noisy-day'

function isAccurate({ periods }: NoisyDayRecord): CheckResult {
  const count = periods.reduce((sum, { suspicions }) => sum + suspicions, 0)
  const clause = [`false suspicions in a day: ${count}`, `一天内的误判次数：${count}`] as const
  if (count <= 1) return pass(...clause)
  const first = periods.findIndex(({ suspicions }) => suspicions > 0)
  const { slowestMs, timeoutMs } = periods[first] ?? {}
  const en = `A response takes ${slowestMs} ms, and the timeout is ${timeoutMs} ms.`
  return fail(
    ...clause,
    trace([step(first * PERIOD_MS, en, `一次响应耗时 ${slowestMs} 毫秒，而超时为 ${timeoutMs} 毫秒。`)]),
  )
}

function isComplete({ periods }: NoisyDayRecord): CheckResult {
  const [afterMs = Infinity, { max }] = [periods.at(-1)?.timeoutMs, TIMEOUT_BOUNDS_MS]
  const clause = [`the hang is noticed after ${afterMs} ms`, `挂起在 ${afterMs} 毫秒后被发现`] as const
  if (afterMs <= max) return pass(...clause)
  return fail(...clause, trace([step(periods.length * PERIOD_MS, `The bound is ${max} ms.`, `上限为 ${max} 毫秒。`)]))
}

export const checkNoisyDay = (record: NoisyDayRecord): readonly Finding[] => [
  findingOf('accurate', 0, isAccurate(record), labels('rarely wrong', '很少误判', 'often wrong', '经常误判')),
  findingOf('complete', 0, isComplete(record), labels('hang noticed', '挂起被发现', 'noticed late', '发现过晚')),
]
