/**
 * Tells a member that announces an unusable address, as in Docker or behind NAT, from one that has failed. Only a
 * member that has never responded can be out of reach, and only while other members see it.
 */
import type { Route } from '#contract/engines'
import { isLoopbackHost } from '#contract/loopback'
import { joined, localize, t, textOf } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { mappedEndpoint, MAPPING_HINT } from '../connection/address-map'
import type { ConnectionError } from '../connection/errors'
import { splitEndpoint } from '../connection/transport'
import type { MemberResponse } from '../engine'
import { BOOTSTRAP_ENDPOINT, canonicalHost, findMemberByAddress, type Membership, type PollTarget } from './membership'

/** Peers may take this long to notice that a member has died. */
export const PEERS_NOTICE_MS = 60_000

/** A member that responded to its last poll. */
export interface Peer {
  readonly observation: NodeObservation
  readonly sees: MemberResponse['sees']
}

type Verdict = Partial<Pick<NodeObservation, 'reachability' | 'reason' | 'localized' | 'isOutOfReach'>>

function isSeenBy(peers: readonly Peer[], id: string): boolean {
  if (peers.some(({ observation }) => observation.peerStatus?.[id] === 'down')) return false
  // Followers may merely hold a connection to each other, but their leader hears from all.
  const leader = peers.find(({ observation: { groups } }) => groups.length === 1 && groups[0]?.role === 'leader')
  return peers.some(
    ({ sees, observation: { peerStatus, links, groups } }) =>
      peerStatus?.[id] === 'up' ||
      (leader?.sees ?? sees)?.includes(id) ||
      links.some(({ peerId, connected }) => peerId === id && connected === true) ||
      groups[0]?.leaderId === id ||
      (groups[0]?.rule === 'primary' && groups[0].peers.some((peer) => peer.id === id)),
  )
}

/** Returns the published ports that list the members without saying which of them responds. */
const anonymousPortsOf = ({ given, answeredAt }: Membership): string[] =>
  given.filter((each) => answeredAt[each] === BOOTSTRAP_ENDPOINT && isLoopbackHost(canonicalHost(each)))

export class Reach {
  readonly #route: Route
  readonly #reached: Set<string>
  /** By member that has never responded: when its first poll failed. */
  readonly #failedAtMs: Map<string, number>
  readonly #seenByPeers = new Set<string>()
  /** By given endpoint whose member does not identify itself. */
  readonly #likelyIds = new Map<string, string>()

  constructor(route: Route, { members, unreached = [] }: Membership) {
    this.#route = route
    this.#reached = new Set(members.map(({ id }) => id).filter((id) => !unreached.includes(id)))
    this.#failedAtMs = new Map(unreached.map((id) => [id, -Infinity]))
  }

  get unreached(): readonly string[] {
    return [...this.#failedAtMs.keys()]
  }

  onResponse(endpoint: string, { memberId, likelyMemberId }: MemberResponse): void {
    if (likelyMemberId !== undefined) this.#likelyIds.set(endpoint, likelyMemberId)
    if (memberId === null) return
    this.#reached.add(memberId)
    this.#failedAtMs.delete(memberId)
  }

  /** Returns true if the member has never responded, and its address came from the cluster rather than the user. */
  onFailure({ memberId, endpoint }: PollTarget, { given }: Membership, atMs: number): boolean {
    if (memberId === null || endpoint === '' || this.#reached.has(memberId) || given.includes(endpoint)) return false
    if (!this.#failedAtMs.has(memberId)) this.#failedAtMs.set(memberId, atMs)
    return true
  }

  /** Returns the published port that leads to this member, judging by its role. */
  publishedPortOf(memberId: string, membership: Membership): string | undefined {
    const [only, other] = anonymousPortsOf(membership).filter((each) => this.#likelyIds.get(each) === memberId)
    return other === undefined ? only : undefined
  }

  /** Returns what to change in the failed observation of a member that has never responded. */
  judge(
    { nodeId, source, atMs }: NodeObservation,
    error: ConnectionError,
    membership: Membership,
    peers: readonly Peer[],
  ): Verdict {
    if (error.code !== 'unreachable' || error.reachability === 'tunnel-down' || error.intent) return {}
    const mapped = mappedEndpoint(this.#route, source.endpoint)
    const failure = joined(textOf(error, 'message'), mapped && t`That address is mapped to ${mapped}.`)
    if (peers.length === 0) {
      const [port] = anonymousPortsOf(membership)
      if (port === undefined || this.#reached.size > 0 || error.reachability === 'refused') return {}
      const reason = joined(
        t`${port} responded, but announces addresses that are not reachable from here.`,
        MAPPING_HINT,
      )
      return { reachability: 'unknown', ...localize({ reason }) }
    }
    if (!isSeenBy(peers, nodeId)) {
      const isMissed =
        this.#seenByPeers.has(nodeId) || peers.some(({ observation }) => observation.peerStatus?.[nodeId] === 'down')
      // The console's own error says nothing about the cause.
      return isMissed && error.reachability === 'unknown'
        ? {
            reachability: 'timeout',
            ...localize({ reason: joined(t`The other members no longer see this member.`, failure) }),
          }
        : {}
    }
    const hasLasted = atMs - (this.#failedAtMs.get(nodeId) ?? atMs) >= PEERS_NOTICE_MS
    if (!hasLasted && mapped === undefined && !this.#isBehindNat(error, membership, peers)) return {}
    this.#seenByPeers.add(nodeId)
    return { reachability: 'unknown', isOutOfReach: true, ...localize({ reason: failure }) }
  }

  retainOnly(ids: ReadonlySet<string>): void {
    for (const known of [this.#reached, this.#failedAtMs, this.#seenByPeers])
      for (const id of known.keys()) if (!ids.has(id)) known.delete(id)
  }

  /**
   * Where other announced addresses work, the member may have died a moment ago. A refused connection suggests that so
   * strongly that it takes proof of port forwarding.
   */
  #isBehindNat(
    { step, reachability }: ConnectionError,
    { members, given, answeredAt }: Membership,
    peers: readonly Peer[],
  ): boolean {
    if (step === 'dns') return true
    const endpoints = peers.map(({ observation }) => observation.source.endpoint)
    if (endpoints.some((each) => findMemberByAddress(members, each) && !mappedEndpoint(this.#route, each))) return false
    if (reachability !== 'refused') return true
    const isForwarded = (endpoint: string): boolean => {
      const announced = members.find(({ id }) => id === answeredAt[endpoint])?.addresses ?? []
      return (
        announced.length > 0 && announced.every((each) => splitEndpoint(each).port !== splitEndpoint(endpoint).port)
      )
    }
    return given.every(isForwarded)
  }
}
