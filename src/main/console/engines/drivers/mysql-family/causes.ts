import { systemErrors, type CauseTable, type LineRule } from '../../cause-table'

/** The lines that MySQL has too. */
export const SHARED_LINES: readonly LineRule[] = [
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
  ...systemErrors(
    /(\S+: )?(Error (writing|in accept|number \d+ means)|Can't (create|sync|start server)|Could not (write|open)).*/,
  ),
  ['corrupt', /(InnoDB: )?Database page corruption/],
  ['no-memory', /(\S+: )?(Out of memory|Cannot allocate memory for the buffer pool)/],
  ['connection-limit', /(Too many connections|Aborted connection \d+ .*\(Too many connections\)$)/],
  ['log-removed', /(Slave|Replica) I\/O[^:]*: Got fatal error 1236 .*(purged|Could not find (first log|GTID state))/],
  ['diverged', /(Slave|Replica) I\/O[^:]*: Got fatal error 1236 .*(has diverged|has more GTIDs)/],
  ['login-refused', /(Slave|Replica) I\/O[^:]*: [Ee]rror (re)?connecting .*Access denied/],
  ['apply-failed', /(Slave|Replica) SQL[^:]*: (Could not execute|Error '|Worker \d+ failed executing)/],
  ['peer-lost', /((Slave|Replica) I\/O[^:]*: [Ee]rror (re)?connecting|Error reading packet from server)/],
  ['exited', /Aborting$/],
  ['ready', /\S+: ready for connections/],
]

export const CAUSES: CauseTable = {
  processes: /^(mariadbd|mysqld)$/,
  shutdownLevel: 'warning',
  lines: [
    ['stopped', /\S+( \(initiated by: .*\))?: Normal shutdown/],
    ['stopped', /(\S+: Shutdown complete|InnoDB: Starting shutdown)/, { isDetail: true }],
    ...SHARED_LINES,
    ['peer-lost', /WSREP: .*(suspecting node|timed out, no messages seen)/, { isTimeout: true }],
    ['quorum-lost', /WSREP: Received NON-PRIMARY/],
    ['recovery', /(InnoDB: Starting crash recovery|Recovering after a crash)/],
    ['starting', /Starting MariaDB /],
  ],
}
