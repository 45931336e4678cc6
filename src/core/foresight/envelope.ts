/** The ranges that the detectors compare a sample with. Their memory is bounded. */
import { UNIT_MS } from '../base'

export interface Range {
  readonly low: number
  readonly high: number
}

const NO_RANGE: Range = { low: Infinity, high: -Infinity }
const union = (one: Range, other: Range): Range => ({
  low: Math.min(one.low, other.low),
  high: Math.max(one.high, other.high),
})

const BLOCK_SAMPLES = 1_000
const BLOCKS = 10

/** The range and mean of the last 10,000 samples. Old ones are forgotten a block at a time. */
export class Envelope implements Range {
  low = Infinity
  high = -Infinity
  mean = 0
  count = 0
  private readonly blocks: { low: number; high: number }[] = []

  add(value: number): void {
    let block = this.blocks.at(-1)
    if (block === undefined || this.count % BLOCK_SAMPLES === 0) {
      this.blocks.splice(0, this.blocks.length + 1 - BLOCKS)
      Object.assign(this, this.blocks.reduce(union, NO_RANGE))
      this.blocks.push((block = { ...NO_RANGE }))
    }
    block.low = Math.min(block.low, value)
    block.high = Math.max(block.high, value)
    this.low = Math.min(this.low, value)
    this.high = Math.max(this.high, value)
    this.count += 1
    this.mean += (value - this.mean) / Math.min(this.count, BLOCKS * BLOCK_SAMPLES)
  }
}

const DAYS = 14
const DAYS_MIN = 4
/** The days, and the hour before the oldest. */
const HOURS = DAYS * 24 + 2

/** The range of each hour of the last two weeks. */
export class DailyEnvelope {
  /** Oldest first, and without the hours that had no sample. */
  private readonly hours: { readonly hour: number; low: number; high: number }[] = []
  /** The range at the current hour of earlier days, give or take an hour. Null until there are enough days. */
  usual: (Range & { readonly days: number }) | null = null

  /** Afterwards, `usual` is that of the sample's hour. */
  add(atMs: number, value: number): void {
    const hour = Math.floor(atMs / UNIT_MS.h)
    let current = this.hours.at(-1)
    if (current?.hour !== hour) {
      // Hours ahead of the sample were recorded before the clock was set back.
      const kept = this.hours.filter((each) => each.hour < hour && each.hour > hour - HOURS)
      const same = kept.filter((each) => hour - each.hour > 1 && (hour - each.hour + 1) % 24 <= 2)
      const days = new Set(same.map((each) => Math.round((hour - each.hour) / 24))).size
      this.usual = days < DAYS_MIN ? null : { ...same.reduce(union, NO_RANGE), days }
      this.hours.splice(0, Infinity, ...kept, (current = { hour, ...NO_RANGE }))
    }
    current.low = Math.min(current.low, value)
    current.high = Math.max(current.high, value)
  }
}
