/** Tells the guard which cluster the things of each module belong to. */
import { affectedClusterIds } from '#contract/incidents'
import { fullNameOf } from '#contract/sites'
import type { Guard } from '#wire/handlers'
import { createGuard, pathsAndHostsOf } from './access'
import type { Modules } from './modules'
import { siteOfInput } from './sites'

export function openGuard(modules: Modules): Guard {
  const { options } = modules.platform
  const { registry } = modules.clusters
  const { dependencies } = modules.engines
  const { health, incidents } = modules.alerting
  const { sites } = modules.sites
  return createGuard({
    configFile: options.config?.file,
    cluster: registry.get,
    membersOf: (clusterId) => (registry.get(clusterId) ? modules.clusters.placements.membersOf(clusterId) : []),
    clusters: () => [...registry.list(), ...registry.detached()],
    nameOf: (clusterId) => {
      const cluster = registry.get(clusterId) ?? sites.cluster(clusterId) ?? registry.former(clusterId)
      return cluster ? fullNameOf(cluster) : undefined
    },
    siteOfInput,
    site: (name) => {
      const site = sites.get(name)
      return site && { url: site.entry.url, isPrivileged: site.mirror.server?.role !== 'viewer' }
    },
    clustersAt: (site) => sites.get(site)?.mirror.clusters ?? [],
    dependencyOf: (clusterId) => dependencies.dependencyOf(clusterId),
    clusterOfPlan: (id) =>
      modules.operations.operations.clusterOf(id) ??
      modules.operations.approvals.get(id)?.clusterId ??
      sites.mirrorOf(id)?.runs.get(id)?.plan.clusterId ??
      null,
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
