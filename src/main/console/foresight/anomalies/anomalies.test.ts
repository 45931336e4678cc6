import { expect, it } from 'vitest'
import type { ClusterMoment, NodeObservation } from '#core/observation'
import { renderMessage } from '#core/observe'
import { Anomalies } from '.'

/** The member c has a slow disk while `isSlow`. */
function setUp(isSlow: (second: number) => boolean) {
  const anomalies = new Anomalies(() => [])
  const momentAt = (second: number): ClusterMoment => ({
    clusterId: 'orders',
    atMs: second * 1_000,
    expected: [{ id: 'c', name: 'db3', endpoint: '', voter: true }],
    observations: ['a', 'b', 'c'].map((nodeId) => {
      const vitals = { 'flush-p50-ms': nodeId === 'c' && isSlow(second) ? 40 : 1 }
      const lists = { groups: [], links: [], extras: {} }
      return { nodeId, atMs: second * 1_000, reachability: 'ok', vitals, ...lists } as unknown as NodeObservation
    }),
  })
  const run = (from: number, to: number, isSuspended = false) =>
    Array.from({ length: to - from }, (_, at) => momentAt(from + at)).flatMap((moment) =>
      anomalies.observe(moment, { atMs: moment.atMs, lag: [] }, isSuspended),
    )
  return { run, issuesAt: (second: number) => anomalies.issuesOf(momentAt(second), second * 1_000) }
}

it('records a finding under the member’s name, and has an issue while it lasts', () => {
  const { run, issuesAt } = setUp((second) => second >= 10 && second < 80)
  expect(run(0, 80).map(({ atMs, kind, sentence }) => [atMs, kind, renderMessage(sentence)])).toEqual([
    [10_000, 'anomaly', 'Typical flush time on db3: Rose to 40 ms, while its peers were at most 1 ms.'],
  ])
  expect(issuesAt(80)).toMatchObject([{ code: 'anomaly', nodeId: 'c' }])
  run(80, 120)
  expect(issuesAt(120)).toEqual([])
})

it('finds nothing during an operation, or while the cluster settles after it', () => {
  const { run } = setUp(() => true)
  expect([run(0, 20, true), run(20, 28), run(28, 60)].map(({ length }) => length)).toEqual([0, 0, 1])
})

it('records a limited number of findings per hour', () => {
  const { run } = setUp((second) => second % 10 < 4)
  expect(run(0, 3_600)).toHaveLength(120)
  expect(run(3_600, 3_620)).toHaveLength(2)
})
