/** The programs whose logs are on tapes, each with harmless entries in the shape of its real ones. */
import path from 'node:path'

export interface Program {
  /** The program replies at this port while it runs. */
  readonly port: number
  /** Matches the first line that a new process logs, or one soon after it. */
  readonly start: RegExp
  readonly warning: RegExp
  /** Each is dated `WRITTEN_MS`, and may have several lines. */
  readonly harmless: readonly string[]
}

export const WRITTEN_MS = Date.UTC(2020, 0, 1)

const postgresLine = (text: string): string => text.replace(/^/gm, '2020-01-01 00:00:00.000 GMT [9041] ')
const POSTGRES: Program = {
  port: 5432,
  start: /LOG: {2}starting PostgreSQL/,
  warning: /(WARNING|ERROR): {2}/,
  harmless: [
    'LOG:  could not receive data from client: Connection reset by peer',
    'LOG:  could not send data to client: Broken pipe\nFATAL:  connection to client lost',
    'LOG:  unexpected EOF on client connection with an open transaction',
    'LOG:  invalid length of startup packet',
    'FATAL:  password authentication failed for user "intern"',
    'FATAL:  database "reprots" does not exist',
    'FATAL:  terminating connection due to idle-session timeout',
    'ERROR:  column "totl" does not exist at character 8\nSTATEMENT:  select totl from invoices',
    'ERROR:  canceling statement due to user request\nSTATEMENT:  select count(*) from invoices',
    'ERROR:  division by zero\nSTATEMENT:  select sum(total) / count(refund) from invoices',
    'WARNING:  there is no transaction in progress',
    'LOG:  duration: 1204.311 ms  statement: select * from invoices order by total',
  ].map(postgresLine),
}

const PATRONI: Program = {
  port: POSTGRES.port,
  start: /INFO: Using default value thread_stack_size/,
  warning: /(WARNING|ERROR): /,
  harmless: [
    ...POSTGRES.harmless,
    '2020-01-01 00:00:00,000 WARNING: Exception happened during processing of request from 10.77.0.9:51724',
    '/usr/lib/python3/dist-packages/urllib3/util/ssl_.py:281: DeprecationWarning: ssl.PROTOCOL_TLS is deprecated',
  ],
}

const redisLine = (text: string): string => `1:M 01 Jan 2020 00:00:00.000 ${text}`
const REDIS: Program = {
  port: 6379,
  start: /oO0OoO0OoO0Oo Redis is starting/,
  warning: / # WARNING/,
  harmless: [
    '- Reading from client: Connection reset by peer',
    '- Error writing to client: Broken pipe',
    '# Error accepting a client connection: Connection reset by peer (addr=10.77.0.9:40122 laddr=10.77.0.1:6379)',
    '# Possible SECURITY ATTACK detected. It looks like somebody is sending POST or Host: commands to Redis.',
    '# WARNING: The TCP backlog setting of 511 cannot be enforced because /proc/sys/net/core/somaxconn is set to 128.',
  ].map(redisLine),
}

const MARIADB: Program = {
  port: 3306,
  start: /Could not increase number of max_open_files/,
  warning: /\[Warning\]/,
  harmless: [
    "Aborted connection 904 to db: 'reports' user: 'analyst' host: '10.77.0.9' (Got timeout reading communication packets)",
    "Aborted connection 904 to db: 'unconnected' user: 'unauthenticated' host: '10.77.0.9' (This connection closed normally without authentication)",
    "Access denied for user 'intern'@'10.77.0.9' (using password: YES)",
    "IP address '10.77.0.9' could not be resolved: Name or service not known",
    'Sort aborted, host: 10.77.0.9, user: analyst, thread: 904, query: select * from invoices order by total',
  ].map((text) => `2020-01-01 00:00:00 904 [Warning] ${text}`),
}

const MYSQL: Program = {
  port: 3306,
  start: /MySQL Server - start/,
  warning: /\[Warning\]/,
  harmless: [
    "[Note] [MY-010914] [Server] Aborted connection 904 to db: 'reports' user: 'analyst' host: '10.77.0.9' (Got an error reading communication packets).",
    "[Note] [MY-010926] [Server] Access denied for user 'intern'@'10.77.0.9' (using password: YES)",
    "[Warning] [MY-010055] [Server] IP address '10.77.0.9' could not be resolved: Name or service not known",
    "[Warning] [MY-013360] [Server] Plugin sha256_password reported: ''sha256_password' is deprecated and will be removed in a future release.'",
  ].map((text) => `2020-01-01T00:00:00.000000Z 904 ${text}`),
}

const mongodbLine = (s: string, c: string, id: number, msg: string, attr: object): string =>
  JSON.stringify({ t: { $date: '2020-01-01T00:00:00.000+00:00' }, s, c, id, ctx: 'conn904', msg, attr })
const MONGODB: Program = {
  port: 27017,
  start: /"ctx":"main"/,
  warning: /"s":"W"/,
  harmless: [
    mongodbLine('I', 'NETWORK', 22988, 'Error receiving request from client. Ending connection from remote', {
      error: { code: 6, codeName: 'HostUnreachable', errmsg: 'Connection reset by peer' },
      remote: '10.77.0.9:40122',
    }),
    mongodbLine('I', 'ACCESS', 5286307, 'Failed to authenticate', {
      client: '10.77.0.9:40122',
      user: 'intern',
      error: 'UserNotFound: Could not find user "intern" for db "admin"',
    }),
    mongodbLine('W', 'QUERY', 23798, 'Plan executor error during find command', {
      error: { code: 50, codeName: 'MaxTimeMSExpired', errmsg: 'operation exceeded time limit' },
    }),
    mongodbLine('I', 'COMMAND', 51803, 'Slow query', { type: 'command', ns: 'reports.invoices', durationMillis: 412 }),
  ],
}

const etcdLine = (caller: string, msg: string, more: object): string =>
  JSON.stringify({ level: 'warn', ts: '2020-01-01T00:00:00.000000Z', caller, msg, ...more })
const ETCD: Program = {
  port: 2379,
  start: /Running http and grpc server on single port/,
  warning: /"level":"warn"/,
  harmless: [
    etcdLine('embed/config_logging.go:170', 'rejected connection on client endpoint', {
      'remote-addr': '10.77.0.9:40122',
      error: 'EOF',
    }),
    etcdLine('v3rpc/watch.go:331', 'failed to receive watch request from gRPC stream', {
      error: 'rpc error: code = Canceled desc = context canceled',
    }),
    etcdLine('auth/store.go:379', 'invalid password', { 'user-name': 'intern' }),
    etcdLine('txn/util.go:93', 'apply request took too long', {
      took: '112.4ms',
      'expected-duration': '100ms',
      prefix: 'read-only range ',
    }),
  ],
}

/** By the name of the log. */
const PROGRAMS: Readonly<Record<string, Program>> = {
  postgres: POSTGRES,
  patroni: PATRONI,
  'redis-server': REDIS,
  'redis-sentinel': { ...REDIS, port: 26379 },
  mariadbd: MARIADB,
  mysqld: MYSQL,
  mongod: MONGODB,
  etcd: ETCD,
}

export const programOf = (file: string): Program | undefined => PROGRAMS[path.posix.parse(file).name]

/** None concerns a member. */
export const KERNEL_MESSAGES: readonly string[] = [
  'br0: port 4(tap7) entered disabled state\ntap7: left allmulticast mode\ntap7: left promiscuous mode',
  'docker0: port 2(veth3f1a9c2) entered blocking state\nIPv6: ADDRCONF(NETDEV_CHANGE): veth3f1a9c2: link becomes ready',
  'e1000e 0000:00:1f.6 eno2: NIC Link is Down',
  'audit: type=1400 audit(1700000000.120:88): apparmor="DENIED" operation="open" profile="man" name="/etc/motd" pid=9104 comm="man"',
  'audit: backlog limit exceeded',
  'thumbnailer invoked oom-killer: gfp_mask=0xcc0(GFP_KERNEL), order=0, oom_score_adj=0\nMemory cgroup out of memory: Killed process 9107 (thumbnailer) total-vm:812044kB, anon-rss:261120kB',
  'thumbnailer[9113]: segfault at 0 ip 000055d1c0a3b1f4 sp 00007ffd3e1c9a40 error 4 in thumbnailer[55d1c0a39000+5000]',
  'perf: interrupt took too long (2513 > 2500), lowering kernel.perf_event_max_sample_rate to 79500',
]
