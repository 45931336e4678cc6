/** What became of the clients after a run that has changed the leader. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { ActivityReport } from '#contract/activity'
import { activityOfRun, hasLeftBehind } from '#contract/activity-periods'
import type { Run } from '#contract/plans'
import { oneLine } from '#core/base'
import { readReport, relatedFindings, type ReadReport, type RelatedFinding } from '../../public-json/related-activity'
import { paint } from '../../terminal/screen'
import { formatActivity } from '../alerts/related-activity'
import { pasteable } from '../pasteable'

/** After the run's end. Even a client that has followed gets `min` to show that it still uses the former leader too. */
const WAIT_MS = { min: 2_000, max: 6_000 }
const CHECK_EVERY_MS = 500

const isUndecided = (finding: RelatedFinding): boolean =>
  finding.kind === 'follow' && (finding.outcome === 'unseen' || finding.outcome === 'connected')

const mayStay = (findings: readonly RelatedFinding[], report: ActivityReport | null): boolean =>
  !hasLeftBehind(findings) && report?.clients?.some(({ writing }) => writing === 'rejected') === true

/** Right after the run, it waits a few seconds for the clients that had been writing. */
export async function clientsAfter(read: ReadReport, run: Run): Promise<RelatedFinding[]> {
  // The console's clock may be ahead of this one.
  const endedAtMs = Math.min(run.endedAtMs ?? 0, Date.now())
  for (; ; await sleep(CHECK_EVERY_MS)) {
    const sinceEndMs = Date.now() - endedAtMs
    const subject = activityOfRun(run, (run.endedAtMs ?? 0) + sinceEndMs)
    if (subject === null) return []
    const report = await readReport(read, subject)
    const findings = relatedFindings(subject, report)
    const waitMs = findings.some(isUndecided) || mayStay(findings, report) ? WAIT_MS.max : WAIT_MS.min
    if (findings.length === 0 || sinceEndMs >= waitMs) return findings
  }
}

export function formatClients({ plan }: Run, findings: readonly RelatedFinding[]): string[] {
  const leader = plan.members[plan.candidate?.memberId ?? ''] ?? 'the new leader'
  const warning = `Not every client has followed. Point those that were left behind to ${leader}.`
  return [
    ...formatActivity(findings, 'Clients'),
    ...(hasLeftBehind(findings) ? [paint('warning', oneLine(warning))] : []),
    ...(findings.some(isUndecided) ? [`To check again: ${pasteable(`quorate operations show ${plan.id}`)}`] : []),
  ]
}
