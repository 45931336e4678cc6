import { expect, test } from 'vitest'
import { STALLED_AFTER_MS, StallDetector } from './stall-detector'

const at = (index: bigint) => new Map([['a', index]])

test('a member that has work and does not move is stalled, and a single look finds that out in few rounds', () => {
  const stalls = new StallDetector()
  let [nowMs, rounds] = [0, 1]
  for (let next = stalls.update(at(1n), 0); next.ids.size === 0; rounds += 1)
    next = stalls.update(at(1n), (nowMs += next.recheckInMs ?? Infinity))
  expect(rounds).toBeLessThanOrEqual(5)
  expect(nowMs).toBeLessThan(STALLED_AFTER_MS + 100)
})

test('progress, idleness and silence each end the wait', () => {
  const stalls = new StallDetector()
  stalls.update(at(1n), 0)
  expect(stalls.update(at(2n), 10_000)).toEqual({ ids: new Set(), recheckInMs: null })
  stalls.update(new Map(), 11_000)
  expect(stalls.update(at(2n), 20_000).ids.size).toBe(0)
  stalls.reset()
  expect(stalls.update(at(2n), 30_000).ids.size).toBe(0)
})
