import type { PastLines } from '../../cause-table'

export const PAST: PastLines = {
  events: [
    ['follows', /^(FOLLOWING - LEADER ELECTION TOOK|OBSERVING\b)/],
    ['election', /^(LOOKING$|Notification time out: )/],
    ['transfer-receiving', /^Getting a snapshot from leader/],
    ['transfer-sending', /^Sending snapshot last zxid/],
    ['rewind', /^Truncating log to get in sync with the leader/],
  ],
}
