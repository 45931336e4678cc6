import type { RecordedEvent } from '../../../../contract/history'

/**
 * The elections that follow each other in one lane. A sharded cluster has many leaders at once: the lane is that of its
 * configuration group, like the members' roles.
 */
export const electionsOf = <E extends Pick<RecordedEvent, 'kind' | 'sentence'>>(
  events: readonly E[],
  isSharded: boolean,
): E[] =>
  events.filter(
    ({ kind, sentence }) =>
      kind === 'leader-elected' && (!isSharded || sentence.parameters['kindKey'] === 'group.noun.meta'),
  )
