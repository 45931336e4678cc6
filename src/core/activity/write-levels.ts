/** The lowest level at which clients have written lately. A fall to that level is only the end of a batch. */
import { rateOf, writesIn, type Period } from './error-surges'
import { median } from './numbers'

const KEPT_MS = 3_600_000
/** In periods. A level, or a pause, that lasts less is a ramp or a hiccup. */
const SPAN = 5

export interface Level {
  /** Per second. Infinity if writes were never steady. */
  readonly lowestRate: number
  /** Writes have been seen to stay away, so that is nothing new. */
  readonly wasIdle: boolean
}

const lowestOf = (levels: readonly Level[]): Level => ({
  lowestRate: Math.min(...levels.map(({ lowestRate }) => lowestRate)),
  wasIdle: levels.some(({ wasIdle }) => wasIdle),
})

function levelIn(periods: readonly Period[]): Level {
  const rates = periods.map((each) => rateOf([each], writesIn))
  const spans = rates.slice(SPAN - 1).map((_, at) => rates.slice(at, at + SPAN))
  return lowestOf(
    spans.map((span) => ({ lowestRate: span.includes(0) ? Infinity : median(span), wasIdle: !span.some(Boolean) })),
  )
}

/** Outlasts the periods, with one level for each batch of them that is dropped. */
export class WriteLevels {
  #levels: readonly (Level & { readonly toMs: number })[]

  constructor(earlier?: WriteLevels) {
    this.#levels = earlier ? earlier.#levels : []
  }

  remember(periods: readonly Period[]): void {
    const toMs = periods.at(-1)?.toMs ?? 0
    this.#levels = [...this.#levels.filter((each) => toMs - each.toMs < KEPT_MS), { ...levelIn(periods), toMs }]
  }

  /** `periods` are those since the last that was remembered. A pause at their end may belong to the fault. */
  lowest(periods: readonly Period[]): Level {
    return lowestOf([...this.#levels, levelIn(periods.slice(0, periods.findLastIndex(writesIn) + 1))])
  }
}
