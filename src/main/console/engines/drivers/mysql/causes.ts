import type { CauseTable } from '../../cause-table'
import { reported } from '../../counters'
import { SHARED_LINES, sharedCounters } from '../mysql-family/causes'
import { PAST } from '../mysql-family/past'
import { ADVICE, EXPLAINED } from '../mysql-family/explanations'

/** Codes are the same in every language. */
export const CAUSES: CauseTable = {
  processes: /^mysqld$/,
  shutdownLevel: 'error',
  counters: [...sharedCounters('mysql'), reported('flow-control', 'mysql.flow-control')],
  past: PAST,
  advice: ADVICE,
  lines: [
    ...EXPLAINED,
    ['stopped', ['MY-013172']],
    ['stopped', /WSREP: Received shutdown signal/],
    ['stopped', ['MY-010910'], { isDetail: true, isLast: true }],
    ['bad-setting', ['MY-000067', 'MY-000068', 'MY-000077']],
    ...SHARED_LINES,
    [
      'peer-lost',
      /Plugin group_replication reported: 'Member with address \S+ has become unreachable/,
      { isTimeout: true },
    ],
    [
      'quorum-lost',
      /Plugin group_replication reported: '(This server is not able to reach a majority|Member was expelled)/,
    ],
    ['promoted', /Plugin group_replication reported: 'This server is working as primary member/],
    ['recovery', ['MY-010229']],
    ['recovery', /InnoDB: Database was not shutdown normally/],
    ['starting', ['MY-010116', 'MY-015015']],
  ],
}
