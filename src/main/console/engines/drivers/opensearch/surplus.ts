/** An index may want more copies than there are data nodes. That is a matter of readiness, and no fault. Pure. */
import { formerNodeOf, isNewReplica, type ClusterState, type Shard } from './cluster-state'
import { holdsShards, type Copy, type NodeInfo } from './responses'

/** By id. */
type Responding = Readonly<Record<string, NodeInfo>>

/** A node whose roles are unknown counts. */
export const dataNodeCountOf = ({ nodes }: ClusterState, responding: Responding = {}): number =>
  Object.keys(nodes).filter((id) => responding[id] === undefined || holdsShards(responding[id])).length

/** Returns the replicas that no node has lost, and that are left over although every data node has a copy. */
export function surplusOf({ inSync, inactive }: Shard, { nodes }: ClusterState, dataNodeCount: number): Copy[] {
  const unassigned = inactive.filter(({ state }) => state === 'UNASSIGNED')
  if (unassigned.length === 0 || inSync.length + inactive.length - unassigned.length < dataNodeCount) return []
  // A restart of the whole cluster erases the reasons. Among several nodes, one may not have come back from it.
  const isAlone = Object.keys(nodes).length === 1
  return unassigned.filter((copy) => (isAlone ? !copy.primary && formerNodeOf(copy) === undefined : isNewReplica(copy)))
}

/** Reports are rebuilt whenever the list of shards is another object. */
const results = new WeakMap<ClusterState, { readonly dataNodeCount: number; readonly state: ClusterState }>()

/** Leaves out the surplus replicas, unless writes wait for them. */
export function withoutSurplus(state: ClusterState, dataNodeCount: number): ClusterState {
  const known = results.get(state)
  if (known?.dataNodeCount === dataNodeCount) return known.state
  const shards = state.shards.map((shard): Shard => {
    const surplus = surplusOf(shard, state, dataNodeCount)
    const wanted = Math.max(1, shard.wanted - surplus.length)
    if (surplus.length === 0 || shard.minimum > wanted) return shard
    return { ...shard, wanted, inactive: shard.inactive.filter((each) => !surplus.includes(each)) }
  })
  const result = { dataNodeCount, state: { ...state, shards } }
  results.set(state, result)
  return result.state
}
