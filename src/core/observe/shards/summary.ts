/**
 * The summary of a sharded cluster. A stopped group makes only its own slots unavailable, and the summary gives their
 * number.
 */
import { SLOTS } from '../../observation/slots'
import { joinMessages } from '../summary'
import { message } from '../message-builders'
import type { GroupOverview, HealthIssue, LocalizedMessage } from '../types'
import type { ShardsDerivation } from './types'
import { isMoveFinished } from './derive'

/**
 * Rewrites a message in Quorate's own terms: groups and a configuration group, where other engines have shards and a
 * meta group.
 */
export function withShardTerms({ key, parameters, localized, rest }: LocalizedMessage): LocalizedMessage {
  const renamed = (name: string): string =>
    name.replace(/^groups\.meta\./, 'shards.configuration.').replace(/^(group\.nouns?)\.shard$/, '$1.data')
  const named = Object.fromEntries(
    Object.entries(parameters).map(([name, value]) => [
      name,
      name.endsWith('Key') && typeof value === 'string' ? renamed(value) : value,
    ]),
  )
  return {
    key: parameters['kindKey'] === 'group.noun.meta' ? 'shards.configuration.says' : renamed(key),
    parameters: named,
    ...(localized && { localized }),
    ...(rest && { rest: rest.map(withShardTerms) }),
  }
}

export const overviewWithShardTerms = (overview: GroupOverview): GroupOverview => ({
  ...overview,
  sentence: withShardTerms(overview.sentence),
  ailment: overview.ailment && withShardTerms(overview.ailment),
})

/** Returns null if all groups accept writes, or if none responds. */
function outageMessage({ groups, configuration }: ShardsDerivation): LocalizedMessage | null {
  const owners = groups.filter(({ state }) => state !== 'empty')
  const going = owners.filter(({ state }) => state === 'going').length
  const short = (['lost', 'leaderless', 'unknown', 'starting'] as const).flatMap((state) => {
    const found = owners.filter((group) => group.state === state)
    const slots = found.reduce((sum, { slotCount }) => sum + slotCount, 0)
    return found.length === 0
      ? []
      : [
          message(`shards.${state}`, {
            count: found.length,
            groups: found.map(({ id }) => id).join(', '),
            slots,
            total: SLOTS,
          }),
        ]
  })
  if (going === 0)
    return owners.every(({ state }) => state === 'lost' || state === 'leaderless')
      ? joinMessages(message('writes.stopped'), ...short)
      : null
  const locks =
    configuration.state === 'lost' || configuration.state === 'leaderless' ? [message('shards.configuration.lost')] : []
  return short.length === 0
    ? null
    : joinMessages(
        message('groups.writes-for', { going, total: owners.length, nounsKey: 'group.nouns.data' }),
        ...short,
        ...locks,
      )
}

/** `general` is the summary of any multi-group cluster. `issues` are those of moves, transactions and sagas. */
export function shardedSummary(
  shards: ShardsDerivation,
  general: LocalizedMessage,
  issues: readonly HealthIssue[],
): LocalizedMessage {
  const outage = outageMessage(shards)
  const count = shards.moves.filter((move) => !isMoveFinished(move)).reduce((sum, { slotCount }) => sum + slotCount, 0)
  const issueMessages = issues
    .filter(({ severity, code }) => severity !== 'info' && (outage === null || code !== 'move-waits'))
    .map((issue) => issue.sentence)
  const isMoving = outage === null && count > 0 && issueMessages.length === 0 && !shards.isStale
  return joinMessages(
    outage ?? withShardTerms(general),
    ...issueMessages.slice(0, 1),
    ...(isMoving ? [message('shards.moving', { count })] : []),
  )
}
