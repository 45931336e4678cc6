/**
 * Anti-entropy with Merkle trees, as in Dynamo. A member pulls from each peer, descending the hash tree wherever their
 * digests differ. After a pass it has everything that the peer had when the pass began.
 *
 * A tree node is addressed by a hash `prefix`, which is empty for the root. A `digest` request carries the hashes
 * (`sums`) of its children. The `differs` response has the keys of small differing subtrees, and the prefixes of larger
 * ones. A leaf is read in pages: `from` is the first key, and `next` the following page's, or empty at the end. `holds`
 * is the version vector of the writes that a member has.
 */
import { coversAll, EMPTY_VECTOR, type Vector } from '../../clock'
import { childrenOf, DEPTH } from './hash-tree'
import type { Member, Peer } from './member'
import type { Entry, Message } from './messages'
import { bytesOf } from './replica'

/** Election timeouts between two passes with one peer, unless this member is behind it. */
const PASS_EVERY_TIMEOUTS = 8
/** The maximum number of requests in flight per pass. */
const IN_FLIGHT_MAX = 8
/** A subtree with at most this many keys is sent whole. */
const FEW_KEYS = 4

type DigestRequest = Pick<Message<'digest'>, 'prefix' | 'from'>

class Pass {
  /** The peer's vector when it responded for the root. */
  holds: Vector = EMPTY_VECTOR
  readonly waiting: DigestRequest[] = [{ prefix: '', from: '' }]
  readonly inFlight = new Map<number, DigestRequest & { readonly atTick: number }>()
}

export class AntiEntropy {
  readonly #member: Member
  readonly #passes = new WeakMap<Peer, Pass>()
  /** Each peer's vector at the previous check. Writes that were merely in flight then have arrived by now. */
  readonly #previousVectors = new WeakMap<Peer, Vector>()

  constructor(member: Member) {
    this.#member = member
  }

  tick(): void {
    const member = this.#member
    for (const peer of member.peers.values()) {
      if (!member.isReachable(peer)) continue
      const pass = this.#passes.get(peer)
      if (pass) {
        for (const [request, subtree] of pass.inFlight)
          if ((member.ticks - subtree.atTick) % member.retryTicks === 0) this.#sendDigest(peer, request, subtree)
      } else if (this.#isDue(peer)) this.#advance(peer, new Pass())
    }
  }

  /**
   * True if a pass should start; also samples the peer's vector. A member that is not serving yet pulls once per peer.
   */
  #isDue(peer: Peer): boolean {
    const {
      ticks,
      replica,
      isServing,
      config: { timing },
    } = this.#member
    if (!isServing) return !peer.isPulled
    if (ticks % timing.electionTicks !== 0) return false
    const isBehind = !coversAll(replica.holds, this.#previousVectors.get(peer) ?? EMPTY_VECTOR)
    this.#previousVectors.set(peer, peer.lastHeartbeat?.holds ?? EMPTY_VECTOR)
    return isBehind || ticks % (PASS_EVERY_TIMEOUTS * timing.electionTicks) === 0
  }

  handleDigest(peer: Peer, digest: Message<'digest'>): void {
    const { replica, config } = this.#member
    const differences =
      digest.prefix.length < DEPTH
        ? this.#compareChildren(digest)
        : {
            prefixes: [],
            ...replica.page(replica.tree.names(digest.prefix, digest.from), config.limits.appendBytesMax),
          }
    this.#member.send(
      [peer.id],
      { kind: 'differs', request: digest.request, holds: replica.holds, ...differences },
      // The label for metrics.
      differences.entries.length > 0 ? 'state' : 'differs',
    )
  }

  #compareChildren({ prefix, sums }: Message<'digest'>): Pick<Message<'differs'>, 'entries' | 'prefixes' | 'next'> {
    const { replica, config } = this.#member
    const entries: Entry[] = []
    const prefixes: string[] = []
    let bytesLeft = config.limits.appendBytesMax
    for (const child of childrenOf(prefix).filter(
      (each, i) => replica.tree.sum(each) !== sums[i] && replica.tree.keys(each) > 0,
    )) {
      const page =
        bytesLeft > 0 && replica.tree.keys(child) <= FEW_KEYS
          ? replica.page(replica.tree.names(child), bytesLeft)
          : null
      if (page?.next === '') {
        entries.push(...page.entries)
        for (const entry of page.entries) bytesLeft -= bytesOf(entry)
      } else prefixes.push(child)
    }
    return { entries, prefixes, next: '' }
  }

  handleDifferences(peer: Peer, { request, entries, prefixes, next, holds }: Message<'differs'>): void {
    const pass = this.#passes.get(peer)
    const subtree = pass?.inFlight.get(request)
    if (!pass || !subtree) return
    const { prefix, from } = subtree
    pass.inFlight.delete(request)
    this.#member.replica.merge(entries, this.#member.config.wallMs())
    if (prefix === '') pass.holds = holds
    if (prefix.length < DEPTH)
      pass.waiting.push(
        ...childrenOf(prefix)
          .filter((child) => prefixes.includes(child))
          .map((child) => ({ prefix: child, from: '' })),
      )
    else if (next > from) pass.waiting.push({ prefix, from: next })
    this.#advance(peer, pass)
  }

  /** Sends waiting requests up to the in-flight limit, and completes the pass when none remain. */
  #advance(peer: Peer, pass: Pass): void {
    const member = this.#member
    this.#passes.set(peer, pass)
    for (const subtree of pass.waiting.splice(pass.inFlight.size - IN_FLIGHT_MAX)) {
      const request = member.nextRequest()
      pass.inFlight.set(request, { ...subtree, atTick: member.ticks })
      this.#sendDigest(peer, request, subtree)
    }
    if (pass.inFlight.size > 0) return
    this.#passes.delete(peer)
    member.replica.markHeld(pass.holds)
    peer.isPulled = true
  }

  #sendDigest(peer: Peer, request: number, { prefix, from }: DigestRequest): void {
    const { tree } = this.#member.replica
    this.#member.send([peer.id], {
      kind: 'digest',
      request,
      prefix,
      from,
      sums: prefix.length < DEPTH ? childrenOf(prefix).map((child) => tree.sum(child)) : [],
    })
  }
}
