/** Makes vitals of successive readings, in the same way for every engine. */
import { unknown, type Measured } from '../observation'

const LIMITS = {
  /** A flush time is sustained after this long and this many flushes. */
  sustainedMsMin: 1_800,
  sustainedFlushesMin: 3,
  flushesKeptMs: 10_000,
  /** Flushes that take seconds are too few in that time, so they are kept for this multiple of their duration. */
  flushTimesKept: 6,
  hourMs: 3_600_000,
  risesKeptMax: 4_096,
} as const

/** Three digits: more are noise, which history would have to keep. */
export const rounded = (value: number | null): Measured<number> =>
  value === null || !Number.isFinite(value) ? unknown('not-measured') : Number(value.toPrecision(3))

/** Of all offsets that a clock may have, the one nearest to none. */
export const provenOffsetMs = (lowestMs: number, highestMs: number): number =>
  Math.trunc(Math.max(lowestMs, Math.min(0, highestMs))) + 0

interface Flushes {
  readonly fromMs: number
  readonly toMs: number
  readonly count: number
  /** Null if nothing was flushed. */
  readonly medianMs: number | null
}

export class SustainedFlushes {
  private newestFirst: readonly Flushes[] = []

  /** Returns the lowest median among the newest readings; null if too little was flushed to say. */
  after(reading: Flushes): number | null {
    this.newestFirst = [reading, ...this.newestFirst].filter(
      ({ toMs, count, medianMs }) =>
        count > 0 && reading.toMs - toMs < Math.max(LIMITS.flushesKeptMs, LIMITS.flushTimesKept * (medianMs ?? 0)),
    )
    let [flushes, spanMs, lowestMs] = [0, 0, Infinity]
    for (const { fromMs, toMs, count, medianMs } of this.newestFirst) {
      flushes += count
      spanMs += toMs - fromMs
      lowestMs = Math.min(lowestMs, medianMs ?? 0)
      if (flushes >= LIMITS.sustainedFlushesMin && spanMs >= LIMITS.sustainedMsMin) return lowestMs
    }
    return null
  }
}

export class HourCount {
  private rises: readonly { readonly atMs: number; readonly count: number }[] = []

  /** Adds `count`, and returns the sum of the last hour. */
  after(atMs: number, count: number): number {
    this.rises = [...this.rises, { atMs, count }]
      .filter((rise) => rise.count > 0 && atMs - rise.atMs < LIMITS.hourMs)
      .slice(-LIMITS.risesKeptMax)
    return this.rises.reduce((sum, rise) => sum + rise.count, 0)
  }
}
