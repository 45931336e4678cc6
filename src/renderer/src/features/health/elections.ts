import type { RecordedEvent } from '../../../../contract/history'

/**
 * Returns the successive elections for one lane. A sharded cluster has many concurrent leaders, so its lane follows the
 * configuration group, as the members' roles do.
 */
export const electionsOf = <E extends Pick<RecordedEvent, 'kind' | 'sentence'>>(
  events: readonly E[],
  isSharded: boolean,
): E[] =>
  events.filter(
    ({ kind, sentence }) =>
      kind === 'leader-elected' && (!isSharded || sentence.parameters['kindKey'] === 'group.noun.meta'),
  )
