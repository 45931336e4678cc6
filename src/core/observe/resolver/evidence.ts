/** What the resolver knows of a member: its own report, or what witnesses other than the console say. */
import { isDown, isUnknown, knownOr } from '../../observation'
import {
  declinesWrites,
  followersOf,
  isLeaderRole,
  isOrderedEpoch,
  isOtherSource,
  spareAmong,
  type GroupState,
  type MemberState,
} from '../group-state'
import { isRemote, reportedStatus, type PeerStatus } from '../visibility'
import type { OutsideEvidence, Resolution } from './types'

export interface Evidence extends OutsideEvidence {
  readonly groupState: GroupState
  /** The group that decides on this one's failovers, if there is one. */
  readonly watchers: GroupState | null
  readonly previous: Resolution | null
}

export const claimsToLead = ({ group }: MemberState): boolean => group !== null && isLeaderRole(group)

export const claimantsOf = ({ memberStates }: GroupState): MemberState[] =>
  memberStates.filter((each) => claimsToLead(each) && !isOtherSource(each))

export const acceptsWrites = ({ group }: MemberState): number => Number(!declinesWrites(group))

/** Returns the member that was the primary last, unless it has left the group. */
export const incumbentOf = ({ groupState, previous }: Evidence): MemberState | undefined =>
  groupState.byId.get(previous?.last?.id ?? '')

export const wasPrimary = (member: MemberState, { previous }: Evidence): boolean =>
  previous?.members.some(({ id, roles }) => id === member.id && roles.includes('primary')) === true

export const wasAbandoned = ({ id }: MemberState, { previous }: Evidence): boolean =>
  previous?.abandonedIds.includes(id) === true

export function epochOf({ group }: MemberState): bigint | null {
  const epoch = knownOr(group?.fence ?? null, null)
  return epoch !== null && isOrderedEpoch(epoch) ? epoch.value : null
}

export const lastEpoch = ({ previous }: Evidence): bigint | null =>
  typeof previous?.last?.epoch === 'string' ? BigInt(previous.last.epoch) : null

export const isLater = (one: bigint | null, other: bigint | null): boolean =>
  one !== null && other !== null && one > other

/** Returns the items with the highest score. */
export function best<Item>(items: readonly Item[], score: (item: Item) => bigint | number): Item[] {
  const scores = items.map(score)
  return items.filter((_, at) => scores.every((other) => other <= (scores[at] ?? other)))
}

export const inLatestEpoch = (members: readonly MemberState[]): MemberState[] =>
  best(members, (each) => epochOf(each) ?? -1n)

/** Returns undefined unless there is exactly one distinct item. */
export const sole = <Item>(items: readonly Item[]): Item | undefined =>
  new Set(items).size === 1 ? items[0] : undefined

/**
 * True if the console has neither the member's role nor its supervisor's word that it has failed. A firewall refuses
 * connections just as a host without the process does.
 */
export function isSilent({ observation, stale, answering, group }: MemberState): boolean {
  if (observation === null || stale || observation.isSuspected) return true
  if (answering) return group === null || (isUnknown(group.role) && isUnknown(group.leaderId))
  const { reachability } = observation
  return reachability === 'refused' || reachability === 'timeout' ? isRemote(observation) : !isDown(reachability)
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

/**
 * Returns what the witnesses say of a silent member. One that reaches it outweighs all that do not. A proxy may share
 * the console's network, so only its `up` counts here.
 */
export function witnessedStatus(member: MemberState, evidence: Evidence): PeerStatus | undefined {
  const { groupState, watchers, proxyStatus } = evidence
  const { moment, memberStates, thresholds } = groupState
  const { id, answering, observation } = member
  const isRejecting = observation?.reachability === 'auth-failed' || observation?.progress?.rejectsClients !== undefined
  if (answering || isRejecting || proxyStatus?.[id] === 'up') return 'up'
  const reports = [...memberStates, ...(watchers?.memberStates ?? [])].map((witness) => {
    if (!witness.answering) return undefined
    const own = { ...moment, peerStatus: witness.observation?.peerStatus ?? {} }
    const follows = witness.group?.leaderId === id && witness.group.kind !== 'watchers'
    return reportedStatus(own, [witness], id, thresholds.staleAfterMs) ?? (follows ? 'up' : undefined)
  })
  if (reports.includes('up')) return 'up'
  return reports.includes('down') ? 'down' : moment.peerStatus?.[id]
}

/** True if a silent member is to be taken out of an answer. */
export const isWitnessedDown = (member: MemberState, evidence: Evidence): boolean =>
  !mayBeCutOff(evidence) && witnessedStatus(member, evidence) === 'down'

/** True if the incumbent is down. Replicas stop reporting that once they follow another, so their word is kept. */
export function isIncumbentDown(evidence: Evidence): boolean {
  const incumbent = incumbentOf(evidence)
  if (incumbent === undefined) return true
  if (!isSilent(incumbent)) return !incumbent.answering
  const status = witnessedStatus(incumbent, evidence) ?? evidence.proxyStatus?.[incumbent.id]
  return status === undefined ? evidence.previous?.last?.isDown === true : status === 'down'
}

/** Returns the other members that stream from `source`, by their own report or by its. An archive proves nothing. */
export function replicasOf(source: MemberState, { memberStates, byId }: GroupState): MemberState[] {
  const reporting = followersOf(source, memberStates, byId)
  const isConnected = ({ id }: MemberState): boolean =>
    source.group?.peers.some((peer) => peer.id === id) === true && source.observation?.peerStatus?.[id] === 'up'
  const streams = ({ id, group }: MemberState): boolean =>
    reporting.has(id) &&
    group?.isFedFromArchive !== true &&
    group?.ineligible?.some(({ memberId, reason }) => memberId === id && reason === 'diverged') !== true
  return memberStates.filter(
    (each) => each !== source && !claimsToLead(each) && (isSilent(each) ? isConnected(each) : streams(each)),
  )
}
