/** The columns of the comparison, the guarantees of each protocol, and the impact of each fault. Pure. */
import { PROTOCOLS } from '#managed/core/protocols'
import { METERED_FROM_MS, type ComparisonMetrics, type SimulationPlan } from '#managed/sim'

export interface Column {
  readonly name: 'writes' | 'median' | 'p99' | 'without' | 'lost' | 'stale' | 'bytes'
  readonly digits: number
  /** Which value is best. `none`: any value above 0 is bad. */
  readonly best: 'most' | 'least' | 'none'
  readonly value: (figures: ComparisonMetrics) => number | null
  /** The time in the run that illustrates the value. */
  readonly atMs?: (figures: ComparisonMetrics) => number | null
}

const longestPause = ({ pauses }: ComparisonMetrics): number | null =>
  pauses.toSorted((a, b) => b.untilMs - b.atMs - (a.untilMs - a.atMs))[0]?.atMs ?? null

export const COLUMNS: readonly Column[] = [
  { name: 'writes', digits: 0, best: 'most', value: (each) => each.writesPerSecond },
  { name: 'median', digits: 0, best: 'least', value: (each) => each.medianMs },
  { name: 'p99', digits: 0, best: 'least', value: (each) => each.p99Ms },
  { name: 'without', digits: 1, best: 'least', value: (each) => each.withoutWritesMs / 1_000, atMs: longestPause },
  { name: 'lost', digits: 0, best: 'none', value: (each) => each.lost, atMs: (each) => each.lostAtMs },
  {
    name: 'stale',
    digits: 1,
    best: 'none',
    value: (each) => (each.reads === 0 ? null : (100 * each.staleReads) / each.reads),
    atMs: (each) => each.staleAtMs,
  },
  { name: 'bytes', digits: 0, best: 'least', value: (each) => each.busiestBytes },
]

/** A time at which the load runs without faults. */
export const STEADY_STATE_MS = 2 * METERED_FROM_MS

/** Checks a protocol's guarantees. They follow from its design: one clean run proves nothing. */
export const REQUIREMENTS = {
  durable: ({ store }: SimulationPlan): boolean => store === undefined || store.write > 1,
  fresh: ({ store }: SimulationPlan): boolean => store === undefined || store.level === 'strong',
  locks: ({ store }: SimulationPlan): boolean => store === undefined,
  liars: ({ protocol }: SimulationPlan): boolean => PROTOCOLS[protocol].toleratesByzantine,
}
export type Requirement = keyof typeof REQUIREMENTS

/** Returns the total duration of the write pauses that overlap a fault. */
export const pausedMs = (
  { pauses }: ComparisonMetrics,
  band: { readonly atMs: number; readonly untilMs: number },
): number =>
  pauses
    .filter(({ atMs, untilMs }) => untilMs > band.atMs && atMs < band.untilMs)
    .reduce((sum, { atMs, untilMs }) => sum + untilMs - atMs, 0)

export const letterOf = (band: number): string => String.fromCharCode(0x41 + band)
