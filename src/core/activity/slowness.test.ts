import { describe, expect, test } from 'vitest'
import { BUCKET_MS, latencyIn, OpenBucket, slownessIn, type ActivityBucket } from '.'
import { ACTIVITY_LIMITS, type WriteInProgress } from '../observation'
import { SlowWatch } from './slow-watch'

const SHOP = { application: 'shop', user: 'app' }
/** It keeps step with none of the loads. */
const POLL_MS = 509

/** Each session's write passes through these stages, and the next one follows after `pauseMs`. */
interface Load {
  readonly sessions: number
  readonly stages: readonly ({ readonly ms: number } & Omit<WriteInProgress, 'ageMs'>)[]
  readonly pauseMs: number
}

function writeAt(ageMs: number, { stages }: Load): WriteInProgress[] {
  let endMs = 0
  const stage = stages.find(({ ms }) => ageMs < (endMs += ms))
  if (stage === undefined) return []
  const { ms: _ms, ...write } = stage
  return [{ ...write, ageMs }]
}

function bucketsOf(load: Load, count: number, firstMs = 0, othersPerSecond = 0): ActivityBucket[] {
  const { sessions, stages, pauseMs } = load
  const cycleMs = stages.reduce((sum, { ms }) => sum + ms, pauseMs)
  return Array.from({ length: count }, (_, index) => {
    const fromMs = firstMs + index * BUCKET_MS
    const bucket = new OpenBucket('n1', fromMs, true)
    bucket.addWrites(sessions + (othersPerSecond * cycleMs) / 1_000, cycleMs)
    for (let atMs = fromMs; atMs < fromMs + BUCKET_MS; atMs += POLL_MS) {
      const ages = Array.from({ length: sessions }, (_each, at) => (atMs + (at * cycleMs) / sessions) % cycleMs)
      const all = ages.sort((one, other) => other - one).flatMap((ageMs) => writeAt(ageMs, load))
      const waits = [...Map.groupBy(all, ({ wait }) => wait)]
      const active = Object.fromEntries(waits.map(([wait, each]) => [wait, each.length]))
      const writes = all.slice(0, ACTIVITY_LIMITS.writes)
      bucket.add({ clients: [{ ...SHOP, connections: sessions, writers: sessions, active, writes }] }, atMs)
    }
    return bucket.close()
  })
}

const working = (sessions: number, ownMs: number, standbyMs: number): Load => ({
  sessions,
  stages: [
    { wait: 'cpu', ms: ownMs },
    { wait: 'standby', ms: standbyMs },
  ],
  pauseMs: 300,
})

/** All sessions take one lock in turn, and hold it until the standby has confirmed. */
const queued = (sessions: number, standbyMs: number): Load => ({
  sessions,
  stages: [
    { wait: 'lock', isBehindCommit: true, ms: (sessions - 1) * standbyMs },
    { wait: 'standby', ms: standbyMs },
  ],
  pauseMs: 0,
})

const found = (now: Load, before?: Load) => slownessIn(bucketsOf(now, 3, 60_000), before ? bucketsOf(before, 6) : [])
const errorOf = (ms: number | undefined, trueMs: number): number => Math.abs((ms ?? 0) / trueMs - 1)

describe.each([8, 60])('%i sessions, and a standby that confirms in 30 ms', (sessions) => {
  const usual = working(sessions, 2, 30)

  test.each<[string, string, Load, number]>([
    ['they begin to queue for one lock', 'queue', queued(sessions, 30), sessions * 30],
    ['their own work slows down', 'own', working(sessions, 900, 30), 930],
    ['the standby slows down', 'standby', working(sessions, 2, 600), 602],
  ])('%s', (_, holdup, load, latencyMs) => {
    const all = found(load, usual)
    expect(all).toMatchObject([{ holdup }])
    expect(errorOf(all[0]?.latencyMs, latencyMs)).toBeLessThan(0.25)
    expect(errorOf(all[0]?.usualMs, 32)).toBeLessThan(0.5)
  })

  test('the standby slows down under a queue that was there before', () => {
    const all = found(queued(sessions, 300), queued(sessions, 30))
    expect(all).toMatchObject([{ holdup: 'standby' }])
    expect(errorOf(all[0]?.latencyMs, sessions * 300)).toBeLessThan(0.25)
  })

  test('a queue that is as usual is nothing', () => {
    expect(found(queued(sessions, 30), queued(sessions, 30))).toEqual([])
  })
})

test.each([
  [30, 'queue'],
  [500, 'standby'],
])('without a baseline, a queue behind confirmations of %i ms is put down to the %s', (standbyMs, holdup) => {
  expect(found(queued(20, standbyMs))).toMatchObject([{ holdup }])
})

test('the moments in which the head of a queue does not wait for the standby are no second finding', () => {
  const [confirming, flushing] = [queued(60, 30), { ...working(60, 1_800, 0), pauseMs: 0 }]
  const period = [...bucketsOf(confirming, 3, 60_000), ...bucketsOf(flushing, 1, 90_000)]
  expect(slownessIn(period, bucketsOf(working(60, 2, 30), 6))).toMatchObject([{ holdup: 'queue' }])
})

test.each([
  [800, SHOP],
  [100, undefined],
])('writes that wait %i of 900 ms for their own client’s locks', (lockMs, blocker) => {
  const stages = [
    { wait: 'cpu', ms: 900 - lockMs },
    { wait: 'lock', blocker: SHOP, ms: lockMs },
  ] as const
  const [first] = found({ sessions: 5, stages, pauseMs: 0 }, working(5, 20, 0))
  expect([first?.holdup, first?.blocker]).toEqual(['own', blocker])
})

test('the latency of a period is not that of the oldest writes', () => {
  expect(errorOf(latencyIn(bucketsOf(working(200, 900, 0), 3))?.latencyMs, 900)).toBeLessThan(0.15)
})

test.each([
  [20, undefined],
  [0, 'lock'],
])('one statement has waited for 50 s, beside %i other writes a second', (othersPerSecond, holdup) => {
  const blocked: Load = { sessions: 1, stages: [{ wait: 'lock', isTableLock: true, ms: 1e6 }], pauseMs: 0 }
  const buckets = bucketsOf(blocked, 3, 20_000, othersPerSecond)
  expect(errorOf(slownessIn(buckets, [])[0]?.latencyMs, 50_000)).toBeLessThan(0.1)
  const watch = new SlowWatch()
  watch.judge(buckets)
  expect(watch.verdictOn('n1')?.slow?.holdup).toBe(holdup)
})
