import { expect, test } from 'vitest'
import { ok } from './result'
import { parseTime } from './times'

const nowMs = Date.parse('2026-12-27T12:00:20+01:00')
const parse = (text: string, direction: 'past' | 'future' = 'past') =>
  parseTime(text, { nowMs, direction, timeZone: 'Europe/Berlin' })

test.each([
  ['2026-12-26', '2026-12-25T23:00Z'],
  ['2026/7/1', '2026-06-30T22:00Z'],
  ['2026-12-26 10:00', '2026-12-26T09:00Z'],
  ['2026-12-26  10:00:05', '2026-12-26T09:00:05Z'],
  ['2026-12-26T10:00:05.250Z', '2026-12-26T10:00:05.250Z'],
  ['2026-12-26 13:00 UTC', '2026-12-26T13:00Z'],
  ['2026-12-26 13:00:00+08', '2026-12-26T05:00Z'],
  ['2026-12-26 13:00 -0530', '2026-12-26T18:30Z'],
  ['2026-12-26 13:00 Asia/Shanghai', '2026-12-26T05:00Z'],
  ['2026-10-25 02:30', '2026-10-25T00:30Z'],
  ['2028-02-29T23:00-05:00', '2028-03-01T04:00Z'],
  ['Yesterday 12am', '2026-12-25T23:00Z'],
  ['tomorrow at 9:30 PM', '2026-12-28T20:30Z'],
  ['100000d ago', '1970-01-01T00:00:00Z'],
  ['2h ago', '2026-12-27T09:00:20Z'],
  ['in 2h', '2026-12-27T13:00:20Z'],
  ['now', '2026-12-27T11:00:20Z'],
])('"%s" is %s', (text, time) =>
  expect([parse(text), parse(text, 'future')]).toEqual([ok(Date.parse(time)), ok(Date.parse(time))]),
)

test.each([
  ['1h 30m', '2026-12-27T09:30:20Z', '2026-12-27T12:30:20Z'],
  ['23:00', '2026-12-26T22:00Z', '2026-12-27T22:00Z'],
  ['9:00 utc', '2026-12-27T09:00Z', '2026-12-28T09:00Z'],
  ['12:00', '2026-12-27T11:00Z', '2026-12-27T11:00Z'],
])('"%s" follows the direction', (text, past, future) =>
  expect([parse(text), parse(text, 'future')]).toEqual([ok(Date.parse(past)), ok(Date.parse(future))]),
)

test.each([
  ['13', 'it has no unit'],
  ['2027-02-30T10:00', 'no such day'],
  ['2030-13-01', 'no such day'],
  ['25:00', 'no such time of day'],
  ['2027-03-28 02:30', 'a clock change skips that time'],
  ['2026-12-26 10:00 CST', 'zone'],
  ['2026-12-26 10:00 Mars/Olympus', 'zone'],
  ['01/02/2026', 'year first'],
  ['2026-12-26 10', 'not a valid time'],
  ['soon', 'not a valid time'],
])('"%s" is refused: %s', (text, cause) =>
  expect(parse(text)).toMatchObject({ error: { message: expect.stringContaining(cause) as unknown } }),
)
