/** Diagnoses captures of real faults again, and made-up ones for what the bed cannot bring about. */
import { readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { brotliDecompressSync } from 'node:zlib'
import { expect, test, vi } from 'vitest'
import { rootCauseOf, type Diagnosis } from '#contract/diagnosis'
import type { Incident } from '#contract/incidents'
import type { LogEntry } from '#contract/logs'
import { EMPTY_HISTORY } from '#core/leadership'
import type { NodeObservation } from '#core/observation'
import type { ClusterDerivation } from '#core/observe'
import { Causes, tablesFor, type CausePorts } from '#console/diagnosis/causes'
import type { Capture, CapturedMember } from '#console/diagnosis/causes/capture'
import { diagnose } from '#console/diagnosis/causes/diagnose'
import { excerptOf, SAVED } from '#console/diagnosis/causes/lines'
import { readMember, type Readers } from '#console/diagnosis/causes/read-member'
import { ENGINES } from '#console/engines/driver-table'
import { formatInEnglish } from '#console/engines/messages'
import { CAUSES } from '#console/engines/drivers/postgres/causes'
import { FAULTS } from './faults'

const CAPTURES = process.env['CAPTURES'] ?? path.join(import.meta.dirname, 'captures')
const causeOf = async (capture: Capture) => rootCauseOf(diagnose(capture, await tablesFor(capture)))?.kind ?? 'unknown'

test.each(readdirSync(CAPTURES).filter((file) => file.endsWith('.br')))('%s', async (file) => {
  const captures: Capture[] = JSON.parse(brotliDecompressSync(readFileSync(path.join(CAPTURES, file))).toString())
  const [found, causes] = [await Promise.all(captures.map(causeOf)), FAULTS[file.split('.')[1] ?? '']?.causes]
  expect(found).toContain(causes?.[0])
  expect(found.filter((kind) => kind !== 'unknown' && !causes?.includes(kind))).toEqual([])
})

/** In seconds from the start of the incident. */
const at = (seconds: number): number => 1_000_000_000 + seconds * 1_000
const line = (seconds: number, message: string, rest: Partial<LogEntry> = {}): LogEntry => ({
  ...{ id: `${seconds} ${message}`, atMs: at(seconds), isTimeEstimated: false, clusterId: 'c', nodeId: 'n1' },
  ...{ source: 'file', program: 'postgres', pid: 100, severity: 'info', code: null, fields: {}, detail: '' },
  ...{ message, isClientText: false, ...rest },
})
const host = (rest: Partial<CapturedMember['hostStates'][number]> = {}): Pick<CapturedMember, 'hostStates'> => ({
  hostStates: [
    {
      atMs: at(1),
      process: 'absent',
      pids: [100],
      volumes: [],
      memory: null,
      bootedAtMs: 0,
      clockAheadMs: 0,
      utcOffsetMinutes: 0,
      unit: null,
      ...rest,
    },
  ],
})
const downtime = { upAtMs: at(-1), downAtMs: at(0), refusedAtMs: at(0), untilMs: at(100), isOver: false }
const DEAD: CapturedMember = {
  ...{ clusterId: 'c', nodeId: 'n1', name: 'n1', engine: 'postgres', host: 'h', wasLeader: true, downtime, ...host() },
  ...{ lines: [], sessions: null, readAtMs: at(100), logSpan: [at(-120), at(100)], hostSilentAtMs: null },
  ...{ sockets: null, unread: [], loggedEarlier: true },
}
const SILENT = { downtime: { ...downtime, refusedAtMs: null } }
const RUNNING = { downtime: null, ...host({ process: 'running' }) }
const [STOP, READY] = ['received fast shutdown request', 'database system is ready to accept connections']
const NO_SPACE = 'could not extend file "base/5/1": No space left on device'
const oom = (seconds: number, victim: string) =>
  line(seconds, `Out of memory: Killed process ${victim} total-vm:17204512kB, anon-rss:1620kB`, { program: 'kernel' })
const systemd = (text: string) => line(0, `postgresql@15-main.service: ${text}`, { program: 'systemd' })
/** Its log has nothing but these lines. */
const only = (engine: string, ...lines: LogEntry[]) => ({ engine, lines, loggedEarlier: false })
const etcd = (seconds: number, severity: LogEntry['severity']) =>
  line(seconds, 'a', { program: 'etcd', pid: null, severity })
const BACK = { downtime: { ...downtime, isOver: true } }
const STALE = { engine: 'mongodb', wasLeader: false, lines: [line(300, 'Too stale to catch up')] }
const unlockedTo = (lockCount: string) => ({
  ...RUNNING,
  engine: 'mongodb',
  lines: [
    line(-30, 'mongod is locked and no writes are allowed'),
    line(-9, 'fsyncUnlock complete', { fields: { lockCount } }),
  ],
})
const SLOW = { hostStates: [], counters: [{ kind: 'slow-command', atMs: at(-1), text: '', command: 'KEYS' }] } as const
const full = (holds: 'data' | 'logs') => [{ mount: '/', usedBytes: 1e9, totalBytes: 1e9, inodes: null, holds: [holds] }]

test.each<[string, string, Partial<CapturedMember>, Partial<Capture>?]>([
  ['killed', 'a silent end', {}],
  ['killed', 'a log of this run', only('postgres', line(-99, STOP), line(-90, READY))],
  ['killed', 'a level that shows shutdowns', only('etcd', etcd(-50, 'info'))],
  ['killed', 'a level that is high, but shows them', only('redis', line(-50, 'a', { severity: 'warning' }))],
  ['killed', 'crash recovery', only('postgres', line(9, 'database system was interrupted'))],
  [
    'unknown',
    "a child's exit",
    only(
      'postgres',
      line(0, 'server process (PID 7) exited with exit code 2'),
      line(1, 'database system was interrupted'),
    ),
  ],
  ['unknown', 'an empty log', only('postgres')],
  ['unknown', 'a raised level', only('etcd', etcd(-50, 'warning'))],
  ['unknown', 'another format', only('etcd', etcd(-50, null))],
  ['unknown', 'a log that goes on', only('etcd', etcd(-50, 'info'), etcd(20, 'info'))],
  ['unknown', 'a log of an earlier run', only('postgres', line(-99, READY), line(-90, STOP), line(-89, 'a'))],
  ['unknown', "another instance's log", only('postgres', line(-50, READY, { pid: 7 }))],
  ['unknown', "the manager's log", only('patroni', line(-5, 'no action. I am', { program: 'patroni' }))],
  ['unknown', 'a served log', only('mysql', line(-50, 'a', { source: 'engine' }))],
  ['unknown', 'a redirected log', only('postgres', line(-50, 'redirecting log output to logging collector process'))],
  [
    'out-of-memory',
    'the OOM killer',
    { lines: [oom(0, '100 (postgres)'), systemd('Main process exited, code=killed, status=9/KILL')] },
  ],
  [
    'out-of-memory',
    'its child',
    {
      ...RUNNING,
      lines: [oom(0, '7 (postgres)'), line(0, 'server process (PID 7) was terminated by signal 9: Killed')],
    },
  ],
  ['out-of-memory', "the unit's result", host({ unit: { Result: 'oom-kill' } })],
  ['killed', 'other victims', { lines: [oom(-20, '100 (postgres)'), oom(0, '7 (java)'), oom(0, '8 (postgres)')] }],
  [
    'out-of-memory',
    'the stop that follows',
    { lines: [systemd('A process of this unit has been killed by the OOM killer.'), line(0, STOP)] },
  ],
  ['out-of-memory', 'the result of a stop', { lines: [line(0, STOP)], ...host({ unit: { Result: 'oom-kill' } }) }],
  [
    'watchdog',
    'its abort',
    { lines: [systemd('Watchdog timeout (limit 10s)!'), systemd('Main process exited, code=dumped, status=6/ABRT')] },
  ],
  ['start-timeout', 'its stop', { lines: [systemd('start operation timed out. Terminating.'), line(0, STOP)] }],
  [
    'source-unreachable',
    'repeated attempts',
    {
      ...RUNNING,
      wasLeader: false,
      lines: [0, 5].map((each) => line(each, 'could not connect to the primary server: Connection refused')),
    },
    { codes: ['standby-astray'] },
  ],
  ['deleted', 'its stop', { lines: [line(-1, 'Pod deleted', { program: 'runtime' }), line(0, STOP)] }],
  [
    'probe-failed',
    'an event',
    { lines: [line(-1, 'Event Killing: Container db failed liveness probe', { program: 'runtime' }), line(0, STOP)] },
  ],
  ['evicted', 'its stop', { lines: [line(-1, 'Pod evicted', { program: 'runtime' }), line(0, STOP)] }],
  [
    'host-shutdown',
    'its stop',
    { lines: [line(0, STOP)], hostSilentAtMs: at(9), unread: [{ source: 'host', code: 'unreachable', message: '' }] },
  ],
  [
    'stopped',
    'an SSH failure after the member is back',
    {
      ...BACK,
      lines: [line(0, STOP)],
      hostSilentAtMs: at(9),
      unread: [{ source: 'host', code: 'unreachable', message: '' }],
    },
  ],
  ['unknown', 'a released lock', unlockedTo('0'), { codes: ['writes-stalled'] }],
  ['write-lock', 'one of two locks released', unlockedTo('1'), { codes: ['writes-stalled'] }],
  ['log-removed', 'a late line', { ...RUNNING, ...STALE }, { codes: ['mongodb.oplog-headroom'] }],
  ['log-removed', 'a replica that is back', { ...BACK, ...STALE }, { codes: ['refused', 'cannot-take-over'] }],
  [
    'killed',
    'a leader that is back',
    { ...BACK, ...STALE, wasLeader: true },
    { codes: ['refused', 'cannot-take-over'] },
  ],
  [
    'unknown',
    'what follows a failover',
    { ...BACK, ...STALE, wasLeader: true, logSpan: null },
    { codes: ['refused', 'cannot-take-over'] },
  ],
  ['slow-command', 'a silent member', { ...SILENT, ...SLOW }, { codes: ['silent'] }],
  ['unknown', 'a slow command before an exit', SLOW],
  [
    'crashed',
    'a slow crash report',
    only('mariadb', line(-4, 'mariadbd got signal 6 ;'), line(-1, 'mariadbd: Normal shutdown')),
  ],
  ['crashed', 'a core dump', { lines: [systemd('Main process exited, code=dumped, status=11/SEGV')] }],
  ['unknown', 'an exit status', { lines: [systemd('Main process exited, code=exited, status=1/FAILURE')] }],
  ['killed', 'an earlier restart', { lines: [line(-9, STOP), line(-5, READY)] }],
  ['killed', 'imitated lines', { lines: [line(0, STOP, { isClientText: true }), line(0, `statement: ${STOP}`)] }],
  ['killed', 'an error that it survived', { lines: [line(-5, NO_SPACE, { severity: 'error' })] }],
  ['stopped', 'a stop on a full disk', { lines: [line(0, STOP)], ...host({ volumes: full('data') }) }],
  [
    'disk-error',
    'a start that fails at once',
    { lines: [line(0, STOP), line(1, 'could not create lock file "p": Read-only file system', { severity: 'fatal' })] },
  ],
  ['unknown', 'a start that ends without an error', { lines: [line(0, STOP), line(1, 'starting PostgreSQL 18')] }],
  [
    'bad-setting',
    'a flag',
    { lines: [line(0, STOP), line(1, 'invalid value for parameter "port": "x"', { severity: 'fatal' })] },
  ],
  ['stopped', 'German', { lines: [line(0, 'schnelles Herunterfahren verlangt')] }],
  ['unknown', 'an unknown language', { lines: [line(0, 'tog emot förfrågan om att stänga ner snabbt')] }],
  [
    'unknown',
    'an unknown fatal error',
    { lines: [line(-50, READY), line(0, 'stuck spinlock', { severity: 'fatal' })] },
  ],
  ['unknown', 'an unreadable log', { logSpan: null }],
  ['unknown', 'a log that cannot grow', host({ volumes: full('logs') })],
  ['unknown', 'a member that was never seen', { downtime: { ...downtime, upAtMs: null } }],
  [
    'stopped',
    'a stop while the console slept',
    { downtime: { ...downtime, upAtMs: at(-9_000) }, lines: [line(-5_000, STOP)] },
  ],
  ['unknown', 'a stop as a remedy', { ...SILENT, lines: [line(60, STOP)], ...host({ atMs: at(70) }) }],
  ['unknown', 'a silent host', { ...SILENT, hostStates: [], logSpan: null, hostSilentAtMs: at(1) }],
  ['rebooted', 'its return', { ...SILENT, ...host({ atMs: at(90), bootedAtMs: at(60) }) }],
  ['unknown', "another member's incident", { lines: [line(0, STOP)] }, { nodeIds: ['n2'] }],
  [
    'unknown',
    'an earlier failure',
    { downtime: { ...downtime, upAtMs: at(-61), downAtMs: at(-60) }, lines: [line(-60, STOP)] },
    { nodeIds: [], codes: ['writes-waiting'] },
  ],
  ['disk-full', 'failing writes', { ...RUNNING, lines: [line(-3, NO_SPACE)] }, { codes: ['writes-failing'] }],
  [
    'lock',
    'a queue that has used up the connections',
    {
      ...RUNNING,
      lines: [line(0, 'sorry, too many clients already')],
      polledQueue: { sinceMs: at(-3), session: '80', count: 24, isPresent: true },
    },
    { codes: ['postgres.connections-exhausted', 'writes-waiting'] },
  ],
  [
    'disk-full',
    'JetStream that has turned itself off',
    {
      ...RUNNING,
      ...only('nats', line(0, 'Filestore [S] Critical write error: write 2.blk: no space left on device')),
    },
    { codes: ['nats.jetstream-off'] },
  ],
  [
    'no-permission',
    'a snapshot',
    {
      ...RUNNING,
      ...only('redis', line(0, 'Failed opening the temp RDB file temp-7.rdb for saving: Permission denied')),
    },
    { codes: ['redis.not-saved'] },
  ],
  [
    'unknown',
    "a client's own file",
    { ...RUNNING, lines: [line(0, 'could not open file "/a.csv" for writing: Permission denied')] },
    { codes: ['writes-waiting'] },
  ],
  [
    'same-id',
    'a clone',
    {
      ...RUNNING,
      ...only('mariadb', line(0, 'Error reading packet from server: A slave with the same server_uuid/server_id')),
    },
    { codes: ['standby-astray'] },
  ],
  ['unknown', 'a lost store', { ...RUNNING, lines: [line(7, NO_SPACE)] }, { codes: ['patroni.store-unseen'] }],
  ['unknown', 'an old error', { ...RUNNING, lines: [line(-60, NO_SPACE)] }, { codes: ['writes-failing'] }],
  ['unknown', 'an unrelated alert', { ...RUNNING, lines: [line(-3, NO_SPACE)] }, { codes: ['host-cpu'] }],
])('%s: %s', async (...[kind, , member, rest]) => {
  const members = [
    { ...DEAD, ...member },
    { ...DEAD, ...RUNNING, nodeId: 'n2', wasLeader: false },
  ]
  const incident = { clusterId: 'c', sinceMs: at(0), earliestMs: at(-90), nodeIds: ['n1'], codes: ['refused'] }
  expect(await causeOf({ ...incident, lostStores: [], members, ...rest })).toBe(kind)
})

async function diagnosisOf(member: Partial<CapturedMember>): Promise<Diagnosis> {
  const incident = { clusterId: 'c', sinceMs: at(0), earliestMs: at(-90), nodeIds: ['n1'], codes: ['refused'] }
  const capture = { ...incident, lostStores: [], members: [{ ...DEAD, ...member }] }
  return diagnose(capture, await tablesFor(capture))
}

test.each([
  [null, 'diagnosis.lock'],
  [{ en: 'It is internal.' }, 'diagnosis.lock.protected'],
])('a holder whose termination meets the refusal %j is a %s', async (terminate, key) => {
  const blocking = [
    { id: '7', depth: 0, whyNot: { terminate } },
    { depth: 1, stateMs: 9_000 },
  ]
  const members = [{ ...DEAD, ...RUNNING, sessions: { atMs: at(1), blocking } as never }]
  const incident = { clusterId: 'c', sinceMs: at(0), earliestMs: at(-90), nodeIds: ['n1'], codes: ['writes-stalled'] }
  expect(rootCauseOf(diagnose({ ...incident, lostStores: [], members }, new Map()))?.sentence.key).toBe(key)
})

test('a missed poll does not end a lack of permissions', async () => {
  const lines = only('redis', line(0, 'Failed opening the temp RDB file: Permission denied'))
  const members = [{ ...DEAD, ...RUNNING, ...lines, downtime: { ...SILENT.downtime, isOver: true } }]
  const incident = { clusterId: 'c', sinceMs: at(0), earliestMs: at(-90), nodeIds: ['n1'], codes: ['redis.not-saved'] }
  const capture = { ...incident, lostStores: [], members }
  expect(rootCauseOf(diagnose(capture, await tablesFor(capture)))?.isPresent).toBe(true)
})

test('a cause names program, host and signal', async () => {
  const { chain } = await diagnosisOf({
    engine: 'patroni',
    lines: [systemd('Main process exited, code=killed, status=9/KILL')],
  })
  expect(chain.map(({ sentence }) => formatInEnglish(sentence))).toEqual(['Patroni on h was killed (SIGKILL).'])
})

test.each([
  [16e6, true],
  [5e8, false],
])('with %d bytes free again, a full disk is present: %s', async (freeBytes, isPresent) => {
  const volumes = full('data').map((each) => ({ ...each, usedBytes: each.totalBytes - freeBytes }))
  const hostStates = [host({ volumes: full('data') }), host({ atMs: at(50), volumes })].flatMap(
    (each) => each.hostStates,
  )
  const diagnosis = await diagnosisOf({ hostStates, lines: [line(0, NO_SPACE, { severity: 'fatal' })] })
  expect(rootCauseOf(diagnosis)).toMatchObject({ kind: 'disk-full', isPresent })
})

test('the lines of the kernel do not count as a saved log', async () => {
  expect((await diagnosisOf({ lines: [line(0, 'a', { source: 'kernel', program: 'kernel' })] })).savedLines).toBe(0)
})

test('the tables of symptoms name only rules that exist', async () => {
  const tables = await Promise.all(ENGINES.map(async (engine) => (await engine.loadCauses?.())?.CAUSES.symptoms ?? {}))
  const known = new Set<string>(ENGINES.flatMap(({ rules }) => rules.map(({ code }) => code)))
  expect(tables.flatMap((table) => Object.values(table).flat()).filter((code) => !known.has(code))).toEqual([])
})

test.each([
  [READY, true],
  [STOP, false],
])('a quiet log is read back once: %s', async (message, loggedEarlier) => {
  const { loggedEarlier: _unread, ...member } = { ...DEAD, host: null }
  let reads = 0
  const readers: Readers = {
    nowMs: () => at(100),
    logs: async ({ sinceMs }) => ({
      entries: sinceMs < at(-9_000) && ++reads ? [line(-9_000, message)] : [],
      sources: [],
    }),
    hostState: () => Promise.reject(new Error('It has no host.')),
    onHost: async () => null,
    sessions: async () => null,
    inspect: () => Promise.reject(new Error('It is down.')),
  }
  const { signal } = new AbortController()
  const reading = {
    readers,
    table: CAUSES,
    isSuspect: true,
    sinceMs: at(0),
    untilMs: null,
    quietMs: 0,
    sighting: undefined,
    ports: [],
    signal,
  }
  await readMember(member, reading)
  await readMember(member, reading)
  expect({ ...member, reads }).toMatchObject({ loggedEarlier, lines: [], reads: 1 })
})

const NO_HISTORY = { alertsOf: () => [], earlierOf: () => [] }
const OPEN = { id: 'i', untilMs: null, judgement: { writes: { sinceMs: null } } }

test('an incident that reopens withdraws its cause, and names that of the new failure', async ({ onTestFinished }) => {
  const head = { clusterId: 'c', sinceMs: at(0), nodeIds: ['n1'] }
  const first = { ...head, earliestMs: at(-90), codes: ['refused'], lostStores: [], members: [DEAD] }
  const published: Diagnosis[] = []
  const causes = new Causes({
    log: console,
    leadership: () => EMPTY_HISTORY,
    nowMs: () => at(125),
    cluster: () => ({ engine: 'postgres', isCaptured: true, members: [{ id: 'n1', name: 'n1', endpoint: 'h:1' }] }),
    hostOf: () => null,
    onHost: async () => null,
    logs: async () => ({ entries: [line(101, READY), line(120, STOP)], sources: [] }),
    load: () => structuredClone(first),
    save: () => undefined,
  } as unknown as CausePorts)
  onTestFinished(() => causes.close())
  const diagnosis = diagnose(first, await tablesFor(first))
  causes.onIncident({ ...OPEN, ...head, cause: 'refused', diagnosis } as unknown as Incident, {
    ...NO_HISTORY,
    publish: (_id, each) => published.push(each),
  })
  const polls = ['ok', 'refused'].map((reachability, n) => ({
    nodeId: 'n1',
    atMs: at(119 + n),
    reachability,
    groups: [],
  }))
  causes.observe(polls as unknown as NodeObservation[], { clusterId: 'c' } as ClusterDerivation)
  await expect.poll(() => published.length, { timeout: 10_000 }).toBeGreaterThan(1)
  expect(published.slice(0, 2).map((each) => rootCauseOf(each)?.kind)).toEqual([undefined, 'stopped'])
  expect(published[1]?.chain.map(({ kind }) => kind)).toEqual(['killed', 'stopped'])
})

test('a host that hangs is listed as unread until it responds', async ({ onTestFinished }) => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const state = Promise.withResolvers<{ ok: false }>()
  let unread: string[] | undefined
  const causes = new Causes({
    log: console,
    leadership: () => EMPTY_HISTORY,
    nowMs: () => at(1),
    cluster: () => ({ engine: '', isCaptured: true, members: [{ id: 'n1', name: 'n1', endpoint: 'h:1' }] }),
    hostOf: () => 'h',
    hostState: () => state.promise,
    onHost: async () => null,
    sessions: async () => null,
    logs: async () => ({ entries: [], sources: [] }),
    load: () => null,
    save: () => undefined,
  } as unknown as CausePorts)
  causes.onIncident({ ...OPEN, clusterId: 'c', sinceMs: at(0), nodeIds: [], cause: 'silent' } as never, {
    ...NO_HISTORY,
    publish: (_id, diagnosis) => (unread = diagnosis.unread.map(({ code }) => code)),
  })
  await vi.advanceTimersByTimeAsync(4_000)
  expect(unread).toEqual(['pending'])
  state.resolve({ ok: false })
  await vi.advanceTimersByTimeAsync(1)
  expect(unread).toEqual([])
  causes.close()
})

test('a member that gains host access is no longer said to lack it', async ({ onTestFinished }) => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const lacking = { ...DEAD, engine: '', host: null, downtime: null, unread: [{ source: 'host', code: 'no-host' }] }
  const state = Promise.withResolvers<{ ok: false }>()
  let unread: string[] | undefined
  const causes = new Causes({
    log: console,
    leadership: () => EMPTY_HISTORY,
    nowMs: () => at(101),
    cluster: () => ({ engine: '', isCaptured: true, members: [{ id: 'n1', name: 'n1', endpoint: 'h:1' }] }),
    hostOf: () => 'h',
    hostState: () => state.promise,
    onHost: async () => null,
    sessions: async () => null,
    logs: () => state.promise.then(() => ({ entries: [], sources: [] })),
    load: () => ({ members: [lacking], codes: [], lostStores: [] }),
    save: () => undefined,
  } as unknown as CausePorts)
  onTestFinished(() => causes.close())
  causes.onIncident({ ...OPEN, clusterId: 'c', sinceMs: at(0), nodeIds: [], cause: 'silent' } as never, {
    ...NO_HISTORY,
    publish: (_id, diagnosis) => (unread = diagnosis.unread.map(({ code }) => code)),
  })
  await expect.poll(() => vi.advanceTimersByTimeAsync(1_000).then(() => unread)).toEqual(['pending'])
  state.resolve({ ok: false })
  await vi.advanceTimersByTimeAsync(1)
  expect(unread).toEqual([])
})

test('a flood of errors is bounded, and displaces no line that explains', () => {
  const flood = Array.from({ length: 1_000 }, (_, n) => line(n / 1_000, 'x'.repeat(3_000), { severity: 'error' }))
  const saved = excerptOf([line(-20, STOP), ...flood], CAUSES, at(0))
  expect(saved[0]?.message).toBe(STOP)
  expect(JSON.stringify(saved).length).toBeLessThan(SAVED.charactersMax + SAVED.linesMax)
})
