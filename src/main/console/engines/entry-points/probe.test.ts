import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { authFailedError, DriverError } from '../connection/errors'
import { probeEntry, readQueues } from './probe'

const ACCESS = { tls: null, auth: null, options: {}, tunnel: null }
const never = () => new Promise(() => undefined)

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

test('an entry point hangs after 3 s, without the time in which the console was blocked', async () => {
  const onEnd = vi.fn()
  void probeEntry({ identify: never }, { address: 'db:5432', to: 'primary' }, ACCESS, vi.fn()).then(onEnd)
  // Timers fire, but no promise goes on.
  vi.advanceTimersByTime(10_000)
  await vi.advanceTimersByTimeAsync(2_800)
  expect(onEnd).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(200)
  expect(onEnd).toHaveBeenCalledWith({ outcome: { result: 'hangs' } })
})

test.each([
  ['rejects the login', () => Promise.reject(new DriverError(authFailedError('db:5432', null))), null],
  ['closes the connection', () => Promise.reject(Object.assign(new Error('reset'), { code: 'ECONNRESET' })), undefined],
  ['does not respond', never, undefined],
])('only a denial rules out reading the pools: the pooler %s', async (_, readPools, expected) => {
  const queues = readQueues({ readPools }, 'db:5432', ACCESS)
  await vi.advanceTimersByTimeAsync(3_000)
  expect(await queues).toBe(expected)
})
