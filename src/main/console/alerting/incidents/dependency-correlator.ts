/**
 * Correlates incidents across dependent clusters: a cluster's failures while its coordination store accepts no writes
 * are part of the store's incident. Pure.
 */
import { DEPENDENCY_DOWN, isUnobserved, type TrackedIncident } from './correlation'
import type { IncidentRecord } from './incident-record'
import { hasMemberDown } from './recovery'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import { isStanding, stopsWrites, type IncidentSnapshot } from './symptoms'
import { isOutage, outageOf } from './write-stops'

/** The latest write outage of a cluster, and its incident. */
interface Outage {
  readonly record: IncidentRecord
  readonly sinceMs: number
  readonly seenAtMs: number
}

function followsFrom(record: IncidentRecord, { sinceMs, seenAtMs }: Outage): boolean {
  const { head, keys, faultIds } = record
  if (isStanding(head) || faultIds.length > 0 || record.sinceMs - seenAtMs > LIMITS.aftermathMs) return false
  if (keys.includes(DEPENDENCY_DOWN)) return true
  // The cluster may notice before the console does.
  return !isUnobserved(head) && sinceMs - record.sinceMs <= (isOutage(record) ? LIMITS.stackMs : LIMITS.aftermathMs)
}

export class DependencyCorrelator {
  /** The coordination stores, by the id of the dependent cluster. */
  private readonly stores = new Map<
    string,
    { readonly clusterId: string; readonly name: string; readonly isHealthy: boolean }
  >()
  private readonly outages = new Map<string, Outage>()

  step(
    { moment, derivation: { clusterId, atMs, writes } }: IncidentSnapshot,
    incidents: readonly TrackedIncident[],
  ): void {
    const [latest] = moment.observations.toSorted((one, other) => other.atMs - one.atMs)
    const store = latest?.dependency
    if (store === undefined) this.stores.delete(clusterId)
    else
      this.stores.set(clusterId, {
        clusterId: store.clusterId,
        name: store.name,
        isHealthy: store.writes === 'accepted',
      })
    // An election that ends before its alert fires affects no other cluster.
    const record =
      writes === 'refused'
        ? incidents.findLast((each) => !each.record.isDraft && each.symptoms.some(stopsWrites))?.record
        : undefined
    if (record === undefined) return
    const known = this.outages.get(clusterId)
    const sinceMs = known?.record === record ? known.sinceMs : (outageOf(record)?.sinceMs ?? atMs)
    this.outages.set(clusterId, { record, sinceMs, seenAtMs: atMs })
  }

  dependentsOf(clusterId: string): string[] {
    return this.outages.has(clusterId)
      ? [...this.stores].flatMap(([id, store]) => (store.clusterId === clusterId ? [id] : []))
      : []
  }

  /** Returns the store's incident that caused this one, if there is one. */
  causeOf(record: IncidentRecord): { readonly record: IncidentRecord; readonly storeName: string } | null {
    const store = this.stores.get(record.clusterId)
    const outage = this.outages.get(store?.clusterId ?? '')
    return store !== undefined && outage !== undefined && followsFrom(record, outage)
      ? { record: outage.record, storeName: store.name }
      : null
  }

  /** True if the store is unhealthy and its own incident may be about to open. */
  awaitsCause({ clusterId, sinceMs }: IncidentRecord, atMs: number): boolean {
    return this.stores.get(clusterId)?.isHealthy === false && Math.abs(atMs - sinceMs) < LIMITS.storeWaitMs
  }

  /** True if the store recovered long ago and writes are accepted, so that the remaining problem has another cause. */
  outlasts(record: IncidentRecord, parent: IncidentRecord, atMs: number): boolean {
    const outage = this.outages.get(parent.clusterId)
    const recoveredAtMs = outage?.record === parent ? outage.seenAtMs : (parent.untilMs ?? atMs)
    return (
      record.wellSinceMs === null &&
      !isOutage(record) &&
      (record.head.cause !== DEPENDENCY_DOWN || hasMemberDown(record)) &&
      atMs - recoveredAtMs > (hasMemberDown(record) ? LIMITS.stackMs : LIMITS.standingMs)
    )
  }

  forget(clusterId: string): void {
    this.stores.delete(clusterId)
    this.outages.delete(clusterId)
  }
}
