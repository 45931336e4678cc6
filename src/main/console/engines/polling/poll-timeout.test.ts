import { expect, it } from 'vitest'
import { PollTimeout } from './poll-timeout'

function onFastLink(): PollTimeout {
  const timeout = new PollTimeout()
  for (let poll = 0; poll < 100_000; poll++) timeout.record(0, 1, 'ok')
  return timeout
}

it('only suspects a member until the initial timeout has passed, and learns nothing from a hang', () => {
  const timeout = onFastLink()
  expect([0, 600, 1_200].map((fromMs) => timeout.record(fromMs, fromMs + timeout.ms, 'timeout'))).toEqual([
    true,
    true,
    false,
  ])
  timeout.record(9_000, 9_001, 'ok')
  expect(timeout.ms).toBe(500)
})

it('learns the length of a pause from the response that ends it', () => {
  const timeout = onFastLink()
  timeout.record(0, 500, 'timeout')
  timeout.record(600, 700, 'ok')
  expect(timeout.ms).toBe(1_400)
})
