/**
 * Scrapes the metrics of one member from /metrics. A scrape that fails or hangs is no evidence about the member's
 * health.
 */
import { unknown, MEMBER_METRIC_NAMES, type Measured, type UnknownReason, type MemberMetrics } from '#core/observation'
import { HourCount, provenOffsetMs, rounded, SustainedFlushes } from '#core/series'
import type { HttpResponse, HttpClient } from '../../connection/http-client'
import { METRICS_INTERVAL_MS, METRICS_KEPT_MS, METRICS_TIMEOUT_MS } from './limits'
import {
  bucketDeltas,
  parseMetrics,
  peerStatusOf,
  percentileMs,
  type ScalarMetricName,
  type Metrics,
  type PeerStatus,
} from './metrics-parser'

export interface ScrapeResult {
  readonly vitals: MemberMetrics
  /** The last scrape; null if there is no recent one. */
  readonly metrics: Metrics | null
  readonly peerStatus: PeerStatus
  /** The peers that sent nothing between the last two scrapes. */
  readonly silentIds?: readonly string[]
  /** The median of the latest WAL flushes; null if none was seen. */
  readonly lastFlushMs?: number | null
  /** The quickest commit of the database since then; null if none was seen. */
  readonly laterCommitMs?: number | null
}

const NOT_REPORTED = unknown('not-reported')
const allUnknown = (reason: UnknownReason): MemberMetrics =>
  Object.fromEntries(MEMBER_METRIC_NAMES.map((name) => [name, unknown(reason)]))

export class MetricsScraper {
  /** The number of completed scrapes. */
  scrapeCount = 0
  /** True if scrapes fail, and no recent one stands in. */
  hasFailed = false
  readonly #http: Pick<HttpClient, 'tryGet' | 'close'>
  readonly #sustained = new SustainedFlushes()
  readonly #leaderChanges = new HourCount()
  #memberMetrics = allUnknown('not-measured')
  #peerStatus: PeerStatus = {}
  #silentIds: readonly string[] = []
  #lastFlushMs: number | null = null
  #laterCommitMs: number | null = null
  #certificateExpiresAtMs: Measured<number> = unknown('not-measured')
  #snapshotAtMs: Measured<number> = unknown('not-measured')
  #clockOffsetBounds = { lowestMs: -Infinity, highestMs: Infinity }
  #previous: { readonly metrics: Metrics; readonly atMs: number } | null = null
  /** When the next scrape is due, by performance.now(). */
  #dueAtMs = 0
  #inFlight: Promise<void> = Promise.resolve()
  #isClosed = false

  constructor(response: Pick<HttpClient, 'tryGet' | 'close'>) {
    this.#http = response
  }

  get latest(): ScrapeResult {
    const vitals = { ...this.#memberMetrics, 'certificate-ends-at': this.#certificateExpiresAtMs }
    return {
      vitals,
      metrics: this.#previous?.metrics ?? null,
      peerStatus: this.#peerStatus,
      silentIds: this.#silentIds,
      lastFlushMs: this.#lastFlushMs,
      laterCommitMs: this.#laterCommitMs,
    }
  }

  /** Scrapes if one is due, and resolves when no scrape is in flight. Never rejects. */
  refresh(): Promise<void> {
    if (!this.#isClosed && performance.now() >= this.#dueAtMs) this.#inFlight = this.#scrape()
    return this.#inFlight
  }

  /** Discards the metrics, so that values from before an outage are not reported as current after it. */
  reset(reason: UnknownReason): void {
    this.#memberMetrics = allUnknown(reason)
    this.#previous = null
    this.#peerStatus = {}
    this.#lastFlushMs = null
  }

  /** Call it after a timeout. Recent metrics stay, since a slow disk causes timeouts and they are its evidence. */
  expire(reason: UnknownReason): void {
    this.#peerStatus = {}
    if (performance.now() - (this.#previous?.atMs ?? -Infinity) > METRICS_KEPT_MS) this.reset(reason)
  }

  close(): void {
    this.#isClosed = true
    this.#http.close()
  }

  async #scrape(): Promise<void> {
    const [atMs, requestedAtMs] = [performance.now(), Date.now()]
    this.#dueAtMs = Infinity
    const response = await this.#http.tryGet('/metrics', METRICS_TIMEOUT_MS)
    this.#dueAtMs = atMs + METRICS_INTERVAL_MS
    this.scrapeCount += 1
    if (response === null) this.expire('not-reported')
    this.hasFailed = response === null ? this.#previous === null : response.status !== 200
    if (response === null) return
    if (response.status !== 200) this.reset([401, 403].includes(response.status) ? 'refused' : 'not-reported')
    else this.#memberMetrics = this.#measure(parseMetrics(response.text), atMs)
    this.#memberMetrics = {
      ...this.#memberMetrics,
      'clock-offset-ms': this.#updateClockOffset(response, requestedAtMs),
    }
    this.#certificateExpiresAtMs = Number.isFinite(response.certificateEndsAtMs)
      ? response.certificateEndsAtMs
      : unknown('not-supported')
  }

  /**
   * Each Date header narrows the bounds of the clock offset. One that contradicts them indicates a clock jump, and
   * replaces them.
   */
  #updateClockOffset({ dateMs }: HttpResponse, requestedAtMs: number): Measured<number> {
    const reported = { lowestMs: dateMs - Date.now(), highestMs: dateMs + 1_000 - requestedAtMs }
    if (!(reported.lowestMs <= reported.highestMs)) return NOT_REPORTED
    const intersection = {
      lowestMs: Math.max(reported.lowestMs, this.#clockOffsetBounds.lowestMs),
      highestMs: Math.min(reported.highestMs, this.#clockOffsetBounds.highestMs),
    }
    this.#clockOffsetBounds = intersection.lowestMs <= intersection.highestMs ? intersection : reported
    return provenOffsetMs(this.#clockOffsetBounds.lowestMs, this.#clockOffsetBounds.highestMs)
  }

  #measure(metrics: Metrics, toMs: number): MemberMetrics {
    // Counters reset when the process restarts.
    const previous = this.#previous?.metrics.startedAt === metrics.startedAt ? this.#previous : null
    const fromMs = previous?.atMs ?? toMs
    /** Returns NaN if the increase is unknown. */
    const increase = (name: ScalarMetricName): number => {
      const added = (metrics[name] ?? Number.NaN) - (previous?.metrics[name] ?? Number.NaN)
      return added < 0 ? Number.NaN : added
    }
    const ifReported = (name: ScalarMetricName, value: Measured<number>): Measured<number> =>
      metrics[name] === undefined ? NOT_REPORTED : value
    const rate = (name: ScalarMetricName): Measured<number> =>
      ifReported(name, rounded((increase(name) * 1_000) / (toMs - fromMs)))
    const added = {
      flush: bucketDeltas(previous?.metrics.flush, metrics.flush),
      commit: bucketDeltas(previous?.metrics.commit, metrics.commit),
    }
    const quantileMs = (name: keyof typeof added, quantile: number): Measured<number> =>
      metrics[name].size === 0 ? NOT_REPORTED : rounded(percentileMs(added[name], quantile))
    // The first leader that a member sees does not count as a change.
    const leaderChanges = increase('leaderChanges') - (previous?.metrics.leaderChanges === 0 ? 1 : 0)
    if (increase('snapshots') > 0) this.#snapshotAtMs = Date.now()
    this.#peerStatus = peerStatusOf(previous?.metrics, metrics)
    this.#silentIds = previous ? [...metrics.activePeers.keys()].filter((id) => this.#peerStatus[id] !== 'up') : []
    this.#lastFlushMs = percentileMs(added.flush, 0.5) ?? this.#lastFlushMs
    this.#laterCommitMs = percentileMs(added.commit, 0.01) ?? (added.flush.get(Infinity) ? null : this.#laterCommitMs)
    this.#previous = { metrics, atMs: toMs }
    return {
      'flush-p50-ms': quantileMs('flush', 0.5),
      'flush-p99-ms': quantileMs('flush', 0.99),
      'commit-p50-ms': quantileMs('commit', 0.5),
      'commit-p99-ms': quantileMs('commit', 0.99),
      'flush-sustained-ms': rounded(
        this.#sustained.after({
          fromMs,
          toMs,
          count: added.flush.get(Infinity) ?? 0,
          medianMs: percentileMs(added.flush, 0.5),
        }),
      ),
      'requests-per-second': rate('requests'),
      'proposals-pending': metrics.pending ?? NOT_REPORTED,
      'proposals-failed-per-second': rate('failed'),
      'leader-changes-per-hour': ifReported('leaderChanges', this.#leaderChanges.after(toMs, leaderChanges)),
      'memory-bytes': ifReported('memoryBytes', rounded(metrics.memoryBytes ?? null)),
      'open-files': metrics.openFiles ?? NOT_REPORTED,
      'snapshot-taken-at': ifReported('snapshots', this.#snapshotAtMs),
    }
  }
}
