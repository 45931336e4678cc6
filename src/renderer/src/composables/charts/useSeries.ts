/**
 * Recorded points of some metrics over a stretch of time, read again as time goes on. What was not recorded comes
 * later, if the cluster has a Prometheus.
 */
import { computed, onScopeDispose, provide, shallowRef, toValue, watch, type MaybeRefOrGetter, type Ref } from 'vue'
import type { Failure } from '../../../../core/base'
import type { Metric, SeriesPoints, SeriesQuery } from '../../../../contract/history'
import type { Borrowed } from '../../../../contract/prometheus'
import { useConsole } from '../connection/console'
import { BORROWED, withBorrowed } from './borrowed'
import type { TimeRange } from './range'
import { useSources } from './sources'

const LIMITS = {
  /** About one point for each pixel of a broad chart. */
  pointsMax: 900,
  /** While live a chart is read again this often; a long stretch moves less, so it is read less often. */
  readEveryMsMin: 1_900,
  readEveryShare: 1 / 400,
  /** A stretch that grows with a young cluster counts as the same one up to so much. */
  spanShare: 0.1,
} as const

/** `nodeIds` null: of all members. */
export function useSeries(
  clusterId: string,
  metrics: Readonly<Ref<readonly Metric[]>>,
  range: Readonly<Ref<TimeRange>>,
  nodeIds: MaybeRefOrGetter<string[] | null> = null,
  pointsMax = (): number => LIMITS.pointsMax,
) {
  const client = useConsole()
  const series = shallowRef<readonly SeriesPoints[] | null>(null)
  const sources = useSources()
  const borrowed = shallowRef<Borrowed | null>(null)
  provide(
    BORROWED,
    computed(() => borrowed.value?.stretches ?? []),
  )
  const failure = shallowRef<Failure | null>(null)
  let run: AbortController | null = null
  let read: { readonly metrics: readonly Metric[]; readonly spanMs: number; readonly toMs: number } | null = null

  async function borrow(query: SeriesQuery, signal: AbortSignal): Promise<void> {
    const result = await client.call('prometheus.series', query, { signal })
    if (signal.aborted) return
    if (result.ok) borrowed.value = result.value.series.length > 0 ? result.value : null
    const failed = result.ok ? result.value.failure : result.error
    // A chart that needed nothing does not tell that Prometheus is well.
    if (failed !== null || borrowed.value !== null) sources.failures.set(clusterId, failed)
  }
  async function fetchNow(): Promise<void> {
    run?.abort()
    const mine = (run = new AbortController())
    const { fromMs, toMs } = range.value
    const wanted = metrics.value
    read = { metrics: wanted, spanMs: toMs - fromMs, toMs }
    const query = {
      clusterId,
      metrics: [...wanted],
      nodeIds: toValue(nodeIds),
      fromMs: Math.max(0, Math.round(fromMs)),
      toMs: Math.round(toMs),
      pointsMax: pointsMax(),
    }
    const recorded = client.call('history.series', query, { signal: mine.signal })
    if (sources.of(clusterId) !== null) void borrow(query, mine.signal)
    const result = await recorded
    if (run !== mine) return
    failure.value = result.ok ? null : result.error
    if (result.ok) series.value = result.value.series
  }
  watch([metrics, range], ([wanted, { fromMs, toMs }]) => {
    const spanMs = toMs - fromMs
    const fresh =
      read !== null && read.metrics === wanted && Math.abs(read.spanMs - spanMs) <= spanMs * LIMITS.spanShare
    if (!fresh && read?.metrics !== wanted) series.value = null
    if (!fresh) borrowed.value = null
    const moved = Math.abs(toMs - (read?.toMs ?? 0))
    if (!fresh || moved >= Math.max(LIMITS.readEveryMsMin, spanMs * LIMITS.readEveryShare)) void fetchNow()
  })
  watch(
    () => toValue(nodeIds)?.join(),
    () => void fetchNow(),
    { immediate: true },
  )
  watch(
    () => sources.of(clusterId),
    () => {
      borrowed.value = null
      void fetchNow()
    },
  )
  onScopeDispose(() => run?.abort())
  return {
    series: computed(() =>
      borrowed.value === null ? series.value : withBorrowed(series.value ?? [], borrowed.value.series),
    ),
    failure,
  }
}
