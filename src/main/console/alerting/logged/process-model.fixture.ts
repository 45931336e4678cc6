/** A model of a server process, and the log that each engine would write about it. */
import { isoAt, wallAt } from './logs.fixture'

type Level = 'info' | 'error' | 'fatal'
type Entry = readonly [level: Level, message: string]

/** What an engine logs at each turn. It lacks the turns that it does not log. */
interface Dialect {
  readonly format: (second: number, entry: Entry, pid: number) => string
  /** An ordinary line by which the engine is recognised. */
  readonly works: string
  readonly starting?: string
  readonly ready?: string
  readonly request?: string
  /** The last line of a shutdown. */
  readonly exit?: string
  readonly crash?: Entry
  /** Ends a start that has failed. */
  readonly abort?: readonly Entry[]
  readonly badSetting?: Entry
}

const leveled = (names: string, level: Level): string =>
  names.split(' ')[['info', 'error', 'fatal'].indexOf(level)] ?? ''

const POSTGRES: Dialect = {
  format: (second, [level, text], pid) =>
    `${wallAt(second)} UTC [${pid}] ${leveled('LOG ERROR FATAL', level)}:  ${text}`,
  works: 'checkpoint starting: time',
  starting: 'starting PostgreSQL 16.4',
  ready: 'database system is ready to accept connections',
  request: 'received fast shutdown request',
  exit: 'database system is shut down',
  crash: ['info', 'WAL writer process (PID 8) was terminated by signal 6: Aborted'],
  abort: [['info', 'database system is shut down']],
  badSetting: ['fatal', 'configuration file "/etc/postgresql.conf" contains errors'],
}

const PATRONI_WORKS = 'no action. I am (a), the leader with the lock'

export const DIALECTS: Readonly<Record<string, Dialect>> = {
  postgres: POSTGRES,
  patroni: {
    ...POSTGRES,
    format: (second, entry, pid) =>
      entry[1] === PATRONI_WORKS
        ? `${wallAt(second).replace('.', ',')} INFO: ${PATRONI_WORKS}`
        : POSTGRES.format(second, entry, pid),
    works: PATRONI_WORKS,
  },
  redis: {
    format: (second, [level, text], pid) =>
      `${pid}:M 02 May 2026 ${wallAt(second).slice(11)} ${leveled('* # #', level)} ${text}`,
    works: 'Background saving terminated with success',
    starting: 'oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo',
    ready: 'Ready to accept connections tcp',
    request: 'User requested shutdown...',
    exit: 'Redis is now ready to exit, bye bye...',
    crash: ['fatal', 'Redis 7.2.4 crashed by signal: 11, si_code: 1'],
    badSetting: ['fatal', '*** FATAL CONFIG FILE ERROR (Redis 7.2.4) ***'],
  },
  etcd: {
    format: (second, [level, msg]) => JSON.stringify({ level, ts: isoAt(second), caller: 'etcdmain/etcd.go:1', msg }),
    works: 'finished scheduled compaction',
    starting: 'starting an etcd server',
    ready: 'ready to serve client requests',
    request: 'received signal; shutting down',
    exit: 'closed etcd server',
    crash: ['fatal', 'panic: runtime error: index out of range [3] with length 3'],
    badSetting: ['fatal', 'failed to verify flags'],
  },
  mysql: {
    format: (second, [level, text]) =>
      `${isoAt(second)} 0 [${leveled('System ERROR ERROR', level)}] [MY-010000] [Server] ${text}`,
    works: 'Channel mysql_main configured to support TLS.',
    starting: '/usr/sbin/mysqld (mysqld 8.0.36) starting as process 1',
    ready: '/usr/sbin/mysqld: ready for connections.',
    request: '/usr/sbin/mysqld: Normal shutdown.',
    exit: '/usr/sbin/mysqld: Shutdown complete (mysqld 8.0.36)',
    crash: ['fatal', 'Assertion failure: btr0cur.cc:300'],
    abort: [
      ['error', 'Aborting'],
      ['info', '/usr/sbin/mysqld: Shutdown complete (mysqld 8.0.36)'],
    ],
    badSetting: ['error', "unknown variable 'nonsense=1'."],
  },
  mongodb: {
    format: (second, [level, msg]) =>
      JSON.stringify({
        t: { $date: isoAt(second) },
        s: leveled('I E F', level),
        c: 'CONTROL',
        id: 1,
        ctx: 'main',
        msg,
      }),
    works: 'WiredTiger message',
    starting: 'MongoDB starting',
    ready: 'Waiting for connections',
    request: 'Terminating via shutdown command',
    exit: 'shutting down with code:0',
    crash: ['fatal', 'Invariant failure'],
    badSetting: ['fatal', 'Unrecognized option: nonsense'],
  },
  kafka: {
    format: (second, [level, text]) =>
      `[${wallAt(second).replace('.', ',')}] ${leveled('INFO ERROR ERROR', level)} ${text} (kafka.Kafka$)`,
    works: 'Rolled new log segment at offset 7 in 1 ms.',
    starting: 'Registered signal handlers for TERM, INT, HUP',
    ready: 'Kafka Server started',
    request: 'Terminating process due to signal SIGTERM',
    crash: ['fatal', '# A fatal error has been detected by the Java Runtime Environment:'],
    abort: [['error', 'Exiting Kafka.']],
    badSetting: ['error', 'org.apache.kafka.common.config.ConfigException: Missing required configuration'],
  },
  nats: {
    format: (second, [level, text], pid) =>
      `[${pid}] ${wallAt(second).replaceAll('-', '/')} [${leveled('INF ERR FTL', level)}] ${text}`,
    works: 'Route connection created',
    starting: 'Starting nats-server',
    ready: 'Server is ready',
    request: 'Initiating Shutdown...',
    exit: 'Server Exiting..',
    crash: ['fatal', 'panic: runtime error: index out of range'],
  },
  opensearch: {
    format: (second, [level, text]) =>
      `[${isoAt(second).slice(0, 23).replace('.', ',')}][${leveled('INFO ERROR ERROR', level)}][o.o.n.Node] [a] ${text}`,
    works: 'creating index, cause [api]',
    starting: 'version[2.11.0], pid[7], build[tar]',
    ready: 'started',
    request: 'stopping ...',
    exit: 'closed',
    crash: ['fatal', 'fatal error in thread [main], exiting'],
    badSetting: ['error', 'node validation exception'],
  },
  rabbitmq: {
    format: (second, [level, text]) =>
      `${wallAt(second)}000+00:00 [${leveled('info error error', level)}] <0.230.0> ${text}`,
    works: 'Running boot step recovery defined by app rabbit',
    starting: 'Starting RabbitMQ 3.13.0 on Erlang 26.2',
    ready: 'Server startup complete; 3 plugins started.',
    request: 'SIGTERM received - shutting down',
    abort: [['error', 'BOOT FAILED']],
  },
  zookeeper: {
    format: (second, [level, text]) =>
      `${wallAt(second).replace('.', ',')} [myid:1] - ${leveled('INFO ERROR ERROR', level)} [main:QuorumPeerMain@1] - ${text}`,
    works: 'Snapshotting: 0x100000001',
    starting: 'Starting quorum peer, myid=1',
    ready: 'My election bind port: /192.0.2.1:3888',
    badSetting: ['error', 'Invalid config, exiting abnormally'],
  },
  vault: {
    format: (second, [level, text]) => `${isoAt(second)} [${leveled('INFO ERROR ERROR', level)}]  ${text}`,
    works: 'core: vault is unsealed',
    crash: ['fatal', 'panic: runtime error: index out of range'],
  },
}

/** `fault` is a crash after a write to a full disk. A `kill` leaves no line. */
export type End = 'stop' | 'crash' | 'fault' | 'kill'
/** A `known` reason has a pattern. An `unannounced` start fails before its `starting` line. */
export type FailedStart = 'known' | 'unknown' | 'unannounced-known' | 'unannounced-unknown'

export interface Life {
  readonly end: End
  readonly failedStarts: readonly FailedStart[]
  readonly returns: boolean
}

const END_SECOND = 600
const PAUSE_SECONDS = 40
const FULL: Entry = ['fatal', 'could not write to file "data/7": No space left on device']
const UNKNOWN: Entry = ['fatal', 'could not prepare the flux capacitor']

const info = (...messages: (string | undefined)[]): Entry[] =>
  messages.flatMap((message) => (message ? [['info', message] as const] : []))

/** Returns undefined if the engine logs no such end. */
function entriesOfEnd(end: End, { request, exit, crash }: Dialect): Entry[] | undefined {
  if (end === 'kill') return []
  if (end === 'stop') return request ? info(request, exit) : undefined
  return crash && (end === 'fault' ? [FULL, crash] : [crash])
}

function entriesOfStart(start: FailedStart, { starting, badSetting, abort = [] }: Dialect): Entry[] | undefined {
  const reason = start.endsWith('unknown') ? UNKNOWN : badSetting
  if (starting === undefined || reason === undefined) return undefined
  return [...(start.startsWith('unannounced') ? [] : info(starting)), reason, ...abort]
}

/** Returns undefined if the engine cannot log such a life. Each start has a process ID of its own. */
export function logOf({ end, failedStarts, returns }: Life, dialect: Dialect): string[] | undefined {
  const { starting, ready, works, format } = dialect
  const turns = [
    entriesOfEnd(end, dialect),
    ...failedStarts.map((each) => entriesOfStart(each, dialect)),
    ...(returns ? [starting ? info(starting, ready, works) : undefined] : []),
  ]
  if (!turns.every((each) => each !== undefined)) return undefined
  const written = (entries: readonly Entry[], second: number, pid: number): string[] =>
    entries.map((entry, at) => format(second + at / 10, entry, pid))
  return [
    ...written(info(starting, ready), 0, 100),
    ...[200, 400, END_SECOND - 1].flatMap((second) => written(info(works), second, 100)),
    ...turns.flatMap((entries, at) => written(entries, END_SECOND + at * PAUSE_SECONDS, 100 + at)),
  ]
}

const STARTS: readonly FailedStart[] = ['known', 'unknown', 'unannounced-known', 'unannounced-unknown']
const SERIES = [[], ...STARTS.flatMap((first) => [[first], ...STARTS.map((second) => [first, second])])]

/** Every end, followed by up to two failed starts and perhaps a good one. */
export const LIVES: readonly Life[] = (['stop', 'crash', 'fault', 'kill'] as const).flatMap((end) =>
  SERIES.flatMap((failedStarts) => [false, true].map((returns) => ({ end, failedStarts, returns }))),
)
