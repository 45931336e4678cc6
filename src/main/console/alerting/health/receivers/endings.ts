/** What the end of a page may claim. Only a recovery that was seen is "resolved". */
import type { AlertState } from '#contract/health'
import { SEVERITIES } from '#contract/receivers'
import { severityOf, type Letter } from './message'

export interface Evidence {
  /**
   * The cluster has been observed for long enough that each of its faults has an alert. Also true once it is removed.
   */
  isJudged(clusterId: string): boolean
  /** The alert was closed without a recovery. */
  wasAbandoned(alertId: string): boolean
  /** The ids of the members that only other servers have seen. */
  unseenMembers(clusterId: string): readonly string[]
}

/** Whether an open alert of its cluster may stand for a page whose own alerts were lost with the history. */
export const mayContinue = (letter: Letter, { code, severity, issueKey }: AlertState): boolean =>
  code === 'not-observed' ||
  (letter.labels['issue'] === undefined
    ? code === 'node-failed' || SEVERITIES.indexOf(severity) >= SEVERITIES.indexOf(severityOf(letter))
    : issueKey === letter.labels['issue'])
