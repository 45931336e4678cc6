/** The faults made in the Lab, each with what it cost. Pure. */
import type { Incident, IncidentCost } from '../../../../contract/incidents'
import type { FaultInForce } from '../../../../contract/sandbox'

/** Older faults that are over are left to the page of incidents. */
const ROWS_MAX = 30

export interface FaultRow {
  readonly id: string
  readonly sinceMs: number
  /** Both null if no incident tells of the fault, as of a member that was stopped on purpose. */
  readonly number: number | null
  readonly incident: Incident | null
  readonly inForce: readonly FaultInForce[]
}

/** Takes incidents and returns rows newest first. `viewMs` is the past moment shown, or null. */
export function faultRows(
  incidents: readonly Incident[],
  faults: readonly FaultInForce[],
  viewMs: number | null,
): readonly FaultRow[] {
  const made = incidents.filter(({ faultIds, sinceMs }) => faultIds.length > 0 && sinceMs <= (viewMs ?? Infinity))
  // A member that is killed again has the same fault id again.
  const incidentOf = ({ id, sinceMs }: FaultInForce): Incident | undefined =>
    made.find(({ faultIds, untilMs }) => faultIds.includes(id) && (untilMs ?? Infinity) > sinceMs)
  const owners = faults.map(incidentOf)
  return [
    ...made.map((incident, at) => ({
      id: incident.id,
      sinceMs: incident.sinceMs,
      number: made.length - at,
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

export interface CostWords {
  readonly say: (key: string, parameters: Record<string, string>, count?: number) => string
  readonly span: (ms: number) => string
  readonly number: (value: number) => string
}

/** What nobody counted is left out. */
export function costLine(
  { leaderlessMs, leaderlessSinceMs, requests, hasNoElections }: IncidentCost,
  nowMs: number,
  { say, span, number }: CostWords,
): string {
  const keyOf = (key: string): string => (hasNoElections ? `unelected.${key}` : key)
  if (leaderlessSinceMs !== null)
    return say(keyOf('counting'), { span: span(leaderlessMs + Math.max(0, nowMs - leaderlessSinceMs)) })
  if (requests === null) return say(keyOf(leaderlessMs > 0 ? 'leaderless' : 'led'), { span: span(leaderlessMs) })
  const waited = say('waited', { count: number(requests.waited) }, requests.waited)
  return say(keyOf(leaderlessMs > 0 ? 'both' : 'ledBoth'), {
    span: span(leaderlessMs),
    requests: requests.failed > 0 ? say('failed', { waited, count: number(requests.failed) }) : waited,
  })
}
