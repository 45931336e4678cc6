/** The words and issues of groups by the rule 'last-view'. */
import { about, sentence } from './sentence'
import type { Survey } from './survey'
import type { HealthIssue, Sentence } from './types'
import { viewsOf, type View } from './view'

/** The margin while every known member is in the view. */
export const viewInWords = ({ size, unasked }: View, canLose: number): Sentence[] => [
  sentence(canLose > 0 ? 'margin.whole' : size === 1 ? 'margin.single' : 'margin.small', {
    agreeing: size,
    voters: size,
    canLose,
  }),
  ...(unasked > 0 ? [sentence('margin.view.unasked', { count: unasked })] : []),
]

export const whyViewStopped = ({ voters }: Survey) =>
  ({
    code: 'quorum-lost',
    sentence: sentence(voters.some(({ answering }) => answering) ? 'waits.view' : 'waits.nobody'),
    cause: 'cause.no-view',
    advice: 'advice.restore-view',
  }) as const

/**
 * Two views, each of which all its members confirm. Their numbers may be equal: then more members claim a view than it
 * has.
 */
export function splitViews({ survey }: { readonly survey: Survey }): HealthIssue[] {
  const whole = survey.view === null ? [] : viewsOf(survey.voters).filter(({ agreeing, size }) => agreeing.size >= size)
  if (whole.length < 2 && !whole.some(({ agreeing, size }) => agreeing.size > size)) return []
  const writers = survey.voters.filter(({ id }) => whole.some(({ agreeing }) => agreeing.has(id)))
  const ids = writers.map(({ id }) => id)
  return [
    {
      key: 'two-primaries',
      code: 'two-primaries',
      severity: 'critical',
      clusterId: survey.moment.clusterId,
      nodeIds: ids,
      by: ids,
      sentence: about('issue.two-primaries.views', writers),
      cause: 'cause.two-views',
      advice: 'advice.keep-one-view',
    },
  ]
}
