/** Resolves the cluster that a command names. */
import type { ClusterInfo } from '#contract/clusters'
import { fail, lookUpCluster, ok, type Result } from '#core/base'
import type { ConsoleClient } from '#wire/client'

type Named = Pick<ClusterInfo, 'id' | 'name'> & Partial<Pick<ClusterInfo, 'isManaged'>>
/** The kind of cluster that a command works on. */
type Kind = 'managed' | 'attached'

const HOW_TO_ADD = {
  managed: 'Create one with `quorate cluster up`.',
  attached: 'Attach one with `quorate cluster attach ADDRESS`.',
  any: 'Attach one with `quorate cluster attach ADDRESS`, or create one with `quorate cluster up`.',
} as const
export const NO_CLUSTERS = `There are no clusters. ${HOW_TO_ADD.any}`

/** Finds a cluster by name or id. Without a name, returns the only one. A failure lists the candidates. */
export function findCluster<Cluster extends Named>(
  clusters: readonly Cluster[],
  name: string | undefined,
  kind?: Kind,
  noun = kind === undefined ? 'cluster' : `${kind} cluster`,
): Result<Cluster, 'not-found' | 'usage'> {
  const candidates = clusters.filter(
    ({ isManaged = false }) => kind === undefined || isManaged === (kind === 'managed'),
  )
  const names = candidates.map((each) => each.name).join(', ')
  if (name === undefined && candidates.length > 1)
    return fail('usage', `There are several ${noun}s: ${names}.`, 'Name one with --cluster NAME.')
  const found = name === undefined ? candidates[0] : lookUpCluster(candidates, name)
  if (found !== undefined) return ok(found)
  const hint = names === '' ? HOW_TO_ADD[kind ?? 'any'] : `Name one of: ${names}.`
  if (name === undefined) return fail('not-found', `There is no ${noun}.`, hint)
  // A pasted address or command line may contain a password, so the message does not repeat it.
  const called = /:\S*@|^\S+:\d+$|\s--?[a-z]/i.test(name) ? 'of that name' : `called ${name}`
  const otherKind = lookUpCluster(clusters, name)
    ? ` That cluster is ${kind === 'managed' ? 'attached' : 'managed'}.`
    : ''
  return fail('not-found', `There is no ${noun} ${called}.${otherKind}`, hint)
}

/** Unlike the list of clusters, it waits for the first polls of a console that has just started. */
export async function findPolledCluster(client: ConsoleClient, name: string): Promise<Result<Named>> {
  const status = await client.call('clusters.status', {})
  if (!status.ok) return status
  const clusters = status.value.clusters.map((each) => each.cluster)
  return findCluster(clusters, name)
}
