/**
 * Each follower's lag, from the best available source: the leader's progress table, else the two members' own
 * positions.
 */
import type {
  GroupObservation,
  LogObservation,
  Measured,
  NodeObservation,
  PeerObservation,
  Position,
} from '../observation'
import { isUnknown, unknown } from '../observation'
import type { GroupState, MemberState } from './group-state'
import { compareEpochs, dataMembers, isLeaderRole, senderOf } from './group-state'
import type { FollowerLag } from './types'

export interface LagReading extends Pick<FollowerLag, 'behind' | 'sync' | 'isSubscriber'> {
  readonly member: Pick<MemberState, 'id' | 'name' | 'answering'>
  readonly by: string
  readonly atMs: number
  readonly stage: FollowerLag['stage']
  readonly basis: FollowerLag['basis']
  readonly entries: Measured<bigint>
  readonly bytes: Measured<bigint>
  readonly seconds: Measured<number>
  readonly silentForMs: Measured<number>
  readonly flow: Measured<string>
  /** Entries, or bytes if entries are unknown. Used for the trend. */
  readonly distance: number | null
}

const saturatingSubtract = (count: bigint, other: bigint): bigint => (count > other ? count - other : 0n)

/**
 * Returns `ahead` minus `behind`; unknown unless both are known and comparable. A negative difference means that the
 * responses were taken at different times, and yields 0.
 */
export function distanceBetween(ahead: Measured<Position>, behind: Measured<Position>): Measured<Position> {
  if (isUnknown(ahead)) return ahead
  if (isUnknown(behind)) return behind
  if (ahead.unit !== behind.unit || ahead.lineage !== behind.lineage) return unknown('not-supported')
  const { streams, ...counted } = ahead
  if (streams === undefined) return { ...counted, value: saturatingSubtract(ahead.value, behind.value) }
  // A lead in one stream does not offset lag in another.
  return {
    ...counted,
    value: Object.entries(streams.counts).reduce(
      (sum, [id, count]) => sum + saturatingSubtract(count, behind.streams?.counts[id] ?? 0n),
      0n,
    ),
  }
}

/**
 * Returns what followers have to apply: the leader's commit position, or its applied one if that counts something else,
 * such as the messages of a stream.
 */
export const applyTargetOf = ({ committed, applied }: LogObservation): Measured<Position> =>
  isUnknown(committed) || isUnknown(applied) || committed.lineage === applied.lineage ? committed : applied

/** Returns a follower's lag from the log positions that it and its leader each report. */
export const distanceBehind = (leader: LogObservation, follower: LogObservation): Measured<Position> =>
  distanceBetween(
    leader.committedEarlier ?? applyTargetOf(leader),
    isUnknown(follower.applied) ? follower.last : follower.applied,
  )

/** Returns the agreed leader if it responds, else the member that reports leading in the highest epoch. */
export function leadingMember(
  groupState: GroupState,
): (MemberState & { readonly group: GroupObservation; readonly observation: NodeObservation }) | null {
  let best: (MemberState & { readonly group: GroupObservation; readonly observation: NodeObservation }) | null = null
  for (const member of groupState.memberStates) {
    const { group, observation } = member
    if (group === null || observation === null || !isLeaderRole(group)) continue
    const candidate = { ...member, group, observation }
    if (groupState.quorum && groupState.leaderTerm?.leaderId === member.id) return candidate
    if (best === null || isUnknown(best.group.fence)) best = candidate
    else if (!isUnknown(group.fence) && (compareEpochs(group.fence, best.group.fence) ?? 0) > 0) best = candidate
  }
  return best
}

const clamp = (value: Measured<bigint>): Measured<bigint> => (isUnknown(value) || value >= 0n ? value : 0n)

const distanceOf = (entries: Measured<bigint>, bytes: Measured<bigint>): number | null =>
  !isUnknown(entries) ? Number(entries) : !isUnknown(bytes) ? Number(bytes) : null

function readingFromPeer(
  member: LagReading['member'],
  leaderId: string,
  atMs: number,
  peer: PeerObservation,
): LagReading {
  const entries = clamp(peer.lag.entries)
  const bytes = clamp(peer.lag.bytes)
  return {
    member,
    by: leaderId,
    atMs,
    stage: peer.stage,
    basis: peer.lag.basis,
    entries,
    bytes,
    seconds: peer.lag.seconds,
    silentForMs: peer.lag.silentForMs,
    flow: peer.flow,
    distance: distanceOf(entries, bytes),
  }
}

function readingFromPositions(
  member: MemberState,
  leader: MemberState & { group: GroupObservation; observation: NodeObservation },
): LagReading {
  const none = unknown(member.answering ? 'not-reported' : 'unreachable')
  const log = member.group?.log
  const useApplied = log !== undefined && !isUnknown(log.applied)
  const distance =
    log === undefined ? distanceBetween(leader.group.log.committed, none) : distanceBehind(leader.group.log, log)
  const count = (unit: Position['unit']): Measured<bigint> =>
    isUnknown(distance) ? distance : distance.unit === unit ? distance.value : unknown('not-supported')
  return {
    member,
    by: leader.id,
    atMs: Math.min(leader.observation.atMs, member.observation?.atMs ?? leader.observation.atMs),
    stage: useApplied ? 'applied' : 'written',
    basis: 'self-report-difference',
    entries: count('entries'),
    bytes: count('bytes'),
    seconds: member.group?.behindSeconds ?? unknown('not-reported'),
    silentForMs: unknown('not-reported'),
    flow: unknown('not-reported'),
    distance: distanceOf(count('entries'), count('bytes')),
  }
}

/** Returns what `sender` reports about `member`: one reading, or none. */
const readingsReportedBy = (sender: MemberState | undefined, member: MemberState): LagReading[] =>
  sender?.group?.peers
    .filter(({ id }) => id === member.id)
    .slice(0, 1)
    .map((peer) => readingFromPeer(member, sender.id, sender.observation?.atMs ?? 0, peer)) ?? []

function readingFromUpstream(sender: MemberState, member: LagReading['member'], peer: PeerObservation): LagReading {
  const end = sender.group?.log.last ?? unknown('not-reported')
  const behind = Object.entries(peer.stages ?? {}).map(([stage, position]) => {
    const distance = distanceBetween(end, position)
    return [stage, isUnknown(distance) ? distance : distance.value] as const
  })
  return {
    ...readingFromPeer(member, sender.id, sender.observation?.atMs ?? 0, peer),
    ...(behind.length > 0 && { behind: Object.fromEntries(behind) }),
    ...(peer.sync && { sync: peer.sync }),
    ...(peer.isSubscriber && { isSubscriber: true }),
  }
}

/**
 * Returns each standby's lag as its upstream reports it. The upstream may be a cascading standby. Standbys that cannot
 * be polled come last.
 */
function standbyReadings(
  { memberStates, byId, leaderTerm }: GroupState,
  primary: NonNullable<ReturnType<typeof leadingMember>>,
): LagReading[] {
  const others = memberStates.filter(({ id, observation }) => id !== primary.id && !observation?.isWatcher)
  const feeds = [primary, ...others.filter(({ id }) => leaderTerm?.agreeing.has(id))].flatMap((sender) =>
    (sender.group?.peers ?? []).map((peer) => ({ sender, peer })),
  )
  const members = others.map((member): LagReading => {
    const feed =
      feeds.find(({ sender, peer }) => peer.id === member.id && sender.id === member.group?.leaderId) ??
      feeds.find(({ peer }) => peer.id === member.id)
    if (feed === undefined) return readingFromPositions(member, primary)
    const { sender, peer } = feed
    // A primary may list its standbys without their positions.
    const ahead =
      sender.group !== null && sender.observation !== null && isLeaderRole(sender.group)
        ? { ...sender, group: sender.group, observation: sender.observation }
        : primary
    return peer.lag.basis === 'self-report-difference'
      ? { ...readingFromPositions(member, ahead), flow: peer.flow, ...(peer.sync && { sync: peer.sync }) }
      : readingFromUpstream(sender, member, peer)
  })
  const unknownPeers = feeds.filter(
    ({ peer }, at) => !byId.has(peer.id) && feeds.findIndex((each) => each.peer.id === peer.id) === at,
  )
  // A primary that replicates from another has lag too.
  const source = others.find(({ id, group }) => group !== null && primary.group.sources?.includes(id))
  const back = feeds.find(
    ({ sender, peer }) => sender === source && peer.id === primary.id && peer.lag.basis !== 'self-report-difference',
  )
  const own = back
    ? [readingFromUpstream(back.sender, primary, back.peer)]
    : source?.group && source.observation
      ? [readingFromPositions(primary, { ...source, group: source.group, observation: source.observation })]
      : []
  return [
    ...members,
    ...own,
    ...unknownPeers.map(({ sender, peer }) =>
      readingFromUpstream(sender, { id: peer.id, name: peer.name ?? peer.id, answering: true }, peer),
    ),
  ]
}

/** Returns at most one reading per member, and none while a leader is missing. */
export function lagReadings(groupState: GroupState): LagReading[] {
  const none = unknown('not-supported')
  return measuredReadings(groupState).map((reading) => {
    const { id } = reading.member
    const isAhead = groupState.byId.get(id)?.group?.ineligible?.some((why) => why.isAhead && why.memberId === id)
    const { behind: _behind, ...rest } = reading
    return isAhead ? { ...rest, entries: none, bytes: none, seconds: none, distance: null } : reading
  })
}

function measuredReadings(groupState: GroupState): LagReading[] {
  const { orderedMembership, rule, memberStates } = groupState
  if (orderedMembership !== null)
    return dataMembers(groupState).flatMap((member) => readingsReportedBy(senderOf(orderedMembership, member), member))
  if (typeof rule === 'object')
    return memberStates.flatMap((member) =>
      memberStates
        .flatMap((sender) => readingsReportedBy(sender, member))
        .sort((one, other) => (other.distance ?? -1) - (one.distance ?? -1))
        .slice(0, 1),
    )
  if (rule === 'last-view')
    return memberStates.flatMap((member) =>
      groupState.view?.agreeing.has(member.id) === true ? readingsReportedBy(member, member) : [],
    )
  const leader = leadingMember(groupState)
  if (leader === null) return []
  if (rule === 'primary') return standbyReadings(groupState, leader)
  const peers = new Map(leader.group.peers.map((peer) => [peer.id, peer]))
  return groupState.memberStates
    .filter((member) => member.id !== leader.id)
    .map((member) => {
      const peer = peers.get(member.id)
      return peer === undefined
        ? readingFromPositions(member, leader)
        : readingFromPeer(member, leader.id, leader.observation.atMs, peer)
    })
}
