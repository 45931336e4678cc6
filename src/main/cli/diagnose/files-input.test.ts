/** `quorate diagnose --logs` on bundles: whose log each file is, in which zone, and what is skipped. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterAll, describe, expect, it } from 'vitest'
import { runProgram } from '../program'

const root = mkdtempSync(path.join(os.tmpdir(), 'quorate-log-bundles-'))
afterAll(() => rmSync(root, { recursive: true }))

type Files = Record<string, Uint8Array | readonly string[]>
type Log = readonly (readonly [second: number, text: string])[]

function folderOf(files: Files): string {
  const folder = mkdtempSync(path.join(root, 'run-'))
  for (const [name, lines] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true })
    writeFileSync(path.join(folder, name), lines instanceof Uint8Array ? lines : lines.join('\n'))
  }
  return folder
}

async function run(...words: string[]) {
  const printed = { out: '', err: '' }
  const write = { out: (text) => (printed.out += text), err: (text) => (printed.err += text) }
  const options = { version: '1.0.0', dataDirectory: root, environment: {}, write, simulator: { isTerminal: false } }
  const code = await runProgram(['diagnose', '--logs', '--json', '--timezone', 'UTC', ...words], options)
  return { code, ...printed, ...JSON.parse(printed.out || '{}') }
}
const reportOf = (files: Files, ...flags: string[]) => run(folderOf(files), ...flags)

const at = (second: number): number => Date.UTC(2026, 2, 10, 9) + second * 1_000
const wall = (second: number, hours = 0): string =>
  new Date(at(second + hours * 3_600)).toISOString().slice(0, 23).replace('T', ' ')
const postgres = (log: Log, zone = 'UTC', hours = 0) =>
  log.map(([second, text]) => `${wall(second, hours)} ${zone} [7] ${text}`)
const patroni = (log: Log, hours = 0) =>
  log.map(([second, text]) => `${wall(second, hours).replace('.', ',')} INFO: ${text}`)
const journal = (host: string, log: Log) =>
  patroni(log).map((line) => `Mar 10 ${line.slice(11, 19)} ${host} patroni[5]: ${line}`)

const PG1: Log = [
  [0, 'LOG:  database system is ready to accept connections'],
  [600, 'PANIC:  could not write to file "pg_wal/xlogtemp.7": No space left on device'],
  [600.1, 'LOG:  WAL writer process (PID 8) was terminated by signal 6: Aborted'],
  [601, 'LOG:  database system is shut down'],
]
const PG2: Log = [
  [1, 'LOG:  database system is ready to accept read-only connections'],
  [600.2, 'FATAL:  could not receive data from WAL stream: server closed the connection unexpectedly'],
  [630, 'LOG:  received promote request'],
  [630.1, 'LOG:  selected new timeline ID: 2'],
  [631, 'LOG:  database system is ready to accept connections'],
]
const MANAGER1: Log = [10, 590].map((second) => [second, 'no action. I am (pg1), the leader with the lock'])
const MANAGER2: Log = [
  [10, 'Lock owner: pg1; I am pg2'],
  [629.9, 'promoted self to leader by acquiring session lock'],
  [640, 'no action. I am (pg2), the leader with the lock'],
]
const [pg1, pg2, manager1, manager2] = [postgres(PG1), postgres(PG2), patroni(MANAGER1), patroni(MANAGER2)]
const FAILOVER = {
  members: [{ name: 'pg1' }, { name: 'pg2' }],
  incidents: [{ title: expect.stringMatching(/pg1.*pg2/), rootCause: { kind: 'disk-full' } }],
}
const zonesOf = ({ files }): string[] =>
  files.map(({ member, program, zone, zoneSource }) => [member, program, zone, zoneSource].join(' '))

describe('diagnose --logs on a bundle', { timeout: 60_000 }, () => {
  const records = [PG1, PG2]
    .flatMap((log, index) =>
      log.map(([second], line) => ({ second, pod: `pg${index + 1}`, text: postgres(log)[line] })),
    )
    .sort((one, other) => other.second - one.second)
  const hourly = (member: string, lines: readonly string[]) =>
    Array.from({ length: 500 }, (_, hour) => [
      `${member}/postgresql-${wall(0, -hour).slice(0, 13).replace(' ', '_')}.log`,
      hour === 0 ? lines : postgres([[0, 'LOG:  checkpoint starting: time']], 'UTC', -hour),
    ])

  it.each<[string, Files]>([
    [
      'names with the program',
      {
        'pg1-patroni.log': manager1,
        'pg1-postgresql.log': pg1,
        'pg2-patroni.log': manager2,
        'pg2-postgresql.log': pg2,
      },
    ],
    [
      'a folder for each program',
      {
        'patroni/pg1.log': manager1,
        'patroni/pg2.log': manager2,
        'postgresql/pg1.log': pg1,
        'postgresql/pg2.log': pg2,
      },
    ],
    [
      'journals that name the host',
      { a: journal('db1', MANAGER1), b: journal('db2', MANAGER2), 'pg1.log': pg1, 'pg2.log': pg2 },
    ],
    ['joined files', { all: [...manager1, ...pg1, ...manager2, ...pg2] }],
    [
      'an export that is newest first',
      {
        'x.csv': [
          'time,host,message',
          ...records.map(({ second, pod, text }) => `${at(second)},${pod},"${text.replaceAll('"', '""')}"`),
        ],
      },
    ],
    ['500 hourly files of each member', Object.fromEntries([...hourly('pg1', pg1), ...hourly('pg2', pg2)])],
  ])('finds two members and one failover in %s', async (_what, files) => {
    const report = await reportOf(files)
    report.members.sort((one, other) => one.name.localeCompare(other.name))
    expect(report).toMatchObject({ ...FAILOVER, skipped: [] })
    expect(new Set(report.files.map(({ file }) => file)).size).toBe(Object.keys(files).length)
  })

  it('numbers the members of joined files that name none', async () => {
    expect(await reportOf({ all: [...pg1, ...pg2] })).toMatchObject({ members: [{ name: 'all-1' }, { name: 'all-2' }] })
    expect(await reportOf({ all: [...pg2.slice(2), ...pg1] })).toMatchObject({ members: [{ name: 'all' }] })
  })

  it('keeps a program’s name where it joins nothing', async () => {
    const { members } = await reportOf({ 'postgres-1.log': pg1, 'postgres-2.log': pg2 })
    expect(members).toMatchObject([{ name: 'postgres-1' }, { name: 'postgres-2' }])
  })

  it('takes each manager’s zone from its server’s log', async () => {
    const report = await reportOf({
      'pg1/patroni.log': patroni(MANAGER1, 1),
      'pg1/postgresql.log': postgres(PG1, 'CET', 1),
      'pg2/patroni.log': patroni(MANAGER2, -5),
      'pg2/postgresql.log': postgres(PG2, 'EST', -5),
    })
    expect(report).toMatchObject(FAILOVER)
    expect(zonesOf(report)).toEqual([
      'pg1 patroni +01:00 inferred',
      'pg1 postgres +01:00 stated',
      'pg2 patroni -05:00 inferred',
      'pg2 postgres -05:00 stated',
    ])
  })

  const unzoned = (log: Log, hours: number) => postgres(log, 'CST', hours)
  it.each([
    [
      [5.5, 0, -5],
      ['+05:30', 'UTC', '-05:00'],
    ],
    [
      [8, 0, 0],
      ['+08:00', 'UTC', 'UTC'],
    ],
    [
      [0, 0, -3],
      ['UTC', 'UTC', '-03:00'],
    ],
    [
      [0, 0, -10.5],
      ['+10:30', '+10:30', 'UTC'],
    ],
  ])('chooses the reference among clocks at %j, in any order', async (hours, zones) => {
    const logs = { a: unzoned(PG1, hours[0]), b: unzoned(PG2, hours[1]), c: unzoned(PG2.slice(0, 2), hours[2]) }
    const folder = folderOf(logs)
    const paths = Object.keys(logs).map((name) => path.join(folder, name))
    const report = await run(...paths)
    expect(report.files.map(({ zone }) => zone)).toEqual(zones)
    expect(await run(...paths.toReversed())).toEqual(report)
  })

  it('matches no zone that does not exist', async () => {
    expect(await reportOf({ pg1, pg2: unzoned(PG2, -10.5) })).toMatchObject({
      shiftedMembers: [],
      unalignedMembers: ['pg2'],
    })
  })

  it('counts an entry once that is logged in several formats', async () => {
    const error = 'ERROR:  column "a" does not exist'
    const log: Log = [[0, 'LOG:  starting PostgreSQL 16.2'], PG1[0], [5.5, error], [5.5, error]]
    const rows = log.map(([second, text]) => [`${wall(second)} UTC`, ...text.split(':  ')])
    const report = await reportOf({
      'pg.log': postgres(log).map((line) => line.replace(/\.\d+ UTC/, ' UTC').replace(/exist$/, '$& at character 8')),
      'pg.csv': rows.map(([time, level, text]) => `${time},,,7,,,,,,,,${level},,"${text.replaceAll('"', '""')}",,`),
      'pg.json': rows.map(([timestamp, error_severity, message]) =>
        JSON.stringify({ timestamp, error_severity, message }),
      ),
    })
    const alone = await reportOf({ 'pg.csv': readFileSync(report.files[0].file) })
    expect(report.timeline).toEqual(alone.timeline)
    expect(report.otherErrors).toEqual(alone.otherErrors)
  })

  it('refuses for the files that it could not read, whatever junk lies beside them', async () => {
    const tar = (body: Uint8Array) => execFileSync('tar', ['-cf', '-', '-C', folderOf({ in: body }), 'in'])
    const junk = { README: ['It failed. ERROR everywhere'], 'dpkg.log': [`${wall(0)} status installed less`] }
    const cut = gzipSync(Array(2_000).fill(pg1).flat().join('\n')).subarray(0, -20)
    const deep = tar(tar(tar(Buffer.from(pg1.join('\n')))))
    const refusal = (text: RegExp) => ({ code: 2, out: expect.stringMatching(text) })
    expect(await reportOf({ cut, ...junk })).toMatchObject(refusal(/cut is a damaged/))
    expect(await reportOf({ a: deep, b: deep, ...junk })).toMatchObject(refusal(/a.in.in .*nested.*b.in.in .*nested/))
    const excerpt = ['PANIC:  could not locate a valid checkpoint record']
    expect(await reportOf({ cut, excerpt })).toMatchObject({ code: 1, skipped: [{ reason: 'damaged' }] })
    const undetected = [`${wall(0)} something happened`]
    expect(await reportOf({ cut, undetected }, '--engine', 'redis')).toMatchObject({ skipped: [{ reason: 'damaged' }] })
  })

  it('never finds that nothing failed beside a damaged file', async () => {
    const calm = postgres(PG1.slice(0, 1))
    const whole = execFileSync('tar', ['-cf', '-', '-C', folderOf({ a: calm, b: pg1 }), 'a', 'b'])
    expect(await reportOf({ calm })).toMatchObject({ code: 0 })
    for (const cut of [whole.subarray(0, 1_024), whole.subarray(0, 1_224), gzipSync(whole).subarray(0, 40)])
      expect(await reportOf({ calm, cut })).toMatchObject({ code: 1, incidents: [], skipped: [{ reason: 'damaged' }] })
  })

  it('lists another program’s log by a name that is its own', async () => {
    const redis = ['7:M 10 Mar 2026 09:00:00.000 * Ready to accept connections']
    const others = ['pg2/cache.log', 'r1/redis.log', 'r1/sentinel.log', 'r2/redis.log', 'r2/sentinel.log']
    const folder = folderOf({
      'pg1/pg.log': [...manager1, ...pg1],
      'pg2/pg.log': pg2,
      ...Object.fromEntries(others.map((name) => [name, redis])),
    })
    const { ignored } = await run(folder, '--member', 'tokyo=pg2')
    expect(ignored).toEqual(others.map((name) => path.join(folder, name)))
    expect(
      await reportOf({ 'pg1.log': pg1, 'pg2.log': pg2, 'cache.log': redis }, '--engine', 'postgres'),
    ).toMatchObject({ ignored: ['cache'] })
  })

  it('lets the user correct members and zones', async () => {
    const files = { 'x/a.log': pg1, 'y/b.log': postgres(PG2, 'CST', 8) }
    expect(zonesOf(await reportOf(files))).toContain('b postgres +08:00 matched')
    const report = await reportOf(
      files,
      '--member',
      'pg1=x/*.log',
      '--member',
      'pg2=b',
      '--timezone',
      'pg2=Asia/Shanghai',
    )
    expect(report).toMatchObject(FAILOVER)
    expect(zonesOf(report)).toContain('pg2 postgres Asia/Shanghai given')
    for (const flags of [
      ['--member', 'pg1=z'],
      ['--member', 'pg1'],
      ['--timezone', 'a=Mars'],
    ])
      expect(await reportOf(files, ...flags)).toMatchObject({ code: 2 })
  })

  it.skipIf(process.platform === 'win32')('reads the store’s log, and lists what it skips', async () => {
    const slow = {
      level: 'warn',
      ts: new Date(at(5)).toISOString(),
      caller: 'wal/wal.go:1',
      msg: 'slow fdatasync',
      took: '4s',
    }
    const folder = folderOf({
      'pg1/pg.log': pg1,
      'pg2/pg.log': pg2,
      'pg1/etcd.log': [JSON.stringify(slow)],
      'pg1/dpkg.log': ['bash', 'gzip', 'less', 'postgresql-16'].map((name) => `${wall(0)} status installed ${name}`),
      'pg1/pg.conf': ['port = 5432'],
      'pg2/empty.log': [],
    })
    symlinkSync(folder, path.join(folder, 'loop'))
    execFileSync('mkfifo', [path.join(folder, 'pipe')])
    const report = await run(folder, path.join(folder, 'missing'))
    // The store's slow disk is an incident of its own.
    expect(report).toMatchObject({
      ...FAILOVER,
      incidents: [...FAILOVER.incidents, { rootCause: { kind: 'slow-disk' } }],
    })
    expect(zonesOf(report)).toContain('pg1-etcd etcd UTC stated')
    expect(Object.fromEntries(report.skipped.map(({ file, reason }) => [path.basename(file), reason]))).toEqual({
      'dpkg.log': 'other-program',
      'pg.conf': 'not-a-log',
      'empty.log': 'empty',
      loop: 'special',
      pipe: 'special',
      missing: 'unreadable',
    })
    expect(await run(path.join(folder, 'missing'))).toMatchObject({ code: 6 })
  })

  it('takes the store’s lines out of a shared journal', async () => {
    const store = [
      'Mar 10 09:00:20 db1 etcd[9]: {"level":"warn","ts":"2026-03-10T09:00:20Z","caller":"a.go:1","msg":"slow fdatasync"}',
      'Mar 10 09:00:21 db1 systemd[1]: etcd.service: Main process exited, code=killed, status=9/KILL',
    ]
    const report = await reportOf({ journal: journal('db1', MANAGER1).toSpliced(1, 0, ...store) })
    expect(report.members).toMatchObject([{ name: 'db1', lineCount: 2 }])
    expect(zonesOf(report)).toContainEqual(expect.stringMatching(/^db1-etcd etcd/))
  })

  it.each([
    [
      'mongodb',
      '2019-03-10T09:00:00.000+0000 E STORAGE  [initandlisten] Failed to set up listener: Address already in use',
    ],
    ['mongodb', 'Mon Aug  5 20:21:42 [initandlisten] ERROR: listen(): bind() failed errno:98'],
    ['etcd', '2019-03-10 09:00:00.000000 C | etcdmain: member 1a has already been bootstrapped'],
    ['patroni', '│ postgres 2026-03-10 09:00:00,000 ERROR: Error communicating with DCS'],
    ['postgres', '2026-03-10 09:00:00.000 UTC [1] FATAL: database files are incompatible with server'],
    ['postgres', '> PANIC: could not locate a valid checkpoint record'],
    [
      'redis',
      'redis 09:00:00.12 INFO  ==> ** Starting Redis **\n1:M 10 Mar 2026 09:00:00.200 # Bad file format reading the append only file',
    ],
  ])('detects %s in %s', async (engine, paste) => {
    expect(await run(path.join(folderOf({ paste: [paste] }), 'paste'))).toMatchObject({ engine, code: 1 })
  })

  it('says that a log is translated', async () => {
    const report = await reportOf({
      pg1,
      pg2: postgres([[1, 'LOG:  Datenbanksystem ist bereit, um Verbindungen anzunehmen']]),
    })
    expect(report.translatedMembers).toEqual(['pg2'])
  })

  it('masks e-mail addresses, and the documents in MongoDB’s text format', async () => {
    const errors = postgres([
      [1, 'ERROR:  customer someone@example.org has no card'],
      [2, 'someone@example.org@shop FATAL:  password authentication failed for user "someone@example.org"'],
    ])
    const duplicate = '2019-03-10T09:00:00.000+0000 E WRITE    [conn1] insert failed: dup { name: "someone" }'
    for (const log of [errors, [duplicate]]) {
      const { out } = await reportOf({ log })
      expect(out).toMatch(/has no card|insert failed/)
      expect(out).not.toContain('someone')
    }
  })
})
