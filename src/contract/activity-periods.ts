/** Which activity belongs to an incident or a run: the period to ask for, and the findings that are relevant. */
import type { ActivityFinding, ActivityReport } from './activity'
import type { Span } from './availability'
import type { Incident } from './incidents'
import type { Run } from './plans'

/** An alert opens its incident only once the fault has lasted, and the time before must be free of that fault. */
const LEAD_MS = 30_000
/** Clients may follow a new leader after the incident or the run has ended. */
const FOLLOW_MS = 120_000
const PRESENT_MS = 60_000
const PERIOD_MS_MAX = 900_000

export interface ActivitySubject {
  /** The input of `activity.read` and `activity.readNamed`. */
  readonly query: Span & { readonly clusterId: string }
  /** More may happen within its period, so a later report can differ. */
  readonly isOpen: boolean
  readonly isRelevant: (finding: ActivityFinding) => boolean
}

const hasAlert = ({ cause, alertIds, clusterId }: Incident, code: string): boolean =>
  cause === code || alertIds.some((id) => id.startsWith(`${clusterId}/${code}`))

function subjectOf(clusterId: string, { fromMs, toMs }: Span, nowMs: number): Omit<ActivitySubject, 'isRelevant'> {
  const from = Math.floor(fromMs)
  return {
    query: { clusterId, fromMs: from, toMs: Math.max(from + 1, Math.ceil(Math.min(toMs, nowMs))) },
    isOpen: toMs > nowMs,
  }
}

/**
 * Null if activity adds nothing to the incident. Of a long one it takes the start, which is compared with the time
 * before the fault. For clients that fail it takes the end, which shows who still does.
 */
export function activityOfIncident(incident: Incident, nowMs: number): ActivitySubject | null {
  const { clusterId, sinceMs, untilMs, counts, laggingIds = [] } = incident
  const isSlow = hasAlert(incident, 'writes-slow')
  const isFailing = hasAlert(incident, 'client-writes-failing')
  const mayFollow = isFailing || counts.election > 0
  if (!isSlow && !mayFollow && laggingIds.length === 0) return null
  const [startMs, endMs] = [sinceMs - LEAD_MS, (untilMs ?? Infinity) + (mayFollow ? FOLLOW_MS : 0)]
  const fromMs = isFailing && !isSlow ? Math.max(startMs, Math.min(endMs, nowMs) - PERIOD_MS_MAX) : startMs
  const toMs = Math.min(endMs, isFailing && !isSlow ? Infinity : fromMs + PERIOD_MS_MAX)
  return {
    ...subjectOf(clusterId, { fromMs, toMs }, nowMs),
    isRelevant: (finding) =>
      (finding.kind === 'slow' && isSlow) ||
      (finding.kind === 'follow' && mayFollow) ||
      (finding.kind === 'lag' && laggingIds.includes(finding.nodeId)),
  }
}

/** Returns the latest incident in which writes suffered during the period. */
export const explainingIncident = (incidents: readonly Incident[], { fromMs, toMs }: Span): Incident | undefined =>
  incidents
    .filter(({ sinceMs, untilMs }) => sinceMs < toMs && (untilMs ?? Infinity) > fromMs)
    .filter((each) => hasAlert(each, 'writes-slow') || each.judgement.writes.state !== 'unaffected')
    .toSorted((one, other) => other.sinceMs - one.sinceMs)[0]

/** Null unless the run has finished, and has made another member the leader. */
export function activityOfRun({ plan, state, startedAtMs, endedAtMs }: Run, nowMs: number): ActivitySubject | null {
  const { clusterId, candidate } = plan
  if (candidate === null || state !== 'done' || endedAtMs === null) return null
  const fromMs = Math.max(startedAtMs, endedAtMs - PERIOD_MS_MAX)
  return {
    ...subjectOf(clusterId, { fromMs, toMs: endedAtMs + FOLLOW_MS }, nowMs),
    isRelevant: (finding) => finding.kind === 'follow' && finding.leaderId === candidate.memberId,
  }
}

/** What is amiss at present, whether or not it has lasted long enough for an incident. */
export const activityOfPresent = (clusterId: string, nowMs: number): ActivitySubject => ({
  ...subjectOf(clusterId, { fromMs: nowMs - PRESENT_MS, toMs: Infinity }, nowMs),
  isRelevant: (finding) => finding.kind === 'slow' || finding.kind === 'lag' || hasLeftBehind([finding]),
})

export const relevantFindings = ({ isRelevant }: ActivitySubject, { findings }: ActivityReport): ActivityFinding[] =>
  findings.filter(isRelevant)

/** The member on which a client that the report names may still block others. Its sessions tell whether it does. */
export function blockedMember(
  { findings, members }: ActivityReport,
  nowMs: number,
): ActivityReport['members'][number] | undefined {
  const blocked = findings.find((each) =>
    each.kind === 'slow'
      ? each.holdup === 'lock' && each.blocker && nowMs - each.toMs < PRESENT_MS
      : each.kind === 'lag' && each.blocker && nowMs - each.atMs < PRESENT_MS,
  )
  return members.find(({ id }) => blocked && 'nodeId' in blocked && id === blocked.nodeId)
}

/** True if a client keeps writing to a member that no longer leads. */
export const hasLeftBehind = (findings: readonly ActivityFinding[]): boolean =>
  findings.some((each) => each.kind === 'follow' && each.outcome === 'stayed')
