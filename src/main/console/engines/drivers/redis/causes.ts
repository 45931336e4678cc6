import type { CauseTable } from '../../cause-table'
import { metricAtLeast, reported } from '../../counters'
import { ADVICE, EXPLAINED } from './explanations'
import { stalls } from './stalls'
import { PAST } from './past'

export const CAUSES: CauseTable = {
  processes: /^(redis|valkey)-(server|sentinel)$/,
  hasRoutineWarnings: true,
  shutdownLevel: 'warning',
  counters: [
    stalls,
    reported('follows-itself', 'redis.follows-itself'),
    reported('memory-limit', 'redis.out-of-memory'),
    metricAtLeast('memory-limit', 'redis.evictions', 1),
    reported('connection-limit', 'redis.maxclients'),
  ],
  settings: { 'login-refused': 'masterauth', 'buffer-limit': 'client-output-buffer-limit' },
  past: PAST,
  advice: ADVICE,
  lines: [
    ...EXPLAINED,
    ['stopped', /(Received SIG(TERM|INT) scheduling shutdown|User requested shutdown)/],
    ['stopped', /\w+ is now ready to exit/, { isLast: true }],
    ['crashed', /(\w+ \S+ crashed by signal|=== \w+ BUG REPORT START|=== ASSERTION FAILED)/],
    [
      'bad-setting',
      /(\*\*\* FATAL CONFIG FILE ERROR|Fatal error, can't open config file|(Module|Unresolved) Configuration)/,
    ],
    ['bad-setting', /(Reading the configuration file, at line|>>> |Bad directive|argument )/, { isDetail: true }],
    ['exited', /Can't recover from AOF write error/],
    ['corrupt', /(Bad file format reading the append only|Wrong (RDB checksum|signature trying)|Short read or OOM)/],
    ['no-memory', /(Out Of Memory allocating|Can't (save|rewrite)[^:]*: fork: Cannot allocate memory)/],
    ['slow-disk', /Asynchronous AOF fsync is taking too long/],
    ['buffer-limit', /Client (id=\d+ )?addr=.* flags=S\w* .* for overcoming of output buffer limits/],
    [
      'login-refused',
      /(Unable to AUTH to (MASTER|PRIMARY)|(MASTER|PRIMARY) aborted replication with an error: NOAUTH)/,
    ],
    ['switchover', /(Executing user requested FAILOVER|Manual failover requested by replica)/],
    ['peer-lost', /((MASTER|PRIMARY) timeout|Disconnecting timedout replica|Timeout connecting)/, { isTimeout: true }],
    ['peer-lost', /(\+[so]down |Connection with (master|primary|replica \S+) lost|Marking node .* as failing)/],
    ['peer-lost', /(Error condition on socket for SYNC|Unable to connect to (MASTER|PRIMARY))/, { isOfSource: true }],
    ['no-candidate', /-failover-abort-no-good-slave/],
    ['promoted', /((MASTER|PRIMARY) MODE enabled|Failover election won)/],
    ['starting', /oO0OoO0OoO0Oo \w+ is starting/],
    ['ready', /(Ready to accept connections|Sentinel ID is)/],
    // Every first sync logs these.
    ['routine', /Partial resynchronization not (possible|accepted: Replication ID mismatch)/],
    ['routine', /AOF write error looks solved/, { clears: 'disk-full' }],
    ['routine', /Background saving terminated with success/, { clears: 'no-permission' }],
  ],
}
