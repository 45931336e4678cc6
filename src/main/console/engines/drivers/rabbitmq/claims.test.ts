/** What a single look claims, from the pages of the three nodes. */
import * as v from 'valibot'
import { expect, test } from 'vitest'
import { deriveBrokerState } from '../../polling/broker-metrics.fixture'
import { queueKey, buildQueueList, SCHEMAS } from './responses'
import { RABBITMQ } from './description'
import { parseGauges } from './gauges'
import { nodeReadings } from './nodes'
import { QueueGroups, type QueueInputs } from './queue-groups'
import { classic, currentGauges, node, RB1, RB2, RB3, replicated } from './recorded.fixture'

const NAMES = [RB1, RB2, RB3]
const ORDERS = replicated('orders')
const LONELY = replicated('lonely', { members: [RB1], online: [RB1] })
const saying = (text: string): unknown => expect.stringContaining(text)

interface Changes extends Partial<Pick<QueueInputs, 'checks'>> {
  readonly down?: string
  readonly drained?: string
  readonly statistics?: readonly object[]
  readonly gauges?: (self: string) => string
  /** When the same pages are read. */
  readonly times?: readonly number[]
}

function seen(
  list: readonly object[],
  { down, drained, statistics = [], gauges = currentGauges, times = [0], checks }: Changes = {},
) {
  const nodes = v.parse(
    SCHEMAS.nodes,
    NAMES.map((name) => ({ ...node(name, name !== down), being_drained: name === drained })),
  )
  const kept = new Map(NAMES.map((name) => [name, new QueueGroups()]))
  const read = (self: string, nowMs: number) => {
    const {
      groups = [],
      readings = [],
      facts = new Map(),
    } = kept
      .get(self)
      ?.update({
        self,
        nowMs,
        isListOld: false,
        nodes,
        checks,
        khepri: NAMES,
        nodeCount: NAMES.length,
        list: {
          value: buildQueueList(v.parse(SCHEMAS.queues, JSON.parse(JSON.stringify(list)))),
          requestedAtMs: nowMs,
        },
        gauges: { value: parseGauges(gauges(self)), requestedAtMs: nowMs },
        statistics: new Map(v.parse(SCHEMAS.statistics, statistics).map((each) => [queueKey(each), each])),
      }) ?? {}
    return { groups, facts: { groups: facts }, readings: [...readings, ...nodeReadings(self, nodes, { alarms: [] })] }
  }
  return deriveBrokerState(
    RABBITMQ,
    (nowMs) => Object.fromEntries(NAMES.map((name) => [name, name === down ? null : read(name, nowMs)])),
    times,
  )
}

test('4.2 has terms and indexes under other names, labels and numbers, and Khepri is the meta group', () => {
  const page = parseGauges(currentGauges(RB1, '1.0e3', '1001.0'))
  expect(page.byLabels.get('vhost="/",queue="orders"')).toEqual({
    term: 1n,
    committed: 1_000n,
    applied: 1_000n,
    written: 1_001n,
    ready: 2n,
    messages: 2n,
  })
  expect(seen([ORDERS])).toMatchObject({
    writes: 'accepted',
    need: 'well',
    canLose: 1,
    issues: [],
    groups: [
      { groupId: 'orders', fence: { value: { value: 1n } } },
      { groupId: 'Khepri', kind: 'meta', state: 'quorate', fence: { value: { value: 2n } } },
    ],
  })
})

test('classic queues are healthy and counted, and those that come and go are no groups', () => {
  const passing = [{ exclusive: true }, { auto_delete: true }, { durable: false }].map((more, at) =>
    classic(`reply${at}`, more),
  )
  const claims = seen([ORDERS, classic('plain'), replicated('events', { type: 'stream' }), ...passing])
  expect(claims).toMatchObject({
    writes: 'accepted',
    state: 'quorate',
    need: 'well',
    canLose: 0,
    issues: [],
    sentence: saying('only one node: 1.'),
  })
  expect(claims.groups.map(({ groupId, kind }) => `${kind} ${groupId}`).sort()).toEqual([
    'meta Khepri',
    'queue orders',
    'queue plain',
    'stream events',
  ])
})

test.each<[string, object, Changes]>([
  ['whose node is down', { state: 'down' }, { down: RB3 }],
  ['whose virtual host has stopped', { state: 'stopped' }, {}],
])('a classic queue %s is named', (_what, more, changes) => {
  expect(seen([classic('other'), classic('plain', { node: RB3, ...more })], changes)).toMatchObject({
    writes: 'partial',
    sentence: saying('is not accepting writes (plain)'),
    issues: expect.arrayContaining(['rabbitmq.queue-down']) as unknown,
  })
})

test.each([
  ['is cut off', false, 'rabbitmq.queues-unreachable'],
  ['stays partitioned', true, 'rabbitmq.partition'],
])('a node that %s fails its own clients, and makes no queue down', (_what, isHealed, code) => {
  const read = (self: string) => {
    const others = self === RB3 ? [RB1, RB2] : [RB3]
    const nodes = v.parse(
      SCHEMAS.nodes,
      NAMES.map((name) => ({
        ...node(name, !others.includes(name)),
        partitions: isHealed && name === self ? others : [],
      })),
    )
    const value = buildQueueList(
      v.parse(SCHEMAS.queues, [classic('plain', { node: RB1, ...(self === RB3 && { state: 'down' }) })]),
    )
    const { groups, readings } = new QueueGroups().update({
      self,
      nowMs: 0,
      isListOld: false,
      nodes,
      gauges: null,
      list: { value, requestedAtMs: 0 },
    })
    return { groups, readings: [...readings, ...nodeReadings(self, nodes, { alarms: [] })] }
  }
  expect(
    deriveBrokerState(RABBITMQ, () => Object.fromEntries(NAMES.map((name) => [name, read(name)])), [0]),
  ).toMatchObject({ writes: 'partial', sentence: saying(`lients of ${RB3}`), issues: ['members-disagree', code] })
})

test('a quorum queue with one member is an issue, and counts among those that cannot lose another', () => {
  expect(seen([ORDERS, LONELY])).toMatchObject({ writes: 'accepted', canLose: 0, issues: ['rabbitmq.single-member'] })
  expect(seen([{ ...ORDERS, online: [RB1, RB2] }, LONELY], { down: RB3 }).sentence).toContain(
    '2 of 2 queues cannot lose',
  )
})

test('before 3.13 the members of a stream come from the statistics', () => {
  const statistics = [{ name: 'events', vhost: '/', members: NAMES, online: NAMES }]
  expect(seen([classic('events', { type: 'stream', state: 'live' })], { statistics })).toMatchObject({
    state: 'quorate',
    canLose: 1,
    issues: [],
  })
})

test.each([
  [[RB2], 1, []],
  [[], 0, ['cannot-take-over']],
])('a mirrored queue whose synchronised mirrors are %j can lose %i', (synchronised, canLose, issues) => {
  expect(seen([classic('mirrored', { slave_nodes: [RB2], synchronised_slave_nodes: synchronised })])).toMatchObject({
    writes: 'accepted',
    canLose,
    issues,
  })
})

const rejecting = (limit: object) => ({ arguments: { 'x-overflow': 'reject-publish', ...limit } })

test.each<[string, object, string]>([
  ['a quorum queue at its limit', replicated('orders', rejecting({ 'x-max-length': 2 })), 'accepted'],
  ['a quorum queue above it', replicated('orders', rejecting({ 'x-max-length': 1 })), 'refused'],
  [
    'one whose policy drops the head',
    replicated('orders', {
      ...rejecting({ 'x-max-length': 1 }),
      effective_policy_definition: { overflow: 'drop-head' },
    }),
    'accepted',
  ],
  ['a classic queue at its limit', classic('orders', rejecting({ 'x-max-length': 2 })), 'refused'],
  ['one that drops the head', classic('orders', { arguments: { 'x-max-length': 2 } }), 'accepted'],
  ['one with room for another 100 bytes', classic('orders', rejecting({ 'x-max-length-bytes': 300 })), 'accepted'],
  ['one without that room', classic('orders', rejecting({ 'x-max-length-bytes': 299 })), 'refused'],
  [
    'one whose policy only the statistics have',
    classic('orders', { policy: 'short', effective_policy_definition: undefined }),
    'refused',
  ],
])('with two messages, %s', (_what, queue, writes) => {
  const statistics = [
    {
      name: 'orders',
      vhost: '/',
      message_bytes_ready: 200,
      effective_policy_definition: { 'max-length': 2, overflow: 'reject-publish-dlx' },
    },
  ]
  expect(seen([queue], { statistics })).toMatchObject({
    writes,
    issues: writes === 'refused' ? ['rabbitmq.queue-full'] : [],
  })
})

const stopped = (...names: readonly string[]): Changes => ({
  checks: new Map([[queueKey(ORDERS), { onlineCount: 3, stopped: names }]]),
})

test('members that are stopped on running nodes do not count', () => {
  expect(seen([ORDERS], stopped(RB3))).toMatchObject({
    writes: 'accepted',
    canLose: 0,
    issues: ['rabbitmq.member-stopped'],
  })
  expect(seen([ORDERS], stopped(RB2, RB3))).toMatchObject({ writes: 'refused', issues: ['rabbitmq.majority-stopped'] })
  expect(seen([{ ...ORDERS, online: [RB1] }]), 'before 3.13').toMatchObject({
    writes: 'refused',
    issues: ['rabbitmq.majority-stopped'],
  })
  const gauges = (self: string): string => currentGauges(self).replace('"leader"', '"undefined"')
  expect(seen([{ ...LONELY, name: 'orders' }], { gauges }), 'the only member').toMatchObject({ writes: 'refused' })
})

test('a drained node is named, and does not count', () => {
  expect(seen([ORDERS], { drained: RB3 })).toMatchObject({
    writes: 'accepted',
    canLose: 0,
    sentence: saying(`${RB3} is in maintenance mode`),
  })
})

test('a follower that stands still behind its leader stops counting, unlike those of an idle queue', () => {
  const times = Array.from({ length: 10 }, (_, at) => 5_000 * at)
  const gauges = (self: string): string =>
    self === RB3 ? currentGauges(self, '9.0', '9.0') : currentGauges(self, '11.0', '11.0')
  expect(seen([ORDERS], { gauges, times })).toMatchObject({
    writes: 'accepted',
    canLose: 0,
    issues: ['member-stalled'],
  })
  expect(seen([ORDERS], { times })).toMatchObject({ canLose: 1, issues: [] })
})

test.each([
  ['12.0', 'unknown'],
  ['11.0', 'accepted'],
  ['5000.0', 'accepted'],
])('after a commit of 5 s at index 11, with a log up to %s, writes are %s', (last, writes) => {
  const latency = 'rabbitmq_detailed_raft_commit_latency_seconds{queue="orders",vhost="/"} 5.1'
  expect(seen([ORDERS], { gauges: (self) => `${currentGauges(self, '11.0', last)}\n${latency}` }).writes).toBe(writes)
})

test('a leader that has not committed its last entry for 10 s takes no writes', () => {
  const gauges = (self: string): string => currentGauges(self, '11.0', self === RB1 ? '12.0' : '11.0')
  expect(
    [
      [0, 5_000],
      [0, 5_000, 10_000],
    ].map((times) => seen([ORDERS], { gauges, times }).writes),
  ).toEqual(['accepted', 'refused'])
})
