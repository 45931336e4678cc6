import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { pollSettings, SETTINGS_DEFAULTS } from '#contract/system'
import { derive, thresholdsFor, timelineOf, withStaleness } from '#core/observe'
import { expectedMembers, leader, responding, unreachable } from '#core/observe/cluster.fixture'
import { Cadence } from '../cadence'
import { gapsOf, stepOf } from '../history/series-gaps'
import { createLive, type ClusterUpdate } from './live'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** A busy, healthy cluster that has been polled for a minute, and whose last round was skipped. */
function quietCluster(interval: number | 'auto' = 'auto') {
  const settings = { ...SETTINGS_DEFAULTS, ...pollSettings(interval) }
  const cadence = new Cadence({ settings: () => settings, intervalMsMin: () => 0 })
  const updates: ClusterUpdate[] = []
  const state = { polls: 0, polledAtMs: 0, isPolled: true, thresholds: thresholdsFor(settings.pollIntervalMs) }
  const live = createLive({
    cadence,
    nowMs: Date.now,
    delayMs: () => 0,
    thresholds: () => state.thresholds,
    onUpdate: (each) => updates.push(each),
  })
  const run = (forMs: number): void => {
    for (let passedMs = 0; passedMs < forMs; passedMs += 500) {
      const { intervalMs, restMs } = cadence.paceOf('c1', live.isQuiet('c1'))
      if (state.isPolled && Date.now() - state.polledAtMs >= intervalMs + restMs) {
        const last = 100 * (state.polls += 1)
        const now = { atMs: (state.polledAtMs = Date.now()), last, committed: last, applied: last }
        for (const each of [leader('n2', now), responding('n1', now), responding('n3', now)]) live.observe(each)
      }
      vi.advanceTimersByTime(250)
      live.tick()
      vi.advanceTimersByTime(250)
    }
  }
  live.expected('c1', expectedMembers(['n1', 'n2', 'n3']))
  run(60_000)
  for (let i = 0; i < 20 && updates.at(-1).moment.atMs >= state.polledAtMs; i += 1) run(500)
  return { live, cadence, updates, state, run }
}

test.each([
  ['auto', 30, 10],
  [500, 120, 40],
  [5_000, 12, 4],
] as const)('at %s, a minute has %i polls and %i updates, and no gap', (interval, polls, published) => {
  const { live, updates, state, run } = quietCluster(interval)
  const before = [state.polls, updates.length]
  for (let tick = 0; tick < 120; tick += 1) {
    run(500)
    expect(withStaleness(live.lastPublishedView('c1').derivation, Date.now(), state.thresholds).state).toBe('quorate')
  }
  expect([state.polls - before[0], updates.length - before[1]]).toEqual([polls, published])
  const recent = updates.slice(before[1])
  for (const [at, { moment, quietMs }] of recent.slice(1).entries()) {
    expect(moment.atMs - recent[at].moment.atMs - quietMs).toBeLessThan(1_000)
    expect(derive({ ...moment, observations: recent[at].observations }, moment.atMs).state).toBe('quorate')
  }
  const [{ moment, observations }, ...later] = recent
  const changes = later.flatMap((each) => each.observations)
  expect(timelineOf({ ...moment, observations }, changes, moment.atMs, Date.now()).spans).toHaveLength(3)
})

test('a read returns the last responses, and leaves the cluster quiet', () => {
  const { live, state } = quietCluster(5_000)
  for (const read of [live.view, live.recentView, live.latestView, live.whole])
    expect(read('c1').moment.observations[0].atMs).toBe(state.polledAtMs)
  expect(live.isQuiet('c1')).toBe(true)
})

test('news that no poll brings is evaluated at once, and leaves the cluster quiet', () => {
  const { live, updates } = quietCluster()
  live.reevaluate('c1')
  vi.advanceTimersByTime(40)
  expect([updates.at(-1).derivation.atMs, live.isQuiet('c1')]).toEqual([Date.now(), true])
})

test('the last healthy round is published before a fault, with its own time', () => {
  const { live, updates, state } = quietCluster()
  const healthy = { atMs: state.polledAtMs }
  live.observe(unreachable('n2', 'refused', Date.now()))
  expect(live.isQuiet('c1')).toBe(false)
  vi.advanceTimersByTime(40)
  expect(updates.slice(-2)).toMatchObject([
    { observations: [healthy, healthy, healthy], derivation: { ...healthy, state: 'quorate' } },
    { observations: [{ reachability: 'refused' }] },
  ])
})

test('a viewer gets a fresh view, and every poll until it has left', () => {
  const { live, state, run } = quietCluster()
  const listener = vi.fn()
  live.watch(listener, 'other')
  const stop = live.watch(listener, 'c1')
  expect(listener.mock.calls).toMatchObject([[{ patch: [{ derivation: { atMs: Date.now() } }] }]])
  const { polls } = state
  run(30_000)
  expect([state.polls - polls, listener.mock.calls.length]).toEqual([60, 61])
  stop()
  run(11_000)
  expect(live.isQuiet('c1')).toBe(true)
})

test.each([
  ['a demand', 500, ({ cadence }) => cadence.demands.push(() => true)],
  ['a suspicion', 0, ({ live }) => live.wake('c1')],
  ['a lower limit', 500, ({ state }) => (state.thresholds = { ...state.thresholds, highLatencyMs: 0.5 })],
  ['silence', 3_000, ({ state }) => (state.isPolled = false)],
])('%s ends it within %i ms', (_name, withinMs, cause) => {
  const cluster = quietCluster()
  cause(cluster)
  cluster.run(withinMs)
  expect(cluster.live.isQuiet('c1')).toBe(false)
})

test('a chart bridges a change of cadence, but neither failed polls nor a stopped console', () => {
  const times = [0, 500, 1_000, 1_500, 2_000, 2_500, 8_500, 9_000, 12_000, 60_000]
  expect([stepOf(times, true), gapsOf(times, [9_500, 10_000])]).toEqual([6_000, [9_000]])
})
