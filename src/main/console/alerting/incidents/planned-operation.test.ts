import { expect, test } from 'vitest'
import type { Run } from '#contract/plans'
import type { HealthIssue } from '#core/observe'
import { explainsIssues, hasSettled, isHandingOver, unexpectedIssues } from './planned-operation'
import { SwitchoverTracker } from './switchover'

const failed = (nodeId: string) => ({ key: nodeId, code: 'node-failed', nodeId }) as HealthIssue
const restart = (state: Run['state'], host: object = { host: 'db1' }) =>
  ({
    state,
    steps: ['done', 'pending'],
    plan: { risk: 'none', tolerates: { now: 1, during: 1 }, steps: [{ memberId: 'n1', ...host }, { memberId: 'n2' }] },
  }) as unknown as Run

test.each([
  ['its own member is down', restart('running'), 1_000, 'n1', true],
  ['it has just ended', restart('done'), 1_000, 'n1', true],
  ['another member is down', restart('running'), 1_000, 'n2', false],
  ['it is stuck', restart('running'), 61_000, 'n1', false],
  ['it is long over', restart('done'), 11_000, 'n1', false],
  ['it has failed', restart('halted'), 0, 'n1', false],
  ['it disrupts nothing', restart('running', {}), 0, 'n1', false],
])('whether a run explains the issues if %s', (_name, run, atMs, nodeId, explains) => {
  expect(explainsIssues({ run, changedAtMs: 0 }, { atMs, issues: [failed(nodeId)] }, new Set())).toBe(explains)
})

test.each([
  ['done', 1, [], true],
  ['running', 1, [], false],
  ['done', 0, [], false],
  ['done', 1, [failed('n1')], false],
] as const)(
  'a run that is %s, with a poll %d ms later and the issues %j, has settled: %s',
  (state, atMs, issues, is) => {
    const progress = { run: restart(state), changedAtMs: 0 }
    expect(hasSettled(progress, [{ atMs }], { atMs, issues, writes: 'accepted' }, new Set())).toBe(is)
  },
)

test('lost data, and alerts that already fire, are never expected', () => {
  const lost = { key: 'lost', code: 'data-lost' } as HealthIssue
  expect(unexpectedIssues([failed('n1'), failed('n2'), lost], new Set(['n2']))).toEqual([failed('n2'), lost])
})

test('a switchover accounts for the new leader until shortly after its end', () => {
  const run = { state: 'done', plan: { verb: 'switchover' } } as Run
  expect([1_000, 11_000].map((atMs) => isHandingOver({ run, changedAtMs: 0 }, atMs))).toEqual([true, false])
})

test.each([
  ['n1', null],
  ['n2', 'on-time'],
])("an engine's switchover from n1, when %s turns out to be cut off, is %s", (nodeId, phase) => {
  const tracker = new SwitchoverTracker()
  const polls = [{}, { nodeId: 'n1', isSwitchingOver: true }, { nodeId, isSwitchingOver: false }, {}]
  for (const [at, observation] of polls.entries()) {
    const [state, leaderId] = at === 0 ? ['quorate', 'n1'] : ['no-leader', null]
    const derivation = { atMs: 1_000 * at, state, leader: { value: leaderId }, topology: { nodes: [] } }
    tracker.step({ observations: [observation] } as never, derivation as never)
  }
  expect(tracker.phase).toBe(phase)
})
