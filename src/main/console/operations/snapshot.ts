/** Takes the snapshot of a cluster from which plans are derived, and in which the gate judges. */
import { controlledServices } from '#contract/operation-settings'
import type { OperableCluster, OperationsPorts } from './ports'
import type { ClusterSnapshot } from './verb'

/** A snapshot is stored with its plan, and a member may report thousands. */
const LAST_GROUPS_MAX = 100

export function snapshotOf(cluster: OperableCluster, ports: OperationsPorts, view = cluster.view()): ClusterSnapshot {
  const { services, operatorUser, replicationUser } = ports.settings(cluster.info.id)
  const { moment, derivation } = view
  const succession = ports.fleet.successionOf(cluster.info.id)
  return {
    info: cluster.info,
    moment,
    derivation,
    services: controlledServices(services),
    operatorUser: operatorUser ?? cluster.monitoringUser,
    lacksOperator: operatorUser === null,
    replicationUser,
    ...(succession && { succession }),
    promotedAtMs: cluster.promotedAtMs?.() ?? {},
    lastResponses: (cluster.lastResponses?.() ?? [])
      .filter(
        (last) =>
          !moment.observations.some(({ nodeId, reachability }) => nodeId === last.nodeId && reachability === 'ok'),
      )
      .map((last) => ({ ...last, groups: last.groups.slice(0, LAST_GROUPS_MAX) })),
  }
}
