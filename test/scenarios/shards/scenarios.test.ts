/** Simulated scenarios of sharded clusters, compared with stored transcripts. REWRITE=1 regenerates those. */
import { readFileSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, it } from 'vitest'
import {
  calmPlan,
  ShardSimulation,
  transcriptOf,
  type Scripted,
  type ShardOverrides,
  type ShardPlan,
  type ShardReport,
} from '#managed/sim'

/** With two groups, these keys belong to different ones. */
const [ANN, DAN] = ['ann', 'dan']
const put = (key: string, value: string) => ({ kind: 'put', key, value })
const TRANSFER: Scripted = {
  kind: 'transact',
  atMs: 2_000,
  text: JSON.stringify({ write: [put(ANN, '90'), put(DAN, '110')] }),
}
const reading = (atMs: number): Scripted[] => [ANN, DAN].map((key) => ({ kind: 'get', key, atMs }))
const planOf = (overrides: ShardOverrides): ShardPlan => calmPlan('transactions', 1, { nodes: 6, ...overrides })
const outcomesOf = ({ figures }: ShardReport): string[] =>
  [...figures.answers]
    .sort((one, other) => one.at - other.at)
    .map(({ outcome, values }) => [outcome, ...values].join(' ').trim())

function expectTranscript(name: string, heading: string, plan: ShardPlan): ShardReport {
  const file = path.join(import.meta.dirname, `${name}.txt`)
  const text = `# ${heading}\n\n${transcriptOf(plan).join('\n')}\n`
  if (process.env['REWRITE'] === '1') writeFileSync(file, text)
  expect(text).toBe(readFileSync(file, 'utf8'))
  return new ShardSimulation(plan).run()
}

it('a move is cancelled', () => {
  const report = expectTranscript(
    'move-is-cancelled',
    'A move is cancelled while pages are copied. The target refuses first, and only then the source ends the move.',
    planOf({
      groups: 1,
      pageBytes: 200,
      durationMs: 3_000,
      workload: { filled: { keys: 200, prefix: 'user/' }, script: [{ kind: 'get', key: 'user/17', atMs: 2_900 }] },
      changes: [
        { kind: 'add', atMs: 1_500 },
        { kind: 'cancel', atMs: 1_500, after: { step: 'page' } },
      ],
    }),
  )
  expect(report).toMatchObject({ violation: null, figures: { keysMoved: 0, keysByGroup: { 1: 200, 2: 0 } } })
  expect(outcomesOf(report)).toEqual(['ok of user/17'])
})

it('a coordinator loses its majority', () => {
  const report = expectTranscript(
    'coordinator-is-gone',
    'The coordinator loses its majority after "prepare". The other group can only wait, and all ends by itself when it is back.',
    planOf({
      durationMs: 19_000,
      workload: { script: [TRANSFER, { kind: 'get', key: DAN, atMs: 3_000 }, ...reading(18_000)] },
      faults: [
        {
          kind: 'crash',
          whom: { group: 'coordinator', who: 'majority' },
          atMs: 2_000,
          untilMs: 12_000,
          after: { step: 'prepared' },
        },
      ],
    }),
  )
  expect(report).toMatchObject({ violation: null, figures: { transactions: { committed: 0, aborted: 1, mixed: 0 } } })
  expect(report.figures.blockedMsMax).toBeGreaterThan(10_000)
  expect(outcomesOf(report)).toEqual(['unknown', 'locked', 'ok', 'ok'])
})

it('a saga compensates after a failed step', () => {
  const step = (key: string) => ({ do: { write: [put(key, 'booked')] }, undo: { write: [{ kind: 'delete', key }] } })
  const steps = [
    step('{ann}order'),
    step('{dan}payment'),
    { do: { expect: { stock: '1' }, write: [put('stock', '0')] }, last: true },
  ]
  const report = expectTranscript(
    'saga-turns-back',
    'The last step of a saga fails, and its leader dies. The next one undoes the steps in reverse. A reader has seen the order.',
    planOf({
      workload: {
        script: [
          { kind: 'saga', atMs: 2_000, text: JSON.stringify({ steps }) },
          { kind: 'get', key: '{ann}order', atMs: 2_000, after: { step: 'saga-do' } },
          { kind: 'get', key: '{ann}order', atMs: 3_900 },
        ],
      },
      faults: [
        {
          kind: 'crash',
          whom: { group: 'coordinator', who: 'leader' },
          atMs: 2_000,
          untilMs: 3_500,
          after: { step: 'saga-undo' },
        },
      ],
    }),
  )
  expect([report.violation, ...outcomesOf(report)]).toEqual([null, 'undone', 'ok booked', 'ok'])
})

it('three-phase commit is partitioned at the worst moment', () => {
  const report = expectTranscript(
    'three-phase-is-cut',
    'Three-phase commit during a partition: each side takes the other for dead, and they end differently.',
    planOf({
      commit: 'three-phase',
      synchrony: { kind: 'asynchronous' },
      workload: { script: [TRANSFER] },
      faults: [
        {
          kind: 'cut',
          whom: { group: 'participant', who: 'all' },
          atMs: 2_000,
          untilMs: 12_000,
          after: { step: 'voted' },
        },
      ],
    }),
  )
  expect(report).toMatchObject({ violation: null, mixedOutcome: { invariant: 'Atomic' } })
})

it('two-phase commit loses atomicity if the disks of the coordinator drop acknowledged writes', () => {
  const coordinator = { group: 'coordinator', who: 'all' } as const
  const report = new ShardSimulation(
    planOf({
      durationMs: 12_000,
      workload: { script: [TRANSFER, ...reading(11_000)] },
      faults: [
        { kind: 'disk-lies', whom: coordinator, atMs: 2_000, untilMs: 4_000, after: { step: 'begin' } },
        { kind: 'power-loss', whom: coordinator, atMs: 2_000, untilMs: 3_000, after: { step: 'resolve' } },
      ],
    }),
    { continuesAfterViolation: true },
  ).run()
  expect(outcomesOf(report)).toEqual(['committed', 'ok', 'ok 110'])
  expect(report.violations.map(({ invariant }) => invariant)).toContain('State Machine Safety')
  expect(report.figures.transactions.mixed).toBe(1)
})
