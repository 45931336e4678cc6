/** Which faults in log files are incidents, and what their chains name. */
import { describe, expect, test } from 'vitest'
import type { LogFilesReport } from '#contract/log-files'
import { at, etcd, patroni, postgres, redis, reportOf, type Log } from './logs.fixture'

const chainsOf = ({ incidents }: LogFilesReport): string[][] =>
  incidents.map(({ incident }) => incident.diagnosis?.chain.map(({ kind }) => kind) ?? [])
const repeated = (text: string, from: number, to: number, step: number): Log =>
  Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, round) => [from + round * step, text])

const STARTING = 'starting PostgreSQL 16.4'

describe('a fault of replication', { timeout: 60_000 }, () => {
  const NO_SLOT = 'FATAL:  could not start WAL streaming: ERROR:  replication slot "b" does not exist'
  const STREAMS = 'started streaming WAL from primary at 0/3000000 on timeline 1'
  const start = (second: number): Log => [
    [second, STARTING],
    [second + 1, 'database system is ready to accept read-only connections'],
  ]

  test('is only listed if it is soon over', async () => {
    const b = postgres([...start(0), ...repeated(NO_SLOT, 2, 7, 5), [12, STREAMS]])
    expect(await reportOf({ b })).toMatchObject({ incidents: [], otherErrors: [{ count: 2 }] })
  })

  test.each<[string, Log]>([
    ['no line shows its end', repeated(NO_SLOT, 2, 7, 5)],
    ['it lasts', [...repeated(NO_SLOT, 2, 602, 5), [607, STREAMS]]],
    [
      'it takes a restart',
      [
        [2, NO_SLOT],
        [3, 'received fast shutdown request'],
        [4, 'database system is shut down'],
        ...start(5),
        [7, STREAMS],
      ],
    ],
    [
      'only its recurrence is soon over',
      [...repeated(NO_SLOT, 2, 602, 5), [607, STREAMS], [9_000, NO_SLOT], [9_005, STREAMS]],
    ],
  ])('is an incident if %s', async (_, log) => {
    expect(chainsOf(await reportOf({ b: postgres([...start(0), ...log]) })).flat()).toContain('slot-missing')
  })

  const REPLICA: Log = [
    [0, '* oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo'],
    [0.1, '* Ready to accept connections tcp'],
    [0.2, '* Connecting to MASTER 192.0.2.1:6379'],
  ]
  const REFUSED = '# Error condition on socket for SYNC: Connection refused'

  test('a Redis replica may start before its primary', async () => {
    const b = redis([
      ...REPLICA,
      ...repeated(REFUSED, 1, 3, 1),
      [9, '* MASTER <-> REPLICA sync: Finished with success'],
    ])
    expect(chainsOf(await reportOf({ b }))).toEqual([])
  })

  test('a Redis replica that never connects has an unreachable peer, whose fault is unknown', async () => {
    const report = await reportOf({ b: redis([...REPLICA, ...repeated(REFUSED, 1, 90, 1)]) })
    expect(chainsOf(report).map(([first]) => first)).toEqual(['peer-unreachable'])
    expect(report.incidents[0]?.incident.judgement.cause).toBeNull()
    expect(JSON.stringify(report.incidents[0]?.incident.judgement.nextStep)).toContain('replicaof')
  })
})

describe('a lost store', { timeout: 60_000 }, () => {
  const CAMPAIGNS = 'info|8e9e05c52164694d became pre-candidate at term 4'
  const elected = (second: number): Log => [
    [second, 'info|raft.node: 8e9e05c52164694d elected leader 91bc3c398fb3c146 at term 5'],
  ]
  const LEADS = 'no action. I am (a), the leader with the lock'
  const loses = (second: number): Log => [
    [second, 'ERROR: Error communicating with DCS'],
    [second + 0.1, 'demoting self because DCS is not accessible and I was a leader'],
  ]

  test('elections without a winner are a lost quorum', async () => {
    const report = await reportOf({ e: etcd([...elected(0), ...repeated(CAMPAIGNS, 100, 160, 2), ...elected(161)]) })
    expect(chainsOf(report)).toEqual([['quorum-lost']])
    expect(report.incidents[0]?.incident).toMatchObject({ sinceMs: at(100), untilMs: at(160) })
  })

  test('a split vote is not a lost quorum', async () => {
    const e = etcd([...elected(0), ...repeated(CAMPAIGNS, 100, 106, 2), ...elected(107)])
    expect(chainsOf(await reportOf({ e }))).toEqual([])
  })

  test('the store’s lost quorum comes before the demotion', async () => {
    const report = await reportOf({
      a: patroni([[0, LEADS], ...loses(110)]),
      store: etcd([...elected(0), ...repeated(CAMPAIGNS, 100, 160, 2)]),
    })
    expect(chainsOf(report)).toEqual([['quorum-lost', 'store-lost', 'demoted']])
  })

  test.each([8, 14, 25])('is not the cause of a failover that ended %i s earlier', async (delay) => {
    const report = await reportOf({
      a: [
        ...patroni([[0, LEADS]]),
        ...postgres([
          [1, 'database system is ready to accept connections'],
          [99, 'checkpoint starting: time'],
        ]),
      ],
      b: [
        ...postgres([
          [2, 'started streaming WAL from primary at 0/3000000 on timeline 1'],
          [100, 'FATAL:  could not receive data from WAL stream: server closed the connection unexpectedly'],
        ]),
        ...patroni([[130, 'promoted self to leader by acquiring session lock']]),
        ...postgres([
          [130.1, 'received promote request'],
          [130.2, 'selected new timeline ID: 2'],
          [131, 'database system is ready to accept connections'],
        ]),
        ...patroni(loses(131 + delay)),
        ...postgres([
          [132 + delay, 'received fast shutdown request'],
          [133 + delay, 'database system is shut down'],
          [134 + delay, STARTING],
          [135 + delay, 'database system is ready to accept read-only connections'],
          [400, 'restartpoint complete: wrote 1 buffers'],
        ]),
      ],
    })
    expect(chainsOf(report).map((chain) => chain.includes('store-lost'))).toEqual([true, false])
  })
})

describe('a crash recovery', { timeout: 60_000 }, () => {
  const RECOVERS: Log = [
    [0, STARTING],
    [1, 'database system was interrupted; last known up at 2026-05-02 07:50:00 UTC'],
    [2, 'database system was not properly shut down; automatic recovery in progress'],
    ...repeated('FATAL:  the database system is starting up', 5, 120, 5),
  ]
  const stepsOf = ({ incidents }: LogFilesReport) => incidents.map(({ incident }) => incident.judgement.nextStep?.code)

  test('that is under way is to be awaited', async () => {
    expect(stepsOf(await reportOf({ a: postgres(RECOVERS) }))).toEqual(['await-recovery'])
  })

  test('whose end only another log would show is not blamed', async () => {
    const a = patroni([
      [0, 'doing crash recovery in a single user mode'],
      ...repeated('Lock owner: None; I am a', 10, 600, 10),
    ])
    expect(stepsOf(await reportOf({ a }))).toEqual(['check-present'])
  })

  test('that has finished is not awaited', async () => {
    const a = postgres([...RECOVERS, [125, 'database system is ready to accept connections']])
    expect(stepsOf(await reportOf({ a }))).not.toContain('await-recovery')
  })
})

describe('the line that has ended a process', { timeout: 60_000 }, () => {
  const causeIn = async (lines: readonly string[]) =>
    (await reportOf({ a: lines })).incidents[0]?.incident.judgement.cause?.kind
  const LOCKED = 'warn|db file is flocked by another process, or taking too long'
  const START: Log = [[0, 'info|starting an etcd server']]

  test.each([
    ['in a start', START, 'start-failed'],
    ['in an excerpt', [], 'crashed'],
  ])('outranks a warning that it outlived, %s', async (_, start, kind) => {
    expect(await causeIn(etcd([...start, [10, LOCKED]]))).toBe('data-in-use')
    expect(await causeIn(etcd([...start, [10, LOCKED], [17, 'fatal|panic: runtime error: nil pointer']]))).toBe(kind)
  })

  test('is not placed on a host that is only the name of its file', async () => {
    const keyIn = async (file: string) =>
      (await reportOf({ [file]: etcd([[17, 'fatal|panic: runtime error: nil pointer']]) })).incidents[0]?.incident
        .judgement.cause?.sentence.key
    expect([await keyIn('etcd'), await keyIn('db1')]).toEqual(['diagnosis.crashed', 'diagnosis.crashed.on'])
  })

  const PURGED = `2026-05-02  8:00:00 12 [ERROR] Slave I/O: Got fatal error 1236 from master when reading data from binary log: 'Could not find first log file name in binary log index file'`
  const OF_MONGODB = '2026-05-02T08:00:00.000+0000'

  test.each([
    ['not-initialized', ['pg_ctl: directory "/data" is not a database cluster directory']],
    ['log-removed', ['```text', `"${PURGED}"`, '```']],
    [
      'buffer-limit',
      redis([
        [0, '# Client addr=192.0.2.2:5 fd=8 flags=S db=0 cmd=psync closed for overcoming of output buffer limits.'],
      ]),
    ],
    [
      'no-permission',
      [
        `${OF_MONGODB} E STORAGE  [initandlisten] WiredTiger error (1) /data/db/WiredTiger.wt: open: Operation not permitted`,
        `${OF_MONGODB} W STORAGE  [initandlisten] Failed to start up WiredTiger under any compatibility version. This may be due to an unsupported upgrade.`,
      ],
    ],
  ])('gives the cause %s in a paste', async (kind, lines) => {
    expect(await causeIn(lines)).toBe(kind)
  })
})

describe('a Redis primary that is killed twice', { timeout: 60_000 }, () => {
  const start = (second: number, ...loaded: Log): Log => [
    [second, '* oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo'],
    ...loaded,
    [second + 0.1, '* Ready to accept connections tcp'],
    [second + 1, '* Starting BGSAVE for SYNC with target: replicas sockets'],
    [second + 6, '* Synchronization with replica 192.0.2.2:6379 succeeded'],
  ]
  const loses = (second: number): Log => [
    [second, '* Connection with master lost.'],
    ...repeated('# Error condition on socket for SYNC: Connection refused', second + 1, second + 4, 1),
  ]
  const copies = (second: number): Log => [
    [second, '* MASTER <-> REPLICA sync: Flushing old data'],
    [second + 0.1, '* MASTER <-> REPLICA sync: Finished with success'],
  ]
  const files = {
    a: redis([...start(0), ...start(205), ...start(290, [290.05, '* DB loaded from disk: 0.001 seconds'])]),
    b: redis([
      [0, '* Connecting to MASTER 192.0.2.1:6379'],
      ...copies(6),
      ...loses(200),
      ...copies(211),
      ...loses(285),
      ...copies(296),
    ]),
  }

  test('has lost its data at the first time, whatever it loads at the second', async () => {
    expect((await reportOf(files)).incidents).toMatchObject([
      { incident: { judgement: { lostWrites: { verdict: 'lost' } } } },
    ])
  })

  test('has a row for each start, and its replica one for each lost connection', async () => {
    const { events } = (await reportOf(files)).timeline
    const countsOf = (kind: string): number[] => events.flatMap((each) => (each.kind === kind ? each.count : []))
    expect([countsOf('started'), countsOf('peer-lost')]).toEqual([
      [1, 1, 1],
      [1, 1],
    ])
  })
})

test('a member that cannot start after a crash needs its setting corrected first', async () => {
  const a = postgres([
    [0, STARTING],
    [1, 'database system is ready to accept connections'],
    [100, 'server process (PID 77) was terminated by signal 9: Killed'],
    [100.1, 'terminating any other active server processes'],
    [101, 'database system is shut down'],
    [110, 'unrecognized configuration parameter "shared_bufers" in file "/pg/postgresql.conf" line 9'],
    [110, 'FATAL:  configuration file "/pg/postgresql.conf" contains errors'],
  ])
  const report = await reportOf({ a })
  expect(chainsOf(report)).toEqual([expect.arrayContaining(['killed', 'bad-setting'])])
  expect(report.incidents[0]?.incident.judgement.nextStep?.code).toBe('correct-setting')
})
