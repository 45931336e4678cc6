/**
 * Changes who the members of a running cluster are: the group decides, and processes are started and stopped to follow.
 */
import * as v from 'valibot'
import type { Result } from '../../../core/base'
import { fail, ok } from '../../../core/base'
import { MEMBER_KINDS } from '../../../core/machine'
import { derive, leaderOf } from '../../../core/observe'
import { hasConfigurationGroup, PROTOCOLS, supported } from '../../../core/protocols'
import { CONFIGURATION_GROUP } from '../../../core/shards'
import { acceptLoss, sandboxNodeId } from '../../../contract/fields'
import type { SandboxMemberChange } from '../../../contract/sandbox'
import type { Work } from '../operations'
import type { Place } from '../hosts'
import type { Cluster } from './cluster'
import { placeSchema } from './cluster-file'
import { patiently, type ControlCode } from './controls'
import {
  addMember,
  holdersAtRisk,
  memberAddress,
  nextNode,
  removeMember,
  type Changed,
  type MemberCode,
} from './joining'
import { refillInPlace } from './refill'
import { replacement, swapOf } from './replacement'
import { committedAmong, hasCaughtUp } from './rollout-rules'
import { transferInGroup } from './shards/leaders'
import { changeShardMembers } from './shards/members'
import { steadyMoment } from './steady-moment'

export type TransferCode = ControlCode | 'protocol-unsupported' | 'wrong-state' | 'not-found'

/** `host`: where a new node runs, if that was asked for. */
export async function changeMembers(cluster: Cluster, change: SandboxMemberChange, host?: Place): Promise<Changed> {
  const changeable = supported(cluster.protocol, 'change-members')
  if (!changeable.ok && change.kind !== 'refill') return changeable
  if (cluster.phase !== 'running') return cluster.notRunning()
  if (change.kind !== 'add' && cluster.node(change.nodeId) === undefined)
    return fail('not-found', `There is no node ${change.nodeId} in this cluster.`)
  if (cluster.file.shards !== undefined)
    return change.kind === 'refill' && !isDamaged(cluster, change.nodeId)
      ? notDamaged(change.nodeId)
      : changeShardMembers(cluster, change, host)
  const possible = hasKindFor(cluster, change)
  if (!possible.ok) return possible
  const decided = change.kind === 'refill' ? await mayRefill(cluster, change.nodeId) : await mayDecide(cluster)
  if (!decided.ok) return decided
  const holders =
    change.kind === 'add' || change.kind === 'promote' || change.acceptLoss === true
      ? []
      : holdersAtRisk(cluster, change.nodeId)
  if (holders.length > 0) return mayLoseWrites(holders)
  if (change.kind === 'replace' || (change.kind === 'refill' && changeable.ok))
    return cluster.operations.start(
      replacement(cluster, { ...swapOf(cluster, change.nodeId, host), ...(change.acceptLoss && { acceptLoss: true }) }),
    )
  if (change.kind === 'add')
    return cluster.operations.start(
      memberChange(cluster, {
        kind: 'add',
        by: nextNode(cluster),
        member: change.member ?? 'voter',
        ...(host && { host }),
      }),
    )
  if (change.kind === 'remove') return cluster.operations.start(memberChange(cluster, change))
  return cluster.operations.start({
    kind: change.kind,
    begin: () =>
      change.kind === 'promote' ? promoteMember(cluster, change.nodeId) : refillInPlace(cluster, change.nodeId),
  })
}

/** `by` is the name of the node that is added. */
export const changeSchema = v.variant('kind', [
  v.object({
    kind: v.literal('add'),
    by: sandboxNodeId,
    member: v.picklist(MEMBER_KINDS),
    host: v.exactOptional(placeSchema),
  }),
  v.object({ kind: v.literal('remove'), nodeId: sandboxNodeId, acceptLoss }),
])

/**
 * Asked for again it does what is left to do. `isResumed`: an earlier console may have done some of it, and a leader
 * may have to be elected first.
 */
export function memberChange(
  cluster: Cluster,
  change: v.InferOutput<typeof changeSchema>,
  isResumed = false,
): Work<{ readonly nodeId: string }, MemberCode> {
  if (change.kind === 'remove') {
    const remove = () => removeMember(cluster, change.nodeId, change.acceptLoss)
    return { kind: 'remove', data: change, begin: () => (isResumed ? patiently(remove) : remove()) }
  }
  const { by, member, host } = change
  return {
    kind: 'add',
    data: change,
    begin: () => addMember(cluster, by, member, { place: host && { host }, isResumed }),
    undo: () => removeMember(cluster, by, true),
  }
}

function hasKindFor({ protocol }: Cluster, change: SandboxMemberChange): Result<null, 'protocol-unsupported'> {
  const { title, members } = PROTOCOLS[protocol]
  const kind = change.kind === 'promote' ? 'learner' : change.kind === 'add' ? change.member : undefined
  if (kind === undefined || members.includes(kind)) return ok(null)
  const why =
    kind === 'witness'
      ? 'witnesses: all its members keep the data'
      : 'learners: a member is taken in once it has caught up'
  return fail('protocol-unsupported', `${title} has no ${why}.`, `Add a ${members.join(' or a ')}.`)
}

/** Else a node would be started that nobody can let in. */
async function mayDecide(cluster: Cluster): Promise<Result<null, MemberCode>> {
  const moment = await steadyMoment(cluster)
  if (derive(moment, moment.atMs).state !== 'no-quorum') return ok(null)
  return fail('no-leader', 'The cluster has no quorum, so nobody can decide who its members are.', bringBack(cluster))
}

const bringBack = ({ protocol }: Cluster): string =>
  `Bring members back until a majority answers${hasConfigurationGroup(protocol) ? ', with one that was not left out' : ''}.${supported(protocol, 'recover').ok ? ' If they are lost for good, `quorate cluster recover NAME --accept-loss` goes on with what is left.' : ''}`

const mayLoseWrites = (holders: readonly string[]) =>
  holders.length === 1
    ? fail(
        'may-lose-writes',
        `${holders.join()} is down, and may hold the only copy of acknowledged writes.`,
        'Bring it back first. If it cannot come back, repeat this with --accept-loss.',
      )
    : fail(
        'may-lose-writes',
        `${holders.join(', ')} are down or being filled, and may be the only holders of acknowledged writes.`,
        'Bring one back whole first. If none can be, repeat this with --accept-loss.',
      )

const isDamaged = (cluster: Cluster, nodeId: string): boolean => cluster.node(nodeId)?.state === 'damaged'
const notDamaged = (nodeId: string) =>
  fail('wrong-state', `${nodeId} is not damaged.`, 'To put another in its place all the same, replace it.')

/**
 * The group itself lets the new node in and the damaged one go, which takes a quorum without the damaged one: a process
 * that does not run has no voice.
 */
async function mayRefill(cluster: Cluster, nodeId: string): Promise<Result<null, MemberCode>> {
  if (!isDamaged(cluster, nodeId)) return notDamaged(nodeId)
  if (PROTOCOLS[cluster.protocol].leaderless === true) {
    // Nobody has to let it in. Whether writes are at risk depends on what the others say now.
    await cluster.observeAnew()
    return isDamaged(cluster, nodeId) ? ok(null) : notDamaged(nodeId)
  }
  const moment = await steadyMoment(cluster)
  if (derive(moment, moment.atMs).state !== 'no-quorum') return ok(null)
  return fail(
    'no-leader',
    `${nodeId} cannot be refilled: the others are no quorum, and none of them alone is sure to hold everything.`,
    bringBack(cluster),
  )
}

/** A voter that is far behind can stop the writes until it has caught up. */
async function promoteMember(cluster: Cluster, nodeId: string): Promise<Changed> {
  const committed = committedAmong((await cluster.observeAnew()).observations)
  const moment = await cluster.observeAnew()
  if (
    committed === null ||
    !hasCaughtUp(cluster.observation(nodeId), leaderOf(derive(moment, moment.atMs)), committed)
  ) {
    return fail(
      'not-caught-up',
      `${nodeId} has not caught up yet. It stays a learner.`,
      'Look at how far behind it is, and promote it once it has caught up.',
    )
  }
  const promoted = await cluster.control({
    kind: 'change-members',
    mode: 'auto',
    changes: [{ kind: 'set', id: nodeId, address: memberAddress(cluster, nodeId), member: 'voter', promote: false }],
  })
  return promoted.ok ? ok({ nodeId }) : promoted
}

/** `to` null: to the most up-to-date voter. `group`: of a sharded cluster. */
export async function transferLeadership(
  cluster: Cluster,
  to: string | null,
  group?: number,
): Promise<Result<null, TransferCode>> {
  const transferable = supported(cluster.protocol, 'transfer-leadership')
  if (!transferable.ok) return transferable
  if (cluster.phase !== 'running') return cluster.notRunning()
  if (to !== null && cluster.node(to) === undefined) return fail('not-found', `There is no node ${to} in this cluster.`)
  if (to !== null && cluster.divergence.lackedBy(to) !== undefined)
    return fail(
      'wrong-state',
      `${to} holds writes that the others have lost, so it would answer with other data.`,
      'Copy its folder, then replace it.',
    )
  if (cluster.file.shards !== undefined) return transferInGroup(cluster, group ?? CONFIGURATION_GROUP, to)
  return group === undefined
    ? cluster.control({ kind: 'transfer-leadership', to })
    : fail('not-found', 'This cluster has a single group.', 'Name no group.')
}
