import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { HttpClient } from '../connection/http-client'
import { succeedSession } from './abandoned-query'
import { BackgroundFetch } from './background-fetch'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const timeOut = (): Promise<never> =>
  new Promise((_resolve, reject) => setTimeout(reject, 1_000, Object.assign(new Error('late'), { name: 'AbortError' })))

test('an optional request waits 2, 4, and then 8 times its timeout, and delays no other', async () => {
  const [http, seconds] = [new HttpClient('member:1', { tls: null, tunnel: null }), [] as number[]]
  const get = vi.spyOn(http, 'get').mockImplementation(timeOut)
  for (let second = 0; second < 30; second += 1) {
    void http.tryGet('/metrics', 1_000)
    if (get.mock.calls.length > seconds.length) seconds.push(second)
    await vi.advanceTimersByTimeAsync(1_000)
  }
  expect(seconds).toEqual([0, 3, 8, 17, 26])
  void http.tryGet('/health', 1_000)
  expect(get).toHaveBeenLastCalledWith('/health', 1_000)
})

test('a background fetch backs off after its first timeout', async () => {
  const read = vi.fn(timeOut)
  const resource = new BackgroundFetch(read)
  for (const calls of [1, 1, 1, 2]) {
    void resource.refresh()
    expect(read).toHaveBeenCalledTimes(calls)
    await vi.advanceTimersByTimeAsync(1_000)
  }
})

test('no session polls while the query of an abandoned one runs', async () => {
  const [member, stuck] = [{ endpoint: 'member:1', access: { tls: null, tunnel: null, auth: null } }, new Set([7])]
  const open = (pid: number) =>
    succeedSession(member, { pid, unansweredSinceMs: performance.now() }, async (id) => stuck.has(id))
  await open(7)
  await vi.advanceTimersByTimeAsync(15_000)
  for (const pid of [8, 9]) await expect(open(pid)).rejects.toThrow('is hanging in session 7')
  stuck.clear()
  await open(10)
})
