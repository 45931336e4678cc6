import { expect, test } from 'vitest'
import { CLOCK_LIMITS, createClock } from './clock'

function setUp() {
  const time = { running: 0, slept: 0, set: 0 }
  const clock = createClock(() => time.running + time.slept + time.set, {
    monotonicMs: () => time.running,
    uptimeMs: () => time.running + time.slept,
  })
  return { time, clock }
}

test('sleep is no jump, and a jump ahead counts for deletion only once it has settled', () => {
  const { time, clock } = setUp()
  Object.assign(time, { slept: 5_000, set: 60_000 })
  expect([clock.offsetMs(), clock.steadyMs(), clock.settledMs()]).toEqual([60_000, 5_000, 5_000])
  time.running = CLOCK_LIMITS.settleMs
  expect(clock.settledMs()).toBe(time.running + 65_000)
})

test('a deadline follows a jump ahead while it lasts, and no later jump back', () => {
  const [{ time, clock }, deadlines] = [setUp(), [10_000]]
  const nowMs = clock.expiry(() => deadlines)
  time.set = 60_000
  expect(nowMs(10_000)).toBe(60_000)
  deadlines.push(70_000)
  Object.assign(time, { running: 4_000, set: -60_000 })
  expect([nowMs(10_000), nowMs(70_000), nowMs()]).toEqual([4_000, 64_000, -56_000])
})
