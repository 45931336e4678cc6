import { expect, it } from 'vitest'
import { FailureLimit } from './failure-limit'

it('counts for a minute', () => {
  let nowMs = 0
  const limit = new FailureLimit(() => nowMs)
  limit.add('a')
  nowMs = 45_000
  expect(limit.add('a')).toEqual({ failures: 2, retryAfterS: 15 })
  nowMs = 60_000
  expect(limit.add('a').failures).toBe(1)
})

it('forgets the oldest network rather than growing', () => {
  const limit = new FailureLimit(() => 0)
  for (let network = 0; network <= 10_000; network += 1) limit.add(String(network))
  expect([limit.add('1').failures, limit.add('0').failures]).toEqual([2, 1])
})
