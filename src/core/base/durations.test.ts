import { expect, test } from 'vitest'
import { parseDuration } from './durations'
import { ok } from './result'

test.each([
  [90_000, ['90s', '1.5min', ' 90 Seconds ', '1m30s', '９０ｓ', '1分30秒', '90000ms']],
  [5_400_000, ['1h30m', '1h 30m', '1H30M', '1 hour, 30 minutes', '1 hr and 30 mins', 'PT1H30M', '1\u00a0h 30 min']],
  [172_800_000, ['2d', '2days', '2 Days', 'P2D', '48hours', '2天']],
])('%i ms is read in every spelling', (ms, texts) =>
  expect(texts.map((text) => parseDuration(text))).toEqual(texts.map(() => ok(ms))),
)

test.each([
  ['', 'An empty value'],
  ['2', 'it has no unit'],
  ['1h30', '30 has no unit'],
  ['0h', 'shorter than 1ms'],
  ['-2h', 'negative'],
  ['1,5h', 'decimal point'],
  ['2 months', 'months is not one of the units'],
  ['P1M', 'not a valid duration'],
  ['x2h', 'not a valid duration'],
  ['2h!', 'not a valid duration'],
  ['1e9h', 'not a valid duration'],
  ['99999999999d', 'longer than'],
])('"%s" is refused: %s', (text, cause) =>
  expect(parseDuration(text)).toMatchObject({ error: { message: expect.stringContaining(cause) as unknown } }),
)

test('a bare number has the unit of its option, and the bounds apply to every spelling', () => {
  expect([parseDuration('150', { bare: 'ms' }), parseDuration('1.1', { bare: 's' })]).toEqual([ok(150), ok(1_100)])
  expect(parseDuration('0.5', { bare: 'ms', stepMs: 0.001 })).toEqual(ok(0.5))
  const rule = { bare: 's', minMs: 0, maxMs: 60_000, stepMs: 1_000 } as const
  expect(['0', '1m', '61', '2m', '1500ms'].filter((text) => parseDuration(text, rule).ok)).toEqual(['0', '1m'])
})
