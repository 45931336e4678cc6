/** Points that come from a Prometheus, and how charts learn where they lie. */
import type { InjectionKey, Ref } from 'vue'
import type { SeriesPoints } from '../../../../contract/history'
import type { Stretch } from '../../../../contract/prometheus'

/** `useSeries` provides it to the charts below its component, so that none can show such points without saying so. */
export const BORROWED: InjectionKey<Readonly<Ref<readonly Stretch[]>>> = Symbol('borrowed')
export const LENDER = 'Prometheus'

const keyOf = ({ key: { nodeId, metric, peerId } }: SeriesPoints): string => JSON.stringify([nodeId, metric, peerId])

/** One series for each key. All get the wider step, since the step of one series may tell the gaps of another. */
export function withBorrowed(own: readonly SeriesPoints[], borrowed: readonly SeriesPoints[]): readonly SeriesPoints[] {
  if (borrowed.length === 0) return own
  const stepMs = Math.max(...borrowed.map((each) => each.stepMs))
  return [...Map.groupBy([...own, ...borrowed], keyOf).values()].flatMap((parts) => {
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
