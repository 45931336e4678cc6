/**
 * Primary-backup and chain replication: the membership, the configuration group that decides it, and which of their two
 * margins is smaller.
 */
import { agreeingVoters, lacksMajority, marginOf, quorumStateOf } from './margin'
import { matrixOf } from './matrix'
import { membersMessage, epochParameters, message } from './message-builders'
import { spareAmong, type OrderedMembership, type GroupState, type MemberState } from './group-state'
import { nodesOf } from './topology'
import type { ConfigurationDerivation, HealthIssue, LocalizedMessage } from './types'

const idsOf = (members: readonly MemberState[]): string[] => members.map(({ id }) => id)
const votesOf = ({ needed, voters }: GroupState): LocalizedMessage['parameters'] => ({ needed, voters: voters.length })

/**
 * Returns the configuration group if its margin is no larger than that of the members. With one member left, that
 * member is the limit regardless of votes.
 */
const limitingConfigurationGroup = ({ configurationGroup, voters }: GroupState): GroupState | null =>
  configurationGroup !== null &&
  voters.length > 1 &&
  spareAmong(configurationGroup.voterSets, agreeingVoters(configurationGroup)) < voters.length
    ? configurationGroup
    : null

function groupOf(configurationGroup: GroupState): ConfigurationDerivation['group'] {
  const matrix = matrixOf(configurationGroup)
  return {
    leaderId: configurationGroup.quorum ? (configurationGroup.leaderTerm?.leaderId ?? null) : null,
    margin: marginOf(configurationGroup, quorumStateOf(configurationGroup, { everLed: true })),
    nodes: nodesOf(configurationGroup).filter(({ voter }) => voter),
    matrix: { ...matrix, rows: matrix.rows.filter(({ nodeId }) => configurationGroup.byId.get(nodeId)?.voter) },
  }
}

export function configurationOf(
  groupState: GroupState,
  { route, members, outside, witnesses }: OrderedMembership,
): ConfigurationDerivation {
  const { configurationGroup } = groupState
  return {
    route,
    members: idsOf(members),
    outside: idsOf(outside),
    witnesses: idsOf(witnesses),
    limitedBy: limitingConfigurationGroup(groupState) === null ? 'members' : 'configuration-group',
    canLoseAsBuilt: Math.min(
      members.length + outside.length - 1,
      configurationGroup === null ? Infinity : configurationGroup.voters.length - configurationGroup.needed,
    ),
    group: configurationGroup && groupOf(configurationGroup),
  }
}

export const chainRolesMessage = ({ route, members, fence: epoch }: OrderedMembership): LocalizedMessage =>
  message(`leads.${members.length === 1 ? 'alone' : route}`, {
    leader: members[0]?.name ?? '',
    tail: members.at(-1)?.name ?? '',
    ...epochParameters(epoch),
  })

export function smallerMarginMessage(groupState: GroupState, canLose: number): LocalizedMessage {
  const configurationGroup = limitingConfigurationGroup(groupState)
  const left = canLose > 0 ? 'more' : 'none'
  return configurationGroup === null
    ? message(`margin.members.${left}`, { canLose })
    : message(`margin.votes.${left}`, { canLose, ...votesOf(configurationGroup) })
}

/** Returns a clause on what is wrong although all members respond and are connected; null if nothing is. */
export function membershipFailureClause(
  { configurationGroup }: GroupState,
  { outside }: OrderedMembership,
): LocalizedMessage | null {
  if (outside.length > 0) return membersMessage('trouble.outside', outside)
  if (configurationGroup === null) return null
  if (!configurationGroup.quorum) return message('trouble.undecided')
  const disagreeing = configurationGroup.voters.filter(({ id }) => !agreeingVoters(configurationGroup).has(id))
  return disagreeing.length > 0 ? membersMessage('trouble.no-vote', disagreeing) : null
}

/** Explains which members block writes, and whether the others can continue without them. */
export function blockedWritesDiagnosis(groupState: GroupState): Pick<HealthIssue, 'sentence' | 'cause' | 'advice'> {
  const { configurationGroup, voters } = groupState
  const awaited = voters.filter(({ id }) => !agreeingVoters(groupState).has(id))
  if (!voters.some(({ answering }) => answering))
    return {
      sentence: membersMessage('waits.last', awaited),
      cause: 'cause.several-down',
      advice: 'advice.restore-members',
    }
  if (
    configurationGroup !== null &&
    (lacksMajority(configurationGroup) || (!configurationGroup.quorum && groupState.partition?.isCertain === true))
  ) {
    return {
      sentence: membersMessage('waits.stuck', awaited, votesOf(configurationGroup)),
      cause: 'cause.majority-down',
      advice: 'advice.restore-votes',
    }
  }
  return {
    sentence: membersMessage('waits.change', awaited),
    cause: 'cause.members-missing',
    advice: 'advice.check-links',
  }
}
