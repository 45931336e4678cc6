/**
 * Tracks the proposals that a follower forwarded to the leader, until the leader responds with their log indexes.
 *
 * A _token_ is the number that identifies a pending local request. Outcomes are appended to the caller's arrays:
 * `placed` for proposals that got an index, `refused` for the rest.
 */
import type { Random } from '#core/base'
import type { RefusedProposal } from '../machine'
import type { PlacedProposal } from './types'

interface Batch {
  readonly tokens: readonly number[]
  readonly bytes: number
  readonly sentAtTick: number
}

const FIRST_ID_MAX = 2 ** 45

export class ForwardedProposals {
  readonly #random: Random
  readonly #sent = new Map<number, Batch>()
  /** Starts at a random value, so that the leader does not mistake a batch for a duplicate from before a restart. */
  #lastId = 0
  /** Total size of the batches in flight. */
  bytes = 0

  constructor(random: Random) {
    this.#random = random
  }

  /** Registers an outgoing batch, and returns its id. */
  send(tokens: readonly number[], bytes: number, tick: number): number {
    if (this.#lastId === 0) this.#lastId = Math.floor(this.#random.next() * FIRST_ID_MAX)
    this.#lastId++
    this.#sent.set(this.#lastId, { tokens, bytes, sentAtTick: tick })
    this.bytes += bytes
    return this.#lastId
  }

  /** Handles the leader's response: it appended the first `accepted` proposals, starting at `firstIndex`. */
  resolve(
    id: number,
    firstIndex: number,
    term: number,
    accepted: number,
    placed: PlacedProposal[],
    refused: RefusedProposal[],
  ): void {
    const batch = this.#take(id)
    if (batch === undefined) return
    const { tokens, sentAtTick } = batch
    for (const [i, token] of tokens.entries()) {
      if (i < accepted) placed.push({ token, sentAtTick, index: firstIndex + i, term })
      else refused.push({ token, refusal: { kind: 'busy' } })
    }
  }

  /** Times out the batches sent before `tick`. Their outcome is unknown. */
  expire(tick: number, refused: RefusedProposal[]): void {
    for (const [id, batch] of this.#sent) {
      if (batch.sentAtTick >= tick) break
      this.#abandon(id, 'timed-out', refused)
    }
  }

  abandonAll(why: 'leadership-lost', refused: RefusedProposal[]): void {
    for (const id of [...this.#sent.keys()]) this.#abandon(id, why, refused)
  }

  #abandon(id: number, why: 'leadership-lost' | 'timed-out', refused: RefusedProposal[]): void {
    for (const token of this.#take(id)?.tokens ?? []) refused.push({ token, refusal: { kind: 'unknown', why } })
  }

  #take(id: number): Batch | undefined {
    const batch = this.#sent.get(id)
    this.#sent.delete(id)
    this.bytes -= batch?.bytes ?? 0
    return batch
  }
}
