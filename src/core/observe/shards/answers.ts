/** The sentence of a sharded cluster. A group that stops costs its own slots, and the sentence says how many. */
import { SLOTS } from '../../shards'
import { inOrder } from '../answers'
import { sentence } from '../sentence'
import type { GroupBrief, HealthIssue, Sentence } from '../types'
import type { ShardsDerivation } from './types'
import { isMoveOver } from './view'

/** Other engines have shards and a meta group. A store of Quorate has groups and a configuration group. */
export function inShardWords({ key, parameters, rest }: Sentence): Sentence {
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
    ...(rest && { rest: rest.map(inShardWords) }),
  }
}

export const briefInShardWords = (brief: GroupBrief): GroupBrief => ({
  ...brief,
  sentence: inShardWords(brief.sentence),
  ailment: brief.ailment && inShardWords(brief.ailment),
})

/** Null if all groups go on, or if none is heard. */
function outageOf({ groups, configuration }: ShardsDerivation): Sentence | null {
  const owners = groups.filter(({ state }) => state !== 'empty')
  const going = owners.filter(({ state }) => state === 'going').length
  const short = (['lost', 'leaderless', 'unknown', 'starting'] as const).flatMap((state) => {
    const found = owners.filter((group) => group.state === state)
    const slots = found.reduce((sum, { slotCount }) => sum + slotCount, 0)
    return found.length === 0
      ? []
      : [
          sentence(`shards.${state}`, {
            count: found.length,
            groups: found.map(({ id }) => id).join(', '),
            slots,
            total: SLOTS,
          }),
        ]
  })
  if (going === 0)
    return owners.every(({ state }) => state === 'lost' || state === 'leaderless')
      ? inOrder(sentence('writes.stopped'), ...short)
      : null
  const locks =
    configuration.state === 'lost' || configuration.state === 'leaderless'
      ? [sentence('shards.configuration.lost')]
      : []
  return short.length === 0
    ? null
    : inOrder(
        sentence('groups.writes-for', { going, total: owners.length, nounsKey: 'group.nouns.data' }),
        ...short,
        ...locks,
      )
}

/** `general` is what any cluster of several groups would say. `issues` are those of moves, transactions and sagas. */
export function sentenceOfShards(
  shards: ShardsDerivation,
  general: Sentence,
  issues: readonly HealthIssue[],
): Sentence {
  const outage = outageOf(shards)
  const count = shards.moves.filter((move) => !isMoveOver(move)).reduce((sum, { slotCount }) => sum + slotCount, 0)
  const news = issues
    .filter(({ severity, code }) => severity !== 'info' && (outage === null || code !== 'move-waits'))
    .map((issue) => issue.sentence)
  const isMoving = outage === null && count > 0 && news.length === 0 && !shards.isStale
  return inOrder(
    outage ?? inShardWords(general),
    ...news.slice(0, 1),
    ...(isMoving ? [sentence('shards.moving', { count })] : []),
  )
}
