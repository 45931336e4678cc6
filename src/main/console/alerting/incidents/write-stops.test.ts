import { expect, test } from 'vitest'
import { INCIDENT_LIMITS } from './limits'
import { createStop, downtimeOf, estimatedMsOf, withStop } from './write-stops'

/** In seconds. It was noticed a second after it may have begun, and is proven for as long as it was noticed. */
const stop = (since: number, until: number, rest = {}) =>
  createStop('no-leader', since * 1_000, {
    untilMs: until * 1_000,
    afterMs: (since - 1) * 1_000,
    beforeMs: (until + 1) * 1_000,
    provenMs: (until - since) * 1_000,
    ...rest,
  })

test('two stops add up, without the time between them', () => {
  expect(downtimeOf([stop(10, 20), stop(100, 105)])).toEqual({ atLeastMs: 15_000, atMostMs: 19_000 })
})

test('time that a log and the polls both allow counts once', () => {
  const logged = stop(10, 20, { source: 'log', beforeMs: 25_000 })
  expect(downtimeOf([logged, stop(21, 30)])).toEqual({ atLeastMs: 19_000, atMostMs: 22_000 })
})

test('a stop that lasts is not counted yet', () => {
  expect(downtimeOf([stop(10, 20, { untilMs: null, beforeMs: null })])).toBeNull()
})

test('a long series keeps its sums in a bounded list', () => {
  const stops = Array.from({ length: 100 }, (_, round) => stop(100 * round + 1, 100 * round + 11)).reduce(withStop, [])
  expect(stops).toHaveLength(INCIDENT_LIMITS.stopsMax)
  expect(downtimeOf(stops)).toEqual({ atLeastMs: 1_000_000, atMostMs: 1_200_000 })
  expect(estimatedMsOf({ stops })).toBe(1_000_000)
})
