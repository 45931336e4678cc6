import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { retry, waitUntil } from './wait'

const TIMING = { timeoutMs: 100, intervalMs: 10 }

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

it('retries until a result is accepted', async () => {
  let attempts = 0
  const result = retry(
    () => (attempts += 1),
    (count) => count < 3,
    TIMING,
  )
  await vi.runAllTimersAsync()
  expect(await result).toBe(3)
})

it('checks a last time at the timeout, then gives up', async () => {
  const condition = vi.fn<() => boolean>(() => false)
  const result = waitUntil(condition, TIMING)
  await vi.runAllTimersAsync()
  expect(await result).toBe(false)
  expect(condition).toHaveBeenCalledTimes(11)
})

it('ends on abort without another attempt, and leaves no timer', async () => {
  const controller = new AbortController()
  const condition = vi.fn<() => boolean>(() => false)
  const result = waitUntil(condition, { ...TIMING, signal: controller.signal })
  await vi.advanceTimersByTimeAsync(5)
  controller.abort()
  expect(await result).toBe(false)
  expect(condition).toHaveBeenCalledOnce()
  expect(vi.getTimerCount()).toBe(0)
})
