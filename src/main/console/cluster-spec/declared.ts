/** The settings of the declared clusters, as entries of their collections. */
import type { Login } from '#contract/engines'
import { operationSettingsCollection } from '../operations/settings'
import type { Collection, Resources } from '../platform/resources'
import { withDeclared } from '../platform/stored-secret/held'
import { canaryCollection } from '../engines/canary'
import { dependencyCollection } from '../engines/dependencies'
import { placementCollection } from '../clusters/placement'
import { prometheusCollection } from '../engines/prometheus'
import type { DeclaredCluster } from './schema'

const loginOf = (login: Login | null) =>
  login && { user: login.user, password: withDeclared({ kind: 'sealed' }, login.password) }

/** A declared cluster has none of the settings that are stored under its id. */
export function declareSettings(
  resources: Resources,
  file: string,
  clusters: readonly DeclaredCluster[],
  idOf: (name: string) => string,
): void {
  const ids = clusters.map(({ name }) => idOf(name))
  function declareIn<Entry extends object>(
    collection: Collection<Entry>,
    entriesOf: (cluster: DeclaredCluster, clusterId: string) => NoInfer<Entry>[],
  ): void {
    const entries = clusters.flatMap((each) => entriesOf(each, idOf(each.name)))
    collection.declare(file, entries, ids)
  }
  declareIn(resources.of(dependencyCollection), ({ dependsOn }, clusterId) =>
    dependsOn === null ? [] : [{ clusterId, on: idOf(dependsOn) }],
  )
  declareIn(
    resources.of(operationSettingsCollection),
    ({ mode, manager, capture, operator, replication, members }, clusterId) => {
      const services = members.flatMap(([nodeId, { service }]) => (service ? [{ nodeId, service }] : []))
      return [
        { clusterId, mode, manager, capture, operator: loginOf(operator), replication: loginOf(replication), services },
      ]
    },
  )
  declareIn(resources.of(placementCollection), ({ members }, clusterId) =>
    members.map(([nodeId, { service: _service, ...location }]) => ({ clusterId, nodeId, location })),
  )
  declareIn(resources.of(canaryCollection), ({ canary }, clusterId) =>
    canary ? [withDeclared({ clusterId, user: canary.login?.user ?? null }, canary.login?.password ?? '')] : [],
  )
  declareIn(resources.of(prometheusCollection), ({ prometheus }, clusterId) =>
    prometheus ? [withDeclared({ clusterId, source: prometheus.source }, prometheus.secret)] : [],
  )
}
