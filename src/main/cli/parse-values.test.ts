import { expect, test } from 'vitest'
import { ok } from '../../core/base'
import { parseDuration, parseStartTime } from './parse-values'

test('a span is read with its units', () =>
  expect(['90s', '1h30m', '1.5d', '2min'].map(parseDuration)).toEqual(
    [90_000, 5_400_000, 129_600_000, 120_000].map((ms) => ok(ms)),
  ))

test.each(['', '2', '0h', '-2h', '2hours', 'x2h', '1e9h', '99999999999d'])('"%s" is no span', (text) =>
  expect(parseDuration(text).ok).toBe(false),
)

test('a start is a span from now, or a whole date and time', () => {
  expect(
    ['1s', '1970-01-01T01:01+01:00', '13', '2030-13-01T10:00'].map((text) => parseStartTime(text, 5)),
  ).toMatchObject([ok(1_005), ok(60_000), { ok: false }, { ok: false }])
})

test('a start is on a day of the calendar', () =>
  expect(['2027-02-30T10:00', '2028-02-29T23:00-05:00'].map((text) => parseStartTime(text, 5).ok)).toEqual([
    false,
    true,
  ]))
