/**
 * A member is replaced by a new node: it joins as a learner and catches up, then the group swaps the two in one step,
 * so that at no time fewer failures are tolerated than before. Joint consensus in Raft; in Paxos both are changes of
 * one configuration. The member that goes may be down. Whatever fails before the swap leaves both as they are: the
 * member a member, the new one a learner.
 */
import * as v from 'valibot'
import type { Result } from '../../../core/base'
import { fail, ok } from '../../../core/base'
import { MEMBER_KINDS, type MemberChange } from '../../../core/machine'
import { derive, leaderOf } from '../../../core/observe'
import { acceptLoss, sandboxNodeId } from '../../../contract/fields'
import type { MemberStep } from '../../../contract/operations'
import type { Step, Work } from '../operations'
import type { Place } from '../hosts'
import type { Cluster } from './cluster'
import { placeSchema } from './cluster-file'
import { mayPass } from './controls'
import { addMember, memberAddress, nextNode, removalOf, removeMember, startJoining, type MemberCode } from './joining'
import { SANDBOX_LIMITS } from './limits'
import { committedAmong, hasCaughtUp } from './rollout-rules'

/** `by` takes the place of `old`, and is of its kind. */
export const swapSchema = v.object({
  old: sandboxNodeId,
  by: sandboxNodeId,
  kind: v.picklist(MEMBER_KINDS),
  acceptLoss,
  /** Where `by` runs; left out: where `old` does. */ host: v.exactOptional(placeSchema),
})
type Swap = v.InferOutput<typeof swapSchema>

export const swapOf = (cluster: Cluster, old: string, host?: Place): Swap => ({
  old,
  by: nextNode(cluster),
  kind: cluster.file.nodes.find(({ nodeId }) => nodeId === old)?.member ?? 'voter',
  ...(host && { host }),
})

/** Begun once the new node has joined. `isResumed`: an earlier console may have asked for the swap. */
export function replacement(
  cluster: Cluster,
  swap: Swap,
  isResumed = false,
): Work<{ readonly nodeId: string }, MemberCode> {
  const { old, by, kind } = swap
  const place = swap.host === undefined ? cluster.file.nodes.find(({ nodeId }) => nodeId === old) : { host: swap.host }
  const [catchUp, exchange] = [catchingUp(cluster, swap), exchanging(cluster, swap, isResumed)]
  return {
    kind: 'replace',
    data: swap,
    // A witness has nothing to catch up with: the group hears of it as the two are swapped.
    undo: () => removeMember(cluster, by, true),
    begin: () =>
      kind === 'witness'
        ? startJoining(cluster, by, kind, place)
        : addMember(cluster, by, 'learner', { place, isResumed }),
    steps: [
      {
        nodeId: by,
        from: kind === 'witness' ? 'changing' : 'catching-up',
        run: (at, forMs) => (at === 'changing' ? exchange(at, forMs) : catchUp(at, forMs)),
      },
      { nodeId: old, from: 'waiting', run: (_at, forMs) => remove(cluster, swap, forMs) },
    ],
  }
}

const stays = ({ old, by }: Swap): string => `${by} stays a learner and ${old} a member.`
const thenByHand = ({ old, by }: Swap): string =>
  `promote ${by} and then remove ${old}; or remove ${by} and begin again.`

/**
 * It has applied what was committed when the cluster was looked at the last time: it is no further behind than one
 * look.
 */
function catchingUp(cluster: Cluster, swap: Swap): Step['run'] {
  const { by } = swap
  let target: bigint | null = null
  return async (_at, forMs) => {
    const moment = await cluster.observeAnew()
    if (cluster.phase !== 'running')
      return fail(
        'wrong-state',
        `The cluster was stopped meanwhile. ${stays(swap)}`,
        `Start the cluster. Then ${thenByHand(swap)}`,
      )
    const { observations } = moment
    if (
      hasCaughtUp(
        observations.find(({ nodeId }) => nodeId === by),
        leaderOf(derive(moment, moment.atMs)),
        target,
      )
    )
      return ok('changing')
    target = committedAmong(observations)
    if (forMs < SANDBOX_LIMITS.replaceCatchUpTimeoutMs) return ok('catching-up')
    return fail(
      'not-caught-up',
      `${by} has not caught up within ${SANDBOX_LIMITS.replaceCatchUpTimeoutMs / 1000} s. ${stays(swap)}`,
      `Look at what it says, and at its links. Once it has caught up, ${thenByHand(swap)}`,
    )
  }
}

/**
 * Asked again where its end is not known: the two are swapped together, so where the group does not know the old one
 * any more it is done.
 */
function exchanging(cluster: Cluster, swap: Swap, isResumed: boolean): Step['run'] {
  const { old, by, kind } = swap
  let mayBeDone = isResumed
  return async (_at, forMs) => {
    if (cluster.node(by) === undefined)
      return fail('not-found', `${by} was taken back, and ${old} stays a member.`, 'Replace it again.')
    const changes: readonly MemberChange[] = [
      // A learner stays one.
      ...(kind === 'learner'
        ? []
        : [{ kind: 'set' as const, id: by, address: memberAddress(cluster, by), member: kind, promote: false }]),
      removalOf(cluster, old, swap.acceptLoss),
    ]
    const changed = await cluster.control({
      kind: 'change-members',
      mode: kind === 'learner' ? 'auto' : 'joint',
      changes,
    })
    if (changed.ok || (mayBeDone && changed.error.code === 'no-such-member')) return ok('done')
    const { code, message, hint } = changed.error
    mayBeDone ||= code === 'unknown-outcome'
    if (cluster.phase === 'running' && mayPass(changed.error) && forMs < SANDBOX_LIMITS.replaceChangeTimeoutMs)
      return ok('changing')
    // Whether it is a member is not known: its process stays, for the group may count on it.
    if (mayBeDone)
      return fail(
        'unknown-outcome',
        `Whether ${by} has taken the place of ${old} is not known. ${message}`,
        `Look at who the members are. Where ${old} is none any more, remove it: only its process and folder go. Else ${thenByHand(swap)}`,
      )
    if (kind !== 'witness')
      return fail(
        code,
        `${by} has caught up and did not take the place of ${old}: ${message} ${stays(swap)}`,
        `When that has changed, ${thenByHand(swap)}`,
      )
    await cluster.removeNode(by)
    return fail(code, `${by} did not take the place of ${old}: ${message} ${by} was taken back.`, hint)
  }
}

/** Soon the leader says what the new one is, so that it is shown as such. Not waited for for long: it is done. */
async function remove(cluster: Cluster, { old, by, kind }: Swap, forMs: number): Promise<Result<MemberStep>> {
  const gone = await cluster.removeNode(old)
  if (!gone.ok) return gone
  await cluster.observeAnew()
  return ok(
    cluster.file.nodes.find(({ nodeId }) => nodeId === by)?.member === kind ||
      forMs >= SANDBOX_LIMITS.replaceToldTimeoutMs
      ? 'done'
      : 'removing',
  )
}
