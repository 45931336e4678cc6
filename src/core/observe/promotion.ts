/** Members that follow the leader but are not failover candidates. */
import { FAULT_REASONS, type Ineligibility } from '../observation'
import { membersMessage, CONSOLE, message } from './message-builders'
import type { GroupState, MemberState } from './group-state'
import type { HealthIssue, LocalizedMessage } from './types'

const NONE: ReadonlyMap<string, Ineligibility> = new Map()

export const isFault = ({ reason }: Ineligibility): boolean => FAULT_REASONS.some((each) => each === reason)

/**
 * Returns the reason per member. An intended reason takes precedence over a fault: a delayed standby is meant to lag.
 */
export function ineligibleMembers({
  memberStates,
  leaderTerm,
  moment,
}: GroupState): ReadonlyMap<string, Ineligibility> {
  if (
    leaderTerm === null ||
    (moment.ineligible === undefined && memberStates.every(({ group }) => group?.ineligible === undefined))
  )
    return NONE
  const reports = [...memberStates.flatMap(({ group }) => group?.ineligible ?? []), ...(moment.ineligible ?? [])]
    .filter(({ memberId }) => memberId !== leaderTerm.leaderId && leaderTerm.agreeing.has(memberId))
    .toReversed()
  return new Map([...reports, ...reports.filter((each) => !isFault(each))].map((each) => [each.memberId, each]))
}

const parametersOf = ({ reason, setting }: Ineligibility): LocalizedMessage['parameters'] => ({
  reasonKey: `ineligible.${reason}`,
  setting,
})

/** Returns one message per reason, with the members that it applies to. */
export function ineligibleMessages(groupState: GroupState): LocalizedMessage[] {
  const ineligible = ineligibleMembers(groupState)
  const byReason = new Map<string, { readonly why: Ineligibility; readonly members: MemberState[] }>()
  for (const member of groupState.memberStates) {
    const why = ineligible.get(member.id)
    // The failover message already covers this.
    if (why === undefined || (why.reason === 'paused' && member.group?.failover === 'paused')) continue
    const key = `${why.reason} ${why.setting}`
    byReason.set(key, { why, members: [...(byReason.get(key)?.members ?? []), member] })
  }
  return [...byReason.values()].map(({ why, members }) =>
    membersMessage('margin.ineligible', members, parametersOf(why)),
  )
}

export function ineligibilityIssues({ groupState }: { readonly groupState: GroupState }): HealthIssue[] {
  const reporters = (why: Ineligibility): string[] =>
    groupState.memberStates.flatMap(({ id, group }) => (group?.ineligible?.includes(why) ? [id] : []))
  return [...ineligibleMembers(groupState).values()]
    .filter(isFault)
    .map((why) => ({
      key: `cannot-take-over:${why.memberId}`,
      code: 'cannot-take-over',
      severity: 'warning',
      clusterId: groupState.moment.clusterId,
      nodeId: why.memberId,
      isEffect: true,
      by: reporters(why).length > 0 ? reporters(why) : [CONSOLE],
      sentence: message('margin.ineligible', {
        names: groupState.byId.get(why.memberId)?.name ?? why.memberId,
        count: 1,
        ...parametersOf(why),
      }),
      cause: `cause.ineligible.${why.reason}`,
      advice: `advice.ineligible.${why.reason}`,
    }))
}
