import { expect, test } from 'vitest'
import { withOpenRecords } from '#contract/ranking'
import { everyone, Standbys } from './standbys'

const rule = 'patroni.read-only'
const REFUSES = { says: { n1: { readings: [{ rule }] } }, groups: { n1: { writesRefused: rule } } } as const
const LACKS_PASSWORD = {
  says: { n1: { readings: [{ rule: 'patroni.db-password', about: null }] } },
  groups: {},
} as const
const WELL = { says: {}, groups: {} }

test('a stop of writes that a restart hides is unknown, and counts once', () => {
  const cluster = new Standbys('patroni').pass(60, REFUSES)
  cluster.restart(20_000)
  cluster.pass(40, LACKS_PASSWORD)
  const incidents = cluster.incidents()
  expect(incidents[0]).toMatchObject({ untilMs: null, judgement: { writes: { state: 'unknown' } } })
  expect(withOpenRecords(cluster.live.view('c1').derivation, { alerts: [], incidents }).writes).toBe('unknown')

  const { occurrences, writes } = cluster.pass(5, WELL).pass(30, REFUSES).pass(30, WELL).incidents()[0]?.judgement ?? {}
  expect(occurrences).toBe(1)
  expect(writes?.downtime?.atMostMs).toBeCloseTo(156_000, -3.5)
})

test('the time in which no console ran is a gap', () => {
  const cluster = new Standbys().pass(5)
  const closedAtMs = Date.now()
  cluster.restart(60_000)
  cluster.pass(5)
  for (const clusterId of ['c1', null])
    expect(cluster.recorder.history?.writes.gaps(clusterId, { fromMs: closedAtMs - 5_000, toMs: Date.now() })).toEqual([
      { fromMs: expect.closeTo(closedAtMs, -3.5), toMs: expect.closeTo(closedAtMs + 60_000, -3.5) },
    ])
})

test.each(['n1', 'n2'])('a short loss of all tunnels stays a warning if %s is reached again first', (first) => {
  const down = everyone('tunnel-down' as const)
  const { [first]: _reached, ...others } = down
  const cluster = new Standbys('postgres').pass(18, { down }).pass(8, { down: others }).pass(20, { down: {} })
  expect(cluster.incidents().map(({ judgement }) => judgement.severity)).toEqual(['warning'])
})

test.each([
  ['n1', 'timeout'],
  ['n2', 'timeout'],
  ['n2', 'tunnel-down'],
] as const)('a lost connection blames no member if %s is reached a poll before the others (%s)', (first, failure) => {
  const down = everyone(failure)
  const { [first]: _reached, ...others } = down
  const cluster = new Standbys('postgres').pass(40, { down }).pass(0.5, { down: others }).pass(30, { down: {} })
  expect(cluster.incidents()).toMatchObject([
    { cause: 'not-observed', nodeIds: ['n1', 'n2', 'n3'], judgement: { writes: { downtime: null } } },
  ])
})

test('a member that stays silent after a lost connection is reported', () => {
  const cluster = new Standbys('postgres').pass(40, { down: everyone('timeout') }).pass(10, { down: { n3: 'timeout' } })
  expect(cluster.incidents()).toMatchObject([{ cause: 'silent', nodeIds: ['n3'], untilMs: null }])
})

test.each([
  ['had not', 0, 'n1 became leader in timeline 1.'],
  ['had', 2, 'n1 became leader again in timeline 1.'],
])(
  'a primary that was down at the first poll, and %s been seen, does not take over from itself',
  (_, healthySeconds, outcome) => {
    const cluster = new Standbys('postgres', healthySeconds)
    cluster.restart(60_000)
    cluster.pass(10, { primary: null, down: { n1: 'refused' } }).pass(30, { primary: 'n1', down: {} })
    expect(cluster.cards()).toEqual([expect.stringContaining(outcome)])
  },
)
