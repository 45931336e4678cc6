/** The stretch of time shown of a cluster, following the time bar. */
import { shallowRef, toValue, watch, type MaybeRefOrGetter, type ShallowRef } from 'vue'
import { useClusters } from '../clusters/clusters'
import { useTime } from '../time/time'
import { rangeAround, type TimeRange } from './range'
import { useSources } from './sources'

/** The stretches that a user can choose, in minutes. */
export const SPANS_MIN = [5, 15, 60, 360, 1440] as const
/** And with a Prometheus. */
export const LONG_SPANS_MIN = [10_080, 43_200, 129_600] as const

/** `isOfSeries`: the stretch is for charts, which a Prometheus takes back beyond what is recorded. */
export function useTimeRange(
  spanMs: MaybeRefOrGetter<number>,
  clusterId: string,
  isOfSeries = true,
): Readonly<ShallowRef<TimeRange>> {
  const time = useTime()
  const clusters = useClusters()
  const sources = useSources()
  const recordedFromMs = (): number =>
    isOfSeries && sources.of(clusterId) !== null
      ? 0
      : Math.max(time.recordedFromMs ?? 0, clusters.byId(clusterId)?.createdAtMs ?? 0)
  const range = shallowRef(rangeAround(null, time.viewMs, Date.now(), toValue(spanMs), recordedFromMs()))
  watch(
    [() => time.viewMs, () => time.nowMs, () => toValue(spanMs), recordedFromMs],
    ([viewMs, nowMs, span, fromMs], [, , spanBefore]) => {
      const next = rangeAround(span === spanBefore ? range.value : null, viewMs, nowMs, span, fromMs)
      if (next.fromMs !== range.value.fromMs || next.toMs !== range.value.toMs) range.value = next
    },
  )
  return range
}
