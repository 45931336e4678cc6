import { expect, test } from 'vitest'
import { writeSegmentsOf, bottleneckOf, gridPlacementOf, recentMedianOf } from './route'

const hops = (...flushes: (number | null)[]) =>
  flushes.map((flushMs, at) => ({ id: `n${at + 1}`, name: `n${at + 1}`, flushMs, rttMs: at === 0 ? 0 : 2 }))

test('the flushes of a chain come one after the other, those of a star at once', () => {
  expect(writeSegmentsOf('line', hops(1, 6, 1)).map(({ sentAtMs }) => sentAtMs)).toEqual([0, 1, 8])
  expect(writeSegmentsOf('star', hops(1, 6, 1)).map(({ sentAtMs }) => sentAtMs)).toEqual([0, 0, 0])
})

test('a disk that was not measured is not drawn as a fast one', () =>
  expect(writeSegmentsOf('line', hops(1, null, 1))).toEqual([]))

test('only a disk that is much slower than all others is blamed', () => {
  expect(
    [hops(1, 6, 1), hops(1, 6, 5), hops(0.1, 0.6, 0.1), hops(9)].map(
      (each) => bottleneckOf(writeSegmentsOf('line', each))?.id,
    ),
  ).toEqual(['n2', undefined, undefined, undefined])
})

test('a moment of the past knows nothing of later flushes', () => {
  const last = [1, 2, 9, 50]
  const series = {
    key: { nodeId: 'n1', metric: 'flush-p50-ms' },
    atMs: [10, 20, 30, 90_000],
    last,
    minimum: last,
    maximum: last,
    stepMs: 10,
  } as const
  expect([5, 80_000, 95_000].map((atMs) => recentMedianOf(series, atMs))).toEqual([
    null,
    { value: 2, atMs: 30 },
    { value: 50, atMs: 90_000 },
  ])
})

test.each([2, 3, 4, 7])('in a star of %i each member has a seat of its own', (count) => {
  expect(new Set(Array.from({ length: count }, (_, at) => gridPlacementOf('star', at, count).member)).size).toBe(count)
})
