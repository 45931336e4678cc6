/**
 * Bookkeeping for forwarding.ts: a follower's pending requests to the leader, and the leader's duplicate filter. Each
 * request is sent once, and its outcome is unknown if it times out.
 *
 * A _token_ is the number that identifies a pending local request. An _incarnation_ is a random number that identifies
 * one start of a member's process.
 */
export interface ForwardedProposal {
  readonly token: number
  readonly sinceTick: number
}

/** Sequence numbers remembered per sender and incarnation: far more than can be in flight. */
export const REMEMBERED_MAX = 65_536

/**
 * The sequence numbers of forwarded commands already admitted or refused. Numbers older than those remembered count as
 * duplicates.
 */
export class DuplicateFilter {
  readonly #numbers = new Set<number>()
  #floor = 0

  /** Returns false if the number is, or may be, a duplicate. */
  add(number: number): boolean {
    if (number < this.#floor || this.#numbers.has(number)) return false
    this.#numbers.add(number)
    if (this.#numbers.size <= REMEMBERED_MAX) return true
    for (const first of this.#numbers) {
      this.#numbers.delete(first)
      this.#floor = Math.max(this.#floor, first + 1)
      break
    }
    return true
  }
}

export class PendingForwards {
  /** Identifies this process, so that responses from before a restart are ignored. */
  readonly incarnation: number
  readonly proposals = new Map<number, ForwardedProposal>()
  readonly reads = new Map<number, ForwardedProposal>()
  #nextSequence = 1

  constructor(incarnation: number) {
    this.incarnation = incarnation
  }

  /** Reserves `count` consecutive sequence numbers, and returns the first. */
  sequence(count: number): number {
    const first = this.#nextSequence
    this.#nextSequence += count
    return first
  }

  /** Removes a completed request. Returns its token, or 0. */
  take(kind: 'proposals' | 'reads', sequence: number): number {
    const token = this[kind].get(sequence)?.token ?? 0
    this[kind].delete(sequence)
    return token
  }

  /** Removes the requests sent before `tick`, and returns their tokens. */
  expire(kind: 'proposals' | 'reads', tick: number): number[] {
    const tokens: number[] = []
    for (const [sequence, { token, sinceTick }] of this[kind]) {
      if (sinceTick >= tick) break
      this[kind].delete(sequence)
      tokens.push(token)
    }
    return tokens
  }
}
