/** Decides in which roles each member of a group may serve clients. */
import { isUnknown, knownOr, type IneligibilityReason, type Measured } from '../../observation'
import { accusationsOf } from '../accusations'
import { followersOf, type GroupState, type MemberState } from '../group-state'
import { lagReadings, type LagReading } from '../lag-readings'
import { formatNames, message } from '../message-builders'
import { reasonsByMember } from '../promotion'
import type { LocalizedMessage } from '../types'
import { claimsToLead, isSilent, isWitnessedDown, replicasOf, type Evidence } from './evidence'
import { rivalsOf } from './primary'
import { isLeaderless } from './quorum'
import { LAG_UNITS, SERVICE_ROLES, UNKNOWN_LAG, type EndpointLag, type ResolvedMember } from './types'
import type { PrimaryVerdict } from './verdict'

export type MemberVerdict = Pick<ResolvedMember, 'roles' | 'reason' | 'lag' | 'isStale'>

const NO_LAG: EndpointLag = { seconds: 0, bytes: 0, entries: 0 }
const REPLICA = ['replica', 'any'] as const

/** Of the reasons against a promotion, those that also mean that reads return old or incomplete data. */
const UNFIT_FOR_READS: readonly IneligibilityReason[] = ['diverged', 'replay-stopped', 'syncing', 'delayed', 'filtered']

export const excluded = (why: string, parameters: LocalizedMessage['parameters'] = {}): MemberVerdict => ({
  roles: [],
  reason: message(`resolve.member.${why}`, parameters),
  lag: UNKNOWN_LAG,
  isStale: false,
})

/** Returns the setting or state that makes a replica unfit for reads. */
function unfitBy({ id }: MemberState, { memberStates, moment, rule }: GroupState): string | undefined {
  const reports = [
    ...memberStates.flatMap((by) => (by.group?.ineligible ?? []).map((each) => ({ ...each, isOwn: by.id === id }))),
    ...(moment.ineligible ?? []).map((each) => ({ ...each, isOwn: false })),
  ]
  // A standby that calls itself disconnected or unhealthy means its failover manager, and still replicates.
  return reports.find(
    ({ memberId, reason, isOwn, isStalled }) =>
      memberId === id &&
      (isStalled === true ||
        UNFIT_FOR_READS.includes(reason) ||
        (reason === 'disconnected' && !isOwn) ||
        ((reason === 'unhealthy' || reason === 'paused') && rule !== 'primary')),
  )?.setting
}

const numberOf = (value: Measured<number | bigint>): number | null => (isUnknown(value) ? null : Number(value))

/** Returns the lag behind a primary. A reading is relative to the sender, which may be a replica itself. */
function totalLag(id: string, readings: readonly LagReading[], primaryIds: ReadonlySet<string>): EndpointLag {
  const reading = readings.find(({ member }) => member.id === id)
  if (reading === undefined) return UNKNOWN_LAG
  const own =
    reading.distance === 0
      ? NO_LAG
      : { seconds: numberOf(reading.seconds), bytes: numberOf(reading.bytes), entries: numberOf(reading.entries) }
  if (reading.by === id || primaryIds.has(reading.by)) return own
  const upstream = totalLag(
    reading.by,
    readings.filter((each) => each !== reading),
    primaryIds,
  )
  const sum = (one: number | null, other: number | null): number | null =>
    one === null || other === null ? null : one + other
  return {
    seconds: sum(own.seconds, upstream.seconds),
    bytes: sum(own.bytes, upstream.bytes),
    entries: sum(own.entries, upstream.entries),
  }
}

/** Returns the members that replicate from one of `primaries`. */
function followerIds(groupState: GroupState, primaries: readonly MemberState[]): ReadonlySet<string> {
  const { memberStates, byId, rule, leaderTerm } = groupState
  if (rule === 'primary') return new Set(primaries.flatMap((each) => [...followersOf(each, memberStates, byId)]))
  const namesPrimary = ({ group }: MemberState): boolean =>
    group?.followsUnnamed === true || primaries.some(({ id }) => id === group?.leaderId)
  return new Set(
    memberStates
      .filter((each) => (each.voter ? leaderTerm?.agreeing.has(each.id) : namesPrimary(each)))
      .map(({ id }) => id),
  )
}

/** Returns why a responding member serves no reads, whomever it follows. */
function disqualification(member: MemberState, groupState: GroupState): MemberVerdict | null {
  const { id, group, observation } = member
  const { role = 'witness', refill } = group ?? {}
  if (role === 'witness' || role === 'watcher') return excluded('no-data')
  if (accusationsOf(groupState).some(({ about, isProven }) => isProven && about === id)) return excluded('byzantine')
  if (observation?.hiddenBy !== undefined) return excluded('hidden', { setting: observation.hiddenBy })
  const setting = unfitBy(member, groupState)
  if (setting !== undefined) return excluded('unfit', { setting })
  const isIdle = isUnknown(role) || role === 'candidate' || role === 'learner' || refill !== undefined
  return isIdle || groupState.lost.has(id) ? excluded('not-serving') : null
}

/** Only where members are promoted does a list of peers hold just those that are connected. */
export const senderOf = ({ id }: MemberState, { memberStates, rule }: GroupState): MemberState | undefined =>
  rule === 'primary' ? memberStates.find(({ group }) => group?.peers.some((peer) => peer.id === id)) : undefined

/** True if a witness says that a silent member is down, or its sender lists it no more. */
function hasLeft(member: MemberState, before: ResolvedMember | undefined, evidence: Evidence): boolean {
  const { groupState } = evidence
  const sender = groupState.byId.get(before?.senderId ?? '')
  const isDropped = sender !== undefined && !isSilent(sender) && senderOf(member, groupState) === undefined
  return isDropped || isWitnessedDown(member, evidence)
}

/** Where every member accepts writes, a stalled or diverged one keeps that role, but is no replica. */
function writerRolesOf({ id }: MemberState, groupState: GroupState): MemberVerdict['roles'] {
  const why = reasonsByMember(groupState).get(id)
  return why?.isStalled || why?.reason === 'diverged' ? ['primary', 'any'] : SERVICE_ROLES
}

/** Returns a function that judges one member of the group. */
export function memberJudge(
  evidence: Evidence,
  verdict: PrimaryVerdict,
  abandonedIds: readonly string[],
): (member: MemberState) => MemberVerdict {
  const { groupState, previous } = evidence
  const { primaries } = verdict
  const primaryIds = new Set(primaries.map(({ id }) => id))
  const [readings, followers] = [lagReadings(groupState), followerIds(groupState, primaries)]
  const hasPrimary = primaries.some(({ group }) => group !== null)
  const rivals = groupState.rule === 'primary' ? rivalsOf(primaries, evidence) : []
  const astray = rivals.flatMap((each) => replicasOf(each, groupState))
  return (member) => {
    const before = previous?.members.find(({ id }) => id === member.id)
    const lag = totalLag(member.id, readings, primaryIds)
    if (primaryIds.has(member.id))
      return isLeaderless(groupState)
        ? {
            roles: writerRolesOf(member, groupState),
            reason: message('resolve.member.serves'),
            lag,
            isStale: isSilent(member),
          }
        : { roles: ['primary', 'any'], reason: verdict.reason, lag: NO_LAG, isStale: verdict.isStale }
    if (isSilent(member)) {
      if (member.observation?.isSuspected !== true && hasLeft(member, before, evidence)) return excluded('down')
      if (before?.roles.includes('replica') !== true || abandonedIds.includes(member.id)) return excluded('unobserved')
      const setting = unfitBy(member, groupState)
      if (setting !== undefined) return excluded('unfit', { setting })
      const isMeasured = LAG_UNITS.some((unit) => lag[unit] !== null)
      const reason = message('resolve.member.stands')
      return { roles: REPLICA, reason, lag: isMeasured ? lag : before.lag, isStale: true }
    }
    if (!member.answering) return excluded('down')
    if (claimsToLead(member) && !followers.has(member.id)) {
      const claim = excluded('claims')
      const rest = [message('resolve.member.abandoned')]
      return abandonedIds.includes(member.id) ? { ...claim, reason: { ...claim.reason, rest } } : claim
    }
    const disqualified = disqualification(member, groupState)
    if (disqualified !== null) return disqualified
    if (!followers.has(member.id) && (astray.includes(member) || abandonedIds.includes(member.id)))
      return excluded('detached')
    if (hasPrimary || isLeaderless(groupState)) {
      const source = groupState.byId.get(knownOr(member.group?.leaderId, before?.senderId) ?? '')
      const isBehindSilent = source && isSilent(source) && senderOf(source, groupState) !== undefined
      if (isBehindSilent && before?.roles.includes('replica')) return orphaned(before.lag)
      if (!followers.has(member.id) || !hasPrimary) return excluded('detached')
      const key = LAG_UNITS.some((unit) => lag[unit] !== null) ? 'follows' : 'unmeasured'
      const reason = message(`resolve.member.${key}`, { leader: formatNames(primaries) })
      return { roles: REPLICA, reason, lag, isStale: false }
    }
    // Reads go on during a failover, from the replicas that served them before.
    if (claimsToLead(member)) return excluded('claims')
    const isDetached =
      (groupState.quorum && groupState.rule !== 'primary') || before?.reason.key === 'resolve.member.detached'
    if (isDetached && !followers.has(member.id)) return excluded('detached')
    return orphaned(before?.roles.includes('replica') === true ? before.lag : UNKNOWN_LAG)
  }
}

const orphaned = (lag: EndpointLag): MemberVerdict => ({
  roles: REPLICA,
  reason: message('resolve.member.orphaned'),
  lag,
  isStale: true,
})

export const latencyOf = ({ answering, observation }: MemberState): number | null =>
  answering && observation !== null ? knownOr(observation.rttMs, null) : null
