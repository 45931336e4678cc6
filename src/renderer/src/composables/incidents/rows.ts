/** Incidents as lists show them: each once, with its alerts and its state. `viewMs` is null while live. Pure. */
import { awaitsAcknowledgement, type AlertState } from '#contract/health'
import { partIn } from '#contract/incident-groups'
import { isNoLongerObserved, type Acknowledgement, type Incident } from '#contract/incidents'
import { SEVERITIES } from '#contract/receivers'
import { stepOfAlert, type AdvisingRule } from '../operations/advice'
import { endingOf, isOpenAt, type IncidentStatus } from './model'

/** In the order of a list. `open` has no alert to acknowledge. */
export const INCIDENT_STATES = ['unacknowledged', 'open', 'acknowledged', 'silenced', 'resolved'] as const

export interface IncidentRow {
  readonly incident: Incident
  /** Its active ones. */
  readonly alerts: readonly AlertState[]
  readonly state: (typeof INCIDENT_STATES)[number]
}

/** Lost writes keep it unacknowledged after it has ended. */
function stateOf(incident: Incident, alerts: readonly AlertState[], viewMs: number | null): IncidentRow['state'] {
  if (alerts.some(awaitsAcknowledgement)) return 'unacknowledged'
  if (!isOpenAt(incident, viewMs)) return 'resolved'
  if (incident.isSilenced) return 'silenced'
  if (alerts.length === 0) return 'open'
  return alerts.every(({ acknowledged }) => acknowledged !== null) ? 'acknowledged' : 'unacknowledged'
}

function incidentOfAlert(alert: AlertState, rules: readonly AdvisingRule[]): Incident {
  return {
    id: alert.id,
    clusterId: alert.clusterId,
    sinceMs: alert.sinceMs,
    untilMs: alert.resolvedAtMs,
    need: alert.severity === 'critical' ? 'needs-you' : 'watch',
    cause: alert.code,
    nodeIds: alert.members.map(({ id }) => id),
    faultIds: [],
    alertIds: [alert.id],
    what: [alert.sentence],
    advice: alert.advice,
    cost: { leaderlessMs: 0, leaderlessSinceMs: null, requests: null },
    parts: [{ atMs: alert.firedAtMs ?? alert.sinceMs, kind: 'alert', sentence: alert.sentence, alertId: alert.id }],
    counts: { fault: 0, member: 0, election: 0, link: 0, alert: 1, unseen: 0 },
    isSilenced: alert.silencedUntilMs !== null,
    judgement: {
      severity: alert.severity,
      title: alert.sentence,
      cause: null,
      writes: { state: 'unknown', isPartial: false, sinceMs: null, untilMs: null, downtime: null },
      lostWrites: null,
      toRepair: [],
      nextStep: stepOfAlert(alert, rules),
      occurrences: 1,
      actions: [],
    },
  }
}

/** False if it only stands for an alert without an incident. The console then has no report or notes for it. */
export const isRecorded = ({ id, alertIds }: Incident): boolean => !alertIds.includes(id)

/** Oldest first. Only its alerts have them if its card has none, as for a lone alert. */
export const acknowledgementsOf = ({ incident, alerts }: IncidentRow): readonly Acknowledgement[] =>
  incident.acknowledgements ??
  alerts
    .flatMap(({ clusterId, acknowledged }) => (acknowledged ? { ...acknowledged, clusterId } : []))
    .sort((one, other) => one.atMs - other.atMs)

/** It has ended, and left nothing to do. */
export const isSettled = ({ incident }: IncidentRow): boolean =>
  incident.untilMs !== null && incident.judgement.nextStep === null && !isNoLongerObserved(incident)

const severityRank = ({ state, incident }: IncidentRow): number =>
  state === 'resolved' ? 0 : -SEVERITIES.indexOf(incident.judgement.severity)

/** Those that need somebody first, then the worst, then the newest. An alert without an incident has a row too. */
export function incidentRowsOf(
  incidents: readonly Incident[],
  alerts: readonly AlertState[],
  viewMs: number | null,
  rules: readonly AdvisingRule[],
): readonly IncidentRow[] {
  const alertById = new Map(alerts.map((alert) => [alert.id, alert]))
  const groupedIds = new Set(incidents.flatMap(({ alertIds }) => alertIds))
  const lone = alerts.filter(({ id, firedAtMs }) => firedAtMs !== null && !groupedIds.has(id))
  return [...incidents, ...lone.map((alert) => incidentOfAlert(alert, rules))]
    .filter(({ sinceMs }) => sinceMs <= (viewMs ?? Infinity))
    .map((incident) => {
      const own = incident.alertIds.flatMap((id) => alertById.get(id) ?? [])
      return { incident, alerts: own, state: stateOf(incident, own, viewMs) }
    })
    .sort(
      (one, other) =>
        INCIDENT_STATES.indexOf(one.state) - INCIDENT_STATES.indexOf(other.state) ||
        severityRank(one) - severityRank(other) ||
        other.incident.sinceMs - one.incident.sinceMs,
    )
}

/** Returns the row of one cluster's own part. */
export function rowIn(row: IncidentRow, clusterId: string, viewMs: number | null): IncidentRow {
  const incident = partIn(row.incident, clusterId)
  const alerts = row.alerts.filter(({ id }) => incident.alertIds.includes(id))
  return { incident, alerts, state: stateOf(incident, alerts, viewMs) }
}

export const statusOf = ({ incident, state }: Pick<IncidentRow, 'incident' | 'state'>): IncidentStatus =>
  state === 'resolved' ? endingOf(incident) : state === 'silenced' ? state : incident.judgement.severity

/** In the order of the page. `ended` awaits only its acknowledgement. */
const SECTIONS = ['current', 'ended', 'earlier'] as const
type Section = (typeof SECTIONS)[number]

/** Leaves out the empty ones. */
export function sectionsOf(rows: readonly IncidentRow[], viewMs: number | null): [Section, IncidentRow[]][] {
  const sectionOf = ({ incident, state }: IncidentRow): Section =>
    state === 'resolved' ? 'earlier' : isOpenAt(incident, viewMs) ? 'current' : 'ended'
  return [...Map.groupBy(rows, sectionOf)].sort(([one], [other]) => SECTIONS.indexOf(one) - SECTIONS.indexOf(other))
}
