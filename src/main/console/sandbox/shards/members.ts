/**
 * Nodes join and leave a sharded cluster. A new node is a learner of the configuration group first, which tells it the
 * table.
 */
import * as v from 'valibot'
import { fail, ok, type Result } from '../../../../core/base'
import { CONFIGURATION_GROUP, REPLICAS } from '../../../../core/shards'
import { sandboxNodeId } from '../../../../contract/fields'
import type { MemberStep } from '../../../../contract/operations'
import type { SandboxMemberChange } from '../../../../contract/sandbox'
import type { Place } from '../../hosts'
import type { Step, Work } from '../../operations'
import type { Cluster } from '../cluster'
import { placeSchema } from '../cluster-file'
import { addMember, nextNode, removeMember, type Changed, type MemberCode } from '../joining'
import { SANDBOX_LIMITS } from '../limits'
import { committedAmong, hasCaughtUp } from '../rollout-rules'
import { answeringIn, groupIn, groupInWords, groupsIn } from './groups'
import { regrouping } from './regroup'
import { steadyWords } from './table'

/** `old` leaves, `by` joins, or `by` takes the place of `old`. */
export const nodeChangeSchema = v.object({
  old: v.exactOptional(sandboxNodeId),
  by: v.exactOptional(sandboxNodeId),
  host: v.exactOptional(placeSchema),
})
type NodeChange = v.InferOutput<typeof nodeChangeSchema>

/** Answers once the change has begun. */
export async function changeShardMembers(
  cluster: Cluster,
  change: SandboxMemberChange,
  host?: Place,
): Promise<Changed> {
  if (change.kind === 'promote' || (change.kind === 'add' && (change.member ?? 'voter') !== 'voter')) {
    return fail(
      'protocol-unsupported',
      'A sharded cluster chooses its voters and learners by itself, and has no witnesses.',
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
  const observations = await steadyWords(cluster)
  const leaderless = groupsIn(observations).find(
    ({ id, leaderId, members }) =>
      leaderId === null && (id === CONFIGURATION_GROUP || members.some((each) => each === old)),
  )
  if (leaderless !== undefined) {
    return fail(
      'no-leader',
      `${groupInWords(leaderless.id)} has no quorum, so it cannot change its members.`,
      'Bring its members back. If they are lost for good, use `quorate cluster recover NAME`.',
    )
  }
  if (change.kind === 'remove' && answeringIn(observations).filter((each) => each !== old).length < REPLICAS) {
    return fail(
      'group-refused',
      `Fewer than ${REPLICAS} other nodes answer, and every group needs ${REPLICAS}.`,
      'Bring the others back, or replace them first.',
    )
  }
  return cluster.operations.start(
    nodeChange(cluster, {
      ...(old !== undefined && { old }),
      ...(change.kind !== 'remove' && { by: nextNode(cluster) }),
      ...(host && { host }),
    }),
  )
}

export function nodeChange(
  cluster: Cluster,
  data: NodeChange,
  isResumed = false,
): Work<{ readonly nodeId: string }, MemberCode> {
  const { old, by, host } = data
  const regroup = regrouping(cluster, { leaving: old === undefined ? [] : [old], by })
  const whenRegrouped = async (meanwhile: MemberStep, then: () => ReturnType<Step['run']>): ReturnType<Step['run']> => {
    const done = await regroup()
    return !done.ok ? done : done.value ? then() : ok(meanwhile)
  }
  const remove = async (nodeId: string): Promise<Result<MemberStep>> => {
    const gone = await cluster.removeNode(nodeId)
    return gone.ok ? ok('done') : gone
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
    catchingUp(cluster, by),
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

/** The node has applied what the configuration group had committed one look before. */
function catchingUp(cluster: Cluster, nodeId: string): Step['run'] {
  let target: bigint | null = null
  return async (_at, forMs) => {
    const { words, leaderId } = groupIn((await cluster.observeAnew()).observations, CONFIGURATION_GROUP)
    if (
      hasCaughtUp(
        words.find((each) => each.nodeId === nodeId),
        leaderId,
        target,
      )
    )
      return ok('changing')
    target = committedAmong(words)
    if (cluster.phase === 'running' && forMs < SANDBOX_LIMITS.replaceCatchUpTimeoutMs) return ok('catching-up')
    return fail(
      'not-caught-up',
      `${nodeId} has not caught up, and has no replicas.`,
      `Look at what it says, and at its links. Then remove ${nodeId} and ask again.`,
    )
  }
}
