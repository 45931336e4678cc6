import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { SLEEP_LIMITS, createSleepDetector } from './sleep'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

it('notices that the process did not run', () => {
  const gaps: number[] = []
  const beats: number[] = []
  let nowMs = 0
  const sleep = createSleepDetector({
    nowMs: () => nowMs,
    onTick: () => void beats.push(nowMs),
    onGap: (from, to) => gaps.push(to - from),
  })
  for (const stepMs of [500, 600, 3_600_000, 500]) {
    nowMs += stepMs
    vi.advanceTimersToNextTimer()
  }
  expect(sleep.delayMs()).toBe(3_600_000 - SLEEP_LIMITS.beatMs)
  sleep.close()
  expect(beats).toHaveLength(4)
  expect(gaps).toEqual([3_600_000])
})

it('measures how late it is, until the answers that waited can have been read', () => {
  let nowMs = 0
  const sleep = createSleepDetector({ nowMs: () => nowMs, onTick: () => {}, onGap: () => {} })
  const beat = (afterMs: number): number => {
    nowMs += afterMs
    vi.advanceTimersToNextTimer()
    return sleep.delayMs()
  }
  expect([beat(500), beat(520), beat(4_500)]).toEqual([0, 0, 4_000])
  nowMs += 9_500
  expect(sleep.delayMs(), 'before its own beat has come').toBe(9_000)
  expect([beat(0), beat(500), beat(500), beat(500), beat(500)]).toEqual([9_000, 9_000, 9_000, 9_000, 0])
  sleep.close()
})
