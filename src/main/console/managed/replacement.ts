/**
 * Replaces a member with a new node, which joins as a learner and catches up. The group then swaps the two atomically,
 * so fault tolerance never drops: by joint consensus in Raft, and in a single configuration change in Paxos. The old
 * member may be down. Any failure before the swap leaves the old node a member and the new one a learner.
 */
import { fail, ok, t, textOf, type Result, type Text } from '#core/base'
import type { MemberChange, MemberKind } from '#managed/core/machine'
import { derive, leaderOf } from '#core/observe'
import type { Cluster } from './cluster'
import { isRetryable } from './control-requests'
import { memberAddress, removalOf, type Poll } from './add-remove-member'
import { MANAGED_LIMITS } from './limits'
import { highestCommitted, hasCaughtUp } from './rollout-rules'

/** `by` replaces `old` and gets the same member kind. */
export interface Swap {
  readonly old: string
  readonly by: string
  readonly kind: MemberKind
  readonly acceptLoss: boolean
}

const unchangedMessage = ({ old, by }: Swap): Text => t`${by} is still a learner, and ${old} is still a member.`
const manualStepsHint = ({ old, by }: Swap): Text =>
  t`promote ${by} and then remove ${old}; or remove ${by} and start again.`

/** Waits until the new node has applied what was committed at the previous poll, so it lags by at most one poll. */
export function successorCatchUp(cluster: Cluster, swap: Swap): Poll {
  const { by } = swap
  let target: bigint | null = null
  return async (forMs) => {
    const moment = await cluster.refresh()
    if (cluster.phase !== 'running')
      return fail(
        'wrong-state',
        t`The cluster was stopped in the meantime. ${unchangedMessage(swap)}`,
        t`Start the cluster. Then ${manualStepsHint(swap)}`,
      )
    const { observations } = moment
    if (
      hasCaughtUp(
        observations.find(({ nodeId }) => nodeId === by),
        leaderOf(derive(moment, moment.atMs)),
        target,
      )
    )
      return ok(true)
    target = highestCommitted(observations)
    if (forMs < MANAGED_LIMITS.replaceCatchUpTimeoutMs) return ok(false)
    return fail(
      'not-caught-up',
      t`${by} has not caught up within ${MANAGED_LIMITS.replaceCatchUpTimeoutMs / 1000} s. ${unchangedMessage(swap)}`,
      t`Check the new member’s status and network links. Once it has caught up, ${manualStepsHint(swap)}`,
    )
  }
}

/**
 * Swaps the members, and retries after an unknown outcome. The swap is atomic, so it is done if the group no longer
 * knows the old member.
 */
export function swapMembers(cluster: Cluster, swap: Swap, isResumed: boolean): Poll {
  const { old, by, kind } = swap
  let mayBeDone = isResumed
  return async (forMs) => {
    if (cluster.node(by) === undefined)
      return fail(
        'not-found',
        t`The addition of ${by} was rolled back, and ${old} is still a member.`,
        t`Try the replacement again.`,
      )
    const changes: readonly MemberChange[] = [
      // A learner remains a learner.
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
    if (changed.ok || (mayBeDone && changed.error.code === 'no-such-member')) return ok(true)
    const { code } = changed.error
    const message = textOf(changed.error, 'message')
    mayBeDone ||= code === 'unknown-outcome'
    if (cluster.phase === 'running' && isRetryable(changed.error) && forMs < MANAGED_LIMITS.replaceChangeTimeoutMs)
      return ok(false)
    // Its membership is unknown, so leave the process running: the group may depend on it.
    if (mayBeDone)
      return fail(
        'unknown-outcome',
        t`It is not known whether ${by} has replaced ${old}. ${message}`,
        t`Check the member list. If ${old} is no longer listed, remove it, which deletes only its process and directory. Otherwise ${manualStepsHint(swap)}`,
      )
    if (kind !== 'witness')
      return fail(
        code,
        t`${by} has caught up but did not replace ${old}: ${message} ${unchangedMessage(swap)}`,
        t`Once that is resolved, ${manualStepsHint(swap)}`,
      )
    await cluster.removeNode(by)
    return fail(
      code,
      t`${by} did not replace ${old}: ${message} The addition of ${by} was rolled back.`,
      textOf(changed.error, 'hint'),
    )
  }
}

/**
 * Removes the old node, then waits briefly for the leader to report the new member's kind. The wait is only for
 * display, as the swap is complete.
 */
export async function removeOldMember(
  cluster: Cluster,
  { old, by, kind }: Swap,
  forMs: number,
): Promise<Result<boolean>> {
  const removed = await cluster.removeNode(old)
  if (!removed.ok) return removed
  await cluster.refresh()
  return ok(
    cluster.file.nodes.find(({ nodeId }) => nodeId === by)?.member === kind ||
      forMs >= MANAGED_LIMITS.replaceToldTimeoutMs,
  )
}
