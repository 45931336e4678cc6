/** Messages and issues of groups with the rule 'last-view'. */
import { membersMessage, message } from './message-builders'
import type { GroupState } from './group-state'
import type { HealthIssue, LocalizedMessage } from './types'
import { viewsOf, type MembershipView } from './membership-view'

/** Describes the margin while every known member is in the view. */
export const viewMarginMessages = ({ size, unasked }: MembershipView, canLose: number): LocalizedMessage[] => [
  message(canLose > 0 ? 'margin.whole' : size === 1 ? 'margin.single' : 'margin.small', {
    agreeing: size,
    voters: size,
    canLose,
  }),
  ...(unasked > 0 ? [message('margin.view.unasked', { count: unasked })] : []),
]

export const viewOutageDiagnosis = ({ voters }: GroupState) =>
  ({
    code: 'quorum-lost',
    sentence: message(voters.some(({ answering }) => answering) ? 'waits.view' : 'waits.nobody'),
    ...(voters.every(({ answering }) => answering)
      ? { cause: 'cause.view-not-formed', advice: 'advice.form-view' }
      : { cause: 'cause.no-view', advice: 'advice.restore-view' }),
  }) as const

/**
 * Detects two views that are each confirmed by all of their members. If their numbers are equal, more members report
 * the view than it has.
 */
export function splitViewIssues({ groupState }: { readonly groupState: GroupState }): HealthIssue[] {
  const complete =
    groupState.view === null ? [] : viewsOf(groupState.voters).filter(({ agreeing, size }) => agreeing.size >= size)
  if (complete.length < 2 && !complete.some(({ agreeing, size }) => agreeing.size > size)) return []
  const writers = groupState.voters.filter(({ id }) => complete.some(({ agreeing }) => agreeing.has(id)))
  const ids = writers.map(({ id }) => id)
  return [
    {
      key: 'two-primaries',
      code: 'two-primaries',
      severity: 'critical',
      clusterId: groupState.moment.clusterId,
      nodeIds: ids,
      by: ids,
      sentence: membersMessage('issue.two-primaries.views', writers),
      cause: 'cause.two-views',
      advice: 'advice.keep-one-view',
    },
  ]
}
