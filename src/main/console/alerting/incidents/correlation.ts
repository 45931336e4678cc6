/** Correlates symptoms: decides which incident each belongs to. Pure. */
import { isOutage, type IncidentRecord, type Family, type IncidentDiagnosis } from './incident-record'
import { INCIDENT_LIMITS } from './limits'
import { isCause, isWarning, NOT_OBSERVED, type Symptom } from './symptoms'

/** An incident record (`kept`) with its current symptoms (`signs`). */
export interface TrackedIncident {
  readonly record: IncidentRecord
  readonly symptoms: Symptom[]
}

/** Families that cost the group votes, so that elections and blocked writes may follow. */
const DISRUPTIVE_FAMILIES: readonly Family[] = ['member', 'lie', 'network', 'effect', 'planned']
/** Families that have one remedy for all members. */
export const SHARED_REMEDY_FAMILIES: readonly Family[] = ['space', 'certificate']
/**
 * Families that accompany a failed or misbehaving member. A flush that a hung member had started looks like a slow
 * disk.
 */
const MEMBER_FAILURE_FAMILIES: readonly Family[] = ['member', 'lie', 'network', 'disk', 'planned']
/** Message keys for an unobserved member with no cause on the console's side. */
const UNEXPLAINED_UNOBSERVED_KEYS = ['issue.not-observed.unreachable', 'issue.not-observed.unread']

export const DEPENDENCY_DOWN = 'dependency-down'

export const isUnobserved = ({ cause }: Pick<IncidentDiagnosis, 'cause'>): boolean => cause === NOT_OBSERVED
const isDisruptive = ({ family, cause, stopsWrites }: IncidentDiagnosis | Symptom): boolean =>
  DISRUPTIVE_FAMILIES.includes(family) || stopsWrites === true || cause === DEPENDENCY_DOWN
/** An unobserved member may have failed. If the whole cluster is unobserved, nothing is known. */
export const disruptsQuorum = ({ record, symptoms }: TrackedIncident): boolean =>
  isUnobserved(record.head) ? record.blindness?.isWhole !== true : [record.head, ...symptoms].some(isDisruptive)
export const hasActiveCause = ({ symptoms }: TrackedIncident): boolean =>
  symptoms.some((symptom) => symptom.isPresent && isCause(symptom))
export const involvesMembers = ({ record, symptoms }: TrackedIncident, nodeIds: readonly string[]): boolean =>
  [record.head, ...symptoms.filter(isCause)].some((each) => each.nodeIds.some((id) => nodeIds.includes(id)))

/** True if the incident has only warnings left, so that a more severe symptom is a separate incident. */
const hasOnlyWarningsLeft = ({ record }: TrackedIncident, symptom: Symptom): boolean =>
  record.wellSinceMs === null &&
  !isWarning(symptom) &&
  !(symptom.family === 'member' && symptom.nodeIds.some((id) => record.recovery?.nodeIds.includes(id))) &&
  symptom.sinceMs - (record.graveAtMs ?? record.sinceMs) > INCIDENT_LIMITS.aftermathMs

/** True if the symptom and the incident concern the same member, at about the time when it became unobserved. */
function coincidesWithUnobserved(incident: TrackedIncident, symptom: Symptom): boolean {
  const isWhole = isUnobserved(symptom) ? symptom.alert?.severity === 'critical' : !disruptsQuorum(incident)
  return (
    !isWhole &&
    involvesMembers(incident, symptom.nodeIds) &&
    Math.abs(symptom.sinceMs - incident.record.sinceMs) <= INCIDENT_LIMITS.aftermathMs
  )
}

/** A frozen member is only unobserved until its peers declare it failed. */
const confirmsFailure = (incident: TrackedIncident, symptom: Symptom): boolean =>
  symptom.family === 'member' &&
  UNEXPLAINED_UNOBSERVED_KEYS.includes(incident.record.head.sentence.key) &&
  disruptsQuorum(incident) &&
  involvesMembers(incident, symptom.nodeIds)

/** True if the failed member has recovered, so that a new failure on it is a separate incident. */
function isAfterRecovery(
  { record: { head, wellSinceMs, faultIds }, symptoms }: TrackedIncident,
  symptom: Symptom,
): boolean {
  if (
    head.family !== 'member' ||
    symptom.faultId !== undefined ||
    symptoms.some(({ isPresent, family }) => isPresent && family === 'member')
  )
    return false
  return symptom.family === 'member'
    ? wellSinceMs !== null && (symptom.cause !== head.cause || faultIds.length > 0)
    : symptom.isConfirmed
}

/** True if a causal symptom is part of the same failure as the incident. */
function sharesCause(incident: TrackedIncident, symptom: Symptom): boolean {
  const { head, struckAtMs, faultIds, isDraft } = incident.record
  const isSimultaneous = Math.abs(symptom.sinceMs - struckAtMs) <= INCIDENT_LIMITS.togetherMs
  const isSameMember = involvesMembers(incident, symptom.nodeIds)
  if (symptom.faultId !== undefined)
    return faultIds.length > 0 && head.cause === symptom.cause && isSimultaneous && hasActiveCause(incident)
  if (isUnobserved(head))
    return (
      isUnobserved(symptom) ||
      (symptom.family === 'network' && coincidesWithUnobserved(incident, symptom)) ||
      confirmsFailure(incident, symptom)
    )
  if (isUnobserved(symptom))
    return (
      (head.family === 'effect' || head.family === 'network' || head.cause === 'silent') &&
      coincidesWithUnobserved(incident, symptom)
    )
  if (head.family === 'planned') return symptom.family === 'network' && isSameMember
  // Lab faults never damage data.
  if (symptom.cause === 'member-damaged' && faultIds.length > 0) return false
  if (
    (head.family === 'member' || head.family === 'lie') &&
    isSameMember &&
    MEMBER_FAILURE_FAMILIES.includes(symptom.family)
  )
    return true
  if (symptom.family === 'planned') return false
  const isSoonAfter = symptom.sinceMs - struckAtMs <= INCIDENT_LIMITS.aftermathMs
  // An engine may refuse writes because members are missing, and for several reasons at the same time.
  if (
    symptom.stopsWrites &&
    disruptsQuorum(incident) &&
    (isOutage(incident.record) || (isSoonAfter && isCause(head) && hasActiveCause(incident)))
  )
    return true
  if (head.stopsWrites && isCause(head) && isSimultaneous && isDisruptive(symptom)) return true
  // Each member has its own timeout, so those that hang together are detected one after another.
  if (symptom.cause === 'silent' && head.cause === 'silent' && isSoonAfter) return true
  // The effect was detected before its cause.
  if (head.family === 'effect')
    return (
      isDisruptive(symptom) &&
      isSoonAfter &&
      (isSameMember || isOutage(incident.record) || (isDraft && head.nodeIds.length === 0))
    )
  // Peers detect a hung member before the console does.
  if (head.family === 'network' && symptom.family === 'member')
    return isSameMember && isSimultaneous && faultIds.length === 0
  if (head.family !== symptom.family) return isSameMember && head.cause === 'disk-full' && symptom.cause === 'ended'
  if (symptom.family === 'other') return head.sentence.key === symptom.sentence.key && isSimultaneous
  if (
    symptom.cause === 'partition' &&
    faultIds.length === 0 &&
    symptom.sinceMs - struckAtMs > INCIDENT_LIMITS.aftermathMs
  )
    return false
  return SHARED_REMEDY_FAMILIES.includes(symptom.family) || isSameMember || (isSimultaneous && faultIds.length === 0)
}

/**
 * True if the incident can explain an effect. An effect on specific members needs a cause that involves them, or one
 * that has just started or ended.
 */
function explains(incident: TrackedIncident, symptom: Symptom): boolean {
  const { nodeIds, sinceMs, cause } = symptom
  const { head, struckAtMs } = incident.record
  if (sinceMs < incident.record.sinceMs - INCIDENT_LIMITS.togetherMs) return false
  if (isUnobserved(head)) return isOutage(incident.record) || coincidesWithUnobserved(incident, symptom)
  if (!disruptsQuorum(incident)) return head.family === 'disk' && involvesMembers(incident, nodeIds)
  // An unavailable coordination store explains every effect. A write refusal that the engine marks as an effect follows
  // from a member that has been missing for a long time.
  if (
    head.cause === DEPENDENCY_DOWN ||
    (symptom.stopsWrites && (cause !== 'canary-refused' || isOutage(incident.record)))
  )
    return true
  if (nodeIds.length === 0 || involvesMembers(incident, nodeIds) || head.cause === cause) return true
  return (
    head.family !== 'planned' &&
    (!incident.record.isDraft || head.cause === 'partition') &&
    (sinceMs - struckAtMs <= INCIDENT_LIMITS.aftermathMs || !hasActiveCause(incident))
  )
}

const hasSeenSymptom = ({ record }: TrackedIncident, { key }: Symptom): boolean => record.keys.includes(key)

/**
 * Returns the ended incident to reopen. A link failure reopens its last incident. Other failures do so from the third
 * occurrence on, since two may be coincidence.
 */
function findRecurringIncident(incidents: readonly TrackedIncident[], symptom: Symptom): TrackedIncident | undefined {
  const ended = incidents.filter(
    (each) =>
      each.record.untilMs !== null &&
      hasSeenSymptom(each, symptom) &&
      each.record.head.family === symptom.family &&
      each.record.faultIds.length > 0 === (symptom.faultId !== undefined),
  )
  if (symptom.family === 'network') return ended.findLast((each) => involvesMembers(each, symptom.nodeIds))
  const sameCause = ended.filter(({ record }) => symptom.faultId === undefined && record.head.cause === symptom.cause)
  return sameCause.reduce((sum, { record }) => sum + record.times, 1) >= INCIDENT_LIMITS.flapsSure
    ? sameCause.at(-1)
    : undefined
}

/** Assigns an effect to the newest active cause. A write outage stays with the cause that started it. */
function findIncidentForEffect(open: readonly TrackedIncident[], symptom: Symptom): TrackedIncident | undefined {
  const candidates = open.filter((each) => hasSeenSymptom(each, symptom) || explains(each, symptom))
  const isCredible = ({ record }: TrackedIncident): boolean =>
    !record.isDraft ||
    record.head.family === 'planned' ||
    Math.abs(record.sinceMs - symptom.sinceMs) <= INCIDENT_LIMITS.togetherMs
  // A recurring link failure explains the election that was detected before it.
  const recurring = candidates.findLast(
    (each) => each.record.times > 1 && hasActiveCause(each) && involvesMembers(each, symptom.nodeIds),
  )
  return (
    recurring ??
    candidates.findLast(
      (each) =>
        isOutage(each.record) ||
        (hasActiveCause(each) && isCredible(each)) ||
        (!symptom.alert && hasSeenSymptom(each, symptom)),
    ) ??
    candidates.findLast(({ record }) => !record.isDraft) ??
    candidates.at(-1)
  )
}

/** `incidents` are ordered oldest first. Returns undefined if the symptom starts a new incident. */
export function findIncidentFor(incidents: readonly TrackedIncident[], symptom: Symptom): TrackedIncident | undefined {
  const open = incidents.filter((each) => each.record.untilMs === null && !hasOnlyWarningsLeft(each, symptom))
  if (!symptom.isPresent) return open.findLast((each) => hasSeenSymptom(each, symptom))
  const { relatedKeys = [] } = symptom
  const related = open.filter(
    ({ record }) => record.wellSinceMs === null && relatedKeys.some((key) => record.keys.includes(key)),
  )
  // The effect follows its explanation, which is assigned first.
  const joined =
    related.findLast(({ symptoms }) => symptoms.some(({ key }) => relatedKeys.includes(key))) ??
    (open.some((each) => hasSeenSymptom(each, symptom)) ? undefined : related.at(-1))
  if (joined !== undefined) return joined
  if (!isCause(symptom)) return findIncidentForEffect(open, symptom)
  const candidates = open.filter(
    (each) => !isAfterRecovery(each, symptom) && (hasSeenSymptom(each, symptom) || sharesCause(each, symptom)),
  )
  // Prefer an incident with an active cause over one whose cause has ended.
  const own = candidates.filter(
    (each) =>
      hasActiveCause(each) ||
      (hasSeenSymptom(each, symptom) &&
        each.record.head.cause === symptom.cause &&
        each.record.wellSinceMs === null &&
        !each.record.isDraft),
  )
  const best = own.length > 0 ? own : candidates
  return (
    best.findLast((each) => hasSeenSymptom(each, symptom)) ??
    best.findLast(({ record }) => !record.isDraft) ??
    findRecurringIncident(
      incidents.filter(({ record }) => !record.isDraft || best.length === 0),
      symptom,
    ) ??
    best.at(-1)
  )
}
