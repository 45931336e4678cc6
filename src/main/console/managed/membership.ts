/** Membership changes of a running cluster. The group decides, and processes are started and stopped to match. */
import { bySurface, joined, listed, t, type Result, type Text } from '#core/base'
import { fail, ok } from '#core/base'
import { derive, leaderOf } from '#core/observe'
import { hasConfigurationGroup, PROTOCOLS, supported } from '#managed/core/protocols'
import { CONFIGURATION_GROUP } from '#managed/core/shards'
import type { ManagedMemberChange } from '#contract/managed'
import type { Cluster } from './cluster'
import type { ControlCode } from './control-requests'
import { holdersAtRisk, memberAddress, type MemberChangeResult, type MemberCode } from './add-remove-member'
import { highestCommitted, hasCaughtUp } from './rollout-rules'
import { transferInGroup } from './shards/leaders'
import { checkShardMemberChange } from './shards/members'
import { stableMoment } from './stable-moment'

export type TransferCode = ControlCode | 'protocol-unsupported' | 'wrong-state' | 'not-found'

/** Polls the members, and returns why the change cannot start now. Changes nothing. */
export async function checkMemberChange(
  cluster: Cluster,
  change: ManagedMemberChange,
): Promise<Result<null, MemberCode>> {
  const changeable = supported(cluster.protocol, 'change-members')
  if (!changeable.ok && change.kind !== 'refill') return changeable
  if (cluster.phase !== 'running') return cluster.notRunningError()
  if (change.kind !== 'add' && cluster.node(change.nodeId) === undefined)
    return fail('not-found', t`There is no node ${change.nodeId} in this cluster.`)
  if (cluster.file.shards !== undefined)
    return change.kind === 'refill' && !isDamaged(cluster, change.nodeId)
      ? notDamagedError(change.nodeId)
      : checkShardMemberChange(cluster, change)
  const possible = checkMemberKind(cluster, change)
  if (!possible.ok) return possible
  const checked = change.kind === 'refill' ? await checkRebuild(cluster, change.nodeId) : await checkQuorum(cluster)
  if (!checked.ok) return checked
  const holders =
    change.kind === 'add' || change.kind === 'promote' || change.acceptLoss === true
      ? []
      : holdersAtRisk(cluster, change.nodeId)
  return holders.length > 0 ? writeLossError(holders) : ok(null)
}

function checkMemberKind({ protocol }: Cluster, change: ManagedMemberChange): Result<null, 'protocol-unsupported'> {
  const { title, members } = PROTOCOLS[protocol]
  const kind = change.kind === 'promote' ? 'learner' : change.kind === 'add' ? change.member : undefined
  if (kind === undefined || members.includes(kind)) return ok(null)
  const why =
    kind === 'witness'
      ? t`${title} has no witnesses: all its members store the data.`
      : t`${title} has no learners: a member is added once it has caught up.`
  return fail('protocol-unsupported', why, t`Add a ${members.join(' or a ')}.`)
}

/** Requires a quorum; without one, a node would be started that cannot be added. */
async function checkQuorum(cluster: Cluster): Promise<Result<null, MemberCode>> {
  const moment = await stableMoment(cluster)
  if (derive(moment, moment.atMs).state !== 'no-quorum') return ok(null)
  return fail(
    'no-leader',
    t`The cluster has no quorum, so its membership cannot be changed.`,
    restoreQuorumHint(cluster),
  )
}

const restoreQuorumHint = ({ protocol }: Cluster): Text =>
  joined(
    hasConfigurationGroup(protocol)
      ? t`Bring members back until a majority is responding. At least one of them must be a member that was not excluded.`
      : t`Bring members back until a majority responds.`,
    supported(protocol, 'recover').ok
      ? bySurface(
          'If they are lost permanently, `quorate cluster recover NAME --accept-loss` recovers from the remaining members.',
          t`If the members are permanently lost, recover the cluster from the remaining members. Recovery may lose writes.`,
        )
      : undefined,
  )

const writeLossError = (holders: readonly string[]) =>
  holders.length === 1
    ? fail(
        'may-lose-writes',
        t`${holders.join()} is down, and may hold the only copy of acknowledged writes.`,
        joined(
          t`Bring that member back first.`,
          bySurface(
            'If it cannot come back, repeat this with --accept-loss.',
            t`If the member cannot be brought back, repeat the request and accept the loss.`,
          ),
        ),
      )
    : fail(
        'may-lose-writes',
        t`${listed(holders)} are down or being rebuilt, and may hold the only copies of acknowledged writes.`,
        joined(
          t`First bring one of them back with its data intact.`,
          bySurface(
            'If none can be, repeat this with --accept-loss.',
            t`If none of those members can be brought back, repeat the request and accept the loss.`,
          ),
        ),
      )

const isDamaged = (cluster: Cluster, nodeId: string): boolean => cluster.node(nodeId)?.state === 'damaged'
const notDamagedError = (nodeId: string) =>
  fail(
    'wrong-state',
    t`${nodeId} is not damaged.`,
    t`If you still want a new member in its place, replace the member instead.`,
  )

/**
 * Checks that a member can be rebuilt. The group adds the new node and removes the damaged one, which needs a quorum
 * without the damaged member, since it cannot vote.
 */
async function checkRebuild(cluster: Cluster, nodeId: string): Promise<Result<null, MemberCode>> {
  if (!isDamaged(cluster, nodeId)) return notDamagedError(nodeId)
  if (PROTOCOLS[cluster.protocol].leaderless === true) {
    // No quorum is needed. Whether writes are at risk depends on the current state of the others.
    await cluster.refresh()
    return isDamaged(cluster, nodeId) ? ok(null) : notDamagedError(nodeId)
  }
  const moment = await stableMoment(cluster)
  if (derive(moment, moment.atMs).state !== 'no-quorum') return ok(null)
  return fail(
    'no-leader',
    t`${nodeId} cannot be rebuilt: the others do not form a quorum, and none of them is guaranteed to hold all data.`,
    restoreQuorumHint(cluster),
  )
}

/** Promotes a learner only if it has caught up: a lagging voter can stall writes. */
export async function promoteMember(cluster: Cluster, nodeId: string): Promise<MemberChangeResult> {
  const committed = highestCommitted((await cluster.refresh()).observations)
  const moment = await cluster.refresh()
  if (
    committed === null ||
    !hasCaughtUp(cluster.observation(nodeId), leaderOf(derive(moment, moment.atMs)), committed)
  ) {
    return fail(
      'not-caught-up',
      t`${nodeId} has not caught up yet. It stays a learner.`,
      t`Check the learner’s replication lag, and promote it once it has caught up.`,
    )
  }
  const promoted = await cluster.control({
    kind: 'change-members',
    mode: 'auto',
    changes: [{ kind: 'set', id: nodeId, address: memberAddress(cluster, nodeId), member: 'voter', promote: false }],
  })
  return promoted.ok ? ok({ nodeId }) : promoted
}

/** Returns why leadership cannot be transferred. Changes nothing. */
export function checkTransfer(cluster: Cluster, to: string | null, group?: number): Result<null, TransferCode> {
  const transferable = supported(cluster.protocol, 'transfer-leadership')
  if (!transferable.ok) return transferable
  if (cluster.phase !== 'running') return cluster.notRunningError()
  if (to !== null && cluster.node(to) === undefined)
    return fail('not-found', t`There is no node ${to} in this cluster.`)
  if (to !== null && cluster.divergence.lackedBy(to) !== undefined)
    return fail(
      'wrong-state',
      t`${to} holds writes that the others have lost, so it would return different data.`,
      t`Copy the member’s directory, then replace the member.`,
    )
  return group === undefined || cluster.file.shards !== undefined
    ? ok(null)
    : fail('not-found', t`This cluster has a single group.`, t`Do not specify a group.`)
}

/** Transfers leadership to `to`, or to the most up-to-date voter if it is null. `group` applies to sharded clusters. */
export async function transferLeadership(
  cluster: Cluster,
  to: string | null,
  group?: number,
): Promise<Result<null, TransferCode>> {
  const checked = checkTransfer(cluster, to, group)
  if (!checked.ok) return checked
  return cluster.file.shards === undefined
    ? cluster.control({ kind: 'transfer-leadership', to })
    : transferInGroup(cluster, group ?? CONFIGURATION_GROUP, to)
}
