import { computed, onScopeDispose, shallowRef, watch, type Ref } from 'vue'
import type { Segment, Span } from '../../../../contract/availability'
import type { ClusterInfo } from '../../../../contract/clusters'
import { useConnection, useConsole, useSites } from '../../composables'

/**
 * Rows that only scroll past fetch nothing. The others are staggered, so that they do not all query the console at the
 * same time. A site is queried rarely, and whenever the state of its cluster changes.
 */
const REFRESH = { everyMs: 60_000, ofSiteEveryMs: 900_000, afterMsMin: 250, spreadMs: 600 } as const

/** Returns a cluster's availability along the axis, from history; empty until it is loaded. */
export function useAvailability(
  { id: clusterId, site }: ClusterInfo,
  axis: () => Span,
): Readonly<Ref<readonly Segment[]>> {
  const [client, connection, sites] = [useConsole(), useConnection(), useSites()]
  const everyMs = site === undefined ? REFRESH.everyMs : REFRESH.ofSiteEveryMs
  const segments = shallowRef<readonly Segment[]>([])
  /** What the summary of a site's cluster implies for the time since the last query. */
  const presentKind = computed((): Segment['kind'] => {
    const state = sites.summaryOf(clusterId)?.status.state ?? 'unknown'
    return state === 'stopped' ? state : ['quorate', 'at-risk', 'no-quorum'].includes(state) ? 'well' : 'no-word'
  })
  let timer: ReturnType<typeof setTimeout> | undefined
  let latest: Span | undefined
  let movedAtMs = 0
  const scheduleRead = (): void =>
    void (timer ??= setTimeout(() => void read(), REFRESH.afterMsMin + Math.random() * REFRESH.spreadMs))
  async function read(): Promise<void> {
    timer = undefined
    // While the time bar is dragged, the rows' requests for their moments have priority.
    if (performance.now() - movedAtMs < REFRESH.afterMsMin) return scheduleRead()
    const span = (latest = { fromMs: Math.floor(axis().fromMs), toMs: Math.ceil(axis().toMs) })
    const found = await client.call('clusters.availability', { clusterId, ...span })
    if (span === latest && found.ok) segments.value = found.value
  }
  watch(
    [() => Math.floor(axis().toMs / everyMs), () => connection.state, presentKind],
    ([, , kind], [, , kindBefore]) => {
      const last = segments.value.at(-1)
      if (last && kindBefore !== undefined && kind !== kindBefore)
        segments.value = [
          ...segments.value,
          { kind: kindBefore, fromMs: last.toMs, toMs: Math.max(last.toMs, axis().toMs) },
        ]
      movedAtMs = performance.now()
      if (connection.state === 'connected') scheduleRead()
    },
    { immediate: true },
  )
  onScopeDispose(() => clearTimeout(timer))
  // The present extends until the next refresh.
  return computed(() => {
    const last = segments.value.at(-1)
    if (last === undefined) return []
    const kind = site === undefined ? last.kind : presentKind.value
    const [before, fromMs] =
      kind === last.kind ? [segments.value.slice(0, -1), last.fromMs] : [segments.value, last.toMs]
    return [...before, { kind, fromMs, toMs: site === undefined ? last.toMs + everyMs : Infinity }]
  })
}
