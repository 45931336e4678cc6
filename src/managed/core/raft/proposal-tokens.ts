/**
 * Maps log indexes to the tokens of this node's pending proposals, so that an applied entry completes its client
 * request. It covers proposals appended here as leader in one term, and forwarded ones that a leader has _placed_
 * (assigned an index). A _lost_ token is one whose outcome is unknown.
 *
 * A _token_ is the number that identifies a pending local request.
 */
import type { PlacedProposal } from './types'

/** The queue's consumed prefix is freed once it has this length and is more than half of the array. */
const HEAD_MAX = 1024

export class ProposalTokens {
  /** One token per index from #firstIndex, starting at #head; 0 for other entries. All belong to #term. */
  #tokens: number[] = []
  #head = 0
  #firstIndex = 0
  #term = 0
  /** Forwarded proposals by index. Leaders of different terms may assign the same index. */
  readonly #placed = new Map<number, PlacedProposal[]>()

  get isEmpty(): boolean {
    return this.#head === this.#tokens.length
  }

  /** Registers the first `count` tokens, which were appended starting at `firstIndex`. */
  appended(firstIndex: number, term: number, tokens: readonly number[], count: number): void {
    if (this.isEmpty) {
      this.#tokens = []
      this.#head = 0
      this.#firstIndex = firstIndex
      this.#term = term
    }
    // Pad for configuration entries and other members' forwarded proposals.
    for (let next = this.#firstIndex + this.#tokens.length - this.#head; next < firstIndex; next++) this.#tokens.push(0)
    for (let i = 0; i < count; i++) this.#tokens.push(tokens[i] as number)
  }

  /** Registers a forwarded proposal at the index that the leader reported. */
  placed(proposal: PlacedProposal): void {
    const atIndex = this.#placed.get(proposal.index)
    if (atIndex) atIndex.push(proposal)
    else this.#placed.set(proposal.index, [proposal])
  }

  /** Removes and returns the token of the forwarded proposal applied at `index`; 0 if none. */
  #takePlaced(index: number, term: number, lost: number[]): number {
    let found = 0
    for (const proposal of this.#placed.get(index) ?? []) {
      if (proposal.term === term) found = proposal.token
      else lost.push(proposal.token)
    }
    this.#placed.delete(index)
    return found
  }

  /** Returns the tokens lost because an installed snapshot covers all entries up to `index`. */
  skipTo(index: number): number[] {
    const lost: number[] = []
    // No proposal has term -1, so all at these indexes are lost.
    for (const at of [...this.#placed.keys()]) if (at <= index) this.#takePlaced(at, -1, lost)
    return lost
  }

  /**
   * Returns the tokens lost because a new leader was elected in `term`. Proposals that earlier leaders placed may still
   * commit, but their indexes may also never be filled.
   */
  leaderChanged(term: number): number[] {
    return this.#abandon((proposal) => proposal.term < term)
  }

  /** Returns the tokens of unapplied proposals forwarded before `tick`. Their entries may never arrive. */
  expire(tick: number): number[] {
    const [oldest] = this.#placed.values()
    return oldest?.[0] !== undefined && oldest[0].sentAtTick < tick
      ? this.#abandon((proposal) => proposal.sentAtTick < tick)
      : []
  }

  #abandon(isLost: (proposal: PlacedProposal) => boolean): number[] {
    const lost: number[] = []
    for (const [index, atIndex] of this.#placed) {
      const remaining = atIndex.filter((proposal) => !isLost(proposal))
      if (remaining.length === atIndex.length) continue
      for (const proposal of atIndex) if (isLost(proposal)) lost.push(proposal.token)
      if (remaining.length === 0) this.#placed.delete(index)
      else this.#placed.set(index, remaining)
    }
    return lost
  }

  /** Removes and returns the token for an applied entry; 0 if none. Overwritten proposals are added to `lost`. */
  take(index: number, term: number, lost: number[]): number {
    const placed = this.#placed.size === 0 ? 0 : this.#takePlaced(index, term, lost)
    if (this.isEmpty || index !== this.#firstIndex) return placed
    const token = this.#tokens[this.#head] as number
    this.#head++
    this.#firstIndex++
    if (this.#head >= HEAD_MAX && this.#head * 2 > this.#tokens.length) {
      this.#tokens = this.#tokens.slice(this.#head)
      this.#head = 0
    }
    if (token === 0) return placed
    if (term === this.#term) return token
    lost.push(token)
    return placed
  }

  /** Removes and returns the tokens of all locally appended, unapplied proposals. */
  takeAll(): number[] {
    const pending = this.#tokens.slice(this.#head).filter((token) => token !== 0)
    this.#tokens = []
    this.#head = 0
    return pending
  }
}
