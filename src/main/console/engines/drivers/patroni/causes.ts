import type { CauseTable } from '../../cause-table'
import { CAUSES as POSTGRES } from '../postgres/causes'
import { ADVICE, EXPLAINED } from './explanations'
import { PAST } from './past'

const by = 'Patroni'

export const CAUSES: CauseTable = {
  ...POSTGRES,
  processes: /^(postgres|postmaster|patroni)$/,
  settings: { 'login-refused': 'postgresql.authentication.replication' },
  past: PAST,
  advice: { ...POSTGRES.advice, ...ADVICE },
  lines: [
    ...EXPLAINED,
    ['store-lost', /Error communicating with DCS/, { by }],
    ['store-lost', /(DCS is not accessible|waiting on (etcd|consul))/, { by }],
    ['demoted', /[Dd]emot(ing|ed) self/, { by }],
    ['promoted', /promoted self to leader/, { by }],
    ['switchover', /(manual failover|switchover): demot(e|ing myself)/],
    ['no-candidate', /My wal position exceeds maximum replication lag/],
    ['recovery', /doing crash recovery in a single user mode/],
    ['bad-setting', /(yaml\.\w+\.\w+Error|patroni\.\w+\.ConfigParseError)/],
    ['routine', /no action\. I am/, { clears: 'store-lost' }],
    ...POSTGRES.lines,
  ],
}
