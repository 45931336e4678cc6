import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { liveRange, rangeAround } from './range'

const SPAN = 300_000
const NOW = 10_000_000

it('begins with what is recorded while that is less, and is a minute long at least', () => {
  expect(liveRange(NOW, SPAN, NOW - 100_000)).toEqual({ fromMs: NOW - 100_000, toMs: NOW })
  expect(liveRange(NOW, SPAN, NOW - 5_000)).toEqual({ fromMs: NOW - 60_000, toMs: NOW })
  expect(liveRange(NOW, SPAN, 0)).toEqual({ fromMs: NOW - SPAN, toMs: NOW })
})
it('places a range around a moment, as long as asked and within its bounds', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: NOW }), fc.integer({ min: 1, max: 2 * NOW }), (atMs, lengthMs) => {
      const { fromMs, toMs } = rangeAround(atMs, lengthMs, { fromMs: 0, toMs: NOW })
      expect([0, fromMs, atMs, toMs, NOW].toSorted((one, other) => one - other)).toEqual([0, fromMs, atMs, toMs, NOW])
      expect(toMs - fromMs).toBe(Math.min(lengthMs, NOW))
    }),
  )
})
