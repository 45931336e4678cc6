/** A cluster that is polled every 10 s stops responding. */
import { expect, test, vi } from 'vitest'
import { pollSettings, SETTINGS_DEFAULTS } from '#contract/system'
import { thresholdsFor } from '#core/observe'
import { expectedMembers, leader, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { Cadence } from '#console/clusters/cadence'
import { createLive, type ClusterUpdate } from '#console/clusters/live'
import { Watching } from './watching'

const IDS = ['n1', 'n2', 'n3']
const INTERVAL_MS = 10_000

/** Returns in the second minute of the outage. Without `mayLieDormant`, the cluster is evaluated every 3 s. */
function lostCluster(mayLieDormant = true) {
  const watching = new Watching('c1', expectedMembers(IDS), NOW)
  const { evaluator } = watching
  watching.live.close()
  const settings = { ...SETTINGS_DEFAULTS, ...pollSettings(INTERVAL_MS) }
  const cadence = new Cadence({ settings: () => settings, intervalMsMin: () => 0 })
  cadence.demands.push((id) => evaluator.needsUpdates(id))
  const updates: ClusterUpdate[] = []
  const live = createLive({
    cadence,
    nowMs: () => Date.now(),
    delayMs: () => 0,
    thresholds: (id) => evaluator.health.thresholds(id, thresholdsFor(INTERVAL_MS)),
    isSettled: (id) => mayLieDormant && evaluator.isSettled(id),
    onSkipped: (round) => evaluator.onSkipped(round),
    onUpdate: (update) => {
      updates.push(update)
      evaluator.onClusterUpdate(update)
    },
  })
  function poll(id: string, outcome: 'ok' | 'timeout' | 'refused'): void {
    const atMs = Date.now()
    const polled = outcome === 'ok' ? (id === 'n2' ? leader : responding)(id, { atMs }) : unreachable(id, outcome, atMs)
    live.observe({ ...polled, source: { ...polled.source, path: 'direct' } })
  }
  function pass(seconds: number, outcome: Parameters<typeof poll>[1] = 'timeout'): void {
    for (let tick = 0; tick < 2 * seconds; tick += 1) {
      if ((Date.now() - NOW) % INTERVAL_MS === 0) for (const id of IDS) poll(id, outcome)
      vi.advanceTimersByTime(250)
      evaluator.health.tick()
      live.tick()
      vi.advanceTimersByTime(250)
    }
  }
  live.expected('c1', expectedMembers(IDS))
  pass(30, 'ok')
  pass(95)
  updates.length = 0
  return { watching, health: evaluator.health, live, updates, pass }
}

test('is evaluated twice a minute, and every failed poll is recorded', () => {
  const { updates, pass } = lostCluster()
  pass(60)
  expect([updates.length, updates.flatMap(({ observations }) => observations).length]).toEqual([2, 18])
})

test.each(['ok', 'refused'] as const)('has the same alerts and incidents once its polls end as %s', (outcome) => {
  const [dormant, evaluated] = [true, false].map((mayLieDormant) => {
    const { watching, health, pass } = lostCluster(mayLieDormant)
    pass(10)
    pass(40, outcome)
    const incidents = watching.incidents().map(({ sinceMs, untilMs, what, counts }) => [sinceMs, untilMs, what, counts])
    const alerts = health.open().map(({ id, firedAtMs }) => [id, firedAtMs])
    vi.useRealTimers()
    return { incidents, alerts, notifications: watching.notified.length }
  })
  expect(dormant.incidents).not.toEqual([])
  expect(dormant).toEqual(evaluated)
})

test('raises an alert that no poll brings after its pending time', () => {
  const { watching, health, pass } = lostCluster()
  const unmeasured = { diskShare: null, memoryShare: null, cpuShare: null, clock: null }
  watching.hosts = [{ name: 'db1', isReachable: true, ...unmeasured, diskShare: 0.999 }]
  pass(0.5)
  const { id, code } = health.open().find(({ phase }) => phase === 'pending')
  pass(health.rule('c1', code).pendingForMs / 1_000 + 3)
  expect(health.open().find((each) => each.id === id).phase).toBe('firing')
  expect(watching.incidents()[0].counts.unseen).toBe(0)
})

test('is evaluated with the next tick after an acknowledgement', () => {
  const { health, updates, pass } = lostCluster()
  health.handlers['health.acknowledge']({ alertId: health.open()[0].id, note: '' })
  pass(0.5)
  expect(updates).toHaveLength(1)
})

test('gives a viewer every poll', () => {
  const { live, updates, pass } = lostCluster()
  live.watch(() => undefined, 'c1')
  expect(updates.splice(0)).toMatchObject([{ derivation: { atMs: Date.now() } }])
  pass(60)
  expect(updates.filter(({ changed }) => changed)).toHaveLength(6)
})

test('does not count a pause of the console as observed', () => {
  const { watching, pass } = lostCluster()
  vi.advanceTimersByTime(20_000)
  pass(1)
  expect(watching.incidents()[0].counts.unseen).toBe(1)
})
