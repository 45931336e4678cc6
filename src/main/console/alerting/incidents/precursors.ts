/** Finds the metrics that deviated before an incident, on a member that it involves. Pure. */
import { hasFailed, involvesMembers, type TrackedIncident } from './correlation'
import type { IncidentRecord } from './incident-record'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import type { IncidentSnapshot } from './symptoms'
import { outageOf } from './write-stops'

export class Precursors {
  /** The earliest sign of each failure. A hang or a stall is noticed long after it. */
  readonly #onsetMs = new WeakMap<IncidentRecord, number>()
  /** By member id. */
  #respondedAtMs = new Map<string, number>()

  step(open: readonly TrackedIncident[], snapshot: IncidentSnapshot): void {
    this.#respondedAtMs = new Map(
      snapshot.moment.observations.map(({ nodeId, reachability, atMs }) => [
        nodeId,
        reachability === 'ok' ? atMs : (this.#respondedAtMs.get(nodeId) ?? atMs),
      ]),
    )
    for (const incident of open) this.#record(incident, snapshot)
  }

  #record(incident: TrackedIncident, { moment, deviationsBefore }: IncidentSnapshot): void {
    const { record } = incident
    // The detectors forget, so the list is final soon.
    if (!record.isDraft && (moment.atMs - record.sinceMs > LIMITS.precursorMs || record.unseenMs > 0)) return
    const involved = moment.observations.filter(({ nodeId }) => involvesMembers(incident, [nodeId]))
    const onsetMs = Math.min(
      this.#onsetMs.get(record) ?? record.sinceMs,
      outageOf(record, 'no-leader')?.sinceMs ?? Infinity,
      ...involved.map(({ nodeId }) => this.#respondedAtMs.get(nodeId) ?? Infinity),
      ...involved.flatMap(({ progress }) => progress?.findings?.map(({ sinceMs }) => sinceMs) ?? []),
    )
    this.#onsetMs.set(record, onsetMs)
    // The deviation that precedes a warning is that warning.
    const deviations = hasFailed(incident) ? deviationsBefore?.(onsetMs - LIMITS.togetherMs) : []
    const changes = (deviations ?? [])
      .filter(({ nodeId }) => nodeId === null || involvesMembers(incident, [nodeId]))
      .sort((one, other) => one.atMs - other.atMs)
    if (changes.length > 0) record.changedFirst = changes
    else delete record.changedFirst
  }
}
