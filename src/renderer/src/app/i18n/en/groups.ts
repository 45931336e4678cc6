export default {
  tabs: { data: 'Groups', shard: 'Shards', queue: 'Queues', stream: 'Streams', consumer: 'Consumers' },
  nouns: { data: 'group | groups', shard: 'shard | shards', queue: 'queue | queues', stream: 'stream | streams', consumer: 'consumer | consumers' },
  cards: {
    label: 'Members', leads: 'leads', memberOf: 'member of', free: 'may be restarted', silent: 'does not answer',
    needed: '{count} {nouns} needs it: do not restart | {count} {nouns} need it: do not restart',
  },
  chips: { label: 'Show only', all: 'All', stopped: 'No quorum', edge: 'Can lose none', reduced: 'Lack a member', lagging: 'Behind', unknown: 'Not known' },
  orders: { label: 'Order', worst: 'Worst first', name: 'Name' },
  columns: { members: 'Members', canLose: 'Can lose', behind: 'Behind', wrong: 'What is wrong' },
  marks: { leads: 'leads', claims: 'says that it leads', follows: 'follows', apart: 'does not follow', silent: 'says nothing' },
  detail: { said: 'What each member says of itself', saysNothing: 'says nothing of this group', cause: 'Likely cause', advice: 'What to do' },
  scope: { label: 'Group shown', worst: 'The worst: {name}', all: 'Find another', largestLag: 'Charts show a member’s largest lag in any group; with more than 100 groups, in the worst 100.' },
  filter: 'Filter by name', keys: 'Walk through the rows, and open one', none: 'none', stopped: 'stopped', noneMatch: 'Nothing matches the filter.',
  held: 'The order has changed. Rows keep their place until you leave the table.', single: 'This cluster has no list of groups at this moment',
  unavailable: 'The console cannot tell of this group', ofMember: 'It is a member of more groups. The list of groups tells of each.',
}
