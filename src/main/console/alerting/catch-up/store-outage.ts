/** Finds the incident of a coordination store behind that of its dependent, if no poll saw the store fail. Pure. */
import { rootCauseOf } from '#contract/diagnosis'
import { TIMING } from '../../diagnosis/causes/capture'
import { symptomsOf } from '../../diagnosis/causes/symptoms'
import { NEVER_RESPONDED_KEY } from '../incidents/correlation'
import type { IncidentRecord } from '../incidents/incident-record'
import { INCIDENT_LIMITS as LIMITS } from '../incidents/limits'
import { isOutage, loggedStopOf } from '../incidents/write-stops'

/** True if the cluster itself has reported the loss of its store, and no other cause is known. */
export function blamesStore({ diagnosis, facts }: IncidentRecord): boolean {
  const root = rootCauseOf(diagnosis)
  if (root !== undefined) return root.kind === 'store-lost'
  const codes = facts?.symptoms.map(({ code }) => code) ?? []
  return symptomsOf(codes).includes('store') || diagnosis?.chain.some(({ kind }) => kind === 'store-lost') === true
}

/** True if the store has not responded since it was attached, or its reconstructed outage spans the record's start. */
export function coincides(store: IncidentRecord, record: IncidentRecord): boolean {
  if (store.head.sentence.key === NEVER_RESPONDED_KEY) {
    const areOpen = store.untilMs === null && record.untilMs === null
    return areOpen && isOutage(record) && Math.abs(store.sinceMs - record.sinceMs) <= LIMITS.stackMs
  }
  const { afterMs = null, untilMs = null } = loggedStopOf(store) ?? {}
  const sinceMs = record.past?.sinceMs ?? record.sinceMs
  if (afterMs === null || untilMs === null) return false
  return sinceMs >= afterMs - TIMING.leadMs - TIMING.slackMs && sinceMs <= untilMs + LIMITS.aftermathMs
}
