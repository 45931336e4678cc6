import { performance as eventLoop } from 'node:perf_hooks'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Overload } from './overload'

let activeMs = 0
beforeEach(() => {
  vi.spyOn(eventLoop, 'eventLoopUtilization').mockImplementation(() => ({ active: activeMs, idle: 0, utilization: 0 }))
  vi.useFakeTimers()
})
afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

/** Returns a function that runs rounds of 5 s, each with so much work, and returns the successive factors. */
function pollLoop(overload: Overload): (workMs: number, rounds?: number) => number[] {
  let stretch = 1
  return (workMs, rounds = 60) =>
    Array.from({ length: rounds }, () => {
      const lengthMs = 5_000 * stretch
      activeMs += Math.min(workMs, lengthMs)
      vi.advanceTimersByTime(lengthMs)
      return (stretch = overload.onRound(workMs > lengthMs))
    }).filter((each, at, all) => each !== all[at - 1])
}

test('the interval grows until the rounds fit, stays there, and returns', () => {
  const stretchesWith = pollLoop(new Overload(() => false))
  expect(stretchesWith(4_900)).toEqual([1])
  expect(stretchesWith(12_000)).toEqual([1, 1.5, 2, 3])
  expect(stretchesWith(1_000).slice(-3)).toEqual([2, 1.5, 1])
})

test('first polls lengthen the interval only if they do not end', () => {
  const stretchesWith = pollLoop(new Overload(() => true))
  expect(stretchesWith(6_000, 12)).toEqual([1])
  expect(stretchesWith(6_000, 4)).toEqual([1, 1.5])
})

test('a console that has caught up after a burst keeps its interval', () => {
  const stretchesWith = pollLoop(new Overload(() => false))
  stretchesWith(6_000, 3)
  expect(stretchesWith(4_000)).toEqual([1])
})
