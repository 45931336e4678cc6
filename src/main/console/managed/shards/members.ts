/**
 * Adds and removes nodes of a sharded cluster. A new node first joins the configuration group as a learner, from which
 * it gets the table.
 */
import { bySurface, fail, joined, ok, t, type Result } from '#core/base'
import { CONFIGURATION_GROUP, REPLICAS } from '#managed/core/shards'
import type { ManagedMemberChange } from '#contract/managed'
import type { Cluster } from '../cluster'
import type { MemberCode, Poll } from '../add-remove-member'
import { MANAGED_LIMITS } from '../limits'
import { highestCommitted, hasCaughtUp } from '../rollout-rules'
import { respondingNodes, groupIn, groupLabel, groupsIn } from './groups'
import { stableObservations } from './table'

export async function checkShardMemberChange(
  cluster: Cluster,
  change: ManagedMemberChange,
): Promise<Result<null, MemberCode>> {
  if (change.kind === 'promote' || (change.kind === 'add' && (change.member ?? 'voter') !== 'voter')) {
    return fail(
      'protocol-unsupported',
      t`A sharded cluster chooses its voters and learners automatically, and has no witnesses.`,
      joined(
        t`Add an ordinary member.`,
        bySurface(
          '`quorate cluster shards NAME balance` gives it replicas.',
          t`To assign replicas to the member, balance the cluster in the Shards tab.`,
        ),
      ),
    )
  }
  const old = change.kind === 'add' ? undefined : change.nodeId
  if (change.kind === 'remove' && cluster.file.nodes.length <= REPLICAS) {
    return fail(
      'group-refused',
      t`A sharded cluster needs at least ${REPLICAS} nodes.`,
      t`Add a member first, or replace ${change.nodeId}.`,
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
      t`${groupLabel(leaderless.id)} has no quorum, so it cannot change its members.`,
      joined(
        t`Bring the group’s members back.`,
        bySurface(
          'If they are lost for good, use `quorate cluster recover NAME`.',
          t`If the members are permanently lost, recover the cluster.`,
        ),
      ),
    )
  }
  if (change.kind === 'remove' && respondingNodes(observations).filter((each) => each !== old).length < REPLICAS) {
    return fail(
      'group-refused',
      t`Fewer than ${REPLICAS} other nodes are responding, and every group needs ${REPLICAS}.`,
      t`First bring the other nodes back, or replace them.`,
    )
  }
  return ok(null)
}

/** Waits until the node has applied what the configuration group had committed at the previous poll. */
export function tableCatchUp(cluster: Cluster, nodeId: string): Poll {
  let target: bigint | null = null
  return async (forMs) => {
    const { observations, leaderId } = groupIn((await cluster.refresh()).observations, CONFIGURATION_GROUP)
    if (
      hasCaughtUp(
        observations.find((each) => each.nodeId === nodeId),
        leaderId,
        target,
      )
    )
      return ok(true)
    target = highestCommitted(observations)
    if (cluster.phase === 'running' && forMs < MANAGED_LIMITS.replaceCatchUpTimeoutMs) return ok(false)
    return fail(
      'not-caught-up',
      t`${nodeId} has not caught up, and has no replicas.`,
      t`Check the new member’s status and network links. Then remove ${nodeId} and try again.`,
    )
  }
}
