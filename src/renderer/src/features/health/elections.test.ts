import { expect, it } from 'vitest'
import { messageForGroups, message } from '../../../../core/observe/message-builders'
import { withShardTerms } from '../../../../core/observe/shards/summary'
import { electionsOf } from './elections'

it('an election in a data group does not end the time of the leader of the configuration group', () => {
  const elected = (kind: 'meta' | 'shard', group: string, leader: string) => ({
    kind: 'leader-elected',
    sentence: withShardTerms(messageForGroups(kind, [group], 1, message('event.leader-changed', { leader }))),
  })
  const events = [elected('meta', 'configuration', 'n1'), elected('shard', '2', 'n4')]
  expect(electionsOf(events, true)).toEqual(events.slice(0, 1))
  expect(electionsOf(events, false)).toEqual(events)
})
