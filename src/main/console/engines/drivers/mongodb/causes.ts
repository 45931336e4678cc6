import type { CauseTable } from '../../cause-table'
import { reported } from '../../counters'
import { ADVICE, EXPLAINED } from './explanations'
import { PAST } from './past'

export const CAUSES: CauseTable = {
  processes: /^mongo[ds]$/,
  counters: [reported('connection-limit', 'mongodb.max-connections')],
  past: PAST,
  advice: ADVICE,
  lines: [
    ...EXPLAINED,
    ['stopped', ['23377'], { field: /^signal=(1|2|15)$/ }],
    ['stopped', /(Terminating via shutdown command|terminating, shutdown command received|got signal (1|2|15) )/],
    ['stopped', /(shutting down with code:0$|dbexit: really exiting now)/, { isDetail: true, isLast: true }],
    ['stopped', ['23378'], { isDetail: true }],
    [
      'bad-setting',
      /(Unrecognized option|Error parsing (command line|YAML|INI|option)|BadValue: |Error during global init)/,
    ],
    ['crashed', /(Fatal assertion|Invariant failure|Writing fatal message|Got signal: )/],
    ['exited', ['20565']],
    ['exited', ['23138'], { isLast: true }],
    ['connection-limit', /Connection refused because there are too many open connections/],
    ['write-lock', /mongod is locked and no writes are allowed/],
    // Locks nest, so only the last release ends the fault.
    ['routine', /fsyncUnlock complete/, { field: /^lockCount=0$/, clears: 'write-lock' }],
    ['routine', /fsyncUnlock completed?\. mongod is now unlocked/, { clears: 'write-lock' }],
    ['log-removed', /Too stale to catch up/],
    ['routine', /No longer too stale/, { clears: 'log-removed' }],
    ['switchover', /Attempting to step down in response to replSetStepDown/],
    [
      'peer-lost',
      /Heartbeat failed after max retries/,
      { field: /^error.*(ExceededTimeLimit|NetworkTimeout)/, isTimeout: true },
    ],
    ['peer-lost', /Heartbeat failed after max retries/],
    ['quorum-lost', ['21809']],
    ['quorum-lost', /(replSet )?can't see a majority of the set, relinquishing primary/],
    ['promoted', ['21450']],
    ['promoted', /election succeeded, assuming primary role/],
    ['promoted', ['4615652'], { isDetail: true }],
    ['recovery', /Detected unclean shutdown/],
    ['routine', /mongod startup complete/, { field: /from clean shutdown\?=true$/, followsCleanStop: true }],
    ['starting', /MongoDB starting/],
    ['ready', /[Ww]aiting for connections/],
  ],
}
