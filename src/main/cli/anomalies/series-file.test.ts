import { expect, it } from 'vitest'
import { parseSeriesFile } from './series-file'

const AT_MS = Date.UTC(2030, 0, 31, 13)
const read = (text: string, options = {}) => {
  const parsed = parseSeriesFile(text, { timeZone: 'UTC', ...options })
  return parsed.ok
    ? parsed.value.map(({ name, points }) => [name, ...points.map(({ atMs, value }) => [atMs - AT_MS, value])])
    : parsed.error.message
}

it.each([
  'timestamp,value\n2030-01-31 13:00:00,1234.5',
  '2030-01-31T14:00:00+01:00,1234.5\n',
  'sep=,\n"Time","value"\n"2030-01-31 13:00:00","1,234.50"',
  'Latency;;\n\nTime;value\n31.01.2030 13:00;1.234,5\nTotal;1.234,5\n',
  'Time\tvalue\n1/31/30 1:00 PM\t1.2345 K',
  `Time,value\n${AT_MS},1234500 ms`,
  `value,Time\n1234.5,31-Jan-2030 13:00`,
  `,Time,value\n0,${AT_MS / 1000},1.2345e3`,
  'Time,value\n47514.541666667,1234.5',
  'Series;Time;Value\ncpu;2030-01-31T13:00:00Z;1234.5',
])('reads %j', (text) => expect(read(text)).toEqual([[expect.any(String), [0, 1234.5]]]))

it("reads Grafana's rates, whose scale stands before the unit", () =>
  expect(read(`Time,a\n${AT_MS},980 req/s\n${AT_MS + 1},1.50K req/s\n${AT_MS + 2},2B req/s`)).toEqual([
    ['a', [0, 980], [1, 1_500], [2, 2e9]],
  ]))

it('reads each column, in time order and without missing values', () =>
  expect(read(`Time,a,b,note\n${AT_MS + 5},1 KiB,,x\n${AT_MS},512 B,null,y\n${AT_MS + 9},NaN,7%,z`)).toEqual([
    ['a', [0, 512], [5, 1_024]],
    ['b', [9, 7]],
  ]))

it('takes options where a file is ambiguous', () => {
  expect(read('t,v\n2030-01-31 14:00,"1,234"', { timeZone: 'Europe/Berlin', decimal: ',' })).toEqual([
    ['v', [0, 1.234]],
  ])
  expect(read('t,v\n02/01/2030 13:00,1', { dateOrder: 'mdy' })).toEqual([['v', [86_400_000, 1]]])
})

it.each([
  ['', 'No line has a time'],
  ['t,v\n02/01/2030,1', 'day and month'],
  ['t,v\n2030-01-31,"1,234"', 'Line 2: "1,234" may be a fraction'],
  ['t,v\n2030-01-31,1\n2030-02-30 10:00,1', 'Line 3: 2030-02-30 10:00 is not a valid time'],
  ['t,v\n2030-01-29,1\nsoon,1\n2030-01-31,1', 'Line 3: "soon" is not a time'],
  ['t,v\n2030-01-29,1\n2030-01-30,1\n2030-01-31,1O2', 'Line 4: "1O2" is not a number'],
  ['t,v\n2030-01-30,1 s\n2030-01-31,2 B', 'not in the unit'],
  ['t,v\n2030-01-31,1,5', 'Line 2 has more than 2 columns'],
  ['t,v\n2030-01-31,"1', 'not valid CSV'],
])('refuses %j', (text, message) => expect(read(text)).toContain(message))
