/** The host's script runs in a real shell, on files in a folder. The system's programs are stand-ins. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { gzipSync } from 'node:zlib'
import { describe, expect, onTestFinished, test } from 'vitest'
import { entryText, type LogQuery } from '#contract/logs'
import type { Service } from '#contract/operation-settings'
import { ok } from '#core/base'
import { ApiClient, Kubernetes } from '#main/kubernetes'
import { MockApiServer, podOf } from '#main/kubernetes/mock.fixture'
import { PRIVILEGES } from '#main/ssh/shell'
import { engineOf } from '../../engines/driver-table'
import { Logs, type LogsPorts } from '.'
import { hostPlace } from '../../hosts/places/host'
import { podPlace } from '../../hosts/places/pod'

const NOON = Date.parse('2025-07-01T12:00:00Z')
const iso = (seconds: number): string => new Date(NOON + seconds * 1_000).toISOString()
const pg = (seconds: number, text: string): string =>
  `${iso(seconds).replace('T', ' ').replace('Z', ' UTC')} [7] ${text}\n`

const unused = () => Promise.reject(new Error('unused'))

function member(engine: string, service: Partial<Service> = {}, ports: Partial<LogsPorts> = {}) {
  const folder = mkdtempSync(path.join(tmpdir(), "quorate member's "))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const at = (name: string): string => path.join(folder, name)
  const write = (name: string, content: string | Buffer, seconds = 100): void => {
    writeFileSync(at(name), content, { mode: 0o755 })
    utimesSync(at(name), new Date(iso(seconds)), new Date(iso(seconds)))
  }
  const program = (name: string, script: string): void => write(name, `#!/bin/sh\n${script}`)
  for (const name of ['sudo', 'docker', 'systemctl', 'pgrep']) program(name, 'exit 1')
  program('journalctl', 'echo -')
  const env = { PATH: `${folder}:${process.env['PATH']}`, TZ: 'CET-1CEST,M3.5.0,M10.5.0/3' }
  const logs = new Logs({
    nameOf: (id) => id,
    nowMs: Date.now,
    hosts: {
      placesOf: () => [
        hostPlace({ host: 'db1', ...service, logFiles: (service.logFiles ?? ['db.log']).map(at) }, unused, unused),
      ],
      read: async (_host, script) =>
        ok({
          exitCode: 0,
          output: spawnSync('sh', ['-c', `exec 2>&1\n${PRIVILEGES}\n${script}`], {
            env,
            maxBuffer: 1e7,
          }).stdout.toString(),
        }),
    },
    membersOf: () => [{ id: 'n1', name: 'n1' }],
    storeOf: () => null,
    engineOf: () => engineOf({ engine }),
    clockOffsetMs: () => 0,
    inspect: () => Promise.reject(new Error('It is down.')),
    ...ports,
  })
  const read = (query: Partial<LogQuery> = {}) =>
    logs.read({ clusterId: 'c', sinceMs: NOON, ...query }, new AbortController().signal)
  const messages = async (query?: Partial<LogQuery>) => (await read(query)).entries.map(({ message }) => message)
  return { at, write, program, read, messages }
}

describe.runIf(process.platform === 'linux')('a server that names its log', () => {
  const line = (text: string): string => `2025-07-01 12:00:01.000 UTC [7] LOG:  ${text}\n`

  test('is followed through a rotation to any name', async () => {
    const service: { dataDir?: string } = {}
    const { at, write, read, messages } = member('postgres', service)
    service.dataDir = at('.')
    write('db.log', line('ending log output to stderr'))
    for (const name of ['one', 'two']) {
      write(`${name}.log`, line(name))
      write('current_logfiles', `stderr ${name}.log\n`)
      expect(await messages()).toEqual(['ending log output to stderr', name])
      expect((await read()).sources.filter(({ isCurrent }) => isCurrent)).toMatchObject([{ name: at(`${name}.log`) }])
    }
  })

  test('is read instead of its earlier logs that are gone', async () => {
    const service: Partial<Service> = {
      logFiles: ['pg-2025-06-01.log', 'b-1200.csv', 'old/pg-Mon.log', 'old/manager.log'],
    }
    const { at, write, read, messages } = member('postgres', service)
    Object.assign(service, { reported: { dataDir: at('.'), logFiles: [at('now.log')] } })
    const missing = async () =>
      (await read()).sources
        .filter(({ problem }) => problem?.code === 'missing')
        .map(({ name }) => name)
        .filter((name) => name.startsWith(at('.')))
    expect(await missing()).toHaveLength(5)
    write('now.log', line('now'))
    expect(await messages()).toEqual(['now'])
    expect(await missing()).toEqual([at('old/manager.log')])
  })

  test.each([
    [[], [], { problem: { code: 'permission' } }],
    [['e.txt'], ['own'], { problem: null, isCurrent: true }],
  ])('needs an approval for a file with an unusual name (%j)', async (logFiles, expected, source) => {
    const service: Partial<Service> = { logFiles }
    const { at, write, read, messages } = member('postgres', service)
    Object.assign(service, { reported: { dataDir: at('.'), logFiles: [at('e.txt')] } })
    write('e.txt', line('own'))
    expect(await messages()).toEqual(expected)
    expect((await read()).sources.find(({ kind }) => kind === 'file')).toMatchObject(source)
  })

  test.each([
    [undefined, ['own'], null],
    ['someone-else', [], { code: 'permission' }],
  ])('is believed only for a file of the data’s owner (%s)', async (runAs, expected, problem) => {
    const service: Partial<Service> = { logFiles: [], runAs }
    const { at, write, read, messages } = member('postgres', service)
    Object.assign(service, { reported: { dataDir: at('.'), logFiles: [at('own.log')] } })
    write('own.log', line('own'))
    expect(await messages()).toEqual(expected)
    expect((await read()).sources.find(({ kind }) => kind === 'file')).toMatchObject({ problem })
  })
})

describe.runIf(process.platform === 'linux')('on a host', () => {
  test.each([
    ['postgres', '2025-07-01 21:00:01.000 JST [7] app@shop WARNUNG:  hello'],
    ['postgres', '2025-07-01 17:45:01 +0545 [7]: [1-1] WARNING:  01000: hello'],
    ['postgres', '2025-07-01 20:00:01.000 CST [7] 警告:  hello'],
    ['postgres', '2025-07-01 12:00:01.000 UTC,,,7,,a.b,1,,2025-07-01 11:00:00 UTC,,0,WARNING,01000,"hello",,,,,,,,,""'],
    ['postgres', '{"timestamp":"2025-07-01 12:00:01.000 UTC","error_severity":"WARNING","message":"hello"}'],
    ['patroni', '2025-07-01 14:00:01,000 WARNING: hello'],
    ['patroni', 'Jul  1 14:00:01 db1 patroni[7]: WARNING: hello'],
    ['etcd', '2025-07-01 14:00:01.000000 W | etcdserver: hello'],
    ['etcd', 'raft2025/07/01 14:00:01 WARN: hello'],
    ['etcd', '{"level":"warn","ts":"2025-07-01T05:00:01.000-0700","msg":"hello"}'],
    ['redis', '7:M 01 Jul 2025 12:00:01.000 # hello'],
    ['mysql', '2025-07-01T12:00:01.000000Z 0 [Warning] [MY-010068] [Server] hello'],
    ['mariadb', '2025-07-01  8:00:01 0 [Warning] hello'],
    ['mariadb', '250701 14:00:01 [Warning] hello'],
    [
      'mongodb',
      '{"t":{"$date":"2025-07-01T13:00:01.000+01:00"},"s":"W",  "c":"REPL", "id":1, "msg":"hello","attr":{"a":"cut',
    ],
    ['nats', '[7] 2025/07/01 14:00:01.000000 [\u001b[0;93mWRN\u001b[0m] hello'],
    ['nomad', '    2025-07-01T12:00:01.000Z [WARN]  hello'],
    ['rabbitmq', '\u001b[38;5;214m2025-07-01 12:00:01.000000+00:00 [warning] <0.1.0> hello\u001b[0m'],
    ['zookeeper', '2025-07-01 14:00:01,000 [myid:1] - WARN  [QuorumPeer[myid=1]:Follower@131] - hello'],
    ['docker', 'time="2025-07-01T12:00:01.000000000Z" level=warning msg="hello"'],
    ['k8s', 'W0701 14:00:01.000000       7 lease.go:265] hello'],
  ])('%s: %s', async (engine, line) => {
    const { write, read } = member(engine)
    write('db.log', `${line}\n`, 1)
    const { entries, sources } = await read()
    expect(sources).toMatchObject([{ problem: null, isTruncated: false }, { problem: null }])
    expect(entries).toMatchObject([
      { atMs: NOON + 1_000, severity: 'warning', message: 'hello', isTimeEstimated: false },
    ])
  })

  test("corrects for the host's zone and clock", async () => {
    const { write, read } = member('patroni', {}, { nowMs: () => Date.now() + 7_200_000 })
    write('db.log', '2025-07-01 14:00:01,000 INFO: hello\n')
    const { entries } = await read({ sinceMs: NOON + 7_000_000 })
    expect(entries[0]?.atMs).toBeCloseTo(NOON + 7_201_000, -4)
  })

  test("reads the complaints of a pooler beside the member's log, and no other line of that file", async () => {
    const { write, messages } = member('patroni')
    write('db.log', pg(1, 'LOG:  a'))
    write('pgbouncer.log', pg(2, 'LOG stats: 0 xacts/s') + pg(3, 'WARNING b') + pg(4, 'another format: timeout'))
    expect(await messages()).toEqual(['a', 'b'])
  })

  test('reads rotated and compressed files, but no link or other log', async () => {
    const { at, write, messages } = member('postgres', { logFiles: ['db.log', 'pg-2025-06-01_000000.log'] })
    write('db.log.2.gz', gzipSync(pg(-5, 'LOG:  old') + pg(1, 'LOG:  a')), 200)
    write('db.log.1', pg(2, 'LOG:  b'))
    write('db.log', `${'\0'.repeat(200_000)}${pg(4, 'LOG:  d')}no time\n`)
    write('pg-2025-07-01_000000.log', pg(3, 'LOG:  c'))
    write('db-5433.log', pg(5, 'LOG:  other'))
    symlinkSync(at('db-5433.log'), at('db.log.0'))
    expect(await messages()).toEqual(['a', 'b', 'c', 'd', 'no time'])
    expect(await messages({ sinceMs: NOON + 50_000 })).toEqual(['no time'])
  })

  test('seeks, searches and bounds a large file with a huge line and binary bytes', async () => {
    const { write, read, messages } = member('postgres')
    const lines = Array.from({ length: 60_000 }, (_, at) => pg(at, `LOG:  line ${at}.`))
    lines[30_001] = pg(30_001, `LOG:  \u001b]0;x\u0007\u00ff\r@source file x ${'x'.repeat(5e6)}`)
    write('db.log', Buffer.from(lines.join(''), 'latin1'), 60_000)
    expect(await messages({ sinceMs: NOON + 30_000_000, untilMs: NOON + 30_002_000 })).toEqual([
      'line 30000.',
      expect.stringMatching(/^\\u001b\P{Cc}{3000,4000}$/u),
      'line 30002.',
    ])
    expect(await messages({ anyOf: ['line 7.', 'line 50000.'] })).toEqual(['line 7.', 'line 50000.'])
    expect(await messages({ grep: 'LINE 12345.' })).toEqual(['line 12345.'])
    expect(await read({ limit: 1 })).toMatchObject({
      entries: [{ message: 'line 59999.' }],
      sources: [{ isTruncated: true }, {}],
    })
  })

  test("a client's text is neither evidence, nor shown, nor found", async () => {
    const { write, read, messages } = member('postgres')
    const lines = [
      'ERROR:  invalid input syntax for type integer: "sesame"',
      `STATEMENT:  select 'a\n\t${pg(2, 'PANIC:  sesame')}\t'`,
      'LOG:  received fast shutdown request',
      'CONTEXT:  PL/pgSQL function inline_code_block line 1 at RAISE',
      'PANIC:  forged@shop FATAL:  role does not exist',
      'FATAL:  invalid value for parameter "work_mem": "much"',
    ]
    write('db.log', lines.map((line) => pg(1, line)).join(''))
    expect((await read()).entries).toMatchObject([
      { message: 'invalid input syntax for type integer: ?', detail: 'STATEMENT:  select ?', isClientText: false },
      { isClientText: true },
      { isClientText: true },
      { message: 'invalid value for parameter "work_mem": "much"', isClientText: false },
    ])
    expect(await messages({ grep: 'sesame' })).toEqual([])
  })

  test('a statement that is not indented stays within its entry', async () => {
    const { write, read } = member('mariadb')
    const line = (text: string): string => `2025-07-01 14:00:01 0 [ERROR] ${text}\n`
    write(
      'db.log',
      line(`Slave SQL: Query: 'insert into t values ('\n${line('sesame')}')', Internal MariaDB error code: 1062`) +
        line('next'),
    )
    const { entries } = await read()
    expect(entries).toMatchObject([{}, { message: 'next' }])
    expect(JSON.stringify(entries)).not.toContain('sesame')
  })

  test('tells unreadable from quiet', async () => {
    const { write, read } = member('postgres', { logFiles: ['quiet.log', 'none.log', 'bad.gz'] })
    write('quiet.log', pg(-9, 'LOG:  old'))
    write('bad.gz', 'no archive')
    expect((await read()).sources.map(({ problem }) => problem?.code)).toEqual([
      undefined,
      'missing',
      'failed',
      undefined,
    ])
  })

  test('names the missing group', async () => {
    const { program, read } = member('postgres', { logFiles: [], container: 'db' })
    program('id', 'echo ops')
    program('docker', 'echo permission denied >&2; exit 1')
    expect((await read()).sources[0]?.problem).toMatchObject({
      code: 'permission',
      hint: 'Add ops to the group docker.',
    })
  })

  test('merges the journal, the kernel and a container', async () => {
    const { program, read } = member('patroni', { logFiles: [], unit: 'patroni', container: 'db' })
    const stamp = (seconds: number): string => (NOON / 1_000 + seconds).toFixed(6)
    program(
      'journalctl',
      `case "$*" in *kernel) echo '${stamp(2)} kernel: Out of memory';;
       *) echo '${stamp(3)} systemd[1]: Failed\n${stamp(1)} patroni[7]: INFO: a\n    b';; esac`,
    )
    program(
      'docker',
      `[ $1 = logs ] && echo '${iso(4)} ${pg(4, 'LOG:  c')}' >&2 || echo @state exited ${iso(5)} 137 true`,
    )
    expect((await read()).entries.map((each) => `${each.program} ${entryText(each)}${each.detail}`)).toEqual([
      'patroni a    b',
      'kernel Out of memory',
      'systemd Failed',
      'postgres c',
      'runtime Container terminated reason=OOMKilled exitCode=137',
    ])
  })

  test('reads a pod with its previous container, and names a missing privilege', async () => {
    const mock = await MockApiServer.start()
    const client = new ApiClient(new Kubernetes({ mayRun: async () => false }).login('test', mock.kubeconfig()))
    onTestFinished(() => [client, mock].forEach((each) => each.close()))
    const lastState = { terminated: { exitCode: 137, reason: 'OOMKilled', finishedAt: iso(2) } }
    mock.put('pods', { ...podOf('db-0'), status: { containerStatuses: [{ name: 'main', lastState }] } })
    mock.intercept = (url, response) =>
      url.includes('/log?container=main') &&
      !!response.end(url.includes('previous=true') ? `${iso(1)} LOG:  before\n` : `${iso(4)} LOG:  after`)
    const { read, messages } = member(
      'postgres',
      { logFiles: [] },
      { hosts: { read: unused, placesOf: () => [podPlace({ client, namespace: 'db', name: 'db-0', port: 5432 })] } },
    )
    expect(await messages()).toEqual(['before', 'Container terminated', 'after'])
    mock.forbidden = /\/log/
    expect((await read()).sources.at(-1)?.problem).toMatchObject({
      code: 'permission',
      message: expect.stringContaining('get pods/log'),
    })
  })
})
