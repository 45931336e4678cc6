import type { PastLines } from '../../cause-table'

export const PAST: PastLines = {
  events: [
    ['promoted', /^RabbitMQ metadata store: \w+ -> leader in term: (?<term>\d+)/],
    ['follows', /^RabbitMQ metadata store: \w+ -> follower in term/],
    ['peer-lost', /^node '?(?<peer>[^\s']+)'? down: /],
    ['peer-back', /^node '?(?<peer>[^\s']+)'? up$/],
  ],
}
