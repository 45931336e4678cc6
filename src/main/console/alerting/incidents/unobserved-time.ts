/** How long an incident's members were unobserved. Pure. */
import { isUnobserved, type TrackedIncident } from './correlation'
import type { IncidentRecord } from './incident-record'
import { INCIDENT_LIMITS } from './limits'
import { toDiagnosis, memberNameParameters, NOT_OBSERVED, type IncidentSnapshot } from './symptoms'

const elapsedMs = (sinceMs: number | null, untilMs: number): number =>
  Math.max(0, Math.round(untilMs - (sinceMs ?? untilMs)))

/** Adds the time that the previous console counted after it last saved the record. It polled until `untilMs`. */
export function restoreUnobservedTime({ blindness }: IncidentRecord, untilMs: number): void {
  if (blindness?.atMs === undefined) return
  blindness.forMs += Math.min(INCIDENT_LIMITS.unsavedMs, elapsedMs(blindness.atMs, untilMs))
  blindness.atMs = undefined
}

/** `previousMs` is null after a gap in observation. */
export function recordUnobservedTime(
  { record, symptoms }: TrackedIncident,
  snapshot: IncidentSnapshot,
  previousMs: number | null,
): void {
  const symptom = symptoms.find(({ alert }) => alert?.code === NOT_OBSERVED)
  if (record.blindness !== undefined) record.blindness.atMs = undefined
  if (symptom === undefined) return
  // The step that observes the members again adds the last interval.
  if (record.blindness !== undefined && record.wellSinceMs === null)
    record.blindness.forMs += elapsedMs(previousMs, snapshot.derivation.atMs)
  if (!symptom.isPresent) return
  const unobserved = (record.blindness ??= { forMs: 0, isWhole: false, members: { count: 0 } })
  unobserved.atMs = snapshot.derivation.atMs
  if (
    symptom.nodeIds.length <= Number(unobserved.members['count']) &&
    (unobserved.isWhole || !symptom.isWhollyUnobserved)
  )
    return
  unobserved.members = memberNameParameters(snapshot, symptom.nodeIds)
  unobserved.isWhole ||= symptom.isWhollyUnobserved === true
  if (isUnobserved(record.head)) record.head = toDiagnosis(symptom)
}
