/** The findings of activity that belong to an incident or a run. They are read for each caller, and never stored. */
import type { ActivityFinding, ActivityReport } from '#contract/activity'
import { wordFinding } from '#contract/activity-fields'
import { relevantFindings, type ActivitySubject } from '#contract/activity-periods'
import type { Result } from '#core/base'

export type ReadReport = (
  name: 'activity.read' | 'activity.readNamed',
  query: ActivitySubject['query'],
) => Promise<Result<ActivityReport>>

export type RelatedFinding = ActivityFinding & {
  readonly text: string
  /** The statement that is shown below the text. */
  readonly quotedStatement?: string
}

/** With names if the caller may read them. Null if the console has no report, which must not cost the rest. */
export async function readReport(read: ReadReport, { query }: ActivitySubject): Promise<ActivityReport | null> {
  const named = await read('activity.readNamed', query)
  const report = named.ok || named.error.code !== 'forbidden' ? named : await read('activity.read', query)
  return report.ok ? report.value : null
}

export const relatedFindings = (subject: ActivitySubject, report: ActivityReport | null): RelatedFinding[] =>
  report === null
    ? []
    : relevantFindings(subject, report).map((finding) => {
        const { text, statement } = wordFinding(finding, report)
        return { ...finding, text: text.en, ...(statement && { quotedStatement: statement }) }
      })

export const readRelated = async (read: ReadReport, subject: ActivitySubject | null): Promise<RelatedFinding[]> =>
  subject === null ? [] : relatedFindings(subject, await readReport(read, subject))
