/**
 * Finds what changed before an incident. In healthy times the readiness checks supply the settings and set the pace, so
 * nothing is read twice.
 */
import type { Comparison, Incident } from '#contract/incidents'
import type { Log } from '#contract/ports'
import type { MemberSettings } from '../../operations/result/settings'
import { runInBackground } from '../../platform/background'
import { BEAT_MS, every } from '../../platform/time/beat'
import { ClusterChanges, type ChangePorts, type Surveyed } from './cluster-changes'

interface Ports extends ChangePorts {
  readonly log: Log
  /** False in a console that runs for one command, which reads nothing for a fingerprint. */
  readonly isLive: boolean
  isAttached(clusterId: string): boolean
  /** False while comparisons have to wait for the polls. */
  takeTurn(): boolean
}

const COMPARISONS_AT_ONCE = 4
/** The pause after a comparison doubles while a cluster flaps. */
const PAUSE_MS = { min: 5_000, max: 120_000 }

export class Changes {
  readonly #ports: Ports
  readonly #clusters = new Map<string, ClusterChanges>()
  readonly #waiting = new Set<ClusterChanges>()
  readonly #running = new Set<ClusterChanges>()
  readonly #pauses = new WeakMap<ClusterChanges, { readonly forMs: number; readonly untilMs: number }>()
  #stopTicks: (() => void) | undefined

  constructor(ports: Ports) {
    this.#ports = ports
  }

  resume(): void {
    if (this.#ports.isLive) this.#stopTicks = every(BEAT_MS, () => this.#compareNext())
  }

  enterSettings(surveyed: Surveyed): void {
    this.#of(surveyed.moment.clusterId)?.enterSettings(surveyed)
  }

  /** Completes a reading of the settings with catalogs and files, if those are due. */
  async readDetails(surveyed: Surveyed): Promise<void> {
    if (this.#ports.isLive) await this.#of(surveyed.moment.clusterId)?.readDetails(surveyed)
  }

  expire(clusterId: string): void {
    this.#clusters.get(clusterId)?.expire()
  }

  onIncident(incident: Incident, publish: (comparison: Comparison) => void): void {
    const cluster = this.#of(incident.clusterId)
    if (cluster?.onIncident(incident, publish)) this.#waiting.add(cluster)
  }

  lastKnown(clusterId: string, memberId: string): MemberSettings | undefined {
    return this.#clusters.get(clusterId)?.lastKnown(memberId)
  }

  /** The stored fingerprint is deleted with the cluster's history. */
  forget(clusterId: string): void {
    const cluster = this.#clusters.get(clusterId)
    if (cluster === undefined) return
    cluster.close()
    this.#waiting.delete(cluster)
    this.#clusters.delete(clusterId)
  }

  close(): void {
    this.#stopTicks?.()
    for (const cluster of this.#clusters.values()) cluster.close()
  }

  #of(clusterId: string): ClusterChanges | undefined {
    if (!this.#clusters.has(clusterId) && this.#ports.isAttached(clusterId))
      this.#clusters.set(clusterId, new ClusterChanges(clusterId, this.#ports))
    return this.#clusters.get(clusterId)
  }

  /** Starts one comparison at most, so that hundreds of incidents leave time for the polls. */
  #compareNext(): void {
    const nowMs = performance.now()
    const cluster = [...this.#waiting].find(
      (each) => !this.#running.has(each) && nowMs >= (this.#pauses.get(each)?.untilMs ?? 0),
    )
    if (cluster === undefined || this.#running.size >= COMPARISONS_AT_ONCE || !this.#ports.takeTurn()) return
    const last = this.#pauses.get(cluster)
    const forMs = last && nowMs < last.untilMs + last.forMs ? Math.min(2 * last.forMs, PAUSE_MS.max) : PAUSE_MS.min
    this.#pauses.set(cluster, { forMs, untilMs: nowMs + forMs })
    this.#waiting.delete(cluster)
    this.#running.add(cluster)
    void runInBackground(this.#ports.log, 'the comparison of fingerprints', () =>
      cluster.compare().finally(() => this.#running.delete(cluster)),
    )
  }
}
