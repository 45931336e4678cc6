/** A cluster's recent status as segments on the time axis that all strips share. Pure. */
import { HOUR_MS, type Span } from '../../../../contract/availability'

/** Returns the last six hours, or the last hour if no cluster is older than that. */
export const axisOf = (toMs: number, oldestMs: number): Span => ({
  fromMs: toMs - (toMs - oldestMs > HOUR_MS ? 6 : 1) * HOUR_MS,
  toMs,
})

export const overlaps = (one: Span, other: Span): boolean => one.fromMs <= other.toMs && other.fromMs <= one.toMs

/**
 * Returns the CSS position of a span. It is anchored on the right, so that a segment's minimum width never extends past
 * the present.
 */
export function placeOn(axis: Span, { fromMs, toMs }: Span): { right: string; width: string } {
  const percent = (ms: number): string => `${((100 * ms) / (axis.toMs - axis.fromMs)).toFixed(1)}%`
  const endMs = Math.min(toMs, axis.toMs)
  return { right: percent(axis.toMs - endMs), width: percent(endMs - Math.max(fromMs, axis.fromMs)) }
}
