import { expect, test } from 'vitest'
import { leader, NOW, responding } from '#core/observe/cluster.fixture'
import { ProgressTracker } from '#core/progress'

/** Just after a poll, which is the worst time. */
const FAULT_MS = 10_100

/** The follower responds first, so it is compared with the leader's previous response. */
function foundAtMs(factsAt, quietRestMs: number): number {
  let restMs = quietRestMs
  const tracker = new ProgressTracker(() => (restMs = 0))
  for (let ms = 0; ms < 60_000; ms += 500 + restMs) {
    const [now, restedMs] = [{ atMs: NOW + ms }, restMs]
    for (const member of [responding('n1', now), leader('n2', now)]) {
      const { progress } = tracker.judge(member, factsAt(ms, ms - 500 - restedMs)[member.nodeId], restedMs)
      if (progress?.findings) return ms
      if (progress?.hasObstacle) restMs = 0
    }
  }
  return NaN
}

test.each(
  Object.entries({
    'a stalled replica': (ms) => ({
      n1: { replicas: [{ received: { position: BigInt(Math.min(ms, FAULT_MS)) } }] },
      n2: { logEnd: BigInt(ms) },
    }),
    'a write that two polls have seen waiting': (ms, previousMs) => ({
      n2: {
        commits: Math.min(ms, FAULT_MS),
        waiting: previousMs > FAULT_MS ? [{ on: 'commit', isInferred: true }] : [],
      },
    }),
    'a diverged replica': (ms) => ({
      n1: { contents: { position: String(ms > FAULT_MS), counters: 'keys=1' } },
      n2: { contents: { position: String(ms > FAULT_MS), counters: ms > FAULT_MS ? 'keys=2' : 'keys=1' } },
    }),
  }),
)('%s is found at most one rest later on a quiet cluster, and no sooner', (_name, factsAt) => {
  const lateMs = foundAtMs(factsAt, 1_500) - foundAtMs(factsAt, 0)
  expect(lateMs).toBeLessThanOrEqual(1_500)
  expect(lateMs).toBeGreaterThanOrEqual(0)
})
