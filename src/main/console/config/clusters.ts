/** Hands the settings of the declared clusters to the domains that use them. */
import { kubernetesAddressesOf } from '#contract/engines'
import { nameKey } from '#core/base'
import type { Config } from '#main/config'
import { daemonOf } from '#main/docker'
import { declaredClusters } from '../cluster-spec'
import { declareSettings } from '../cluster-spec/declared'
import type { DeclaredCluster } from '../cluster-spec/schema'
import type { Modules } from '../modules'

/** Returns the function that applies the keys `settings`, `rules` and `clusters`. */
export async function prepareClusters(config: Config, modules: Modules): Promise<() => void> {
  const { file, settings = {} } = config
  const clusters = declaredClusters(config)
  const prepared = await modules.engines.engines.prepareDeclared(file, clusters, !('clusters' in config.written))
  const idOf = (name: string): string => prepared.ids.get(nameKey(name)) ?? ''
  const byId = <Value>(pick: (cluster: DeclaredCluster) => Value): ReadonlyMap<string, Value> =>
    new Map(clusters.map((each) => [idOf(each.name), pick(each)]))
  return () => {
    modules.hosts.kubernetes.declareAllowed(
      clusters.flatMap(({ allowCommands, target }) =>
        allowCommands
          ? kubernetesAddressesOf(target).map((address) => [address, target.kubeconfig ?? null] as const)
          : [],
      ),
    )
    modules.hosts.daemonConsent.declare(
      clusters.flatMap(({ target }) => (target.compose ? daemonOf(target, target.compose.daemon) : [])),
    )
    modules.alerting.evaluator.batch(prepared.commit)
    modules.alerting.health.rules.declare(
      config,
      byId((each) => each),
    )
    declareSettings(modules.platform.resources, file, clusters, idOf)
    modules.platform.settings.declare(file, settings)
  }
}
