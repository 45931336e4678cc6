/** Merges points from Prometheus into recorded series, and exposes their time ranges to charts. */
import type { InjectionKey, Ref } from 'vue'
import type { SeriesPoints } from '#contract/history'
import type { TimeInterval } from '#contract/prometheus'

/** Provided by `useSeries` to all descendant charts, so that every chart labels points from Prometheus. */
export const BACKFILLED_RANGES: InjectionKey<Readonly<Ref<readonly TimeInterval[]>>> = Symbol('borrowed')
export const BACKFILL_SOURCE = 'Prometheus'

const keyOf = ({ key: { nodeId, metric, peerId } }: SeriesPoints): string => JSON.stringify([nodeId, metric, peerId])

/**
 * Merges into one series per key. All get the larger step, since one series' step may be used to detect gaps in
 * another.
 */
export function mergeBackfill(
  recorded: readonly SeriesPoints[],
  backfill: readonly SeriesPoints[],
): readonly SeriesPoints[] {
  if (backfill.length === 0) return recorded
  const stepMs = Math.max(...backfill.map((each) => each.stepMs))
  return [...Map.groupBy([...recorded, ...backfill], keyOf).values()].flatMap((parts) => {
    const points = parts
      .flatMap((part) => part.atMs.map((atMs, i) => ({ atMs, part, i })))
      .sort((one, other) => one.atMs - other.atMs)
    const column = (name: 'minimum' | 'maximum' | 'last'): number[] =>
      points.map(({ part, i }) => part[name][i] ?? Number.NaN)
    return parts
      .slice(0, 1)
      .map((first) => ({
        key: first.key,
        atMs: points.map(({ atMs }) => atMs),
        minimum: column('minimum'),
        maximum: column('maximum'),
        last: column('last'),
        stepMs: Math.max(stepMs, first.stepMs),
      }))
  })
}
