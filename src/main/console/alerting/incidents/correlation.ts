/** Assigns symptoms to incidents. What happens during one belongs to it, unless it has another cause. Pure. */
import { rootCauseOf } from '#contract/diagnosis'
import { CLIENT_WRITES_FAILING } from '#core/observe'
import type { Family, IncidentDiagnosis } from './account'
import type { IncidentRecord } from './incident-record'
import { isOutage } from './write-stops'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import { isCause, isFailure, isStanding, NOT_OBSERVED, REPEATED_FAILURE, type Symptom } from './symptoms'

export interface TrackedIncident {
  readonly record: IncidentRecord
  /** Those of the present step. */
  readonly symptoms: Symptom[]
}

/** Families that cost the group votes, so that elections and blocked writes may follow. */
const DISRUPTIVE_FAMILIES: readonly Family[] = ['member', 'lie', 'network', 'effect', 'planned']
/** Families that have one remedy for all members. */
export const SHARED_REMEDY_FAMILIES: readonly Family[] = ['space', 'certificate']
/** Message keys for an unobserved member with no cause on the console's side. */
const UNEXPLAINED_UNOBSERVED_KEYS = [
  'issue.not-observed.unreachable',
  'issue.not-observed.unread',
  'issue.not-observed.unjoined',
]
export const NEVER_RESPONDED_KEY = 'issue.not-observed.unidentified'

export const DEPENDENCY_DOWN = 'dependency-down'

export const isUnobserved = ({ cause }: Pick<IncidentDiagnosis, 'cause'>): boolean => cause === NOT_OBSERVED
const lacksAccess = (each: IncidentDiagnosis | Symptom): boolean =>
  isUnobserved(each) && !UNEXPLAINED_UNOBSERVED_KEYS.includes(each.sentence.key)
const isDisruptive = ({ family, cause, stopsWrites }: IncidentDiagnosis | Symptom): boolean =>
  DISRUPTIVE_FAMILIES.includes(family) || stopsWrites === true || cause === DEPENDENCY_DOWN
/** An unobserved member may have failed. If the whole cluster is unobserved, nothing is known. */
export const disruptsQuorum = ({ record, symptoms }: TrackedIncident): boolean =>
  isUnobserved(record.head) ? record.blindness?.isWhole !== true : [record.head, ...symptoms].some(isDisruptive)
export const hasActiveCause = ({ symptoms }: TrackedIncident): boolean =>
  symptoms.some((symptom) => symptom.isPresent && isCause(symptom))
export const involvesMembers = ({ record, symptoms }: TrackedIncident, nodeIds: readonly string[]): boolean =>
  [record.head, record.recovery, ...symptoms.filter(isCause)].some((each) =>
    each?.nodeIds.some((id) => nodeIds.includes(id)),
  )
/** False for an incident that has had only warnings. */
export const hasFailed = ({ record, symptoms }: TrackedIncident): boolean =>
  record.graveAtMs !== undefined || symptoms.some(isFailure)

/** True if a member that has shown only an effect, such as a stall, now reports why: its link has timed out, say. */
export const explainsEffect = (head: IncidentDiagnosis, symptom: Symptom): boolean =>
  !isCause(head) &&
  (isCause(symptom) || symptom.cause === 'standby-astray') &&
  !isStanding(symptom) &&
  [...symptom.nodeIds, ...(symptom.alert?.by ?? [])].some((id) => head.nodeIds.includes(id))

const holds = ({ record }: TrackedIncident, { alert, key }: Symptom): boolean =>
  alert ? record.alertIds.includes(alert.id) : record.keys.includes(key)
const isRelated = ({ record }: TrackedIncident, { relatedKeys = [] }: Symptom): boolean =>
  relatedKeys.some((key) => record.keys.includes(key))
const hasSameSubject = ({ head }: IncidentRecord, { family, cause }: Symptom): boolean =>
  head.family === family && (head.cause === cause || SHARED_REMEDY_FAMILIES.includes(family))

/** True if the symptom is the incident's own fault again. A member that hangs has another than one that exits. */
function repeats(incident: TrackedIncident, symptom: Symptom): boolean {
  const { head, keys, faultIds } = incident.record
  if (!keys.includes(symptom.key) || faultIds.length > 0 !== (symptom.faultId !== undefined)) return false
  if (head.family === 'network') return symptom.family === 'network' && involvesMembers(incident, symptom.nodeIds)
  if (faultIds.length > 0) return false
  if (head.family !== 'member') return head.cause === symptom.cause || symptom.stopsWrites === true
  return symptom.family === 'member' && (head.cause === 'silent') === (symptom.cause === 'silent')
}

function hasOtherCause(incident: TrackedIncident, symptom: Symptom): boolean {
  const { record } = incident
  const { head, faultIds, struckAtMs, graveAtMs, wellSinceMs, recovery } = record
  const { family, cause, nodeIds, sinceMs } = symptom
  const isSameMember = involvesMembers(incident, nodeIds)
  const isGeneralEffect = !isCause(symptom) && nodeIds.length === 0
  if (symptom.faultId !== undefined)
    return (
      faultIds.length === 0 ||
      head.cause !== cause ||
      sinceMs - struckAtMs > LIMITS.togetherMs ||
      !hasActiveCause(incident)
    )
  if (family === 'planned') return !isSameMember || !['planned', 'member', 'lie'].includes(head.family)
  if (head.family === 'planned')
    return !isGeneralEffect && !(isSameMember && (family === 'network' || family === 'effect'))
  if (family !== 'member' && faultIds.length === 0 && hasSameSubject(record, symptom)) return false
  if (isStanding(symptom) || isStanding(head) || sinceMs < record.sinceMs - LIMITS.precursorMs) return true
  if (lacksAccess(symptom)) return !isSameMember || symptom.isWhollyUnobserved === true
  if (head.sentence.key === NEVER_RESPONDED_KEY) {
    // Members that have never responded turn out to be down once their hosts can be read.
    if ((family === 'member' && isSameMember) || cause === 'quorum-lost') return false
    // Or they come back, and show that their outage goes on.
    if (record.blindness?.isWhole && (symptom.alert?.severity === 'critical' || cause === 'stepped-down')) return false
  }
  if (lacksAccess(head)) return !isOutage(record) && !(isSameMember && disruptsQuorum(incident))
  // A warning that comes true is merged into the incident of its failure.
  if (!hasFailed(incident))
    return isFailure(symptom) || (sinceMs - struckAtMs > LIMITS.precursorMs && !explainsEffect(head, symptom))
  const isFailing = recovery !== undefined || incident.symptoms.some((each) => each.isPresent && isFailure(each))
  if (!isFailing && sinceMs - (graveAtMs ?? sinceMs) > LIMITS.aftermathMs) return isFailure(symptom)
  if (faultIds.length > 0 && family === 'member')
    return !isSameMember || wellSinceMs !== null || head.family === 'network' || cause === 'member-damaged'
  // What has not changed for long explains only the same kind of trouble, and that of its own failed members.
  if (sinceMs - Math.max(struckAtMs, record.parts.at(-1)?.atMs ?? 0) > LIMITS.standingMs && !isOutage(record))
    return isGeneralEffect ? !disruptsQuorum(incident) : !isSameMember || head.family === 'other'
  if (head.family !== 'member' || isSameMember || sinceMs - struckAtMs <= LIMITS.aftermathMs) return false
  // Until this member has a diagnosis too, the cause that is known is another member's.
  const blamedIds = rootCauseOf(record.diagnosis)?.nodeIds
  return cause === DEPENDENCY_DOWN || (family === 'member' && blamedIds?.some((id) => nodeIds.includes(id)) === false)
}

/** True if the fault of an ended incident is back, or if a warning that began during it has fired. */
function reopens(incident: TrackedIncident, symptom: Symptom): boolean {
  const { head, sinceMs, untilMs, isDraft, partOf, losses, groupId } = incident.record
  if (untilMs === null || partOf !== undefined) return false
  if (symptom.cause === REPEATED_FAILURE) return isRelated(incident, symptom)
  if (isDraft) return symptom.family === 'network' && repeats(incident, symptom)
  // What a member has lost while it was down shows only when its contents have been compared.
  if (symptom.cause === 'member-diverged' && head.family === 'member' && involvesMembers(incident, symptom.nodeIds))
    return symptom.sinceMs - untilMs <= LIMITS.precursorMs
  // One alert stands for any error that clients get, so its return need not be the same fault.
  if (symptom.cause === CLIENT_WRITES_FAILING) return false
  // A failover, or a failure that has struck several clusters, is an incident of its own.
  if (isFailure(symptom)) return (losses ?? groupId) === undefined && repeats(incident, symptom)
  if (!symptom.isConfirmed || holds(incident, symptom)) return false
  if (!hasFailed(incident)) return repeats(incident, symptom)
  return (
    symptom.sinceMs >= sinceMs && symptom.sinceMs <= untilMs + LIMITS.aftermathMs && !hasOtherCause(incident, symptom)
  )
}

/** Where a symptom fits several incidents, each of these narrows the choice in turn. So drafts flow together. */
const PREFERENCES: readonly ((incident: TrackedIncident, symptom: Symptom) => boolean)[] = [
  ({ symptoms }, { relatedKeys }) => symptoms.some(({ key }) => relatedKeys?.includes(key)),
  (each, symptom) =>
    holds(each, symptom) && !each.record.isDraft && (hasActiveCause(each) || each.record.faultIds.length === 0),
  ({ record }, symptom) =>
    isCause(symptom) &&
    hasSameSubject(record, symptom) &&
    symptom.family !== 'member' &&
    !record.isDraft &&
    record.untilMs === null,
  hasFailed,
  (each, { sinceMs }) =>
    !each.record.isDraft ||
    each.record.head.family === 'planned' ||
    (hasActiveCause(each) && Math.abs(each.record.sinceMs - sinceMs) <= LIMITS.togetherMs),
  ({ record }) => record.untilMs === null,
  ({ record }, symptom) => !isCause(symptom) && isOutage(record) && !record.isDraft,
  (each, { nodeIds }) => involvesMembers(each, nodeIds),
  (each) => hasActiveCause(each) || each.record.head.cause === DEPENDENCY_DOWN,
]

/** `incidents` are ordered oldest first. Returns undefined if the symptom starts a new incident. */
export function findIncidentFor(incidents: readonly TrackedIncident[], symptom: Symptom): TrackedIncident | undefined {
  if (!symptom.isPresent)
    return incidents.findLast(({ record }) => record.untilMs === null && record.keys.includes(symptom.key))
  const fitting = incidents.filter((each) =>
    each.record.untilMs === null
      ? [holds, isRelated, repeats].some((test) => test(each, symptom)) || !hasOtherCause(each, symptom)
      : reopens(each, symptom),
  )
  return PREFERENCES.reduce((left, prefers) => {
    const preferred = left.filter((each) => prefers(each, symptom))
    return preferred.length > 0 ? preferred : left
  }, fitting).at(-1)
}
