/** Handlers of contract/clusters.ts. */
import type { ClusterInfo, clustersContract } from '#contract/clusters'
import { fail, ok, t } from '#core/base'
import type { Handlers } from '#wire/handlers'
import type { Topic } from '#wire/topic'
import { renameNotes, type ConfigFile } from './named-limits'
import type { StatusSources } from './status'

export interface ClusterHandlersOptions extends Pick<StatusSources, 'registry' | 'live'> {
  readonly lists: Topic<readonly ClusterInfo[]>
  readonly config: () => ConfigFile | undefined
}

export function clusterHandlers(
  options: ClusterHandlersOptions,
): Omit<Handlers<typeof clustersContract>, 'clusters.status'> {
  const { registry, live, lists, config } = options
  return {
    'clusters.list': () => ok(registry.list()),
    'clusters.rename': ({ clusterId, name }) => {
      const notes = renameNotes(config(), registry.get(clusterId)?.name ?? name, name)
      const renamed = registry.rename(clusterId, name)
      return renamed.ok ? ok({ notes }) : renamed
    },
    'clusters.group': ({ clusterId, group }) => registry.set(clusterId, { group }),
    'clusters.mark': ({ clusterId, ...marks }) => registry.set(clusterId, marks),
    'clusters.order': ({ clusterIds }) => registry.order(clusterIds),
    'clusters.view': ({ clusterId }) =>
      registry.get(clusterId) ? ok(live.view(clusterId)) : fail('not-found', t`There is no such cluster.`),
    'clusters.watch': (_input, sink) => {
      sink.push(registry.list())
      return ok(lists.subscribe((list) => sink.push(list)))
    },
    'clusters.views': (_input, sink) => ok(live.watch(sink.push)),
  }
}
