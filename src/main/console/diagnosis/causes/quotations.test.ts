/** Failures that no pattern knows, from raw log lines to the cause and the quotations. */
import { describe, expect, test } from 'vitest'
import { newMessages, rootCauseOf, visibleEvidence } from '#contract/diagnosis'
import { causeQuotation, fieldRows } from '#contract/judgement-fields'
import { engineOf } from '../../engines'
import { formatInEnglish } from '../../engines/messages'
import { entriesOf } from '../logs/entries'
import type { Capture, CapturedMember } from './capture'
import { diagnose } from './diagnose'
import { evidenceOf, tablesFor } from './evidence'
import { addEntries, type Onset } from './excerpt'
import { systemErrorOf } from './system-errors'

/** Each line with its time, in seconds from the start of the incident. */
type Log = (readonly [seconds: number, text: string])[]

const at = (seconds: number): number => 1e12 + seconds * 1_000
const series = (from: number, until: number, text: string, step = 1): Log =>
  Array.from({ length: (until - from) / step }, (_, index) => [from + index * step, text])
const STOP: Log = [
  [-1, 'LOG:  received fast shutdown request'],
  [-1, 'LOG:  background worker "launcher" (PID 7) exited with exit code 1'],
  [0, 'LOG:  database system is shut down'],
]
const READY = 'LOG:  database system is ready to accept connections'
const TIMEOUT = 'ERROR:  canceling statement due to statement timeout\nSTATEMENT:  update a set b = 1'
const DUPLICATE = 'ERROR:  duplicate key value violates unique constraint "a"\nSTATEMENT:  insert into a values (1)'
const DOWNTIME = { upAtMs: at(-1), downAtMs: at(0), refusedAtMs: at(0), untilMs: at(60), isOver: false }
const DOWN = { codes: ['refused'], member: { downtime: DOWNTIME } }

async function parse(log: Log, engine = 'postgres', nodeId = 'n1') {
  const format = (await engineOf({ engine })?.loadLogs?.())?.LOGS ?? { parsers: [] }
  const lines = log
    .toSorted(([one], [other]) => one - other)
    .flatMap(([seconds, texts]) => texts.split('\n').map((text) => ({ atMs: at(seconds), text })))
  return entriesOf(
    { kind: 'file', name: '', lines, isTruncated: false, problem: null, offsetMs: 0 },
    { clusterId: 'c', nodeId, program: engine, format },
    { clusterId: 'c', sinceMs: 0, untilMs: Infinity, grep: '', limit: 10_000 },
  )
}

type Setup = Partial<Capture & Onset> & { readonly member?: Partial<CapturedMember>; readonly peerLog?: Log }

/** Reads the log twice, with an overlap, as a capture does. */
async function memberOf(nodeId: string, log: Log, setup: Setup): Promise<CapturedMember> {
  const names = { clusterId: 'c', nodeId, name: nodeId, engine: 'postgres', host: null, wasLeader: false }
  const unread = { downtime: null, sessions: null, hostSilentAtMs: null, sockets: null, hostStates: [], unread: [] }
  const blank: CapturedMember = {
    ...names,
    ...unread,
    lines: [],
    readAtMs: at(60),
    logSpan: [0, at(200)],
    ...setup.member,
  }
  const onset = { ...setup, sinceMs: at(0), table: (await engineOf(blank)?.loadCauses?.())?.CAUSES }
  const entries = await parse(log, blank.engine, nodeId)
  const first = {
    ...blank,
    ...addEntries(
      blank,
      entries.filter(({ atMs }) => atMs < at(10)),
      onset,
    ),
  }
  return {
    ...first,
    ...addEntries(
      first,
      entries.filter(({ atMs }) => atMs > at(-5)),
      onset,
    ),
  }
}

async function explain(log: Log, setup: Setup = {}) {
  const members = [
    await memberOf('n1', log, setup),
    await memberOf('n2', setup.peerLog ?? [], { ...setup, member: {} }),
  ]
  const incident = { clusterId: 'c', sinceMs: at(0), earliestMs: at(-90), nodeIds: ['n1'], codes: ['writes-failing'] }
  const capture = { ...incident, lostStores: [], members, ...setup }
  const diagnosis = diagnose(capture, await tablesFor(capture), true)
  const evidence = await evidenceOf(capture, diagnosis)
  const kinds = diagnosis.chain.map(({ kind }) => kind)
  return { diagnosis, evidence, kinds, cause: rootCauseOf(diagnosis)?.kind, quoted: newMessages(evidence) }
}

test('a first look finds a changed setting in the log, and whether the error names it', async () => {
  const changed = (name: string): Log[number] => [-900, `LOG:  parameter "${name}" changed to "secret"`]
  const log = [changed('work_mem'), changed('statement_timeout'), ...series(-20, 30, TIMEOUT)]
  const { diagnosis } = await explain(log, { isOnsetUnseen: true })
  expect(diagnosis.loggedChanges?.map(({ metric }) => metric)).toEqual([
    'parameter.work_mem',
    'parameter.statement_timeout',
  ])
  expect(diagnosis.namedChanges).toEqual(['parameter.statement_timeout'])
  expect(JSON.stringify(diagnosis)).not.toContain('secret')
})

test('a flood of an everyday error is quoted with its count, and steady errors and a typo are not', async () => {
  const typo = 'ERROR:  column "x" does not exist\nSTATEMENT:  select x'
  const { quoted } = await explain([
    [-500, TIMEOUT],
    [-3, typo],
    ...series(-600, 60, DUPLICATE, 2),
    ...series(0, 60, TIMEOUT, 0.25),
  ])
  expect(quoted).toMatchObject([{ message: expect.stringContaining('timeout'), novelty: 'surging', count: 240 }])
})

test('a flood that began with the failed writes comes first, although they were noticed later', async () => {
  const log: Log = [
    ...series(-16, 60, TIMEOUT),
    [20, 'LOG:  could not receive data from client: Connection reset by peer'],
  ]
  expect((await explain(log, { failingSinceMs: at(-16) })).quoted[0]).toMatchObject({ atMs: at(-16), count: 76 })
  expect((await explain(log, { failingSinceMs: at(0) })).quoted[0]).toMatchObject({ atMs: at(20) })
})

test('a flood that began long before attaching is compared with the log before it', async () => {
  const log = [...series(-3_000, 60, DUPLICATE, 20), ...series(-900, 60, TIMEOUT, 5)]
  expect((await explain(log, { isOnsetUnseen: true })).quoted).toMatchObject([{ atMs: at(-900), novelty: 'new' }])
})

test('without an earlier log, what a healthy peer logs too does not come first', async () => {
  const peerLog = series(-40, 60, 'LOG:  invalid length of startup packet', 10)
  const { quoted } = await explain([...peerLog, [-30, 'ERROR:  odd']], { isOnsetUnseen: true, peerLog })
  expect(quoted).toMatchObject([{ message: 'odd' }])
})

test('the messages of an earlier incident do not become normal', async () => {
  const log: Log = [
    [-900, 'WARNING:  odd'],
    [0, 'WARNING:  odd'],
  ]
  expect((await explain(log)).quoted).toEqual([])
  expect((await explain(log, { incidents: [{ sinceMs: at(-899), untilMs: at(-800) }] })).quoted).toHaveLength(1)
})

test('a crash loop that began before attaching does not become normal', async () => {
  const log = series(-3_000, 0, 'LOG:  starting PostgreSQL 18\nFATAL:  odd', 300)
  const { quoted } = await explain(log, { ...DOWN, member: { downtime: { ...DOWNTIME, upAtMs: null } } })
  expect(quoted).toMatchObject([{ message: 'odd', count: 10 }])
})

test('a failed start is quoted in place of the shutdown before it, and only to those who have the evidence', async () => {
  const { cause, kinds, diagnosis, evidence } = await explain(
    [[-3, 'LOG:  could not receive data from client'], ...STOP, [0, 'FATAL:  files are incompatible']],
    DOWN,
  )
  expect({ cause, kinds }).toEqual({ cause: undefined, kinds: ['stopped', 'start-failed'] })
  expect(diagnosis.quotedNodeIds).toEqual(['n1'])
  expect(JSON.stringify(diagnosis)).not.toContain('incompatible')
  const judgement = {
    cause: null,
    writes: { state: 'unaffected' },
    lostWrites: null,
    toRepair: [],
    actions: [],
  } as never
  expect(fieldRows({ judgement }, 0, formatInEnglish, evidence)).toEqual([
    ['Cause', '“files are incompatible” (logged by n1 as the start failed)'],
  ])
  expect(visibleEvidence(evidence, () => false).quotations).toEqual([])
})

test('a shutdown becomes the cause once no start has followed it, and its own lines are not quoted', async () => {
  expect((await explain(STOP, { ...DOWN, member: { ...DOWN.member, readAtMs: at(1) } })).cause).toBeUndefined()
  expect(await explain(STOP, DOWN)).toMatchObject({ cause: 'stopped', quoted: [] })
})

test('a missing file is the cause of a start that it fails, but not of one that fails for another reason', async () => {
  const missing = 'could not open file "a": No such file or directory'
  expect((await explain([...STOP, [1, `FATAL:  ${missing}`]], DOWN)).cause).toBe('missing-file')
  expect((await explain([...STOP, [1, `LOG:  ${missing}`], [1, 'FATAL:  odd']], DOWN)).cause).toBeUndefined()
})

test('a fault that was logged hours before attaching is the cause until the member starts again', async () => {
  const log: Log = [[-9_000, 'WARNING:  hot standby is not possible because of insufficient parameter settings']]
  const setup = { isOnsetUnseen: true, codes: ['member-stalled'] }
  expect((await explain([...log, [-20, DUPLICATE]], setup)).cause).toBe('setting-too-low')
  expect((await explain([...log, [-8_000, READY]], setup)).cause).toBeUndefined()
})

test("a manager's crash recovery proves no kill, and the failed starts lead to the failover", async () => {
  const attempt =
    'INFO: doing crash recovery in a single user mode\nFATAL:  data directory "/a" has invalid permissions'
  const { kinds } = await explain(series(-300, 60, attempt, 10), {
    isOnsetUnseen: true,
    codes: ['patroni.not-running'],
    member: { engine: 'patroni' },
    peerLog: [[-280, 'LOG:  received promote request']],
  })
  expect(kinds).toEqual(['no-permission', 'recovery', 'promoted'])
})

test("a server's failed start still holds while only its manager responds", async () => {
  const member = { engine: 'patroni', downtime: { ...DOWNTIME, isOver: true } }
  const { diagnosis } = await explain([[1, 'FATAL:  data directory "/a" has invalid permissions']], { ...DOWN, member })
  expect(rootCauseOf(diagnosis)).toMatchObject({ kind: 'no-permission', isPresent: true })
})

test('a kill after a lock queue is no part of its cause', async () => {
  const member = {
    polledQueue: { sinceMs: at(-3), session: '8', count: 2, isPresent: false },
    downtime: { ...DOWNTIME, upAtMs: at(99), downAtMs: at(100) },
  }
  const log: Log = [[100, 'FATAL:  terminating connection due to unexpected postmaster exit']]
  expect((await explain(log, { codes: ['writes-waiting', 'refused'], member })).kinds).toEqual(['lock'])
})

test.each([
  ['disk-full', 'mariadb', `Error writing file 'a' (errno: 28 "No space left on device")`],
  ['disk-full', 'consul', 'raft: failed to commit logs: error="write a.db: no space left on device"'],
  ['disk-full', 'rabbitmq', 'WAL crashed with {error,enospc}'],
  ['no-permission', 'patroni', "PermissionError: [Errno 13] Permission denied: '/a'"],
  ['dns-failure', 'zookeeper', 'java.net.UnknownHostException: zk4'],
  ['tls-failure', 'etcd', '{"level":"warn","msg":"rejected","error":"remote error: tls: bad certificate"}'],
  [undefined, 'postgres', 'ERROR:  relation "a": No space left on device "" does not exist'],
  [undefined, 'postgres', 'ERROR:  permission denied for table files'],
  [undefined, 'postgres', "cp: error writing '/archive/1': No space left on device"],
  [undefined, 'etcd', '{"level":"warn","msg":"failed to apply request","error":"auth: permission denied"}'],
])('the system error is %s in the log of %s: %s', async (kind, engine, text) => {
  expect((await parse([[0, text]], engine)).map(systemErrorOf)).toEqual([kind])
})

test('the first start from a base backup is no crash recovery', async () => {
  const interrupted: Log = [[5, 'LOG:  database system was interrupted; last known up at 2027-01-15 08:00:00 UTC']]
  const kindsWith = async (peerLog: Log) => (await explain(STOP, { ...DOWN, peerLog })).kinds
  expect(await kindsWith(interrupted)).toContain('recovery')
  expect(await kindsWith([...interrupted, [5, 'LOG:  starting backup recovery with redo LSN 0/28']])).not.toContain(
    'recovery',
  )
})

test('an error that a failed start merely notes is quoted before its panic', async () => {
  const info = (msg: string, error?: string) =>
    JSON.stringify({ level: 'info', ts: '2001-09-09T01:46:41Z', msg, error })
  const log: Log = [
    [0, info('closed a stream', 'EOF')],
    [1, info('starting an etcd server')],
    [1, info('opened the store', '<nil>')],
    [1, info('skipped a segment', 'short read')],
    [2, 'panic: odd'],
  ]
  const { quoted } = await explain(log, { ...DOWN, member: { ...DOWN.member, engine: 'etcd' } })
  expect(quoted.map(({ message }) => message)).toEqual(['skipped a segment', 'panic: odd'])
})

test("errors that pass with a peer's restart do not crowd out the warning that follows", async () => {
  const peerLog: Log = [...STOP, [1, 'LOG:  starting PostgreSQL 18'], [2, READY]]
  const log: Log = [
    [0, 'FATAL:  could not send\nFATAL:  could not receive\nFATAL:  could not dial'],
    [3, 'WARNING:  odd'],
  ]
  expect((await explain(log, { peerLog })).quoted).toContainEqual(expect.objectContaining({ message: 'odd' }))
})

test('earlier complaints crowd out neither the reason for a fatal error, nor an error of the system', async () => {
  const chatter: Log = [...STOP, [1, 'LOG:  failed to ping\nLOG:  failed to dial\nLOG:  failed to wait']]
  for (const [seconds, message] of [
    [5, 'invalid colour'],
    [3, 'waiting: No space left on device'],
  ] as const) {
    const { quoted } = await explain([...chatter, [seconds, `WARNING:  ${message}`], [5, 'FATAL:  odd']], DOWN)
    expect(quoted.map((each) => each.message)).toEqual(['failed to ping', message, 'odd'])
  }
})

describe('a new line stands in for the cause only through a link to the symptom', () => {
  const STARTING = 'LOG:  starting PostgreSQL 18'
  const LOGIN = (user: string) => `FATAL:  password authentication failed for user "${user}"`
  const RESET = 'LOG:  could not receive data from client: Connection reset by peer'
  const SLOT = 'FATAL:  could not start WAL streaming: ERROR:  replication slot "a" does not exist'
  const LAGGING = { codes: ['member-stalled'] }
  const LOCKED_OUT = { member: { clientsFail: 'logins' } } as const

  test.each<[string, Log, Setup, string | undefined]>([
    ['a fatal line with which the process ended', [[0, 'PANIC:  odd']], DOWN, 'end'],
    ['a fatal line that the process outlived', [[-10, 'FATAL:  odd']], DOWN, undefined],
    ['an error shortly before a kill', [[-1, 'ERROR:  odd']], DOWN, undefined],
    ['the end of one session before a kill', [[-1, '[9] app@shop FATAL:  odd']], DOWN, undefined],
    [
      'a fatal line of another process',
      [
        [-50, `[7] ${READY}`],
        [-1, '[9] FATAL:  odd'],
      ],
      DOWN,
      undefined,
    ],
    ['a fatal line of a running member', [[0, 'FATAL:  odd']], {}, undefined],
    ['the last words of a start', [...STOP, [5, `${STARTING}\nFATAL:  odd`]], DOWN, 'start'],
    ['the warning of a start that was killed', [...STOP, [5, `${STARTING}\nWARNING:  this may fail`]], DOWN, undefined],
    ['a write that keeps failing', series(0, 30, TIMEOUT), {}, 'clients'],
    [
      'a failed write that is too rare for the counted errors',
      series(0, 30, TIMEOUT, 10),
      { member: { clientErrorsPerSecond: 20 } },
      undefined,
    ],
    ['a write that failed once', [[0, TIMEOUT]], {}, undefined],
    ['a write that keeps failing beside a member that is down', series(0, 30, TIMEOUT), DOWN, undefined],
    ['a write that keeps failing while a replica lags', series(0, 30, TIMEOUT), LAGGING, undefined],
    ['rejected logins that the polls have counted', series(0, 30, LOGIN('app')), LOCKED_OUT, 'clients'],
    [
      'rejected logins beside other errors',
      series(0, 30, LOGIN('app')),
      { member: { clientsFail: 'requests' } },
      undefined,
    ],
    [
      'ended sessions that are as frequent as the counted errors',
      series(0, 30, 'FATAL:  odd'),
      { member: { clientsFail: 'requests', clientErrorsPerSecond: 1 } },
      'clients',
    ],
    ['an error that replication keeps getting', series(0, 30, SLOT, 5), LAGGING, 'replicas'],
    ['clients that keep hanging up while a replica lags', series(0, 30, RESET), LAGGING, undefined],
  ])('%s', async (_, log, setup, link) => {
    const { evidence, quoted } = await explain(log, setup)
    expect(quoted).not.toEqual([])
    expect(causeQuotation(null, evidence)?.link).toBe(link)
  })

  test('an error early in a start is passed over for its last words', async () => {
    const { evidence } = await explain([...STOP, [1, `${STARTING}\nERROR:  no plugin`], [20, 'FATAL:  odd']], DOWN)
    expect(causeQuotation(null, evidence)?.message).toBe('odd')
  })

  test('earlier clues do not crowd out the linked line', async () => {
    const clues = ['a', 'b', 'c', 'd'].map((each) => [0, `ERROR:  odd ${each}`] as const)
    const { evidence } = await explain([...clues, ...series(1, 30, TIMEOUT)])
    expect(causeQuotation(null, evidence)?.message).toContain('timeout')
  })

  test('a clue does not change the step of a member that is down', async () => {
    expect((await explain([[-1, 'ERROR:  odd']], DOWN)).diagnosis.quotedNodeIds).toBeUndefined()
  })

  test.each(['quorate', 'intern'])(
    'a rejected login of %s does not stand for those of the application',
    async (user) => {
      const { evidence } = await explain([[0, LOGIN(user)], ...series(1, 30, LOGIN('app'))], LOCKED_OUT)
      expect(causeQuotation(null, evidence)?.message).toContain('"app"')
    },
  )

  test('failing writes come before the rejected logins that the polls counted first', async () => {
    const log = [...series(-6, 30, LOGIN('cron'), 0.5), ...series(0, 30, TIMEOUT)]
    expect(causeQuotation(null, (await explain(log, LOCKED_OUT)).evidence)?.message).toContain('timeout')
  })

  test('in files, rejected logins are only a clue', async () => {
    const setup = { isFromFiles: true, codes: ['writes-failing', 'connections-rejected'] } as const
    expect(causeQuotation(null, (await explain(series(0, 30, LOGIN('cron')), setup)).evidence)).toBeUndefined()
  })

  test("Quorate's own rejected logins are neither the cause nor a clue", async () => {
    expect((await explain(series(0, 30, LOGIN('quorate')), LOCKED_OUT)).quoted).toEqual([])
  })
})

test('an error that ended with a promotion does not explain a later failure of the new leader', async () => {
  const error: Log = [[-20, 'ERROR:  odd']]
  const promotion: Log = [[-18, 'LOG:  received promote request']]
  const odd = expect.objectContaining({ message: 'odd' })
  expect((await explain(error, DOWN)).quoted).toContainEqual(odd)
  expect((await explain([...error, ...promotion], DOWN)).quoted).not.toContainEqual(odd)
})

describe('a start that fails after the member has ended', () => {
  const STARTING = 'LOG:  starting PostgreSQL 18'
  const KILL: Log = [
    [-50, READY],
    [-1, 'LOG:  server process (PID 7) was terminated by signal 9: Killed'],
  ]
  const FULL = 'PANIC:  could not write to file "pg_wal/xlogtemp.7": No space left on device'

  test('is quoted although the end has a known cause', async () => {
    const { kinds, diagnosis, quoted } = await explain([...KILL, [20, `${STARTING}\nFATAL:  odd`]], DOWN)
    expect(kinds).toEqual(['killed', 'start-failed'])
    expect(diagnosis.quotedNodeIds).toEqual(['n1'])
    expect(quoted).toMatchObject([{ message: 'odd' }])
  })

  test('is explained by a standard error in its last words', async () => {
    const missing = 'FATAL:  could not open file "a": No such file or directory'
    expect((await explain([...KILL, [20, `${STARTING}\n${missing}`]], DOWN)).kinds).toContain('missing-file')
  })

  test.each<[string, Log]>([
    ['before it is announced', [...KILL, [20, 'FATAL:  odd']]],
    ['of a fault that also ends a running member', [...KILL, [20, `${STARTING}\n${FULL}`]]],
    [
      'of the fault that ended it',
      [
        [0, FULL],
        [20, `${STARTING}\n${FULL}`],
      ],
    ],
  ])('is in the chain if it fails %s', async (_, log) => {
    expect((await explain(log, DOWN)).kinds).toContain('start-failed')
  })

  test('is not inferred from the fault that ended the member', async () => {
    expect((await explain([[0, FULL]], DOWN)).kinds).not.toContain('start-failed')
  })

  test('is quoted with the error that a peer logged meanwhile, and its reason', async () => {
    const peerLog: Log = [
      [5, 'ERROR:  earlier'],
      ...series(21, 60, 'ERROR:  retrying', 5),
      [25, 'WARNING:  access denied for the copy\nERROR:  transfer ended'],
      [50, 'ERROR:  later'],
    ]
    const { quoted } = await explain([...KILL, [20, STARTING], [26, 'FATAL:  no state']], { ...DOWN, peerLog })
    expect(quoted.map(({ message }) => message)).toEqual(['access denied for the copy', 'transfer ended', 'no state'])
  })

  test.each([
    ['n1', 'access denied for the copy'],
    ['n3', 'no state'],
  ])("takes a peer's error about %s for its cause only if that names it", async (name, message) => {
    const peerLog: Log = [[25, `WARNING:  access denied for the copy\nERROR:  transfer to ${name} ended`]]
    const { evidence } = await explain([...KILL, [20, STARTING], [26, 'FATAL:  no state']], { ...DOWN, peerLog })
    expect(causeQuotation(null, evidence)?.message).toBe(message)
  })
})
