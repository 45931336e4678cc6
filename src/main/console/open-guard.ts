/** Tells the guard which cluster the things of each module belong to. */
import { affectedClusterIds } from '#contract/incidents'
import type { Guard } from '#wire/handlers'
import { createGuard, pathsAndHostsOf } from './access'
import type { Modules } from './modules'

export function openGuard(modules: Modules): Guard {
  const { options } = modules.platform
  const { registry } = modules.clusters
  const { dependencies } = modules.engines
  const { health, incidents } = modules.alerting
  return createGuard({
    configFile: options.config?.file,
    cluster: registry.get,
    clusters: () => [...registry.list(), ...registry.detached()],
    nameOf: (clusterId) => (registry.get(clusterId) ?? registry.former(clusterId))?.name,
    dependencyOf: (clusterId) => dependencies.dependencyOf(clusterId),
    clusterOfPlan: (id) =>
      modules.operations.operations.clusterOf(id) ?? modules.operations.approvals.get(id)?.clusterId ?? null,
    clusterOfSilence: (silenceId) => health.silences.list().find(({ id }) => id === silenceId)?.clusterId ?? null,
    clustersOfIncident: (id) => {
      const found = incidents.find(id)
      return found.ok ? affectedClusterIds(found.value) : []
    },
    modeOf: (clusterId) => modules.operations.settings.settings(clusterId).mode,
    inUse: (clusterId) =>
      pathsAndHostsOf(
        modules.engines.engines.targetOf(clusterId),
        modules.managed.clusters.cluster(clusterId)?.state(),
      ),
    redeemApproval: (...args) => modules.operations.approvals.redeem(...args),
    audit: modules.access.audit.record,
  })
}
