/** A leader comes back from a restart, seen by a console that watches, restarts or is closed meanwhile. */
import { describe, expect, test } from 'vitest'
import { isNoLongerObserved } from '#contract/incidents'
import {
  unknown,
  type GroupObservation,
  type NodeObservation,
  type Persistence,
  type Position,
} from '#core/observation'
import { bytes, everyone, Standbys } from './standbys'

type State = Parameters<Standbys['pass']>[1]

const HOURS_MS = 3 * 3_600_000
const NO_EPOCH = { fence: unknown('not-reported') }
const DOWN = { down: { n1: 'refused' }, primary: null } as const

const offset = (lineage: string, value: number): Position => ({ unit: 'bytes', lineage, value: BigInt(value) })
const alertsOf = ({ evaluator }: Standbys): string[] => evaluator.health.open().map(({ code }) => code)
const verdictsOf = (cluster: Standbys) => cluster.incidents().map(({ judgement }) => judgement.lostWrites?.verdict)

function acknowledge({ evaluator: { health } }: Standbys): void {
  for (const { id } of health.open()) health.handlers['health.acknowledge']({ alertId: id, note: '' })
}

/** The replication id is that of the run. */
function redis(runId: string, at: number, keys: number, more: Partial<Persistence> = {}, forkedAt?: Position): State {
  const persistence = { kind: 'snapshot', runId, keys, lastingKeys: keys, loadedKeys: keys, ...more } as const
  return {
    written: offset(runId, at),
    says: everyone({ persistence }),
    groups: { ...everyone(NO_EPOCH), n1: { ...NO_EPOCH, ...(forkedAt && { forkedAt }) } },
  }
}

/** A primary that has never had a replica keeps no backlog. */
function withoutBacklog({ written, groups, ...state }: State): State {
  const log = { last: written, persisted: written, committed: written, applied: written }
  return {
    ...state,
    written,
    groups: { ...groups, n1: { ...groups?.['n1'], log: { ...log, firstAvailable: unknown('not-reported') } } },
  }
}

function gtids(startedAtMs: number, count: number): State {
  const streams = { counts: { 0: BigInt(count) }, label: `0-1-${count}` }
  const written = { unit: 'entries', lineage: 'gtid', value: BigInt(count), ...(count > 0 && { streams }) } as const
  return { written, says: { n1: { startedAtMs } }, groups: everyone(NO_EPOCH) }
}

const wal = (startedAtMs: number, at: number): State => ({ written: bytes(at), says: { n1: { startedAtMs } } })

function raft(startedAtMs: number, term: number, voters = ['n1', 'n2', 'n3']): State {
  const members = voters.map((id) => ({ id, name: id, address: id, voter: true }))
  const follower = {
    rule: 'majority',
    role: 'follower',
    fence: { kind: 'raft-term', value: BigInt(term) },
    members,
  } as const
  return { says: { n1: { startedAtMs } }, groups: { ...everyone(follower), n1: { ...follower, role: 'leader' } } }
}

const UNSAVED = redis('a', 900_000, 20_100, { unsavedChanges: 20_000 })
const SAVED = redis('a', 900_000, 20_100, { unsavedChanges: 0 })
const LOGGED = redis('a', 900_000, 20_100, { kind: 'log', logBytes: 900_000, loadedKeys: 0 })

const REWRITTEN = redis('a', 900_000, 20_100, { kind: 'log', logBytes: 900_000, baseBytes: 300_000 })

const MODES: Readonly<Record<string, (cluster: Standbys, after: State) => void>> = {
  watched: (cluster, after) => cluster.pass(3, DOWN).pass(3, { down: {}, primary: 'n1', ...after }),
  'between two polls': (cluster, after) => cluster.pass(3, after),
  restarted(cluster, after) {
    cluster.pass(3, DOWN).restart(2_000)
    cluster.pass(3, { down: {}, primary: 'n1', ...after })
  },
  closed(cluster, after) {
    cluster.restart(HOURS_MS)
    cluster.pass(3, after)
  },
}

describe.each(Object.entries(MODES))('%s', (_mode, play) => {
  test.each([
    ['an older snapshot', 'redis', UNSAVED, redis('b', 3_000, 100, {}, offset('a', 2_985))],
    ['an older snapshot of the same keys', 'redis', UNSAVED, redis('b', 3_000, 20_100, {}, offset('a', 2_985))],
    ['a restored snapshot', 'redis', SAVED, redis('b', 3_000, 20_000, {}, offset('a', 2_985))],
    ['a wipe that clients have filled again', 'redis', UNSAVED, redis('b', 990_000, 30_000, { loadedKeys: 0 })],
    ['a deleted log', 'redis', LOGGED, redis('b', 0, 15_000, { kind: 'log', logBytes: 500, loadedKeys: 0 })],
    ['a snapshot from before the first replica', 'redis', UNSAVED, redis('b', 0, 15_000)],
    ['an older log', 'redis', REWRITTEN, redis('b', 0, 15_000, { kind: 'log', logBytes: 400_000, baseBytes: 300_000 })],
    ['an older backup', 'mariadb', gtids(1e6, 90), gtids(2e6, 2)],
    ['an empty data directory', 'mysql', gtids(1e6, 90), gtids(2e6, 0)],
    ['an older backup', 'postgres', wal(1e6, 90_000), wal(2e6, 1_000)],
    ['an earlier term', 'mongodb', raft(1e6, 7), raft(2e6, 2)],
  ])('%s of %s keeps its incident open until it is acknowledged', (_name, engine, before, after) => {
    const cluster = new Standbys(engine, 0).pass(3, before)
    play(cluster, after)
    cluster.pass(70).restart(HOURS_MS)
    expect(alertsOf(cluster.pass(10))).toEqual([expect.stringMatching(/^(data-lost|\w+\.went-back)$/)])
    expect(
      cluster.evaluator.incidents.list({ clusterId: null, fromMs: Date.now(), toMs: null, limit: 9 }),
    ).toMatchObject([
      { untilMs: null, judgement: { lostWrites: { verdict: 'lost' }, nextStep: { code: 'acknowledge' } } },
    ])
    acknowledge(cluster)
    cluster.pass(10).restart(1_000)
    expect(alertsOf(cluster.pass(10))).toEqual([])
    expect(cluster.incidents()).toMatchObject([{ untilMs: expect.any(Number), judgement: { nextStep: null } }])
  })

  test.each([
    ['a clean restart', 'redis', UNSAVED, redis('b', 900_014, 20_100, {}, offset('a', 900_014))],
    ['a crash after a snapshot and heartbeats', 'redis', SAVED, redis('b', 700_000, 20_100, {}, offset('a', 700_000))],
    ['a FLUSHALL and a clean restart', 'redis', UNSAVED, redis('b', 900_100, 0, {}, offset('a', 900_100))],
    ['a whole log', 'redis', LOGGED, redis('b', 0, 20_100, { kind: 'log', logBytes: 900_000, loadedKeys: 0 })],
    ['a log that ends in a FLUSHALL', 'redis', LOGGED, redis('b', 0, 0, { kind: 'log', logBytes: 900_100 })],
    ['a rewritten log', 'redis', LOGGED, redis('b', 0, 20_000, { kind: 'log', logBytes: 5_000 })],
    ['a cache of expiring keys', 'redis', redis('a', 900_000, 500, { lastingKeys: 0 }), redis('b', 0, 0)],
    ['a FLUSHALL', 'redis', UNSAVED, redis('a', 900_100, 0)],
    ['a restart with all transactions', 'mariadb', gtids(1e6, 90), gtids(2e6, 90)],
    ['a crash', 'postgres', wal(1e6, 90_000), wal(2e6, 90_200)],
    ['a new term', 'etcd', raft(1e6, 7), raft(2e6, 8)],
  ])('%s of %s is no loss', (_name, engine, before, after) => {
    const cluster = new Standbys(engine, 0).pass(3, before)
    play(cluster, after)
    expect(alertsOf(cluster.pass(70))).toEqual([])
    expect(verdictsOf(cluster)).not.toContain('lost')
    expect(cluster.incidents().filter(({ untilMs }) => untilMs === null)).toEqual([])
  })
})

test.each([
  ['log', REWRITTEN, redis('b', 0, 3_000, { kind: 'log', logBytes: 50_000, baseBytes: 50_000 })],
  ['snapshot', withoutBacklog(UNSAVED), withoutBacklog(redis('b', 0, 3_000))],
])(
  'keys that a %s lacks are lost if they were seen just before, and may be deleted after a gap',
  (_kind, before, after) => {
    for (const [mode, alerts] of Object.entries({ watched: ['redis.went-back'], closed: [] })) {
      const cluster = new Standbys('redis', 0).pass(3, before)
      MODES[mode]?.(cluster, after)
      expect(alertsOf(cluster.pass(70)), mode).toEqual(alerts)
    }
  },
)

test('a disabled rule settles no loss', () => {
  const cluster = new Standbys('redis', 0).pass(3, UNSAVED).pass(90, redis('b', 0, 0))
  cluster.evaluator.health.rules.change(null, 'redis.went-back', { enabled: false })
  expect(cluster.pass(20).incidents()).toMatchObject([{ untilMs: null }])
  acknowledge(cluster)
  expect(cluster.pass(20).incidents().map(isNoLongerObserved)).toEqual([false])
  expect([alertsOf(cluster), cluster.incidents()[0]?.untilMs]).toEqual([[], expect.any(Number)])
})

test('a console that restarts while the primary loads its data still compares', () => {
  const loading: Partial<NodeObservation> = { persistence: { kind: 'snapshot', keys: 0 } }
  const cluster = new Standbys('redis', 0)
    .pass(3, UNSAVED)
    .pass(3, { written: offset('b', 0), says: everyone(loading) })
  expect(alertsOf(cluster)).toEqual([])
  cluster.restart(1_000)
  expect(alertsOf(cluster.pass(3, redis('b', 3_000, 100, {}, offset('a', 2_985))))).toEqual(['redis.went-back'])
})

test('a replica proves writes that no poll of the primary saw', () => {
  const cluster = new Standbys('redis', 0)
    .pass(3, redis('a', 3_000, 100, { unsavedChanges: 0 }))
    .pass(3, { ...UNSAVED, ...DOWN })
  cluster.pass(3, { down: {}, primary: 'n1', ...redis('b', 3_000, 100, {}, offset('a', 3_000)) })
  expect(verdictsOf(cluster)).toEqual(['lost'])
})

test('a former primary that returns empty beside its successor has lost nothing of the cluster', () => {
  const cluster = new Standbys('redis', 0).pass(3, UNSAVED)
  const stray: Partial<GroupObservation> = { ...NO_EPOCH, role: 'primary', leaderId: 'n1' }
  cluster.restart(HOURS_MS)
  cluster.pass(5, {
    primary: 'n2',
    groups: { ...cluster.groups, n1: stray },
    says: { ...cluster.says, n1: redis('b', 0, 0)?.says?.['n1'] ?? {} },
  })
  expect(verdictsOf(cluster)).not.toContain('lost')
})

test('the reports of an earlier release prove no loss', () => {
  const cluster = new Standbys('redis', 0).pass(3, {
    ...UNSAVED,
    says: everyone({ persistence: { kind: 'snapshot', keys: 9 } }),
  })
  cluster.restart(1_000)
  expect(alertsOf(cluster.pass(10, { ...UNSAVED, says: redis('a', 0, 9, { loadedKeys: 0 })?.says ?? {} }))).toEqual([])
})

test('a second loss pages again, and settles neither', () => {
  const cluster = new Standbys('redis', 0).pass(3, UNSAVED).pass(90, redis('b', 0, 50, { loadedKeys: 0 }))
  const [first] = cluster.evaluator.health.open()
  cluster.pass(90, redis('c', 0, 0))
  expect(
    cluster.evaluator.health
      .open()
      .map(({ id }) => id === first?.id)
      .sort(),
  ).toEqual([false, true])
  expect(cluster.incidents().map(({ untilMs }) => untilMs)).toEqual([null, null])
  acknowledge(cluster)
  expect(
    cluster
      .pass(1)
      .incidents()
      .map(({ untilMs }) => untilMs === null),
  ).toEqual([false, false])
})

test.each([0, HOURS_MS])(
  'a member that was forced into a cluster of one is reported, after a gap of %i ms',
  (awayMs) => {
    const cluster = new Standbys('etcd', 0).pass(3, raft(1e6, 7))
    if (awayMs > 0) cluster.restart(awayMs)
    else cluster.pass(5, { down: everyone('refused') })
    cluster.pass(3, { ...raft(2e6, 8, ['n1']), down: { n2: 'refused', n3: 'refused' } })
    expect(cluster.evaluator.health.open()).toContainEqual(
      expect.objectContaining({ code: 'other-cluster', needsAcknowledgement: true }),
    )
    expect(cluster.incidents()).toMatchObject([
      { judgement: { lostWrites: { verdict: 'unknown' }, nextStep: { code: 'acknowledge' } } },
    ])
    acknowledge(cluster)
    expect(cluster.pass(10).incidents()).toMatchObject([{ judgement: { nextStep: { code: 'keep-down' } } }])
  },
)

describe('where a leader has failed, no loss is claimed without a proof', () => {
  const SYNCHRONOUS = { groups: { n1: { waitsFor: { count: 1, among: ['n2'] } } } }
  const elected = (): State => {
    const follower = raft(1e6, 8)?.groups?.['n3'] ?? {}
    return { down: { n1: 'refused' }, primary: 'n2', groups: { n3: follower, n2: { ...follower, role: 'leader' } } }
  }
  const back = (state: State): State => ({ down: {}, primary: 'n1', ...state })

  test.each<[string, string, State, State[], string | undefined]>([
    ['a replica is down', 'postgres', {}, [{ down: { n2: 'refused' } }], undefined],
    ['the primary is down', 'postgres', {}, [DOWN], 'unknown'],
    ['it has a synchronous standby', 'postgres', SYNCHRONOUS, [DOWN], undefined],
    ['it is back with its log', 'postgres', wal(1e6, 900), [DOWN, back(wal(2e6, 900))], undefined],
    [
      'it is back with a snapshot of unknown age',
      'redis',
      withoutBacklog(UNSAVED),
      [DOWN, back(redis('b', 0, 20_100))],
      'unknown',
    ],
    ['a quorum elects another', 'etcd', raft(1e6, 7), [DOWN, elected()], undefined],
    [
      'an election may roll writes back',
      'mongodb',
      raft(1e6, 7),
      [DOWN, elected(), { down: {}, groups: { ...elected()?.groups, n1: elected()?.groups?.['n3'] ?? {} } }],
      'unknown',
    ],
  ])('%s', (_name, engine, before, phases, verdict) => {
    const cluster = new Standbys(engine, 0).pass(3, before)
    cluster.evaluator.incidents.contexts.leadershipOf = cluster.leadership.of
    for (const phase of phases) cluster.pass(5, phase)
    cluster.pass(70)
    expect(verdictsOf(cluster)).toEqual([verdict])
    if (Object.keys(cluster.down).length === 0)
      expect([alertsOf(cluster), cluster.incidents()[0]?.untilMs]).toEqual([[], expect.any(Number)])
  })
})

test('a disabled rule proves no recovery', () => {
  const cluster = new Standbys().pass(20, { down: { n2: 'refused' } })
  const { rules } = cluster.evaluator.health
  rules.change(null, 'node-failed', { enabled: false })
  expect(cluster.pass(20).incidents().map(isNoLongerObserved)).toEqual([true])
  expect(cluster.incidents()).toMatchObject([
    { judgement: { nextStep: { code: 'check-directly' }, proofs: { toRepair: [] } } },
  ])
  rules.change(null, 'node-failed', { enabled: true })
  cluster.pass(20).pass(60, { down: {} })
  expect(cluster.incidents()).toMatchObject([{ untilMs: expect.any(Number), judgement: { nextStep: null } }])
})
