import { expect, test } from 'vitest'
import { thresholdsFor } from '#core/observe'
import { Backlog } from './backlog'

test('an observation does not go stale while its rounds are skipped, nor during the next poll', () => {
  const backlog = new Backlog()
  const limitInRounds = () => thresholdsFor(5_000 * backlog.slowdown).staleAfterMs / 5_000
  for (let skips = 1; skips <= 40; skips += 1) {
    backlog.onSkip()
    expect(limitInRounds()).toBeGreaterThan(skips + 2)
  }
  backlog.onPoll()
  expect(limitInRounds()).toBeGreaterThan(42)
  backlog.onPoll()
  expect(backlog.slowdown).toBe(1)
})
