/** Messages about sharded clusters: their parameters and English templates. */
export const SHARD_MESSAGE_PARAMETERS = {
  'shards.lost': ['groups', 'slots', 'total'],
  'shards.leaderless': ['groups', 'slots', 'total'],
  'shards.unknown': ['groups', 'slots', 'total'],
  'shards.starting': ['groups'],
  'shards.moving': ['count'],
  'shards.configuration.spare': ['canLose'],
  'shards.configuration.edge': [],
  'shards.configuration.lost': [],
  'shards.configuration.unknown': [],
  'shards.configuration.says': ['groupKey'],
  'shards.waits.configuration': [],
  'shards.waits.group': ['group'],
  'shards.waits.transaction': ['transaction'],
  'shards.waits.key': ['name'],
  'shards.taken-back': ['count', 'from', 'to', 'whyKey'],
  'shards.failure.cancelled': [],
  'shards.failure.no-space': [],
  'shards.failure.too-fast': [],
  'shards.failure.differs': [],
  'shards.failure.group-lost': [],
  'cause.group-stopped': [],
  'advice.restore-group': [],
  'event.group-added': ['group'],
  'event.group-removed': ['group'],
  'event.moves-planned': ['count'],
  'event.moved': ['count', 'from', 'to'],
} as const

export const SHARD_MESSAGES_EN = {
  'shards.lost':
    'Group {groups} ({slots} of {total} slots) has lost its majority. | Groups {groups} ({slots} of {total} slots) have lost their majority.',
  'shards.leaderless':
    'Group {groups} ({slots} of {total} slots) has no leader. | Groups {groups} ({slots} of {total} slots) have no leader.',
  'shards.unknown':
    'The state of group {groups} ({slots} of {total} slots) is unknown. | The state of groups {groups} ({slots} of {total} slots) is unknown.',
  'shards.starting': 'Group {groups} is starting. | Groups {groups} are starting.',
  'shards.moving': 'A move of {count} slot is under way. | A move of {count} slots is under way.',
  'shards.configuration.spare': 'The configuration group can lose {canLose}.',
  'shards.configuration.edge': 'The configuration group cannot lose another member.',
  'shards.configuration.lost':
    'The configuration group has no quorum, which affects only locks and changes to the slot table.',
  'shards.configuration.unknown': 'The state of the configuration group is unknown.',
  'shards.configuration.says': 'Configuration group: {groupKey}',
  'shards.waits.configuration': 'the configuration group',
  'shards.waits.group': 'group {group}',
  'shards.waits.transaction': 'transaction {transaction}',
  'shards.waits.key': 'the value that its compensation expects in {name}',
  'shards.taken-back':
    'The move of {count} slot from group {from} to group {to} was rolled back: {whyKey}. | The move of {count} slots from group {from} to group {to} was rolled back: {whyKey}.',
  'shards.failure.cancelled': 'it was cancelled',
  'shards.failure.no-space': 'the disk of the target is full',
  'shards.failure.too-fast': 'keys changed faster than they were copied',
  'shards.failure.differs': 'the copy differed from its source',
  'shards.failure.group-lost': 'one of the two groups was lost',
  'cause.group-stopped': 'A group that is needed has lost its majority or its leader, or cannot be reached.',
  'advice.restore-group':
    'Bring back a majority of that group. Pending operations then resume automatically; delete nothing by hand.',
  'event.group-added': 'Group {group} was added.',
  'event.group-removed': 'Group {group} was removed.',
  'event.moves-planned': '{count} slot begins to move. | {count} slots begin to move.',
  'event.moved':
    '{count} slot has moved from group {from} to group {to}. | {count} slots have moved from group {from} to group {to}.',
} satisfies Readonly<Record<keyof typeof SHARD_MESSAGE_PARAMETERS, string>>
