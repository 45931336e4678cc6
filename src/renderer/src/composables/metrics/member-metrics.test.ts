import { expect, test } from 'vitest'
import type { Metric, SeriesPoints } from '#contract/history'
import { pointsWithGaps } from '../charts/points'
import { pointsOf, aggregateLine } from './model'
import { DATABASE_ROW } from './rows'

test('a figure that is seldom told has gaps, and so has the line of the whole cluster', () => {
  const series = (metric: Metric, stepMs: number): SeriesPoints => ({
    key: { nodeId: 'n1', metric },
    atMs: [0, 60_000],
    minimum: [1, 2],
    maximum: [1, 2],
    last: [1, 2],
    stepMs,
  })
  const line = pointsOf(DATABASE_ROW, [series('storage-bytes', 150_000), series('up', 1_250)])
  expect(aggregateLine({ ...DATABASE_ROW, whole: 'sum' }, [line, line]).map(({ y }) => y)).toEqual([2, NaN, 4, NaN])
})

test('the work of a member that died is not counted twice when another takes it over', () => {
  const lines = [
    pointsWithGaps([0, 10], [200, 200], 10),
    pointsWithGaps([0, 10, 20, 30, 40], [0, 0, 200, 200, 200], 10),
  ]
  expect(aggregateLine({ ...DATABASE_ROW, whole: 'sum' }, lines).map(({ y }) => y)).toEqual([200, 200, 200, NaN])
})
