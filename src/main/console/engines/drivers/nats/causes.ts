import type { CauseTable } from '../../cause-table'

export const CAUSES: CauseTable = {
  processes: /^nats-server$/,
  lines: [
    ['stopped', /(Initiating Shutdown|Entering lame duck mode)/],
    ['crashed', /(panic|fatal error): /],
    ['quorum-lost', /JetStream cluster .* has NO quorum, stalled/],
    ['promoted', /Self is new JetStream cluster metadata leader/],
    ['starting', /Starting nats-server/],
    ['ready', /Server is ready/],
  ],
}
