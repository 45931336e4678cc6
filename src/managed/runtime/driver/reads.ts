/** Reads of this node: waiting until they are safe, then until the state has applied enough, then for their turn. */
import type { SafeReads, Standing } from '../../core/machine'
import type { Room } from '../ports'
import type { DriverLimits } from './limits'
import { Pace } from './pace'
import type { ReadOutcome } from './types'

interface Read {
  readonly query: Uint8Array
  readonly done: (outcome: ReadOutcome) => void
  readonly room: () => Room
}

/**
 * A safe read waits at most so many election timeouts for its index: a member that was removed meanwhile never gets
 * there.
 */
const APPLY_ELECTIONS_MAX = 30

export class Reads {
  readonly #electionTicks: number
  #ticks = 0
  readonly #limits: DriverLimits
  readonly #pace: Pace
  readonly #reads = new Map<number, Read>()
  #safe: (SafeReads & { readonly untilTick: number })[] = []
  /** Tokens of those that may be answered. */
  #ready: number[] = []
  /** The same, of clients that had no room for an answer. */
  #held: number[] = []
  answered = 0
  refused = 0

  constructor(limits: DriverLimits, electionTicks: number, nowMs?: () => number) {
    this.#electionTicks = electionTicks
    this.#limits = limits
    this.#pace = new Pace(limits, nowMs)
  }

  get waiting(): number {
    return this.#reads.size
  }

  add(token: number, read: Read): void {
    this.#reads.set(token, read)
  }

  /** Adds a read that waits for nothing but its turn, or refuses it if too many wait. */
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

  /** The read may be answered from the state as it is. */
  release(token: number): void {
    this.#ready.push(token)
  }

  /** Passes on the reply of a store. A reply is not kept for a client that has no room for it. */
  answerWith(token: number, reply: Uint8Array, standing?: Standing): void {
    const read = this.#reads.get(token)
    if (read?.room() !== 'free') return this.end(token, { kind: 'busy' })
    this.#reads.delete(token)
    this.answered++
    read.done(standing ? { kind: 'answered', reply, standing } : { kind: 'answered', reply })
  }

  /** Ends a read without an answer. */
  end(token: number, outcome: ReadOutcome): void {
    const read = this.#reads.get(token)
    this.#reads.delete(token)
    if (read) this.refuse(read.done, outcome)
  }

  /** Those whose client had no room are looked at again. */
  tick(): void {
    this.#ticks++
    while ((this.#safe[0]?.untilTick ?? Infinity) < this.#ticks)
      this.drop(this.#safe.shift()?.tokens ?? [], 'leadership-lost')
    if (this.#held.length === 0) return
    this.#ready = [...this.#held, ...this.#ready]
    this.#held = []
  }

  /** Answers the safe reads whose index is applied, as many as one turn may. True where some are left for the next. */
  answer(appliedIndex: number, query: (query: Uint8Array) => Uint8Array): boolean {
    this.#findReady(appliedIndex)
    if (this.#ready.length === 0) return false
    this.#pace.begin()
    let looked = 0
    for (const token of this.#ready) {
      if (this.#pace.isOver) break
      looked++
      const read = this.#reads.get(token)
      if (read === undefined || !this.#hasRoom(token, read)) continue
      this.#reads.delete(token)
      this.answered++
      const reply = query(read.query)
      this.#pace.answered(reply)
      read.done({ kind: 'answered', reply })
    }
    this.#ready = this.#ready.slice(looked)
    return this.#ready.length > 0
  }

  #findReady(appliedIndex: number): void {
    if (this.#safe.length === 0) return
    const isReady = ({ index }: SafeReads): boolean => index <= appliedIndex
    for (const { tokens } of this.#safe.filter(isReady)) this.#ready.push(...tokens)
    this.#safe = this.#safe.filter((safe) => !isReady(safe))
  }

  /** Else the read is held, but takes no place that others need. */
  #hasRoom(token: number, { done, room }: Read): boolean {
    const found = room()
    if (found === 'free') return true
    if (found === 'full' && this.waiting <= this.#limits.readsWaitingMax / 2) {
      this.#held.push(token)
      return false
    }
    this.#reads.delete(token)
    this.refuse(done, found === 'full' ? { kind: 'busy' } : { kind: 'dropped', why: 'client-gone' })
    return false
  }

  drop(tokens: Iterable<number>, why: 'leadership-lost' | 'stopped'): void {
    for (const token of tokens) this.end(token, { kind: 'dropped', why })
  }

  dropAll(why: 'leadership-lost' | 'stopped'): void {
    this.#safe = []
    this.#ready = []
    this.#held = []
    this.drop([...this.#reads.keys()], why)
  }
}
