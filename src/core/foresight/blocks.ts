/** Cuts a series into the blocks that a forecast resamples: days, compaction cycles, or shorter spans. */
import { UNIT_MS } from '../base'
import { quantile, type Point } from './statistics'

export interface Block {
  readonly durationMs: number
  /** The net growth per millisecond. */
  readonly rate: number
  /** The samples relative to the block's start, less the net growth. The last one is at its end. */
  readonly shape: readonly Point[]
  /** The largest value of the shape. */
  readonly peak: number
}

export interface Blocks {
  readonly unit: 'day' | 'cycle' | 'span'
  readonly blocks: readonly Block[]
  /** The end of the last block, where the next one starts. */
  readonly end: Point
}

const SHORT_BLOCKS = 12
const CYCLES_MIN = 2
/** A drop is this many times larger than nearly every rise. Noise goes both ways, and so makes none. */
const DROP_FACTOR = 2.5
/** A cycle this much longer or taller than all others means that compaction has stopped. */
const OVERDUE_FACTOR = 1.5

/** Returns the index of the first sample after each drop, such as a compaction, a cleanup or a reset. */
function troughsOf(points: readonly Point[]): number[] {
  const steps = points.map(({ value }, index) => value - (points[index - 1]?.value ?? value))
  const rises = steps.filter((step) => step > 0)
  const dropMin = DROP_FACTOR * quantile(rises, 0.95)
  const isDrop = steps.map((step) => -step > dropMin)
  return isDrop.flatMap((drops, index) => (drops && isDrop[index + 1] !== true ? [index] : []))
}

function blockOf([start, ...rest]: readonly Point[]): Block[] {
  const end = rest.at(-1)
  if (start === undefined || end === undefined) return []
  const durationMs = end.atMs - start.atMs
  const rate = (end.value - start.value) / durationMs
  const shape = rest.map(({ atMs, value }) => ({
    atMs: atMs - start.atMs,
    value: value - start.value - rate * (atMs - start.atMs),
  }))
  return [{ durationMs, rate, shape, peak: shape.reduce((peak, { value }) => Math.max(peak, value), 0) }]
}

/** Cuts at some of `cuts`, backwards from the last, about every `lengthMs`. A shorter rest is left out. */
function cut(points: readonly Point[], cuts: readonly number[], lengthMs: number): Block[] {
  const timeOf = (index: number | undefined): number => points[index ?? -1]?.atMs ?? -Infinity
  const blocks: Block[] = []
  let end = cuts.at(-1) ?? 0
  for (let at = cuts.length - 2; at >= 0; at--) {
    const [start = 0, wantedMs] = [cuts[at], timeOf(end) - lengthMs]
    const earlierMs = at > 0 ? timeOf(cuts[at - 1]) : 2 * timeOf(start) - timeOf(cuts[1])
    if (timeOf(start) - wantedMs > wantedMs - earlierMs) continue
    blocks.unshift(...blockOf(points.slice(start, end + 1)))
    end = start
  }
  return blocks
}

function isCycling(points: readonly Point[], troughs: readonly number[]): boolean {
  const cycles = cut(points, troughs, 0)
  const [trough, last] = [points[troughs.at(-1) ?? -1], points.at(-1)]
  if (cycles.length < CYCLES_MIN || trough === undefined || last === undefined) return false
  const largest = (of: (cycle: Block) => number): number => OVERDUE_FACTOR * quantile(cycles.map(of), 1)
  return (
    last.atMs - trough.atMs <= largest(({ durationMs }) => durationMs) &&
    last.value - trough.value <= largest(({ peak, rate, durationMs }) => peak + Math.max(0, rate * durationMs))
  )
}

const spanOf = (points: readonly Point[]): number => (points.at(-1)?.atMs ?? 0) - (points[0]?.atMs ?? 0)

/** `points` are in time order. A drop that does not recur ends the history: its cause may have changed the rate. */
export function blocksOf(all: readonly Point[]): Blocks | null {
  const troughs = troughsOf(all)
  const hasCycles = isCycling(all, troughs)
  const points = hasCycles ? all : all.slice(troughs.at(-1))
  const cuts = hasCycles ? troughs : points.map((_, index) => index)
  const hasDays = spanOf(points) >= 2 * UNIT_MS.d
  const blocks = cut(points, cuts, hasDays ? UNIT_MS.d : spanOf(points) / SHORT_BLOCKS)
  const end = points[cuts.at(-1) ?? -1]
  return end === undefined ? null : { unit: hasCycles ? 'cycle' : hasDays ? 'day' : 'span', blocks, end }
}
