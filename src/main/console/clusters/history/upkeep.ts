/** Bounds one history file: by age, by resolution and by size. */
import * as v from 'valibot'
import { UNIT_MS } from '#core/base'
import { formatBytes, type LocalizedMessage } from '#core/observe'
import { readDocument, saveDocument } from './documents'
import { downsample } from './downsampling'
import { HISTORY_LIMITS } from './limits'
import type { Stores } from './stores'
import { advanceTrustedTime } from './trusted-time'
import { reserveOf, volumeLimit, type Volume } from './volume'

export interface Retention {
  readonly days: number
  /** Of the file and its WAL. */
  readonly bytesMax: number | null
}

export interface UpkeepOptions {
  readonly now: () => number
  readonly runningMs: () => number
  readonly volume: () => Volume | null
  readonly log: (text: string) => void
  readonly onNotice: () => void
}

const DOCUMENT = ['history', 'upkeep'] as const
const stateSchema = v.object({
  /** The end of what a release without downsampling has recorded. */
  upgradedAtMs: v.number(),
  time: v.object({ atMs: v.number(), lead: v.nullable(v.object({ byMs: v.number(), forMs: v.number() })) }),
  /** Why metrics were last deleted early, and up to when. `exceeded`: all of them were not enough. */
  trimmed: v.nullable(v.object({ cause: v.picklist(['size', 'volume', 'exceeded']), untilMs: v.number() })),
})
type State = v.InferOutput<typeof stateSchema>

/** Shares of a limit: deletion goes down to the first, and the notice ends below the second. */
const [TRIMMED_SHARE, RELIEVED_SHARE] = [0.98, 0.6]
/** One round deletes this share of the recorded time. */
const ROUND = { share: 0.01, msMax: 6 * UNIT_MS.h } as const

export class Upkeep {
  private readonly stores: Stores
  private readonly options: UpkeepOptions
  private state: State
  private agedAtMs: number
  private agedBy: Retention | null = null
  private downsampledAtMs: number | null = null
  private volumeBytesMax = Infinity

  /** Call it before anything is recorded, since the clock may be wrong already. It only reads. */
  constructor(stores: Stores, options: UpkeepOptions) {
    this.stores = stores
    this.options = options
    this.agedAtMs = options.runningMs()
    const stored = readDocument(stores.db, ...DOCUMENT)
    if (v.is(stateSchema, stored)) this.state = stored
    else {
      const newestMs = stores.newestMs()
      this.state = { upgradedAtMs: newestMs ?? 0, time: { atMs: newestMs ?? options.now(), lead: null }, trimmed: null }
    }
  }

  downsampledSpan(): { fromMs: number; toMs: number } | null {
    const toMs = Math.max(0, ...[...this.stores.clusterIds()].map((id) => this.stores.downsampledUntilMs(id)))
    return toMs > 0 ? { fromMs: this.state.upgradedAtMs, toMs } : null
  }

  /** Tells that metrics are deleted before the retention is over. */
  notice({ days, bytesMax }: Retention): LocalizedMessage | null {
    if (this.state.trimmed === null) return null
    const { cause, untilMs } = this.state.trimmed
    const keptMs = Math.max(0, this.options.now() - untilMs)
    if (cause === 'volume') return { key: 'notice.history.low-space', parameters: { keptMs, days } }
    if (bytesMax === null) return null
    const size = formatBytes(bytesMax)
    return cause === 'size'
      ? { key: 'notice.history.capped', parameters: { keptMs, days, size } }
      : { key: 'notice.history.over-size', parameters: { size } }
  }

  *expire(retention: Retention): Generator<void> {
    const ranMs = this.options.runningMs() - this.agedAtMs
    if (ranMs < HISTORY_LIMITS.retainEveryMs && retention === this.agedBy) return
    this.agedAtMs += ranMs
    this.agedBy = retention
    const time = advanceTrustedTime(this.state.time, ranMs, this.options.now())
    if (time.lead?.forMs === 0 && time.lead.byMs > UNIT_MS.h)
      this.options.log(
        `history: the clock is ${Math.round(time.lead.byMs / UNIT_MS.h)} h beyond the last record; retention follows it after ${HISTORY_LIMITS.clockTrustedAfterMs / UNIT_MS.h} h of running`,
      )
    this.save({ time })
    const cutoffMs = time.atMs - retention.days * UNIT_MS.d
    yield* this.stores.dropRecordsBefore(cutoffMs)
    yield* this.stores.dropMetricsBefore(cutoffMs)
    yield* this.stores.vacuum()
  }

  *downsample(): Generator<void> {
    const { upgradedAtMs, time } = this.state
    if (this.agedBy === null || time.atMs === this.downsampledAtMs) return
    this.downsampledAtMs = time.atMs
    // After a long pause, old records are still in heads.
    yield* this.stores.seal(this.options.now())
    yield* downsample(this.stores, upgradedAtMs, time.atMs - HISTORY_LIMITS.fullResolutionMs)
  }

  /** Deletes the oldest samples and observations while the file is too large. */
  *trim({ days, bytesMax }: Retention): Generator<void> {
    const { stores, options } = this
    const [volume, bytes, cap] = [options.volume(), stores.usedBytes(), bytesMax ?? Infinity]
    const reserve = volume === null ? Infinity : reserveOf(volume)
    const walBytes = Math.min(HISTORY_LIMITS.walBytesMax, cap / 8, reserve / 4)
    stores.limitWal(walBytes)
    // As much again is left for what is written while deletion is under way.
    const sizeBytesMax = cap - 2 * walBytes
    this.volumeBytesMax = volume === null ? Infinity : volumeLimit(volume, bytes, this.volumeBytesMax)
    const limit = Math.min(sizeBytesMax, this.volumeBytesMax)
    const before = this.state.trimmed
    let trimmed = before
    if (bytes > limit) trimmed = yield* this.trimTo(limit, limit === sizeBytesMax ? 'size' : 'volume')
    else if (
      before?.cause === 'volume'
        ? (volume?.freeBytes ?? Infinity) >= 2 * reserve + (1 - TRIMMED_SHARE) * bytes
        : bytes < RELIEVED_SHARE * sizeBytesMax
    )
      trimmed = null
    if (stores.fileBytes() > limit) yield* stores.vacuum()
    if (trimmed !== null && trimmed.untilMs <= this.state.time.atMs - days * UNIT_MS.d) trimmed = null
    if (trimmed === before) return
    this.save({ trimmed })
    options.onNotice()
  }

  private *trimTo(limit: number, cause: 'size' | 'volume'): Generator<void, State['trimmed']> {
    const { stores, options } = this
    let { trimmed } = this.state
    let previousMs = -Infinity
    // On a full disk, the only room for deleting is the WAL's own.
    stores.checkpoint()
    while (stores.usedBytes() > TRIMMED_SHARE * limit) {
      const oldestMs = stores.oldestMetricMs()
      if (oldestMs === null || oldestMs <= previousMs) break
      previousMs = oldestMs
      const untilMs = oldestMs + Math.max(1, Math.min(ROUND.msMax, ROUND.share * (options.now() - oldestMs)))
      yield* stores.dropMetricsBefore(untilMs)
      yield* stores.vacuum()
      trimmed = { cause, untilMs }
    }
    if (cause === 'volume' || stores.usedBytes() <= limit || trimmed?.cause === 'exceeded') return trimmed
    return { cause: 'exceeded', untilMs: options.now() }
  }

  private save(change: Partial<State>): void {
    this.state = { ...this.state, ...change }
    saveDocument(this.stores.db, ...DOCUMENT, JSON.stringify(this.state))
  }
}
