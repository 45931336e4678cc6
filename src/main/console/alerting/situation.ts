/** What the gate would know of an attached cluster now, without waiting for a member or a host. */
import { controlledServices } from '#contract/operation-settings'
import type { ClustersModule } from '../clusters/module'
import type { Situation } from '../operations/gate/situation'
import type { OperationsModule } from '../operations/module'
import { responds } from '../operations/restart/readiness'
import type { IncidentSnapshot } from './incidents'

/** Null for a managed cluster, whose members always return through their own protocol. */
export function knownSituation(
  { registry, live, leadership, resolutions }: ClustersModule,
  { settings, fleetHooks, operations }: OperationsModule,
  { moment, derivation }: IncidentSnapshot,
): Situation | null {
  const { clusterId } = moment
  const info = registry.get(clusterId)
  if (info === null || info.isManaged) return null
  const { services, operatorUser, replicationUser } = settings.settings(clusterId)
  const succession = resolutions.successionOf(clusterId)
  return {
    cluster: {
      info,
      moment,
      derivation,
      services: controlledServices(services),
      operatorUser,
      replicationUser,
      lastResponses: leadership.lastReports(clusterId).filter(({ nodeId }) => !responds(moment, nodeId)),
      leadership: leadership.of(clusterId),
      ...(succession && { succession }),
    },
    subject: { ...live.whole(clusterId), derivation, isPaused: info.paused },
    out: fleetHooks.outIn(clusterId),
    routes: fleetHooks.routesOf(clusterId),
    dependents: [],
    lacksStore: false,
    hosts: new Map(),
    starts: operations.examiner.startsIn(moment),
  }
}
