import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { watchNetworkChanges } from './roaming'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

it('hosts are checked once for each change of an address', async () => {
  let address = '10.0.0.5'
  const check = vi.fn(() => Promise.resolve())
  const roaming = watchNetworkChanges({ check }, { retryAll: () => undefined }, () => address)
  await vi.advanceTimersByTimeAsync(5_000)
  expect(check).not.toHaveBeenCalled()
  for (address of ['192.168.1.7', '']) await vi.advanceTimersByTimeAsync(5_000)
  expect(check).toHaveBeenCalledTimes(2)
  roaming.close()
  address = '10.0.0.5'
  await vi.advanceTimersByTimeAsync(5_000)
  expect(check).toHaveBeenCalledTimes(2)
})
