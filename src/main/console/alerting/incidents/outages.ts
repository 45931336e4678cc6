/** The durations that an incident accumulates: without a leader, with writes refused, and unobserved. Pure. */
import type { DurationBounds } from '#contract/judgement'
import { waitingSinceMs } from '#core/observe'
import { isUnobserved, type TrackedIncident } from './correlation'
import type { BaseIncidentRecord, IncidentRecord } from './incident-record'
import { INCIDENT_LIMITS } from './limits'
import { toDiagnosis, memberNameParameters, NOT_OBSERVED, type IncidentSnapshot } from './symptoms'

const elapsedMs = (sinceMs: number | null, untilMs: number): number =>
  Math.max(0, Math.round(untilMs - (sinceMs ?? untilMs)))

export const estimatedDowntimeMs = ({ cost, refusal }: BaseIncidentRecord): number =>
  cost.leaderlessMs + (refusal?.forMs ?? 0)

/** Sums the stops of writes that have ended; null if none has. Earlier releases recorded only an estimate. */
export function downtimeOf(record: BaseIncidentRecord): DurationBounds | null {
  const estimateMs = estimatedDowntimeMs(record)
  return record.downtime ?? (estimateMs > 0 ? { atLeastMs: estimateMs, atMostMs: estimateMs } : null)
}

export function endLeaderlessPeriod({ cost }: IncidentRecord, atMs: number): void {
  cost.leaderlessMs += elapsedMs(cost.leaderlessSinceMs, atMs)
  cost.leaderlessSinceMs = null
}

function endRefusal({ refusal }: IncidentRecord, atMs: number): void {
  if (refusal === undefined) return
  refusal.forMs += elapsedMs(refusal.sinceMs, atMs)
  refusal.sinceMs = null
}

export function endOutage(record: IncidentRecord, atMs: number): void {
  endLeaderlessPeriod(record, atMs)
  endRefusal(record, atMs)
}

/** While `isLeaderless`, the time counts as leaderless rather than as refusal. */
export function recordWriteRefusal(
  { record, symptoms }: TrackedIncident,
  { moment, derivation: { atMs, writes, issues } }: IncidentSnapshot,
  isLeaderless: boolean,
): void {
  const present = symptoms.filter(({ isPresent }) => isPresent)
  const reason =
    present.find(({ stopsWrites }) => stopsWrites) ??
    present.find(({ alert }) => issues.some(({ key, stopsSomeWrites }) => stopsSomeWrites && key === alert?.issueKey))
  if (reason === undefined || isLeaderless || (writes !== 'refused' && writes !== 'partial'))
    return endRefusal(record, atMs)
  // A wait is reported only once it has lasted.
  const sinceMs = Math.min(atMs, waitingSinceMs(moment))
  record.refusal ??= { sentence: reason.sentence, sinceMs, forMs: 0, isWhole: false }
  record.refusal.sinceMs ??= atMs
  record.refusal.isWhole ||= writes === 'refused'
}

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
