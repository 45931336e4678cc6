/**
 * How old the state of this member may be. A word of the leader proves little: the word may be late, and the leader may
 * be deposed. So the member makes a linearizable read of its own now and then. Once it has applied the index of that
 * read, it holds all that was acknowledged before the read began.
 */
import type { Effects, Timing } from '../../core/machine'

/** Election timeouts between two reads. */
const EVERY_TIMEOUTS = 2

interface OwnRead {
  readonly token: number
  readonly begunMs: number
  /** Null until the read is safe. */
  index: number | null
}

export class Freshness {
  readonly #nowMs: () => number
  readonly #timing: Timing
  readonly #beginRead: () => number | null
  /** Ticks for which answers still wait for the read under way. */
  #awaitedTicks = 0
  #ticksLeft = 0
  #read: OwnRead | null = null
  /** Null until the first read has ended. */
  #freshAtMs: number | null = null

  /** `beginRead` returns the token of a new read; null if the machine refuses it. */
  constructor(nowMs: () => number, timing: Timing, beginRead: () => number | null) {
    this.#nowMs = nowMs
    this.#timing = timing
    this.#beginRead = beginRead
  }

  ageMs(): number | null {
    return this.#freshAtMs === null ? null : this.#nowMs() - this.#freshAtMs
  }

  get isAwaited(): boolean {
    return this.#read !== null && this.#awaitedTicks > 0
  }

  tick(): void {
    this.#awaitedTicks--
    if (--this.#ticksLeft <= 0 && this.#read === null) this.#begin()
  }

  /**
   * In a rest the reads are seconds apart. So the first answer after it waits for a new read, for at most one
   * heartbeat.
   */
  renewIfOld(): void {
    const { tickMs, electionTicks, heartbeatTicks } = this.#timing
    if (this.#read !== null || (this.ageMs() ?? 0) <= (EVERY_TIMEOUTS + 1) * electionTicks * tickMs) return
    this.#awaitedTicks = heartbeatTicks
    this.#begin()
  }

  #begin(): void {
    const token = this.#beginRead()
    if (token === null) return
    this.#read = { token, begunMs: this.#nowMs(), index: null }
    this.#ticksLeft = EVERY_TIMEOUTS * this.#timing.electionTicks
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
