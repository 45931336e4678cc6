import { expect, it } from 'vitest'
import { parseSeriesFile } from './series-file'

const AT_MS = Date.UTC(2030, 0, 31, 13)
const read = (text: string, options = {}) => {
  const parsed = parseSeriesFile(text, { timeZone: 'UTC', ...options })
  return parsed.ok
    ? parsed.value.series.map((each) => [
        each.name,
        ...[...each.points()].map(({ atMs, value }) => [atMs - AT_MS, value]),
      ])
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
  'Date,Time,v\r\n2030-01-31,13:00:00,1234.5\r\n',
  'day,hour,v\r20300131,1:00 PM,1234.5',
  't,v\n20300131130000,1234.5',
  't,v\n20300131T140000+0100,1234.5',
  't,v\n"Jan 31, 2030 @ 13:00:00.000",1234.5',
  't,v\n"Thu, 31 Jan 2030 13:00:00 GMT",1234.5',
  't,v\nThu Jan 31 13:00:00 UTC 2030,1234.5',
  't,v\n[31/Jan/2030:14:00:00 +0100],1234.5',
  't,v\n2030-01-31 13:00:00+00,00:20:34.5',
  't,v\n2030-01-31 13:00,20m34.5s',
  't,v\n2030-01-31 13:00,PT20M34.5S',
  't,note,v\n2030-01-31 13:00,"a ""b"",\nc",1234.5',
  ' t | v\n---+---\n 2030-01-31 13:00 | 1234.5\n(1 row)',
  '_start,_stop,_time,_value\n2030-01-01,2030-02-01,2030-01-31T13:00:00Z,1234.5',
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
  ['sent,seen,v\n2030-01-30,2030-01-31,1', '"sent", "seen" could be the time column'],
  ['time,bytes\n13:00:00,500000000', '"bytes" appears to contain values'],
  ['t,v\n2030-01-31,1\n2030-01-31,2', 'The column "t" has duplicate timestamps'],
  [','.repeat(30_000), 'more than 20000 columns'],
  ['', 'No line contains both a time'],
  ['t,v\n02/01/2030,1', 'day and month'],
  ['t,v\n2030-01-31,"1,234"', 'Line 2: "1,234" may contain either a decimal separator'],
  ['t,v\n2030-01-31,1\n2030-02-30 10:00,1', 'Line 3: 2030-02-30 10:00 is not a valid time'],
  ['t,v\n2030-01-29,1\nsoon,1\n2030-01-31,1', 'Line 3: "soon" is not a valid time'],
  ['t,v\n2030-01-29,1\n2030-01-30,1\n2030-01-31,1O2', 'Line 4: "1O2" is not a number'],
  ['t,v\n2030-01-30,1 s\n2030-01-31,2 B', 'not use the same unit'],
  ['t,v\n2030-01-31,1,5', 'Line 2 has more than 2 columns'],
  ['t,v\n2030-01-31,"1', 'not valid CSV'],
])('refuses %j', (text, message) => expect(read(text)).toContain(message))

const table = (header: string, rowAt: (atMs: number, step: number) => string): string =>
  [header, ...Array.from({ length: 60 }, (_, step) => rowAt(AT_MS + step * 60_000, step))].join('\n')

it.each([
  [['a', 'b'], [], {}, table('t,queue,v', (t) => `${t},a,1\n${t},b,2`)],
  [['a', 'b'], [], {}, table('t,queue,v', (t) => `${t},a,1\n${t + 70},b,2`)],
  [['total', 'b'], [], {}, table('queue,t,v', (t) => `total,${t},1\nb,${t},2`)],
  [['10.0.10.1', '10.0.10.2'], [], {}, table('addr,t,v', (t) => `10.0.10.1,${t},1\n10.0.10.2,${t},2`)],
  [['0', '1'], [], {}, table('t,shard,v', (t) => `${t},0,1\n${t},1,2`)],
  [['0', '1'], [], { seriesBy: 'rack' }, table('t,rack,v', (t) => `${t},0,1\n${t},1,2`)],
  [['a x', 'a y', 'b x'], [], {}, table('t,host,disk,v', (t) => `${t},a,x,1\n${t},a,y,2\n${t},b,x,3`)],
  [['a', 'b'], ['state'], {}, table('t,state,queue,v', (t, i) => `${t},${i > 40 ? 'bad' : 'ok'},a,1\n${t},ok,b,2`)],
  [['bytes'], [], {}, table('bytes,ts', (t, i) => `${500_000_000 + i},${t}`)],
  [['column 1'], [], {}, table('', (t, i) => `${1_500_000_000 + i * i},${t}`)],
  [['load'], [], {}, table('# host;when;load', (t) => `a;${t};1`)],
  [['v'], ['sent'], { timeColumn: 'seen' }, table('sent,seen,v', (t) => `2030-01-01,${t},1`)],
])('finds the series %j, and reports %j as ignored', (names, ignoredColumns, options, text) =>
  expect(parseSeriesFile(text, { timeZone: 'UTC', ...options })).toMatchObject({
    value: { series: names.map((name) => ({ name, samples: 60 })), ignoredColumns, fromMs: AT_MS },
  }),
)
