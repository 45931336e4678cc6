/**
 * One member of a Dynamo-style quorum group. It dispatches requests and messages to the coordinator, hinted handoff and
 * anti-entropy, serves as a replica, and exchanges heartbeats. See docs/internals/protocols/quorum.md.
 *
 * `have` is the heartbeat. The request/response pairs are `read`/`has`, `store`/`stored`, and `digest`/`differs` for
 * anti-entropy. `holds` is the version vector of the writes that a member has. The _floor_ is a version vector that
 * stands in for all purged tombstones. An _incarnation_ identifies one disk of a member. A member that finds that it
 * has lost data starts a new one, and rebuilds from its peers in the stage `filling`.
 */
import { coversAll, numberOf, type Vector } from '../../clock'
import {
  frameRefused,
  hostLeaderless,
  type LeaderlessConfig,
  type LeaderlessMachine,
  type LeaderlessOutput,
  type LeaderlessRequest,
} from '../../machine'
import type { GroupObservation } from '#core/observation'
import { KeyStore, checkClockSkew, warnUnknownMember } from '../keys'
import { AntiEntropy } from './anti-entropy'
import { Coordinator } from './coordinator'
import { describe } from './describe'
import { Hints } from './hints'
import {
  acceptIncarnation,
  startRebuild,
  startIncarnation,
  isSupersededBy,
  isKnownToAll,
  isPlausibleIncarnation,
  serveIfReady,
} from './incarnations'
import { Member, type Peer, type QuorumOptions } from './member'
import { decodeMessage, type Message } from './messages'
import { validateMessage, vectorsOf } from './validate'

export const quorumProtocol = (options: QuorumOptions) =>
  hostLeaderless('quorum', (config, out) => new QuorumMachine(config, out, options))

export class QuorumMachine extends KeyStore implements LeaderlessMachine {
  readonly member: Member
  readonly #isRebuild: boolean
  readonly #hints: Hints
  readonly #coordinator: Coordinator
  readonly #antiEntropy: AntiEntropy

  constructor(config: LeaderlessConfig, out: LeaderlessOutput, options: QuorumOptions) {
    super()
    this.member = new Member(config, out, options)
    this.#isRebuild = options.isRefill === true
    this.#hints = new Hints(this.member)
    this.#coordinator = new Coordinator(this.member, this.#hints)
    this.#antiEntropy = new AntiEntropy(this.member)
  }

  start(): void {
    // An empty disk has no incarnation. Generation 0 is a first start, and later ones are rebuilds.
    if (this.member.incarnation === 0) startIncarnation(this.member, this.#isRebuild ? 1 : 0)
    this.#sendHeartbeats()
  }

  tick(): void {
    const { member } = this
    member.ticks++
    if (!member.isServing) serveIfReady(member)
    this.#coordinator.tick()
    this.#hints.tick()
    if (member.isServing || isKnownToAll(member)) this.#antiEntropy.tick()
    if (member.ticks % member.retryTicks !== 0) return
    if (member.isServing && member.replica.keys.tombstones.size > 0) member.replica.purgeTombstones(this.#stable())
    this.#sendHeartbeats()
  }

  request(request: LeaderlessRequest): void {
    this.#coordinator.request(request)
  }

  /**
   * Returns a label for metrics: the message kind, or `late` if it is from a superseded incarnation. Null if it is
   * malformed or from a non-member.
   */
  receive(from: string, bytes: Uint8Array): string | null {
    const { member } = this
    const decoded = decodeMessage(bytes)
    if (decoded === null || !member.peers.has(from)) return null
    const { life: incarnation, message } = decoded
    const vectors = vectorsOf(message, from, member.id)
    const refusal = isPlausibleIncarnation(incarnation, numberOf(member.replica.incarnations, from))
      ? validateMessage(member, message, vectors)
      : 'epoch-out-of-reach'
    if (refusal !== null) {
      member.out.emit(frameRefused(from, refusal))
      if (refusal === 'unknown-member') warnUnknownMember(member.out, from)
      return message.kind
    }
    if (!acceptIncarnation(member, from, incarnation)) return 'late'
    // Data was lost here if the peer knows a later incarnation of this member, or more of its writes than it does.
    if (message.kind === 'have' && isSupersededBy(member, message.yourIncarnation))
      startRebuild(member, message.yourIncarnation)
    else if (
      member.replica.stage !== 'filling' &&
      vectors.some((vector) => numberOf(vector, member.id) > member.number)
    )
      startRebuild(member)
    else this.#handle(member.peers.get(from) as Peer, message)
    return message.kind
  }

  #handle(peer: Peer, message: Message): void {
    const { member } = this
    const { replica, config } = member
    const { request } = message
    peer.lastContactTick = member.ticks
    if (message.kind === 'have') return this.#handleHeartbeat(peer, message)
    if (message.kind === 'digest') return this.#antiEntropy.handleDigest(peer, message)
    if (message.kind === 'differs') return this.#antiEntropy.handleDifferences(peer, message)
    // A new or rebuilding member counts towards no quorum.
    if (!member.isServing) return
    if ('entries' in message) replica.merge(message.entries, config.wallMs())
    switch (message.kind) {
      case 'read':
        return member.send([peer.id], {
          kind: 'has',
          request,
          holds: replica.holds,
          ...replica.read(message, config.limits.appendBytesMax),
        })
      case 'has':
        return this.#coordinator.handleResponse(peer.id, message)
      case 'store':
        // The message covers the peer's writes in (`after`, `upTo`]. They count as held only if that leaves no gap.
        if (message.after <= numberOf(replica.holds, peer.id)) replica.markHeld(new Map([[peer.id, message.upTo]]))
        return member.send([peer.id], { kind: 'stored', request, upTo: numberOf(replica.holds, peer.id) })
      case 'stored':
        peer.upTo = Math.max(peer.upTo, message.upTo)
        return this.#coordinator.handleResponse(peer.id, message)
    }
  }

  #sendHeartbeats(): void {
    const { member } = this
    const { holds, floor, clock, incarnations } = member.replica
    // A rebuilding member acknowledges nothing above its floor, so no peer purges tombstones meanwhile.
    const heartbeat = {
      kind: 'have',
      request: 0,
      holds: member.isServing ? holds : floor,
      floor,
      stamp: clock.last,
      wallMs: member.config.wallMs(),
    } as const
    for (const id of member.peers.keys())
      member.send([id], { ...heartbeat, yourIncarnation: numberOf(incarnations, id) })
  }

  #handleHeartbeat(peer: Peer, heartbeat: Message<'have'>): void {
    const { id, incarnation, replica } = this.member
    checkClockSkew(this.member, peer.id, heartbeat.wallMs)
    if (heartbeat.yourIncarnation !== incarnation) return
    // Every member once had the writes below a floor, so lacking any means data loss.
    if (this.member.isServing && !coversAll(replica.holds, heartbeat.floor)) return startRebuild(this.member)
    // A write that the peer made before it had a deletion may lose to that deletion. The two must be merged before the
    // tombstone is purged.
    for (const { holds } of [peer.lastHeartbeat ?? heartbeat, heartbeat])
      if (numberOf(holds, peer.id) <= numberOf(replica.holds, peer.id)) peer.settled = holds
    peer.lastHeartbeat = heartbeat
    peer.upTo = Math.max(peer.upTo, numberOf(heartbeat.holds, id))
  }

  /** Returns the writes that every member holds. */
  #stable(): Vector {
    const { replica, peers } = this.member
    const least = [...replica.holds].map(
      ([id, own]) => [id, Math.min(own, ...[...peers.values()].map(({ settled }) => numberOf(settled, id)))] as const,
    )
    return new Map(least.filter(([, number]) => number > 0))
  }

  describe(): GroupObservation {
    return describe(this.member, this.#hints)
  }
}
