/** Follows the clients of one member: whether errors have replaced their writes, and when its log has to be read. */
import type { ClientCounters, ClientFailure, ClientWrites } from '../observation'
import { loggedIn, PeriodCutter, type LoggedError, type OwnRequests } from './client-periods'
import {
  areDisplaced,
  errorsIn,
  FAILED_WRITES,
  failsWrites,
  mostTelling,
  PERIODS,
  rateOf,
  steadyRateOf,
  sumOf,
  surgesIn,
  writesIn,
  type ErrorSource,
  type Period,
  type Surge,
} from './error-surges'

const RETAINED_PERIODS = 100
/** In periods: how long writes must be back, or else the errors gone, since clients that fail often back off. */
const ENDS_AFTER = { writes: 2, noErrors: 10 } as const
/** Errors are back to normal below this multiple of their usual rate. */
const USUAL_FACTOR = 1.5
const COLLAPSE = { periods: 3, share: 0.4, writesMin: 5 } as const
/** A suspicion gets `quickCount` reads of the log at the quick interval, and then the slow one. Both are in periods. */
const LOG_READS = { quick: 2, quickCount: 10, slow: 40, firstLookBackMs: 3_600_000 } as const
/** A longer pause separates two runs of the same logged error. */
const RUN_GAP_MS = 30_000
/** A failed write casts doubt for this long, during the first periods of a watch. */
const DOUBT = { forMs: 10_000, periods: 12 } as const
/** Some engines update their counters of errors only after seconds. */
const EARLY_PERIODS = 3
const LIFETIME_WRITES_MIN = 100
const TOLERATED_MAX = 128
/** After this long, an idle member is no news, and a time of day is ambiguous. */
const SILENCE_MS_MAX = 12 * 3_600_000

export interface LogRange {
  readonly sinceMs: number
  readonly untilMs: number
}

/** The range is what the read has covered, which may be less than was asked for. */
export interface LogReading extends LogRange {
  /** Oldest first. */
  readonly errors: readonly LoggedError[]
  readonly isTruncated: boolean
  /** The engine logs every failed statement here. Undefined if the range does not tell. */
  readonly hasAllErrors: boolean | undefined
}

interface OpenFailure {
  readonly surge: Surge
  readonly code: string | undefined
  /** The periods before it. Those of a failure never become the norm. */
  readonly healthy: Period[]
}

const rounded = (rate: number): number => Number(rate.toPrecision(2))

function failedWritesIn({ counted, ownErrors }: Period): number {
  const counts = [...counted.values()].map(({ kind, count }) => (kind === 'write' ? count - ownErrors : 0))
  return Math.max(0, ...counts)
}

/** Returns when the latest run of each error began, if the reading reaches back to before that. */
function onsetsIn({ errors, sinceMs }: LogReading): Map<string, number> {
  const onsets = new Map<string, number>()
  const lastMs = new Map<string, number>()
  for (const { key, atMs } of errors) {
    if (atMs - (lastMs.get(key) ?? sinceMs) > RUN_GAP_MS) onsets.set(key, atMs)
    lastMs.set(key, atMs)
  }
  return onsets
}

export class ClientWatch {
  /** Undefined while there is nothing to say. */
  verdict: ClientWrites | undefined
  writesPerSecond: number | undefined
  readonly #cutter = new PeriodCutter()
  /** By key: the rate at which an error was seen beside writes. It outlives the periods, as through an idle night. */
  readonly #tolerated = new Map<string, number>()
  readonly #surges: Record<ErrorSource, readonly Surge[]> = { counted: [], logged: [] }
  #periods: Period[] = []
  #failure: OpenFailure | undefined
  #isSuspended = false
  #hadCommits: boolean | undefined
  #reads = { count: 0, periodsAgo: Infinity }
  #periodCount = 0
  /** When the log last showed a failed write, which may be before the first poll. */
  #loggedFailureAtMs = -Infinity
  /** From the first reading of the log. */
  #onsets: ReadonlyMap<string, number> | undefined
  #logHasAllErrors = false
  #wasLogWhole = false
  #inherited: ClientFailure | undefined

  /** `inherited` is what an earlier watch last found. It stands until writes are back or the errors are gone. */
  constructor(inherited?: ClientFailure) {
    this.#inherited = inherited
    this.verdict = inherited && { failure: inherited }
  }

  /** Call it with each poll. Returns true if a period has ended. */
  record(counters: ClientCounters, atMs: number, own: OwnRequests): boolean {
    this.#hadCommits ??= (counters.lifetimeWrites ?? counters.writes) >= LIFETIME_WRITES_MIN
    const period = this.#cutter.add(counters, atMs, own)
    if (period === null) return false
    this.#periodCount += 1
    this.writesPerSecond = rounded(rateOf([period], writesIn))
    if (this.#isSuspended) return false
    if (this.#periods.push(period) > RETAINED_PERIODS) this.#periods.shift()
    this.#reads.periodsAgo += 1
    this.#judge('counted')
    return true
  }

  /** While the cluster itself stops writes, the errors of clients say nothing new, and must not outlast that stop. */
  suspend(isSuspended: boolean): void {
    if (isSuspended && !this.#isSuspended) {
      const sinceMs = Math.min(...this.#allSurges.map((each) => each.sinceMs))
      this.#returnTo(this.#failure?.healthy ?? this.#periods.filter(({ toMs }) => toMs <= sinceMs))
      this.verdict = this.#inherited = undefined
    }
    this.#isSuspended = isSuspended
  }

  /** True until the first write, or until failing writes would have shown. */
  get isTooEarly(): boolean {
    return this.#periodCount < EARLY_PERIODS && !this.#periods.some(writesIn)
  }

  /** True for some seconds after writes have fallen steeply. */
  get hasCollapsed(): boolean {
    const before = this.#periods.slice(-COLLAPSE.periods - PERIODS.recent, -COLLAPSE.periods)
    return (
      sumOf(before, writesIn) >= COLLAPSE.writesMin &&
      rateOf(this.#periods.slice(-COLLAPSE.periods), writesIn) <= COLLAPSE.share * rateOf(before, writesIn)
    )
  }

  /** Returns the ranges of the log to read now, oldest first. The caller passes the result to `addLog`. */
  takeLogRanges(): LogRange[] {
    const periods = this.#periods
    const { hasCollapsed } = this
    const isSuspect = this.#allSurges.length > 0 || this.#failure !== undefined || this.verdict?.isInDoubt
    const isIdleFromStart = this.#onsets === undefined && periods.length <= PERIODS.earlier && !periods.some(writesIn)
    if (hasCollapsed || !isSuspect) this.#reads.count = 0
    const isQuick = this.#reads.count < LOG_READS.quickCount || this.#failure?.surge.source === 'logged'
    const isDue = this.#reads.periodsAgo >= (isQuick ? LOG_READS.quick : LOG_READS.slow)
    if (!isDue || !(hasCollapsed || isSuspect || isIdleFromStart)) return []
    this.#reads = { count: this.#reads.count + 1, periodsAgo: 0 }
    const unread = periods.slice(periods.findLastIndex(({ logged }) => logged) + 1).slice(-LOG_READS.slow)
    const lookBackMs = this.#onsets === undefined ? LOG_READS.firstLookBackMs : 0
    // A read keeps the newest lines, so a flood would crowd out the time before it.
    return [unread.slice(0, -PERIODS.recent), unread.slice(-PERIODS.recent)]
      .filter((part) => part.length > 0)
      .map((part, at) => ({
        sinceMs: (part[0]?.fromMs ?? 0) - (at === 0 ? lookBackMs : 0),
        untilMs: part.at(-1)?.toMs ?? 0,
      }))
  }

  /** `readings` is empty if the log could not be read. */
  addLog(readings: readonly LogReading[]): void {
    for (const reading of readings) {
      this.#onsets ??= onsetsIn(reading)
      this.#loggedFailureAtMs = reading.errors.findLast(({ kind }) => kind === 'write')?.atMs ?? this.#loggedFailureAtMs
      this.#logHasAllErrors = reading.hasAllErrors ?? this.#logHasAllErrors
      for (const period of this.#periods)
        if (period.toMs > reading.sinceMs && period.toMs <= reading.untilMs)
          period.logged = loggedIn(period, reading.errors, reading.sinceMs)
    }
    this.#wasLogWhole = readings.at(-1)?.isTruncated === false
    if (!this.#isSuspended) this.#judge('logged')
  }

  get #allSurges(): Surge[] {
    return [...this.#surges.logged, ...this.#surges.counted]
  }

  #judge(source: ErrorSource): void {
    if (this.#failure && this.#hasEnded(this.#failure.surge)) this.#returnTo(this.#failure.healthy)
    else {
      this.#surges[source] = surgesIn(this.#periods, source).filter((each) => !this.#tolerates(each))
      if (this.#failure?.surge.earlierRate === undefined) this.#findFailure()
    }
    if (this.#inherited && this.#hasOutlived(this.#inherited)) this.#inherited = undefined
    const own = this.#failure && this.#describe(this.#failure)
    const failure = this.#inherited ? { ...this.#inherited, ...own, sinceMs: this.#inherited.sinceMs } : own
    if (failure) this.verdict = { failure }
    else this.verdict = this.#isInDoubt() ? { isInDoubt: true } : this.#describeIdleness()
  }

  #hasOutlived({ writesPerSecond, errorsPerSecond, earlierPerSecond }: ClientFailure): boolean {
    const isQuiet = this.#periodCount >= ENDS_AFTER.noErrors && this.#allSurges.length === 0 && !this.#failure
    return isQuiet || this.#areWritesBack(writesPerSecond, errorsPerSecond, earlierPerSecond)
  }

  /** A watch that begins during a fault must not vouch for writes while it waits for a surge to be sustained. */
  #isInDoubt(): boolean {
    const periods = this.#periods
    if (this.#periodCount > DOUBT.periods || periods.length < this.#periodCount) return false
    const sinceMs = (periods.at(-1)?.toMs ?? 0) - DOUBT.forMs
    const hasFailed =
      this.#loggedFailureAtMs > sinceMs || periods.some((each) => each.toMs > sinceMs && failedWritesIn(each) > 0)
    return hasFailed && areDisplaced(rateOf(periods, writesIn), rateOf(periods, failedWritesIn))
  }

  #tolerates({ key, source, rate, usualRate, earlierRate, isTolerated, isSustained }: Surge): boolean {
    const id = `${source} ${key}`
    if (!isTolerated) return earlierRate === undefined && rate <= 2 * (this.#tolerated.get(id) ?? 0)
    if (this.#tolerated.size >= TOLERATED_MAX) this.#tolerated.clear()
    if (isSustained || usualRate > 0) this.#tolerated.set(id, Math.max(usualRate, isSustained ? rate : 0))
    return true
  }

  #findFailure(): void {
    const all = this.#allSurges
    // A counter may include the rollbacks that clients ask for. A log that has every error knows better.
    const trustsLog = this.#logHasAllErrors && this.#wasLogWhole
    const isConfirmed = this.#surges.logged.some(({ kind }) => kind === 'write')
    const failing = (trustsLog && !isConfirmed ? this.#surges.logged : all).filter((each) => failsWrites(each, all))
    const felling = failing.filter(({ earlierRate }) => earlierRate !== undefined)
    // Other errors may only coincide with the fall of writes.
    const surge = felling.find(({ kind }) => kind === 'write') ?? felling[0] ?? failing[0]
    const open = this.#failure?.surge
    if (surge === undefined) {
      if (trustsLog && open?.source === 'counted' && this.#surges.logged.length === 0) this.#failure = undefined
    } else if (
      open === undefined ||
      surge.earlierRate !== undefined ||
      (surge.source === 'logged' && open.source === 'counted')
    ) {
      const code = mostTelling(
        all.filter((each) => each.code),
        surge,
      )?.code
      this.#failure = { surge, code, healthy: this.#periods.filter(({ toMs }) => toMs <= surge.sinceMs) }
    }
  }

  #areWritesBack(failingRate: number, errorRate: number, earlierRate: number | undefined): boolean {
    const latest = this.#periods.slice(-ENDS_AFTER.writes).map((period) => rateOf([period], writesIn))
    // The margin keeps writes that hover at the limit from ending it again and again.
    const isBack = (rate: number): boolean =>
      rate > USUAL_FACTOR * failingRate && !areDisplaced(rate, errorRate, earlierRate)
    return latest.length > 0 && latest.every(isBack)
  }

  #hasEnded(surge: Surge): boolean {
    return (
      this.#areWritesBack(surge.writeRate, surge.rate, surge.earlierRate) ||
      this.#errorRate(surge, ENDS_AFTER.noErrors) <= USUAL_FACTOR * surge.usualRate
    )
  }

  #errorRate(surge: Surge, periodCount: number): number {
    const known = this.#periods.slice(-periodCount).filter((each) => each[surge.source] && each.fromMs >= surge.sinceMs)
    return rateOf(known, errorsIn(surge))
  }

  #returnTo(healthy: Period[]): void {
    this.#periods = healthy
    this.#failure = undefined
    this.#surges.counted = this.#surges.logged = []
  }

  #describe({ surge, code }: OpenFailure): ClientFailure {
    const { key, kind, source, sinceMs, earlierRate, isFromStart } = surge
    const onsetMs = isFromStart && source === 'logged' ? this.#onsets?.get(key) : undefined
    // The latest periods may hold the recovery, which must not lower the severity just before the end.
    const settled = this.#periods.filter(({ fromMs }) => fromMs > sinceMs).slice(-PERIODS.earlier, -ENDS_AFTER.writes)
    return {
      sinceMs: Math.round(onsetMs ?? sinceMs),
      ...(code !== undefined && { code }),
      errorsPerSecond: rounded(this.#errorRate(surge, ENDS_AFTER.noErrors)),
      writesPerSecond: rounded(rateOf(settled, writesIn)),
      ...(earlierRate !== undefined && { earlierPerSecond: rounded(earlierRate) }),
      ...(kind === 'login' && { isOfLogins: true }),
      // Conflicts may have been there beside the commits.
      ...(onsetMs !== undefined && key !== FAILED_WRITES && this.#hadCommits && { hadCommits: true }),
    }
  }

  #describeIdleness(): ClientWrites | undefined {
    const periods = this.#periods
    if (periods.slice(-PERIODS.recent).some(writesIn)) return undefined
    const logins = this.#allSurges.filter(({ kind, isSustained }) => kind === 'login' && isSustained)
    const login = logins.find(({ code }) => code) ?? logins[0]
    const failingLogins = login && { errorsPerSecond: rounded(login.rate), ...(login.code && { code: login.code }) }
    const silence = this.verdict?.silence ?? this.#newSilence()
    const isNews = silence !== undefined && (periods.at(-1)?.toMs ?? 0) - silence.sinceMs < SILENCE_MS_MAX
    if (!isNews && !failingLogins) return undefined
    return { ...(isNews && { silence }), ...(failingLogins && { failingLogins }) }
  }

  #newSilence(): ClientWrites['silence'] {
    const last = this.#periods.findLast(writesIn)
    const earlierRate = last && steadyRateOf(this.#periods)
    return last && earlierRate ? { sinceMs: Math.round(last.toMs), earlierPerSecond: rounded(earlierRate) } : undefined
  }
}
