/** `quorate diagnose --logs`, from the bytes of a file to what is printed. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterAll, describe, expect, it } from 'vitest'
import { readRecording } from '#console/recordings/format/file'
import { runProgram } from '../program'

const root = mkdtempSync(path.join(os.tmpdir(), 'quorate-log-files-'))
afterAll(() => rmSync(root, { recursive: true }))

type Files = Record<string, Buffer | readonly string[]>

async function run(files: Files, ...flags: string[]) {
  const folder = mkdtempSync(path.join(root, 'run-'))
  const paths = Object.entries(files).map(([name, content]) => {
    const file = path.join(folder, name)
    mkdirSync(path.dirname(file), { recursive: true })
    writeFileSync(file, Buffer.isBuffer(content) ? content : content.join('\n'))
    return file
  })
  const printed = { out: '', err: '' }
  const write = { out: (text) => (printed.out += text), err: (text) => (printed.err += text) }
  const options = { version: '1.0.0', dataDirectory: folder, environment: {}, write, simulator: { isTerminal: false } }
  const code = await runProgram(['diagnose', '--logs', ...paths, ...flags], options)
  return { code, ...printed }
}
const reportOf = async (files: Files, ...flags: string[]) => JSON.parse((await run(files, '--json', ...flags)).out)

const timeAt = (seconds: number): number => Date.UTC(2026, 2, 1, 12) + seconds * 1_000
const isoAt = (seconds: number): string => new Date(timeAt(seconds)).toISOString()
const lineAt = (seconds: number, text: string): string =>
  `${isoAt(seconds).replace('T', ' ').replace('Z', ' UTC')} [7] ${text}`

const PRIMARY = [
  [0, 'LOG:  database system is ready to accept connections'],
  [600, 'PANIC:  could not write to file "pg_wal/xlogtemp.7": No space left on device'],
  [600.1, 'LOG:  WAL writer process (PID 8) was terminated by signal 6: Aborted'],
  [601, 'LOG:  database system is shut down'],
] as const
const STANDBY = [
  [1, 'LOG:  database system is ready to accept read-only connections'],
  [600.2, 'FATAL:  could not receive data from WAL stream: server closed the connection unexpectedly'],
  [630, 'LOG:  received promote request'],
  [630.1, 'LOG:  selected new timeline ID: 2'],
  [631, 'LOG:  database system is ready to accept connections'],
] as const
const [pg1, pg2] = [PRIMARY, STANDBY].map((lines) => lines.map(([seconds, text]) => lineAt(seconds, text)))
const framed = (frame: (member: string, iso: string) => string): Files => ({
  all: [PRIMARY, STANDBY].flatMap((lines, at) =>
    lines.map(([seconds, text]) => frame(`pg${at + 1}`, isoAt(seconds)) + lineAt(seconds, text)),
  ),
})

describe('diagnose --logs', { timeout: 60_000 }, () => {
  it('does not blame a standby that was stopped long after its primary had failed', async () => {
    const stop = [
      lineAt(605, 'FATAL:  could not connect to the primary server: Connection refused'),
      lineAt(695, 'FATAL:  could not connect to the primary server: Connection refused'),
      lineAt(700, 'LOG:  received fast shutdown request'),
      lineAt(701, 'LOG:  database system is shut down'),
    ]
    const primary = [pg1[0], lineAt(599, 'LOG:  checkpoint starting: time')]
    const { out } = await run({ pg1: primary, pg2: [...pg2.slice(0, 2), ...stop] })
    expect(out).toContain('pg1 and pg2 went down')
    expect(out).not.toMatch(/^Cause .*stopped/m)
  })

  it.each<[string, Files]>([
    ['two files', { 'pg1.log': pg1, 'pg2.log': pg2 }],
    ['a folder for each member', { 'pg1/log/postgresql.log': pg1, 'pg2/log/postgresql.log': pg2 }],
    ['a rotated gzip file', { 'pg1.log': pg1.slice(2), 'pg1.log.1.gz': gzipSync(pg1.slice(0, 2).join('\n')), pg2 }],
    ['UTF-16 with CRLF', { pg1: Buffer.from(`\uFEFF${pg1.join('\r\n')}`, 'utf16le'), pg2 }],
    ['journalctl', framed((member, iso) => `Mar 01 ${iso.slice(11, 19)} ${member} postgres[7]: `)],
    ['docker compose logs', framed((member) => `\u001B[36m${member}  | \u001B[0m`)],
    ['kubectl logs', framed((member, iso) => `[pod/${member}/postgres] ${iso.replace('Z', '000000Z')} `)],
  ])('finds a failover and its cause in %s', async (_what, files) => {
    const report = await reportOf(files)
    expect(report).toMatchObject({
      engine: 'postgres',
      assumedTimeZone: null,
      incidents: [{ title: expect.stringMatching(/pg1.*pg2/), rootCause: { kind: 'disk-full' } }],
    })
    expect(Math.abs(report.incidents[0].sinceMs - timeAt(600))).toBeLessThan(2_000)
  })

  it('aligns the timeline by the width of the names on screen', async () => {
    const { out } = await run({ pg1, 数据库: pg2 })
    expect(out).toMatch(/\d {2}pg1 {5}\S[^]*\d {2}数据库 {2}\S/)
  })

  it('says which zone it assumed', async () => {
    const local = { pg1: pg1.map((each) => each.replace(' UTC', '')) }
    expect(await reportOf(local, '--timezone', 'Asia/Shanghai')).toMatchObject({
      assumedTimeZone: 'Asia/Shanghai',
      members: [{ period: { fromMs: timeAt(-8 * 3_600) } }],
    })
  })

  it.each([
    ['PostgreSQL', ['FATAL:  data directory "/data" has invalid permissions'], 'mode 0700 or 0750'],
    ['PostgreSQL', ['  FATAL:  could not create any TCP/IP sockets'], /Cause +Unknown[^]*any TCP\/IP sockets/],
    ['Redis', ['*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***', ">>> 'requirepas hunter2'"], 'Correct the setting'],
    [
      'Patroni',
      ['ERROR: Error communicating with DCS', 'INFO: demoted self because DCS is not accessible'],
      'Check that the store has a quorum',
    ],
  ])('answers a paste from %s without timestamps, and invents no time', async (engine, paste, answer) => {
    const { code, out } = await run({ paste })
    expect(out).toMatch(answer)
    expect(out).toContain(`Read as ${engine}`)
    expect(out).not.toMatch(/1970|\d\d:\d\d|hunter2/)
    expect(code).toBe(1)
  })

  const redisStart = (...lines: string[]): string[] =>
    ['oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo', ...lines].map((each) => `7:M 01 Mar 2026 12:00:00.000 # ${each}`)

  it('quotes the error of a failed start, and not the advice before it', async () => {
    const cache = redisStart(
      'WARNING: The TCP backlog setting of 511 cannot be enforced',
      'Without memory overcommit, a background save may fail',
      'Critical error while loading ACLs. Exiting.',
    )
    expect((await run({ cache })).out).toMatch(/Cause +“Critical error/)
  })

  it.each<[RegExp, Files, ...string[]]>([
    [/Next step\s+Find the process/, { cache: redisStart('bind: Address already in use') }],
    [
      /zone was inferred from log lines/,
      { cache: [...redisStart(), '7:signal-handler (1772366401) Received SIGTERM'] },
    ],
    [/from Redis, not PostgreSQL/, { cache: redisStart() }, '--engine', 'postgres'],
    [/skipped because they are empty:\s+\S+pg2/, { pg1, pg2: [] }],
  ])('says %s', async (text, files, ...flags) => {
    expect((await run(files, ...flags)).out).toMatch(text)
  })

  it('reports a replica’s full sync only if it repeats', async () => {
    const sync = '7:S 01 Mar 2026 12:00:01.000 * Partial resynchronization not possible (no cached master)'
    const started = redisStart('Ready to accept connections')
    expect(await run({ cache: [...started, sync] })).toMatchObject({ code: 0 })
    expect(await run({ cache: [...started, ...Array(12).fill(sync)] })).toMatchObject({ code: 1 })
  })

  const TIMEOUT = 'ERROR:  canceling statement due to statement timeout'
  const busy = (from: number, to: number): string[] =>
    Array.from({ length: to - from }, (_, at) => lineAt(from + at, at % 300 ? `LOG:  duration: ${at} ms` : TIMEOUT))

  it('reports no failure for steady errors', async () => {
    expect(await run({ pg1: busy(0, 30_000) })).toMatchObject({ code: 0 })
  })

  it('dates and counts a surge in a log that is too large to keep', async () => {
    const flood = Array.from({ length: 5_000 }, (_, at) => lineAt(15_000 + at / 20, TIMEOUT))
    const files = { pg1: [...busy(0, 15_000), ...flood, ...busy(16_000, 30_000)] }
    expect((await run(files)).out).toMatch(/×5000: canceling statement/)
    expect(await reportOf(files)).toMatchObject({
      incidents: [{ sinceMs: timeAt(15_000), loss: { verdict: 'unknown' } }],
    })
  })

  it('saves a recording that can be read', async () => {
    const file = path.join(root, 'saved.qrec')
    await run({ pg1, pg2 }, '--save', file)
    expect(await readRecording(readFileSync(file), () => undefined)).toMatchObject({ ok: true })
    expect(await run({ pg1 }, '--save', file)).toMatchObject({ code: 6 })
  })

  it.each<[string, Files, ...string[]]>([
    ['does not look like a log', { notes: ['# Running postgres', 'If the start fails, call us.'] }],
    ['is a binary file', { core: Buffer.from(Array.from({ length: 999 }, (_, at) => at + 1)) }],
    ['without a byte order mark', { pg1: Buffer.from(pg1.join('\n'), 'utf16le') }],
    ['The log is empty', { pg1: [] }],
    ['damaged or incomplete gzip', { pg1: gzipSync(pg1.join('\n')).subarray(0, 60) }],
    ['could not be detected', { app: ['2026-03-01 12:00:00 hello'] }],
    ['--since excludes every line', { pg1 }, '--since', '2026-03-05'],
    ['No log was found', {}, mkdtempSync(path.join(root, 'empty-'))],
    ['is not a time zone', { pg1 }, '--timezone', 'Mars'],
    ['is not a supported engine', { pg1 }, '--engine', 'oracle'],
    ['cannot be used with --logs', { pg1 }, '--hosts', 'db1'],
  ])('refuses with "%s"', async (message, files, ...flags) => {
    expect(await run(files, ...flags)).toMatchObject({ code: 2, err: expect.stringContaining(message) })
  })
})
