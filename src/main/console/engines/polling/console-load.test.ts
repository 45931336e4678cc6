import { performance } from 'node:perf_hooks'
import { afterEach, expect, test, vi } from 'vitest'
import { createOverloadTimeouts, discountingOwnLoad } from './console-load'

afterEach(() => void vi.restoreAllMocks().useRealTimers())

function poll(outcome, active, idle, timeoutMs = 1_500) {
  vi.spyOn(performance, 'eventLoopUtilization').mockReturnValue({ active, idle, utilization: active / (active + idle) })
  return discountingOwnLoad(timeoutMs, async () => outcome)
}

test.each([
  [300, 290, 10, { unknown: 'not-measured' }],
  [300, 150, 150, 300],
  [5, 290, 10, 5],
])(
  'an RTT of %i ms, while the console was busy for %i ms and idle for %i, is %o',
  async (rttMs, active, idle, told) => {
    const { outcome } = await poll({ ok: true, response: { report: { rttMs } } }, active, idle)
    expect(outcome.response.report.rttMs).toEqual(told)
  },
)

test.each([
  ['timeout', 1_450, 50, false],
  ['timeout', 700, 800, true],
  ['refused', 1_450, 50, true],
])(
  '%s, while the console was busy for %i ms and idle for %i, is evidence: %s',
  async (reachability, active, idle, is) => {
    expect((await poll({ ok: false, connectionError: { reachability } }, active, idle)).isEvidence).toBe(is)
  },
)

test.each([
  [10, false],
  [60, true],
])('a timeout after %i turns of a saturated event loop is evidence: %s', async (turns, is) => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  const polled = poll({ ok: false, connectionError: { reachability: 'timeout' } }, 7_500, 0, 7_500)
  for (let turn = 0; turn < turns; turn += 1) vi.advanceTimersToNextTimer()
  expect([(await polled).isEvidence, vi.getTimerCount()]).toEqual([is, 0])
})

test('a response that lacks its member list is evidence unless the console used up its time', async () => {
  const progress = { requests: [{ name: 'MemberList', error: 'Deadline exceeded' }] }
  const partial = { ok: true, response: { members: null, progress, report: { rttMs: 5 } } }
  expect((await poll(partial, 1_450, 50)).isEvidence).toBe(false)
  expect((await poll(partial, 700, 800)).isEvidence).toBe(true)
  expect((await poll(partial, 90, 1)).isEvidence).toBe(true)
})

test('timeouts grow only while the console stays saturated', () => {
  const [now, load] = [vi.spyOn(performance, 'now').mockReturnValue(0), vi.spyOn(performance, 'eventLoopUtilization')]
  const lengthened = createOverloadTimeouts()
  const at = (ms, utilization) => {
    now.mockReturnValue(ms)
    load.mockReturnValue({ active: 10_000 * utilization, utilization })
    return lengthened(1_000)
  }
  expect([at(9_000, 1), at(10_000, 1), at(15_000, 0), at(20_000, 0.5)]).toEqual([1_000, 5_000, 5_000, 1_000])
})
