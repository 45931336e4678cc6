/**
 * One member of a Dynamo-style quorum group. It dispatches requests and messages to the coordinator, hinted handoff and
 * anti-entropy, serves as a replica, and exchanges heartbeats. See docs/internals/protocols/quorum.md.
 */
import { coversAll, numberOf, type Vector } from '../../clock'
import {
  frameRefused,
  hostStore,
  type StoreConfig,
  type StoreMachine,
  type StoreOutput,
  type StoreRequest,
} from '../../machine'
import type { GroupObservation } from '#core/observation'
import { KeyStore, warnOfClock, warnOfStranger } from '../keys'
import { AntiEntropy } from './anti-entropy'
import { Coordinator } from './coordinator'
import { describe } from './describe'
import { Hints } from './hints'
import { acceptLife, beginAgain, beginLife, isInTheWay, isKnownToAll, isWithinReach, serveIfReady } from './lives'
import { Member, type Peer, type QuorumOptions } from './member'
import { decodeMessage, type Message } from './messages'
import { refusalOf, vectorsOf } from './refusal'

export const quorumProtocol = (options: QuorumOptions) =>
  hostStore('quorum', (config, out) => new QuorumMachine(config, out, options))

export class QuorumMachine extends KeyStore implements StoreMachine {
  readonly member: Member
  readonly #isRefill: boolean
  readonly #hints: Hints
  readonly #coordinator: Coordinator
  readonly #antiEntropy: AntiEntropy

  constructor(config: StoreConfig, out: StoreOutput, options: QuorumOptions) {
    super()
    this.member = new Member(config, out, options)
    this.#isRefill = options.isRefill === true
    this.#hints = new Hints(this.member)
    this.#coordinator = new Coordinator(this.member, this.#hints)
    this.#antiEntropy = new AntiEntropy(this.member)
  }

  start(): void {
    if (this.member.life === 0) beginLife(this.member, this.#isRefill ? 1 : 0)
    this.#beat()
  }

  tick(): void {
    const { member } = this
    member.ticks++
    if (!member.isServing) serveIfReady(member)
    this.#coordinator.tick()
    this.#hints.tick()
    if (member.isServing || isKnownToAll(member)) this.#antiEntropy.tick()
    if (member.ticks % member.retryTicks !== 0) return
    if (member.isServing && member.replica.keys.gone.size > 0) member.replica.forget(this.#stable())
    this.#beat()
  }

  request(request: StoreRequest): void {
    this.#coordinator.request(request)
  }

  receive(from: string, bytes: Uint8Array): string | null {
    const { member } = this
    const decoded = decodeMessage(bytes)
    if (decoded === null || !member.peers.has(from)) return null
    const { life, message } = decoded
    const vectors = vectorsOf(message, from, member.id)
    const refusal = isWithinReach(life, numberOf(member.replica.lives, from))
      ? refusalOf(member, message, vectors)
      : 'epoch-out-of-reach'
    if (refusal !== null) {
      member.out.tell(frameRefused(from, refusal))
      if (refusal === 'unknown-member') warnOfStranger(member.out, from)
      return message.kind
    }
    if (!acceptLife(member, from, life)) return 'late'
    if (message.kind === 'have' && isInTheWay(member, message.yourLife)) beginAgain(member, message.yourLife)
    else if (
      member.replica.stage !== 'filling' &&
      vectors.some((vector) => numberOf(vector, member.id) > member.number)
    )
      beginAgain(member)
    else this.#handle(member.peers.get(from) as Peer, message)
    return message.kind
  }

  #handle(peer: Peer, message: Message): void {
    const { member } = this
    const { replica, config } = member
    const { request } = message
    peer.heardAtTick = member.ticks
    if (message.kind === 'have') return this.#heard(peer, message)
    if (message.kind === 'digest') return this.#antiEntropy.compare(peer, message)
    if (message.kind === 'differs') return this.#antiEntropy.heard(peer, message)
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
        return this.#coordinator.heard(peer.id, message)
      case 'store':
        if (message.after <= numberOf(replica.holds, peer.id)) replica.hold(new Map([[peer.id, message.upTo]]))
        return member.send([peer.id], { kind: 'stored', request, upTo: numberOf(replica.holds, peer.id) })
      case 'stored':
        peer.upTo = Math.max(peer.upTo, message.upTo)
        return this.#coordinator.heard(peer.id, message)
    }
  }

  #beat(): void {
    const { member } = this
    const { holds, floor, clock, lives } = member.replica
    // A rebuilding member acknowledges nothing above its floor, so no peer purges tombstones meanwhile.
    const said = {
      kind: 'have',
      request: 0,
      holds: member.isServing ? holds : floor,
      floor,
      stamp: clock.last,
      wallMs: member.config.wallMs(),
    } as const
    for (const id of member.peers.keys()) member.send([id], { ...said, yourLife: numberOf(lives, id) })
  }

  #heard(peer: Peer, have: Message<'have'>): void {
    const { id, life, replica } = this.member
    warnOfClock(this.member, peer.id, have.wallMs)
    if (have.yourLife !== life) return
    if (this.member.isServing && !coversAll(replica.holds, have.floor)) return beginAgain(this.member)
    // A write that the peer made before it had a deletion may lose to that deletion. The two must be merged before the
    // tombstone is purged.
    for (const { holds } of [peer.said ?? have, have])
      if (numberOf(holds, peer.id) <= numberOf(replica.holds, peer.id)) peer.settled = holds
    peer.said = have
    peer.upTo = Math.max(peer.upTo, numberOf(have.holds, id))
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
