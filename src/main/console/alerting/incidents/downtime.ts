/** Bounds the downtime of one cluster's incidents, so that what a client measures lies within. Pure. */
import type { DurationBounds } from '#contract/judgement'
import { ownWritesOf, CONFIRMED_FOR_MS, StopWatch } from '#core/observe'
import { isOutage, type IncidentRecord } from './incident-record'
import { downtimeOf, estimatedDowntimeMs } from './outages'
import type { IncidentSnapshot } from './symptoms'

const NONE: DurationBounds = { atLeastMs: 0, atMostMs: 0 }

interface Stop {
  /** The incident's downtime before it. */
  readonly earlier: DurationBounds
  /** It began at or after this time. */
  readonly afterMs: number
  /** Clients were writing, so it is over for them only with a commit. */
  readonly awaitsCommit: boolean
  provenMs: number
  /** When the outage was seen to end, and when writes were accepted again. */
  endedAtMs?: number | undefined
  acceptedAtMs?: number | undefined
}

const outageStartOf = ({ cost, refusal }: IncidentRecord): number =>
  cost.leaderlessSinceMs ?? refusal?.sinceMs ?? Infinity

/** Changes with each outage, also with a failover that fell between two polls. */
const traceOf = (record: IncidentRecord): string => `${estimatedDowntimeMs(record)} ${record.failover?.to ?? ''}`
const NO_TRACE = '0 '

/** Each change of the record is saved, so it follows a stop only once that has grown by both of these. */
const SAVED_GROWTH = { ms: 2_000, share: 0.1 } as const

function prolong(record: IncidentRecord, stop: Stop, byMs: number): void {
  stop.provenMs += byMs
  const { earlier, afterMs, provenMs } = stop
  const savedMs = record.stop?.provenMs ?? 0
  if (provenMs - savedMs >= Math.max(SAVED_GROWTH.ms, SAVED_GROWTH.share * savedMs))
    record.stop = { earlier, afterMs, provenMs }
}

export class DowntimeTracker {
  readonly #watch = new StopWatch()
  readonly #stops = new WeakMap<IncidentRecord, Stop>()
  readonly #traces = new WeakMap<IncidentRecord, string>()

  /** Takes over the incidents that an earlier run of the console left open. */
  resume(records: readonly IncidentRecord[]): void {
    for (const record of records) {
      const earlier = downtimeOf(record) ?? NONE
      this.#traces.set(record, traceOf(record))
      const known = record.stop ?? { earlier, afterMs: outageStartOf(record), provenMs: 0 }
      if (isOutage(record)) this.#stops.set(record, { ...known, awaitsCommit: false })
    }
  }

  /** Call it once the snapshot's outages are in the records. */
  step(records: readonly IncidentRecord[], { moment, derivation }: IncidentSnapshot, isAfterGap: boolean): void {
    const { workedAtMs, isBusy, stoppedMs } = this.#watch
    if (isAfterGap) this.#watch.interrupt()
    this.#watch.step(moment, derivation)
    for (const record of records) {
      const hasStopped = isOutage(record) || traceOf(record) !== (this.#traces.get(record) ?? NO_TRACE)
      this.#traces.set(record, traceOf(record))
      if (hasStopped && !this.#stops.has(record)) {
        delete record.stop
        const afterMs = Math.min(workedAtMs ?? record.sinceMs, outageStartOf(record))
        this.#stops.set(record, { earlier: record.downtime ?? NONE, afterMs, awaitsCommit: isBusy, provenMs: 0 })
      }
      const stop = this.#stops.get(record)
      if (stop === undefined) continue
      if (hasStopped) stop.endedAtMs = stop.acceptedAtMs = undefined
      if (isOutage(record)) prolong(record, stop, this.#watch.stoppedMs - stoppedMs)
      // The same stop may be found again, and must not count twice.
      else if (!record.isOutOfSight) this.#conclude(record, stop, derivation)
    }
  }

  /** The bounds of the next stop rest on the last polls before it, published or not. */
  onSkipped({ moment, derivation }: Pick<IncidentSnapshot, 'moment' | 'derivation'>): void {
    this.#watch.step(moment, derivation)
  }

  /** Each better proof of the end moves the upper bound: the end of the outage, accepted writes, then a commit. */
  #conclude(record: IncidentRecord, stop: Stop, derivation: IncidentSnapshot['derivation']): void {
    const { atMs } = derivation
    stop.endedAtMs ??= atMs
    if (ownWritesOf(derivation) === 'accepted') stop.acceptedAtMs ??= atMs
    const { earlier, afterMs, provenMs, awaitsCommit, endedAtMs, acceptedAtMs } = stop
    const hasCommitted = this.#watch.commit.beforeMs >= (acceptedAtMs ?? Infinity)
    const untilMs = hasCommitted ? atMs : (acceptedAtMs ?? endedAtMs)
    record.downtime = {
      atLeastMs: earlier.atLeastMs + Math.floor(provenMs),
      atMostMs: earlier.atMostMs + Math.ceil(Math.max(provenMs, untilMs - afterMs)),
    }
    if (acceptedAtMs !== undefined) delete record.stop
    if (acceptedAtMs !== undefined && (hasCommitted || !awaitsCommit || atMs - acceptedAtMs > CONFIRMED_FOR_MS))
      this.#stops.delete(record)
  }
}
