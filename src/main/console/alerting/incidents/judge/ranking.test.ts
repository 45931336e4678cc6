import { expect, test } from 'vitest'
import { judge } from '.'
import type { IncidentRecord } from '../incident-record'
import { diagnosed, headOf, member, recordOf, SINCE_MS, STOPPED, symptom } from './records.fixture'

const BLOCKED = 'postgres.commits-blocked'

const changeOf = (parameter: string, more: object = {}) => ({
  kind: 'parameter-changed',
  metric: `parameter.${parameter}`,
  nodeId: 'id-pg2',
  atMs: SINCE_MS - 2_000,
  sentence: { key: 'event.parameter-changed', parameters: { name: 'pg2', parameter, from: 'a', to: 'x' } },
  ...more,
})

function recordWith(listed: ReturnType<typeof changeOf>[], change: Partial<IncidentRecord> = {}) {
  const head = headOf(BLOCKED, { advice: `advice.${BLOCKED}`, stopsWrites: true })
  const facts = { ...STOPPED, members: [member('pg2', null)], symptoms: [symptom(BLOCKED)] }
  return recordOf({ head, comparison: { listed, omitted: 0, uncompared: [] }, ...change }, facts)
}

const judged = (...given: Parameters<typeof recordWith>) => judge(recordWith(...given))

test.each([
  ['fits', changeOf('synchronous_standby_names'), 'parameter-changed'],
  ['has no known time', changeOf('synchronous_standby_names', { afterMs: SINCE_MS - 600_000 }), 'parameter-changed'],
  ['does not fit', changeOf('work_mem'), BLOCKED],
  ['fits another symptom', changeOf('max_connections'), BLOCKED],
  ['is old', changeOf('synchronous_standby_names', { atMs: SINCE_MS - 600_000 }), BLOCKED],
  ['came later', changeOf('synchronous_standby_names', { atMs: SINCE_MS + 30_000 }), BLOCKED],
  ['is on a bystander', changeOf('synchronous_standby_names', { nodeId: 'id-pg3' }), BLOCKED],
])('a changed setting that %s', (_what, change, kind) => {
  expect(judged([change]).cause?.kind).toBe(kind)
})

test('a link of the chain is no worse than a setting', () => {
  expect(judged([changeOf('synchronous_standby_names')], diagnosed('lock')).cause?.kind).toBe('lock')
})

test('the step reverts the cause, and no other setting', () => {
  const { nextStep } = judged([changeOf('work_mem'), changeOf('synchronous_standby_names')])
  expect(nextStep).toMatchObject({
    code: 'revert-setting',
    sentence: { parameters: { setting: 'synchronous_standby_names' } },
  })
})

test('a setting that the verb accepts is reverted by an operation', () => {
  const record = recordWith([changeOf('synchronous_standby_names')])
  const facts = { ...record.facts!, verbs: ['set'], revertible: ['synchronous_standby_names'] }
  expect(judge({ ...record, facts }).nextStep?.action).toEqual({
    kind: 'operation',
    verb: 'set',
    input: { settings: [{ name: 'synchronous_standby_names', value: 'a' }] },
  })
})

const TABLE = changeOf('', {
  kind: 'schema-changed',
  metric: 'schema.table orders',
  nodeId: null,
  sentence: { key: 'change.dropped', parameters: { subject: 'table orders' } },
})

test('a change that the error names is the cause, and is undone', () => {
  const diagnosis = { chain: [], unread: [], savedLines: 0, namedChanges: [TABLE.metric] }
  expect(judged([changeOf('work_mem'), TABLE], { diagnosis })).toMatchObject({
    cause: { kind: 'schema-changed' },
    clues: [{ sentence: { parameters: { parameter: 'work_mem' } } }],
    nextStep: { code: 'undo-change' },
  })
})

test('coincidences are clues, the most telling first', () => {
  const reload = changeOf('', {
    kind: 'command-changed',
    metric: 'command.reload',
    sentence: { key: 'change.reload', parameters: {} },
  })
  const record = recordWith([reload, changeOf('work_mem', { atMs: SINCE_MS - 600_000 }), { ...TABLE, afterMs: 0 }])
  const precedingRun = { atMs: SINCE_MS - 5_000, title: { en: 'Restart', 'zh-CN': '重启' } }
  const { cause, clues } = judge({ ...record, facts: { ...record.facts!, precedingRun } })
  expect([cause?.kind, clues?.map(({ kind }) => kind)]).toEqual([BLOCKED, ['schema-changed', 'command-changed', 'run']])
})

test('a busy host is the cause only of its own alert', () => {
  const sentence = { key: 'waits.standbys', parameters: { leader: 'pg2', count: 1, present: 0 } }
  const busy = {
    head: headOf('host-cpu'),
    keys: ['host-cpu:n2', `${BLOCKED}:id-pg2`],
    parts: [{ atMs: SINCE_MS, kind: 'alert' as const, sentence }],
  }
  expect(judged([], busy).cause).toBeNull()
  expect(judged([changeOf('synchronous_standby_names')], busy).cause?.kind).toBe('parameter-changed')
  expect(judged([changeOf('max_connections')], busy).cause).toBeNull()
  expect(judge(recordOf(busy, { members: [] })).cause?.kind).toBe('host-cpu')
})
