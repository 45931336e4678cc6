import { randomUUID } from 'node:crypto'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { DcsReader } from './dcs-reader'
import { parseMemberStatus } from './responses'
import { cluster, config, standby } from './responses.fixture'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

function played(settings: object = {}) {
  const [sent, hung, system] = [[] as string[], new Set<string>(), randomUUID()]
  /** Reads through a new session of a member that reached the store `ageSeconds` ago. */
  const read = (name: string, ageSeconds = 0, more: object = {}): Promise<boolean> => {
    const get = async (path: string, timeoutMs: number) => {
      sent.push(name + path)
      if (hung.has(name)) await new Promise((_resolve, reject) => setTimeout(reject, timeoutMs, new Error('timeout')))
      return {
        status: 200,
        text: path === '/cluster' ? cluster() : config(settings),
        dateMs: 0,
        certificateEndsAtMs: 0,
      }
    }
    const own = parseMemberStatus(standby({ database_system_identifier: system, ...more }))
    const seen = { own, dateMs: 1_000 * (own.dcs_last_seen + ageSeconds), atMs: performance.now() }
    return new DcsReader(name, { get }).readCluster(seen).then(
      () => true,
      () => false,
    )
  }
  return { sent, hung, read }
}

test.each([
  [20, { cluster_unlocked: true }],
  [20, { failsafe_mode_is_active: true }],
  [1, { cluster_unlocked: true, failsafe_mode_is_active: true }],
])('a member that misses the store is not asked, also at a first look: %i s, %j', async (age, more) => {
  const { sent, read } = played()
  expect([await read('p1', age, more), sent]).toEqual([false, []])
})

test('a long loop_wait, or a free lock, is not a lost store', async () => {
  expect(await played({ loop_wait: 60 }).read('p1', 50)).toBe(true)
  expect(await played({ loop_wait: 10 }).read('p1', 20)).toBe(false)
  expect(await played().read('p1', 5, { cluster_unlocked: true })).toBe(true)
})

test('a request that times out is not repeated, and goes to no peer until that has reached the store again', async () => {
  const { sent, hung, read } = played()
  hung.add('p1')
  const first = Promise.all(['p1', 'p1', 'p2', 'p3'].map((name) => read(name)))
  await vi.advanceTimersByTimeAsync(6_000)
  expect([...(await first), await read('p1'), await read('p2', 6)]).not.toContain(true)
  expect(sent).toEqual(['p1/cluster'])
  expect(await read('p2')).toBe(true)

  await vi.advanceTimersByTimeAsync(6_000)
  const again = read('p1')
  expect(await read('p2'), 'a retry holds up no peer').toBe(true)
  await vi.advanceTimersByTimeAsync(20_000)
  hung.clear()
  expect([await again, await read('p1')]).toEqual([false, true])
})
