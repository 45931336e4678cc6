import { expect, test } from 'vitest'
import { backoff, nextBackoff } from './backoff'

test('a wait doubles up to its limit, however many retries there were', () => {
  expect([0, 1, 2, 3, 32, 5_000].map((retries) => backoff(100, retries, 500))).toEqual([100, 200, 400, 500, 500, 500])
  expect([100, 400].map((last) => nextBackoff(last, 500))).toEqual([200, 500])
})
