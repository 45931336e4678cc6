/** A summary without what the fields beside it show: the leader, the replicas and the fault tolerance. */
import type { LocalizedMessage } from './types'

const SHOWN_AS_FIELD = [
  /^leads\.(since|for|now|unfenced|nobody|star|alone|view)$/,
  /^margin\.(whole|small|single|plain|agree|follow|at-least|not-known|store\..+|standbys\.(whole|needed|none))$/,
  /^groups\.(whole|in-sync|only|(watchers|meta|controllers|voters)\.spare)$/,
  /^(writes\.confirmed|layout\.dependency)$/,
]
/** The same statements without their count. */
const SHORTER: Readonly<Record<string, string>> = {
  'margin.more': 'margin.lost',
  'margin.none': 'margin.lost',
  'margin.domain.but': 'margin.domain.alone',
}

export const remarksOf = ({ rest = [] }: LocalizedMessage): LocalizedMessage[] =>
  rest
    .filter(({ key }) => !SHOWN_AS_FIELD.some((pattern) => pattern.test(key)))
    .map(({ key, parameters, localized }) => ({
      ...(localized && { localized }),
      key: SHORTER[key] ?? key,
      parameters: parameters['whoKey'] === 'trouble.refused' ? { ...parameters, whoKey: 'trouble.ended' } : parameters,
    }))
