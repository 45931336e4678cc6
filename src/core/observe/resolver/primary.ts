/**
 * Decides who the primary is, from the evidence of all members. A member's own claim is never enough against a rival.
 */
import { isDown, isUnknown, knownOr } from '../../observation'
import {
  followersOf,
  isLeaderRole,
  isOrderedEpoch,
  isOtherSource,
  replicateMutually,
  spareAmong,
  type GroupState,
  type MemberState,
} from '../group-state'
import { agreeingVoters } from '../margin'
import { epochParameters, membersMessage, message } from '../message-builders'
import type { LocalizedMessage } from '../types'
import { isRemote, peerStatusIn } from '../visibility'
import type { Resolution } from './types'

export interface PrimaryVerdict {
  /** Several only where several accept writes by design. */
  readonly primaries: readonly MemberState[]
  readonly reason: LocalizedMessage
  readonly isStale: boolean
  /** The epoch in which the watchers named it. The primary itself may learn that later. */
  readonly epoch?: bigint | null
}

export interface Evidence {
  readonly groupState: GroupState
  /** The group that decides on this one's failovers, if there is one. */
  readonly watchers: GroupState | null
  readonly previous: Resolution | null
}

const chosen = (member: MemberState, why: string, more: LocalizedMessage['parameters'] = {}): PrimaryVerdict => ({
  primaries: [member],
  reason: message(`resolve.primary.${why}`, { name: member.name, ...more }),
  isStale: false,
})

const nobody = (reason: LocalizedMessage, isStale = false): PrimaryVerdict => ({ primaries: [], reason, isStale })

export const claimsToLead = ({ group }: MemberState): boolean => group !== null && isLeaderRole(group)

export function epochOf({ group }: MemberState): bigint | null {
  const epoch = knownOr(group?.fence ?? null, null)
  return epoch !== null && isOrderedEpoch(epoch) ? epoch.value : null
}

const acceptsWrites = ({ group }: MemberState): number => Number(group?.writesRefused === undefined)

const lastEpoch = (previous: Resolution | null): bigint | null =>
  typeof previous?.last?.epoch === 'string' ? BigInt(previous.last.epoch) : null

const isLater = (one: bigint | null, other: bigint | null): boolean => one !== null && other !== null && one > other

/** True if the console has neither the member's role nor first-hand proof that it has failed. */
export function isSilent({ observation, stale, answering, group }: MemberState): boolean {
  if (observation === null || stale || observation.isSuspected) return true
  if (answering) return group === null || (isUnknown(group.role) && isUnknown(group.leaderId))
  return !isDown(observation.reachability) && (isRemote(observation) || observation.reachability !== 'timeout')
}

/**
 * True if the silent members may be carrying on without the others. The console is then perhaps on the smaller side of
 * a partition, where reports of failures prove nothing.
 */
export function mayBeCutOff({ groupState, watchers }: Evidence): boolean {
  const deciding = watchers ?? groupState
  const silent = deciding.voters.filter(isSilent)
  return deciding.rule === 'majority' || deciding.rule === 'byzantine'
    ? silent.length > 0 && spareAmong(deciding.voterSets, new Set(silent.map(({ id }) => id))) >= 0
    : 2 * silent.length > deciding.voters.length
}

/** Returns the previous primaries, as far as nothing speaks against them. */
function standing(evidence: Evidence, otherwise = 'resolve.none.leader'): PrimaryVerdict {
  const { groupState, previous } = evidence
  const isCutOff = mayBeCutOff(evidence)
  const primaries = groupState.memberStates.filter(
    (member) =>
      previous?.members.some(({ id, roles }) => id === member.id && roles.includes('primary')) === true &&
      isSilent(member) &&
      (isCutOff || !groupState.reportedDown.has(member.id)),
  )
  if (primaries.length > 0)
    return { primaries, reason: membersMessage('resolve.primary.stands', primaries), isStale: true }
  const isBlind = isCutOff || groupState.memberStates.every(isSilent)
  return isBlind ? nobody(message('resolve.none.unobserved'), true) : nobody(message(otherwise))
}

function electedLeader(evidence: Evidence): PrimaryVerdict {
  const { groupState, previous } = evidence
  const { leaderTerm, byId, quorum, voters, voterSets, orderedMembership, rule, reportedDown } = groupState
  const [leader, agreeing] = [byId.get(leaderTerm?.leaderId ?? ''), agreeingVoters(groupState)]
  // While a failed backup is being excluded, writes pause, but the first member stays.
  if (orderedMembership !== null)
    return leader !== undefined && agreeing.has(leader.id) ? chosen(leader, 'configuration') : standing(evidence)
  const isUp = leader !== undefined && (leader.stale || !isDown(leader.observation?.reachability))
  if (isUp && quorum) return chosen(leader, 'quorum', { agreeing: agreeing.size, voters: voters.length })
  const unseen = voters.filter((each) => isSilent(each) && !reportedDown.has(each.id)).map(({ id }) => id)
  const mayHaveQuorum = spareAmong(voterSets, new Set([...agreeing, ...unseen])) >= 0
  if (!mayHaveQuorum && !mayBeCutOff(evidence)) return nobody(message('resolve.none.quorum'))
  // Only an elected member is ever named as the leader, but a later one may have been elected since.
  const epoch = knownOr(leaderTerm?.fence ?? null, null)?.value ?? null
  const mayLead =
    isUp &&
    agreeing.size > 0 &&
    mayHaveQuorum &&
    (rule === 'majority' || leader.id === previous?.last?.id) &&
    !isLater(lastEpoch(previous), epoch)
  return mayLead ? { ...chosen(leader, 'unconfirmed'), isStale: true } : standing(evidence, 'resolve.none.quorum')
}

/** Without a leader, every member of the quorum accepts writes. */
function writingMembers(evidence: Evidence): PrimaryVerdict {
  const { memberStates, quorum, leaderTerm, unobserved } = evidence.groupState
  if (!quorum) return standing(evidence, 'resolve.none.quorum')
  const serving = memberStates.filter(({ id, group }) => leaderTerm?.agreeing.has(id) && group?.role !== 'learner')
  // If all reject writes they stay, as a single primary would: reads go on, and no other member could do better.
  const writing = best(serving, acceptsWrites)
  const unseen = standing(evidence).primaries.filter(({ id }) => unobserved.has(id))
  const primaries = [...new Set([...writing, ...unseen])]
  return primaries.length === 0
    ? nobody(message('resolve.none.leader'))
    : { primaries, reason: membersMessage('resolve.primary.several', primaries), isStale: false }
}

/** Returns the items with the highest score. */
function best<Item>(items: readonly Item[], score: (item: Item) => bigint | number): Item[] {
  const scores = items.map(score)
  return items.filter((_, at) => scores.every((other) => other <= (scores[at] ?? other)))
}

/** A quorum of watchers authorizes each epoch, so the latest one counts, even if only one watcher reports it yet. */
function namedByWatchers({
  groupState,
  watchers,
  previous,
}: Evidence): { readonly member: MemberState; readonly epoch: bigint | null } | undefined {
  const reporting = watchers?.memberStates.filter(({ group }) => typeof group?.leaderId === 'string') ?? []
  const latest = best(reporting, (each) => epochOf(each) ?? -1n)
  const [watcher] = best(latest, (one) => latest.filter((each) => each.group?.leaderId === one.group?.leaderId).length)
  if (watcher === undefined || (watchers?.quorum !== true && isLater(lastEpoch(previous), epochOf(watcher))))
    return undefined
  const member = groupState.byId.get(knownOr(watcher.group?.leaderId ?? null, null) ?? '')
  return member && { member, epoch: epochOf(watcher) }
}

/** Identifies the watchers' configuration, for as long as it names the member that this primary has replaced. */
export function outdatedNaming(evidence: Evidence, primaryId: string | undefined): string | null {
  const { previous } = evidence
  const [watched, last, known] = [namedByWatchers(evidence), previous?.last, previous?.outdatedNaming ?? null]
  const naming = watched === undefined ? known : `${watched.member.id} ${watched.epoch}`
  const isOutdated = primaryId === last?.id ? naming === known : watched?.member.id === last?.id
  return isOutdated ? naming : null
}

/**
 * Returns a successor that the watchers have yet to announce. They learn of a promotion up to a second late, and
 * complete the failover even if the former primary returns meanwhile. If they abort it, they demote the successor.
 */
function unannouncedSuccessor(evidence: Evidence): MemberState | undefined {
  const { groupState, previous } = evidence
  const successor = groupState.byId.get(previous?.last?.id ?? '')
  return successor && claimsToLead(successor) && outdatedNaming(evidence, successor.id) !== null ? successor : undefined
}

/** Members read the lock at different times. A promoted member has taken it in a later epoch than its predecessor. */
function lockHolder({ memberStates }: GroupState): MemberState | undefined {
  const named = memberStates.filter(({ id }) =>
    memberStates.some(({ answering, observation }) => answering && observation?.lockHolderId === id),
  )
  const claiming = named.filter(claimsToLead)
  const latest = claiming.length > 0 ? best(claiming, (each) => epochOf(each) ?? -1n) : named
  return latest.length === 1 ? latest[0] : undefined
}

const followerCount = (member: MemberState, { memberStates, byId }: GroupState): number =>
  [...followersOf(member, memberStates, byId)].filter(
    (id) => id !== member.id && byId.get(id)?.group?.isFedFromArchive !== true,
  ).length

/** Decides between claimants that no watcher or lock confirms. */
function strongestOf(claimants: readonly MemberState[], { groupState, previous }: Evidence): PrimaryVerdict {
  const hasEpochs = claimants.every((each) => epochOf(each) !== null)
  const latest = hasEpochs ? best(claimants, (each) => epochOf(each) ?? -1n) : claimants
  const [first] = latest
  const epoch = knownOr(first?.group?.fence ?? null, null)
  const byEpoch = first && epoch && latest.length === 1 ? chosen(first, 'epoch', epochParameters(epoch)) : null
  // Any standby can start a timeline by itself. Other epochs take a vote.
  if (byEpoch !== null && epoch?.kind !== 'pg-timeline') return byEpoch
  const followed = best(claimants, (each) => followerCount(each, groupState))
  const writable = best(claimants, acceptsWrites)
  const winner = claimants.filter((each) => [latest, followed, writable].every((kept) => kept.includes(each)))
  if (winner[0] !== undefined && winner.length === 1)
    return byEpoch ?? chosen(winner[0], followed.length === 1 ? 'followed' : 'writable')
  const names = membersMessage('resolve.none.split', claimants)
  // Where each has some evidence, a move could only spread the writes over both.
  const incumbent = winner.length === 0 ? claimants.find(({ id }) => id === previous?.last?.id) : undefined
  if (incumbent !== undefined) return chosen(incumbent, 'incumbent', names.parameters)
  const [agreed, ...others] = winner.length === 0 ? latest.filter((each) => followed.includes(each)) : []
  return agreed !== undefined && others.length === 0 ? (byEpoch ?? chosen(agreed, 'followed')) : nobody(names)
}

/** True for a claimant that may lack the writes of a successor which cannot contradict it now. */
function isDeposed(member: MemberState, { groupState, watchers, previous }: Evidence): boolean {
  const { memberStates, byId } = groupState
  // Where watchers decide, a replica that still follows it is merely cut off with it.
  if (member.id === previous?.last?.id || (watchers === null && followerCount(member, groupState) > 0)) return false
  if (memberStates.some((other) => isLater(epochOf(other), epochOf(member)))) return true
  return (
    previous?.deposedIds.includes(member.id) === true &&
    byId.get(previous.last?.id ?? '')?.group === null &&
    !isLater(epochOf(member), lastEpoch(previous))
  )
}

/** Returns a primary that the console cannot observe, but that replicas follow and report as alive. */
function followedUnseen(groupState: GroupState): MemberState | undefined {
  const { memberStates, moment } = groupState
  const unseen = memberStates.filter(
    (each) => isSilent(each) && peerStatusIn(moment)[each.id] === 'up' && followerCount(each, groupState) > 0,
  )
  return unseen.length === 1 ? unseen[0] : undefined
}

function promotedPrimary(evidence: Evidence): PrimaryVerdict {
  const { groupState, previous } = evidence
  const { memberStates, byId, reportedDown } = groupState
  const successor = unannouncedSuccessor(evidence)
  if (successor !== undefined) return chosen(successor, 'unannounced')
  const claimants = memberStates.filter((each) => claimsToLead(each) && !isOtherSource(each))
  const [watched, locked] = [namedByWatchers(evidence), lockHolder(groupState)]
  const [named, why] = watched ? [watched.member, 'watchers'] : [locked, 'lock']
  const confirmed = (member: MemberState): PrimaryVerdict => ({ ...chosen(member, why), epoch: watched?.epoch ?? null })
  if (named !== undefined && claimsToLead(named)) return confirmed(named)
  if (named !== undefined && isSilent(named) && !reportedDown.has(named.id)) {
    // The last reading of the lock may be older than a promotion.
    const isSuccessor = (each: MemberState): boolean =>
      previous?.last?.id === named.id ? isLater(epochOf(each), lastEpoch(previous)) : each.id === previous?.last?.id
    if (watched !== undefined || !claimants.some(isSuccessor)) return confirmed(named)
  }
  // A silent member with followers may be a cascading standby, unless no other member can be their primary.
  const unseen = named === undefined ? followedUnseen(groupState) : undefined
  const wasReplica = previous?.members.some(({ id, roles }) => id === unseen?.id && roles.includes('replica')) === true
  if (
    unseen !== undefined &&
    !wasReplica &&
    (claimants.length === 0 ||
      (unseen.id === previous?.last?.id && claimants.every((each) => followerCount(each, groupState) === 0)))
  )
    return chosen(unseen, 'followed')
  const [first] = claimants
  if (first === undefined) return standing(evidence)
  if (claimants.length === 1) {
    if (!isDeposed(first, evidence)) return chosen(first, 'only')
    const kept = standing(evidence)
    return kept.primaries.length > 0 ? kept : nobody(message('resolve.none.deposed', { name: first.name }))
  }
  if (!claimants.every((each) => each === first || replicateMutually(first, each, byId)))
    return strongestOf(claimants, evidence)
  const writable = best(claimants, acceptsWrites)
  return { primaries: writable, reason: membersMessage('resolve.primary.several', writable), isStale: false }
}

export const isLeaderless = ({ rule }: GroupState): boolean => typeof rule === 'object' || rule === 'last-view'

export function primaryVerdict(evidence: Evidence): PrimaryVerdict {
  const { groupState, watchers } = evidence
  if (isLeaderless(groupState)) return writingMembers(evidence)
  if (groupState.rule === 'primary' || watchers !== null) return promotedPrimary(evidence)
  // The rule is known only from a member's report.
  return groupState.memberStates.some(({ group }) => group !== null) ? electedLeader(evidence) : standing(evidence)
}
