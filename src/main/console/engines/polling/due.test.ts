import { expect, test } from 'vitest'
import { chooseDue } from './due'

const clustersOf = (length: number, restMs: number, isUnreachable = false) =>
  Array.from({ length }, () => ({
    waitedMs: 0,
    longestMs: 0,
    engine: {},
    pace: { intervalMs: 500, restMs, isQuiet: restMs > 0, stretch: 1 },
    isUnreachable,
  }))

/** Returns the sizes of 40 rounds. */
const run = (clusters: ReturnType<typeof clustersOf>): number[] =>
  Array.from({ length: 40 }, (_, number) => {
    for (const each of clusters) each.longestMs = Math.max(each.longestMs, (each.waitedMs += 500))
    const { due } = chooseDue(clusters, { number, lengthMs: 500 })
    for (const each of due) each.waitedMs = 0
    return due.length
  })

const longestWaits = (clusters: ReturnType<typeof clustersOf>) => [...new Set(clusters.map((each) => each.longestMs))]

test('resting clusters are spread over the rounds, and wait 2 s', () => {
  const clusters = clustersOf(200, 1_500)
  expect([[...new Set(run(clusters))], longestWaits(clusters)]).toEqual([[50], [2_000]])
})

test('many unreachable clusters take turns, and the others miss no round', () => {
  const [lost, others] = [clustersOf(100, 0, true), clustersOf(10, 0)]
  expect([...new Set(run([...lost, ...others]))]).toEqual([35])
  expect([longestWaits(lost), longestWaits(others)]).toEqual([[2_000], [500]])
})
