import type { PastLines } from '../../cause-table'

export const PAST: PastLines = {
  events: [
    ['leader-known', /^JetStream cluster new metadata leader: (?<leader>\S+)/],
    ['leader-lost', /^JetStream cluster no metadata leader/],
  ],
}
