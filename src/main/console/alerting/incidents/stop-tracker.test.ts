import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { seededRandom } from '#core/base'
import { applyChange, derive, thresholdsFor } from '#core/observe'
import { momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { TrackerWithHistory } from './snapshots.fixture'
import { downtimeOf } from './write-stops'

const IDS = ['n1', 'n2', 'n3']
const failovers = fc.record({
  seed: fc.nat(),
  intervalMs: fc.integer({ min: 200, max: 3_000 }),
  downMs: fc.integer({ min: 50, max: 20_000 }),
  failure: fc.constantFrom('refused', 'timeout'),
  /** For this share of the outage, the followers still name the old leader. */
  unnoticed: fc.constantFrom(0, 0.3, 0.9),
  isBusy: fc.boolean(),
})

test('the true downtime lies within the bounds, which are a few polls wide', async () => {
  await fc.assert(
    fc.property(failovers, ({ seed, intervalMs, downMs, failure, unnoticed, isBusy }) => {
      const random = seededRandom(seed)
      const failedAtMs = NOW + (4 + random.next()) * intervalMs
      /** A member reads its state at `readAtMs`, and the response arrives later. */
      function poll(id, readAtMs) {
        const [atMs, share] = [readAtMs + (random.next() * intervalMs) / 2, (readAtMs - failedAtMs) / downMs]
        if (id === 'n1' && share >= 0) return unreachable(id, failure, atMs)
        const leader = share < unnoticed ? 'n1' : share < 1 ? null : 'n2'
        const fence = { kind: 'raft-term', value: leader === 'n1' ? 1n : 2n }
        const progress = { committedAtMs: isBusy && id === leader ? 1_000 * Math.floor(atMs / 1_000) : null }
        return { ...responding(id, { leader, role: id === leader ? 'leader' : 'follower', fence, atMs }), progress }
      }
      const polls = Array.from({ length: Math.ceil(downMs / intervalMs) + 8 }, (_, round) =>
        IDS.map((id) => poll(id, NOW + (round + random.next() / 2) * intervalMs)),
      )
      const [tracker, records] = [new TrackerWithHistory('c1'), new Set()]
      let moment = momentOf(polls.shift())
      for (const observation of polls.flat().sort((one, other) => one.atMs - other.atMs)) {
        moment = applyChange(moment, observation)
        const derivation = derive(moment, moment.atMs, thresholdsFor(intervalMs))
        tracker.step({ moment, derivation, events: [], alerts: [], lab: null, pollIntervalMs: intervalMs })
        for (const { record } of tracker.incidents) records.add(record)
      }
      const [{ atLeastMs, atMostMs }] = [...records].map(({ stops }) => downtimeOf(stops))
      expect(atLeastMs).toBeLessThanOrEqual(downMs)
      expect(atMostMs).toBeGreaterThanOrEqual(downMs)
      expect(atMostMs - atLeastMs).toBeLessThan(12 * intervalMs + 2_000 + unnoticed * downMs)
    }),
    { numRuns: 60 },
  )
})
