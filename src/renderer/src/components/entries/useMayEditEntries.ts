import { computed, type ComputedRef } from 'vue'
import { probesEntries } from '#core/observe'
import { useAccess, useClusters, useEngines, useTime } from '../../composables'

/** True if the cluster can have entry points, and this user may change them now. */
export function useMayEditEntries(clusterId: () => string): ComputedRef<boolean> {
  const [access, clusters, engines, time] = [useAccess(), useClusters(), useEngines(), useTime()]
  return computed(() => {
    const cluster = clusters.byId(clusterId())
    const isOwn = cluster !== null && cluster.site === undefined && !cluster.recording && time.isLive
    const engine = engines.value.find(({ id }) => id === cluster?.kind)
    return isOwn && access.can('admin', cluster.id) && probesEntries(engine)
  })
}
