/** Determines the leader and the member kinds from the members' observations. Pure. */
import type { MemberKind } from '#managed/core/machine'
import { isUnknown, type GroupObservation, type NodeObservation } from '#core/observation'
import type { ClusterFile } from './cluster-file'

const groupOf = (observation: NodeObservation): GroupObservation | undefined =>
  observation.reachability === 'ok' ? observation.groups.find(({ purpose }) => purpose === undefined) : undefined

const leads = (group: GroupObservation): boolean => group.role === 'leader' || group.role === 'primary'

const epochOf = (group: GroupObservation | undefined): bigint =>
  group === undefined || isUnknown(group.fence) ? -1n : group.fence.value

export function leadersFirst(observations: readonly NodeObservation[]): NodeObservation[] {
  const rank = (observation: NodeObservation): readonly [number, bigint] => {
    const group = groupOf(observation)
    return [group !== undefined && leads(group) ? 0 : 1, -epochOf(group)]
  }
  return [...observations].sort((left, right) => {
    const [a, b] = [rank(left), rank(right)]
    return a[0] - b[0] || (a[1] < b[1] ? -1 : a[1] > b[1] ? 1 : 0)
  })
}

/** Returns the node ids, starting with the member that claims leadership in the highest epoch. */
export const leadershipOrder = (observations: readonly NodeObservation[]): readonly string[] =>
  leadersFirst(observations).map(({ nodeId }) => nodeId)

/** Returns the term and index of the last entry in the log that holds the membership, as reported by the member. */
function logEnd(observation: NodeObservation): readonly [bigint, bigint] {
  const last = (observation.groups.find(({ purpose }) => purpose === 'configuration') ?? groupOf(observation))?.log.last
  const { lastTerm } = observation.extras
  return [
    typeof lastTerm === 'number' || typeof lastTerm === 'bigint' ? BigInt(lastTerm) : -1n,
    last === undefined || isUnknown(last) ? -1n : last.value,
  ]
}

/**
 * Sorts by most up-to-date log, as in a Raft election (section 5.4.1): higher last term, then longer log. The commit
 * index is ignored: a restarted member reports a low one, yet may be the only one holding the later entries.
 */
export function mostUpToDateFirst(
  observations: readonly NodeObservation[],
): readonly { readonly nodeId: string; readonly lastIndex: bigint }[] {
  const ends = observations.map((observation) => ({ nodeId: observation.nodeId, end: logEnd(observation) }))
  ends.sort(({ end: a }, { end: b }) => (a[0] === b[0] ? Number(b[1] - a[1]) : a[0] < b[0] ? 1 : -1))
  return ends.map(({ nodeId, end: [, lastIndex] }) => ({ nodeId, lastIndex }))
}

/**
 * Returns each member's kind as reported by the leader, or an empty map if there is no leader. A member excluded from a
 * configuration retains its kind.
 */
export function membersByLeader(observations: readonly NodeObservation[]): ReadonlyMap<string, MemberKind> {
  const [first] = leadersFirst(observations)
  const group = first === undefined ? undefined : groupOf(first)
  if (group === undefined || !leads(group) || group.rule === 'all' || isUnknown(group.members)) return new Map()
  return new Map(
    group.members.map(({ id, voter, witness }) => [id, witness === true ? 'witness' : voter ? 'voter' : 'learner']),
  )
}

type FileNode = ClusterFile['nodes'][number]

/**
 * Updates the stored nodes from observations: the group is authoritative for member kinds, a node that responded has
 * run, and one that votes again after a rebuild is a regular member. Returns the same array if nothing changed.
 */
export function reconcileNodes(
  nodes: readonly FileNode[],
  latest: ReadonlyMap<string, NodeObservation>,
): readonly FileNode[] {
  const kinds = membersByLeader([...latest.values()])
  const updated = nodes.map((each) => {
    const { refills, ...node } = each
    const observation = latest.get(each.nodeId)
    const member = kinds.get(each.nodeId) ?? each.member
    const isNew = each.lived !== true && observation?.reachability === 'ok'
    const isRebuilt = refills === true && observation?.groups.some(({ refill }) => refill === undefined) === true
    if (member === each.member && !isNew && !isRebuilt) return each
    return { ...(isRebuilt ? node : each), member, ...(isNew ? { lived: true as const } : {}) }
  })
  return updated.every((each, i) => each === nodes[i]) ? nodes : updated
}
