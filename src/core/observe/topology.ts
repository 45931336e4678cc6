import type { LinkObservation, Measured } from '../observation'
import { isUnknown, unknown } from '../observation'
import { accusationsOf } from './accusations'
import { isWitnessOnly } from './groups'
import { drawnLevelOf, NOWHERE, sshHostOf } from './location'
import { leadingMember } from './lag-readings'
import {
  compareEpochs,
  isLeaderRole,
  senderOf,
  type OrderedMembership,
  type GroupState,
  type MemberState,
} from './group-state'
import { isFault, reasonsByMember } from './promotion'
import type { ClusterDerivation, TopologyLink, TopologyNode } from './types'

function nodeOf(member: MemberState): TopologyNode {
  const why = unknown(member.observation === null ? 'not-measured' : 'unreachable')
  const { id, name, endpoint, voter, half, expected, stale, group, location } = member
  const node: TopologyNode = {
    id,
    name,
    endpoint,
    voter,
    expected,
    stale,
    heardAtMs: member.observation?.atMs ?? null,
    role:
      group?.role ??
      (member.answering && member.observation !== null && isWitnessOnly(member.observation) ? 'witness' : why),
    reachability: member.observation?.reachability ?? ('unknown' as const),
    fence: group?.fence ?? why,
  }
  return {
    ...node,
    ...(location === NOWHERE ? {} : { location }),
    ...(member.observation?.plannedStop && { plannedStop: member.observation.plannedStop }),
    ...(member.observation?.joining && !stale && { joining: member.observation.joining }),
    ...(half === undefined ? {} : { half }),
    ...(group?.refill === undefined ? {} : { isRefilling: true as const }),
  }
}

function chainPositionOf(
  orderedMembership: OrderedMembership,
  member: MemberState,
): Pick<TopologyNode, 'place' | 'fedBy'> {
  const { route, members, outside } = orderedMembership
  const sender = senderOf(orderedMembership, member)
  if (sender === undefined) return { place: members.length === 1 ? 'alone' : route === 'line' ? 'head' : 'primary' }
  if (member.voter)
    return { place: route === 'star' ? 'backup' : member === members.at(-1) ? 'tail' : 'middle', fedBy: sender.id }
  if (!outside.includes(member)) return {}
  return member.answering && sender.group?.peers.some(({ id }) => id === member.id) === true
    ? { place: 'joining', fedBy: sender.id }
    : { place: 'left-out' }
}

export function nodesOf(groupState: GroupState): TopologyNode[] {
  const { memberStates, orderedMembership, configurationGroup, unobserved } = groupState
  const proven = new Set(accusationsOf(groupState).flatMap(({ about, isProven }) => (isProven ? [about] : [])))
  const leaderEpochOf = ({ group }: MemberState) =>
    group !== null && isLeaderRole(group) && !isUnknown(group.fence) ? group.fence : null
  const leaderEpochs = memberStates.flatMap((member) => leaderEpochOf(member) ?? [])
  const reasons = reasonsByMember(groupState)
  return memberStates.map((member) => {
    const own = leaderEpochOf(member)
    const base =
      orderedMembership === null
        ? nodeOf(member)
        : {
            ...nodeOf(member),
            ...chainPositionOf(orderedMembership, member),
            voter: member.voter || configurationGroup?.byId.get(member.id)?.voter === true,
          }
    const fault = reasons.get(member.id)
    const judged = fault && member.answering && !base.joining && isFault(fault) ? { ...base, fault } : base
    const { isWatcher, unreachedPeers, isOutOfReach, unreachedHost } = member.observation ?? {}
    const node: TopologyNode = {
      ...judged,
      ...(proven.has(member.id) && { isProvenByzantine: true }),
      ...(isWatcher && { isWatcher }),
      ...(unreachedPeers && { unreachedPeers }),
    }
    if (unobserved.has(member.id)) return { ...node, isUnobserved: true, ...(isOutOfReach && { isOutOfReach }) }
    const host = node.location?.host
    if (host && unreachedHost && !node.stale && sshHostOf(unreachedHost) === sshHostOf(host))
      return { ...node, unreachableHost: host }
    return own !== null && leaderEpochs.some((other) => compareEpochs(own, other) === -1)
      ? { ...node, isDeposed: true }
      : node
  })
}

/** What the sender and the receiver report about one direction of a link. */
interface LinkEnds {
  sent?: LinkObservation
  received?: LinkObservation
}

const exceeds = (value: Measured<number> | undefined, limit: number): boolean =>
  typeof value === 'number' && value > limit

/**
 * Builds one direction of a link from the measurements at both ends. The sender reports whether it is connected, and
 * the receiver whether anything arrives, so a one-way fault shows in that direction only.
 */
function linkBetween(
  groupState: GroupState,
  from: MemberState,
  to: MemberState,
  { sent, received }: LinkEnds = {},
): TopologyLink {
  const isTimedOut = from.answering && exceeds(received?.silentForMs, groupState.thresholds.staleAfterMs)
  const disconnected = sent?.connected === false
  const up = sent?.connected === true || (sent === undefined && received?.connected === true && from.answering)
  return {
    from: from.id,
    to: to.id,
    state: disconnected || isTimedOut ? 'down' : up ? 'up' : 'unknown',
    ...(sent?.recentOutages !== undefined && { instability: { recentOutages: sent.recentOutages } }),
    ...(received?.lossShare !== undefined && { instability: { lossShare: received.lossShare } }),
    rttMs: sent?.rttMs ?? unknown('unreachable'),
    bytesPerSecond: sent?.bytesPerSecond ?? unknown('unreachable'),
    messagesPerSecond: sent?.messagesPerSecond ?? {},
    ...(sent?.keyExchange !== undefined && { keyExchange: sent.keyExchange }),
  }
}

/** Returns the links in member order. The cost depends on the number of links, not of member pairs. */
function measuredLinks(groupState: GroupState): TopologyLink[] {
  const { memberStates } = groupState
  const order = new Map(memberStates.map(({ id }, i) => [id, i]))
  /** Keyed by the indexes of sender and receiver, combined into one number. */
  const ends = new Map<number, LinkEnds>()
  const endsOf = (from: number, to: number): LinkEnds => {
    const known = ends.get(from * memberStates.length + to) ?? {}
    ends.set(from * memberStates.length + to, known)
    return known
  }
  memberStates.forEach(({ answering, observation }, at) => {
    for (const link of answering ? (observation?.links ?? []) : []) {
      const peer = order.get(link.peerId)
      if (peer === undefined || peer === at) continue
      endsOf(at, peer).sent = link
      endsOf(peer, at).received = link
    }
  })
  return Array.from(Float64Array.from(ends.keys()).sort(), (place) =>
    linkBetween(
      groupState,
      memberStates[Math.floor(place / memberStates.length)] as MemberState,
      memberStates[place % memberStates.length] as MemberState,
      ends.get(place),
    ),
  )
}

export const assumedLink = (from: string, to: string): TopologyLink => ({
  from,
  to,
  state: 'unknown',
  rttMs: unknown('not-supported'),
  bytesPerSecond: unknown('not-supported'),
  messagesPerSecond: {},
})

/**
 * Engines that measure no links still replicate from the leader to each other member. The state of those links is
 * unknown.
 */
function assumedLinks(groupState: GroupState): TopologyLink[] {
  const leader = leadingMember(groupState)
  if (leader === null) return []
  return groupState.memberStates
    .filter((member) => member.id !== leader.id)
    .map((member) => assumedLink(leader.id, member.id))
}

export function topologyOf(groupState: GroupState): ClusterDerivation['topology'] {
  const measured = measuredLinks(groupState)
  const level = drawnLevelOf(groupState.memberStates)
  const nodes = nodesOf(groupState).map((node) => {
    const domain = level && node.location?.[level]
    return domain === undefined ? node : { ...node, domain }
  })
  return { nodes, links: measured.length > 0 ? measured : assumedLinks(groupState) }
}

export const numberOrNull = (value: Measured<number>): number | null => (isUnknown(value) ? null : value)
