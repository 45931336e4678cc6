/** The columns of the comparison, what a kind can promise, and what each fault cost. Pure. */
import { PROTOCOLS } from '../../../../../core/protocols'
import { METERED_FROM_MS, type Figures, type SimulationPlan } from '../../../../../sim'

export interface Column {
  readonly name: 'writes' | 'median' | 'p99' | 'without' | 'lost' | 'stale' | 'bytes'
  readonly digits: number
  /** `none`: anything above 0 is harm. */
  readonly best: 'most' | 'least' | 'none'
  readonly value: (figures: Figures) => number | null
  /** The moment of the run that shows it. */
  readonly atMs?: (figures: Figures) => number | null
}

const longestPause = ({ pauses }: Figures): number | null =>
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

/** The load runs undisturbed at this moment. */
export const CALM_MS = 2 * METERED_FROM_MS

/** What a kind promises follows from its rules: one run without harm proves nothing. */
export const NEEDS = {
  durable: ({ store }: SimulationPlan): boolean => store === undefined || store.write > 1,
  fresh: ({ store }: SimulationPlan): boolean => store === undefined || store.level === 'strong',
  locks: ({ store }: SimulationPlan): boolean => store === undefined,
  liars: ({ protocol }: SimulationPlan): boolean => PROTOCOLS[protocol].mayLie,
}
export type Need = keyof typeof NEEDS

/** The whole length of the pauses that touch a fault. */
export const pausedMs = ({ pauses }: Figures, band: { readonly atMs: number; readonly untilMs: number }): number =>
  pauses
    .filter(({ atMs, untilMs }) => untilMs > band.atMs && atMs < band.untilMs)
    .reduce((sum, { atMs, untilMs }) => sum + untilMs - atMs, 0)

export const letterOf = (band: number): string => String.fromCharCode(0x41 + band)
