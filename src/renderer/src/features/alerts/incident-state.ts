import { awaitsAcknowledgement, type AlertState } from '#contract/health'
import type { Incident } from '#contract/incidents'
import { isOpenAt } from '../../composables/incidents/model'

/** In the order of the list. `open` has no alert to acknowledge. */
export const INCIDENT_STATES = ['unacknowledged', 'open', 'acknowledged', 'silenced', 'resolved'] as const

/** `alerts` are its active ones. Lost writes keep it unacknowledged after it has ended. */
export function incidentStateOf(
  incident: Incident,
  alerts: readonly AlertState[],
  viewMs: number | null,
): (typeof INCIDENT_STATES)[number] {
  if (alerts.some(awaitsAcknowledgement)) return 'unacknowledged'
  if (!isOpenAt(incident, viewMs)) return 'resolved'
  if (incident.isSilenced) return 'silenced'
  if (alerts.length === 0) return 'open'
  return alerts.every(({ acknowledged }) => acknowledged !== null) ? 'acknowledged' : 'unacknowledged'
}
