/** Keeps a plan from making a leader of a member that is stalled or has diverged, whatever its engine says of it. */
import { remedy, t, type Translations } from '#core/base'
import type { ClusterMoment, Ineligibility } from '#core/observation'
import { messageText, reasonKeyOf, storesNothing } from '#core/observe'
import {
  memberName,
  OperationError,
  type ClusterSnapshot,
  type Condition,
  type Procedure,
  type VerbRequest,
} from './verb'

const CODE = 'successor-progresses'
export const SUCCESSOR_STAYS = 'successor-stays'
const CHECK_TIMEOUT_MS = 15_000

/** Without `groupId`, it omits the groups that come and go with the workload. Verbs check what the engine reports. */
function stallsIn({ observations }: ClusterMoment, groupId?: string): Ineligibility[] {
  const diverged = observations.flatMap(({ nodeId, progress }) =>
    (progress?.findings ?? []).flatMap(({ kind, memberId = nodeId }) => (kind === 'contents' ? [memberId] : [])),
  )
  return observations
    .flatMap(({ groups }) => groups)
    .filter(({ groupId: id, kind = 'data' }) =>
      groupId === undefined ? ['data', 'shard', 'meta'].includes(kind) : id === groupId,
    )
    .flatMap(({ ineligible = [] }) => ineligible)
    .filter(
      ({ memberId, reason, isStalled }) => isStalled === true || (reason === 'diverged' && diverged.includes(memberId)),
    )
}

function describeStall(view: Pick<ClusterSnapshot, 'moment' | 'derivation'>, stall: Ineligibility): Translations {
  const why = {
    key: 'margin.stalled',
    parameters: { names: memberName(view, stall.memberId), reasonKey: reasonKeyOf(stall) },
  }
  return messageText(why)
}

/** Names the stalled bystanders of a plan that promotes or stops a member: they cannot stand in for it. */
export function stallWarnings(
  { candidate, steps }: Pick<Procedure<unknown>, 'candidate' | 'steps'>,
  view: Pick<ClusterSnapshot, 'moment' | 'derivation'>,
  { group, member }: VerbRequest,
): Translations[] {
  if (candidate === undefined && !steps.some(({ stopsMember }) => stopsMember)) return []
  const byMember = new Map(stallsIn(view.moment, group).map((each) => [each.memberId, each]))
  for (const id of [candidate?.memberId, member]) byMember.delete(id ?? '')
  return [...byMember.values()].map((each) => describeStall(view, each))
}

const reservedHostOf = ({ observations }: ClusterMoment, memberId: string | undefined): string | undefined =>
  observations.find(({ nodeId }) => nodeId === memberId)?.reservedHost

const successorStays = <Control>(name: string, host: string): Condition<Control> => ({
  code: SUCCESSOR_STAYS,
  text: t`The successor's host is not in maintenance`,
  check: () => ({
    message: t`${name} is on ${host}, which is in maintenance and may go down at any moment.`,
    advice: t`Switch over to another member, or end the maintenance first.`,
  }),
})

/** Moves the stalled, diverged and reserved members to the end of a ranking. */
export function stalledLast<Member extends { readonly id: string }>(
  moment: ClusterMoment,
  ranked: readonly Member[],
): Member[] {
  const stalled = new Set(stallsIn(moment).map(({ memberId }) => memberId))
  const rank = ({ id }: Member): number => Number(stalled.has(id) || reservedHostOf(moment, id) !== undefined)
  return ranked.toSorted((one, other) => rank(one) - rank(other))
}

/**
 * Returns the condition on the candidate, if it is in doubt or waived. Where the engine chooses the successor of a
 * hand-over, any member that has the whole log can win. A stall leaves the status unknown, so that it can be waived.
 */
export function successorConditions<Control>(
  verb: string,
  { candidate }: Pick<Procedure<Control>, 'candidate'>,
  moment: ClusterMoment,
  { group, waive }: VerbRequest,
): Condition<Control>[] {
  if (candidate === undefined && verb !== 'switchover') return []
  const host = verb === 'switchover' ? reservedHostOf(moment, candidate?.memberId) : undefined
  if (candidate && host !== undefined) return [successorStays(memberName({ moment }, candidate.memberId), host)]
  const stallIn = (now: ClusterMoment): Ineligibility | undefined =>
    candidate
      ? stallsIn(now).find(({ memberId }) => memberId === candidate.memberId)
      : stallsIn(now, group).find((each) => !storesNothing(each))
  if (stallIn(moment) === undefined && !waive.includes(CODE)) return []
  const check: Condition<Control>['check'] = async (context) => {
    const view = await context.observe()
    const stall = stallIn(view.moment)
    if (stall === undefined) return null
    const message = describeStall(view, stall)
    if (!stall.isStalled) return { message, advice: t`Rebuild the member first, or choose another member.` }
    throw new OperationError({
      message,
      advice: t`Fix the cause, or choose another member. If this member becomes the leader, it may be unable to accept writes. To take that risk, skip this check: ${remedy.waive(CODE)}`,
    })
  }
  return [
    {
      code: CODE,
      text: t`The successor is making progress, and its data matches the other members’`,
      canWaive: true,
      timeoutMs: CHECK_TIMEOUT_MS,
      check,
    },
  ]
}
