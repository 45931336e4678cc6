import { afterEach, beforeEach, expect, test } from 'vitest'
import { dayBoundaries, DAYS_MAX, formatRatio, type WriteState } from '#contract/availability'
import { UNIT_MS } from '#core/base'
import type { History } from './history'
import { createTempHistory, START, type TempHistory } from './recorded.fixture'

let place: TempHistory
let history: History
beforeEach(() => void (history = (place = createTempHistory()).open()))
afterEach(() => place.dispose())

const at = (second: number): number => START + 1_000 * second
function observe(state: WriteState, from: number, to: number, step = 1): void {
  for (let second = from; second <= to; second += step) history.writes.observe('c1', at(second), state, 5_000 * step)
  history.tick()
}
function read(...seconds: number[]) {
  const result = history.writes.availability('c1', seconds.map(at))
  return result.ok ? result.value : expect.unreachable()
}
function reopen(): void {
  history.close()
  history = place.open()
}

test('a sleep, a restart and an unknown state count as neither up nor down', () => {
  observe('up', 0, 59)
  observe('down', 60, 70)
  observe('down', 200, 210)
  reopen()
  observe('unobserved', 212, 300)
  expect(read(-100, 65, 400)).toMatchObject({
    ratio: 0.75,
    unobservedMs: 420_000,
    days: [
      { downMs: 5_000, firstOutageAtMs: at(60) },
      { downMs: 15_000, ratio: 0 },
    ],
  })
  expect(read(80, 190).ratio).toBeNull()
})

test('an outage counts from its start, and not while it is unobserved', () => {
  observe('up', 0, 59)
  observe('down', 60, 69)
  observe('unobserved', 70, 80)
  history.writes.backdate('c1', at(50))
  reopen()
  expect(read(0, 80)).toMatchObject({ upMs: 50_000, downMs: 20_000, unobservedMs: 10_000 })
})

test('a partial outage counts from its start too', () => {
  observe('up', 0, 59)
  observe('partial', 60, 80)
  history.writes.backdate('c1', at(50), 'partial')
  expect(read(0, 80)).toMatchObject({ upMs: 50_000, partialMs: 30_000, downMs: 0 })
})

test('no time counts twice after the clock was set back', () => {
  observe('up', 0, 100)
  observe('up', 40, 120)
  expect(read(0, 120)).toMatchObject({ upMs: 120_000, unobservedMs: 0 })
})

test('finds an hour within a week of one state, until it expires or is forgotten', () => {
  const day = UNIT_MS.d / 1_000
  observe('up', -7 * day, 0, 60)
  reopen()
  expect(read(-3_600, 0).upMs).toBe(UNIT_MS.h)
  history.setRetention(2)
  history.tick()
  expect(read(-7 * day, -4 * day, -2 * day, 0).days).toMatchObject([{ upMs: 0 }, {}, { unobservedMs: 0 }])
  history.forget('c1')
  expect(read(-7 * day, 0).ratio).toBeNull()
})

test('the shortest outage is not rounded away', () =>
  expect([1, 1 - 1e-9, 0.29, null].map(formatRatio)).toEqual(['100 %', '99.999 %', '29 %', '–']))

test('days end at local midnight, and their number is bounded', () => {
  const [fromMs, midnight, toMs] = [new Date(2030, 0, 1, 12), new Date(2030, 0, 2), new Date(2030, 0, 3)].map(Number)
  expect(dayBoundaries({ fromMs: fromMs ?? 0, toMs: toMs ?? 0 })).toEqual([fromMs, midnight, toMs])
  expect(dayBoundaries({ fromMs: 0, toMs: START })).toHaveLength(DAYS_MAX + 1)
})
