/** The faults injected in the Lab, each with its impact. */
import type { Incident, IncidentCost } from '#contract/incidents'
import type { ActiveFault } from '#contract/managed'
import { tr } from '../../ui/i18n'

/** Older faults that have ended appear only on the incidents page. */
const ROWS_MAX = 30

export interface FaultRow {
  readonly id: string
  readonly sinceMs: number
  /** Both null if the fault has no incident, as for a member that was stopped on purpose. */
  readonly number: number | null
  readonly incident: Incident | null
  readonly inForce: readonly ActiveFault[]
}

/** Builds the rows from incidents and active faults, newest first. `viewMs` is the selected past time, or null. */
export function faultRows(
  incidents: readonly Incident[],
  faults: readonly ActiveFault[],
  viewMs: number | null,
): readonly FaultRow[] {
  const faultIncidents = incidents.filter(
    ({ faultIds, sinceMs }) => faultIds.length > 0 && sinceMs <= (viewMs ?? Infinity),
  )
  // A member that is killed again reuses its fault id.
  const incidentOf = ({ id, sinceMs }: ActiveFault): Incident | undefined =>
    faultIncidents.find(({ faultIds, untilMs }) => faultIds.includes(id) && (untilMs ?? Infinity) > sinceMs)
  const owners = faults.map(incidentOf)
  return [
    ...faultIncidents.map((incident, at) => ({
      id: incident.id,
      sinceMs: incident.sinceMs,
      number: faultIncidents.length - at,
      incident,
      inForce: faults.filter((_, i) => owners[i] === incident),
    })),
    ...faults
      .filter((_, i) => !owners[i])
      .map((fault) => ({ id: fault.id, sinceMs: fault.sinceMs, number: null, incident: null, inForce: [fault] })),
  ]
    .sort((one, other) => other.sinceMs - one.sinceMs)
    .filter((row, at) => at < ROWS_MAX || row.inForce.length > 0)
}

export interface CostFormatters {
  readonly span: (ms: number) => string
  readonly number: (value: number) => string
}

/** Summarizes the impact of a fault, omitting values that were not measured. */
export function costSummary(
  { leaderlessMs, leaderlessSinceMs, requests, hasNoElections }: IncidentCost,
  nowMs: number,
  { span, number }: CostFormatters,
): string {
  if (leaderlessSinceMs !== null) {
    const soFar = span(leaderlessMs + Math.max(0, nowMs - leaderlessSinceMs))
    return hasNoElections ? tr`Without writes for ${soFar} …` : tr`Without a leader for ${soFar} …`
  }
  const lasted = span(leaderlessMs)
  if (requests === null) {
    if (leaderlessMs === 0) return hasNoElections ? tr`Writes continued.` : tr`No leader lost.`
    return hasNoElections ? tr`Without writes for ${lasted}.` : tr`Without a leader for ${lasted}.`
  }
  const count = number(requests.waited)
  const waited =
    requests.waited === 0
      ? tr`no request waited`
      : requests.waited === 1
        ? tr`${count} request waited`
        : tr`${count} requests waited`
  const felt = requests.failed > 0 ? tr`${waited}, ${number(requests.failed)} failed` : waited
  if (leaderlessMs === 0) return hasNoElections ? tr`Writes continued, ${felt}.` : tr`No leader lost, ${felt}.`
  return hasNoElections ? tr`Without writes for ${lasted}, ${felt}.` : tr`Without a leader for ${lasted}, ${felt}.`
}
