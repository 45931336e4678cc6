/** What belongs to one incident, what recurs, and what was planned. */
import { describe, expect, test } from 'vitest'
import { NOW } from '#core/observe/cluster.fixture'
import { bytes, everyone, Standbys } from './standbys'

const WELL = { down: {}, says: {}, groups: {} }
const failOver = (cluster: Standbys): Standbys =>
  cluster
    .pass(5, { down: { ...cluster.down, n1: 'refused' }, primary: null })
    .pass(5, { primary: 'n3', timeline: 2n, groups: { n3: { forkedAt: bytes(1_000) } } })
const causes = (cluster: Standbys): string[] => cluster.incidents().map(({ cause }) => cause)
const firing = ({ evaluator }: Standbys): string[] =>
  evaluator.health.open().flatMap(({ phase, code }) => (phase === 'firing' ? code : []))

function diagnose(cluster: Standbys, nodeId: string, kind: string): Standbys {
  const sentence = { key: `diagnosis.${kind}`, parameters: {} }
  const link = { kind, isCause: true, atMs: Date.now(), clusterId: 'c1', nodeIds: [nodeId], sentence, lineIds: [] }
  cluster.evaluator.incidents.setDiagnosis(cluster.incidents().at(-1)?.id ?? '', {
    chain: [link],
    unread: [],
    savedLines: 0,
  })
  return cluster.pass(1)
}

describe('a warning before a failover', () => {
  function filling(diskShare: number): Standbys {
    const cluster = new Standbys('postgres')
    cluster.hosts = [
      { name: 'db1', nodeIds: ['n1'], isReachable: true, diskShare, memoryShare: 0, cpuShare: 0, clock: null },
    ]
    return cluster.pass(20)
  }

  test('that comes true is one incident with all that follows, under either id', () => {
    const cluster = filling(1)
    const [warning] = cluster.incidents()
    failOver(cluster).pass(30, { down: {}, says: { n1: { readings: [{ rule: 'postgres.cannot-follow' }] } } })
    cluster.restart(1_000)
    expect(cluster.pass(10).incidents()).toMatchObject([{ alertIds: expect.arrayContaining([...warning.alertIds]) }])
    expect(cluster.evaluator.incidents.find(warning.id)).toMatchObject({ value: { id: cluster.incidents()[0]?.id } })
  })

  test.each([
    ['killed', ['host-disk', 'refused']],
    ['disk-full', ['refused']],
  ])('is merged only by evidence: %s', (kind, expected) => {
    expect(causes(diagnose(failOver(filling(0.92)), 'n1', kind))).toEqual(expected)
  })

  test('about a certificate neither swallows nor heads it', () => {
    const says = everyone({ vitals: { 'certificate-ends-at': NOW + 1e7 } })
    expect(causes(failOver(new Standbys().pass(2, { says })))).toEqual(['certificate-expiry', 'refused'])
  })

  test('is what changed first only on a member that failed', () => {
    const changes = ['n1', 'n2'].map((id) => {
      const flush = (ms: number) => ({ vitals: { 'flush-p50-ms': ms } })
      const cluster = failOver(new Standbys().pass(30, { says: { ...everyone(flush(1)), [id]: flush(40) } }))
      return cluster.incidents().flatMap(({ changedFirst = [] }) => changedFirst.map(({ nodeId }) => nodeId))
    })
    expect(changes.map((ids) => [...new Set(ids)])).toEqual([['n1'], []])
  })
})

test.each([
  ['killed', 1],
  ['out-of-memory', 2],
])('after a killed member, another that fails as %s makes %i incidents', (kind, count) => {
  const cluster = diagnose(new Standbys().pass(20, { down: { n2: 'refused' } }), 'n2', 'killed')
  const incidents = diagnose(failOver(cluster), 'n1', kind).pass(5).incidents()
  expect(incidents).toHaveLength(count)
  expect(incidents.at(-1)?.lostWrites).toHaveLength(1)
})

test('a certificate that expires, and the connections that then fail, are one incident', () => {
  const vitals = { 'certificate-ends-at': NOW + 10_000 }
  const cluster = new Standbys().pass(10, { says: { n1: { vitals } } })
  const progress = { findings: [{ kind: 'connect', sinceMs: Date.now(), stops: 'some' }] } as const
  expect(causes(cluster.pass(10, { says: { n1: { vitals, progress } } }))).toEqual(['connections-rejected'])
})

test('a member that has been down for long takes no failover with it', () => {
  expect(failOver(new Standbys().pass(910, { down: { n2: 'refused' } })).incidents()).toMatchObject([
    { nodeIds: ['n2'], cost: { leaderlessMs: 0 } },
    { nodeIds: ['n1'] },
  ])
})

test('a partition that members report one by one, and the queue that it takes down, are one incident', () => {
  const partition = { readings: [{ rule: 'rabbitmq.partition' }] } as const
  const cluster = new Standbys('rabbitmq')
    .pass(20, { says: { n2: { readings: [{ rule: 'rabbitmq.queue-down', about: null }] } } })
    .pass(6, { says: { n1: partition } })
  expect(cluster.pass(20, { says: { n1: partition, n3: partition } }).incidents()).toHaveLength(1)
})

test('a warning that fires after the end of its failure reopens that incident', () => {
  const cluster = new Standbys('postgres').pass(5, { down: { n2: 'refused' } })
  cluster.pass(70, { down: {}, says: { n1: { readings: [{ rule: 'postgres.archiver' }] } } })
  expect(cluster.incidents()).toMatchObject([{ cause: 'refused', untilMs: null, counts: { alert: 2 } }])
})

test('a primary that is seen before its timeline is one change', () => {
  const cluster = new Standbys().pass(5, { down: { n1: 'refused' }, primary: null }).pass(2, { primary: 'n3' })
  expect(cluster.pass(5, { timeline: 2n }).incidents()).toMatchObject([{ counts: { election: 1 } }])
})

test.each<[string, Parameters<Standbys['pass']>[1]]>([
  ['crash', { down: { n1: 'refused' }, primary: null }],
  ['hang', { down: { n2: 'timeout' } }],
  ['stall', { says: { n1: { readings: [{ rule: 'postgres.commits-blocked' }] } } }],
])('a short %s that keeps returning is one incident, and alerts', (_name, fault) => {
  const cluster = new Standbys('postgres')
  const strike = () => cluster.pass(1, fault).pass(40, { ...WELL, primary: 'n1' })
  strike()
  expect(firing(strike())).toEqual([])
  expect(firing(strike())).toContain('repeated-failure')
  expect(cluster.cards()).toEqual([expect.stringMatching(/^open: .* 3 times/)])
  expect(strike().cards()).toEqual([expect.stringMatching(/^open: .* 4 times/)])
  expect([firing(cluster.pass(130)), cluster.cards()]).toEqual([[], [expect.stringMatching(/^over/)]])
})

test('a member that crashes again as soon as it is up alerts', () => {
  const cluster = new Standbys()
  for (let i = 0; i < 30; i++) cluster.pass(1, { down: { n2: 'refused' } }).pass(0.5, WELL)
  expect(firing(cluster)).toContain('repeated-failure')
})

test('a limit whose sign flickers is one occurrence', () => {
  const full = { says: { n1: { readings: [{ rule: 'postgres.connections-exhausted' }] } } } as const
  const cluster = new Standbys('postgres').pass(10, full).pass(1, WELL).pass(10, full)
  expect(cluster.incidents()).toMatchObject([{ judgement: { occurrences: 1 } }])
})

test('a reopened incident pages once', () => {
  const crash = { down: { n2: 'refused' } } as const
  const incidents = new Standbys().pass(10, crash).pass(40, WELL).pass(40, crash).incidents()
  expect(incidents.map(({ escalationIds }) => escalationIds)).toEqual([undefined])
})

test('a reopened incident gets the outage that a single poll shows', () => {
  const cluster = new Standbys()
  const crash = () => cluster.pass(0.5, { down: { n1: 'refused' }, primary: null }).pass(20, { ...WELL, primary: 'n1' })
  crash()
  expect(crash().incidents()).toMatchObject([{ cost: { leaderlessMs: 1_000 }, counts: { member: 4 } }])
})

describe('a member that Quorate has stopped', () => {
  const n2 = { plannedStop: { by: 'kim', sinceMs: NOW } }
  const stopped = (): Standbys =>
    new Standbys('postgres').pass(20, {
      down: { n2: 'refused' },
      says: { n2, n1: { readings: [{ rule: 'postgres.slot-inactive', subject: 'n2' }] } },
    })

  test('raises nothing, and counts as lost', () => {
    const cluster = stopped()
    expect([cluster.evaluator.health.open(), cluster.cards(), cluster.notified]).toEqual([[], [], []])
    expect(cluster.live.lastPublished('c1')?.margin.canLose).toBe(1)
  })

  test.each<[string, Parameters<Standbys['pass']>[1]]>([
    ['node-failed', { down: { n2: 'refused', n3: 'refused' } }],
    ['node-failed', { says: {} }],
    ['quorum-lost', { groups: { n1: { waitsFor: { count: 2, among: ['n3'] } } } }],
    ['postgres.slot-at-risk', { says: { n2, n1: { readings: [{ rule: 'postgres.slot-at-risk', subject: 'n2' }] } } }],
  ])('hides no %s beyond the plan', (code, change) => {
    const cluster = stopped().pass(10, change)
    expect([firing(cluster), cluster.incidents().length]).toEqual([[code], 1])
  })
})

test('a standby that does not replicate heads the incident, rather than its idle slot', () => {
  const cluster = new Standbys('postgres').pass(30, {
    groups: { n2: { leaderId: null } },
    says: { n1: { readings: [{ rule: 'postgres.slot-inactive', subject: 'n2' }] } },
  })
  expect(causes(cluster)).toEqual(['standby-astray'])
})

test.each([{}, { refusesBy: 'min-replicas-to-write' }])(
  'a primary that lacks replicas has lost no quorum: %j',
  (how) => {
    const cluster = new Standbys('redis').pass(20, {
      groups: { n1: { waitsFor: { count: 2, among: ['n2'], ...how } } },
    })
    const titles = () => cluster.incidents().map(({ judgement }) => judgement.title.parameters['second'])
    expect(firing(cluster)).toEqual(['quorum-lost'])
    expect(titles()).toEqual(['Too few replicas in sync'])
    cluster.pass(20, WELL)
    expect(titles()).toEqual(['Too few replicas in sync'])
  },
)
