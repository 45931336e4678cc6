import * as v from 'valibot'
import { expect, test } from 'vitest'
import { parseExactJson } from '#core/base'
import { unreachableObservation, type NodeObservation } from '#core/observation'
import { derive } from '#core/observe'
import { GroupCache } from '../../polling/group-cache'
import { buildObservation } from '../../polling/observation-builders'
import { jszSchema, raftzSchema } from './responses'
import { jetStreamStateOf } from './raft-groups'
import { jsz, limited, META, unnamedReplica, replica, STREAM } from './recorded.fixture'

const NAMES = ['n1', 'n2', 'n3'] as const
const about = (nodeId: string) => ({
  clusterId: 'c',
  nodeId,
  name: nodeId,
  atMs: 0,
  source: { endpoint: '', path: 'direct' as const },
})
const read = (self: string, text: string, known: readonly string[] = NAMES, kept = new GroupCache(), unasked = '') =>
  jetStreamStateOf(
    v.parse(jszSchema, parseExactJson(text)),
    {
      self,
      isLameDuck: false,
      known: known.map((name) => ({
        id: name,
        name,
        addresses: name === unasked ? [] : [`${name}:4222`],
        voter: true,
      })),
    },
    kept,
  )
const answer = (self: string, text: string, known?: readonly string[]): NodeObservation => ({
  ...about(self),
  ...buildObservation({ rttMs: 1, version: '2.9.10', groups: read(self, text, known).groups }),
})
const seen = (...observations: NodeObservation[]) =>
  derive(
    {
      clusterId: 'c',
      atMs: 0,
      observations,
      expected: observations.map(({ nodeId: id }) => ({ id, name: id, endpoint: '', voter: true })),
    },
    0,
  )
const statesIn = (...observations: NodeObservation[]) => seen(...observations).groups.map(({ state }) => state)

test('what followers claim of the other replicas is not shown', () => {
  const answers = NAMES.map((name) => answer(name, jsz(META[name], STREAM[name])))
  expect(answers[0]?.groups).toMatchObject(
    [
      ['meta', 'meta'],
      ['APP/ORDERS', 'stream'],
      ['APP/ORDERS > billing', 'consumer'],
    ].map(([groupId, kind]) => ({ groupId, kind, peers: [], fence: { unknown: 'not-reported' } })),
  )
  expect(seen(...answers)).toMatchObject({ state: 'quorate', issues: [] })
})

test('the lag is the operations that the leader counts, and numbers beyond 2^53 are exact', () => {
  const [, stream] = read(
    'n2',
    jsz(
      META.n2,
      { leader: 'n2', replicas: [replica('n3', { current: false, lag: 4 }), replica('n1')] },
      '9007199254740993',
    ),
  ).groups
  expect(stream).toMatchObject({
    log: { applied: { value: 9_007_199_254_740_993n } },
    peers: [
      { id: 'n1', flow: 'current', lag: { entries: 0n } },
      { id: 'n3', flow: 'behind', lag: { entries: 4n } },
    ],
  })
})

test('a replica that hangs is never called offline: the time since it was heard tells, once for all groups', () => {
  const { groups, readings, isAway } = read(
    'n2',
    jsz(META.n2, { leader: 'n2', replicas: [replica('n1'), replica('n3', { active: 14_000_000_000 })] }),
  )
  expect([groups[1]?.peers[1]?.flow, readings, isAway.get('n3'), isAway.get('n1')]).toEqual([
    'silent',
    [{ rule: 'nats.replica-silent', about: 'n3', value: 14_000 }],
    true,
    false,
  ])
})

test('groups are the very same objects while only times and the order of replicas change', () => {
  const kept = new GroupCache()
  const { groups } = read('n2', jsz(META.n2, STREAM.n2), NAMES, kept)
  expect(
    read(
      'n2',
      jsz(META.n2, { leader: 'n2', replicas: [replica('n3', { active: 7 }), replica('n1', { active: 9 })] }),
      NAMES,
      kept,
    ).groups,
  ).toBe(groups)
})

test('a server whose name the leader lacks is recognised by its hash', () => {
  const text = jsz(META.n2, { leader: 'n2', replicas: [replica('n1'), unnamedReplica('n3')] })
  expect(read('n2', text).groups[1]?.peers[1]).toMatchObject({
    id: 'n3',
    flow: 'offline',
    lag: { entries: { unknown: 'not-reported' } },
  })
  expect(read('n2', text, ['n1', 'n2']).groups[1]?.members).toMatchObject([
    { id: 'n1' },
    { id: 'n2' },
    { id: 'peer BXScrY9i' },
  ])
})

test('a server that comes back may leave all groups without a leader for seconds', () => {
  expect(statesIn(...NAMES.map((name) => answer(name, jsz({}, { replicas: STREAM[name].replicas }))))).toEqual([
    'no-quorum',
    'no-quorum',
    'no-quorum',
  ])
})

test('one server that was found alone is no cluster of one', () => {
  expect(statesIn(answer('n1', jsz(META.n1, STREAM.n1), ['n1']))).toEqual(['unknown', 'unknown', 'unknown'])
  expect(
    statesIn(answer('n1', jsz({}, { replicas: [unnamedReplica('n2'), unnamedReplica('n3'), replica('n1')] }), ['n1'])),
  ).toEqual(['no-quorum', 'no-quorum', 'no-quorum'])
  expect(read('n1', jsz(META.n1, STREAM.n1), ['n1']).readings).toEqual([
    { rule: 'nats.servers-unseen', about: null, value: 2 },
  ])
})

test('a removed server that joins again counts in the meta group', () => {
  const meta = {
    leader: 'n3',
    cluster_size: 4,
    replicas: [replica('n1'), replica('n2'), { ...replica('n2'), name: 'n4' }],
  }
  expect(read('n3', jsz(meta, STREAM.n3)).groups[0]?.members).toHaveLength(4)
})

test('followers that name a killed leader have none', () => {
  const states = statesIn(
    answer('n1', jsz(META.n1, STREAM.n1)),
    unreachableObservation(about('n2'), 'refused', ''),
    answer('n3', jsz(META.n3, STREAM.n3)),
  )
  expect(states).toEqual(['no-quorum', 'no-quorum', 'at-risk'])
})

test('a server that was away at the first look may hold streams that nobody lists', () => {
  const text = jsz(META.n2, { leader: 'n2', replicas: [replica('n1'), replica('n3', { offline: true })] })
  expect(read('n2', text, NAMES, undefined, 'n3').readings).toEqual([
    { rule: 'nats.streams-unseen', about: null, subject: 'n3' },
  ])
  expect(read('n2', text).readings).toEqual([])
})

test.each([
  ['follows a removed leader', 'n4', 2, 3, 'refused'],
  ['leads, and still needs the vote of a removed server', 'n3', 2, 3, 'refused'],
  ['leads a group that has shrunk', 'n3', 1, 3, 'accepted'],
  ['leads a stream that is being scaled down', 'n3', 2, 1, 'accepted'],
])('the last listed replica %s', (_story, leader, quorum, wanted, writes) => {
  const text = limited('n3', { cluster: { leader, raft_group: 'S' }, config: { num_replicas: wanted } })
  const raftz = v.parse(raftzSchema, {
    APP: { S: { leader, term: 1, pindex: 0, committed: 0, applied: 0, quorum_needed: quorum } },
  })
  const server = { self: 'n3', known: [], isLameDuck: false, raftNodes: new Map(Object.entries(raftz['APP'] ?? {})) }
  const { groups } = jetStreamStateOf(v.parse(jszSchema, parseExactJson(text)), server, new GroupCache())
  expect(seen({ ...about('n3'), ...buildObservation({ rttMs: 1, version: '2.15.3', groups }) }).writes).toBe(writes)
})

test('without a reported size, the meta group needs a majority of the known servers', () => {
  const text = '{"config":{"max_memory":1,"max_storage":1},"memory":0,"storage":0,"meta_cluster":{}}'
  expect(read('n1', text).groups[0]?.needed).toBe(2)
})
