/**
 * Hinted handoff: the coordinator remembers the key of each of its writes until every peer has it, and sends a
 * returning peer what it missed. Hints are in memory only and never count towards W. Anti-entropy repairs what they no
 * longer cover.
 *
 * A member numbers its writes consecutively, and a peer has acknowledged them up to `peer.upTo`. A _name_ is a key
 * prefixed with its type: register, counter or set.
 */
import type { Member, Peer } from './member'

const HINTS_MAX = 65_536
/** The maximum number of hints per message. */
const HANDOFF_HINTS_MAX = 1024

export class Hints {
  readonly #member: Member
  /** By the write's sequence number, ascending. */
  readonly #hints = new Map<number, { readonly name: string; readonly atTick: number }>()
  /** The handoff in flight to each peer. */
  readonly #sent = new WeakMap<Peer, { readonly upTo: number; readonly atTick: number }>()

  constructor(member: Member) {
    this.#member = member
  }

  add(number: number, name: string): void {
    this.#hints.set(number, { name, atTick: this.#member.ticks })
    this.#hints.delete(number - HINTS_MAX)
  }

  /** Returns how many ticks ago the write was made; null if there is no hint of it. */
  ageOf(number: number): number | null {
    const hint = this.#hints.get(number)
    return hint ? this.#member.ticks - hint.atTick : null
  }

  tick(): void {
    if (this.#hints.size === 0) return
    const peers = [...this.#member.peers.values()]
    const heldByAll = Math.min(...peers.map(({ upTo }) => upTo))
    for (const number of this.#hints.keys()) {
      if (number > heldByAll) break
      this.#hints.delete(number)
    }
    for (const peer of peers) if (this.#isDue(peer)) this.#handOff(peer)
  }

  #isDue(peer: Peer): boolean {
    const { ticks, retryTicks } = this.#member
    const sent = this.#sent.get(peer)
    const isInFlight = sent !== undefined && sent.upTo > peer.upTo && ticks - sent.atTick < retryTicks
    return !isInFlight && this.#member.isReachable(peer) && (this.ageOf(peer.upTo + 1) ?? 0) >= retryTicks
  }

  /**
   * Sends the current state of the keys written in (`after`, `upTo`], as many as fit. `next` is the first name that did
   * not fit, or empty. Request id 0 means that nothing waits for the response.
   */
  #handOff(peer: Peer): void {
    const { replica, config, ticks } = this.#member
    const after = peer.upTo
    const names: string[] = []
    for (
      let hint = this.#hints.get(after + 1);
      hint && names.length < HANDOFF_HINTS_MAX;
      hint = this.#hints.get(after + 1 + names.length)
    )
      names.push(hint.name)
    const { entries, next } = replica.page(new Set(names), config.limits.appendBytesMax)
    const upTo = after + (next === '' ? names.length : names.indexOf(next))
    this.#sent.set(peer, { upTo, atTick: ticks })
    this.#member.send([peer.id], { kind: 'store', request: 0, entries, after, upTo }, 'hint')
  }
}
