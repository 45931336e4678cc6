import type { CauseTable } from '../../cause-table'

export const CAUSES: CauseTable = {
  processes: /^java$/,
  lines: [
    ['bad-setting', /Invalid config, exiting abnormally/],
    ['corrupt', /Unable to load database on disk/],
    ['slow-disk', /fsync-ing the write ahead log/],
    ['peer-lost', /Exception when following the leader/],
    ['quorum-lost', /Shutdown called.*Not sufficient followers synced/],
    ['promoted', /LEADING - LEADER ELECTION TOOK/],
  ],
}
