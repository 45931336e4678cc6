import type { CauseTable, CounterRule } from '../../cause-table'
import { reported } from '../../counters'
import { ADVICE, EXPLAINED } from './explanations'
import { PAST } from './past'

/** A leader that waits for its followers, rather than its disk, has stepped down by then. */
const STEP_DOWN_MS = 10_000

/** etcd counts and logs an fsync only once it returns, so one that hangs shows as writes that wait while none does. */
const hungFsync: CounterRule = ({ observation: { atMs, progress, vitals = {} } }) => {
  const stall = progress?.findings?.find(({ rule }) => rule === 'etcd.leader-stalled')
  const [pending, flushMs] = [vitals['proposals-pending'], vitals['flush-p50-ms']]
  return stall && atMs - stall.sinceMs >= STEP_DOWN_MS && typeof pending === 'number' && typeof flushMs !== 'number'
    ? [{ kind: 'slow-disk', text: `etcd_disk_wal_fsync_duration_seconds_count +0, proposals_pending=${pending}` }]
    : []
}

const spaceAlarm: CounterRule = ({ observation }) =>
  observation.alarms.some(({ code }) => code === 'NOSPACE') ? [{ kind: 'quota', text: 'alarm:NOSPACE' }] : []

/** Up to 3.4, a line is plain text. Later ones have fields. */
export const CAUSES: CauseTable = {
  processes: /^etcd$/,
  counters: [
    hungFsync,
    spaceAlarm,
    reported('quota', 'etcd.quota-reached'),
    reported('slow-disk', 'etcd.slow-election'),
    reported('overload', 'etcd.too-many-requests'),
  ],
  past: PAST,
  advice: ADVICE,
  lines: [
    ...EXPLAINED,
    ['stopped', /received (signal; |\w+ signal, )shutting down/],
    [
      'bad-setting',
      /(flag provided but not defined|invalid (boolean )?value .* for (flag )?-|failed to verify flags|error verifying flags)/,
    ],
    [
      'corrupt',
      /(panic: )?(tocommit\(\d+\) is out of range|failed to (read WAL|recover v3 backend)|walpb: crc mismatch)/,
    ],
    ['corrupt', /failed to open database/, { field: /^error=(invalid database|checksum error|file size too small)/ }],
    ['corrupt', /cannot open database at .* \((invalid database|checksum error|file size too small)/],
    ['corrupt', /panic: (assertion failed: Page expected to be|freepages: failed to get all reachable pages)/],
    ['no-memory', /fatal error: (runtime: )?out of memory/],
    ['crashed', /(panic: |fatal error: |SIG(SEGV|ABRT|BUS|QUIT): )/],
    // All that a shutdown leaves at the level `warn`.
    [
      'exited',
      /(stopped TCP streaming connection|stopping (\w+ )?grpc server|the member has been permanently removed)/,
    ],
    ['stopped', /closed etcd server/, { isDetail: true, isLast: true }],
    ['quota', /alarm raised/, { field: /^alarm=NOSPACE/ }],
    ['quota', /alarm NOSPACE raised/],
    ['slow-disk', /(slow fdatasync|sync duration of)/],
    [
      'peer-lost',
      /(peer became inactive|lost TCP streaming connection|prober detected unhealthy)/,
      { field: /^error=.*(i\/o timeout|no route to host)/, isTimeout: true },
    ],
    ['peer-lost', /(failed to (read|dial) \w+ on stream|health check for peer) .*i\/o timeout/, { isTimeout: true }],
    ['peer-lost', /peer (\w+ )?became inactive/],
    ['quorum-lost', /\w+ stepped down to follower since quorum is not active/],
    ['promoted', /\w+ became leader at term/],
    ['starting', /(starting an etcd server|etcd Version: )/],
    ['ready', /ready to serve client requests/],
  ],
}
