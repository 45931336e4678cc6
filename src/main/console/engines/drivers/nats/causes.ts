import type { CauseTable } from '../../cause-table'
import { reported } from '../../counters'
import { PAST } from './past'

export const CAUSES: CauseTable = {
  processes: /^nats-server$/,
  counters: [reported('quota', 'nats.file-store-full'), reported('memory-limit', 'nats.memory-store-full')],
  past: PAST,
  lines: [
    ['stopped', /(Initiating Shutdown|Entering lame duck mode)/],
    ['stopped', /Server Exiting/, { isDetail: true, isLast: true }],
    ['crashed', /(panic|fatal error): /],
    ['quorum-lost', /JetStream cluster .* has NO quorum, stalled/],
    ['promoted', /Self is new JetStream cluster metadata leader/],
    ['starting', /Starting nats-server/],
    ['ready', /Server is ready/],
  ],
}
