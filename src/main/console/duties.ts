/** What stops with the console, the gravest first. The desktop shows it before it quits. */
import type { Duties } from '#contract/host'
import { isRunning } from '#contract/plans'
import { receiverResource } from './alerting/health/receivers/resource'
import { functionResource } from './functions/resource'
import type { Modules } from './modules'
import { isEnabled, nameOf, type Resource } from './platform/resources/define'
import { siteResource } from './sites/resource'
import { serviceResource } from './traffic/discovery/resource'
import { routeResource } from './traffic/routes/resource'

export function dutiesOf({ platform, clusters, managed, operations }: Modules): Duties {
  const enabled = (kind: Resource): string[] =>
    platform.resources
      .controllerOf(kind)
      .all()
      .flatMap((each) => (isEnabled(each) ? nameOf(kind, each) : []))
  const clustersWith = (test: (id: string) => boolean): string[] =>
    clusters.registry.list().flatMap(({ id, name, paused }) => (!paused && test(id) ? name : []))
  return {
    operations: clustersWith((id) => isRunning(operations.operations.latestRun(id) ?? { state: 'done' })),
    clusters: clustersWith(() => true),
    sites: enabled(siteResource),
    receivers: enabled(receiverResource),
    functions: enabled(functionResource),
    services: enabled(serviceResource),
    routes: enabled(routeResource),
    members: clustersWith((id) => managed.clusters.cluster(id)?.hasLocalMembers === true),
  }
}
