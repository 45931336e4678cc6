import { expect, it } from 'vitest'
import { checkNoisyDay } from './checks'
import { runNoisyDay, type NoisyDayRecord } from './noisy-day'

const brokenChecks = (record: NoisyDayRecord) =>
  checkNoisyDay(record).flatMap(({ check, outcome }) => (outcome === 'broken' ? [check] : []))

it('is accurate with a learnt timeout, however noisy the link becomes', () =>
  expect(
    [400, 1_200, 2_000].flatMap((pauseMs) => brokenChecks(runNoisyDay({ pauseMs, timeout: 'learnt' }, pauseMs))),
  ).toEqual([]))

it('finds a timeout that is too short, and one without a bound', () => {
  expect(brokenChecks(runNoisyDay({ pauseMs: 1_600, timeout: 'fixed' }, 1))).toEqual(['accurate'])
  expect(brokenChecks({ periods: [{ slowestMs: 1, timeoutMs: 9_000, suspicions: 0 }] })).toEqual(['complete'])
})
