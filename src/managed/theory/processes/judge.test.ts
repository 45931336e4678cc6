/** Each checker of real runs says yes to a right record, and no to one with a single thing wrong. */
import { expect, it } from 'vitest'
import { unknown, type NodeObservation } from '#core/observation'
import { DEFAULT_THRESHOLDS, derive } from '#core/observe'
import { responding, leader, link, momentOf, NOW, peer, unreachable } from '#core/observe/cluster.fixture'
import { judgeRecord } from './judge'
import type { ProcessCheck, ProcessStep } from './plan'
import { altered, type Deed, type Look, type RealOperation, type RunRecord } from './record'
import { isIn } from './states'

const listOf = (...states: readonly string[]) => states.map((state, i) => ({ nodeId: `n${i + 1}`, state }))
const GONE = { ...link('n3', false), rttMs: unknown('not-measured') }

/** n3 is killed, and the link from n1 to n2 is slow and loses half of its messages. */
function lookWith(extras: NodeObservation['extras'], more: Partial<Look> = {}): Look {
  const moment = momentOf([
    {
      ...responding('n1', { links: [{ ...link('n2', true), rttMs: 160 }, GONE] }),
      extras: { clients: 1, 'framesReceived.n2': 9 },
    },
    {
      ...leader('n2', { links: [{ ...link('n1', true), rttMs: 160 }, GONE], peers: [peer('n1', 0), peer('n3', 7)] }),
      vitals: { 'commit-p50-ms': 2 },
      extras,
    },
    unreachable('n3', 'ended'),
  ])
  return {
    name: 'look',
    moment,
    derivation: derive(moment, NOW),
    thresholds: DEFAULT_THRESHOLDS,
    processes: listOf('running', 'running', 'killed'),
    protocol: 'raft',
    hasLoad: true,
    linkFaults: [
      { from: 'n1', to: 'n2', latencyMs: 150, loss: 0 },
      { from: 'n1', to: 'n2', latencyMs: 0, loss: 0.5 },
    ],
    alerts: ['node-failed:n3'],
    until: [{ is: 'only', keys: ['node-failed:n3'] }],
    afterMs: 200,
    ...more,
  }
}

const deed = (step: ProcessStep, afterEvent: number, more: Partial<Deed> = {}): Deed => ({
  step,
  nodeId: 'n3',
  atMs: NOW,
  afterEvent,
  refusal: null,
  ...more,
})
const event = (id: number, key: string, kind = 'fault-injected') => ({ id, key, kind, atMs: NOW, nodeId: 'n3' })
const lists = (...all: readonly string[]) =>
  all.map((states, i) => ({ atMs: NOW + i, processes: listOf(...states.split(' ')) }))
const operation = (index: number, f: string, node: string, more: Partial<RealOperation> = {}): RealOperation => ({
  index,
  process: 'Ann',
  f,
  key: 'x',
  input: f === 'write' ? 1 : null,
  output: f === 'write' ? null : 1,
  outcome: 'ok',
  invoked: 2 * index,
  completed: 2 * index + 1,
  invokedAt: 2 * index,
  completedAt: 2 * index + 1,
  line: null,
  node,
  ...more,
})

const COUNTED = { 'framesReceived.n1': 50, 'framesMissing.n1': 50 }
const LOOK = lookWith(COUNTED)
const RIGHT: RunRecord = {
  cluster: { protocol: 'raft', nodes: 3 },
  first: lookWith({}, { processes: listOf('running', 'running') }),
  last: LOOK,
  looks: [LOOK],
  deeds: [
    deed({ do: 'offer', flaw: 'port' }, 0, {
      refusal: { code: 'invalid-input', message: 'It is not valid at "port".' },
    }),
    deed({ do: 'add' }, 0),
    deed({ do: 'kill', node: 'n3' }, 2),
    deed({ do: 'partition', groups: [['n1'], ['n2', 'n3']] }, 4),
  ],
  events: [
    event(1, 'event.members-add'),
    event(2, 'event.node-answers'),
    event(3, 'event.node-kill'),
    event(4, 'event.node-down', 'node-down'),
  ],
  lists: lists(
    'stopped running starting',
    'running running running',
    'running stopped running',
    'running running killed',
  ),
  operations: [operation(0, 'write', 'n1'), operation(1, 'read', 'n2')],
}
const IN_TURN = {
  ...RIGHT,
  lists: lists(
    'stopped running running',
    'running running running',
    'running stopped running',
    'running running running',
  ),
}

const withLook = (more: Partial<Look>): RunRecord => ({ ...RIGHT, looks: [{ ...LOOK, ...more }] })
const inLook = (value: number, ...path: readonly (string | Record<string, string>)[]): RunRecord =>
  altered(RIGHT, { path: ['looks', { name: 'look' }, ...path], value })
const withRtt = (peerId: string, ms: number): RunRecord =>
  inLook(ms, 'moment', 'observations', { nodeId: 'n1' }, 'links', { peerId }, 'rttMs')
const without = (key: string): RunRecord => altered(RIGHT, { path: ['events', { key }] })
const look = 'look'

it.each<[ProcessCheck, string, RunRecord, RunRecord?]>([
  [
    { name: 'five-sets', look, slowFromMs: 100 },
    'the members show “n3 is down” in F',
    withLook({ processes: listOf('running', 'running', 'running') }),
  ],
  [{ name: 'five-sets', look, slowFromMs: 100 }, 'the supervisor lists “paxos” in P', withLook({ protocol: 'paxos' })],
  [{ name: 'validated' }, 'not refused for its port', { ...RIGHT, deeds: [deed({ do: 'offer', flaw: 'port' }, 0)] }],
  [{ name: 'life' }, 'n3 became “failed”, and no event gives a cause', without('event.node-kill')],
  [
    { name: 'life' },
    'from failed to active',
    { ...RIGHT, lists: [...RIGHT.lists, ...lists('running running running')] },
  ],
  [{ name: 'measured-as-set', look }, 'the measurement is 119 ms', withRtt('n2', 119)],
  [{ name: 'measured-as-set', look }, 'the measurement is 400 ms', withRtt('n2', 400)],
  [
    { name: 'measured-as-set', look },
    'the measurement is 17 %',
    withLook(lookWith({ ...COUNTED, 'framesMissing.n1': 10 })),
  ],
  [{ name: 'unknown-not-zero', look }, 'a round trip of 0 ms to n3', withRtt('n3', 0)],
  [{ name: 'ledger', look }, '3 came twice', withLook(lookWith({ ...COUNTED, 'framesDoubled.n1': 3 }))],
  [{ name: 'ledger', look }, 'shows no gap', withLook(lookWith({ 'framesReceived.n1': 50 }))],
  [{ name: 'ledger', look }, 'which has no fault', withLook({ linkFaults: [] })],
  [{ name: 'one-event-each' }, 'no event says that it failed', without('event.node-down')],
  [{ name: 'one-event-each' }, 'has 2 events', { ...RIGHT, events: [...RIGHT.events, event(5, 'event.node-kill')] }],
  [
    { name: 'one-event-each' },
    'before its cause',
    altered(RIGHT, { path: ['events', { key: 'event.node-kill' }, 'id'], value: 5 }),
  ],
  [{ name: 'recomputed', look }, 'availability is shown as 100 %', inLook(3, 'derivation', 'margin', 'answering')],
  [{ name: 'recomputed', look }, 'lag is shown as 0', inLook(0, 'derivation', 'lag', { nodeId: 'n3' }, 'entries')],
  [{ name: 'issues-named', withinMs: 1_000 }, 'no alert said node-failed:n3', withLook({ alerts: [] })],
  [
    { name: 'issues-named', withinMs: 1_000 },
    'quorum-lost has no fault',
    withLook({ alerts: ['node-failed:n3', 'quorum-lost'] }),
  ],
  [{ name: 'issues-named', withinMs: 1_000 }, 'took longer than 1 s', withLook({ afterMs: 1_200 })],
  [
    { name: 'no-failed-write' },
    'Ann gave up',
    { ...RIGHT, operations: [operation(0, 'write', 'n1', { outcome: 'unknown' })] },
  ],
  [
    { name: 'quorum-kept' },
    'only 1 of the members ran',
    { ...RIGHT, lists: lists('stopped stopped running', 'running running running') },
    IN_TURN,
  ],
  [{ name: 'quorum-kept' }, 'n2 was not restarted', { ...RIGHT, lists: IN_TURN.lists.slice(0, 2) }, IN_TURN],
  [
    { name: 'linearizable' },
    'Ann found no x at n2',
    { ...RIGHT, operations: RIGHT.operations.with(1, operation(1, 'read', 'n2', { output: null })) },
  ],
  [
    { name: 'partitioned' },
    'no cut lay between',
    { ...RIGHT, operations: RIGHT.operations.with(1, operation(1, 'read', 'n1')) },
  ],
])('%j says “%s”', (check, clause, wrong, right = RIGHT) => {
  expect(judgeRecord(check, right)).toMatchObject({ outcome: 'kept' })
  expect(judgeRecord(check, wrong)).toMatchObject({
    outcome: 'broken',
    clause: { en: expect.stringContaining(clause) as string },
  })
})

const NOBODY = withLook({ moment: momentOf([]), processes: [], linkFaults: [] })
const ALL_LINKED = withLook({
  moment: momentOf([responding('n1', { links: [link('n2', true)] }), leader('n2', { links: [link('n1', true)] })]),
})

it.each<[ProcessCheck, string, RunRecord]>([
  [{ name: 'unknown-not-zero', look }, 'no member answered', NOBODY],
  [{ name: 'unknown-not-zero', look }, 'no link was down', ALL_LINKED],
  [{ name: 'ledger', look }, 'no member ran', NOBODY],
  [{ name: 'quorum-kept' }, 'no member ran', { ...RIGHT, first: { ...LOOK, processes: [] } }],
])('%j does not say yes if %s', (check, _why, record) => {
  expect(judgeRecord(check, record).outcome).toBe('undecided')
})

it('gives as its reason the steps that led to the flaw, and no later one', () => {
  const muted = deed({ do: 'rules', codes: ['node-failed'], isOff: true }, 0)
  const deeds = [
    muted,
    ...RIGHT.deeds.slice(0, 3),
    deed({ do: 'look', until: [] }, 4),
    deed({ do: 'heal' }, 4, { atMs: LOOK.moment.atMs + 1 }),
  ]
  const { reason } = judgeRecord({ name: 'issues-named', withinMs: 1_000 }, { ...withLook({ alerts: [] }), deeds })
  expect(reason?.kind === 'trace' && reason.steps.map(({ text }) => text.en)).toEqual([
    'Switch off the rule node-failed.',
    'Add a member.',
    'Kill n3.',
    'The fault was in force, and no alert said node-failed:n3.',
  ])
})

it('does not take rates from before the load for those of replication', () => {
  const withRate = (rate: number): Look => {
    const moment = momentOf([
      responding('n1'),
      leader('n2', {
        links: [{ ...link('n1', true), messagesPerSecond: { 'heartbeat-request': 20, 'append-request': rate } }],
      }),
      responding('n3'),
    ])
    return { ...LOOK, moment, derivation: derive(moment, NOW) }
  }
  expect([0, 30].map((rate) => isIn({ is: 'replicating' }, withRate(rate), LOOK))).toEqual([false, true])
})
