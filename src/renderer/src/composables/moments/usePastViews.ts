/** Past views of clusters with many groups. Recordings omit their groups, so the console derives these views. */
import { shallowReactive, watch } from 'vue'
import type { ClusterView } from '#contract/clusters'
import type { Failure } from '#core/base'
import { useConsole } from '../connection/console'
import { useTime } from '../time/time'

/** The least delay between calls during playback or scrubbing, which leaves the console time for its own work. */
const THROTTLE_MS = 250

export function usePastViews(clusterIds: () => readonly string[]) {
  const [client, time] = [useConsole(), useTime()]
  const views = shallowReactive(new Map<string, ClusterView>())
  const failures = shallowReactive(new Map<string, Failure>())
  const inFlight = new Set<string>()
  const shownMs = (): number | null => (time.viewMs === null ? null : Math.round(time.viewMs))

  async function fetchView(clusterId: string): Promise<void> {
    const atMs = shownMs()
    if (atMs === null || inFlight.has(clusterId) || views.get(clusterId)?.moment.atMs === atMs) return
    inFlight.add(clusterId)
    const askedAtMs = performance.now()
    const result = await client.call('groups.view', { clusterId, atMs, groupId: null })
    if (result.ok && !time.isLive) views.set(clusterId, result.value)
    if (result.ok) failures.delete(clusterId)
    else failures.set(clusterId, result.error)
    setTimeout(
      () => {
        inFlight.delete(clusterId)
        if (shownMs() !== atMs) void fetchView(clusterId)
      },
      Math.max(THROTTLE_MS, performance.now() - askedAtMs),
    )
  }
  watch([shownMs, clusterIds], () => {
    if (time.isLive) return views.clear()
    for (const clusterId of clusterIds()) void fetchView(clusterId)
  })
  return { views, failures, isShown: (clusterId: string): boolean => views.get(clusterId)?.moment.atMs === shownMs() }
}
