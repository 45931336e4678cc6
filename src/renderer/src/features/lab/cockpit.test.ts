import { expect, it } from 'vitest'
import type { Incident, IncidentCost } from '#contract/incidents'
import type { LoadSample } from '#contract/load'
import { costSummary, faultRows } from './faults'
import { minuteOf } from './meters'

const incident = (sinceMs: number, untilMs: number | null, faultIds: readonly string[] = ['node:n1']) =>
  ({ id: String(sinceMs), sinceMs, untilMs, faultIds }) as Incident
const killed = { id: 'node:n1', sinceMs: 50, fault: { kind: 'killed', nodeId: 'n1' } } as const
const rows = (...given: Parameters<typeof faultRows>) =>
  faultRows(...given).map(({ number, inForce }) => [number, inForce.length])

it('offers the undo of a second kill at that kill, also before its incident has come', () => {
  expect(rows([incident(50, null), incident(30, 40, []), incident(10, 20)], [killed], null)).toEqual([
    [2, 1],
    [1, 0],
  ])
  expect(rows([incident(10, 20)], [killed], null)).toEqual([
    [null, 1],
    [1, 0],
  ])
})

it('shows nothing in the past that came later, and no latency where nothing completed', () => {
  expect(rows([incident(50, null), incident(10, 20)], [], 30)).toEqual([[1, 0]])
  const samples = [
    { atMs: 1_000, intervalMs: 500, completed: 4, p99Ms: 3 },
    { atMs: 2_000, intervalMs: 500, completed: 0, p99Ms: null },
  ] as LoadSample[]
  expect(minuteOf('load-operations-per-second', samples, [], 1_500)).toEqual([{ x: 1_000, y: 8 }])
  expect(minuteOf('load-p99-ms', samples, [], 2_000).at(-1)?.y).toBeNaN()
})

it('counts on while nobody leads, and leaves out requests that nobody counted', () => {
  const line = (cost: Partial<IncidentCost>): string =>
    costSummary({ leaderlessMs: 180, leaderlessSinceMs: null, requests: null, ...cost }, 1_000, {
      span: String,
      number: String,
    })
  expect(line({})).toBe('Without a leader for 180.')
  expect(line({ leaderlessSinceMs: 900 })).toBe('Without a leader for 280 …')
  expect(line({ requests: { waited: 9, failed: 2, writesWaited: 4, writesFailed: 0 } })).toBe(
    'Without a leader for 180, 9 requests waited, 2 failed.',
  )
})
