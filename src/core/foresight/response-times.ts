/**
 * Learns a member's timeout and latency warning from its response times, as adaptive failure detectors do (Chen, Toueg
 * and Aguilera, 2002). The timeout rests on the slowest response of days rather than on a mean and a variance: pauses
 * are too rare to show in either, and the next of n responses is the slowest with probability 1/n.
 */

export const TIMEOUT_BOUNDS_MS = {
  min: 500,
  /** Until enough is known. */
  initial: 1_500,
  /** With one poll interval, it stays below the age at which an observation is stale. */
  max: 2_500,
} as const

/** The least timeout falls from `initial` to `min` between these numbers of samples, evenly in their logarithm. */
const TRUST = { from: 100, to: 100_000 } as const
const MARGIN = 2
/** A smaller margin, so that only a link that needs it notices a hang later than at first. */
const MARGIN_ABOVE_INITIAL = 1.5
/** At two polls a second, the memory is about six days. */
const BLOCK_SAMPLES = 2 ** 17
const BLOCKS = 8

/** The memory of the slowest responses. */
export class AdaptiveTimeout {
  /** The slowest response of each block, newest first. */
  private readonly slowest: number[] = []
  private count = 0

  /** A silence longer than any timeout is a failure, and teaches nothing. */
  add(responseMs: number): void {
    if (!(responseMs <= TIMEOUT_BOUNDS_MS.max)) return
    if (this.count++ % BLOCK_SAMPLES === 0) this.slowest.splice(0, BLOCKS, 0, ...this.slowest.slice(0, BLOCKS - 1))
    this.slowest[0] = Math.max(this.slowest[0] ?? 0, responseMs)
  }

  get timeoutMs(): number {
    const { min, initial, max } = TIMEOUT_BOUNDS_MS
    const trust = Math.log(this.count / TRUST.from) / Math.log(TRUST.to / TRUST.from)
    const least = initial - (initial - min) * Math.min(1, Math.max(0, trust))
    const slowestMs = Math.max(0, ...this.slowest)
    const neededMs = Math.min(MARGIN * slowestMs, Math.max(initial, MARGIN_ABOVE_INITIAL * slowestMs))
    return Math.round(Math.min(max, Math.max(least, neededMs)))
  }
}

/** Each bucket is √2 times as wide as the one before, so the last ends at about a second. */
const BUCKETS = 21
const LATENCY_SAMPLES = {
  min: 3,
  halvedAt: 2 ** 14,
  /** By how many the slow samples must outnumber the others to be learnt: an hour, at two polls a second. */
  slowMin: 7_200,
} as const

/** The usual latency: a median, so that a member that has become slow does not soon count as usual. */
export class UsualLatency {
  private readonly counts = new Float32Array(BUCKETS)
  private total = 0
  private slowSurplus = 0

  /** A sample is slow if it exceeds both `floorMs` and the limit. */
  add(rttMs: number, floorMs = 0): void {
    const isSlow = this.total >= LATENCY_SAMPLES.min && rttMs > floorMs && rttMs > this.limitMs
    this.slowSurplus = Math.min(2 * LATENCY_SAMPLES.slowMin, Math.max(0, this.slowSurplus + (isSlow ? 1 : -1)))
    if (isSlow && this.slowSurplus < LATENCY_SAMPLES.slowMin) return
    const bucket = Math.min(BUCKETS - 1, Math.max(0, Math.ceil(2 * Math.log2(rttMs))))
    this.counts[bucket] = (this.counts[bucket] ?? 0) + 1
    if (++this.total < LATENCY_SAMPLES.halvedAt) return
    this.counts.forEach((count, index) => (this.counts[index] = count / 2))
    this.total /= 2
  }

  /** Twice the median, rounded up to its bucket, and at most about 2 s. Zero until something is known. */
  get limitMs(): number {
    if (this.total < LATENCY_SAMPLES.min) return 0
    let below = 0
    return Math.round(MARGIN * Math.SQRT2 ** this.counts.findIndex((count) => (below += count) >= this.total / 2))
  }
}
