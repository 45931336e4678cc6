import { describe, expect, it } from 'vitest'
import { seededRandom, UNIT_MS } from '../base'
import { AnomalyDetector, findAnomalies, forecast, normal, type Point } from '.'
import { DISK_KINDS, generateDisk } from './disks.fixture'

const STEP_MS = 5 * UNIT_MS.min
const DAY = UNIT_MS.d / STEP_MS
function series(length: number, valueAt: (index: number, noise: number) => number, stepMs = STEP_MS): Point[] {
  const random = seededRandom(7)
  return Array.from({ length }, (_, index) => ({ atMs: index * stepMs, value: valueAt(index, normal(random)) }))
}
const summary = (points: readonly Point[]) =>
  findAnomalies(points).map(({ kind, noticedAtMs }) => [kind, noticedAtMs / STEP_MS])
const officeHours = (index: number): number => (index % DAY > DAY / 8 && index % DAY < DAY / 2 ? 100 : 20)

describe('anomalies', () => {
  it('finds a spike and a dip, each once', () => {
    const points = series(2_000, (index, noise) => 50 + noise + (index === 700 ? 30 : index === 1_500 ? -9 : 0))
    expect(summary(points)).toEqual([
      ['spike', 700],
      ['spike', 1_500],
    ])
  })

  it('dates a level shift from its spike', () => {
    const points = series(1_000, (index, noise) => noise + (index >= 600 ? 20 : 0))
    expect(findAnomalies(points)).toMatchObject([{ kind: 'spike' }, { kind: 'level-shift', sinceMs: 600 * STEP_MS }])
  })

  it('follows a spike that lasts with a level shift', () => {
    expect(summary(series(1_000, (index, noise) => noise + (index >= 600 ? 20 : 0)))).toEqual([
      ['spike', 600],
      ['level-shift', 606],
    ])
  })

  it('finds a busy night, although days are as busy', () => {
    const busyAt = 6 * DAY + 200
    const points = series(7 * DAY, (index) => (index >= busyAt && index < busyAt + 10 ? 100 : officeHours(index)))
    expect(summary(points)).toEqual([['broken-rhythm', busyAt]])
  })

  it.each([
    ['constant values', series(3_000, () => 0.1)],
    ['noise', series(3_000, (_, noise) => noise)],
    ['steady growth', series(3_000, (index) => index)],
    ['two samples', series(2, (index) => index * 1e9)],
    ['values that are not numbers', series(3_000, (index) => (index % 7 === 0 ? NaN : 1))],
    ['growth across a weekend asleep', series(3_000, (index) => index).toSpliced(1_000, 2 * DAY)],
    ['a clock that is set back', [...series(1_500, officeHours), ...series(1_500, officeHours)]],
  ])('finds nothing in %s', (_, points) => expect(findAnomalies(points)).toEqual([]))

  it('ignores changes that are too small to matter', () => {
    const count = (changeMin: number): number => {
      const detector = new AnomalyDetector(changeMin)
      return series(500, (index) => (index === 400 ? 3 : 1)).filter((point) => detector.add(point)).length
    }
    expect([count(1), count(2)]).toEqual([1, 0])
  })

  it('gives any prefix the same findings up to its end', () => {
    const points = series(8 * DAY, (index, noise) => officeHours(index) + Math.exp(2 * noise))
    const all = findAnomalies(points)
    expect(all.length).toBeGreaterThan(1)
    for (const length of [150, ...all.flatMap(({ noticedAtMs }) => [0, 1].map((more) => noticedAtMs / STEP_MS + more))])
      expect(findAnomalies(points.slice(0, length))).toEqual(all.filter((each) => each.noticedAtMs < length * STEP_MS))
  })

  it('needs no more memory for a year than for two months', () => {
    const sizeAfter = (days: number): number => {
      const detector = new AnomalyDetector()
      for (const point of series(days * DAY, (index) => index % 10)) detector.add(point)
      return JSON.stringify(detector).length
    }
    expect(sizeAfter(365)).toBeLessThan(1.1 * sizeAfter(60))
  })
})

describe('forecasts', () => {
  const now = (points: readonly Point[], limit: number) => forecast(points, limit, points.at(-1)?.atMs ?? 0)
  function expectFullAt(points: readonly Point[], limit: number, index: number, more = {}): void {
    const found = now(points, limit)
    expect(found).toMatchObject({ kind: 'expected', ...more })
    if (found.kind !== 'expected') return
    const leftMs = index * STEP_MS - (points.at(-1)?.atMs ?? 0)
    expect(found.earliestMs).toBeLessThanOrEqual(index * STEP_MS)
    expect(found.latestMs).toBeGreaterThanOrEqual(index * STEP_MS)
    expect(Math.abs(found.atMs - index * STEP_MS)).toBeLessThan(0.15 * leftMs)
  }
  const line = (length: number): Point[] => series(length, (index) => index)

  it.each(DISK_KINDS)('holds its range for most disks with %s growth', (kind) => {
    const held = Array.from({ length: 40 }, (_, seed) => generateDisk(kind, 1_000 + seed)).filter((disk) => {
      const found = forecast(disk.history, disk.limit, disk.nowMs)
      return (
        found.kind === 'expected' && found.earliestMs <= disk.fullAtMs && disk.fullAtMs <= (found.latestMs ?? Infinity)
      )
    })
    expect(held.length).toBeGreaterThanOrEqual(28)
  })

  it('resamples shorter blocks with under two days', () => expectFullAt(line(40), 100, 100))

  it('uses the new rate on the day of a change', () => {
    const changeAt = 10 * DAY - 200
    const points = series(10 * DAY, (index, noise) => index + 9 * Math.max(0, index - changeAt) + noise)
    expectFullAt(points, changeAt + 10 * 500, changeAt + 500, { rateChangedAtMs: expect.any(Number) })
  })

  it('counts the peaks between compactions', () =>
    expectFullAt(
      series(430, (index) => Math.floor(index / 50) * 10 + (index % 50)),
      200,
      16 * 50 + 40,
    ))

  it('notices that compaction has stopped', () =>
    expectFullAt(
      series(600, (index) => (index < 400 ? index % 50 : index - 400)),
      500,
      900,
    ))

  it('continues after a reset, a gap, or a clock that was set back', () => {
    expectFullAt(
      series(500, (index) => (index < 300 ? 5_000 + index : index)),
      800,
      800,
    )
    expectFullAt(line(6 * DAY).toSpliced(3 * DAY, 2 * DAY), 9 * DAY, 9 * DAY)
    expectFullAt([...line(300).map(({ atMs }) => ({ atMs: atMs + 200 * STEP_MS, value: 0 })), ...line(300)], 500, 500)
  })

  it('reads only the last weeks of a year', () => expectFullAt(line(365 * DAY), 370 * DAY, 370 * DAY))

  it.each([
    ['too-early', []],
    ['too-early', line(2)],
    ['not-in-sight', series(1_000, () => 5)],
    ['not-in-sight', series(1_000, (_, noise) => 5 + noise)],
    ['not-in-sight', series(1_000, (index) => -index)],
    ['reached', line(101)],
  ])('says %s (%#)', (kind, points) => expect(now(points, 100).kind).toBe(kind))

  it('never names a time in the past, and says nothing from old samples', () => {
    const late = 110 * STEP_MS
    expect(forecast(line(100), 101, late)).toMatchObject({ earliestMs: late, atMs: late })
    expect(forecast(line(100), 101, 1_000 * STEP_MS)).toEqual({ kind: 'too-early' })
  })
})
