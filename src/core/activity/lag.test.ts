import { expect, test } from 'vitest'
import type { ClientSample } from '../observation'
import { lagPeaksIn, workAtPeak, type LagSamples } from './lag'
import { RecentActivity } from './recent'

const MIB = 2 ** 20

const samples = (valueAt: (atMs: number) => number): LagSamples[] => [
  {
    nodeId: 'p2',
    unit: 'bytes',
    points: Array.from({ length: 120 }, (_, at) => ({ atMs: 1_000 * at, value: valueAt(1_000 * at) })),
  },
]

test('a lag that is small, or as usual, is no peak', () => {
  for (const bytes of [0, 16 * MIB])
    expect(
      lagPeaksIn(
        samples((atMs) => bytes + atMs),
        60_000,
      ),
    ).toEqual([])
})

test('a load that three polls caught is named before busier steady clients, with the work of the replica', () => {
  const busy = (application: string, cpu: number): ClientSample => ({
    application,
    user: 'app',
    connections: cpu,
    writers: cpu,
    active: { cpu },
  })
  const recent = new RecentActivity(() => undefined)
  for (let atMs = 0; atMs < 120_000; atMs += 500) {
    const steady = ['a', 'b', 'c'].map((name) => busy(name, 5))
    const brief = atMs >= 89_000 && atMs <= 90_000 ? 'import' : atMs === 70_000 && 'earlier'
    recent.add('p1', atMs, true, { clients: brief ? [...steady, busy(brief, 1)] : steady })
    recent.add('p2', atMs, false, atMs === 91_000 ? { applying: { table: 'orders' } } : {})
  }
  const peaks = lagPeaksIn(
    samples((atMs) => (atMs === 91_000 ? 16 * MIB : 0)),
    60_000,
  )
  expect(peaks).toMatchObject([{ nodeId: 'p2', atMs: 91_000, value: 16 * MIB }])
  expect(peaks.map((each) => workAtPeak(each, recent.all))).toMatchObject([
    { table: 'orders', writers: [{ application: 'import' }, { application: 'a' }, { application: 'b' }] },
  ])
})

test('a time lag that began to rise before the period dates from the oldest write that is missing', () => {
  const rising = samples((atMs) => Math.max(0, atMs / 1_000 - 30)).map((each) => ({
    ...each,
    unit: 'seconds' as const,
  }))
  expect(lagPeaksIn(rising, 60_000)).toMatchObject([{ atMs: 119_000, onsetMs: 30_000 }])
})
