/** Follows the clients of one member: whether errors have replaced their writes. */
import type { ClientCounters, ClientFailure, ClientWrites } from '../observation'
import type { ActivityBucket } from './bucket'
import { loggedIn, PeriodCutter, type LoggedError, type OwnRequests } from './client-periods'
import {
  areDisplaced,
  errorsIn,
  FAILED_WRITES,
  failsWrites,
  fallBetween,
  mostTelling,
  PERIODS,
  rateOf,
  steadyRateOf,
  surgesIn,
  SUSPECTED_WRITES,
  withoutStragglers,
  writesIn,
  type ErrorSource,
  type Period,
  type Surge,
} from './error-surges'
import { LogReads, type LogRange } from './log-reads'
import { loggedFailureIn, type LoggedFailure } from './logged-failure'
import { median, rounded, sumOf } from './numbers'
import { minorProofOf, proofOf, type Evidence, type Proof } from './proof'
import { WriteLevels } from './write-levels'
import { isNamedBy, writersBefore } from './writers'

/** Beyond `max`, the oldest `dropped` leave only their level of writes. */
const RETAINED_PERIODS = { max: 110, dropped: 20 } as const
/** In periods: how long writes must be back, or else the errors gone, since clients that fail often back off. */
const ENDS_AFTER = { writes: 2, noErrors: 10 } as const
/** Errors are back to normal below this multiple of their usual rate. */
const USUAL_FACTOR = 1.5
const COLLAPSE = { periods: 3, share: 0.4, writesMin: 5 } as const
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

/** The range is what the read has covered, which may be less than was asked for. */
export interface LogReading extends LogRange {
  /** Oldest first. */
  readonly errors: readonly LoggedError[]
}

export interface WatchOptions {
  /** The member takes no writes, so those that it rejects were sent to the wrong one. */
  readonly isFollower?: boolean
  /** The watch of the member that took these writes before. Its healthy past becomes this one's. */
  readonly predecessor?: ClientWatch | undefined
  /** What an earlier console last found. It stands until writes are back or the errors are gone. */
  readonly inherited?: ClientFailure | undefined
  /** The latest activity of the whole cluster. */
  readonly activity?: () => readonly ActivityBucket[]
  /** Its last activity before this watch, which may be long ago. */
  readonly storedActivity?: () => readonly ActivityBucket[]
}

interface Finding {
  readonly surge: Surge
  /** Undefined if no earlier writes are known. */
  readonly proof: Proof | undefined
}

interface OpenFailure extends Finding {
  readonly code: string | undefined
  /** The periods before it. Those of a failure never become the norm. */
  readonly healthy: Period[]
}

const isProven = (finding: Finding | undefined): boolean => finding?.proof === 'writer' || finding?.proof === 'fall'

function failedWritesIn({ counted, ownErrors }: Period): number {
  const counts = [...counted].map(([key, { kind, count }]) =>
    kind === 'write' && key !== SUSPECTED_WRITES ? count - ownErrors : 0,
  )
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

/** Writes that fail only at a timeout come at long intervals, so a run of them casts doubt for longer. */
function failingUntilMs({ errors }: LogReading): number {
  const failed = errors.filter(({ kind }) => kind === 'write')
  const [lastMs = -Infinity, firstMs = -Infinity] = [failed.at(-1)?.atMs, failed.at(-3)?.atMs]
  const runMs = lastMs - firstMs
  return lastMs + (runMs <= 2 * RUN_GAP_MS ? Math.max(DOUBT.forMs, runMs) : DOUBT.forMs)
}

function silenceIn(periods: readonly Period[]): ClientWrites['silence'] {
  const last = periods.findLast(writesIn)
  const earlierRate = last && steadyRateOf(periods)
  return last && earlierRate ? { sinceMs: Math.round(last.toMs), earlierPerSecond: rounded(earlierRate) } : undefined
}

export class ClientWatch {
  /** Undefined while there is nothing to say. */
  verdict: ClientWrites | undefined
  readonly isFollower: boolean
  readonly #activity: () => readonly ActivityBucket[]
  readonly #storedActivity: () => readonly ActivityBucket[]
  readonly #levels: WriteLevels
  readonly #reads = new LogReads()
  readonly #cutter = new PeriodCutter()
  /** By key: the rate at which an error was seen beside writes. It outlives the periods, as through an idle night. */
  readonly #tolerated = new Map<string, number>()
  readonly #surges: Record<ErrorSource, readonly Surge[]> = { counted: [], logged: [] }
  /** New failed writes in the log, beside which other writes go on. */
  #minorSurges: readonly Surge[] = []
  #periods: Period[]
  #failure: OpenFailure | undefined
  /** Only while there is no `#failure`. */
  #loggedFailure: LoggedFailure | undefined
  #missesFailedWrites = false
  #isSuspended = false
  #hadCommits: boolean | undefined
  #hasSeenWrites = false
  /** The rates of writes in the stored activity. Undefined until they matter. */
  #storedRates: number[] | undefined
  #periodCount = 0
  /** Until when the log's failed writes suggest more. They may be from before the first poll. */
  #failingUntilMs = -Infinity
  /** From the first reading of the log. */
  #onsets: ReadonlyMap<string, number> | undefined
  #inherited: ClientFailure | undefined

  constructor(options: WatchOptions = {}) {
    const { isFollower = false, predecessor, inherited, activity = () => [], storedActivity = () => [] } = options
    const past = predecessor ? predecessor.#healthyPeriods : []
    this.isFollower = isFollower
    this.#activity = activity
    this.#storedActivity = storedActivity
    this.#periods = past.slice(0, past.findLastIndex(writesIn) + 1).map((each) => ({ ...each }))
    this.#levels = new WriteLevels(predecessor && predecessor.#levels)
    this.#inherited = inherited
    this.verdict = inherited && { failure: inherited }
  }

  /** Call it with each poll. Returns the period that ends with it, if any. */
  record(counters: ClientCounters, atMs: number, own: OwnRequests): Period | null {
    this.#hadCommits ??= (counters.lifetimeWrites ?? counters.writes) >= LIFETIME_WRITES_MIN
    this.#missesFailedWrites = counters.missesFailedWrites === true
    const period = this.#cutter.add(counters, atMs, own)
    if (period === null) return null
    this.#periodCount += 1
    if (this.#isSuspended) return period
    this.#hasSeenWrites ||= period.writes > 0
    if (this.#periods.push(period) > RETAINED_PERIODS.max) {
      const dropped = this.#periods.splice(0, RETAINED_PERIODS.dropped)
      if (this.#failure === undefined) this.#levels.remember(dropped)
    }
    this.#reads.tick()
    this.#judge('counted')
    return period
  }

  /** While the cluster itself stops writes, the errors of clients say nothing new, and must not outlast that stop. */
  suspend(isSuspended: boolean): void {
    if (isSuspended && !this.#isSuspended) {
      this.#returnTo(this.#healthyPeriods)
      this.verdict = this.#inherited = undefined
    }
    this.#isSuspended = isSuspended
  }

  /** True until the first write, or until failing writes would have shown. */
  get isTooEarly(): boolean {
    return !this.isFollower && this.#periodCount < EARLY_PERIODS && !this.#hasSeenWrites
  }

  get isIdle(): boolean {
    return !this.isTooEarly && !this.#periods.slice(-PERIODS.recent).some(writesIn)
  }

  /** True for some seconds after writes have fallen steeply. */
  get hasCollapsed(): boolean {
    const before = this.#periods.slice(-COLLAPSE.periods - PERIODS.recent, -COLLAPSE.periods)
    return (
      sumOf(before, writesIn) >= COLLAPSE.writesMin &&
      rateOf(this.#periods.slice(-COLLAPSE.periods), writesIn) <= COLLAPSE.share * rateOf(before, writesIn)
    )
  }

  /** True if the member takes writes, and they have fallen steeply or none is seen. */
  get isMissingWrites(): boolean {
    return !this.isFollower && (this.hasCollapsed || !this.#periods.slice(-COLLAPSE.periods).some(writesIn))
  }

  /** True if the member's writes may be failing unseen, since its log has not been read yet. */
  get lacksLog(): boolean {
    return this.#missesFailedWrites && this.#hasSeenWrites && this.#onsets === undefined
  }

  /** Returns the ranges of the log to read now, oldest first. The caller passes the result to `addLog`. */
  takeLogRanges(): LogRange[] {
    const periods = this.#periods
    const isFirst = this.#onsets === undefined
    const silentPeriods = this.verdict?.silence ? periods.length - 1 - periods.findLastIndex(writesIn) : 0
    const reasons = {
      hasCollapsed: this.hasCollapsed,
      hasFallen: () =>
        fallBetween(periods.slice(-PERIODS.earlier, -PERIODS.recent), periods.slice(-PERIODS.recent)) > 0,
      isSuspect: this.#isSuspect(silentPeriods),
      needsLog: this.#failure?.surge.source === 'logged',
      needsRoutine: this.#missesFailedWrites,
      isIdleFromStart: isFirst && !this.isFollower && periods.length <= PERIODS.earlier && !periods.some(writesIn),
      silentPeriods,
    }
    return this.#reads.take(periods, reasons, isFirst)
  }

  /** `readings` is empty if the log could not be read. */
  addLog(readings: readonly LogReading[]): void {
    for (const { errors, ...range } of readings) {
      const reading = { ...range, errors: this.isFollower ? errors.filter(({ isAtPooler }) => !isAtPooler) : errors }
      this.#onsets ??= onsetsIn(reading)
      this.#failingUntilMs = Math.max(this.#failingUntilMs, failingUntilMs(reading))
      for (const period of this.#periods)
        if (period.toMs > reading.sinceMs && period.toMs <= reading.untilMs)
          period.logged = loggedIn(period, reading.errors, reading.sinceMs)
    }
    if (!this.#isSuspended) this.#judge('logged')
  }

  get #allSurges(): Surge[] {
    return [...this.#surges.logged, ...this.#surges.counted]
  }

  get #healthyPeriods(): Period[] {
    const sinceMs = Math.min(...this.#allSurges.map((each) => each.sinceMs))
    return this.#failure?.healthy ?? this.#periods.filter(({ toMs }) => toMs <= sinceMs)
  }

  #isSuspect(silentPeriods: number): boolean {
    const sinceMs = (this.#periods.at(-1)?.toMs ?? 0) - RUN_GAP_MS
    return (
      this.#allSurges.length > 0 ||
      this.#failure !== undefined ||
      this.verdict?.isInDoubt === true ||
      (silentPeriods > 0 && this.#failingUntilMs > sinceMs) ||
      this.#minorSurges.some((each) => each.lacksCommits || each.sinceMs > sinceMs)
    )
  }

  #judge(source: ErrorSource): void {
    if (this.#failure && this.#hasEnded(this.#failure.surge)) this.#returnTo(this.#failure.healthy)
    else {
      const surges = surgesIn(this.#periods, source)
      this.#surges[source] = surges.filter((each) => !this.#tolerates(each))
      if (source === 'logged')
        this.#minorSurges = surges.filter((each) => each.isTolerated && !each.isUsual && each.kind === 'write')
      if (!isProven(this.#failure)) this.#findFailure()
    }
    if (this.#inherited && this.#hasOutlived(this.#inherited)) this.#inherited = undefined
    const own = this.#failure && this.#describe(this.#failure)
    const inherited = this.#inherited
    const mayBeLogged = this.#missesFailedWrites && !own
    const logged = mayBeLogged ? loggedFailureIn(this.#periods, this.#onsets, this.#loggedFailure) : undefined
    this.#loggedFailure = logged
    if (inherited) this.verdict = { failure: { ...inherited, ...own, sinceMs: inherited.sinceMs } }
    else if (own) this.verdict = this.#failure?.proof === 'coincidence' ? { coincidence: own } : { failure: own }
    else if (logged) this.verdict = logged.isMajor ? { failure: logged.failure } : { coincidence: logged.failure }
    else this.verdict = this.#isInDoubt() ? { isInDoubt: true } : this.#describeIdleness()
  }

  #hasOutlived({ writesPerSecond, errorsPerSecond, earlierPerSecond }: ClientFailure): boolean {
    const isQuiet = this.#periodCount >= ENDS_AFTER.noErrors && this.#allSurges.length === 0 && !this.#failure
    return isQuiet || this.#areWritesBack(writesPerSecond, errorsPerSecond, earlierPerSecond)
  }

  /** A watch that begins during a fault must not vouch for writes while it waits for a surge to be sustained. */
  #isInDoubt(): boolean {
    const periods = this.#periods
    if (this.#periodCount > DOUBT.periods || periods.length !== this.#periodCount) return false
    const nowMs = periods.at(-1)?.toMs ?? 0
    const hasFailed =
      this.#failingUntilMs > nowMs ||
      periods.some((each) => each.toMs + DOUBT.forMs > nowMs && failedWritesIn(each) > 0)
    return hasFailed && areDisplaced(rateOf(periods, writesIn), rateOf(periods, failedWritesIn))
  }

  #tolerates({ key, source, rate, usualRate, earlierRate, isTolerated, isSustained }: Surge): boolean {
    const id = `${source} ${key}`
    if (!isTolerated) return earlierRate === undefined && rate <= 2 * (this.#tolerated.get(id) ?? 0)
    if (this.#tolerated.size >= TOLERATED_MAX) this.#tolerated.clear()
    if (isSustained || usualRate > 0) this.#tolerated.set(id, Math.max(usualRate, isSustained ? rate : 0))
    return true
  }

  #evidenceFor({ sinceMs }: Surge, surges: readonly Surge[]): Evidence {
    const before = this.#periods.filter(({ toMs }) => toMs <= sinceMs)
    return { ...this.#levels.lowest(before), surges, writers: writersBefore(this.#activity(), sinceMs) }
  }

  /** A follower rejects every write, so only the question remains whether the client was writing before. */
  #misdirected(surge: Surge): Finding[] {
    if (surge.kind !== 'write' || surge.key === SUSPECTED_WRITES) return []
    const buckets = this.#activity()
    const trying = buckets.flatMap(({ takesWrites, clients }) => (takesWrites ? [] : clients))
    const named = surge.client
      ? [surge.client]
      : trying.filter(({ writing }) => writing && writing.toMs > surge.sinceMs)
    const wasWriting = writersBefore(buckets, surge.sinceMs).some((each) => named.some((name) => isNamedBy(each, name)))
    return [{ surge, proof: surge.earlierRate !== undefined || wasWriting ? 'writer' : undefined }]
  }

  #findingsOf(surge: Surge): Finding[] {
    if (this.isFollower) return this.#misdirected(surge)
    if (surge.earlierRate === undefined) return [{ surge, proof: undefined }]
    const proof = proofOf(surge, surge.earlierRate, this.#evidenceFor(surge, this.#allSurges))
    return proof === null ? [] : [{ surge, proof }]
  }

  #findFailure(): void {
    const all = this.#allSurges
    const minor = this.#minorSurges
    const findings = [
      ...all.filter((each) => failsWrites(each, all)).flatMap((each) => this.#findingsOf(each)),
      ...minor.flatMap((surge) => {
        const proof = surge.lacksCommits && minorProofOf(surge, this.#evidenceFor(surge, minor))
        return proof ? { surge, proof } : []
      }),
    ]
    const proven = findings.filter(isProven)
    // Other errors may only coincide with the fall of writes.
    const found = proven.find(({ surge }) => surge.kind === 'write') ?? proven[0] ?? findings[0]
    const open = this.#failure
    if (found === undefined) return
    const { surge } = found
    if (open && !isProven(found) && !(surge.source === 'logged' && open.surge.source === 'counted')) return
    const coded = [...all, ...minor].filter((each) => each.code)
    const healthy = this.#periods.filter(({ toMs }) => toMs <= surge.sinceMs)
    this.#failure = { ...found, code: mostTelling(coded, surge)?.code, healthy }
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
      (!surge.isTolerated && this.#areWritesBack(surge.writeRate, surge.rate, surge.earlierRate)) ||
      this.#errorRate(surge, ENDS_AFTER.noErrors) <= USUAL_FACTOR * surge.usualRate
    )
  }

  #errorRate(surge: Surge, periodCount: number): number {
    const known = this.#periods.slice(-periodCount).filter((each) => each[surge.source] && each.fromMs >= surge.sinceMs)
    return rateOf(known, errorsIn(surge))
  }

  #returnTo(healthy: Period[]): void {
    this.#periods = healthy
    this.#failure = this.#loggedFailure = undefined
    this.#surges.counted = this.#surges.logged = []
    this.#minorSurges = []
  }

  #describe({ surge, code, proof, healthy }: OpenFailure): ClientFailure {
    const { key, kind, source, sinceMs, earlierRate, isFromStart } = surge
    const onsetMs = isFromStart && source === 'logged' ? this.#onsets?.get(key) : undefined
    // The latest periods may hold the recovery, which must not lower the severity just before the end.
    const settled = this.#periods.filter(({ fromMs }) => fromMs > sinceMs).slice(-PERIODS.earlier, -ENDS_AFTER.writes)
    // Conflicts may have been there beside the commits.
    const hadCommitsUnseen = onsetMs !== undefined && key !== FAILED_WRITES && this.#hadCommits
    const hadCommitsBriefly =
      earlierRate === undefined &&
      healthy.length <= PERIODS.first &&
      sumOf(healthy, writesIn) >= COLLAPSE.writesMin &&
      healthy.some((each) => !areDisplaced(rateOf([each], writesIn), surge.rate))
    return {
      sinceMs: Math.round(onsetMs ?? sinceMs),
      ...(code !== undefined && { code }),
      errorsPerSecond: rounded(this.#errorRate(surge, ENDS_AFTER.noErrors)),
      writesPerSecond: rounded(rateOf(settled, writesIn)),
      ...(earlierRate !== undefined && { earlierPerSecond: rounded(earlierRate) }),
      ...(kind === 'login' && { isOfLogins: true }),
      ...(proof === 'writer' && { isOfWriter: true }),
      ...(this.isFollower && { isMisdirected: true }),
      ...((hadCommitsUnseen || hadCommitsBriefly) && { hadCommits: true }),
    }
  }

  #describeIdleness(): ClientWrites | undefined {
    if (this.isFollower || this.#periods.slice(-PERIODS.recent).every(writesIn)) return undefined
    const periods = withoutStragglers(this.#periods)
    if (periods.slice(-PERIODS.recent).some(writesIn)) return undefined
    const logins = this.#allSurges.filter(({ kind, isSustained }) => kind === 'login' && isSustained)
    const login = logins.find(({ code }) => code) ?? logins[0]
    const failingLogins = login && { errorsPerSecond: rounded(login.rate), ...(login.code && { code: login.code }) }
    if (login?.isSteady && failingLogins && !this.#hasSeenWrites) {
      const failure = {
        ...failingLogins,
        sinceMs: Math.round(login.sinceMs),
        writesPerSecond: 0,
        isOfLogins: true,
      } as const
      // The clients may also have left since, so neither proves a writer's failure.
      const rates = (this.#storedRates ??= this.#storedActivity().flatMap((each) => each.writesPerSecond ?? []))
      if (median(rates) > 0) return { failure }
      if (rates.length === 0 && this.#hadCommits) return { coincidence: failure, failingLogins }
    }
    const silence = this.verdict?.silence ?? silenceIn(periods)
    const isNews = silence !== undefined && (periods.at(-1)?.toMs ?? 0) - silence.sinceMs < SILENCE_MS_MAX
    if (!isNews && !failingLogins) return undefined
    return { ...(isNews && { silence }), ...(failingLogins && { failingLogins }) }
  }
}
