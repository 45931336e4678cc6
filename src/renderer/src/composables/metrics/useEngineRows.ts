import { computed, type ComputedRef } from 'vue'
import { useClusters } from '../clusters/clusters'
import { useEngines } from '../clusters/useEngines'
import { engineRows, type Percentile, type MetricRow } from './rows'

/**
 * Returns the rows that a cluster's engine declares, in its order; null for a managed cluster. Empty until the engines
 * have loaded.
 */
export function useEngineRows(
  clusterId: string,
  percentile: () => Percentile,
): ComputedRef<readonly MetricRow[] | null> {
  const [clusters, engines] = [useClusters(), useEngines()]
  return computed(() => {
    const cluster = clusters.byId(clusterId)
    if (cluster?.isManaged !== false) return null
    const metrics = engines.value.length === 0 ? [] : engines.value.find(({ id }) => id === cluster.kind)?.metrics
    return metrics === undefined ? null : engineRows(metrics, percentile())
  })
}
