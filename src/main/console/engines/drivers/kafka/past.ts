import type { PastLines } from '../../cause-table'

export const PAST: PastLines = {
  events: [
    ['promoted', /^Becoming the active controller at epoch (?<term>\d+)/],
    ['promoted', /^\d+ successfully elected as the controller\. Epoch incremented to (?<term>\d+)/],
    ['leader-known', /^Broker (?<leader>\d+) (has been|was) elected as (the )?controller/],
    ['follows', /^Completed transition to FollowerState\([^)]*?epoch=(?<term>\d+), leader(Id)?=(?<leader>\d+)/],
    ['election', /^Completed transition to (Candidate|Prospective)State/],
    ['peer-lost', /^Fencing broker (?<peer>\d+)/],
  ],
}
