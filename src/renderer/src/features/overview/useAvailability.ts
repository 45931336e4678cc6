import { onScopeDispose, shallowRef, watch, type Ref } from 'vue'
import type { ClusterInfo } from '../../../../contract/clusters'
import { useConnection, useConsole } from '../../composables'
import { STARTED, STOPPED, segmentsOf, STRIP_POINTS, type Span, type Segment } from './strip'

/**
 * Rows that only scroll past fetch nothing. The others are staggered, so that they do not all query the console at the
 * same time.
 */
export const AVAILABILITY_REFRESH = { everyMs: 60_000, afterMsMin: 250, spreadMs: 600, switchesMax: 100 } as const

/** Returns a cluster's availability along the axis, from history; empty until it is loaded. */
export function useAvailability(
  { id: clusterId, createdAtMs }: ClusterInfo,
  axis: () => Span,
): Readonly<Ref<readonly Segment[]>> {
  const client = useConsole()
  const connection = useConnection()
  const segments = shallowRef<readonly Segment[]>([])
  let timer: ReturnType<typeof setTimeout> | undefined
  let latest: Span | undefined
  let movedAtMs = 0
  const scheduleRead = (): void =>
    void (timer ??= setTimeout(
      () => void read(),
      AVAILABILITY_REFRESH.afterMsMin + Math.random() * AVAILABILITY_REFRESH.spreadMs,
    ))
  async function read(): Promise<void> {
    timer = undefined
    // While the time bar is dragged, the rows' requests for their moments have priority.
    if (performance.now() - movedAtMs < AVAILABILITY_REFRESH.afterMsMin) return scheduleRead()
    const span = (latest = { fromMs: Math.floor(axis().fromMs), toMs: Math.ceil(axis().toMs) })
    const filter = {
      clusterId,
      nodeIds: [],
      kinds: [STOPPED, STARTED],
      severities: [],
      text: '',
      fromMs: null,
      toMs: span.toMs,
    }
    const [up, lifecycleEvents] = await Promise.all([
      client.call('history.series', { clusterId, metrics: ['up'], nodeIds: null, ...span, pointsMax: STRIP_POINTS }),
      client.call('history.events', { filter, beforeId: null, limit: AVAILABILITY_REFRESH.switchesMax }),
    ])
    if (span === latest)
      segments.value = segmentsOf(
        { ...span, fromMs: Math.max(span.fromMs, createdAtMs) },
        up.ok ? up.value.series : [],
        lifecycleEvents.ok ? lifecycleEvents.value.events : [],
      )
  }
  watch(
    [() => Math.floor(axis().toMs / AVAILABILITY_REFRESH.everyMs), () => connection.state],
    () => {
      movedAtMs = performance.now()
      if (connection.state === 'connected') scheduleRead()
    },
    { immediate: true },
  )
  onScopeDispose(() => clearTimeout(timer))
  return segments
}
