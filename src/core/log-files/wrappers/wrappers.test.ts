import { describe, expect, it } from 'vitest'
import { Digester, memberNamesOf } from '..'

const START_MS = Date.UTC(2026, 2, 10, 9)
const ROWS = Array.from({ length: 8 }, (_, at) => {
  const atMs = START_MS + at * 1_000
  const iso = new Date(atMs).toISOString()
  const line = `${iso.replace('T', ' ').replace('Z', ' UTC')} [7] LOG:  file "${at}", at 2026-03-10 09:00:00 UTC`
  return { pod: `n${1 + (at % 2)}`, atMs, iso, line, ns: `${atMs}000000` }
})
type Row = (typeof ROWS)[number]

/** In chunks that end anywhere. */
function digestsOf(text: string) {
  const digester = new Digester()
  digester.beginFile('all')
  for (let at = 0; at < text.length; at += 777) digester.write(text.slice(at, at + 777))
  const digests = digester.finish().filter(({ entries }) => entries.length > 0)
  const names = memberNamesOf(digests.map(({ file }) => file))
  return digests.map((each, at) => ({ ...each, name: each.name || names[at] }))
}
const linesOf = (text: string) =>
  Object.fromEntries(
    digestsOf(text).map(({ name, entries }) => [name, entries.flatMap((each) => each.text.split('\n'))]),
  )

const each = (format: (row: Row) => unknown, rows = ROWS): string =>
  rows
    .map((row) => format(row))
    .map((line) => (typeof line === 'string' ? line : JSON.stringify(line)))
    .join('\n')
const of = (pod: string): Row[] => ROWS.filter((row) => row.pod === pod)
const quoted = (text: string): string => `"${text.replaceAll('"', '""')}"`
const PODS = ['n1', 'n2']
/** The second part ends with a space. */
const partsOf = (line: string): string[] => [line.slice(0, 15), line.slice(15, 32), line.slice(32)]
const inJournal = ({ pod, atMs, line }: Row) => ({
  __REALTIME_TIMESTAMP: `${atMs}000`,
  _HOSTNAME: pod,
  MESSAGE: Array.from(`${'\x1b[0m'.repeat(70)}${line}`, (character) => character.charCodeAt(0)),
})

describe('wrappers', () => {
  it('joins only the parts of one stream, and keeps a line whose end is missing', () => {
    const [first, second, third] = ROWS.map(({ line }) => line) as [string, string, string]
    const frames = [
      `stderr P ${first.slice(0, 40)}`,
      `stdout F ${second}`,
      `stderr F ${first.slice(40)}`,
      `stderr P ${third}`,
    ]
    const text = frames.map((frame) => `2026-03-10T09:00:00.123456789Z ${frame}`).join('\n')
    expect(Object.values(linesOf(text))).toEqual([[second, first, third]])
  })

  it('drops the mark of code with which a paste begins', () => {
    expect(Object.values(linesOf('`a.BrokenException: no\n\tat a.Main'))).toEqual([
      ['a.BrokenException: no', '\tat a.Main'],
    ])
  })

  it.each<[string, string]>([
    ['the journal’s arrays of bytes', each(inJournal)],
    ['arrays of bytes in a document', each((row) => JSON.stringify(inJournal(row), null, 2))],
    [
      'lines that a runtime has split, among other pods’ parts',
      [0, 2, 4, 6]
        .flatMap((first) =>
          [0, 1, 2].map((at) =>
            each(
              ({ pod, iso, line }) => `[pod/${pod}/pg] ${iso} stderr ${at < 2 ? 'P' : 'F'} ${partsOf(line)[at]}`,
              ROWS.slice(first, first + 2),
            ),
          ),
        )
        .join('\n'),
    ],
    [
      'parts that a collector has marked',
      each(({ pod, iso, line }) =>
        partsOf(line)
          .map((log, at) => JSON.stringify({ time: iso, stream: 'stderr', logtag: at < 2 ? 'P' : 'F', log, pod }))
          .join('\n'),
      ),
    ],
    [
      'the parts in Docker’s files',
      PODS.map((pod) => {
        const records = of(pod).flatMap(({ iso, line }) =>
          partsOf(`${line}\n`).map((log) => JSON.stringify({ log, stream: 'stderr', time: iso })),
        )
        return `==> ${pod}/json.log <==\n${records.join('\n')}\n`
      }).join(''),
    ],
    ['labelled JSON Lines', each(({ pod, line, iso }) => ({ labels: { app: 'pg', pod }, line, timestamp: iso }))],
    ['fields of unknown names', each(({ pod, line, atMs }) => ({ wann: atMs, wer: pod, was: line, level: 'info' }))],
    [
      'a record in a record',
      each(({ pod, line, iso }) => ({ host: pod, message: JSON.stringify({ log: `${line}\n`, time: iso }) })),
    ],
    [
      'a document',
      JSON.stringify(
        {
          events: ROWS.map(({ pod, line, atMs }) => ({
            logStreamName: pod,
            timestamp: atMs,
            message: line,
            ingestionTime: atMs + 9_000,
          })),
        },
        null,
        2,
      ),
    ],
    [
      'a document on one line',
      JSON.stringify(ROWS.map(({ pod, line, ns }) => ({ line, timestamp: ns, fields: { pod } }))),
    ],
    [
      'streams of pairs',
      JSON.stringify({
        data: { result: PODS.map((pod) => ({ stream: { pod }, values: of(pod).map(({ ns, line }) => [ns, line]) })) },
      }),
    ],
    [
      'lists of names and values',
      JSON.stringify({
        results: ROWS.map(({ pod, line, iso }) =>
          Object.entries({ '@timestamp': iso, '@logStream': pod, '@message': line }).map(([field, value]) => ({
            field,
            value,
          })),
        ),
      }),
    ],
    ['CSV', `\uFEFFDate,Host,Service,Content\r\n${each(({ pod, line, iso }) => `${iso},${pod},pg,${quoted(line)}\r`)}`],
    ['CSV with semicolons', `sep=;\nmessage;logStream\n${each(({ pod, line }) => `${quoted(line)};db/${pod}/pg.log`)}`],
    [
      'CSV below a title',
      `Export, of today\r\rtime, host, line\r${each(({ pod, line, iso }) => `${iso}, ${pod}, ${quoted(line)}`).replaceAll('\n', '\r')}`,
    ],
    ['a document in a fence', `\`\`\`json\n${JSON.stringify(ROWS, null, 2)}\n\`\`\``],
    ['logfmt', each(({ pod, line, iso }) => `ts=${iso} host=${pod} line=${JSON.stringify(line)}`)],
    [
      'a runtime’s files with short times',
      PODS.map((pod) => `==> ${pod}/0.log <==\n${each(({ iso, line }) => `${iso} stderr F ${line}`, of(pod))}\n`).join(
        '',
      ),
    ],
    ['pod and container', `+ n1 › pg\n${each(({ pod, line }) => `shop ${pod} pg ${line}`)}`],
    ['time and stream', each(({ pod, line, iso }) => `${iso.replace('Z', '000+00:00')} ${pod} ${line}`)],
    ['labels', each(({ pod, line, iso }) => `${iso} {app="pg", pod="${pod}"}  ${line}`)],
    ['two times', each(({ pod, line, iso, atMs }) => `${atMs}\t${iso}\t${pod}\t${line}`)],
    ['grep', each(({ pod, line, atMs }) => `logs/${pod}.log${atMs % 3_000 ? ':12:' : '-13-'}${line}`)],
    [
      'grep over journals',
      each(({ pod, line, iso }) => `syslog:Mar 10 ${iso.slice(11, 19)} ${pod} postgres[7]: ${line}`),
    ],
    ['tail', PODS.map((pod) => `==> ${pod}/pg.log <==\n${each(({ line }) => line, of(pod))}\n`).join('\n')],
  ])('finds the members and their lines in %s', (_what, text) => {
    expect(linesOf(text)).toEqual(Object.fromEntries(PODS.map((pod) => [pod, of(pod).map(({ line }) => line)])))
    expect(digestsOf(text)[0]?.entries.map(({ atMs }) => atMs)).toEqual(of('n1').map(({ atMs }) => atMs))
  })

  it.each(['> ', '│ postgres ', '> > ', '12:'])('removes %s, and takes no member from it', (prefix) => {
    const lines = ['2026-03-10 09:00:00,000 ERROR: Error communicating with DCS', 'Traceback (most recent call last):']
    expect(linesOf(lines.map((line) => prefix + line).join('\n'))).toEqual({ all: lines })
  })

  it('finds records after a long trace, and a document beyond the sample', () => {
    const trace = '+ NODE_PORT=3306\n'.repeat(2_500)
    expect(linesOf(trace + each(({ line }) => ({ log: `${line}\n`, file: '/a.log' })))['all'].slice(-8)).toEqual(
      ROWS.map(({ line }) => line),
    )
    const many = Array.from({ length: 300 }, () => ROWS).flat()
    expect(digestsOf(JSON.stringify(many, null, 1))).toMatchObject([{ lineCount: 1_200 }, { lineCount: 1_200 }])
  })

  it('dates a line without a time by its record', () => {
    const text = each(({ ns }) => ({ timestamp: ns, line: 'INFO: no action' }))
    expect(digestsOf(text)[0]?.entries[1]).toMatchObject({ text: 'INFO: no action', atMs: START_MS + 1_000 })
  })

  const forged = (row: Row): string[] => [
    JSON.stringify({ log: row.line, pod: row.pod }),
    `${row.pod} ${row.line}`,
    '==> x <==',
  ]
  it.each<[string, string]>([
    [
      'MongoDB',
      each(({ iso, line }) => ({
        t: { $date: iso },
        s: 'I',
        c: 'COMMAND',
        ctx: 'conn1',
        msg: 'Slow',
        attr: { a: [{ line, iso }] },
      })),
    ],
    ['etcd', each(({ iso, pod }) => ({ level: 'info', ts: iso, caller: 'a.go:1', msg: 'peer', host: pod }))],
    [
      'jsonlog',
      each(({ iso, line, pod }) => ({ timestamp: iso, remote_host: pod, error_severity: 'LOG', message: line })),
    ],
    [
      'CloudNativePG',
      each(({ iso, line }) => ({ level: 'info', ts: iso, logger: 'pg_ctl', msg: line, logging_pod: 'pg-1' })),
    ],
    [
      'csvlog',
      each(({ iso, line, pod }) => `${iso.replace('T', ' ').replace('Z', ' UTC')},"${pod}","db",7,LOG,${quoted(line)}`),
    ],
    ['Docker', `a=1 b=2\n${each(({ iso, pod }) => `time="${iso}" level=error msg="no leader" node=${pod}`)}`],
    ['a prefix with two times', each(({ line }) => `${line.slice(0, 32)}2026-03-10 09:00:00 UTC LOG:  checkpoint`)],
    ['a greeting with a comma', 'Hello, here it is\n2026-03-10 09:00:00,000 INFO: no action'],
    ['a prefix with the user', each(({ line, pod }) => `${pod}@shop ${line}`)],
    [
      'a client’s statement',
      ["2026-03-10  9:00:00 7 [ERROR] Slave SQL: Query: 'select", ...ROWS.flatMap(forged)].join('\n'),
    ],
  ])('leaves %s as it is', (_what, text) => {
    expect(linesOf(text)).toEqual({ all: text.split('\n') })
  })
})
