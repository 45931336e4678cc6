/** Compares a member's errors and writes with their recent rates, whatever its engine. */
import type { ClientErrorKind } from '../observation'
import { median, sumOf } from './numbers'
import type { NamedClient } from './writers'

export interface ErrorCount {
  readonly kind: ClientErrorKind
  readonly code?: string | undefined
  /** Who got the error, if the log tells. */
  readonly client?: NamedClient | undefined
  /** A pooler gave it, so the request reached no member. */
  readonly isAtPooler?: boolean | undefined
  readonly count: number
}

export type ErrorSource = 'counted' | 'logged'

/** A few seconds of a member's work for clients. */
export interface Period {
  readonly fromMs: number
  readonly toMs: number
  readonly writes: number
  /** How many of the console's own requests failed. */
  readonly ownErrors: number
  /** By code. */
  readonly counted: ReadonlyMap<string, ErrorCount>
  /** By template. Omitted unless the log of this period was read. */
  logged?: ReadonlyMap<string, ErrorCount>
}

/** An error that keeps occurring. Rates are per second. */
export interface Surge extends Omit<ErrorCount, 'count'> {
  readonly source: ErrorSource
  readonly key: string
  readonly sinceMs: number
  readonly rate: number
  /** The rate of this error before the surge. */
  readonly usualRate: number
  readonly writeRate: number
  /** The steady rate of writes that the errors have replaced; undefined if none was seen. */
  readonly earlierRate: number | undefined
  /** Writes went on beside these errors, so the errors do not explain a later pause. */
  readonly isTolerated: boolean
  /** The error was as frequent before. */
  readonly isUsual: boolean
  /** Commits have fallen by about as many as fail, and by more than they usually vary. */
  readonly lacksCommits: boolean
  /** It has outlasted a burst, such as the one that a restarted client causes. */
  readonly isSustained: boolean
  /** Most periods have it, unlike the denied requests of a monitor, which asks now and then. */
  readonly isSteady: boolean
  /** It was there in the first period that is known. */
  readonly isFromStart: boolean
}

/** The keys of the failed writes that no error code stands for, and of the errors that may be such writes. */
export const FAILED_WRITES = ''
export const SUSPECTED_WRITES = '?'

export const isUncoded = ({ key }: Pick<Surge, 'key'>): boolean => key === FAILED_WRITES || key === SUSPECTED_WRITES

/** In periods: what counts as now, as the time before a surge, as the same moment, and as the start of a watch. */
export const PERIODS = { recent: 5, earlier: 20, coincident: 3, first: 8 } as const
const STEADY = { writesMin: 10, periodsMin: 3 } as const
export const SUSTAINED = { errorsMin: 10, periodsMin: 3, forMs: 16_000 } as const
/** Errors that were there at the first poll have already lasted for an unknown time. */
const SUSTAINED_FROM_START = { errorsMin: 5, periodsMin: 3, forMs: 4_000 } as const
const ERRORS_MIN = 3
const STRAGGLERS = { share: 0.1, periodsMax: 2 } as const
/** A fall of commits counts from this many standard errors on, since it is tested again with each period. */
const STANDARD_ERRORS = 4
/** Of the periods since the onset. */
const STEADY_SHARE = 2 / 3
/** A lesser rise suffices if it makes up for a share of the missing writes, as beside steady duplicate keys. */
const RISE = { factor: 10, lesserFactor: 2.5, shareOfMissing: 0.25 } as const
/** A surge reaches back as far as its errors exceed this share of their present rate. No period weighs above `max`. */
const ONSET = { share: 0.6, max: 3 } as const
/** Without an earlier rate, only writes below both limits are taken for those of a background job. */
export const BACKGROUND = { rateMax: 2, shareOfErrors: 0.25 } as const
/** Errors that may be mistyped queries count from this share of the earlier writes on, within these rates. */
const UNSPECIFIC = { share: 0.125, rateMin: 0.5, rateMax: 2 } as const
const VAGUE_KINDS: readonly ClientErrorKind[] = ['other', 'rollback', 'requested', 'ineffective']

const secondsOf = ({ fromMs, toMs }: Period): number => (toMs - fromMs) / 1_000

export const rateOf = (periods: readonly Period[], count: (period: Period) => number): number =>
  sumOf(periods, count) / (sumOf(periods, secondsOf) || 1)

export const writesIn = ({ writes }: Period): number => writes

export const errorsIn =
  ({ source, key }: Pick<Surge, 'source' | 'key'>) =>
  (period: Period): number =>
    Math.max(0, (period[source]?.get(key)?.count ?? 0) - period.ownErrors)

/** Returns the rate of the latest steady writes, if any. It rests on the median, which no bulk load inflates. */
export function steadyRateOf(periods: readonly Period[]): number | undefined {
  const latest = periods.slice(0, periods.findLastIndex(writesIn) + 1).slice(-PERIODS.earlier)
  const rates = latest.filter(writesIn).map((each) => each.writes / secondsOf(each))
  if (rates.length < STEADY.periodsMin || sumOf(latest, writesIn) < STEADY.writesMin) return undefined
  return (median(rates) * rates.length) / (latest.length - latest.findIndex(writesIn))
}

/** Leaves out a lone write or two after the end of a far higher rate: engines count their own upkeep too. */
export function withoutStragglers(periods: readonly Period[]): readonly Period[] {
  const leastWrites = STRAGGLERS.share * median(periods.map(writesIn).filter(Boolean))
  // The next period may have the last writes of the clients.
  const endAt = periods.findLastIndex(({ writes }) => writes > leastWrites) + 2
  const count = periods.slice(endAt).filter(writesIn).length
  if (count === 0 || count > STRAGGLERS.periodsMax) return periods
  return periods.map((each, at) => (at < endAt ? each : { ...each, writes: 0 }))
}

/** True if writes have halved and at least a third of all attempts fail, or if hardly any succeeds. */
export const areDisplaced = (writeRate: number, errorRate: number, earlierRate = 0): boolean =>
  writeRate <= Math.min(earlierRate / 2, 2 * errorRate) ||
  writeRate <= Math.min(BACKGROUND.rateMax, BACKGROUND.shareOfErrors * errorRate)

const twiceInRow = (flags: readonly boolean[]): boolean => flags.some((each, at) => each && flags[at + 1])

/** Returns the index of the period in which the errors rose to their present rate. */
function onsetOf(periods: readonly Period[], errors: (period: Period) => number): number {
  // If errors have stood in place of writes all along, the ups and downs of their rate are no onset.
  const first = periods.slice(0, PERIODS.first)
  const firstRate = rateOf(first, errors)
  const isLevel = ONSET.max * firstRate >= rateOf(periods, errors)
  // Writes that went on at first vanish in the mean of a longer failure.
  const wentOn = first.map((each) => !areDisplaced(rateOf([each], writesIn), firstRate))
  if (isLevel && !twiceInRow(wentOn) && areDisplaced(rateOf(periods, writesIn), firstRate)) return 0
  const rate = rateOf(periods.slice(-PERIODS.recent), errors)
  let excess = 0
  let lowest = { excess, index: 0 }
  for (const [index, period] of periods.entries()) {
    if (excess < lowest.excess) lowest = { excess, index }
    const expected = rate * secondsOf(period)
    excess += Math.min(errors(period), ONSET.max * expected) - ONSET.share * expected
  }
  return lowest.index
}

/** Returns by how much writes have fallen per second, or 0 if chance explains that. */
export function fallBetween(before: readonly Period[], after: readonly Period[]): number {
  if (Math.min(before.length, after.length) < PERIODS.recent) return 0
  const squaredError = (periods: readonly Period[]): number =>
    sumOf(periods, (each) => (rateOf([each], writesIn) - rateOf(periods, writesIn)) ** 2) / periods.length ** 2
  const fall = rateOf(before, writesIn) - rateOf(after, writesIn)
  return fall > STANDARD_ERRORS * Math.sqrt(squaredError(before) + squaredError(after)) ? fall : 0
}

function surgeOf(
  periods: readonly Period[],
  source: ErrorSource,
  key: string,
  { kind, code, client }: ErrorCount,
): Surge | null {
  const errors = errorsIn({ source, key })
  const known = periods.filter((each) => each[source])
  const onset = onsetOf(known, errors)
  const run = known.slice(onset)
  // The first period has both the last writes and the first errors.
  const settled = run.slice(1)
  if (sumOf(settled, errors) < ERRORS_MIN) return null
  const sinceMs = known[onset - 1]?.toMs ?? run[0]?.fromMs ?? 0
  const before = periods.filter(({ toMs }) => toMs <= sinceMs)
  const rate = rateOf(settled, errors)
  const past = known.slice(0, onset)
  // The period before the onset may hold the first errors, which a short past would take for the usual ones.
  const isNew = before.length <= PERIODS.first && !past.slice(0, -1).some(errors)
  const usualRate = isNew ? 0 : rateOf(past, errors)
  const writeRate = rateOf(settled, writesIn)
  const steadyRate = steadyRateOf(before) ?? 0
  const hasFallen = steadyRate > 2 * writeRate
  const makesUp = hasFallen && rate - usualRate >= RISE.shareOfMissing * (steadyRate - writeRate)
  const isUsual = rate < usualRate * (makesUp ? RISE.lesserFactor : RISE.factor)
  if (isUsual && steadyRate === 0) return null

  // A write that waits is logged only at its timeout, so such errors are few, and come long after the last commit.
  const mayBeTimeouts = source === 'logged' && kind === 'write' && key !== FAILED_WRITES && writeRate === 0
  const isCoincident = before
    .slice(-(mayBeTimeouts ? PERIODS.earlier : PERIODS.coincident))
    .some((each) => rateOf([each], writesIn) > Math.max(2 * writeRate, Math.min(1, steadyRate / 4)))
  const wentOn = settled.map((each) => !areDisplaced(rateOf([each], writesIn), rate, steadyRate))
  const failing = run.filter(errors)
  const lastedMs = (failing.at(-1)?.toMs ?? 0) - (failing[0]?.fromMs ?? 0)
  // Some counters take two samples to move.
  const isFromStart = before.length < PERIODS.coincident
  const sustained = isFromStart ? SUSTAINED_FROM_START : SUSTAINED
  return {
    source,
    key,
    kind,
    code,
    client,
    sinceMs,
    rate,
    usualRate,
    writeRate,
    isFromStart,
    isUsual,
    lacksCommits: 2 * fallBetween(before.slice(-PERIODS.earlier), settled) >= rate,
    isSteady: failing.length >= STEADY_SHARE * run.length,
    // After a pause, as for a deployment, only failed writes of a like volume show that the same clients are back.
    earlierRate: hasFallen && (isCoincident || (kind === 'write' && makesUp)) ? steadyRate : undefined,
    isTolerated: isUsual || !areDisplaced(writeRate, rate, steadyRate) || twiceInRow(wentOn),
    isSustained:
      sumOf(run, errors) >= (mayBeTimeouts && lastedMs >= SUSTAINED.forMs ? ERRORS_MIN : sustained.errorsMin) &&
      failing.length >= sustained.periodsMin &&
      lastedMs >= sustained.forMs,
  }
}

/** Returns the errors that keep occurring, each compared with its past. `periods` are oldest first. */
export function surgesIn(periods: readonly Period[], source: ErrorSource): Surge[] {
  // A slow read of the log trails the counters.
  const known = periods.slice(-2 * PERIODS.recent).filter((each) => each[source])
  const recent = new Map(
    known
      .slice(-(source === 'logged' ? PERIODS.recent : PERIODS.coincident))
      .flatMap((each) => [...(each[source] ?? [])]),
  )
  return [...recent].flatMap(([key, error]) => surgeOf(periods, source, key, error) ?? [])
}

/** Returns the surges with a code or a message that account for about as many errors as `main`. */
export const alikeAmong = (surges: readonly Surge[], main: Surge): Surge[] =>
  surges
    .filter((each) => !isUncoded(each) && each.rate - each.usualRate >= (main.rate - main.usualRate) / 3)
    // Many clients drop their connection after any error.
    .filter((each) => each.kind !== 'disconnect' || each === main)

/** Of the surges that are alike, returns the one that says most. */
export function mostTelling(surges: readonly Surge[], main: Surge): Surge | undefined {
  const alike = alikeAmong(surges, main)
  return alike.find(({ kind }) => !VAGUE_KINDS.includes(kind)) ?? alike[0]
}

/** True if the surge may be of clients that cannot write. `all` are the member's surges. */
export function failsWrites(surge: Surge, all: readonly Surge[]): boolean {
  const { kind, key, rate, writeRate, earlierRate, isSustained } = surge
  // MySQL also counts the conflicts that a statement ignores, so conflicts count only among the failed writes.
  if (!isSustained || kind === 'conflict') return false
  // Each process of Quorate provokes a few errors when it looks at a member, and does so just when writes have slowed.
  const isOfClients = surge.isSteady || (kind === 'write' && (surge.source === 'logged' || writeRate === 0))
  if (!isOfClients) return false
  if (earlierRate !== undefined)
    return (
      kind === 'write' ||
      kind === 'ineffective' ||
      kind === 'login' ||
      rate >= Math.min(UNSPECIFIC.rateMax, Math.max(UNSPECIFIC.rateMin, UNSPECIFIC.share * earlierRate))
    )
  const isDeduplicating = writeRate > 0 && key === FAILED_WRITES && mostTelling(all, surge)?.kind === 'conflict'
  return kind === 'write' && key !== SUSPECTED_WRITES && !isDeduplicating && areDisplaced(writeRate, rate)
}
