/** Descriptive statistics and random variates. */
import type { Random } from '../base'

/** One measurement of a series. */
export interface Point {
  readonly atMs: number
  readonly value: number
}

/** The nearest-rank quantile; NaN for no values. */
export const quantile = (values: readonly number[], share: number): number =>
  Float64Array.from(values).sort()[Math.max(0, Math.ceil(share * values.length) - 1)] ?? NaN

export const median = (values: readonly number[]): number => quantile(values, 0.5)

/** A standard normal variate (Box and Muller, 1958). */
export const normal = (random: Random): number =>
  Math.sqrt(-2 * Math.log(1 - random.next())) * Math.cos(2 * Math.PI * random.next())
