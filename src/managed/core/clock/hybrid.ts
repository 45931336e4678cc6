/**
 * The hybrid clock (Kulkarni and others 2014) as one number: wall time in microseconds, and always more than any stamp
 * that was seen.
 */
export const STAMPS_PER_MS = 1000
/** A clock that is further ahead of its peers is an alarm: its writes win conflicts that they should lose. */
export const CLOCK_AHEAD_MS_MAX = 500
/** Wall time counts up to the year 2200, which leaves room to count on within the safe integers. */
const WALL_MS_MAX = 7_258_118_400_000
/** How far the stamp of a session may be ahead of all wall clocks: more than any wrong time zone. */
const SESSION_AHEAD_MS_MAX = 24 * 3_600_000

export class HybridClock {
  /** The highest stamp that was seen or given. */
  last = 0

  /**
   * Tells whether any clock can have given the stamp after `writes` writes in all. Counting on from such a stamp gives
   * another one.
   */
  static isPossible(stamp: number, writes: number): boolean {
    return stamp <= WALL_MS_MAX * STAMPS_PER_MS + writes
  }

  see(stamp: number): void {
    if (stamp > this.last) this.last = stamp
  }

  /**
   * Advances the clock to a stamp that a client may have forged; returns false if it is too far ahead. The limit is
   * based on wall time, so many small steps cannot exceed it.
   */
  seeClaimed(stamp: number, wallMs: number): boolean {
    if (stamp <= Math.min(wallMs + SESSION_AHEAD_MS_MAX, WALL_MS_MAX) * STAMPS_PER_MS) this.see(stamp)
    return stamp <= this.last
  }

  next(wallMs: number): number {
    this.last = Math.max(this.last + 1, Math.floor(Math.min(wallMs, WALL_MS_MAX)) * STAMPS_PER_MS)
    return this.last
  }
}
