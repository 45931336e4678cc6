/**
 * A hybrid logical clock (Kulkarni and others 2014) packed into one number. A timestamp ("stamp") is the wall time in
 * microseconds, raised where necessary to exceed every timestamp observed so far.
 */
export const STAMPS_PER_MS = 1000
/** A clock further ahead of its peers raises an alarm, because its writes win conflicts that they should lose. */
export const CLOCK_AHEAD_MS_MAX = 500
/** Wall time is capped at the year 2200, which leaves room for logical increments within the safe integers. */
const WALL_MS_MAX = 7_258_118_400_000
/** How far a session's timestamp may be ahead of all wall clocks. This exceeds any time zone mistake. */
const SESSION_AHEAD_MS_MAX = 24 * 3_600_000

export class HybridClock {
  /** The highest timestamp observed or issued. */
  last = 0

  /**
   * Whether a correct clock could have issued `stamp` after a total of `writes` writes. Incrementing a possible
   * timestamp for the next write gives a possible one again.
   */
  static isPossible(stamp: number, writes: number): boolean {
    return stamp <= WALL_MS_MAX * STAMPS_PER_MS + writes
  }

  observe(stamp: number): void {
    if (stamp > this.last) this.last = stamp
  }

  /**
   * Advances the clock to a stamp that a client may have forged; returns false if it is too far ahead. The limit is
   * based on wall time, so many small steps cannot exceed it.
   */
  observeUntrusted(stamp: number, wallMs: number): boolean {
    if (stamp <= Math.min(wallMs + SESSION_AHEAD_MS_MAX, WALL_MS_MAX) * STAMPS_PER_MS) this.observe(stamp)
    return stamp <= this.last
  }

  /** Issues a timestamp higher than all earlier ones. */
  next(wallMs: number): number {
    this.last = Math.max(this.last + 1, Math.floor(Math.min(wallMs, WALL_MS_MAX)) * STAMPS_PER_MS)
    return this.last
  }
}
