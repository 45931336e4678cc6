import { expect, test } from 'vitest'
import { formatDuration, renderMessage } from '#core/observe'
import { CONSOLE_MESSAGES } from './console-messages'
import type { Judgement } from './judgement'
import { boundsMessage, formatLasted, incidentFields } from './judgement-fields'

test.each([
  [30_400, 31_200, '30 s to 32 s'],
  [118_090, 119_500, '118 s to 120 s'],
  [118_090, 132_038, '118 s to 133 s'],
  [0, 132_038, 'At most 3 min'],
  [610_000, 615_000, '10 min to 11 min'],
])('the bounds %i and %i ms read %s', (atLeastMs, atMostMs, text) => {
  expect(renderMessage(boundsMessage({ atLeastMs, atMostMs }), CONSOLE_MESSAGES)).toBe(text)
})

test.each([
  ['the cluster is not observed', { kind: 'not-observed' }, 'unknown', null],
  ['writes are stopped and no known member is broken', null, 'stopped', null],
  [
    'the whole cluster has lost its data',
    null,
    'unaffected',
    { verdict: 'lost', count: null, unit: null, member: null },
  ],
])('the members to repair are unknown while %s', (_situation, cause, state, lostWrites) => {
  const judgement = { cause, writes: { state, sinceMs: null }, lostWrites, toRepair: [] }
  expect(incidentFields(judgement as unknown as Judgement, 0).at(-1)?.value.key).toBe('field.unknown')
})

test.each([
  [20_000, '19 s'],
  [28_000, '19 s as observed'],
])('an incident of 19 s with a downtime of up to %i ms reads "%s"', (atMostMs, text) => {
  const judgement = { writes: { downtime: { atLeastMs: 18_000, atMostMs } } }
  const render = (message) => renderMessage(message, CONSOLE_MESSAGES)
  expect(formatLasted({ sinceMs: 0, untilMs: 19_000, judgement } as never, formatDuration, render)).toBe(text)
})

const fieldsOf = (judgement: object) =>
  incidentFields(
    { cause: null, writes: { state: 'unaffected' }, lostWrites: null, toRepair: [], ...judgement } as never,
    0,
  )

test.each([
  [5_000, 5_000, 'field.period'],
  [3_000, 11_000, 'field.period.about'],
  [3_000, 71_000, 'field.writes.around'],
  [20_000, 21_000, 'field.writes.around'],
  [1_000, 2_000, 'field.writes.in-total'],
])('a downtime of %i to %i ms has the period %s', (atLeastMs, atMostMs, key) => {
  const writes = { state: 'resumed', sinceMs: 0, untilMs: 5_000, downtime: { atLeastMs, atMostMs } }
  expect(fieldsOf({ writes })[1]?.detail?.key).toBe(key)
})

test('an unknown loss says why it is unknown', () => {
  expect(fieldsOf({ lostWrites: { verdict: 'unknown' } })[2]?.detail?.key).toBe('field.loss.not-compared')
})

test('a stop that goes on after a restart of the console counts from its start', () => {
  const writes = { state: 'stopped', sinceMs: -19_000, downtime: { atLeastMs: 17_000, atMostMs: 17_000 } }
  expect(fieldsOf({ writes })[1]?.value.parameters).toEqual({ forMs: 36_000 })
})

test('each member is listed with its own state', () => {
  const toRepair = [
    { name: 'n2', state: 'down' },
    { name: 'n1', state: 'not-replicating' },
    { name: 'n3', state: 'catching-up' },
  ]
  const { value, detail } = fieldsOf({ toRepair })[3]!
  expect([value, detail!].map((each) => renderMessage(each, CONSOLE_MESSAGES))).toEqual([
    'n2 is down',
    'n1 is not replicating, n3 is catching up',
  ])
})

test('a failing entry point is the fault to repair', () => {
  const open = { cause: { kind: 'entry-failing' }, writes: { state: 'stopped', sinceMs: 0 }, isFaultPresent: true }
  expect(fieldsOf(open).at(-1)?.value.key).toBe('field.repair.fault')
})

test('an outage of minutes through an entry point is rounded', () => {
  const writes = { state: 'resumed', downtime: null, through: { address: 'db:5432', aboutMs: 175_000 } }
  expect(fieldsOf({ writes })[1]?.value.parameters).toEqual({ forMs: 180_000 })
})
