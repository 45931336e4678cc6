/** Decides who accepts writes in a group that works by quorum. */
import { isDown, knownOr } from '../../observation'
import { spareAmong, type GroupState } from '../group-state'
import { agreeingVoters } from '../margin'
import { message } from '../message-builders'
import {
  acceptsWrites,
  best,
  claimsToLead,
  incumbentOf,
  isLater,
  isSilent,
  isWitnessedDown,
  lastEpoch,
  mayBeCutOff,
  wasPrimary,
  type Evidence,
} from './evidence'
import { chosen, nobody, several, standing, type PrimaryVerdict } from './verdict'

export const isLeaderless = ({ rule }: GroupState): boolean => typeof rule === 'object' || rule === 'last-view'

export function electedLeader(evidence: Evidence): PrimaryVerdict {
  const { groupState } = evidence
  const { leaderTerm, byId, quorum, voters, voterSets, orderedMembership, rule } = groupState
  const leader = byId.get(leaderTerm?.leaderId ?? '')
  // While a failed backup is being excluded, writes pause, but the first member stays.
  if (orderedMembership !== null)
    return leader && agreeingVoters(groupState).has(leader.id) ? chosen(leader, 'configuration') : standing(evidence)
  const isUnseen = leader !== undefined && isSilent(leader) && !isWitnessedDown(leader, evidence)
  const isUp = leader !== undefined && (isSilent(leader) ? isUnseen : !isDown(leader.observation?.reachability))
  const agreeing = isUnseen && leaderTerm !== null ? leaderTerm.agreeing : agreeingVoters(groupState)
  const epoch = knownOr(leaderTerm?.fence ?? null, null)?.value ?? null
  // Clients move only on the voters' own reports, not on the leader's report about them.
  const isConfirmed = quorum && (groupState.confirmedByLeader.size === 0 || spareAmong(voterSets, agreeing) >= 0)
  if (isUp && (isUnseen ? spareAmong(voterSets, agreeing) >= 0 : isConfirmed))
    return { ...chosen(leader, 'quorum', { agreeing: agreeing.size, voters: voters.length }), epoch }
  const incumbent = incumbentOf(evidence)
  const open = voters.filter((each) => isSilent(each) || each.group?.followsUnnamed).map(({ id }) => id)
  const mayHaveQuorum = (ids: Iterable<string>): boolean => spareAmong(voterSets, new Set([...ids, ...open])) >= 0
  // Only an elected member is ever named as the leader, but a later one may have been elected since.
  const isSuccessor =
    incumbent === undefined ||
    isLater(epoch, lastEpoch(evidence)) ||
    (!isSilent(incumbent) && !claimsToLead(incumbent) && !isLater(lastEpoch(evidence), epoch))
  if (isUp && agreeing.size > 0 && mayHaveQuorum(agreeing) && rule === 'majority' && isSuccessor)
    return { ...chosen(leader, 'unconfirmed'), isStale: true, epoch }
  const loyal = voters.filter(({ group }) => incumbent && group?.leaderId === incumbent.id).map(({ id }) => id)
  if (!mayHaveQuorum(loyal) && !mayBeCutOff(evidence)) return nobody(message('resolve.none.quorum'))
  return incumbent && open.length > 0 && claimsToLead(incumbent)
    ? { ...chosen(incumbent, 'unconfirmed'), isStale: true }
    : standing(evidence, 'resolve.none.quorum')
}

/** Without a leader, every member of the quorum accepts writes. */
export function writingMembers(evidence: Evidence): PrimaryVerdict {
  const { memberStates, quorum, leaderTerm } = evidence.groupState
  const unseen = standing(evidence, 'resolve.none.quorum')
  const serving = memberStates.filter(({ id, group }) => leaderTerm?.agreeing.has(id) && group?.role !== 'learner')
  if (!quorum) {
    const kept = unseen.primaries.length > 0 ? serving.filter((each) => wasPrimary(each, evidence)) : []
    return { ...unseen, primaries: [...kept, ...unseen.primaries] }
  }
  // If all reject writes they stay, as a single primary would: reads go on, and no other member could do better.
  const primaries = best([...new Set([...serving, ...unseen.primaries])], acceptsWrites)
  return primaries.length === 0 ? nobody(message('resolve.none.leader')) : several(primaries)
}
