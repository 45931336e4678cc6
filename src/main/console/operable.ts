/** A cluster as operations see it, managed or attached, with the verbs that other modules add. */
import { readableServices } from '#contract/operation-settings'
import { promotionTimes } from '#core/leadership'
import { asTranslations, textOf, type Result, type Translations } from '#core/base'
import { canFire } from './engines'
import { refusedIfUntested } from './engines/untested-verbs'
import { refusedIfUntrusted } from './engines/untrusted-verbs'
import { withMaintenanceVerb } from './maintenance/verb'
import type { Modules } from './modules'
import { addVerb } from './operations/add'
import type { Registrar } from './operations/add/hook'
import { declareLostVerb } from './operations/declare-lost'
import type { OperableCluster } from './operations/ports'

const whyFailed = (result: Result<unknown>): Translations | null =>
  result.ok ? null : asTranslations(textOf(result.error, 'message'))

function registrarOf({ clusters, engines, operations }: Modules, clusterId: string): Registrar {
  const { handlers } = engines.engines
  return {
    otherClusterAt: (endpoints) =>
      clusters.registry
        .list()
        .find(
          ({ id }) =>
            id !== clusterId && clusters.placements.membersOf(id).some(({ endpoint }) => endpoints.includes(endpoint)),
        )?.name,
    addEndpoint: async (endpoint) => whyFailed(await handlers['engines.addEndpoint']({ clusterId, endpoint })),
    forget: async (nodeId) => whyFailed(await handlers['engines.forget']({ clusterId, nodeId })),
    setService: (nodeId, service) => whyFailed(operations.settings.saveApproved(clusterId, nodeId, service)),
  }
}

async function withAllVerbs(modules: Modules, clusterId: string): Promise<OperableCluster | null> {
  const { managed, traffic } = modules
  const { registry, live, leadership } = modules.clusters
  const { engines } = modules.engines
  await modules.engines.loaded()
  const info = registry.get(clusterId)
  if (info?.isManaged) return withMaintenanceVerb(await managed.operable(info))
  const cluster = info && (await engines.operable(info, () => live.view(clusterId)))
  const own = canFire('primary-unconfirmed', engines.attached(clusterId)) ? [traffic.discovery.confirmVerb] : []
  return withMaintenanceVerb(
    cluster && {
      ...cluster,
      verbs: async () => [
        ...(await cluster.verbs()),
        ...own,
        ...(cluster.addHook
          ? [refusedIfUntested(addVerb(cluster.addHook, registrarOf(modules, clusterId), cluster.syntax))]
          : []),
        ...(cluster.readFiles ? [declareLostVerb(leadership.add)] : []),
      ],
      lastResponses: () => leadership.lastReports(clusterId),
      readable: () => readableServices(modules.operations.settings.settings(clusterId).services),
      runs: () => modules.operations.operations.runsOf(clusterId),
      promotedAtMs: () => promotionTimes(leadership.of(clusterId).terms),
    },
  )
}

/** Whatever a plan or its gate observes is not quiet, nor is the store whose state its observations carry. */
export async function operableCluster(modules: Modules, clusterId: string): Promise<OperableCluster | null> {
  const { live, refresh } = modules.clusters
  const cluster = await withAllVerbs(modules, clusterId)
  if (cluster === null) return null
  const observe: OperableCluster['observe'] = async () => {
    const storeId = modules.engines.dependencies.dependencyOf(clusterId)
    live.wake(clusterId)
    if (storeId !== null) {
      live.wake(storeId)
      await refresh(storeId)
    }
    const view = await cluster.observe()
    // The leadership history learns of polls only once they are published.
    live.flush(clusterId)
    return view
  }
  const settings = await modules.readiness.checker.settingsReader(clusterId)
  const assess = await modules.readiness.checker.assessor(clusterId)
  const verbs: OperableCluster['verbs'] = async () => (await cluster.verbs()).map(refusedIfUntrusted)
  return { ...cluster, verbs, observe, ...(settings && { settings }), ...(assess && { assess }) }
}
