import type { PastLines } from '../../cause-table'

export const PAST: PastLines = {
  landmarks: [
    'starting an etcd',
    'etcd version',
    'ready to serve',
    'became leader',
    'lost leader',
    'became inactive',
    'lost tcp',
    'stepped down',
    'msgtimeoutnow',
    'alarm raised',
  ],
  follows: /^raft\.node: \w+ lost leader/,
  closed: /^(peer (\w+ )?became inactive|lost (the )?TCP streaming connection)/,
  handsOver: /^\w+ \[term \d+\] received MsgTimeoutNow/,
  isLossless: true,
  events: [
    ['promoted', /^\w+ became leader at term (?<term>\d+)/],
    ['follows', /^\w+ became follower at term/],
    ['election', /^\w+ became (pre-)?candidate at term/],
    [
      'leader-known',
      /^raft\.node: \w+ (elected leader|changed leader from \w+ to) (?<leader>\w+) at term (?<term>\d+)/,
    ],
    ['leader-lost', /^raft\.node: \w+ lost leader/],
    ['peer-lost', /^peer (?<peer>\w+) became inactive/],
    ['peer-lost', /^peer became inactive.* peer-id=(?<peer>\w+)/],
    ['peer-left', /^removed member (.*removed-remote-peer-id=)?(?<peer>[\da-f]+)\b/],
    ['transfer-sending', /^(sending|start to send) database snapshot/],
    ['transfer-received', /^(applied snapshot|finished applying incoming snapshot)/],
    ['transfer-failed', /^failed to send database snapshot/],
  ],
}
