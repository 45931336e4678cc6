import { performance as eventLoop } from 'node:perf_hooks'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Overload, START_MS_MAX } from './overload'
import { SPARE_TIME, SpareTime } from './spare-time'

let activeMs = 0
beforeEach(() => {
  vi.spyOn(eventLoop, 'eventLoopUtilization').mockImplementation(() => ({ active: activeMs, idle: 0, utilization: 0 }))
  vi.useFakeTimers()
})
afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

/** Asks once a second, while the event loop is busy for a share of the time. */
function countTurns(spare: SpareTime, seconds: number, busyShare: number): number {
  return Array.from({ length: seconds }).filter(() => {
    activeMs += 1_000 * busyShare
    vi.advanceTimersByTime(1_000)
    return spare.takeTurn('readiness')
  }).length
}

test('an overload slows each chore down, and starves none', () => {
  const spare = new SpareTime({ isEnabled: true, overload: new Overload(() => false) })
  expect(countTurns(spare, 20, 0.5)).toBe(20)
  expect(countTurns(spare, 20, 1)).toBe(4)
  expect(spare.takeTurn('evidence')).toBe(true)
  expect(countTurns(spare, 20, 0.5)).toBe(20)
})

test('a first poll that never ends holds the chores back for a limited time, and none of a command', () => {
  expect(new SpareTime({ isEnabled: false, overload: new Overload(() => true) }).takeTurn('catch-up')).toBe(true)
  const spare = new SpareTime({ isEnabled: true, overload: new Overload(() => true) })
  expect(countTurns(spare, START_MS_MAX / 1_000 - 1, 0)).toBe(0)
  expect(countTurns(spare, 1, 0)).toBe(1)
})

test('a waiting chore begins after the first polls', async () => {
  const awaitsFirstPolls = vi.fn(() => true)
  const chore = vi.fn()
  const spare = new SpareTime({ isEnabled: true, overload: new Overload(awaitsFirstPolls) })
  void spare.waitForTurn('catch-up', new AbortController().signal).then(chore)
  await vi.advanceTimersByTimeAsync(10_000)
  expect(chore).not.toHaveBeenCalled()
  awaitsFirstPolls.mockReturnValue(false)
  await vi.advanceTimersByTimeAsync(SPARE_TIME.recheckMs)
  expect(chore).toHaveBeenCalled()
})
