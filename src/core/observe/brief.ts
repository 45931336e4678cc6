/** A summary without what the fields beside it show: the leader, the replicas and the fault tolerance. */
import type { ClusterDerivation, LocalizedMessage } from './types'

const SHOWN_AS_FIELD = [
  /^leads\.(since|for|now|unfenced|nobody|star|alone|view)$/,
  /^margin\.(whole|small|single|plain|agree|follow|at-least|at-most|not-known|dependency\.more|store\..+|standbys\.(whole|needed|none))$/,
  /^groups\.(whole|in-sync|only|(watchers|meta|controllers|voters)\.spare)$/,
  /^(writes\.confirmed|layout\.dependency)$/,
]
/** The same statements without their count. */
const SHORTER: Readonly<Record<string, string>> = {
  'margin.more': 'margin.lost',
  'margin.none': 'margin.lost',
  'margin.domain.but': 'margin.domain.alone',
}
const DOWN: readonly unknown[] = ['trouble.refused', 'trouble.ended']
/** They say how the cluster is built, and so yield to any that says what is wrong with it. */
const BACKGROUND =
  /^(layout\.|manager\.|leads\.(named|line|any|quorums|mutual|sources)$|margin\.(domain|failover|standbys|view)\.|groups\.(one\.)?small$)/

/** A member whose process is gone is simply down, however that shows. */
function briefly(parameters: LocalizedMessage['parameters']): LocalizedMessage['parameters'] {
  if (!DOWN.includes(parameters['whoKey'])) return parameters
  const isLasting = parameters['troubleKey'] === 'trouble.lasting'
  return { ...parameters, whoKey: 'trouble.down', ...(isLasting && { troubleKey: 'trouble.down-for' }) }
}

export const remarksOf = ({ rest = [] }: LocalizedMessage): LocalizedMessage[] =>
  rest
    .filter(({ key }) => !SHOWN_AS_FIELD.some((pattern) => pattern.test(key)))
    .map(({ key, parameters, localized }) => ({
      ...(localized && { localized }),
      key: SHORTER[key] ?? key,
      parameters: briefly(parameters),
    }))

/** The status line under a headline; null if there is none. A summary names its worst fault first. */
export function lineOf(summary: LocalizedMessage): LocalizedMessage | null {
  const remarks = remarksOf(summary)
  const line = remarks.find(({ key }) => !BACKGROUND.test(key)) ?? remarks[0] ?? null
  // The evidence can fill several lines, and the incident has it.
  return line?.key === 'progress.explained' ? { ...line, key: 'progress.plain' } : line
}

const HEADLINE_BY_EVIDENCE: Readonly<Record<string, string>> = {
  'evidence.early': 'writes.checking',
  'evidence.idle': 'writes.idle',
  'evidence.canary-idle': 'writes.idle',
  'evidence.obstacle': 'writes.unconfirmed',
}

/** True while the claim that writes go on awaits its evidence. */
export const isCheckingWrites = ({ sentence, evidence }: Pick<ClusterDerivation, 'sentence' | 'evidence'>): boolean =>
  besideEvidence(sentence, evidence?.sentence?.key).key === 'writes.checking'

/** Returns the summary as it is shown beside its evidence: writes go on only if some are seen to succeed. */
export function besideEvidence(summary: LocalizedMessage, evidenceKey: string | null | undefined): LocalizedMessage {
  const key = summary.key === 'writes.go-on' && HEADLINE_BY_EVIDENCE[evidenceKey ?? '']
  return key ? { ...summary, key } : summary
}
