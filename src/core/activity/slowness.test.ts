import { describe, expect, test } from 'vitest'
import {
  BUCKET_MS,
  countOf,
  latencyIn,
  mergedBucket,
  OpenBucket,
  slowdownsIn,
  slownessIn,
  type ActivityBucket,
} from '.'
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

/** Statements wait from 3 s on, beside 20 writes a second. Every third reply to a poll is late. */
function waitingFor(waitMs: number, statements = 1): ActivityBucket[] {
  return Array.from({ length: 12 }, (_, index) => {
    const bucket = new OpenBucket('n1', index * BUCKET_MS, true)
    bucket.addWrites(200, BUCKET_MS)
    for (let poll = 0; poll < 20; poll += 1) {
      const ageMs = index * BUCKET_MS + 500 * poll - 3_000
      const writers = ageMs > 0 && ageMs <= waitMs ? statements : 0
      const writes = Array<WriteInProgress>(writers).fill({ wait: 'lock', isTableLock: true, ageMs })
      const client = { ...SHOP, connections: 9, writers, active: { lock: writers }, writes }
      bucket.add({ clients: [client] }, ageMs + 3_000 + (poll % 3 === 2 ? 400 : 0))
    }
    return bucket.close()
  })
}

test.each([12_000, 45_000, 59_000, 106_000])('one statement that waits for %i ms has that age everywhere', (waitMs) => {
  const buckets = waitingFor(waitMs)
  expect(slowdownsIn(buckets, [])).toMatchObject([{ statements: 1, latencyMs: waitMs }])
  expect([latencyIn(buckets)?.latencyMs, latencyIn([mergedBucket(buckets)])?.latencyMs]).toEqual([waitMs, waitMs])
})

test('two writes that rare polls have caught once each may stand for many', () => {
  const buckets = [0, BUCKET_MS].map((atMs) => {
    const bucket = new OpenBucket('n1', atMs, true)
    const writes = [{ wait: 'lock', isTableLock: true, ageMs: 900 }] as const
    bucket.add({ clients: [{ ...SHOP, connections: 1, writers: 1, writes }] }, atMs + 5_000)
    return bucket.close()
  })
  expect(slowdownsIn(buckets, []).map(({ statements }) => statements)).toEqual([undefined])
})

test.each([1, 2, 5])('%i statements that wait through several buckets count once each', (statements) => {
  const buckets = waitingFor(45_000, statements)
  const halves = [buckets.slice(0, 2), buckets.slice(2)].map(mergedBucket)
  for (const each of [buckets, halves])
    expect(countOf(each.flatMap(({ clients }) => clients[0]?.caught?.lock ?? []))).toBe(statements)
  expect(slowdownsIn(buckets, [])[0]?.latencyMs).toBeLessThanOrEqual(45_000)
})

test.each([
  [1_500, 20, 2 / 22],
  [200, 100, 15 / 115],
  [1_500, 0, undefined],
])('three workers take %i ms, beside %i other writes a second', (ms, othersPerSecond, share) => {
  const workers = (ownMs: number): Load => ({ sessions: 3, stages: [{ wait: 'cpu', ms: ownMs }], pauseMs: ms - ownMs })
  const watch = new SlowWatch()
  watch.judge([...bucketsOf(workers(5), 6, 0, othersPerSecond), ...bucketsOf(workers(ms), 3, 60_000, othersPerSecond)])
  const { slow } = watch.verdictOn('n1') ?? {}
  expect([slow?.holdup, slow?.statements, slow?.share]).toEqual(['own', undefined, share && expect.closeTo(share, 1)])
})

test('the latency of all writes is not that of a job, whose writes polls catch', () => {
  expect(latencyIn(bucketsOf(working(1, 5_000, 0), 6, 0, 100))?.latencyMs).toBeLessThan(20)
})
