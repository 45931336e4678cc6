import type { LinkObservation, Measured } from '../observation'
import { isUnknown, unknown } from '../observation'
import { onlyVotes } from './groups'
import { leadingVoice } from './lag-readings'
import { compareFences, leads, senderOf, type Lineup, type Survey, type Voice } from './survey'
import type { ClusterDerivation, TopologyLink, TopologyNode } from './types'

function nodeOf(voice: Voice): TopologyNode {
  const why = unknown(voice.observation === null ? 'not-measured' : 'unreachable')
  const { id, name, endpoint, voter, half, expected, stale, group, domain } = voice
  const node: TopologyNode = {
    id,
    name,
    endpoint,
    voter,
    expected,
    stale,
    heardAtMs: voice.observation?.atMs ?? null,
    role:
      group?.role ?? (voice.answering && voice.observation !== null && onlyVotes(voice.observation) ? 'witness' : why),
    reachability: voice.observation?.reachability ?? ('unknown' as const),
    fence: group?.fence ?? why,
  }
  return {
    ...node,
    ...(domain === undefined ? {} : { domain }),
    ...(half === undefined ? {} : { half }),
    ...(group?.refill === undefined ? {} : { isRefilling: true as const }),
  }
}

function placeOf(lineup: Lineup, voice: Voice): Pick<TopologyNode, 'place' | 'fedBy'> {
  const { route, members, outside } = lineup
  const sender = senderOf(lineup, voice)
  if (sender === undefined) return { place: members.length === 1 ? 'alone' : route === 'line' ? 'head' : 'primary' }
  if (voice.voter)
    return { place: route === 'star' ? 'backup' : voice === members.at(-1) ? 'tail' : 'middle', fedBy: sender.id }
  if (!outside.includes(voice)) return {}
  return voice.answering && sender.group?.peers.some(({ id }) => id === voice.id) === true
    ? { place: 'joining', fedBy: sender.id }
    : { place: 'left-out' }
}

export function nodesOf({ voices, lineup, deciders, unobserved }: Survey): TopologyNode[] {
  const reignOf = ({ group }: Voice) => (group !== null && leads(group) && !isUnknown(group.fence) ? group.fence : null)
  const reigns = voices.flatMap((voice) => reignOf(voice) ?? [])
  return voices.map((voice) => {
    const own = reignOf(voice)
    const node =
      lineup === null
        ? nodeOf(voice)
        : {
            ...nodeOf(voice),
            ...placeOf(lineup, voice),
            voter: voice.voter || deciders?.byId.get(voice.id)?.voter === true,
          }
    if (unobserved.has(voice.id)) return { ...node, isUnobserved: true }
    return own !== null && reigns.some((other) => compareFences(own, other) === -1)
      ? { ...node, isDeposed: true }
      : node
  })
}

/** What the sender and the receiver say of one direction of a link. */
interface Ends {
  sent?: LinkObservation
  received?: LinkObservation
}

const exceeds = (value: Measured<number> | undefined, limit: number): boolean =>
  typeof value === 'number' && value > limit

/**
 * The direction from one member to another, as either end measured it. The sender tells whether it is connected;
 * whether anything arrives is the receiver's word, so a fault of one direction shows on that direction only.
 */
function linkBetween(survey: Survey, from: Voice, to: Voice, { sent, received }: Ends = {}): TopologyLink {
  const silent = from.answering && exceeds(received?.silentForMs, survey.thresholds.staleAfterMs)
  const disconnected = sent?.connected === false
  const up = sent?.connected === true || (sent === undefined && received?.connected === true && from.answering)
  return {
    from: from.id,
    to: to.id,
    state: disconnected || silent ? 'down' : up ? 'up' : 'unknown',
    rttMs: sent?.rttMs ?? unknown('unreachable'),
    bytesPerSecond: sent?.bytesPerSecond ?? unknown('unreachable'),
    messagesPerSecond: sent?.messagesPerSecond ?? {},
  }
}

/** In the order of the members. Takes time by the number of links, not by that of pairs of members. */
function measuredLinks(survey: Survey): TopologyLink[] {
  const { voices } = survey
  const order = new Map(voices.map(({ id }, i) => [id, i]))
  /** By the places of sender and receiver, as one number. */
  const ends = new Map<number, Ends>()
  const endsOf = (from: number, to: number): Ends => {
    const known = ends.get(from * voices.length + to) ?? {}
    ends.set(from * voices.length + to, known)
    return known
  }
  voices.forEach(({ answering, observation }, at) => {
    for (const link of answering ? (observation?.links ?? []) : []) {
      const peer = order.get(link.peerId)
      if (peer === undefined || peer === at) continue
      endsOf(at, peer).sent = link
      endsOf(peer, at).received = link
    }
  })
  return Array.from(Float64Array.from(ends.keys()).sort(), (place) =>
    linkBetween(
      survey,
      voices[Math.floor(place / voices.length)] as Voice,
      voices[place % voices.length] as Voice,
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
 * Engines that measure no links still have a flow from the leader to each of the others; what it is like is unknown.
 */
function assumedLinks(survey: Survey): TopologyLink[] {
  const leader = leadingVoice(survey)
  if (leader === null) return []
  return survey.voices.filter((voice) => voice.id !== leader.id).map((voice) => assumedLink(leader.id, voice.id))
}

export function topologyOf(survey: Survey): ClusterDerivation['topology'] {
  const measured = measuredLinks(survey)
  return { nodes: nodesOf(survey), links: measured.length > 0 ? measured : assumedLinks(survey) }
}

/** A figure, if it is known. */
export const figure = (value: Measured<number>): number | null => (isUnknown(value) ? null : value)
