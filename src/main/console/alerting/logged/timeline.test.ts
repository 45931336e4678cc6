/** The timeline of log files, the failures that only it shows, and the errors that belong to no incident. */
import { describe, expect, test } from 'vitest'
import { rootCauseOf } from '#contract/diagnosis'
import type { LogFilesReport } from '#contract/log-files'
import { calmText } from '#contract/log-timeline-texts'
import { at, etcd, patroni, percona, postgres, redis, reportOf, sentinel, type Log } from './logs.fixture'

const kindsOf = ({ timeline }: LogFilesReport): string[] =>
  timeline.events.map(({ member, kind, count }) => `${member} ${kind}${count > 1 ? ` ×${count}` : ''}`)
const statesOf = ({ timeline }: LogFilesReport): string[][] =>
  timeline.lanes.map(({ stays }) => stays.map(({ state }) => state))
const titlesOf = ({ incidents }: LogFilesReport) => incidents.map(({ incident }) => incident.judgement.title)
const EMPTY = { timeline: { events: [], omittedEvents: 0, lanes: [] }, otherErrors: [], omittedErrors: 0 }

const STARTING = 'starting PostgreSQL 16.4'
const READY = 'database system is ready to accept connections'
const FULL = 'could not write to file "pg_wal/xlogtemp.7": No space left on device'
const failedStart = (second: number): Log => [
  [second, STARTING],
  [second + 0.1, `FATAL:  ${FULL}`],
  [second + 0.2, 'database system is shut down'],
]

describe('the timeline of log files', { timeout: 60_000 }, () => {
  test('a Redis primary has its role from the prefix of its lines', async () => {
    const log = redis([
      [0, '* Redis is starting'],
      [1, '* Ready to accept connections'],
      [60, '* Background saving terminated with success'],
    ])
    const report = await reportOf({ a: log.map((line) => line.replace('1:S', '1:M')), b: log })
    expect(statesOf(report).map((states) => states.at(-1))).toEqual(['primary', 'running'])
  })

  test('a crash loop and a promotion, with lanes that end where the logs do', async () => {
    const report = await reportOf({
      a: postgres([
        [0, STARTING],
        [1, READY],
        [600, `PANIC:  ${FULL}`],
        [600.1, 'WAL writer process (PID 8) was terminated by signal 6: Aborted'],
        ...[610, 670, 730].flatMap(failedStart),
      ]),
      b: postgres([
        [300, 'started streaming WAL from primary at 0/3000000 on timeline 1'],
        [630, 'received promote request'],
        [630.1, 'selected new timeline ID: 2'],
        [631, READY],
        [900, 'restartpoint complete: wrote 1 buffers'],
      ]),
    })
    expect(kindsOf(report)).toEqual([
      'a started',
      'a leads',
      'b replicates',
      'a crashed',
      'a start-failed ×3',
      'b promoted',
    ])
    expect(report.timeline.events.slice(-3)).toMatchObject([
      { cause: { kind: 'disk-full' } },
      { cause: { kind: 'disk-full' }, atMs: at(610), lastAtMs: at(730) },
      { parameters: { role: 'primary', timeline: '2' } },
    ])
    expect(statesOf(report)).toEqual([
      ['starting', 'primary', 'down', 'unknown'],
      ['unknown', 'replica', 'primary'],
    ])
    expect(report.otherErrors).toEqual([])
  })

  test('a start without a logged end follows a time that the log does not show', async () => {
    const report = await reportOf({
      a: postgres([
        [0, READY],
        [60, 'checkpoint starting: time'],
        [899.9, 'a line before the start'],
        [900, STARTING],
        [901, READY],
      ]),
    })
    expect(report.timeline.events).toContainEqual(expect.objectContaining({ parameters: { after: 'unknown' } }))
    expect(statesOf(report)).toEqual([['primary', 'unknown', 'starting', 'primary']])
    expect(report.timeline.lanes[0]?.stays[1]).toMatchObject({ fromMs: at(60), toMs: at(900) })
  })

  test('a folded digest keeps the number of failed starts', async () => {
    const loop = Array.from({ length: 20_000 }, (_, round) => failedStart(10 * round)).flat()
    const report = await reportOf({ a: postgres(loop) })
    expect(kindsOf(report)).toEqual(['a start-failed ×20000'])
    expect(report.otherErrors).toEqual([])
  })

  test('a cycle of events is folded, and its lane stays small', async () => {
    const restart = (second: number): Log => [
      [second, 'received fast shutdown request'],
      [second + 1, 'database system is shut down'],
      [second + 2, STARTING],
      [second + 3, READY],
    ]
    const report = await reportOf({ a: postgres(Array.from({ length: 200 }, (_, round) => restart(9 * round)).flat()) })
    expect(kindsOf(report)).toEqual(['stop-requested', 'stopped', 'started', 'leads'].map((kind) => `a ${kind} ×200`))
    expect(statesOf(report)).toEqual([['flapping']])
  })

  const NON_PRIMARY: Log = [
    [100, 'New COMPONENT: primary = no, bootstrap = no, my_idx = 0, memb_num = 1'],
    [100.1, 'Received NON-PRIMARY.'],
    [100.2, 'Shifting SYNCED -> OPEN (TO: 7)'],
  ]

  test('Percona XtraDB Cluster is MySQL, and a lost quorum is no outage of the others', async () => {
    const report = await reportOf({
      a: percona([
        ...NON_PRIMARY,
        [200, 'New COMPONENT: primary = yes, bootstrap = no, my_idx = 0, memb_num = 3'],
        [201, "Member 0.0 (a) requested state transfer from '*any*'. Selected 1.0 (b)(SYNCED) as donor."],
        [201.1, 'Shifting PRIMARY -> JOINER (TO: 9)'],
        [260, '1.0 (b): State transfer to 0.0 (a) complete.'],
        [261, 'Shifting JOINER -> JOINED (TO: 9)'],
      ]),
    })
    expect(report).toMatchObject({
      engine: { id: 'mysql' },
      incidents: [
        { incident: { judgement: { title: { key: 'title.logged-minority' }, writes: { state: 'unknown' } } } },
      ],
    })
    expect(report.timeline.events.filter(({ kind }) => kind.startsWith('transfer'))).toMatchObject([
      { kind: 'transfer-started', parameters: { donor: 'b', joiner: 'a' } },
      { kind: 'transfer-done', parameters: { donor: 'b', joiner: 'a' } },
    ])
    expect(statesOf(report)).toEqual([['cut-off', 'running', 'syncing', 'running']])
  })

  test('a member that shuts down has not lost quorum', async () => {
    const a = percona([
      [95, '[System] [MY-013172] [Server] Received SHUTDOWN from user root. Shutting down mysqld (Version: 8.0.36).'],
      ...NON_PRIMARY,
      [101, '[System] [MY-010910] [Server] /usr/sbin/mysqld: Shutdown complete (mysqld 8.0.36)'],
    ])
    expect(kindsOf(await reportOf({ a }))).toEqual(['a stop-requested', 'a minority-view', 'a state', 'a stopped'])
  })

  const DOWN: Log = [[0, '+odown master jobs 192.0.2.1 6379 #quorum 2/2']]
  const SWITCH: Log = [[2, '+switch-master jobs 192.0.2.1 6379 192.0.2.2 6379']]

  test.each<[string, Log]>([
    ['title.failover.from', [...DOWN, ...SWITCH]],
    ['title.failover.from', SWITCH],
    ['title.logged-abort', [...DOWN, [1, '-failover-abort-no-good-slave master jobs 192.0.2.1 6379']]],
    ['title.went-down', DOWN],
  ])('a Sentinel’s log alone gives %s', async (key, log) => {
    const titles = titlesOf(await reportOf({ s: sentinel(log) }))
    expect(titles).toMatchObject([{ key }])
    expect(JSON.stringify(titles)).toContain('192.0.2.1:6379')
  })

  test.each([
    [{ s: sentinel([[0, "Executing user requested FAILOVER of 'jobs'"], ...SWITCH]) }],
    [
      {
        a: patroni([[0, 'switchover: demoting myself']]),
        b: patroni([[3, 'promoted self to leader by acquiring session lock']]),
      },
    ],
  ])('a switchover is listed, and is neither an incident nor denied', async (files) => {
    const report = await reportOf(files)
    expect(report.incidents).toEqual([])
    expect(report.timeline.events).toMatchObject([
      { kind: 'handover' },
      { kind: expect.stringMatching(/switched|promoted/) },
    ])
    expect(calmText(report)).not.toEqual(calmText({ ...EMPTY, skipped: [] }))
  })

  test('Patroni is without a leader only while no line names one', async () => {
    const vacant = (second: number): Log => [[second, 'Lock owner: None; I am b']]
    expect(titlesOf(await reportOf({ b: patroni([...vacant(0), ...vacant(600)]) }))).toMatchObject([
      { key: 'title.logged-vacancy', parameters: { forMs: 600_000 } },
    ])
    const led = patroni([...vacant(0), [5, 'Lock owner: a; I am b'], ...vacant(600)])
    expect(titlesOf(await reportOf({ b: led }))).toEqual([])
  })

  test('the store’s slow disk is the first cause of losing it', async () => {
    const report = await reportOf({
      a: patroni([
        [0, 'no action. I am (a), the leader with the lock'],
        [110, 'ERROR: Error communicating with DCS'],
        [110.1, 'demoted self because DCS is not accessible and I was a leader'],
      ]),
      store: etcd([
        [1, 'info|8e9e05c52164694d became leader at term 4'],
        [105, 'warn|slow fdatasync'],
      ]),
    })
    const [found, ...others] = report.incidents
    const cause = rootCauseOf(found?.incident.diagnosis)
    expect([cause, others]).toMatchObject([{ kind: 'slow-disk', nodeIds: ['store'] }, []])
    expect(found?.evidence?.members.flatMap(({ lines }) => lines.map(({ id }) => id))).toContain(cause?.lineIds[0])
    expect(report.timeline.lanes.map(({ engine }) => engine)).toEqual(['patroni', 'etcd'])
  })

  test.each([
    ['slow-disk', '1:M 02 May 2026 08:00:00.000 * Asynchronous AOF fsync is taking too long (disk is busy?).'],
    ['no-memory', "1:M 02 May 2026 08:00:00.000 # Can't save in background: fork: Cannot allocate memory"],
    ['disk-full', '2026-05-02 08:00:00.000000+00:00 [warning] <0.3.0> disk resource limit alarm set on node rabbit@a.'],
    ['connection-limit', 'FATAL:  sorry, too many clients already'],
  ])('a single line gives the cause %s with its step, and no outage', async (kind, line) => {
    const [found] = (await reportOf({ a: [line] })).incidents
    expect(found?.incident.judgement).toMatchObject({ cause: { kind }, writes: { state: 'unknown' } })
    expect(found?.incident.judgement.nextStep?.code).not.toBe('check-present')
  })

  test('clients’ mistakes and warnings are listed, folded', async () => {
    const duplicates = Array.from(
      { length: 12 },
      (_, second) => [second, `ERROR:  duplicate key value violates unique constraint "k${second}"`] as const,
    )
    const a = postgres([
      ...duplicates,
      [20, 'ERROR:  relation "x" does not exist'],
      [21, 'WARNING:  there is no transaction in progress'],
    ])
    expect(await reportOf({ a })).toMatchObject({
      incidents: [],
      otherErrors: [{ count: 12, atMs: at(0), lastAtMs: at(11) }, { severity: 'error' }, { severity: 'warning' }],
    })
  })

  test('a fault that no incident cites keeps its meaning and step', async () => {
    const tooMany = (second: number): Log => [[second, 'FATAL:  sorry, too many clients already']]
    const report = await reportOf({ a: postgres([...tooMany(0), ...tooMany(9_000)]) })
    const step = report.incidents[0]?.incident.judgement.nextStep
    expect(step?.code).toBe('free-connections')
    expect(report).toMatchObject({
      incidents: [{ incident: { sinceMs: at(9_000) } }],
      otherErrors: [{ atMs: at(0), count: 1, cause: { kind: 'connection-limit' }, step: step?.sentence }],
    })
  })
})
