import { afterEach, beforeEach, expect, test } from 'vitest'
import type { ActivityQuery, ActivityReport } from '#contract/activity'
import { activityFields, periodLatencyText } from '#contract/activity-fields'
import { blockedMember } from '#contract/activity-periods'
import { HOSTS_HISTORY_ID } from '#contract/hosts'
import { OpenBucket, type ActivityBucket } from '#core/activity'
import { toJson, UNIT_MS } from '#core/base'
import type { Sample } from '#core/observe'
import { leader, responding } from '#core/observe/cluster.fixture'
import type { History } from '../../clusters/history'
import {
  BLOCK_START as START,
  blocked,
  BLOCKER,
  bucketsFrom,
  calm,
  writer,
} from '../../clusters/history/activity.fixture'
import { createTempHistory, type TempHistory } from '../../clusters/history/recorded.fixture'
import { POSTGRES } from '../../engines/drivers/postgres/description'
import { METRICS } from '../../engines/drivers/postgres/metrics'
import { activityReader } from './handlers'
import { withoutNames } from './without-names'

const { min: MIN, h: HOUR } = UNIT_MS
const FROM = START + 10 * MIN
const PERIOD = { fromMs: FROM, toMs: FROM + 5 * MIN }
const PEAK = { writesPerSecond: 9_000, timed: { count: 1, totalMs: 700 } }

let temp: TempHistory
let history: History
beforeEach(() => {
  temp = createTempHistory()
  history = temp.open()
})
afterEach(() => temp.dispose())

function record(...buckets: ActivityBucket[][]): void {
  for (const bucket of buckets.flat()) history.recordActivity('c1', bucket)
  temp.clock.nowMs = buckets.flat().at(-1).fromMs
  history.tick()
}

/** One sample every 5 s. */
function sample(key: Omit<Sample, 'atMs' | 'value'>, forMs: number, valueAt: (atMs: number) => number, id = 'c1') {
  const times = Array.from({ length: forMs / 5_000 }, (_, at) => START + 5_000 * at)
  history.recordSamples(
    id,
    times.map((atMs) => ({ ...key, atMs, value: valueAt(atMs) })),
  )
}

const read = (query: Partial<ActivityQuery>, recent: ActivityBucket[] = []) =>
  activityReader({
    read: history.read,
    exists: () => true,
    recent: () => recent,
    metrics: () => METRICS.filter((each) => typeof each !== 'string'),
    hosts: () => [{ name: 'db1', nodeIds: ['n1'] }],
    rules: () => POSTGRES.rules,
  })({ clusterId: 'c1', ...PERIOD, ...query })

async function report(query: Partial<ActivityQuery> = {}, recent: ActivityBucket[] = []): Promise<ActivityReport> {
  const result = await read(query, recent)
  return result.ok ? result.value : null
}

test('a failure of writes leads the report, although the others are as fast as before', async () => {
  const failure = { sinceMs: FROM, errorsPerSecond: 6, writesPerSecond: 400 }
  history.recordExpected('c1', START, [{ id: 'n1', name: 'n1', endpoint: 'n1:1', voter: true }])
  history.record({ ...leader('n1'), clusterId: 'c1', atMs: PERIOD.toMs - 1_000, clientWrites: { failure } })
  record(bucketsFrom(START, 15 * MIN))
  expect(activityFields(withoutNames(await report())).lead?.kind).toBe('failing')
})

test('a period of blocked writes names the blocker, and what else differed', async () => {
  record(bucketsFrom(START, 10 * MIN), bucketsFrom(FROM, 4 * MIN, blocked))
  sample({ nodeId: 'n1', metric: 'postgres.wal-rate' }, 15 * MIN, (atMs) => (atMs < FROM ? 400_000 : 31_000_000))
  for (const metric of ['postgres.xid-age', 'postgres.writes'] as const)
    sample({ nodeId: 'n1', metric }, 15 * MIN, (atMs) => (atMs < FROM ? 100 : 9_000))
  sample({ nodeId: 'n1', metric: 'rtt-ms' }, 15 * MIN, (atMs) => (atMs < FROM ? 1 : 3))
  sample({ nodeId: 'db1', metric: 'host-cpu-share' }, 15 * MIN, (atMs) => (atMs < FROM ? 0.1 : 0.9), HOSTS_HISTORY_ID)
  sample({ nodeId: 'db9', metric: 'host-io-ms' }, 15 * MIN, (atMs) => (atMs < FROM ? 1 : 900), HOSTS_HISTORY_ID)
  const named = await report({ series: true }, bucketsFrom(FROM + 3 * MIN, 2 * MIN, blocked))

  expect(named).toMatchObject({
    verdict: 'slow',
    observedMs: 5 * MIN,
    writesPerSecond: { now: 100, before: 400 },
    latencyMs: { now: 240, before: 4, basis: 'sampled' },
    findings: [
      { kind: 'slow', holdup: 'lock', blocker: BLOCKER, latencyMs: 240, ...PERIOD },
      { kind: 'began', client: { application: 'nightly-import' }, atMs: FROM },
      { kind: 'metric', metric: 'postgres.wal-rate', before: 400_000, now: 31_000_000 },
      { kind: 'metric', metric: 'host-cpu-share', nodeId: 'n1' },
    ],
    clients: [
      { application: 'shop-api', active: { lock: 4 }, writing: 'slowly', blocks: 0 },
      { application: 'nightly-import', writing: 'yes', blocks: 900 },
    ],
  })
  expect(named.series.active.lock).toEqual([...Array(60).fill(0), ...Array(30).fill(4)])
  expect(activityFields(named).lead).toMatchObject({
    text: { en: expect.stringMatching(/about 240 ms.*nightly-import/) },
    statement: BLOCKER.statement,
  })

  const forViewer = withoutNames(named)
  expect(toJson([forViewer, activityFields(forViewer)])).not.toMatch(/shop|nightly|etl|orders|10\.0\.4/)
  expect([forViewer.findings.length, forViewer.series]).toEqual([4, named.series])
})

test.each([
  ['two hours', 2 * HOUR],
  ['two days', 48 * HOUR],
])('a period of %s shows a slowdown of 40 s and a peak of lag', async (_name, forMs) => {
  const slowAtMs = START + forMs / 2 + 9.5 * MIN
  const isSlow = (atMs: number): boolean => atMs >= slowAtMs && atMs < slowAtMs + 40_000
  record(bucketsFrom(START, forMs, (atMs) => (isSlow(atMs) ? blocked(atMs) : calm(atMs))))
  sample({ nodeId: 'n1', peerId: 'n2', metric: 'lag-seconds' }, forMs, (atMs) => (atMs === slowAtMs ? 38 : 0))
  sample({ nodeId: 'n1', peerId: 'peer-1f-0', metric: 'lag-seconds' }, 20 * MIN, () => 0)
  history.recordExpected('c1', START, [{ id: 'n2', name: 'n2' }])
  const { findings, series, writesPerSecond, observedMs } = await report({ toMs: START + forMs, series: true })

  expect(findings.filter(({ kind }) => kind === 'slow')).toMatchObject([{ fromMs: slowAtMs, toMs: slowAtMs + 40_000 }])
  expect([Math.round(writesPerSecond.now / 10), observedMs]).toEqual([40, forMs - 10 * MIN])
  expect(series.lag.map(({ nodeId, points }) => [nodeId, Math.max(...points)])).toEqual([['n2', 38]])
})

test.each([
  ['one statement', { count: 1, carried: 1, oldestMs: 45_000 }, 'One statement was slow: 45 s', 1],
  ['a few workers', { count: 400, oldestMs: 240 }, 'About 10 % of the writes were slow: about 240 ms', 2_400],
])('the wait of %s is not that of the member’s writes', async (_name, figures, title, blocks) => {
  const waiting = (atMs: number): ActivityBucket => {
    const lock = { polls: 20, ageMs: figures.oldestMs / 2, blocker: BLOCKER, ...figures }
    const job = writer('cleanup', atMs, { active: { lock: 0.7 }, caught: { lock } })
    return calm(atMs, { clients: [job, writer(BLOCKER.application, atMs, { user: BLOCKER.user })] })
  }
  record(bucketsFrom(START, 10 * MIN), bucketsFrom(FROM, MIN, waiting))
  const named = await report()
  expect([named, withoutNames(named)].map((each) => activityFields(each).title.en)).toEqual([title, title])
  expect(activityFields(named).lead?.text.en).toMatch(new RegExp(`^${title.slice(0, 10)}.*cleanup.*nightly-import`))
  expect(named.clients.map((each) => each.blocks)).toEqual([0, blocks])
})

test('only a recent blocker is worth a look at the sessions, and only for those who see its name', async () => {
  history.recordExpected('c1', START, [{ id: 'n1', name: 'pg1', endpoint: 'n1:1', voter: true }])
  record(bucketsFrom(START, 10 * MIN), bucketsFrom(FROM, MIN, blocked))
  const named = await report()
  expect(blockedMember(named, FROM + 70_000)?.name).toBe('pg1')
  expect(blockedMember(named, PERIOD.toMs)).toBeUndefined()
  expect(blockedMember(withoutNames(named), FROM + 70_000)).toBeUndefined()
})

test('long reads are listed once each, the longest first, and a viewer gets only their ages', async () => {
  const reads = [
    [6_000, 'select count(*) from orders'],
    [14_000, 'select count(*) from orders'],
    [9_000, 'select * from stock'],
  ] as const
  const buckets = reads.map(([ageMs, statement], at) => {
    const bucket = new OpenBucket('n2', FROM + at * MIN, false)
    const client = { application: 'reports', user: 'bi', connections: 1, writers: 0, read: { ageMs, statement } }
    bucket.add({ clients: [client] }, FROM + at * MIN)
    return bucket.close()
  })
  record(buckets)
  const named = await report()
  expect(named.findings).toMatchObject([
    { kind: 'read', nodeId: 'n2', ageMs: 14_000, atMs: FROM + MIN - 14_000 },
    { kind: 'read', ageMs: 9_000 },
  ])
  expect(activityFields(named).also[0]).toMatchObject({
    text: { en: expect.stringMatching(/^reports .* 14 s/) },
    statement: 'select count(*) from orders',
  })
  expect(toJson(withoutNames(named))).not.toMatch(/reports|select/)
})

test.each([
  ['n2', { rule: 'postgres.replay-paused' }, /behind at .*, with the issue “Replay is paused”; shop-api was writing/],
  ['n3', { rule: 'postgres.replay-paused' }, /behind at [^,]*; shop-api was writing/],
  ['n2', { rule: 'postgres.lag-time', value: 1e9 }, /behind at [^,]*; shop-api was writing/],
] as const)('the lag of n2, while %s reports %j', async (nodeId, reading, text) => {
  const peakMs = FROM + MIN
  history.recordExpected(
    'c1',
    START,
    ['n2', 'n3'].map((id) => ({ id, name: id, endpoint: `${id}:1`, voter: true })),
  )
  history.record({ ...responding(nodeId), clusterId: 'c1', atMs: peakMs - 1_000, readings: [reading] })
  sample({ nodeId: 'n1', peerId: 'n2', metric: 'lag-seconds' }, 15 * MIN, (atMs) => (atMs === peakMs ? 38 : 0))
  record(bucketsFrom(START, 15 * MIN))
  expect(activityFields(await report()).also[0]?.text.en).toMatch(text)
})

test('the last seconds of one long statement are not the latency of writes', async () => {
  const caught = { lock: { polls: 4, count: 1, carried: 1, ageMs: 45_000, oldestMs: 46_000 } }
  const ending = (atMs: number) => calm(atMs, { clients: [writer('cleanup', atMs, atMs === FROM ? { caught } : {})] })
  record(bucketsFrom(START, 10 * MIN), bucketsFrom(FROM, MIN, ending))
  const read = await report()
  expect([activityFields(read).title.en, periodLatencyText(read)?.en]).toEqual([
    'Writes were as fast as before',
    '46 s (one statement)',
  ])
})

test('a slowdown ends with the period, although its last bucket has only begun', async () => {
  record(bucketsFrom(START, 10 * MIN), bucketsFrom(FROM, MIN, blocked))
  expect((await report({ toMs: FROM + 54_000 })).findings[0]).toMatchObject({ kind: 'slow', toMs: FROM + 54_000 })
})

test('a slowdown that began before the period is not what is usual', async () => {
  record(bucketsFrom(START, 2 * MIN), bucketsFrom(START + 2 * MIN, 13 * MIN, blocked))
  expect((await report()).verdict).toBe('slow')
})

test.each([
  ['usual', {}],
  ['usual', { clients: [] }],
  ['unknown', { clients: [], polls: 0 }],
  ['unknown', { takesWrites: false }],
  ['no-writes', { clients: [], writesPerSecond: 0 }],
])('the verdict is %s with buckets of %j', async (verdict, more) => {
  record(bucketsFrom(START, 15 * MIN, (atMs) => calm(atMs, more)))
  expect(await report()).toMatchObject({ verdict, findings: [] })
})

test('without data, nothing is known', async () => {
  expect(await report({ series: true })).toMatchObject({
    verdict: 'unknown',
    observedMs: 0,
    writesPerSecond: { now: null, before: null },
    clients: null,
    series: { active: null, latencyMs: Array(90).fill(null) },
  })
})

test('an engine’s own commit latency counts, but not that of a follower', async () => {
  const isLate = (atMs: number): boolean => atMs >= START + 20 * HOUR && atMs < START + 20 * HOUR + MIN
  sample({ nodeId: 'n1', metric: 'commit-p50-ms' }, 24 * HOUR, (atMs) => (isLate(atMs) ? 300 : 2))
  sample({ nodeId: 'n2', metric: 'commit-p50-ms' }, 24 * HOUR, (atMs) => (atMs < FROM ? 2 : 900))
  sample({ nodeId: 'n1', peerId: 'n2', metric: 'lag-entries' }, 24 * HOUR, () => 0)
  expect(await report()).toMatchObject({ verdict: 'usual', latencyMs: { now: 2, before: 2, basis: 'measured' } })
  expect((await report({ toMs: START + 24 * HOUR })).findings[0]).toMatchObject({ nodeId: 'n1', latencyMs: 300 })
})

test('a member filter leaves out the others', async () => {
  const ofFollower = (atMs: number) => calm(atMs, { nodeId: 'n2', takesWrites: false })
  record(bucketsFrom(START, 10 * MIN), bucketsFrom(FROM, 5 * MIN, blocked), bucketsFrom(FROM, 5 * MIN, ofFollower))
  const { findings, clients } = await report({ nodeId: 'n2' })
  expect([findings.filter(({ kind }) => kind === 'slow'), clients]).toMatchObject([[], [{ writing: 'rejected' }]])
})

test.each([{ toMs: FROM }, { toMs: FROM + 32 * UNIT_MS.d }, { range: { fromMs: FROM, toMs: START } }])(
  '%j is refused',
  async (query) => expect(await read(query)).toMatchObject({ error: { code: 'invalid-input' } }),
)

test('a peak of one sample is still there at 7 days, after history has rolled it up', async () => {
  const peakMs = START + 25 * MIN
  history.setRetention(30)
  history.recordExpected('c1', START, [{ id: 'n2', name: 'n2', endpoint: 'n2:1', voter: true }])
  sample({ nodeId: 'n1', peerId: 'n2', metric: 'lag-seconds' }, HOUR, (atMs) => (atMs === peakMs ? 38 : 0.1))
  record(
    bucketsFrom(START, HOUR, (fromMs) =>
      calm(fromMs, { timed: { count: 9, totalMs: 9 }, ...(fromMs === peakMs && PEAK) }),
    ),
  )
  const week = { fromMs: START, toMs: START + 7 * UNIT_MS.d }
  history.close()
  history = temp.open({ runningMs: () => temp.clock.nowMs })
  history.setRetention(30)
  temp.clock.nowMs = week.toMs
  history.tick()

  const rolledUp = history.withStores(({ db }) =>
    db.prepare('SELECT count(*) FROM chunk WHERE count < 0').pluck().get(),
  )
  expect(rolledUp).toEqual({ ok: true, value: 1 })
  const lag = history.series({ clusterId: 'c1', metrics: ['lag-seconds'], nodeIds: null, ...week, pointsMax: 300 })
  expect(lag.ok && Math.max(...lag.value[0].maximum)).toBe(38)
  for (const range of [week, { fromMs: START, toMs: START + 3 * HOUR }]) {
    const { peaks, lag: lags } = (await report({ range, series: true })).series
    const highest = [peaks.writesPerSecond, peaks.latencyMs, lags[0].points].map((points) => Math.max(...points))
    expect(highest).toEqual([9_000, 700, 38])
  }
})
