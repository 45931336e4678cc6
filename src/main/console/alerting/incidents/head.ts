/** Revises the cause that heads an incident, and counts how often it has occurred. Pure. */
import { hasFailed, isUnobserved, SHARED_REMEDY_FAMILIES, type TrackedIncident } from './correlation'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import {
  extendDiagnosis,
  findOutageSymptom,
  isCause,
  isFailure,
  rankOf,
  REPEATED_FAILURE,
  toDiagnosis,
  type IncidentSnapshot,
  type Symptom,
} from './symptoms'

/** What comes late is a consequence, unless no cause was known. */
function mayHead(incident: TrackedIncident, symptom: Symptom): boolean {
  const { head, struckAtMs, isDraft, blindness } = incident.record
  if (symptom.cause === REPEATED_FAILURE) return false
  // A connection returns to one member after another, and the last ones seem to have failed meanwhile.
  if (isUnobserved(head) && blindness?.isWhole && !isDraft && !symptom.isConfirmed && symptom.cause !== 'refused')
    return false
  if (!hasFailed(incident) || head.cause === symptom.cause) return true
  const afterMs = symptom.sinceMs - struckAtMs
  if (isUnobserved(symptom)) return afterMs <= LIMITS.aftermathMs
  if (isFailure(symptom))
    return (
      isDraft ||
      afterMs <= LIMITS.aftermathMs ||
      !['member', 'lie', 'network'].includes(head.family) ||
      symptom.family === head.family ||
      (symptom.family === 'space' && symptom.nodeIds.some((id) => head.nodeIds.includes(id)))
    )
  if (isCause(head) || symptom.family === 'space') return false
  return afterMs <= LIMITS.togetherMs || symptom.isStall === true || Boolean(symptom.relatedKeys?.length)
}

export function reviseHead(incident: TrackedIncident, symptom: Symptom, snapshot: IncidentSnapshot): void {
  const { record } = incident
  const { head } = record
  if (!symptom.isPresent || head.family === 'planned' || !mayHead(incident, symptom)) return
  const rank = rankOf(symptom)
  const hasFilled = head.family === 'space' && rank < head.rank
  // An unobserved member turned out to have failed, or a disk has filled. Later symptoms follow from that.
  if (hasFilled || (isUnobserved(head) && symptom.family === 'member'))
    Object.assign(record, { head: toDiagnosis(symptom), struckAtMs: symptom.sinceMs })
  else if (rank < head.rank) record.head = toDiagnosis(symptom)
  else if (rank === head.rank && (symptom.cause === head.cause || symptom.family === 'member'))
    record.head = extendDiagnosis(snapshot, head, symptom)
  // The count must hold for every member that the incident names.
  if (head.family === 'member' && record.head.nodeIds.some((id) => !head.nodeIds.includes(id))) record.times = 1
  // A fault can show a poll before the first write that it rejects.
  if (symptom.stopsWrites && symptom.cause === record.head.cause && !record.head.stopsWrites)
    record.head = { ...record.head, stopsWrites: true }
}

/** `previousMs` is null after a gap in observation, and while connections are re-established. */
export function countOccurrences({ record, symptoms }: TrackedIncident, atMs: number, previousMs: number | null): void {
  const { head, faultIds, causeAtMs, calmAtMs = 0 } = record
  const isOwn = ({ isPresent, family, cause, faultId }: Symptom): boolean =>
    isPresent &&
    family === head.family &&
    (cause === head.cause || (family !== 'other' && family !== 'effect')) &&
    (faultIds.length === 0 || faultId !== undefined)
  if (symptoms.some(isOwn)) {
    // What is read from load or counters comes and goes while its fault lasts.
    const flickers = ['other', 'effect'].includes(head.family) && atMs - causeAtMs < LIMITS.aftermathMs
    const hadEnded = faultIds.length > 0 || (!flickers && calmAtMs > causeAtMs && record.struckAtMs <= causeAtMs)
    if (previousMs !== null && record.sinceMs < causeAtMs && causeAtMs < previousMs && hadEnded) {
      record.times += 1
      record.pauseMs = Math.max(record.pauseMs, atMs - causeAtMs)
    }
    record.causeAtMs = Math.max(atMs, record.sinceMs + 1)
  }
  const repeated = symptoms.find(({ cause }) => cause === REPEATED_FAILURE)
  if (repeated?.nodeIds.every((id) => head.nodeIds.includes(id)))
    record.times = Math.max(record.times, repeated.measure?.value ?? 1)
}

/**
 * Updates a long-running incident to describe what is wrong now, such as the remaining certificate, or the evidence
 * left after misbehaviour. With `isDue`, it also takes over a change of values alone.
 */
export function refreshHead({ record, symptoms }: TrackedIncident, isDue: boolean): void {
  const { head } = record
  const present = symptoms.filter(
    ({ isPresent, isConfirmed, family }) => isPresent && isConfirmed && family === head.family,
  )
  const worst =
    present.find(({ alert, faultId }) => faultId !== undefined || alert?.severity === 'critical') ?? present[0]
  if (worst === undefined) return
  if (head.family === 'lie') head.advice = worst.advice
  // In a primary-standby cluster, whether a member can simply be restarted depends on which one is primary now.
  if (
    record.hasPrimary &&
    head.family === 'member' &&
    head.advice !== 'advice.check-shared' &&
    record.faultIds.length === 0
  )
    head.advice = (findOutageSymptom(symptoms) ?? worst).advice
  // The incident's own messages tell what happened, and stay.
  if (head.sentence.key.startsWith('incident.') || head.family === 'member' || isUnobserved(head)) return
  const isSameMember = ({ sentence }: Symptom): boolean =>
    sentence.parameters['name'] === head.sentence.parameters['name']
  const own = SHARED_REMEDY_FAMILIES.includes(head.family)
    ? worst
    : present.find((each) => each.cause === head.cause && isSameMember(each))
  if (own?.cause !== head.cause || record.faultIds.length > 0) return
  const { sentence, advice } = own
  if (
    isDue ||
    head.cause === 'runs-out' ||
    sentence.key !== head.sentence.key ||
    advice !== head.advice ||
    !isSameMember(own)
  )
    Object.assign(head, { sentence, advice })
}
