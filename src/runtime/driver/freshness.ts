/**
 * How old the state of this member may be. A word of the leader proves little: the word may be late, and the leader may be deposed. So the member
 * makes a linearizable read of its own now and then. Once it has applied the index of that read, it holds all that was acknowledged before the read began.
 */
import type { Effects } from '../../core/machine'

interface OwnRead {
  readonly token: number
  readonly begunMs: number
  /** Null until the read is safe. */
  index: number | null
}

export class Freshness {
  readonly #nowMs: () => number
  readonly #everyTicks: number
  #ticksLeft = 0
  #read: OwnRead | null = null
  /** Null until the first read has ended. */
  #freshAtMs: number | null = null

  constructor(nowMs: () => number, everyTicks: number) {
    this.#nowMs = nowMs
    this.#everyTicks = everyTicks
  }

  ageMs(): number | null {
    return this.#freshAtMs === null ? null : this.#nowMs() - this.#freshAtMs
  }

  /** `beginRead` returns the token of a new read; null if the machine refuses it. */
  tick(beginRead: () => number | null): void {
    if (--this.#ticksLeft > 0 || this.#read !== null) return
    const token = beginRead()
    if (token === null) return
    this.#read = { token, begunMs: this.#nowMs(), index: null }
    this.#ticksLeft = this.#everyTicks
  }

  endTurn({ safeReads, droppedReads }: Pick<Effects, 'safeReads' | 'droppedReads'>, appliedIndex: number): void {
    const read = this.#read
    if (read === null) return
    read.index ??= safeReads.find(({ tokens }) => tokens.includes(read.token))?.index ?? null
    const isApplied = read.index !== null && read.index <= appliedIndex
    if (isApplied) this.#freshAtMs = read.begunMs
    if (isApplied || droppedReads.includes(read.token)) this.#read = null
  }
}
