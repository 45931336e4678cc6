/** Why copies of shards have no node. */
import type { Api } from './api'
import { formerNodeOf, type ClusterState, type Shard } from './cluster-state'
import { EXPLAIN, type Copy } from './responses'

/** Each explanation is a task for the cluster manager. */
const EXPLAINED_MAX = 3

export interface Unassigned {
  readonly shard: Shard
  readonly copy: Copy
}

/** Primaries come first. A replica whose node is away needs no explanation. */
export const unassignedIn = ({ shards, nodes }: ClusterState): Unassigned[] =>
  shards
    .flatMap((shard) => shard.inactive.map((copy) => ({ shard, copy })))
    .filter(({ copy }) => {
      const former = formerNodeOf(copy)
      return copy.state === 'UNASSIGNED' && (copy.primary || former === undefined || former in nodes)
    })
    .sort((a, b) => Number(b.copy.primary) - Number(a.copy.primary) || (a.shard.groupId < b.shard.groupId ? -1 : 1))

/** Returns one copy for each of the first indices. */
const samplesOf = (all: readonly Unassigned[]): Unassigned[] =>
  [...Map.groupBy(all, ({ shard }) => shard.index).values()].slice(0, EXPLAINED_MAX).flatMap(([first]) => first ?? [])

/** Resolves to the engine's explanations, by group id. */
export async function explainUnassigned(api: Api, all: readonly Unassigned[]): Promise<ReadonlyMap<string, string>> {
  const explanations = new Map<string, string>()
  for (const { shard, copy } of samplesOf(all)) {
    const response = await api.send('POST', EXPLAIN, { index: shard.index, shard: shard.number, primary: copy.primary })
    const deciders = response.node_allocation_decisions.map((node) => node.deciders)
    // A node that holds a copy already is never the one to repair.
    const [first] = deciders.find((own) => own.every(({ decider }) => decider !== 'same_shard')) ?? deciders.flat()
    const explanation = first?.explanation.replace(/,? \[(\[|unassigned_info).*/, '') ?? response.allocate_explanation
    if (explanation) explanations.set(shard.groupId, explanation.replace(/\.$/, ''))
  }
  return explanations
}

export const describeUnassigned = (all: readonly Unassigned[], explanations?: ReadonlyMap<string, string>): string =>
  samplesOf(all)
    .map(({ shard: { groupId }, copy: { unassigned_info: info } }) => {
      const why = [info?.reason, explanations?.get(groupId) ?? info?.allocation_status]
      return `${groupId} (${why.filter(Boolean).join(': ')})`
    })
    .join('; ')
