/** Hands the settings of the declared clusters to the domains that use them. */
import { kubernetesAddressesOf } from '../../../../contract/engines'
import { nameKey } from '../../../../core/base'
import type { Config, DeclaredCluster } from '../../../config'
import type { Kubernetes } from '../../../kubernetes'
import type { Canaries } from '../../clusters/canary'
import type { Recorder } from '../../clusters'
import type { Dependencies } from '../../clusters/dependencies'
import type { Engines } from '../../engines'
import type { OperationSettingsStore } from '../../operations/settings'
import type { Placements } from '../../clusters/placement'
import type { Prometheus } from '../../clusters/prometheus'
import type { SettingsStore } from '../system'

export interface ClusterDomains {
  readonly engines: Engines
  readonly kubernetes: Kubernetes
  readonly canaries: Canaries
  readonly dependencies: Dependencies
  readonly operationSettings: OperationSettingsStore
  readonly placements: Placements
  readonly prometheus: Prometheus
  readonly recorder: Recorder
  readonly settings: SettingsStore
}

/** Applies the keys `settings`, `rules` and `clusters`. All domains change in one step, so no poll sees a mixture. */
export async function declareClusters(config: Config, domains: ClusterDomains): Promise<void> {
  const { file, clusters = [], rules = {}, settings = {} } = config
  const prepared = await domains.engines.prepareDeclared(file, clusters)
  const idOf = (name: string): string => prepared.ids.get(nameKey(name)) ?? ''
  const byId = <Value>(pick: (cluster: DeclaredCluster) => Value): ReadonlyMap<string, Value> =>
    new Map(clusters.map((each) => [idOf(each.name), pick(each)]))
  domains.kubernetes.declareAllowed(
    clusters.flatMap(({ allowCommands, target }) =>
      allowCommands
        ? kubernetesAddressesOf(target).map((address) => [address, target.kubeconfig ?? null] as const)
        : [],
    ),
  )
  domains.recorder.batch(prepared.commit)
  domains.recorder.health.rules.declare(
    file,
    rules,
    byId((each) => each),
  )
  domains.dependencies.declare(byId(({ dependsOn }) => (dependsOn === null ? null : idOf(dependsOn))))
  domains.operationSettings.declare(byId((each) => each))
  domains.placements.declare(byId(({ members }) => members))
  domains.canaries.declare(byId(({ canary }) => canary))
  domains.prometheus.declare(byId(({ prometheus }) => prometheus))
  domains.settings.declare(file, settings)
}
