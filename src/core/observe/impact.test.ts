import { describe, expect, test } from 'vitest'
import {
  unknown,
  type ClusterMoment,
  type GroupObservation,
  type MemberLocation,
  type NodeObservation,
} from '../observation'
import { expectedMembers, leader, momentOf, NOW, responding, unreachable } from './cluster.fixture'
import { INITIAL_DERIVATION_STATE } from './derivation-state'
import { derive } from './derive'
import { brokers } from './groups.fixture'
import { domainsOf, impactOf, type ImpactSubject } from './impact'
import { leaderless, ordered } from './kinds.fixture'
import { addressHostOf, withLocation } from './location'
import { renderMessage } from './messages'
import { DEFAULT_THRESHOLDS } from './thresholds'

type Fields = Partial<GroupObservation>
type Locations = Readonly<Record<string, MemberLocation>>

const NONE = unknown('not-reported')
const all = (...observations: NodeObservation[]): ClusterMoment =>
  momentOf(observations, expectedMembers(observations.map(({ nodeId }) => nodeId)))
const having = (said: NodeObservation, fields: Fields): NodeObservation => ({
  ...said,
  groups: said.groups.map((group) => ({ ...group, ...fields })),
})
const raft = (voters = ['n1', 'n2', 'n3'], learners: string[] = []): NodeObservation[] =>
  [...voters, ...learners].map((id, at) =>
    (at === 0 ? leader : responding)(id, { voters, learners, leader: voters[0] ?? null }),
  )
/** The first is the primary, and reports `own`. */
const standbys = (ids: string[], own: Fields = {}, shared: Fields = {}): NodeObservation[] =>
  ids.map((id, at) =>
    having(responding(id, { rule: 'primary', role: at === 0 ? 'primary' : 'standby', leader: ids[0] ?? null }), {
      members: NONE,
      ...shared,
      ...(at === 0 && own),
    }),
  )
const sentinels = (needed: number): NodeObservation[] =>
  ['w1', 'w2', 'w3'].map((id, _at, voters) =>
    having(responding(id, { groupId: 'sentinels', role: 'watcher', leader: 'p', voters }), {
      kind: 'watchers',
      needed,
    }),
  )
const galera = (weights: number[], arbiters = 0): NodeObservation[] =>
  weights.map((own, at) => {
    const [size, total] = [weights.length + arbiters, weights.reduce((sum, each) => sum + each, arbiters)]
    return having(responding(`n${at + 1}`, { rule: 'last-view', role: 'primary', leader: null }), {
      members: NONE,
      view: { size, arbiters, ...(total !== size && { weight: { own, total } }) },
    })
  })

/** By default each member is on the host of its address, which has its name. */
const placed = (moment: ClusterMoment, locations: Locations = {}): ClusterMoment => ({
  ...moment,
  expected: moment.expected.map((each) => withLocation(each, locations[each.id])),
})
const subjectOf = (moment: ClusterMoment, clusterId = 'c1'): ImpactSubject => ({
  moment: { ...moment, clusterId },
  thresholds: DEFAULT_THRESHOLDS,
  prior: INITIAL_DERIVATION_STATE,
  derivation: derive(moment, NOW),
  isPaused: false,
})
const impact = (moment: ClusterMoment, names: string, locations?: Locations) =>
  impactOf([subjectOf(placed(moment, locations))], names.split(' '))[0]

const QUORUM = all(...raft())
const DEGRADED = all(...raft().slice(0, 2), unreachable('n3', 'refused'))
const MANUAL = all(...standbys(['p', 'a', 'b'], {}, { failover: 'manual' }))
const SYNCHRONOUS = all(...standbys(['p', 'a', 'b', 'c'], { waitsFor: { count: 1, among: ['a', 'b'] } }))
const sentinel = (needed: number, own: Fields = {}) =>
  all(...standbys(['p', 'a', 'b'], own, { kind: 'data' }), ...sentinels(needed))
const SHARDS = all(
  ...[1, 2, 3].flatMap((at) => standbys([`p${at}`, `r${at}`], {}, { kind: 'shard', groupId: `s${at}` })),
)
const ineligible = (reason: 'priority' | 'delayed') =>
  all(...standbys(['p', 'a'], { ineligible: [{ memberId: 'a', reason, setting: '' }] }))

test.each([
  ['a follower', QUORUM, 'n2', 'keeps-quorum'],
  ['the leader', QUORUM, 'n1', 'leader-change'],
  ['two together', QUORUM, 'n2 n3', 'stops-writes'],
  ['another host', QUORUM, 'x', 'unaffected'],
  ['a failed member', DEGRADED, 'n3', 'keeps-quorum'],
  ['a second member', DEGRADED, 'n2', 'stops-writes'],
  ['one beside an unobserved one', all(...raft().slice(0, 2), unreachable('n3', 'auth-failed')), 'n2', 'unknown'],
  ['one of a silent cluster', all(...['n1', 'n2', 'n3'].map((id) => unreachable(id, 'auth-failed'))), 'n2', 'unknown'],
  ['a voter and learners', all(...raft(undefined, ['l1', 'l2'])), 'n2 l1 l2', 'keeps-quorum'],
  ['voters, but no learner', all(...raft(undefined, ['l1', 'l2'])), 'n2 n3', 'stops-writes'],
  ['all asynchronous standbys', MANUAL, 'a b', 'keeps-quorum'],
  ['a primary without a failover manager', MANUAL, 'p', 'needs-promotion'],
  ['a primary and its standbys', MANUAL, 'p a b', 'stops-writes'],
  ['one synchronous standby of two', SYNCHRONOUS, 'a c', 'keeps-quorum'],
  ['both synchronous standbys', SYNCHRONOUS, 'a b', 'stops-writes'],
  ['the standbys that a successor would wait for', SYNCHRONOUS, 'p b c', 'stops-writes'],
  [
    'an unnamed synchronous standby',
    all(...standbys(['p', 'a', 'b'], { waitsFor: { count: 1, among: ['?'] } })),
    'a',
    'unknown',
  ],
  ['more than a quorum commit covers', all(...standbys(['p', 'a', 'b'], { canLoseMax: 1 })), 'p a', 'needs-promotion'],
  ['a primary whose standby has no priority', ineligible('priority'), 'p', 'needs-promotion'],
  ['a primary whose standby is delayed', ineligible('delayed'), 'p', 'stops-writes'],
  ['a primary and one sentinel', sentinel(2), 'p w1', 'leader-change'],
  ['a primary and most sentinels', sentinel(2), 'p w1 w2', 'needs-promotion'],
  ['a primary and a sentinel of a quorum of all', sentinel(3), 'p w1', 'needs-promotion'],
  ['all sentinels', sentinel(2), 'w1 w2 w3', 'keeps-quorum'],
  ['the primary of one shard', SHARDS, 'p1 r2', 'leader-change'],
  ['most primaries, although each has a replica', SHARDS, 'p1 p2', 'stops-writes'],
  ['a whole shard', SHARDS, 'p1 r1', 'stops-writes'],
  ['one of a view', all(...galera([1, 1, 1])), 'n1', 'keeps-quorum'],
  ['half of a view', all(...galera([1, 1, 1, 1])), 'n1 n2', 'stops-writes'],
  ['one beside an arbiter', all(...galera([1, 1], 1)), 'n1', 'keeps-quorum'],
  ['two light members', all(...galera([3, 1, 1])), 'n2 n3', 'keeps-quorum'],
  ['the heavy member', all(...galera([3, 1, 1])), 'n1', 'stops-writes'],
  ['the head of a chain', ordered(), 'n1', 'leader-change'],
  ['the votes of a chain', ordered(), 'n2 n3', 'stops-writes'],
  ['most of a chain with witnesses', ordered({ witnesses: ['w1', 'w2'] }), 'n2 n3', 'keeps-quorum'],
  ['one leaderless replica', leaderless(2, 2), 'n1', 'keeps-quorum'],
  ['a write quorum', leaderless(2, 2), 'n1 n2', 'stops-writes'],
])('losing %s', (_what, moment, names, outcome) => {
  expect(impact(moment, names)?.outcome).toBe(outcome)
})

test('a leader change names a successor that is not lost', () => {
  expect(impact(all(...raft(['n1', 'n2', 'n3', 'n4', 'n5'])), 'n1 n2')?.leaderChanges).toMatchObject([
    { group: null, from: 'n1', to: 'n3' },
  ])
})

test('thousands of groups are counted', () => {
  const found = impact(all(...brokers(3_000)), 'mq1')
  expect(found).toMatchObject({ outcome: 'leader-change', groups: { count: 1_000, total: 3_000 } })
  expect(found?.leaderChanges).toHaveLength(10)
})

describe('a dependency', () => {
  const dependency = { clusterId: 'dcs', name: 'dcs', writes: 'accepted', canLose: 1 } as const
  test.each([
    [{}, 'n2', 'keeps-quorum'],
    [{}, 'n2 n3', 'stops-writes'],
    [{ hasFailsafe: true }, 'n2 n3', 'keeps-quorum'],
    [{ hasFailsafe: true }, 'n2 n3 a', 'stops-writes'],
    [{ failover: 'paused' }, 'n2 n3 a', 'keeps-quorum'],
    [{}, 'n1 p', 'leader-change'],
  ] as const)('of a primary with %j, losing %s', (own, names, outcome) => {
    const dependent = all(...standbys(['p', 'a'], own).map((each) => ({ ...each, dependency })))
    const found = impactOf([subjectOf(placed(dependent)), subjectOf(placed(QUORUM), 'dcs')], names.split(' '))
    expect(found.find(({ clusterId }) => clusterId === 'c1')?.outcome).toBe(outcome)
  })
})

describe('placement', () => {
  test('an unplaced member is named, and makes the outcome unknown if it decides', () => {
    expect(impact(QUORUM, 'A', { n2: { zone: 'a' }, n1: { zone: 'b' } })).toMatchObject({
      outcome: 'unknown',
      matched: ['A'],
      lost: ['n2'],
      unplaced: ['n3'],
    })
    expect(impact(QUORUM, 'a', { n2: { zone: 'a' }, n1: { zone: 'a' } })?.outcome).toBe('stops-writes')
  })

  test('what one cluster knows of an address holds for the others', () => {
    const known = placed(QUORUM, { n1: { host: 'db1', zone: 'a' }, n2: { host: 'db2', zone: 'a' }, n3: { zone: 'b' } })
    const subjects = [subjectOf(known), subjectOf(placed(QUORUM), 'c2')]
    const lostWith = (name: string) => impactOf(subjects, [name]).map(({ lost }) => lost.join())
    expect(['a', 'db1', 'n1'].map(lostWith)).toEqual([
      ['n1,n2', 'n1,n2'],
      ['n1', 'n1'],
      ['n1', 'n1'],
    ])
    expect(
      domainsOf(subjects).flatMap(({ clusterId, name, outcome }) => (clusterId === 'c2' ? [`${name} ${outcome}`] : [])),
    ).toEqual(['a stops-writes', 'b keeps-quorum', 'db1 leader-change', 'db2 keeps-quorum', 'n3 keeps-quorum'])
  })

  test('loopback names no host, except behind SSH', () => {
    const hosts = ['127.0.0.2:1', '[::1]:1', 'LocalHost:1', '0.0.0.0:1', '', 'DB1:1', '[fd00::1]:1', '127.example:1']
    expect(hosts.flatMap((each) => addressHostOf(each) ?? [])).toEqual(['db1', 'fd00::1', '127.example'])
    const member = { id: 'a', name: 'a', endpoint: '127.0.0.1:1', voter: true }
    expect([withLocation(member, {}).host, withLocation(member, {}, 'ops@db1').host]).toEqual([undefined, 'db1'])
  })
})

describe('the summary', () => {
  const at = (level: keyof MemberLocation, ...domains: string[]): Locations =>
    Object.fromEntries(domains.flatMap((ids, i) => ids.split(' ').map((id) => [id, { [level]: 'xyz'[i] }])))
  test.each([
    [QUORUM, at('zone', 'n1 n2', 'n3'), 'agree. Can lose 1 member, but losing zone x stops writes.'],
    [QUORUM, at('region', 'n1 n2', 'n3'), 'losing region x stops writes.'],
    [
      all(...raft(['n1', 'n2', 'n3', 'n4'])),
      at('rack', 'n1 n2', 'n3 n4'),
      'losing any of the racks x, y stops writes.',
    ],
    [sentinel(2), at('host', 'p w1 w2'), 'losing host x stops writes.'],
    [SHARDS, at('host', 'p1 r1'), 'Losing host x stops some writes.'],
    [SHARDS, at('host', 'p1 p2'), 'Losing host x stops writes.'],
  ])('names the weakest domain %#', (moment, locations, text) => {
    expect(renderMessage(derive(placed(moment, locations), NOW).sentence)).toContain(text)
  })

  test.each([
    ['one region', QUORUM, at('region', 'n1 n2 n3')],
    ['unplaced members', QUORUM, at('zone', 'n1')],
    ['a failover that is manual anyway', MANUAL, at('zone', 'p a', 'b')],
  ])('says nothing of %s', (_what, moment, locations) => {
    expect(derive(placed(moment, locations), NOW).sentence).toEqual(derive(moment, NOW).sentence)
  })

  test.each([
    [at('zone', 'n1 n2', 'n3'), ['x', 'x', 'y']],
    [{ n1: { host: 'h', zone: 'z' }, n2: { host: 'h', zone: 'z' }, n3: { zone: 'z' } }, ['h', 'h', 'n3']],
    [{}, [undefined, undefined, undefined]],
  ])('the topology draws the level that separates members %#', (locations, domains) => {
    expect(derive(placed(QUORUM, locations), NOW).topology.nodes.map(({ domain }) => domain)).toEqual(domains)
  })
})
