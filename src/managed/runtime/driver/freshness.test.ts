import { expect, test } from 'vitest'
import { FreshnessTracker } from './freshness'

test('after quiescence a reply waits for a new read index, for at most one heartbeat', () => {
  let [nowMs, token] = [0, 0]
  const freshness = new FreshnessTracker(
    () => nowMs,
    { tickMs: 15, electionTicks: 10, heartbeatTicks: 3 },
    () => ++token,
  )
  const confirm = (): void => {
    freshness.endTurn({ safeReads: [{ index: 1, tokens: [token] }], droppedReads: [] }, 1)
  }
  const waitsAfter = (ms: number): boolean => {
    nowMs += ms
    freshness.refreshIfStale()
    return freshness.isAwaited
  }
  freshness.tick()
  confirm()
  expect([waitsAfter(300), waitsAfter(4_000)]).toEqual([false, true])
  confirm()
  expect([freshness.isAwaited, freshness.ageMs(), waitsAfter(4_000)]).toEqual([false, 0, true])
  for (let i = 0; i < 3; i++) freshness.tick()
  expect([waitsAfter(0), freshness.ageMs()]).toEqual([false, 4_000])
})
