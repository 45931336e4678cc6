import { expect, test } from 'vitest'
import { isCandidate, noveltyOf, templateOf, type LogMessage } from '.'

const line = (message: string, rest: Partial<LogMessage> = {}): LogMessage => ({
  atMs: 0,
  severity: 'error',
  code: null,
  message,
  fields: {},
  ...rest,
})

test('a template masks quotations, numbers and addresses', () => {
  expect(templateOf(line('no entry for "ann" from 10.0.0.1:5432 at 0/A1'))).toBe(
    templateOf(line('no entry for "bob" from db2:80 at 1/FF')),
  )
})

test('a template tells structured lines apart by their error field only', () => {
  const of = (error: string, peer: string): string => templateOf(line('rejected', { fields: { error, peer } }))
  expect(of('EOF', 'a')).toBe(of('EOF', 'b'))
  expect(of('EOF', 'a')).not.toBe(of('bad certificate', 'a'))
})

test.each([
  ['warning', 'low on space', true],
  [null, 'usage: server', true],
  ['info', 'could not bind', true],
  ['info', 'checkpoint complete', false],
  ['debug', 'probe failed', false],
] as const)('at level %s, "%s" is a candidate: %s', (severity, message, expected) => {
  expect(isCandidate(line(message, { severity }))).toBe(expected)
})

test('a message is novel if the baseline lacks it, or if it occurs ten times at a tenfold rate', () => {
  const of = (count: number, healthyCount: number) =>
    noveltyOf({ count, spanMs: 30_000 }, { count: healthyCount, spanMs: 600_000 })
  expect([of(40, 600), of(10, 1), of(9, 1), of(1, 0)]).toEqual([null, 'surging', null, 'new'])
})
