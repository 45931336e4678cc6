import { performance } from 'node:perf_hooks'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { authFailedError, DriverError } from '../connection/errors'
import { probeEntry, readQueues } from './probe'

const ACCESS = { tls: null, auth: null, options: {}, tunnel: null }
const never = () => new Promise(() => undefined)

/** From now on, the event loop is busy for this share of the time. */
function setBusyShare(share: number): void {
  const startMs = Date.now()
  vi.spyOn(performance, 'eventLoopUtilization').mockImplementation(() => {
    const elapsedMs = Date.now() - startMs
    return { active: share * elapsedMs, idle: (1 - share) * elapsedMs, utilization: share }
  })
}

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers().restoreAllMocks())

test.each([
  [0, 3_000],
  [0.5, 6_000],
  [1, 15_000],
])('with a console that is busy for %f of the time, an entry point hangs after %i ms', async (share, limitMs) => {
  setBusyShare(share)
  const onEnd = vi.fn()
  void probeEntry({ identify: never }, { address: 'db:5432', to: 'primary' }, ACCESS, vi.fn()).then(onEnd)
  await vi.advanceTimersByTimeAsync(limitMs - 100)
  expect(onEnd).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(200)
  expect(onEnd).toHaveBeenCalledWith({ outcome: { result: 'hangs' } })
})

test.each([
  ['rejects the login', () => Promise.reject(new DriverError(authFailedError('db:5432', null))), null],
  ['closes the connection', () => Promise.reject(Object.assign(new Error('reset'), { code: 'ECONNRESET' })), undefined],
  ['does not respond', never, undefined],
])('only a denial rules out reading the pools: the pooler %s', async (_, readPools, expected) => {
  setBusyShare(0)
  const queues = readQueues({ readPools }, 'db:5432', ACCESS)
  await vi.advanceTimersByTimeAsync(3_000)
  expect(await queues).toBe(expected)
})
