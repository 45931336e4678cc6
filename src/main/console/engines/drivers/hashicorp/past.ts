import type { PastLines } from '../../cause-table'

export const PAST: PastLines = {
  events: [
    ['follows', /^(\S+: )?entering follower state/],
    ['election', /^(\S+: )?entering candidate state/],
    ['transfer-received', /^(\S+: )?Installed remote snapshot/],
  ],
}
