/** What a minute of polls claims. n2 leads the stream and its consumer. */
import * as v from 'valibot'
import { expect, test } from 'vitest'
import { deriveBrokerState } from '../../polling/broker-metrics.fixture'
import { GroupCache } from '../../polling/group-cache'
import { NATS } from './description'
import { healthOf } from './health'
import { StreamProgress } from './progress'
import { jetStreamStateOf } from './raft-groups'
import { META, replica, STREAM } from './recorded.fixture'
import { healthzSchema, jszSchema, raftzSchema } from './responses'

const NAMES = ['n1', 'n2', 'n3'] as const
const KNOWN = NAMES.map((name) => ({ id: name, name, voter: true, addresses: [name] }))
const timeAt = (second: number): string => new Date(1e12 + 1_000 * second).toISOString()

/** `server` counts from 1. */
type Changes = (
  server: number,
  second: number,
) => Partial<Record<'state' | 'config' | 'consumer' | 'raft' | 'health', object>>

function stateOf(self: (typeof NAMES)[number], { state, config, consumer, raft, health }: ReturnType<Changes>) {
  const stream = {
    name: 'ORDERS',
    cluster: { ...STREAM[self], raft_group: 'S-R3F' },
    state: { messages: 100, last_seq: 100, last_ts: timeAt(-60), ...state },
    config: { retention: 'limits', ...config },
    consumer_detail: [{ name: 'billing', cluster: STREAM[self], ...consumer }],
  }
  const jsz = v.parse(jszSchema, {
    config: { max_memory: 0, max_storage: 0 },
    memory: 0,
    storage: 0,
    meta_cluster: { ...META[self], cluster_size: 3 },
    account_details: [{ name: 'APP', id: 'APP', stream_detail: [stream] }],
  })
  const node = { leader: replica('n2').peer, term: 2, pindex: 104, committed: 104, applied: 104, ...raft }
  const raftNodes = new Map(Object.entries(v.parse(raftzSchema, { APP: { 'S-R3F': node } })['APP'] ?? {}))
  const { writeErrors } = healthOf(v.parse(healthzSchema, { status: '', ...health }))
  return jetStreamStateOf(jsz, { self, known: KNOWN, isLameDuck: false, raftNodes, writeErrors }, new GroupCache())
}

function seen(changes: Changes) {
  const servers = NAMES.map((name) => [name, new StreamProgress()] as const)
  const round = (atMs: number) =>
    servers.map(([name, progress], at) => {
      const { groups, readings, reported } = stateOf(name, changes(at + 1, atMs / 1_000))
      return [name, { groups, readings, facts: progress.factsOf(reported, name, 1e12 + atMs) }] as const
    })
  return deriveBrokerState(
    NATS,
    (atMs) => Object.fromEntries(round(atMs)),
    Array.from({ length: 60 }, (_, at) => 1_000 * at),
  )
}

const busy = (server: number, second: number, missing = 0) => {
  const last = 100 + 10 * second + server
  return {
    state: { last_seq: last, messages: last - missing, last_ts: timeAt(second) },
    raft: { pindex: last + 2, committed: last, applied: last },
  }
}
const blocked = (more: object = {}, ackWaitSeconds = 30) => ({
  consumer: {
    config: { max_ack_pending: 1, ack_wait: 1e9 * ackWaitSeconds },
    delivered: { stream_seq: 1, last_active: timeAt(0) },
    num_pending: 99,
    num_ack_pending: 1,
    num_waiting: 1,
    ...more,
  },
})
const WRITE_ERROR = {
  account: 'APP',
  stream: 'ORDERS',
  error: "JetStream stream 'APP > ORDERS' is not current: stream write error: EIO",
}

test.each<[string, Changes]>([
  ['an idle stream', () => ({})],
  ['a busy stream', (server, second) => busy(server, second)],
  [
    'a work queue that drains',
    (server, second) => ({
      config: { retention: 'workqueue' },
      state: { messages: 100 - Math.floor((second + server) / 2) },
    }),
  ],
  ['a purge', (server, second) => ({ state: { messages: second > 20 + server ? 0 : 100 } })],
  [
    'a replica that copies a snapshot',
    (server, second) => (server === 1 ? { state: { last_seq: second, messages: second } } : {}),
  ],
  ['a backlog without a connected consumer', () => blocked({ num_waiting: 0 })],
  ['a paused consumer', () => blocked({ paused: true })],
  ['a long job within its ack_wait', () => blocked({}, 600)],
])('%s raises nothing', (_what, changes) => {
  expect(seen(changes)).toMatchObject({ writes: 'accepted', canLose: 1, issues: [] })
})

test.each<[string, string, number, Changes]>([
  [
    'a replica with fewer messages',
    'member-diverged',
    0,
    (server) => ({ state: { messages: server === 1 ? 60 : 100 } }),
  ],
  ['the same under load', 'member-diverged', 0, (server, second) => busy(server, second, server === 1 ? 40 : 0)],
  ['a replica that stands still', 'member-stalled', 0, (server, second) => (server === 1 ? {} : busy(server, second))],
  ['a consumer at max_ack_pending', 'delivery-stalled', 1, () => blocked()],
  [
    'a consumer beyond the end of its stream',
    'delivery-stalled',
    1,
    () => blocked({ num_pending: 0, delivered: { stream_seq: 500 } }),
  ],
])('%s raises %s, and leaves writes alone', (_what, issue, canLose, changes) => {
  expect(seen(changes)).toMatchObject({ writes: 'accepted', canLose, issues: [issue] })
})

test.each<[string, ReturnType<Changes>]>([
  ['writes-stalled', { raft: { pindex: 110 } }],
  ['nats.write-error', { health: { errors: [WRITE_ERROR] } }],
])('%s at the leader stops the stream, and not its consumer', (issue, change) => {
  expect(seen((server) => (server === 2 ? change : {}))).toMatchObject({ writes: 'partial', issues: [issue] })
})

test('a term is shown only with the leader that it belongs to', () => {
  expect(stateOf('n2', {}).groups[1]).toMatchObject({ fence: { value: 2n }, log: { committed: { value: 104n } } })
  expect(stateOf('n2', { raft: { leader: replica('n1').peer, term: 3 } }).groups[1]?.fence).toHaveProperty('unknown')
})
