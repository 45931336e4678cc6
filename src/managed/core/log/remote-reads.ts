/**
 * The follower's side of follower reads (Ongaro's thesis, section 6.4). The reads of one turn share a request for the
 * leader's read index, and are served locally once that index is applied.
 *
 * A _turn_ is one batch of inputs, after which their effects are executed. A _token_ is the number that identifies a
 * pending local request.
 */
import type { Random } from '#core/base'

interface Batch {
  readonly tokens: readonly number[]
  /** Sequence number of the last of these reads among all that this node received. For invariant checks. */
  readonly readCount: number
  readonly sentAtTick: number
}

const FIRST_ID_MAX = 2 ** 45

export class RemoteReads {
  /** Tokens of the reads that are in no batch yet. */
  #collected: number[] = []
  readonly #inFlight = new Map<number, Batch>()
  readonly #random: Random
  /** Starts at a random value, so that a late response from before a restart matches no new request. */
  #lastId = 0
  #waiting = 0

  constructor(random: Random) {
    this.#random = random
  }

  get waiting(): number {
    return this.#waiting
  }

  get hasCollected(): boolean {
    return this.#collected.length > 0
  }

  add(token: number): void {
    this.#collected.push(token)
    this.#waiting++
  }

  /** Puts this turn's reads in flight as one batch, and returns its request id. */
  startBatch(tick: number, readCount: number): number {
    if (this.#lastId === 0) this.#lastId = Math.floor(this.#random.next() * FIRST_ID_MAX)
    this.#lastId++
    this.#inFlight.set(this.#lastId, { tokens: this.#collected, readCount, sentAtTick: tick })
    this.#collected = []
    return this.#lastId
  }

  /** Removes and returns batch `id`; null if it is no longer pending. */
  takeBatch(id: number): Pick<Batch, 'tokens' | 'readCount'> | null {
    const batch = this.#inFlight.get(id)
    if (batch === undefined) return null
    this.#inFlight.delete(id)
    this.#waiting -= batch.tokens.length
    return batch
  }

  /** Times out the batches sent before `tick`, and appends their tokens to `into`. */
  expire(tick: number, into: number[]): void {
    for (const [id, batch] of this.#inFlight) {
      if (batch.sentAtTick >= tick) break
      this.#inFlight.delete(id)
      this.#waiting -= batch.tokens.length
      into.push(...batch.tokens)
    }
  }

  /** Abandons all reads, and appends their tokens to `into`. */
  drop(into: number[]): void {
    if (this.#waiting === 0) return
    for (const batch of this.#inFlight.values()) into.push(...batch.tokens)
    into.push(...this.#collected)
    this.#inFlight.clear()
    this.#collected = []
    this.#waiting = 0
  }
}
