/**
 * Anti-entropy with Merkle trees, as in Dynamo. A member pulls from each peer, descending the hash tree wherever their
 * digests differ. After a pass it has everything that the peer had when the pass began.
 */
import { coversAll, EMPTY_VECTOR, type Vector } from '../../clock'
import { childrenOf, DEPTH } from './hash-tree'
import type { Member, Peer } from './member'
import type { Entry, Message } from './messages'
import { bytesOf } from './replica'

/** Election timeouts between two passes with one peer, unless this member is behind it. */
const PASS_EVERY_TIMEOUTS = 8
/** The maximum number of requests in flight per pass. */
const QUESTIONS_MAX = 8
/** A subtree with at most this many keys is sent whole. */
const FEW_KEYS = 4

type Question = Pick<Message<'digest'>, 'place' | 'from'>

class Pass {
  holds: Vector = EMPTY_VECTOR
  readonly waiting: Question[] = [{ place: '', from: '' }]
  readonly open = new Map<number, Question & { readonly atTick: number }>()
}

export class AntiEntropy {
  readonly #member: Member
  readonly #passes = new WeakMap<Peer, Pass>()
  /** Each peer's vector at the previous check. Writes that were merely in flight then have arrived by now. */
  readonly #heldBefore = new WeakMap<Peer, Vector>()

  constructor(member: Member) {
    this.#member = member
  }

  tick(): void {
    const member = this.#member
    for (const peer of member.peers.values()) {
      if (!member.isHeard(peer)) continue
      const pass = this.#passes.get(peer)
      if (pass) {
        for (const [request, question] of pass.open)
          if ((member.ticks - question.atTick) % member.retryTicks === 0) this.#ask(peer, request, question)
      } else if (this.#isDue(peer)) this.#goOn(peer, new Pass())
    }
  }

  #isDue(peer: Peer): boolean {
    const {
      ticks,
      replica,
      isServing,
      config: { timing },
    } = this.#member
    if (!isServing) return !peer.isPulled
    if (ticks % timing.electionTicks !== 0) return false
    const isBehind = !coversAll(replica.holds, this.#heldBefore.get(peer) ?? EMPTY_VECTOR)
    this.#heldBefore.set(peer, peer.said?.holds ?? EMPTY_VECTOR)
    return isBehind || ticks % (PASS_EVERY_TIMEOUTS * timing.electionTicks) === 0
  }

  compare(peer: Peer, digest: Message<'digest'>): void {
    const { replica, config } = this.#member
    const found =
      digest.place.length < DEPTH
        ? this.#differing(digest)
        : { places: [], ...replica.page(replica.tree.names(digest.place, digest.from), config.limits.appendBytesMax) }
    this.#member.send(
      [peer.id],
      { kind: 'differs', request: digest.request, holds: replica.holds, ...found },
      found.entries.length > 0 ? 'state' : 'differs',
    )
  }

  #differing({ place, sums }: Message<'digest'>): Pick<Message<'differs'>, 'entries' | 'places' | 'next'> {
    const { replica, config } = this.#member
    const entries: Entry[] = []
    const places: string[] = []
    let room = config.limits.appendBytesMax
    for (const child of childrenOf(place).filter(
      (each, i) => replica.tree.sum(each) !== sums[i] && replica.tree.keys(each) > 0,
    )) {
      const page =
        room > 0 && replica.tree.keys(child) <= FEW_KEYS ? replica.page(replica.tree.names(child), room) : null
      if (page?.next === '') {
        entries.push(...page.entries)
        for (const entry of page.entries) room -= bytesOf(entry)
      } else places.push(child)
    }
    return { entries, places, next: '' }
  }

  heard(peer: Peer, { request, entries, places, next, holds }: Message<'differs'>): void {
    const pass = this.#passes.get(peer)
    const question = pass?.open.get(request)
    if (!pass || !question) return
    const { place, from } = question
    pass.open.delete(request)
    this.#member.replica.merge(entries, this.#member.config.wallMs())
    if (place === '') pass.holds = holds
    if (place.length < DEPTH)
      pass.waiting.push(
        ...childrenOf(place)
          .filter((child) => places.includes(child))
          .map((child) => ({ place: child, from: '' })),
      )
    else if (next > from) pass.waiting.push({ place, from: next })
    this.#goOn(peer, pass)
  }

  #goOn(peer: Peer, pass: Pass): void {
    const member = this.#member
    this.#passes.set(peer, pass)
    for (const question of pass.waiting.splice(pass.open.size - QUESTIONS_MAX)) {
      const request = member.nextRequest()
      pass.open.set(request, { ...question, atTick: member.ticks })
      this.#ask(peer, request, question)
    }
    if (pass.open.size > 0) return
    this.#passes.delete(peer)
    member.replica.hold(pass.holds)
    peer.isPulled = true
  }

  #ask(peer: Peer, request: number, { place, from }: Question): void {
    const { tree } = this.#member.replica
    this.#member.send([peer.id], {
      kind: 'digest',
      request,
      place,
      from,
      sums: place.length < DEPTH ? childrenOf(place).map((child) => tree.sum(child)) : [],
    })
  }
}
