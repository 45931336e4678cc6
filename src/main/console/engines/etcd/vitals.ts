/** The vitals of one member, from its /metrics. A page that fails or hangs says nothing about the member. */
import { unknown, VITAL_NAMES, type Measured, type UnknownReason, type Vitals } from '../../../../core/observation'
import { HourCount, provenOffsetMs, rounded, SustainedFlushes } from '../../../../core/series'
import type { Page, PageReader } from '../http'
import { METRICS_EVERY_MS, METRICS_TIMEOUT_MS } from './limits'
import {
  bucketsBetween,
  parseMetrics,
  peerStatusOf,
  percentileMs,
  type Figure,
  type Metrics,
  type PeerStatus,
} from './metrics'

export interface Health {
  readonly vitals: Vitals
  /** The last reading; null if it failed. */
  readonly metrics: Metrics | null
  readonly peerStatus: PeerStatus
}

const NOT_REPORTED = unknown('not-reported')
const allUnknown = (why: UnknownReason): Vitals => Object.fromEntries(VITAL_NAMES.map((name) => [name, unknown(why)]))

export class VitalsReader {
  /** How many readings have ended. */
  readings = 0
  /** The last of them gave no metrics. */
  hasFailed = false
  readonly #page: Pick<PageReader, 'read' | 'close'>
  readonly #sustained = new SustainedFlushes()
  readonly #leaderChanges = new HourCount()
  #vitals = allUnknown('not-measured')
  #peerStatus: PeerStatus = {}
  #certificateEndsAtMs: Measured<number> = unknown('not-measured')
  #snapshotAtMs: Measured<number> = unknown('not-measured')
  #offset = { lowestMs: -Infinity, highestMs: Infinity }
  #before: { readonly metrics: Metrics; readonly atMs: number } | null = null
  /** By performance.now(). */
  #dueAtMs = 0
  #reading: Promise<void> = Promise.resolve()
  #isClosed = false

  constructor(page: Pick<PageReader, 'read' | 'close'>) {
    this.#page = page
  }

  get latest(): Health {
    const vitals = { ...this.#vitals, 'certificate-ends-at': this.#certificateEndsAtMs }
    return { vitals, metrics: this.#before?.metrics ?? null, peerStatus: this.#peerStatus }
  }

  /** Reads the page if that is due, and settles when no reading is under way. Never rejects. */
  refresh(): Promise<void> {
    if (!this.#isClosed && performance.now() >= this.#dueAtMs) this.#reading = this.#read()
    return this.#reading
  }

  /** Figures from before a silence must not pass for new ones after it. */
  forget(why: UnknownReason): void {
    this.#vitals = allUnknown(why)
    this.#before = null
    this.#peerStatus = {}
  }

  close(): void {
    this.#isClosed = true
    this.#page.close()
  }

  async #read(): Promise<void> {
    const [atMs, askedAtMs] = [performance.now(), Date.now()]
    this.#dueAtMs = Infinity
    const page = await this.#page.read('/metrics', METRICS_TIMEOUT_MS)
    this.#dueAtMs = atMs + METRICS_EVERY_MS
    this.readings += 1
    this.hasFailed = page?.status !== 200
    if (page === null) return this.forget('not-reported')
    if (page.status !== 200) this.forget([401, 403].includes(page.status) ? 'refused' : 'not-reported')
    else this.#vitals = this.#measure(parseMetrics(page.text), atMs)
    this.#vitals = { ...this.#vitals, 'clock-offset-ms': this.#offsetOf(page, askedAtMs) }
    this.#certificateEndsAtMs = Number.isFinite(page.certificateEndsAtMs)
      ? page.certificateEndsAtMs
      : unknown('not-supported')
  }

  /** Each header narrows where the clock can be. One that contradicts the others shows a jump, and stands alone. */
  #offsetOf({ dateMs }: Page, askedAtMs: number): Measured<number> {
    const told = { lowestMs: dateMs - Date.now(), highestMs: dateMs + 1_000 - askedAtMs }
    if (!(told.lowestMs <= told.highestMs)) return NOT_REPORTED
    const both = {
      lowestMs: Math.max(told.lowestMs, this.#offset.lowestMs),
      highestMs: Math.min(told.highestMs, this.#offset.highestMs),
    }
    this.#offset = both.lowestMs <= both.highestMs ? both : told
    return provenOffsetMs(this.#offset.lowestMs, this.#offset.highestMs)
  }

  #measure(metrics: Metrics, toMs: number): Vitals {
    // A new process counts from nothing.
    const before = this.#before?.metrics.startedAt === metrics.startedAt ? this.#before : null
    const fromMs = before?.atMs ?? toMs
    /** NaN if it is not known. */
    const rise = (name: Figure): number => {
      const added = (metrics[name] ?? Number.NaN) - (before?.metrics[name] ?? Number.NaN)
      return added < 0 ? Number.NaN : added
    }
    const ifTold = (name: Figure, value: Measured<number>): Measured<number> =>
      metrics[name] === undefined ? NOT_REPORTED : value
    const rate = (name: Figure): Measured<number> => ifTold(name, rounded((rise(name) * 1_000) / (toMs - fromMs)))
    const added = {
      flush: bucketsBetween(before?.metrics.flush, metrics.flush),
      commit: bucketsBetween(before?.metrics.commit, metrics.commit),
    }
    const time = (name: keyof typeof added, share: number): Measured<number> =>
      metrics[name].size === 0 ? NOT_REPORTED : rounded(percentileMs(added[name], share))
    // The first leader that a member sees is no change.
    const leaderChanges = rise('leaderChanges') - (before?.metrics.leaderChanges === 0 ? 1 : 0)
    if (rise('snapshots') > 0) this.#snapshotAtMs = Date.now()
    this.#peerStatus = peerStatusOf(before?.metrics, metrics)
    this.#before = { metrics, atMs: toMs }
    return {
      'flush-p50-ms': time('flush', 0.5),
      'flush-p99-ms': time('flush', 0.99),
      'commit-p50-ms': time('commit', 0.5),
      'commit-p99-ms': time('commit', 0.99),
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
      'leader-changes-per-hour': ifTold('leaderChanges', this.#leaderChanges.after(toMs, leaderChanges)),
      'memory-bytes': ifTold('memoryBytes', rounded(metrics.memoryBytes ?? null)),
      'open-files': metrics.openFiles ?? NOT_REPORTED,
      'snapshot-taken-at': ifTold('snapshots', this.#snapshotAtMs),
    }
  }
}
