/**
 * This node's pending reads. A linearizable read waits until it is safe (the protocol has confirmed its read index),
 * then until that index is applied, then for a turn with budget left.
 *
 * A turn is one batch of inputs, whose effects are handled together. A token is the number that matches a request with
 * its result from the protocol.
 */
import type { SafeReads, Freshness } from '../../core/machine'
import type { Room } from '../ports'
import type { DriverLimits } from './limits'
import { TurnBudget } from './turn-budget'
import type { ReadOutcome } from './types'

interface Read {
  readonly query: Uint8Array
  readonly done: (outcome: ReadOutcome) => void
  /** The state of the client's send buffer: `free`, `full`, or `gone` after a disconnect. */
  readonly room: () => Room
}

/** How many election timeouts a safe read waits for its index. A member that was removed meanwhile never reaches it. */
const APPLY_ELECTIONS_MAX = 30

export class Reads {
  readonly #electionTicks: number
  #ticks = 0
  readonly #limits: DriverLimits
  readonly #budget: TurnBudget
  readonly #reads = new Map<number, Read>()
  #safe: (SafeReads & { readonly untilTick: number })[] = []
  /** Tokens of the reads that can be served now. */
  #ready: number[] = []
  /** Tokens of ready reads whose client's buffer is full. */
  #blocked: number[] = []
  answered = 0
  refused = 0

  constructor(limits: DriverLimits, electionTicks: number, nowMs?: () => number) {
    this.#electionTicks = electionTicks
    this.#limits = limits
    this.#budget = new TurnBudget(limits, nowMs)
  }

  get waiting(): number {
    return this.#reads.size
  }

  add(token: number, read: Read): void {
    this.#reads.set(token, read)
  }

  /** Adds a read that is ready at once, or rejects it if too many are pending. */
  addReady(token: number, read: Read): void {
    if (this.waiting >= this.#limits.readsWaitingMax) return this.refuse(read.done, { kind: 'busy' })
    this.add(token, read)
    this.release(token)
  }

  refuse(done: Read['done'], outcome: ReadOutcome): void {
    this.refused++
    done(outcome)
  }

  becameSafe(reads: readonly SafeReads[]): void {
    for (const { index, tokens } of reads)
      this.#safe.push({ index, tokens, untilTick: this.#ticks + APPLY_ELECTIONS_MAX * this.#electionTicks })
  }

  /** Marks the read as ready to be served from the current state. */
  release(token: number): void {
    this.#ready.push(token)
  }

  /** Completes a read with a leaderless protocol's reply. If the client's buffer is full, the reply is discarded. */
  complete(token: number, reply: Uint8Array, freshness?: Freshness): void {
    const read = this.#reads.get(token)
    if (read?.room() !== 'free') return this.end(token, { kind: 'busy' })
    this.#reads.delete(token)
    this.answered++
    read.done(freshness ? { kind: 'answered', reply, freshness } : { kind: 'answered', reply })
  }

  /** Fails a read. */
  end(token: number, outcome: ReadOutcome): void {
    const read = this.#reads.get(token)
    this.#reads.delete(token)
    if (read) this.refuse(read.done, outcome)
  }

  /** Times out safe reads, and retries the blocked ones. */
  tick(): void {
    this.#ticks++
    while ((this.#safe[0]?.untilTick ?? Infinity) < this.#ticks)
      this.drop(this.#safe.shift()?.tokens ?? [], 'leadership-lost')
    if (this.#blocked.length === 0) return
    this.#ready = [...this.#blocked, ...this.#ready]
    this.#blocked = []
  }

  /** Serves the safe reads whose index is applied, within the turn's budget. Returns true if some remain. */
  serve(appliedIndex: number, query: (query: Uint8Array) => Uint8Array): boolean {
    this.#findReady(appliedIndex)
    if (this.#ready.length === 0) return false
    this.#budget.begin()
    let visited = 0
    for (const token of this.#ready) {
      if (this.#budget.isSpent) break
      visited++
      const read = this.#reads.get(token)
      if (read === undefined || !this.#hasRoom(token, read)) continue
      this.#reads.delete(token)
      this.answered++
      const reply = query(read.query)
      this.#budget.chargeRead(reply)
      read.done({ kind: 'answered', reply })
    }
    this.#ready = this.#ready.slice(visited)
    return this.#ready.length > 0
  }

  #findReady(appliedIndex: number): void {
    if (this.#safe.length === 0) return
    const isReady = ({ index }: SafeReads): boolean => index <= appliedIndex
    for (const { tokens } of this.#safe.filter(isReady)) this.#ready.push(...tokens)
    this.#safe = this.#safe.filter((safe) => !isReady(safe))
  }

  /** If the client's buffer is full, blocks the read; or rejects it, if other clients may need its slot. */
  #hasRoom(token: number, { done, room }: Read): boolean {
    const bufferState = room()
    if (bufferState === 'free') return true
    if (bufferState === 'full' && this.waiting <= this.#limits.readsWaitingMax / 2) {
      this.#blocked.push(token)
      return false
    }
    this.#reads.delete(token)
    this.refuse(done, bufferState === 'full' ? { kind: 'busy' } : { kind: 'dropped', why: 'client-gone' })
    return false
  }

  drop(tokens: Iterable<number>, reason: 'leadership-lost' | 'stopped'): void {
    for (const token of tokens) this.end(token, { kind: 'dropped', why: reason })
  }

  dropAll(reason: 'leadership-lost' | 'stopped'): void {
    this.#safe = []
    this.#ready = []
    this.#blocked = []
    this.drop([...this.#reads.keys()], reason)
  }
}
