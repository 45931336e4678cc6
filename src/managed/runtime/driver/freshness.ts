/**
 * Bounds the staleness of this member's state. A leader's message proves little: it may be delayed, or the leader
 * deposed. So the member periodically makes a linearizable read of its own. Once it has applied that read's index, it
 * holds every write that was acknowledged before the read began.
 *
 * A token is the number that matches a request with its result from the protocol. A turn is one batch of the protocol's
 * inputs, and quiescence is the slower ticking of an idle cluster.
 */
import type { Effects, Timing } from '../../core/machine'

/** Election timeouts between two reads. */
const INTERVAL_ELECTION_TIMEOUTS = 2

interface InternalRead {
  readonly token: number
  readonly startMs: number
  /** The read index; null until it is confirmed. */
  index: number | null
}

export class FreshnessTracker {
  readonly #nowMs: () => number
  readonly #timing: Timing
  readonly #beginRead: () => number | null
  /** For how many more ticks replies wait for the read in flight. */
  #awaitedTicks = 0
  #ticksUntilNextRead = 0
  #read: InternalRead | null = null
  /** The start time of the last completed read; null before the first. */
  #freshAtMs: number | null = null

  /** `beginRead` returns the token of a new read; null if the machine refuses it. */
  constructor(nowMs: () => number, timing: Timing, beginRead: () => number | null) {
    this.#nowMs = nowMs
    this.#timing = timing
    this.#beginRead = beginRead
  }

  /** An upper bound on the state's staleness; null until a read has completed. */
  ageMs(): number | null {
    return this.#freshAtMs === null ? null : this.#nowMs() - this.#freshAtMs
  }

  get isAwaited(): boolean {
    return this.#read !== null && this.#awaitedTicks > 0
  }

  tick(): void {
    this.#awaitedTicks--
    if (--this.#ticksUntilNextRead <= 0 && this.#read === null) this.#begin()
  }

  /**
   * During quiescence these reads are seconds apart. So the first reply afterwards waits for a new one, for at most one
   * heartbeat.
   */
  refreshIfStale(): void {
    const { tickMs, electionTicks, heartbeatTicks } = this.#timing
    if (this.#read !== null || (this.ageMs() ?? 0) <= (INTERVAL_ELECTION_TIMEOUTS + 1) * electionTicks * tickMs) return
    this.#awaitedTicks = heartbeatTicks
    this.#begin()
  }

  #begin(): void {
    const token = this.#beginRead()
    if (token === null) return
    this.#read = { token, startMs: this.#nowMs(), index: null }
    this.#ticksUntilNextRead = INTERVAL_ELECTION_TIMEOUTS * this.#timing.electionTicks
  }

  /** Follows the read in flight. `safeReads` have a confirmed read index; `droppedReads` have failed. */
  endTurn({ safeReads, droppedReads }: Pick<Effects, 'safeReads' | 'droppedReads'>, appliedIndex: number): void {
    const read = this.#read
    if (read === null) return
    read.index ??= safeReads.find(({ tokens }) => tokens.includes(read.token))?.index ?? null
    const isApplied = read.index !== null && read.index <= appliedIndex
    if (isApplied) this.#freshAtMs = read.startMs
    if (isApplied || droppedReads.includes(read.token)) this.#read = null
  }
}
