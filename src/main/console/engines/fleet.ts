/** Tells the gate what the engines' processes look like, and which clusters depend on which. */
import type { ProcessSignature } from '#core/host'
import type { ClustersModule } from '../clusters/module'
import type { OperationsModule } from '../operations/module'
import type { Dependencies } from './dependencies'
import { ENGINES } from './driver-table'

interface Needs {
  readonly clusters: ClustersModule
  readonly operations: OperationsModule
}

async function signatures(): Promise<Map<string, ProcessSignature>> {
  const loaded = await Promise.all(ENGINES.map(async (each) => (await each.loadDiscovery?.())?.DISCOVERY.traces))
  return new Map(ENGINES.flatMap(({ id }, i) => (loaded[i] && !loaded[i].isAlsoAgent ? [[id, loaded[i]]] : [])))
}

export function registerWithGate({ clusters, operations }: Needs, dependencies: Dependencies): void {
  const { registry, live } = clusters
  const outlastsStore = (clusterId: string): boolean =>
    live
      .view(clusterId)
      .moment.observations.some(({ groups }) => groups.some((each) => each.hasFailsafe ?? each.failover === 'paused'))
  operations.fleetHooks.signatures.register(signatures)
  operations.fleetHooks.dependentsOf.register(async (clusterId) => {
    const others = registry.list().filter(({ id, paused }) => id !== clusterId && !paused && !outlastsStore(id))
    const stores = await Promise.all(others.map(({ id }) => dependencies.storeOf(id)))
    return others.flatMap(({ name }, i) => (stores[i] === clusterId ? name : []))
  })
  operations.fleetHooks.lacksStore.register(
    async (clusterId) => (await dependencies.needsStore(clusterId)) && (await dependencies.storeOf(clusterId)) === null,
  )
}
