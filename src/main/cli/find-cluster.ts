/** Resolves the cluster that a command names. */
import type { ClusterInfo, StatusReport } from '#contract/clusters'
import { fullNameOf } from '#contract/sites'
import { fail, lookUpCluster, ok, type Result } from '#core/base'
import { must } from './outcome'

type Named = Pick<ClusterInfo, 'id' | 'name'> & Partial<Pick<ClusterInfo, 'isManaged'>>
/** The kind of cluster that a command works on. */
export type ClusterKind = 'managed' | 'attached'

const HOW_TO_ADD = {
  managed: 'Create a cluster with `quorate cluster up`.',
  attached: 'Attach a cluster with `quorate cluster attach ADDRESS`.',
  any: 'Attach a cluster with `quorate cluster attach ADDRESS`, or create one with `quorate cluster up`.',
} as const
export const NO_CLUSTERS = `There are no clusters. ${HOW_TO_ADD.any}`

/** Finds a cluster by name or id. Without a name, returns the only one. A failure lists the candidates. */
export function findCluster<Cluster extends Named>(
  clusters: readonly Cluster[],
  name: string | undefined,
  kind?: ClusterKind,
  noun = kind === undefined ? 'cluster' : `${kind} cluster`,
): Result<Cluster, 'not-found' | 'usage'> {
  const candidates = clusters.filter(
    ({ isManaged = false }) => kind === undefined || isManaged === (kind === 'managed'),
  )
  const names = candidates.map((each) => each.name).join(', ')
  if (name === undefined && candidates.length > 1)
    return fail('usage', `There are several ${noun}s: ${names}.`, 'Specify one with --cluster NAME.')
  const found = name === undefined ? candidates[0] : lookUpCluster(candidates, name)
  if (found !== undefined) return ok(found)
  const hint = names === '' ? HOW_TO_ADD[kind ?? 'any'] : `Specify one of: ${names}.`
  if (name === undefined) return fail('not-found', `There is no ${noun}.`, hint)
  // A pasted address or command line may contain a password, so the message does not repeat it.
  const called = /:\S*@|^\S+:\d+$|\s--?[a-z]/i.test(name) ? 'of that name' : `called ${name}`
  const otherKind = lookUpCluster(clusters, name)
    ? ` That cluster is ${kind === 'managed' ? 'attached' : 'managed'}.`
    : ''
  return fail('not-found', `There is no ${noun} ${called}.${otherKind}`, hint)
}

/** Unlike the list of clusters, their status waits for the first polls of a console that has just started. */
export function polledCluster({ clusters }: StatusReport, name: string): Named {
  const known = clusters.map((each) => each.cluster)
  const qualified = known.map((each) => ({ ...each, name: fullNameOf(each) }))
  return lookUpCluster(qualified, name) ?? must(findCluster(known, name))
}
