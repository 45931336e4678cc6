import type { CauseTable, CounterRule, LineRule } from '../../cause-table'
import { reported } from '../../counters'
import { ADVICE, EXPLAINED } from './explanations'
import { GALERA_LINES } from './galera-lines'
import { PAST } from './past'

const RECEIVER_ERRORS = [
  ['log-removed', /Got fatal error 1236 .*(purged|Could not find (first log|GTID state))/],
  ['diverged', /Got fatal error 1236 .*(has diverged|has more GTIDs)/],
  ['same-id', /.*(with the same server_(uu)?id|have equal \w+ server (id|UUID)s)/],
  ['login-refused', /[Ee]rror (re)?connecting .*Access denied/],
] as const
const APPLIER_ERROR =
  /(Could not execute|Error '|Error during XID COMMIT|Query caused different errors|Worker \d+ failed executing)/

/** The lines that MySQL has too. */
export const SHARED_LINES: readonly LineRule[] = [
  ['stopped', /\S+( \(initiated by: .*\))?: Normal shutdown/],
  ['stopped', /\S+: Shutdown complete\b/, { isDetail: true, isLast: true }],
  ['crashed', /(\S+ UTC - )?\S*(mysqld|mariadbd) got (signal|exception) /],
  ['crashed', /(InnoDB: )?Assertion failure/],
  [
    'bad-setting',
    /(\S+: )?(\[ERROR\] )?(unknown (variable|option) '|Error while setting value|Unknown suffix|Found option without|Fatal error in defaults)/,
  ],
  ['disk-full', /(\S+: )?Disk (is )?full \(?(writing|\/)/],
  [
    'disk-full',
    /(InnoDB: )?(preallocating \d+ bytes .* error 28$|Error number 28 means|Operating system error number 28 )/,
  ],
  ['corrupt', /(InnoDB: )?Database page corruption/],
  ['no-memory', /(\S+: )?(Out of memory|Cannot allocate memory for the buffer pool)/],
  ['connection-limit', /(Too many connections|Aborted connection \d+ .*\(Too many connections\)$)/],
  ...RECEIVER_ERRORS.map(([kind, { source }]): LineRule => [kind, new RegExp(`(Slave|Replica) I/O[^:]*: ${source}`)]),
  ['same-id', /Error reading packet from server[^:]*: .*with the same server_(uu)?id/],
  ['apply-failed', new RegExp(`(Slave|Replica) SQL[^:]*: ${APPLIER_ERROR.source}`)],
  ['peer-lost', /((Slave|Replica) I\/O[^:]*: [Ee]rror (re)?connecting|Error reading packet from server)/],
  ['routine', /(Slave|Replica) (I\/O|receiver) thread.*: connected to /, { clears: 'log-removed' }],
  ...GALERA_LINES,
  ['exited', /Aborting$/],
  ['starting', /\S+ \((mysqld|server) [^)]*\) starting as process/],
  ['ready', /\S+: ready for connections/],
]

/** A replica reports the error of its IO thread as it logs it, so no access to its host is needed. */
const receiverErrors: CounterRule = ({ observation: { readings = [] } }) =>
  readings
    .filter(({ rule }) => rule.endsWith('.io-stopped') || rule.endsWith('.source-unreachable'))
    .flatMap(({ detail = '' }) =>
      RECEIVER_ERRORS.filter(([, error]) => error.test(detail)).map(([kind]) => ({
        kind,
        text: `Last_IO_Error: ${detail}`,
      })),
    )

/** The error of the SQL thread is logged once, but reported for as long as it holds. */
const applierErrors: CounterRule = ({ observation: { readings = [] } }) =>
  readings
    .filter(({ rule, detail = '' }) => rule.endsWith('.sql-stopped') && APPLIER_ERROR.test(detail))
    .map(({ detail = '' }) => ({ kind: 'apply-failed', text: `Last_SQL_Error: ${detail}` }))

export const sharedCounters = (engine: string): CounterRule[] => [
  receiverErrors,
  applierErrors,
  reported('disk-full', `${engine}.disk-full`),
  reported('connection-limit', `${engine}.no-connections`),
]

/** All nodes count the pause, but only the slow one asks for it. */
const flowControl: CounterRule = ({ observation: { groups } }) =>
  groups[0]?.peers.some(({ flow }) => typeof flow === 'string' && flow.endsWith('flow control'))
    ? [{ kind: 'flow-control', text: 'wsrep_flow_control_requested=true' }]
    : []

export const CAUSES: CauseTable = {
  processes: /^(mariadbd|mysqld)$/,
  shutdownLevel: 'warning',
  counters: [...sharedCounters('mariadb'), flowControl, reported('same-id', 'mariadb.same-server-id')],
  past: PAST,
  advice: ADVICE,
  lines: [
    ...EXPLAINED,
    ...SHARED_LINES,
    ['recovery', /(InnoDB: Starting crash recovery|Recovering after a crash)/],
    ['starting', /Starting MariaDB /],
  ],
}
