/** Merges the incidents of a cluster that turn out to be one disturbance. Pure. */
import { rootCauseOf } from '#contract/diagnosis'
import { INCIDENT_PART_KINDS, NOTE_LIMITS } from '#contract/incidents'
import { hasFailed, involvesMembers, isUnobserved, type TrackedIncident } from './correlation'
import type { IncidentDiagnosis } from './account'
import { addAcknowledgement, addUnique, type IncidentRecord } from './incident-record'
import { isOutage } from './write-stops'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import { isStanding, type Symptom } from './symptoms'

/** Returns the kind of diagnosed cause that a warning foretells. */
export function foretoldCause({ family, cause }: Pick<IncidentDiagnosis, 'family' | 'cause'>): string | undefined {
  if (family === 'space') return 'disk-full'
  if (family === 'disk') return 'slow-disk'
  return cause === 'host-memory' ? 'out-of-memory' : undefined
}

const EXITS = ['refused', 'killed', 'ended']

const isFull = ({ measure }: Symptom): boolean => measure?.unit === 'share' && measure.value >= LIMITS.fullShare

function hasComeTrue(warning: TrackedIncident, failure: TrackedIncident): boolean {
  const { head, sinceMs, diagnosis } = failure.record
  const isSameMember =
    head.nodeIds.length === 0 || warning.record.head.nodeIds.length === 0 || involvesMembers(warning, head.nodeIds)
  const leadMs = sinceMs - warning.record.sinceMs
  const isRecent = Math.abs(leadMs) <= LIMITS.precursorMs
  // A warning that several clusters share is the first sign of one's failure only by evidence.
  const isShared = warning.record.groupId !== undefined
  return warning.symptoms.some((symptom) => {
    const { family, measure, alert } = symptom
    if (diagnosis?.chain.some(({ kind, isCause }) => isCause && kind === foretoldCause(symptom))) return true
    if (family === 'space')
      return (
        (isSameMember && (isFull(symptom) || (isRecent && head.stopsWrites === true))) ||
        failure.symptoms.some((each) => each.family === 'space')
      )
    // An expired certificate turns connections away, but ends no process.
    if (family === 'certificate') return alert?.severity === 'critical' && isSameMember && !EXITS.includes(head.cause)
    if (isStanding(symptom) || isUnobserved(head) || isShared) return false
    const hasReachedLimit = leadMs > 0 && isSameMember && measure !== undefined && head.family === family
    return hasReachedLimit || isRecent
  })
}

/** True if a member's failure was kept apart for a cause of its own, and its evidence shows none. */
function lacksOwnCause(later: IncidentRecord, earlier: IncidentRecord, atMs: number): boolean {
  if (later.head.family !== 'member' || earlier.head.family !== 'member' || later.diagnosis === undefined) return false
  if (later.sinceMs - earlier.struckAtMs > LIMITS.standingMs || (earlier.graveAtMs ?? 0) < later.sinceMs) return false
  const cause = rootCauseOf(later.diagnosis)
  return cause ? cause.kind === rootCauseOf(earlier.diagnosis)?.kind : atMs - later.sinceMs >= LIMITS.diagnosisMs
}

const affectsWrites = (record: IncidentRecord): boolean =>
  isOutage(record) ||
  record.stops.some(({ why }) => why === 'refused') ||
  (record.outcome ?? record.losses) !== undefined

/** Ends `part`, whose id then resolves to `whole`. `whole` takes its place in an incident of several clusters. */
function merge(part: TrackedIncident, whole: TrackedIncident, atMs: number): void {
  const [from, into] = [part.record, whole.record]
  if (hasFailed(part)) into.isNotified ||= from.isNotified
  whole.symptoms.push(...part.symptoms.splice(0))
  for (const list of ['keys', 'alertIds'] as const) for (const each of from[list]) addUnique(into[list], each)
  for (const kind of INCIDENT_PART_KINDS) into.counts[kind] += from.counts[kind]
  into.parts = [...from.parts, ...into.parts].sort((one, other) => one.atMs - other.atMs).slice(-LIMITS.partsMax)
  into.needsYou ||= from.needsYou
  if (from.abandonedKeys) into.abandonedKeys = [...from.abandonedKeys, ...(into.abandonedKeys ?? [])]
  if (from.awaitsAcknowledgement) into.awaitsAcknowledgement = true
  const actions = new Map([...(from.actions ?? []), ...(into.actions ?? [])].map((each) => [each.runId, each]))
  if (actions.size > 0) into.actions = [...actions.values()].sort((one, other) => one.atMs - other.atMs)
  if (from.notes) into.notes = [...from.notes, ...(into.notes ?? [])].slice(-NOTE_LIMITS.countMax)
  for (const acknowledged of from.acknowledgements ?? []) addAcknowledgement(into, { acknowledged })
  if (from.groupId !== undefined) into.groupId ??= from.groupId
  Object.assign(from, { partOf: into.id, untilMs: atMs, isNotified: false })
}

/** `incidents` are ordered oldest first. The one that has the effect on writes goes on, with its times and evidence. */
export function mergeIncidents(incidents: readonly TrackedIncident[], atMs: number): void {
  const isEligible = ({ record }: TrackedIncident): boolean =>
    record.untilMs === null && !record.isDraft && record.faultIds.length === 0
  const isPartOf = (part: TrackedIncident, whole: TrackedIncident): boolean => {
    if (part === whole || !isEligible(whole) || !hasFailed(whole)) return false
    if (!hasFailed(part)) return hasComeTrue(part, whole)
    const [earlier, later] = part.record.sinceMs < whole.record.sinceMs ? [part, whole] : [whole, part]
    return lacksOwnCause(later.record, earlier.record, atMs)
  }
  for (const part of incidents.filter(isEligible).toReversed()) {
    const whole = affectsWrites(part.record) ? undefined : incidents.findLast((each) => isPartOf(part, each))
    if (whole !== undefined) merge(part, whole, atMs)
  }
}
