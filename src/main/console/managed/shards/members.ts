/**
 * Adds and removes nodes of a sharded cluster. A new node first joins the configuration group as a learner, from which
 * it gets the table.
 */
import * as v from 'valibot'
import { fail, ok, type Result } from '../../../../core/base'
import { CONFIGURATION_GROUP, REPLICAS } from '../../../../core/shards'
import { managedNodeId } from '../../../../contract/fields'
import type { MemberStep } from '../../../../contract/managed-change'
import type { ManagedMemberChange } from '../../../../contract/managed'
import type { HostSpec } from '../../hosts'
import type { OperationStep, OperationSpec } from '../changes'
import type { Cluster } from '../cluster'
import { hostSpecSchema } from '../cluster-file'
import { addMember, nextNodeId, removeMember, type MemberChangeResult, type MemberCode } from '../add-remove-member'
import { MANAGED_LIMITS } from '../limits'
import { highestCommitted, hasCaughtUp } from '../rollout-rules'
import { respondingNodes, groupIn, groupLabel, groupsIn } from './groups'
import { groupReconciler } from './reconcile-groups'
import { stableObservations } from './table'

/** `old` is removed, `by` is added, or `by` replaces `old`. */
export const nodeChangeSchema = v.object({
  old: v.exactOptional(managedNodeId),
  by: v.exactOptional(managedNodeId),
  host: v.exactOptional(hostSpecSchema),
})
type NodeChange = v.InferOutput<typeof nodeChangeSchema>

export async function checkShardMemberChange(
  cluster: Cluster,
  change: ManagedMemberChange,
): Promise<Result<null, MemberCode>> {
  if (change.kind === 'promote' || (change.kind === 'add' && (change.member ?? 'voter') !== 'voter')) {
    return fail(
      'protocol-unsupported',
      'A sharded cluster chooses its voters and learners automatically, and has no witnesses.',
      'Add an ordinary member. `quorate cluster shards NAME balance` gives it replicas.',
    )
  }
  const old = change.kind === 'add' ? undefined : change.nodeId
  if (change.kind === 'remove' && cluster.file.nodes.length <= REPLICAS) {
    return fail(
      'group-refused',
      `A sharded cluster needs at least ${REPLICAS} nodes.`,
      `Add a member first, or replace ${change.nodeId}.`,
    )
  }
  const observations = await stableObservations(cluster)
  const leaderless = groupsIn(observations).find(
    ({ id, leaderId, members }) =>
      leaderId === null && (id === CONFIGURATION_GROUP || members.some((each) => each === old)),
  )
  if (leaderless !== undefined) {
    return fail(
      'no-leader',
      `${groupLabel(leaderless.id)} has no quorum, so it cannot change its members.`,
      'Bring its members back. If they are lost for good, use `quorate cluster recover NAME`.',
    )
  }
  if (change.kind === 'remove' && respondingNodes(observations).filter((each) => each !== old).length < REPLICAS) {
    return fail(
      'group-refused',
      `Fewer than ${REPLICAS} other nodes respond, and every group needs ${REPLICAS}.`,
      'Bring the others back, or replace them first.',
    )
  }
  return ok(null)
}

/** Starts a membership change that was checked. Resolves once it has begun. */
export function changeShardMembers(
  cluster: Cluster,
  change: ManagedMemberChange,
  host?: HostSpec,
): Promise<MemberChangeResult> {
  return cluster.operations.start(
    nodeChangeOperation(cluster, {
      ...(change.kind !== 'add' && { old: change.nodeId }),
      ...(change.kind !== 'remove' && { by: nextNodeId(cluster) }),
      ...(host && { host }),
    }),
  )
}

export function nodeChangeOperation(
  cluster: Cluster,
  data: NodeChange,
  isResumed = false,
): OperationSpec<{ readonly nodeId: string }, MemberCode> {
  const { old, by, host } = data
  const regroup = groupReconciler(cluster, { leaving: old === undefined ? [] : [old], by })
  const whenRegrouped = async (
    meanwhile: MemberStep,
    then: () => ReturnType<OperationStep['run']>,
  ): ReturnType<OperationStep['run']> => {
    const done = await regroup()
    return !done.ok ? done : done.value ? then() : ok(meanwhile)
  }
  const remove = async (nodeId: string): Promise<Result<MemberStep>> => {
    const removed = await cluster.removeNode(nodeId)
    return removed.ok ? ok('done') : removed
  }
  if (by === undefined) {
    const nodeId = old ?? ''
    return {
      kind: 'remove',
      data,
      begin: () => Promise.resolve(ok({ nodeId })),
      steps: [{ nodeId, from: 'removing', run: () => whenRegrouped('removing', () => remove(nodeId)) }],
    }
  }
  const [catchUp, place] = [
    catchUpStep(cluster, by),
    host ? { host } : cluster.file.nodes.find(({ nodeId }) => nodeId === old),
  ]
  return {
    kind: old === undefined ? 'add' : 'replace',
    data,
    begin: () => addMember(cluster, by, 'learner', { place, isResumed }),
    undo: () => removeMember(cluster, by, true),
    steps: [
      {
        nodeId: by,
        from: 'catching-up',
        run: (at, forMs) =>
          at === 'changing' ? whenRegrouped(at, () => Promise.resolve(ok('done'))) : catchUp(at, forMs),
      },
      ...(old === undefined ? [] : [{ nodeId: old, from: 'waiting' as const, run: () => remove(old) }]),
    ],
  }
}

/** Waits until the node has applied what the configuration group had committed at the previous poll. */
function catchUpStep(cluster: Cluster, nodeId: string): OperationStep['run'] {
  let target: bigint | null = null
  return async (_at, forMs) => {
    const { observations, leaderId } = groupIn((await cluster.refresh()).observations, CONFIGURATION_GROUP)
    if (
      hasCaughtUp(
        observations.find((each) => each.nodeId === nodeId),
        leaderId,
        target,
      )
    )
      return ok('changing')
    target = highestCommitted(observations)
    if (cluster.phase === 'running' && forMs < MANAGED_LIMITS.replaceCatchUpTimeoutMs) return ok('catching-up')
    return fail(
      'not-caught-up',
      `${nodeId} has not caught up, and has no replicas.`,
      `Check its status and its links. Then remove ${nodeId} and try again.`,
    )
  }
}
