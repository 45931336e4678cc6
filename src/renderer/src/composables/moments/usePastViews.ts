/** Recordings leave out the groups of a cluster that has many. The console derives the past of such a cluster. */
import { shallowReactive, watch } from 'vue'
import type { ClusterView } from '../../../../contract/clusters'
import type { Failure } from '../../../../core/base'
import { useConsole } from '../connection/console'
import { useTime } from '../time/time'

/** While the past is played or dragged, the console gets this long between two calls for its own work. */
const PAUSE_MS = 250

export function usePastViews(clusterIds: () => readonly string[]) {
  const [client, time] = [useConsole(), useTime()]
  const views = shallowReactive(new Map<string, ClusterView>())
  const failures = shallowReactive(new Map<string, Failure>())
  const asking = new Set<string>()
  const shownMs = (): number | null => (time.viewMs === null ? null : Math.round(time.viewMs))

  async function ask(clusterId: string): Promise<void> {
    const atMs = shownMs()
    if (atMs === null || asking.has(clusterId) || views.get(clusterId)?.moment.atMs === atMs) return
    asking.add(clusterId)
    const result = await client.call('groups.view', { clusterId, atMs, groupId: null })
    if (result.ok && !time.isLive) views.set(clusterId, result.value)
    if (result.ok) failures.delete(clusterId)
    else failures.set(clusterId, result.error)
    setTimeout(() => {
      asking.delete(clusterId)
      if (shownMs() !== atMs) void ask(clusterId)
    }, PAUSE_MS)
  }
  watch([shownMs, clusterIds], () => {
    if (time.isLive) return views.clear()
    for (const clusterId of clusterIds()) void ask(clusterId)
  })
  return { views, failures, isShown: (clusterId: string): boolean => views.get(clusterId)?.moment.atMs === shownMs() }
}
