import type { PastLines } from '../../cause-table'

export const PAST: PastLines = {
  events: [
    ['promoted', /^(Tasks batched .{0,200})?elected-as-(cluster-manager|master)\b/],
    ['leader-known', /^(cluster-manager|master) node changed \{previous \[.*?\], current \[\{(?<leader>[^}]+)\}/],
    ['leader-lost', /^(cluster-manager|master) node changed \{previous \[.*?\], current \[\]/],
  ],
}
