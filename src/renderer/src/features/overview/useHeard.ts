import { onScopeDispose, shallowRef, watch, type Ref } from 'vue'
import type { ClusterInfo } from '../../../../contract/clusters'
import { useConnection, useConsole } from '../../composables'
import { STARTED, STOPPED, stretchesOf, STRIP_POINTS, type Span, type Stretch } from './strip'

/**
 * Rows that only scroll past read nothing. The others wait for different times, so that the console is not asked by all
 * at once.
 */
export const READ = { everyMs: 60_000, afterMsMin: 250, spreadMs: 600, switchesMax: 100 } as const

/** What the history tells of a cluster along the axis; empty until it is read. */
export function useHeard(
  { id: clusterId, createdAtMs }: ClusterInfo,
  axis: () => Span,
): Readonly<Ref<readonly Stretch[]>> {
  const client = useConsole()
  const connection = useConnection()
  const stretches = shallowRef<readonly Stretch[]>([])
  let timer: ReturnType<typeof setTimeout> | undefined
  let latest: Span | undefined
  let movedAtMs = 0
  const readSoon = (): void =>
    void (timer ??= setTimeout(() => void read(), READ.afterMsMin + Math.random() * READ.spreadMs))
  async function read(): Promise<void> {
    timer = undefined
    // While the time bar is dragged, the console is left to the rows' own moments.
    if (performance.now() - movedAtMs < READ.afterMsMin) return readSoon()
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
    const [up, switches] = await Promise.all([
      client.call('history.series', { clusterId, metrics: ['up'], nodeIds: null, ...span, pointsMax: STRIP_POINTS }),
      client.call('history.events', { filter, beforeId: null, limit: READ.switchesMax }),
    ])
    if (span === latest)
      stretches.value = stretchesOf(
        { ...span, fromMs: Math.max(span.fromMs, createdAtMs) },
        up.ok ? up.value.series : [],
        switches.ok ? switches.value.events : [],
      )
  }
  watch(
    [() => Math.floor(axis().toMs / READ.everyMs), () => connection.state],
    () => {
      movedAtMs = performance.now()
      if (connection.state === 'connected') readSoon()
    },
    { immediate: true },
  )
  onScopeDispose(() => clearTimeout(timer))
  return stretches
}
