/** From the lines of a real log format to the errors that are counted, and what their failure leaves untouched. */
import { expect, test } from 'vitest'
import { writeStateOf } from '#contract/availability'
import { derive } from '#core/observe'
import { leader, momentOf, NOW, responding } from '#core/observe/cluster.fixture'
import { logReadingOf } from '#console/diagnosis/client-errors/log-reading'
import { entriesOf } from '#console/diagnosis/logs/entries'
import { LOGS } from '#console/engines/drivers/postgres/logs'

const RANGE = { sinceMs: 0, untilMs: NOW }
const SOURCE = { clusterId: 'c', nodeId: 'n1', kind: 'file', name: '', problem: null, isTruncated: false } as const

async function read(...texts: string[]) {
  const log = { ...SOURCE, offsetMs: 0, lines: texts.map((text) => ({ atMs: NOW, text: `[7] ${text}` })) }
  const entries = await entriesOf(
    log,
    { ...SOURCE, program: 'postgres', format: LOGS },
    { ...SOURCE, ...RANGE, grep: '', limit: 9 },
  )
  return logReadingOf({ entries, sources: [SOURCE] }, RANGE, () => undefined)
}

test.each([
  [['ERROR:  57014: canceling statement', 'STATEMENT:  update t set a = 1'], [['write', '57014']]],
  [['ERROR:  column "b" does not exist', 'STATEMENT:  select b from t for update'], [['other', undefined]]],
  [['FATAL:  database "shop" does not exist'], [['login', undefined]]],
  [['ERROR:  PIN42: no', 'CONTEXT:  PL/pgSQL function f() line 1 at RAISE'], [['other', undefined]]],
  [['WARNING:  there is no transaction in progress'], []],
])('the kind and the vetted code of %j', async (lines, expected) => {
  expect((await read(...lines))?.errors.map(({ kind, code }) => [kind, code])).toEqual(expected)
})

test.each([
  ['FATAL:  password authentication failed for user "cron"', { user: 'cron' }],
  ['ERROR:  division by zero', undefined],
])('the client of %j', async (line, client) => {
  expect((await read(line))?.errors.map((each) => each.client)).toEqual([client])
})

test('the errors of clients are no downtime of the cluster', () => {
  const failure = { sinceMs: NOW, errorsPerSecond: 9, writesPerSecond: 0, earlierPerSecond: 9 }
  const derivation = derive(
    momentOf([{ ...leader('n2'), clientWrites: { failure } }, responding('n1'), responding('n3')]),
    NOW,
  )
  expect([derivation.writes, writeStateOf(derivation)]).toEqual(['partial', 'up'])
})

test.each([
  [6, 'up'],
  [7, 'down'],
])('beside a primary of epoch 7, one of epoch %i leaves the cluster %s', (term, state) => {
  const primary = (id, term) => responding(id, { rule: 'primary', role: 'primary', leader: id, term })
  const standby = responding('n3', { rule: 'primary', role: 'standby', leader: 'n2' })
  expect(writeStateOf(derive(momentOf([primary('n1', term), primary('n2', 7), standby]), NOW))).toBe(state)
})
