import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { axisText, tickStepMs, timeTicks } from './axis'
import { downsample } from '#core/series'
import {
  highestOf,
  highestWithoutOutliers,
  marksFor,
  newestPoint,
  niceCeiling,
  peaksOf,
  pointAt,
  pointsWithGaps,
  seriesCsv,
} from './points'

describe('points', () => {
  it('leaves a gap where nothing was measured and none where it was', () => {
    const points = pointsWithGaps([0, 1000, 2000, 9000, 10_000], [1, 2, 3, 4, 5], 1000)
    expect(points.map((point) => point.y)).toEqual([1, 2, 3, NaN, 4, 5, NaN])
    expect(pointAt(points, 2500)?.y).toBe(3)
    expect(pointAt(points, 6000)).toBeUndefined()
    expect(pointAt(points, -1)).toBeUndefined()
    expect(pointAt(points, 11_000)?.y).toBe(5)
    expect(pointAt(points, 99_000)).toBeUndefined()
    expect(newestPoint(points, 12_400)?.y).toBe(5)
    expect(newestPoint(points, 30_000)).toBeUndefined()
  })
  it('shows the peak of a bucket', () => {
    const series = {
      key: { nodeId: 'n1', metric: 'lag-entries' as const },
      atMs: [0, 10],
      minimum: [0, 0],
      maximum: [900, 2],
      last: [1, 2],
      stepMs: 10,
    }
    expect(peaksOf(series).map((point) => point.y)).toEqual([900, 2, NaN])
  })
  it('writes what was not measured as an empty cell, never as 0', () => {
    const csv = seriesCsv([
      {
        id: 'a',
        label: 'n2, lag',
        colour: 1,
        points: [
          { x: 0, y: 1 },
          { x: 500, y: NaN },
          { x: 1000, y: 2 },
        ],
      },
      { id: 'b', label: 'n3', colour: 2, points: [{ x: 1000, y: 7 }] },
    ])
    expect(csv).toBe('time,"n2, lag",n3\r\n1970-01-01T00:00:00.000Z,1,\r\n1970-01-01T00:00:01.000Z,2,7\r\n')
  })
  it('finds a ceiling that holds the value and is at most 2.5 times as high', async () => {
    await fc.assert(
      fc.property(fc.double({ min: 1e-6, max: 1e12, noNaN: true }), (value) => {
        const ceiling = niceCeiling(value)
        expect(ceiling).toBeGreaterThanOrEqual(value * 0.999999)
        expect(ceiling).toBeLessThanOrEqual(value * 2.5000001)
      }),
    )
  })
})

describe('time axis', () => {
  it('never has more ticks than there is room for, all round and inside', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1_000, max: 40 * 86_400_000 }),
        fc.integer({ min: 2, max: 20 }),
        fc.constantFrom(0, -480, 300, -330),
        (span, max, offset) => {
          const from = 1_700_000_000_123
          const step = tickStepMs(span, max)
          const ticks = timeTicks(from, from + span, max, offset)
          expect(ticks.length).toBeLessThanOrEqual(max + 1)
          for (const tick of ticks) {
            expect(tick).toBeGreaterThanOrEqual(from)
            expect((tick - offset * 60_000) % step).toBe(0)
          }
        },
      ),
    )
  })

  it('has the date at the first tick of each day', () => {
    const textAt = (hour: number, stepHours: number): string =>
      axisText(new Date(2026, 0, 5, hour).getTime(), stepHours * 3_600_000, 'en')
    expect([textAt(0, 12), textAt(12, 12), textAt(0, 1), textAt(1, 24)]).toEqual(['Jan 5', '12:00', 'Jan 5', 'Jan 5'])
    // Before a change of clocks, the ticks are an hour off.
    expect([textAt(11, 12), textAt(23, 12)]).toEqual(['Jan 5 11:00', '23:00'])
  })
})

it('leaves a past outlier out of the scale, but not one that lasts or is new', () => {
  const slowFrom = (from: number, to: number): number =>
    highestWithoutOutliers([
      {
        id: '',
        label: '',
        colour: 1,
        points: Array.from({ length: 100 }, (_, x) => ({ x, y: x >= from && x <= to ? 20_000 : 30 })),
      },
    ])
  expect([slowFrom(50, 51), slowFrom(50, 70), slowFrom(99, 99)]).toEqual([30, 20_000, 20_000])
})

it('marks an anomaly only on the chart of its metric, and a lag only for its member', () => {
  const metrics = ['flush-p50-ms', 'silent-ms', 'lag-bytes', 'link-rtt-ms']
  const marks = [
    { atMs: 0, text: 'event' },
    ...metrics.map((metric) => ({ atMs: 0, text: metric, metric, nodeId: 'n2' })),
  ]
  const shown = (metric?: string, nodeId?: string) =>
    marksFor(marks, metric, nodeId)
      .map(({ text }) => text)
      .join()
  expect([shown(), shown('flush-p99-ms'), shown('rtt-ms'), shown('lag', 'n2'), shown('lag', 'n3')]).toEqual([
    'event',
    'event,flush-p50-ms',
    'event,silent-ms',
    'event,lag-bytes,link-rtt-ms',
    'event,link-rtt-ms',
  ])
})

it('draws a peak of one sample in a week at its height', () => {
  const [weekMs, key] = [7 * 86_400_000, { nodeId: 'n1', metric: 'rtt-ms' } as const]
  const times = Float64Array.from({ length: weekMs / 5_000 }, (_, at) => at * 5_000)
  const values = times.map((_, at) => (at === 54_321 ? 900 : 1))
  const points = peaksOf({ key, ...downsample(times, values, 0, weekMs, 300) })
  expect(highestOf([{ id: 'n1', label: 'n1', colour: 1, points }], 0, weekMs)).toBe(900)
})
