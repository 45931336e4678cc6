import type { CauseTable } from '../../cause-table'
import { metricAtLeast, reported, SLOW_FLUSH_MS, unflushed } from '../../counters'
import { PAST } from './past'

export const CAUSES: CauseTable = {
  processes: /^java$/,
  counters: [
    unflushed('unloggedTransactions'),
    metricAtLeast('slow-disk', 'zookeeper.fsync', SLOW_FLUSH_MS),
    reported('overload', 'zookeeper.throttled'),
  ],
  past: PAST,
  lines: [
    ['bad-setting', /Invalid config, exiting abnormally/],
    ['corrupt', /Unable to load database on disk/],
    ['slow-disk', /fsync-ing the write ahead log/],
    ['gc-pause', /Detected pause in JVM or host machine/],
    ['peer-lost', /Exception when following the leader/],
    ['quorum-lost', /Shutdown called.*Not sufficient followers synced/],
    ['promoted', /LEADING - LEADER ELECTION TOOK/],
    ['starting', /Starting quorum peer/],
    ['ready', /(\d+ is accepting connections now, m|M)y election bind port/],
  ],
}
