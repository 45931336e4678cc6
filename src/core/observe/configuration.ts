/** Primary-backup and chain: who belongs, who decides that, and which of the two margins is the smaller. */
import { agreeingIn, lacksMajority, marginOf, stateOf } from './margin'
import { matrixOf } from './matrix'
import { about, fenceParameters, sentence } from './sentence'
import { spareAmong, type Lineup, type Survey, type Voice } from './survey'
import { nodesOf } from './topology'
import type { ConfigurationDerivation, HealthIssue, Sentence } from './types'

const idsOf = (voices: readonly Voice[]): string[] => voices.map(({ id }) => id)
const votesOf = ({ needed, voters }: Survey): Sentence['parameters'] => ({ needed, voters: voters.length })

/**
 * The configuration group, if it can lose no more than the members can. The last member is the limit whatever the votes
 * are.
 */
const limiting = ({ deciders, voters }: Survey): Survey | null =>
  deciders !== null && voters.length > 1 && spareAmong(deciders.electorates, agreeingIn(deciders)) < voters.length
    ? deciders
    : null

function groupOf(deciders: Survey): ConfigurationDerivation['group'] {
  const matrix = matrixOf(deciders)
  return {
    leaderId: deciders.quorum ? (deciders.reign?.leaderId ?? null) : null,
    margin: marginOf(deciders, stateOf(deciders, { everLed: true })),
    nodes: nodesOf(deciders).filter(({ voter }) => voter),
    matrix: { ...matrix, rows: matrix.rows.filter(({ nodeId }) => deciders.byId.get(nodeId)?.voter) },
  }
}

export function configurationOf(
  survey: Survey,
  { route, members, outside, witnesses }: Lineup,
): ConfigurationDerivation {
  const { deciders } = survey
  return {
    route,
    members: idsOf(members),
    outside: idsOf(outside),
    witnesses: idsOf(witnesses),
    limitedBy: limiting(survey) === null ? 'members' : 'configuration-group',
    canLoseAsBuilt: Math.min(
      members.length + outside.length - 1,
      deciders === null ? Infinity : deciders.voters.length - deciders.needed,
    ),
    group: deciders && groupOf(deciders),
  }
}

export const whoStandsWhere = ({ route, members, fence }: Lineup): Sentence =>
  sentence(`leads.${members.length === 1 ? 'alone' : route}`, {
    leader: members[0]?.name ?? '',
    tail: members.at(-1)?.name ?? '',
    ...fenceParameters(fence),
  })

export function smallerMargin(survey: Survey, canLose: number): Sentence {
  const deciders = limiting(survey)
  const left = canLose > 0 ? 'more' : 'none'
  return deciders === null
    ? sentence(`margin.members.${left}`, { canLose })
    : sentence(`margin.votes.${left}`, { canLose, ...votesOf(deciders) })
}

/** What is wrong although all answer and hear each other, as a clause; null if nothing is. */
export function lineupTrouble({ deciders }: Survey, { outside }: Lineup): Sentence | null {
  if (outside.length > 0) return about('trouble.outside', outside)
  if (deciders === null) return null
  if (!deciders.quorum) return sentence('trouble.undecided')
  const apart = deciders.voters.filter(({ id }) => !agreeingIn(deciders).has(id))
  return apart.length > 0 ? about('trouble.no-vote', apart) : null
}

/** Whom writes wait for, and whether the others can go on without them. */
export function whyWritesWait(survey: Survey): Pick<HealthIssue, 'sentence' | 'cause' | 'advice'> {
  const { deciders, voters } = survey
  const awaited = voters.filter(({ id }) => !agreeingIn(survey).has(id))
  if (!voters.some(({ answering }) => answering))
    return { sentence: about('waits.last', awaited), cause: 'cause.several-down', advice: 'advice.restore-members' }
  if (deciders !== null && (lacksMajority(deciders) || (!deciders.quorum && survey.partition?.isCertain === true))) {
    return {
      sentence: about('waits.stuck', awaited, votesOf(deciders)),
      cause: 'cause.majority-down',
      advice: 'advice.restore-votes',
    }
  }
  return { sentence: about('waits.change', awaited), cause: 'cause.members-missing', advice: 'advice.check-links' }
}
