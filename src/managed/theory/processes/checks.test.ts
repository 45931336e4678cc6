/** Each check of real processes must pass on a correct record, and fail on one with a single defect. */
import { expect, it } from 'vitest'
import { unknown, type NodeObservation } from '#core/observation'
import { DEFAULT_THRESHOLDS, derive } from '#core/observe'
import { responding, leader, link, momentOf, NOW, peer, unreachable } from '#core/observe/cluster.fixture'
import { checkRecord } from './checks'
import type { ProcessCheck, ProcessStep } from './plan'
import { altered, type ExecutedStep, type Checkpoint, type RealOperation, type RunRecord } from './record'
import { conditionHolds } from './conditions'

const listOf = (...states: readonly string[]) => states.map((state, i) => ({ nodeId: `n${i + 1}`, state }))
const DEAD_LINK = { ...link('n3', false), rttMs: unknown('not-measured') }

/** n3 is killed, and the link from n1 to n2 is slow and loses half of its messages. */
function checkpointWith(extras: NodeObservation['extras'], more: Partial<Checkpoint> = {}): Checkpoint {
  const moment = momentOf([
    {
      ...responding('n1', { links: [{ ...link('n2', true), rttMs: 160 }, DEAD_LINK] }),
      extras: { clients: 1, 'framesReceived.n2': 9 },
    },
    {
      ...leader('n2', {
        links: [{ ...link('n1', true), rttMs: 160 }, DEAD_LINK],
        peers: [peer('n1', 0), peer('n3', 7)],
      }),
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

const executed = (step: ProcessStep, afterEvent: number, more: Partial<ExecutedStep> = {}): ExecutedStep => ({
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
const CHECKPOINT = checkpointWith(COUNTED)
/** A record that passes the checks. */
const CORRECT: RunRecord = {
  cluster: { protocol: 'raft', nodes: 3 },
  first: checkpointWith({}, { processes: listOf('running', 'running') }),
  last: CHECKPOINT,
  looks: [CHECKPOINT],
  executedSteps: [
    executed({ do: 'offer', flaw: 'port' }, 0, {
      refusal: { code: 'invalid-input', message: 'It is not valid at "port".' },
    }),
    executed({ do: 'add' }, 0),
    executed({ do: 'kill', node: 'n3' }, 2),
    executed({ do: 'partition', groups: [['n1'], ['n2', 'n3']] }, 4),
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
const ROLLING_RESTART = {
  ...CORRECT,
  lists: lists(
    'stopped running running',
    'running running running',
    'running stopped running',
    'running running running',
  ),
}

const withCheckpoint = (more: Partial<Checkpoint>): RunRecord => ({ ...CORRECT, looks: [{ ...CHECKPOINT, ...more }] })
const alterCheckpoint = (value: number, ...path: readonly (string | Record<string, string>)[]): RunRecord =>
  altered(CORRECT, { path: ['looks', { name: 'look' }, ...path], value })
const withRtt = (peerId: string, ms: number): RunRecord =>
  alterCheckpoint(ms, 'moment', 'observations', { nodeId: 'n1' }, 'links', { peerId }, 'rttMs')
const without = (key: string): RunRecord => altered(CORRECT, { path: ['events', { key }] })
const look = 'look'

it.each<[ProcessCheck, string, RunRecord, RunRecord?]>([
  [
    { name: 'five-sets', look, slowFromMs: 100 },
    'the members show “n3 is down” in F',
    withCheckpoint({ processes: listOf('running', 'running', 'running') }),
  ],
  [
    { name: 'five-sets', look, slowFromMs: 100 },
    'the supervisor lists “paxos” in P',
    withCheckpoint({ protocol: 'paxos' }),
  ],
  [
    { name: 'validated' },
    'not refused for its port',
    { ...CORRECT, executedSteps: [executed({ do: 'offer', flaw: 'port' }, 0)] },
  ],
  [{ name: 'life' }, 'n3 became “failed”, and no event gives a cause', without('event.node-kill')],
  [
    { name: 'life' },
    'from failed to active',
    { ...CORRECT, lists: [...CORRECT.lists, ...lists('running running running')] },
  ],
  [{ name: 'measured-as-set', look }, 'the measurement is 119 ms', withRtt('n2', 119)],
  [{ name: 'measured-as-set', look }, 'the measurement is 400 ms', withRtt('n2', 400)],
  [
    { name: 'measured-as-set', look },
    'the measurement is 17 %',
    withCheckpoint(checkpointWith({ ...COUNTED, 'framesMissing.n1': 10 })),
  ],
  [{ name: 'unknown-not-zero', look }, 'a round trip of 0 ms to n3', withRtt('n3', 0)],
  [{ name: 'ledger', look }, '3 came twice', withCheckpoint(checkpointWith({ ...COUNTED, 'framesDoubled.n1': 3 }))],
  [{ name: 'ledger', look }, 'shows no gap', withCheckpoint(checkpointWith({ 'framesReceived.n1': 50 }))],
  [{ name: 'ledger', look }, 'which has no fault', withCheckpoint({ linkFaults: [] })],
  [{ name: 'one-event-each' }, 'no event says that it failed', without('event.node-down')],
  [
    { name: 'one-event-each' },
    'has 2 events',
    { ...CORRECT, events: [...CORRECT.events, event(5, 'event.node-kill')] },
  ],
  [
    { name: 'one-event-each' },
    'before its cause',
    altered(CORRECT, { path: ['events', { key: 'event.node-kill' }, 'id'], value: 5 }),
  ],
  [
    { name: 'recomputed', look },
    'availability is shown as 100 %',
    alterCheckpoint(3, 'derivation', 'margin', 'answering'),
  ],
  [
    { name: 'recomputed', look },
    'lag is shown as 0',
    alterCheckpoint(0, 'derivation', 'lag', { nodeId: 'n3' }, 'entries'),
  ],
  [{ name: 'issues-named', withinMs: 1_000 }, 'no alert said node-failed:n3', withCheckpoint({ alerts: [] })],
  [
    { name: 'issues-named', withinMs: 1_000 },
    'quorum-lost has no fault',
    withCheckpoint({ alerts: ['node-failed:n3', 'quorum-lost'] }),
  ],
  [{ name: 'issues-named', withinMs: 1_000 }, 'took longer than 1 s', withCheckpoint({ afterMs: 1_200 })],
  [
    { name: 'no-failed-write' },
    'Ann gave up',
    { ...CORRECT, operations: [operation(0, 'write', 'n1', { outcome: 'unknown' })] },
  ],
  [
    { name: 'quorum-kept' },
    'only 1 of the members ran',
    { ...CORRECT, lists: lists('stopped stopped running', 'running running running') },
    ROLLING_RESTART,
  ],
  [
    { name: 'quorum-kept' },
    'n2 was not restarted',
    { ...CORRECT, lists: ROLLING_RESTART.lists.slice(0, 2) },
    ROLLING_RESTART,
  ],
  [
    { name: 'linearizable' },
    'Ann found no x at n2',
    { ...CORRECT, operations: CORRECT.operations.with(1, operation(1, 'read', 'n2', { output: null })) },
  ],
  [
    { name: 'partitioned' },
    'no cut lay between',
    { ...CORRECT, operations: CORRECT.operations.with(1, operation(1, 'read', 'n1')) },
  ],
])('%j reports “%s”', (check, clause, wrong, right = CORRECT) => {
  expect(checkRecord(check, right)).toMatchObject({ outcome: 'kept' })
  expect(checkRecord(check, wrong)).toMatchObject({
    outcome: 'broken',
    clause: { en: expect.stringContaining(clause) as string },
  })
})

const NO_MEMBERS = withCheckpoint({ moment: momentOf([]), processes: [], linkFaults: [] })
const ALL_LINKED = withCheckpoint({
  moment: momentOf([responding('n1', { links: [link('n2', true)] }), leader('n2', { links: [link('n1', true)] })]),
})

it.each<[ProcessCheck, string, RunRecord]>([
  [{ name: 'unknown-not-zero', look }, 'no member answered', NO_MEMBERS],
  [{ name: 'unknown-not-zero', look }, 'no link was down', ALL_LINKED],
  [{ name: 'ledger', look }, 'no member ran', NO_MEMBERS],
  [{ name: 'quorum-kept' }, 'no member ran', { ...CORRECT, first: { ...CHECKPOINT, processes: [] } }],
])('%j does not pass if %s', (check, _why, record) => {
  expect(checkRecord(check, record).outcome).toBe('undecided')
})

it('explains a failure by the steps before it, and no later one', () => {
  const muted = executed({ do: 'rules', codes: ['node-failed'], isOff: true }, 0)
  const executedSteps = [
    muted,
    ...CORRECT.executedSteps.slice(0, 3),
    executed({ do: 'look', until: [] }, 4),
    executed({ do: 'heal' }, 4, { atMs: CHECKPOINT.moment.atMs + 1 }),
  ]
  const { reason } = checkRecord(
    { name: 'issues-named', withinMs: 1_000 },
    { ...withCheckpoint({ alerts: [] }), executedSteps },
  )
  expect(reason?.kind === 'trace' && reason.steps.map(({ text }) => text.en)).toEqual([
    'Switch off the rule node-failed.',
    'Add a member.',
    'Kill n3.',
    'The fault was in force, and no alert said node-failed:n3.',
  ])
})

it('does not mistake heartbeats for replication traffic', () => {
  const withRate = (rate: number): Checkpoint => {
    const moment = momentOf([
      responding('n1'),
      leader('n2', {
        links: [{ ...link('n1', true), messagesPerSecond: { 'heartbeat-request': 20, 'append-request': rate } }],
      }),
      responding('n3'),
    ])
    return { ...CHECKPOINT, moment, derivation: derive(moment, NOW) }
  }
  expect([0, 30].map((rate) => conditionHolds({ is: 'replicating' }, withRate(rate), CHECKPOINT))).toEqual([
    false,
    true,
  ])
})
