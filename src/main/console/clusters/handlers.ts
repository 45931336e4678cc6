/** Handlers of contract/clusters.ts. */
import { fail, ok } from '../../../core/base'
import type { ClusterInfo, clustersContract } from '../../../contract/clusters'
import type { Handlers } from '../../../wire/handlers'
import type { Live } from '../live'
import type { Registry } from '../registry'
import type { Topic } from '../../../wire/topic'

export interface ClusterHandlersOptions {
  readonly registry: Registry
  readonly live: Live
  readonly lists: Topic<readonly ClusterInfo[]>
}

export function clusterHandlers({ registry, live, lists }: ClusterHandlersOptions): Handlers<typeof clustersContract> {
  return {
    'clusters.list': () => ok(registry.list()),
    'clusters.rename': ({ clusterId, name }) => registry.rename(clusterId, name),
    'clusters.group': ({ clusterId, group }) => registry.group(clusterId, group),
    'clusters.mark': ({ clusterId, critical }) => registry.setCritical(clusterId, critical),
    'clusters.zone': ({ clusterId, nodeId, zone }) => {
      if (!live.view(clusterId).moment.expected.some(({ id }) => id === nodeId))
        return fail('not-found', 'There is no such member.')
      const saved = registry.zone(clusterId, nodeId, zone)
      live.expected(clusterId)
      return saved
    },
    'clusters.order': ({ clusterIds }) => registry.order(clusterIds),
    'clusters.view': ({ clusterId }) =>
      registry.get(clusterId) ? ok(live.view(clusterId)) : fail('not-found', 'There is no such cluster.'),
    'clusters.watch': (_input, sink) => {
      sink.push(registry.list())
      return ok(lists.subscribe((list) => sink.push(list)))
    },
    'clusters.views': (_input, sink) => ok(live.watch(sink.push)),
  }
}
