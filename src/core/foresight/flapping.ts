/** Detects a link that comes and goes, as route flap damping does (RFC 2439): by its recent short outages. */
import { UNIT_MS } from '../base'

const FLAPPING = {
  /** This many outages within `windowMs` make a link unstable, until it has been up for `stableAfterMs`. */
  outages: 4,
  windowMs: 5 * UNIT_MS.min,
  stableAfterMs: 90 * UNIT_MS.s,
  /** A longer outage is a failure of its own. */
  outageMsMax: 30 * UNIT_MS.s,
} as const
const OUTAGES_COUNTED_MAX = 99

export class FlapCounter {
  private downSinceMs: number | null = null
  /** When each recent outage ended. */
  private endsMs: number[] = []

  /** Null: the link's state says nothing, for example because one end is down. Returns 0 unless it is unstable. */
  add(atMs: number, isUp: boolean | null): number {
    if (isUp === true && this.downSinceMs !== null && atMs - this.downSinceMs <= FLAPPING.outageMsMax)
      this.endsMs.push(atMs)
    this.downSinceMs = isUp === false ? (this.downSinceMs ?? atMs) : null
    if (this.endsMs.length === 0) return 0
    this.endsMs = this.endsMs
      .filter((each) => each <= atMs && atMs - each <= FLAPPING.windowMs)
      .slice(-OUTAGES_COUNTED_MAX)
    const isRecent = atMs - (this.endsMs.at(-1) ?? -Infinity) <= FLAPPING.stableAfterMs
    return isRecent && this.endsMs.length >= FLAPPING.outages ? this.endsMs.length : 0
  }
}
