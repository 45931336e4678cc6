/** Keeps the message, cause and advice of an open incident current. Pure. */
import { SHARED_REMEDY_FAMILIES, type TrackedIncident } from './correlation'
import type { IncidentRecord } from './incident-record'
import { findOutageSymptom, isCause, NOT_OBSERVED, type Symptom } from './symptoms'

/** With `isDue`, it also takes over a change of values alone. */
export function refreshDiagnosis(incident: TrackedIncident, isDue: boolean): void {
  refreshHead(incident, isDue)
  incident.record.current = currentDiagnosis(incident)
}

/** Stopped writes come first, then the cause while it lasts, then what is left of it. */
function currentDiagnosis({ record, symptoms }: TrackedIncident): IncidentRecord['current'] {
  const { head, faultIds, recovery } = record
  if (faultIds.length > 0) return undefined
  const firing = symptoms.filter(({ isPresent, alert }) => isPresent && alert?.phase === 'firing')
  const outage = firing.find(({ stopsWrites }) => stopsWrites) ?? findOutageSymptom(firing)
  const { likelyCause } = head
  if (symptoms.some((each) => each.isPresent && isCause(each) && each.family === head.family)) {
    const lacksMembers = head.family === 'member' && head.cause !== 'member-damaged' && outage?.cause === 'quorum-lost'
    return lacksMembers && !GENERAL_ADVICE.includes(outage.advice) ? { likelyCause, advice: outage.advice } : undefined
  }
  if (outage !== undefined) return { likelyCause: outage.likelyCause, advice: outage.advice }
  const left = firing.find(({ cause }) => cause === head.cause) ?? firing[0]
  const advice = left?.advice ?? (recovery?.areBack ? 'advice.recovering' : undefined)
  return advice === undefined ? undefined : { likelyCause, advice }
}

/** It says less than the advice on a failed member. */
const GENERAL_ADVICE = ['advice.restore-members', 'advice.restore-majority']

/**
 * Updates a long-running incident to describe what is wrong now, such as the remaining certificate, or the evidence
 * left after misbehaviour.
 */
function refreshHead({ record, symptoms }: TrackedIncident, isDue: boolean): void {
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
  if (head.sentence.key.startsWith('incident.') || head.family === 'member' || head.cause === NOT_OBSERVED) return
  const isSameMember = ({ sentence }: Symptom): boolean =>
    sentence.parameters['name'] === head.sentence.parameters['name']
  const own = SHARED_REMEDY_FAMILIES.includes(head.family)
    ? worst
    : present.find((each) => each.cause === head.cause && isSameMember(each))
  if (own?.cause !== head.cause || record.faultIds.length > 0) return
  const { sentence, likelyCause, advice } = own
  if (
    isDue ||
    head.cause === 'runs-out' ||
    sentence.key !== head.sentence.key ||
    advice !== head.advice ||
    !isSameMember(own)
  )
    Object.assign(head, { sentence, likelyCause, advice })
}
