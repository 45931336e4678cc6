/**
 * The state of one replication group at a moment, computed once for all derivations: its members and voters, whose
 * observations are fresh, and the leader term (leader and epoch) on which the voters agree.
 */
import type {
  ClusterMoment,
  Epoch,
  GroupObservation,
  Measured,
  MemberLocation,
  ReportedMember,
  NodeObservation,
  QuorumRule,
  ReplicationRoute,
} from '../observation'
import { currentUntilMs, isDown, isClaimUnknown, isUnknown, knownOr, unknown } from '../observation'
import { ByzantineQuorum } from '../quorum'
import { configurationGroupMoment, dataGroups, isWitnessOnly } from './groups'
import { hierarchicalSpare, type VotingGroups } from './hierarchical-quorum'
import { isrStateOf, newestIsrReport, withoutIsrRule, type IsrReport, type IsrState } from './isr'
import { locationOf, NOWHERE } from './location'
import { areOnDifferentSides, partitionOf, type Partition } from './partition'
import { quorumSize } from './quorum-rule'
import { incumbentOver, outranksRival } from './rivals'
import { createMemberListInterner, type MemberList } from './member-list'
import type { DataLoss, Thresholds } from './types'
import { newestView, type MembershipView } from './membership-view'
import { isRemote, isUnobserved, reportedStatus, type PeerStatus } from './visibility'

export interface MemberState {
  readonly id: string
  readonly name: string
  readonly endpoint: string
  readonly location: MemberLocation
  readonly voter: boolean
  /** During joint consensus: the only configuration in which it votes. */
  readonly half: ReportedMember['half']
  readonly expected: boolean
  /** The latest observation, which may be a failed poll. */
  readonly observation: NodeObservation | null
  readonly ageMs: number | null
  /** True if there is neither a recent response nor a recent failed poll. */
  readonly stale: boolean
  /** True if it responded recently. */
  readonly answering: boolean
  /** Its report on the replication group; null unless it is responding. */
  readonly group: GroupObservation | null
}

/** The largest set of voters that report the same leader in the same epoch. */
export interface LeaderTerm {
  /** Null in a leaderless group. The responding voters then count as agreeing. */
  readonly leaderId: string | null
  readonly fence: Measured<Epoch>
  readonly agreeing: ReadonlySet<string>
  /** True if the named leader contradicts them, or is known to be down. */
  readonly denied: boolean
}

/** A set of voters of which `needed` must agree. */
export interface VoterSet {
  readonly ids: readonly string[]
  readonly needed: number
  /** If votes are weighted, these decide instead of `needed`. */
  readonly votingGroups?: VotingGroups
}

/**
 * The members of a chain or primary-backup group, in which all hold every entry, according to the newest reported
 * configuration.
 */
export interface OrderedMembership {
  readonly route: ReplicationRoute
  readonly fence: Epoch
  /** In order: the first accepts writes. */
  readonly members: readonly MemberState[]
  /** Expected members that are excluded or still joining. */
  readonly outside: readonly MemberState[]
  readonly witnesses: readonly MemberState[]
}

export interface GroupState {
  readonly moment: ClusterMoment
  readonly nowMs: number
  readonly thresholds: Thresholds
  /** All members: the expected ones in their order, then the others by name. */
  readonly memberStates: readonly MemberState[]
  readonly byId: ReadonlyMap<string, MemberState>
  readonly voters: readonly MemberState[]
  /** The members whose loss degrades the cluster: the voters and, where failed members are excluded, also those. */
  readonly counted: readonly MemberState[]
  readonly rule: QuorumRule
  /** The ordered membership; null if the group has no route. */
  readonly orderedMembership: OrderedMembership | null
  /** Null unless the rule is 'last-view' and some member is in a view. */
  readonly view: MembershipView | null
  /** Null unless the rule is 'isr'. */
  readonly isr: IsrState | null
  /** The configuration group, which decides membership; null if no member reports one. */
  readonly configurationGroup: GroupState | null
  /** Interns the reported member lists; `rosterTexts` caches their formatted text. */
  readonly rosterOf: (members: readonly ReportedMember[]) => MemberList
  readonly rosterTexts: Map<MemberList, string>
  /** The quorum size. */
  readonly needed: number
  /** The voter sets that must each agree: two during joint consensus, else one. */
  readonly voterSets: readonly VoterSet[]
  /** Voters that send nothing to the others, as reported by enough of them. Only under the Byzantine rule. */
  readonly mute: ReadonlySet<string>
  /** Members that do not respond, and that responding members report as down. */
  readonly reportedDown: ReadonlySet<string>
  /** Members that only the console cannot reach. They may still be participating. */
  readonly unobserved: ReadonlySet<string>
  /** Voters out of the console's reach that the leader confirms. They complete a quorum, but add no margin. */
  readonly confirmedByLeader: ReadonlySet<string>
  /** Members whose reports prove the loss of acknowledged data. */
  readonly lost: ReadonlyMap<string, DataLoss>
  readonly partition: Partition | null
  readonly leaderTerm: LeaderTerm | null
  /**
   * True if a quorum of voters agrees (in both configurations during joint consensus), and the leader does not
   * contradict them.
   */
  readonly quorum: boolean
}

export const epochKey = (epoch: Epoch): string => `${epoch.kind}:${epoch.value}`

/** Formats an epoch in the protocol's notation. */
export const epochLabel = (epoch: Epoch): string => epoch.label ?? epoch.value.toString()

export const isOrderedEpoch = ({ kind }: Epoch): boolean => kind !== 'writer'

/** Returns a negative number, zero or a positive number; null if the two are not comparable. */
export function compareEpochs(left: Epoch, right: Epoch): number | null {
  if (left.kind !== right.kind || !isOrderedEpoch(left)) return null
  return left.value < right.value ? -1 : left.value > right.value ? 1 : 0
}

/**
 * Returns a member's report on its replication group; null if it belongs to several, which are derived one by one
 * (`groupMomentOf`).
 */
export function mainGroup(observation: NodeObservation): GroupObservation | null {
  const groups = dataGroups(observation)
  return groups.length === 1 && !isWitnessOnly(observation) ? (groups[0] ?? null) : null
}

/** True if the report is that of a leader. Where every member is a primary, none is the leader. */
export const isLeaderRole = ({ role, rule }: Pick<GroupObservation, 'role' | 'rule'>): boolean =>
  role === 'leader' || (role === 'primary' && typeof rule !== 'object' && rule !== 'last-view')

/** True for a standby that replicates from a source which cannot be polled. A primary then exists somewhere. */
export const hasUnreachableSource = ({ leaderId }: GroupObservation): boolean =>
  isUnknown(leaderId) && leaderId.unknown === 'unreachable'

/**
 * True for a replica that is being added to a group of a sharded cluster. It is expected to lag, and to know no leader
 * yet.
 */
export const isJoining = (member: MemberState | undefined): boolean =>
  member?.voter === false && member.group?.shard !== undefined

/** Returns the members whose first copy advances. */
export const joiningAmong = (members: readonly MemberState[]): MemberState[] =>
  members.filter(({ stale, observation }) => !stale && observation?.joining !== undefined)

/** True if the member rejects writes by its own report. A stall is no such report: it changes no role and no route. */
export const declinesWrites = (group: GroupObservation | null | undefined): boolean =>
  group?.writesRefused !== undefined && group.stalledSinceMs === undefined

/** True for a member that has no role and says why, such as a sealed one. It is neither isolated nor in dissent. */
export const isSuspended = (member: MemberState | undefined): boolean =>
  declinesWrites(member?.group) && member?.group?.leaderId === null && isUnknown(member.group.role)

/** Returns all members except those that only vote on membership. */
export const dataMembers = ({ memberStates, orderedMembership }: GroupState): readonly MemberState[] =>
  orderedMembership === null
    ? memberStates.filter(({ voter, observation }) => voter || !observation?.isWatcher)
    : memberStates.filter((member) => !orderedMembership.witnesses.includes(member))

export const nameOf = (groupState: GroupState, id: string): string =>
  groupState.byId.get(id)?.name ?? groupState.moment.outsiders?.find((each) => each.id === id)?.name ?? id

const isResponding = (observation: NodeObservation, nowMs: number, staleAfterMs: number): boolean =>
  observation.reachability === 'ok' && nowMs - currentUntilMs(observation) <= staleAfterMs

type Configuration = Pick<OrderedMembership, 'route' | 'fence'> & { readonly members: readonly ReportedMember[] }

/** A configuration is decided before any member learns of it, so the newest one counts, whichever member reports it. */
function newestConfiguration({
  moment,
  nowMs,
  thresholds,
}: Pick<GroupState, 'moment' | 'nowMs' | 'thresholds'>): Configuration | null {
  let newest: Configuration | null = null
  for (const observation of moment.observations) {
    const group = isResponding(observation, nowMs, thresholds.staleAfterMs) ? mainGroup(observation) : null
    if (
      group?.route === undefined ||
      isUnknown(group.fence) ||
      (newest !== null && newest.fence.value >= group.fence.value)
    )
      continue
    const members = knownOr(group.members, []).filter(({ voter, witness }) => voter && witness !== true)
    if (members.length > 0) newest = { route: group.route, fence: group.fence, members }
  }
  return newest
}

function orderedMembershipOf(
  { route, fence: epoch, members }: Configuration,
  { expected }: ClusterMoment,
  byId: GroupState['byId'],
): OrderedMembership {
  const others = [...byId.values()].filter((member) => member.expected && !member.voter)
  const witnesses = others.filter(
    ({ id, observation }) =>
      (observation !== null && isWitnessOnly(observation)) ||
      expected.some((each) => each.id === id && each.witness === true),
  )
  return {
    route,
    fence: epoch,
    members: members.flatMap(({ id }) => byId.get(id) ?? []),
    witnesses,
    outside: others.filter((member) => !witnesses.includes(member)),
  }
}

/**
 * Returns the member that sends entries to `member`; undefined for the first. A joining member is the last receiver.
 */
export function senderOf({ route, members }: OrderedMembership, member: MemberState): MemberState | undefined {
  const at = members.includes(member) ? members.indexOf(member) : members.length
  return at === 0 ? undefined : members[route === 'star' ? 0 : at - 1]
}

const isrReportIn = ({
  moment,
  nowMs,
  thresholds,
}: Pick<GroupState, 'moment' | 'nowMs' | 'thresholds'>): IsrReport | undefined =>
  newestIsrReport(
    moment.observations.map((each) => (isResponding(each, nowMs, thresholds.staleAfterMs) ? mainGroup(each) : null)),
  )

/** Returns the membership reported by the leader with the highest epoch, else by the member with the highest epoch. */
export function authoritativeMembers({
  moment,
  nowMs,
  thresholds,
  rosterOf,
}: Pick<GroupState, 'moment' | 'nowMs' | 'thresholds' | 'rosterOf'>): readonly ReportedMember[] | null {
  const newest = isrReportIn({ moment, nowMs, thresholds })
  if (newest !== undefined) return knownOr(newest.members, null)
  let best: { fence: bigint; leading: boolean; members: readonly ReportedMember[] } | null = null
  for (const observation of moment.observations) {
    const group = isResponding(observation, nowMs, thresholds.staleAfterMs) ? mainGroup(observation) : null
    // A primary drops dead standbys from its list. Leaders and followers of an engine that reports no terms still know
    // their members.
    if (
      group === null ||
      isUnknown(group.members) ||
      (group.rule === 'primary' && group.kind !== undefined) ||
      (isUnknown(group.fence) && group.role !== 'leader' && group.role !== 'follower')
    )
      continue
    if (!rosterOf(group.members).ids.has(observation.nodeId)) continue
    const candidate = {
      fence: isUnknown(group.fence) ? -1n : group.fence.value,
      leading: isLeaderRole(group),
      members: group.members,
    }
    const better =
      best === null ||
      candidate.fence > best.fence ||
      (candidate.fence === best.fence && candidate.leading && !best.leading)
    // A lone candidate in a newer term does not decide membership: a leader's report takes precedence.
    if (best?.leading === true && !candidate.leading) continue
    if (better || (candidate.leading && best?.leading === false)) best = candidate
  }
  return best?.members ?? null
}

interface Identity {
  name: string
  endpoint: string
  location: MemberLocation
  voter: boolean
  half: ReportedMember['half']
  expected: boolean
}

function identities(moment: ClusterMoment, reportedMembers: readonly ReportedMember[] | null): Map<string, Identity> {
  const found = new Map<string, Identity>()
  for (const member of moment.expected) {
    const { id, name, endpoint, voter } = member
    found.set(id, { name, endpoint, location: locationOf(member), voter, half: undefined, expected: true })
  }
  const reportedById = new Map((reportedMembers ?? []).map((reported) => [reported.id, reported]))
  // In a consensus group the leader's membership is authoritative. An expected member that it does not list is no
  // longer a voter.
  if (reportedMembers !== null)
    for (const [id, identity] of found)
      [identity.voter, identity.half] = [reportedById.get(id)?.voter ?? false, reportedById.get(id)?.half]
  const extra: [string, Identity][] = []
  for (const reported of reportedById.values()) {
    if (found.has(reported.id)) continue
    extra.push([
      reported.id,
      {
        name: reported.name,
        endpoint: reported.address,
        location: NOWHERE,
        voter: reported.voter,
        half: reported.half,
        expected: false,
      },
    ])
  }
  for (const observation of moment.observations) {
    if (found.has(observation.nodeId) || reportedById.has(observation.nodeId)) continue
    const role = mainGroup(observation)?.role
    const voter = reportedMembers === null && role !== 'learner' && role !== 'observer'
    extra.push([
      observation.nodeId,
      {
        name: observation.name,
        endpoint: observation.source.endpoint,
        location: NOWHERE,
        voter,
        half: undefined,
        expected: false,
      },
    ])
  }
  extra.sort(([, left], [, right]) => (left.name < right.name ? -1 : left.name > right.name ? 1 : 0))
  for (const [id, identity] of extra) found.set(id, identity)
  return found
}

function memberStatesOf(
  moment: ClusterMoment,
  nowMs: number,
  staleAfterMs: number,
  reportedMembers: readonly ReportedMember[] | null,
): MemberState[] {
  const latest = new Map<string, NodeObservation>()
  for (const observation of moment.observations) {
    const known = latest.get(observation.nodeId)
    if (known === undefined || known.atMs <= observation.atMs) latest.set(observation.nodeId, observation)
  }
  const memberStates: MemberState[] = []
  const isDataGroup = moment.observations.some(({ groups }) => groups[0]?.kind === 'data')
  for (const [id, identity] of identities(moment, reportedMembers)) {
    const observation = latest.get(id) ?? null
    const ageMs = observation === null ? null : Math.max(0, nowMs - observation.atMs)
    // After a timeout, the next poll takes its whole timeout too.
    const stale =
      observation === null ||
      nowMs - currentUntilMs(observation) >
        staleAfterMs * (observation.reachability === 'timeout' || observation.isOutOfReach ? 2 : 1)
    const answering = !stale && observation?.reachability === 'ok'
    const name = identity.name === '' ? (observation?.name ?? id) : identity.name
    const holdsNoData = observation !== null && (isWitnessOnly(observation) || (isDataGroup && observation.isWatcher))
    const voter = identity.voter && !holdsNoData && (stale || observation?.joining === undefined)
    memberStates.push({
      id,
      ...identity,
      voter,
      name,
      observation,
      ageMs,
      stale,
      answering,
      group: answering && observation !== null ? mainGroup(observation) : null,
    })
  }
  return memberStates
}

function isLeaderContradicted(
  leader: MemberState | undefined,
  leaderId: string,
  epoch: Measured<Epoch>,
  rule: QuorumRule,
): boolean {
  if (leader === undefined || leader.stale) return false
  const reachability = leader.observation?.reachability
  // Where the view determines the primary, one that is down or lost its log is replaced as soon as there is a request
  // to decide.
  if (rule === 'byzantine' && (reachability !== 'ok' || leader.group?.refill !== undefined)) return false
  if (isDown(reachability)) return true
  if (leader.group === null) return false
  if (!isUnknown(leader.group.role) && !isLeaderRole(leader.group)) return true
  if (!isUnknown(leader.group.leaderId) && leader.group.leaderId !== leaderId) return true
  return !isUnknown(leader.group.fence) && !isUnknown(epoch) && epochKey(leader.group.fence) !== epochKey(epoch)
}

/**
 * In a leaderless group, the members that reach each other count: the largest side of a partition, or all sides if one
 * member is enough.
 */
function leaderlessTerm(voters: readonly MemberState[], needed: number, partition: Partition | null): LeaderTerm {
  const eligible = voters.flatMap(({ id, group }) =>
    group === null || group.refill !== undefined || declinesWrites(group) ? [] : [id],
  )
  const sides =
    needed > 1 && partition?.isCertain === true
      ? eligible.map((id) => eligible.filter((other) => !areOnDifferentSides(partition, id, other)))
      : [eligible]
  return {
    leaderId: null,
    fence: unknown('not-supported'),
    agreeing: new Set(sides.sort((one, other) => other.length - one.length)[0]),
    denied: false,
  }
}

/**
 * Members adopt a configuration one at a time. Writes continue as long as they name the same first member and their
 * sender reaches them.
 */
function orderedMembershipTerm(
  orderedMembership: OrderedMembership,
  voters: readonly MemberState[],
  timeoutMs: number,
): LeaderTerm {
  const leaderId = orderedMembership.members[0]?.id ?? null
  const isMissed = (member: MemberState): boolean =>
    senderOf(orderedMembership, member)?.group?.peers.some(
      ({ id, lag }) => id === member.id && knownOr(lag.silentForMs, 0) > timeoutMs,
    ) === true
  // A restarted first member is a candidate until it gets a new configuration.
  const agreeing = voters.filter(
    (member) => member.group?.leaderId === leaderId && member.group.role !== 'candidate' && !isMissed(member),
  )
  return { leaderId, fence: orderedMembership.fence, agreeing: new Set(agreeing.map(({ id }) => id)), denied: false }
}

/**
 * Returns the report of the member that leads in the highest epoch, unless the follower holds entries of a later epoch.
 */
function unnamedLeaderOf({ fence: epoch }: GroupObservation, voters: readonly MemberState[]): GroupObservation | null {
  let best: { readonly group: GroupObservation | null; readonly fence: Measured<Epoch> } = { group: null, fence: epoch }
  for (const { group } of voters) {
    if (group === null || !isLeaderRole(group)) continue
    const isLatest =
      isUnknown(group.fence) || isUnknown(best.fence)
        ? best.group === null
        : (compareEpochs(group.fence, best.fence) ?? -1) >= 0
    if (isLatest) best = { group, fence: group.fence }
  }
  return best.group
}

/** A voter that reports no epoch contradicts none: it counts with the others that name the same leader. */
const effectiveEpoch = (
  { fence: epoch, leaderId }: GroupObservation,
  voters: readonly MemberState[],
): Measured<Epoch> =>
  isUnknown(epoch)
    ? (voters.find(({ group }) => group?.leaderId === leaderId && !isUnknown(group.fence))?.group?.fence ?? epoch)
    : epoch

function electedTerm(
  voters: readonly MemberState[],
  byId: ReadonlyMap<string, MemberState>,
  rule: QuorumRule,
  reportedDown: GroupState['reportedDown'],
): LeaderTerm | null {
  const groups = new Map<string, { leaderId: string; fence: Measured<Epoch>; agreeing: Set<string> }>()
  for (const { id, group: own } of voters) {
    const group = own?.followsUnnamed === true ? unnamedLeaderOf(own, voters) : own
    if (group === null || isUnknown(group.leaderId) || group.leaderId === null) continue
    const epoch = effectiveEpoch(group, voters)
    const key = `${isUnknown(epoch) ? '' : epochKey(epoch)} ${group.leaderId}`
    const known = groups.get(key) ?? { leaderId: group.leaderId, fence: epoch, agreeing: new Set<string>() }
    known.agreeing.add(id)
    groups.set(key, known)
  }
  let best: { leaderId: string; fence: Measured<Epoch>; agreeing: Set<string> } | null = null
  for (const each of groups.values()) if (best === null || each.agreeing.size > best.agreeing.size) best = each
  return best === null
    ? null
    : {
        ...best,
        denied:
          (rule !== 'byzantine' && reportedDown.has(best.leaderId)) ||
          isLeaderContradicted(byId.get(best.leaderId), best.leaderId, best.fence, rule),
      }
}

type Replicating = Pick<MemberState, 'id' | 'group'>

/** True if the writes of `from` replicate to `to`, directly or through other primaries. */
function replicatesTo(from: Replicating, to: Replicating, byId: ReadonlyMap<string, Replicating>): boolean {
  const upstream = new Set(to.group?.sources)
  for (const id of upstream) for (const next of byId.get(id)?.group?.sources ?? []) upstream.add(next)
  return upstream.has(from.id)
}

export const replicateMutually = (
  one: Replicating,
  other: Replicating,
  byId: ReadonlyMap<string, Replicating>,
): boolean => replicatesTo(one, other, byId) && replicatesTo(other, one, byId)

export const isOtherSource = ({ id, group }: Replicating): boolean =>
  group?.ineligible?.some(({ memberId, reason }) => memberId === id && reason === 'other-source') === true

/**
 * True if two primaries are meant to accept writes concurrently: they replicate from each other, or to one multi-source
 * replica.
 */
const areCoPrimaries = (primary: Replicating, other: Replicating, byId: ReadonlyMap<string, Replicating>): boolean =>
  replicateMutually(primary, other, byId) ||
  isOtherSource(other) ||
  [...byId.values()].some(
    ({ group }) =>
      group !== null && !isLeaderRole(group) && [primary, other].every(({ id }) => group.sources?.includes(id)),
  )

/** True if both members respond as co-primaries, so that neither has replaced the other. */
export function shareWrites(oneId: string | null, otherId: string | null, { observations }: ClusterMoment): boolean {
  const byId = new Map(observations.map(({ nodeId: id, groups }) => [id, { id, group: groups[0] ?? null }]))
  const [one, other] = [oneId, otherId].map((id) => byId.get(id ?? ''))
  if (one === other || one?.group?.role !== 'primary' || other?.group?.role !== 'primary') return false
  return areCoPrimaries(one, other, byId)
}

/** Returns `primary` with its co-primaries and their direct or cascading standbys, among `members`. */
export function followersOf(
  primary: MemberState,
  members: readonly MemberState[],
  byId: GroupState['byId'],
): Set<string> {
  const follows = (member: MemberState | undefined, hops: number): boolean => {
    const group = member?.group ?? null
    if (member === undefined || member === primary || group === null) return member === primary
    if (isLeaderRole(group)) return areCoPrimaries(primary, member, byId)
    if (group.isFedFromArchive) return true
    if (hops === 0 || group.leaderId === null) return false
    const source = isUnknown(group.leaderId)
      ? members.find((each) => each.group?.peers.some(({ id }) => id === member.id))
      : byId.get(group.leaderId)
    return follows(source, hops - 1)
  }
  return new Set(members.filter((member) => follows(member, members.length)).map(({ id }) => id))
}

/** Returns the term of the self-reported primary with the highest epoch. A copy beside the incumbent has none. */
function primaryTerm(
  voters: readonly MemberState[],
  byId: GroupState['byId'],
  { observations }: ClusterMoment,
): LeaderTerm | null {
  const terms = voters.flatMap((primary): LeaderTerm[] => {
    if (primary.group === null || !isLeaderRole(primary.group)) return []
    if (incumbentOver(primary.observation, observations) !== undefined) return []
    return [
      { leaderId: primary.id, fence: primary.group.fence, agreeing: followersOf(primary, voters, byId), denied: false },
    ]
  })
  const later = (one: LeaderTerm, other: LeaderTerm): number =>
    isUnknown(one.fence) || isUnknown(other.fence) ? 0 : (compareEpochs(other.fence, one.fence) ?? 0)
  const refuses = ({ leaderId }: LeaderTerm): number => Number(declinesWrites(byId.get(leaderId ?? '')?.group))
  return (
    terms.sort(
      (one, other) => later(one, other) || other.agreeing.size - one.agreeing.size || refuses(one) - refuses(other),
    )[0] ?? null
  )
}

const isrTerm = ({ leaderId, fence }: IsrReport, { ids, failed, unseen }: IsrState): LeaderTerm | null =>
  typeof leaderId === 'string'
    ? {
        leaderId,
        fence,
        agreeing: new Set(ids.filter((id) => !failed.includes(id) && !unseen.includes(id))),
        denied: failed.includes(leaderId),
      }
    : null

export const primaryOf = ({ leaderTerm, byId }: Pick<GroupState, 'leaderTerm' | 'byId'>): MemberState | undefined =>
  byId.get(leaderTerm?.leaderId ?? '')

/** A leader needs its quorum. A primary remains the primary while its commits wait for standbys. */
export const hasLeader = ({ quorum, rule, leaderTerm }: GroupState): boolean =>
  quorum || ((rule === 'primary' || rule === 'isr') && leaderTerm?.denied === false)

function voterSetsOf(voters: readonly MemberState[], rule: QuorumRule, minimum: number): readonly VoterSet[] {
  const votingGroups = voters.find(({ group }) => group?.votingGroups !== undefined)?.group?.votingGroups
  if (votingGroups)
    return [{ ids: voters.map(({ id }) => id), needed: -hierarchicalSpare(votingGroups, new Set()), votingGroups }]
  const halves = voters.some(({ half }) => half !== undefined) ? (['incoming', 'outgoing'] as const) : [null]
  const reportedQuorumSize = voters.reduce((most, { group }) => Math.max(most, group?.needed ?? 0), minimum)
  return halves.map((other) => {
    const ids = voters.flatMap(({ id, half }) => (half === other ? [] : [id]))
    return { ids, needed: Math.max(reportedQuorumSize, quorumSize(rule, ids)) }
  })
}

/**
 * Returns the voters that respond to the console but send nothing to the others. A reporter may be Byzantine, so it
 * takes f + 1 reports, of which one is honest.
 */
function unresponsiveToPeers(voters: readonly MemberState[], timeoutMs: number): ReadonlySet<string> {
  const missedBy = new Map<string, number>()
  for (const { id, group } of voters) {
    const missed = (group?.peers ?? []).filter(
      (peer) => peer.id !== id && !isUnknown(peer.lag.silentForMs) && peer.lag.silentForMs > timeoutMs,
    )
    for (const peerId of new Set(missed.map((peer) => peer.id))) missedBy.set(peerId, (missedBy.get(peerId) ?? 0) + 1)
  }
  const { weakSize } = new ByzantineQuorum(voters.map(({ id }) => id))
  return new Set(voters.flatMap(({ id }) => ((missedBy.get(id) ?? 0) >= weakSize ? [id] : [])))
}

/**
 * Returns how many of `ids` exceed the quorum size, in the voter set with the fewest; negative if there is no quorum.
 */
export function spareAmong(voterSets: readonly VoterSet[], ids: ReadonlySet<string>): number {
  return Math.min(
    ...voterSets.map((each) =>
      each.votingGroups
        ? hierarchicalSpare(each.votingGroups, ids)
        : each.ids.filter((id) => ids.has(id)).length - each.needed,
    ),
  )
}

/**
 * Caches the last group state per moment. Derivation, event detection and the state update all request the same one.
 */
const groupStateCache = new WeakMap<ClusterMoment, GroupState>()

export function groupStateOf(
  moment: ClusterMoment,
  nowMs: number,
  thresholds: Thresholds,
  lost: GroupState['lost'] = new Map(),
): GroupState {
  const last = groupStateCache.get(moment)
  if (last?.nowMs === nowMs && last.thresholds === thresholds && last.lost.size + lost.size === 0) return last
  const groupState = computeGroupState(moment, nowMs, thresholds, lost)
  groupStateCache.set(moment, groupState)
  return groupState
}

/** True if the member has committed more than its leader holds. It then accepts no entries from that leader. */
const isAheadOfLeader = (loss: DataLoss | undefined): boolean =>
  loss !== undefined && 'had' in loss && loss.leaderId !== null

/** True for a watcher that would not take part in a failover. */
const isIdleWatcher = ({ id, group }: MemberState): boolean =>
  group?.kind === 'watchers' && group.ineligible?.some(({ memberId }) => memberId === id) === true

function unobservedAmong(
  { memberStates, rule, leaderTerm, quorum }: Pick<GroupState, 'memberStates' | 'rule' | 'leaderTerm' | 'quorum'>,
  statuses: ReadonlyMap<string, PeerStatus | undefined>,
  { observations }: ClusterMoment,
): Set<string> {
  if (statuses.size === 0) return new Set()
  const othersRespond = memberStates.some(({ answering }) => answering)
  // An elected leader steps down soon after it loses its majority. Until it does, the members that the console cannot
  // reach may complete that majority.
  const mayHaveQuorum =
    rule === 'majority' &&
    !quorum &&
    (leaderTerm === null ? memberStates.some(({ group }) => group?.followsUnnamed) : !leaderTerm.denied)
  const isFollowed = (id: string): boolean => !quorum && memberStates.some(({ group }) => group?.leaderId === id)
  return new Set(
    memberStates
      .filter(
        (member) =>
          isUnobserved(member, statuses.get(member.id), mayHaveQuorum || isFollowed(member.id), othersRespond) ||
          (!member.answering && outranksRival(member.id, observations)),
      )
      .map(({ id }) => id),
  )
}

/**
 * Returns the voters out of the console's reach to which the leader replicates. An elected leader that lists no
 * followers confirms all of them, since it steps down without a majority. So does a watcher that has its quorum.
 */
function confirmedAmong(
  { voters, rule, leaderTerm }: Pick<GroupState, 'voters' | 'rule' | 'leaderTerm'>,
  statuses: ReadonlyMap<string, PeerStatus | undefined>,
): Set<string> {
  const unreached = voters.filter(
    ({ id, stale, observation }) => observation?.isOutOfReach && !stale && statuses.get(id) !== 'down',
  )
  if (unreached.length === 0 || leaderTerm === null || leaderTerm.denied) return new Set()
  const reports = voters.flatMap(({ id, group }) =>
    group && leaderTerm.agreeing.has(id) && (isLeaderRole(group) || group.kind === 'watchers') ? group : [],
  )
  const isConfirmed = (id: string): boolean =>
    reports.some(({ peers, members }) =>
      peers.length === 0 || knownOr(members, []).some((each) => each.id === id && each.witness)
        ? rule === 'majority'
        : peers.some((peer) => peer.id === id),
    )
  return new Set(unreached.map(({ id }) => id).filter(isConfirmed))
}

function computeGroupState(
  moment: ClusterMoment,
  nowMs: number,
  thresholds: Thresholds,
  lost: GroupState['lost'],
): GroupState {
  const context = {
    moment,
    nowMs,
    thresholds,
    rosterOf: createMemberListInterner(),
    rosterTexts: new Map<MemberList, string>(),
  }
  const configuration = newestConfiguration(context)
  const memberStates = memberStatesOf(
    moment,
    nowMs,
    thresholds.staleAfterMs,
    configuration?.members ?? authoritativeMembers(context),
  )
  const byId = new Map(memberStates.map((member) => [member.id, member]))
  const voters = memberStates.filter((member) => member.voter)
  const rule = memberStates.find(({ group }) => group?.rule !== undefined)?.group?.rule ?? 'majority'
  const view = rule === 'last-view' ? newestView(voters) : null
  const isrReport = rule === 'isr' ? isrReportIn(context) : undefined
  const voterSets =
    view === null
      ? voterSetsOf(voters, rule, isrReport?.isr.minimum ?? 0)
      : [{ ids: [...view.agreeing], needed: view.needed - view.unasked }]
  const needed = view?.needed ?? Math.max(...voterSets.map((each) => each.needed))
  const mute = rule === 'byzantine' ? unresponsiveToPeers(voters, thresholds.staleAfterMs) : new Set<string>()
  const partition = partitionOf(
    memberStates.flatMap(({ answering, observation }) => (answering && observation !== null ? [observation] : [])),
    thresholds.staleAfterMs,
  )
  const isCutOff = ({ id, group }: MemberState): boolean =>
    rule !== 'byzantine' &&
    partition?.isCertain === true &&
    typeof group?.leaderId === 'string' &&
    areOnDifferentSides(partition, id, group.leaderId)
  // A voter that is cut off from its leader, or has committed more than its leader holds, cannot follow it, whatever it
  // reports.
  const eligible = voters.filter(
    (member) =>
      !mute.has(member.id) && !isCutOff(member) && !isAheadOfLeader(lost.get(member.id)) && !isIdleWatcher(member),
  )
  const statuses = new Map(
    memberStates.flatMap(({ id, answering }) =>
      answering ? [] : [[id, reportedStatus(moment, memberStates, id, thresholds.staleAfterMs)] as const],
    ),
  )
  const reportedDown = new Set(
    memberStates.flatMap(({ id, observation }) =>
      statuses.get(id) === 'down' &&
      observation?.reachability !== 'auth-failed' &&
      (isRemote(observation) || observation?.reachability === 'tunnel-down')
        ? [id]
        : [],
    ),
  )
  const orderedMembership = configuration && orderedMembershipOf(configuration, moment, byId)
  const listedIsr = isrReport ? isrStateOf(isrReport, byId, statuses) : null
  const isr = listedIsr && isClaimUnknown(moment, 'quorum') ? withoutIsrRule(listedIsr) : listedIsr
  const leaderTerm =
    view !== null
      ? { leaderId: null, fence: view.fence, agreeing: view.agreeing, denied: false }
      : orderedMembership !== null
        ? orderedMembershipTerm(orderedMembership, eligible, thresholds.staleAfterMs)
        : typeof rule === 'object'
          ? leaderlessTerm(eligible, needed, partition)
          : rule === 'primary'
            ? primaryTerm(eligible, byId, moment)
            : isrReport && isr
              ? isrTerm(isrReport, isr)
              : electedTerm(eligible, byId, rule, reportedDown)
  const waitsFor = primaryOf({ leaderTerm, byId })?.group?.waitsFor
  const commits =
    leaderTerm !== null && !leaderTerm.denied && (waitsFor === undefined || waitsFor.among.length >= waitsFor.count)
  const confirmedByLeader = confirmedAmong({ voters, rule, leaderTerm }, statuses)
  const quorum = isr
    ? isr.condition === 'whole' || isr.condition === 'under-replicated'
    : commits && spareAmong(voterSets, new Set([...leaderTerm.agreeing, ...confirmedByLeader])) >= 0
  const configurationMoment = configurationGroupMoment(moment)
  const configurationGroup = configurationMoment && groupStateOf(configurationMoment, nowMs, thresholds)
  const expels = orderedMembership !== null || voters.some(({ group }) => group?.expelsMembers)
  const counted = expels ? memberStates.filter(({ voter, expected }) => voter || expected) : voters
  const unobserved = unobservedAmong({ memberStates, rule, leaderTerm, quorum }, statuses, moment)
  return {
    ...context,
    memberStates,
    byId,
    voters,
    counted,
    orderedMembership,
    view,
    isr,
    configurationGroup,
    rule,
    needed,
    voterSets,
    mute,
    reportedDown,
    unobserved,
    confirmedByLeader,
    lost,
    partition,
    leaderTerm,
    quorum,
  }
}
