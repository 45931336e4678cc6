/** Write availability: for how much of the observed time a cluster accepted writes. Pure. */
import { ENTRY_FAILING, type ClusterDerivation } from '#core/observe'
import { conditionOf, type Status } from '#core/observe/condition'

export interface Span {
  readonly fromMs: number
  readonly toMs: number
}

/** `partial`: some writes failed or hung. `excluded`: it was stopped on purpose, or is read-only by design. */
export const WRITE_STATES = ['up', 'partial', 'down', 'excluded', 'unobserved'] as const
export type WriteState = (typeof WRITE_STATES)[number]

export interface WriteSpan extends Span {
  readonly state: WriteState
}

/** The durations add up to the span. */
export interface Availability extends Span, Readonly<Record<`${WriteState}Ms`, number>> {
  /** The share `up` of `up`, `partial` and `down`. Null without any of them. */
  readonly ratio: number | null
  readonly firstOutageAtMs: number | null
}

/** More than the longest retention. */
export const DAYS_MAX = 750

/** The advice on a second primary that has been replaced, or is a copy. The cluster's own primary is beyond doubt. */
const STRAY_PRIMARY = ['advice.stop-old-primary', 'advice.keep-named-primary', 'advice.isolate-copy']

/** The errors that a working cluster gives to clients are not its downtime, and nor is a stray primary. */
export function writeStateOf(shown: Status & Pick<ClusterDerivation, 'ownWrites' | 'issues'>): WriteState {
  const { issues, ownWrites = shown.writes } = shown
  const status = { ...shown, writes: ownWrites }
  // An entry point that has never worked only warns, and may be mistyped.
  const entries = issues.filter(({ code, severity }) => code === ENTRY_FAILING && severity === 'critical')
  if (entries.some(({ clientsFailSinceMs }) => clientsFailSinceMs)) return 'partial'
  if (ownWrites === 'accepted' && issues.some(({ advice }) => STRAY_PRIMARY.includes(advice))) return 'up'
  const condition = conditionOf(status)
  if (condition === 'down') return 'down'
  if (condition === 'partly-down') return 'partial'
  if (condition === 'unknown') return 'unobserved'
  if (condition === 'stopped' || status.isReadOnly) return 'excluded'
  return status.writes === 'accepted' ? 'up' : 'unobserved'
}

/** Returns both ends, and the local midnights between them. Beyond `DAYS_MAX`, the oldest days are one. */
export function dayBoundaries({ fromMs, toMs }: Span): number[] {
  const midnights: number[] = []
  for (let atMs = toMs; midnights.length < DAYS_MAX - 1; midnights.unshift(atMs)) {
    atMs = new Date(atMs - 1).setHours(0, 0, 0, 0)
    if (atMs <= fromMs) break
  }
  return [fromMs, ...midnights, toMs]
}

/** `spans` are in the order of their starts. Where a clock was set back, they overlap, and the earlier one counts. */
export function availabilityOf(spans: readonly WriteSpan[], { fromMs, toMs }: Span): Availability {
  const ms = { up: 0, partial: 0, down: 0, excluded: 0, unobserved: 0 }
  let countedUntilMs = fromMs
  let firstOutageAtMs: number | null = null
  for (const span of spans) {
    const startMs = Math.max(span.fromMs, countedUntilMs)
    const endMs = Math.min(span.toMs, toMs)
    if (endMs <= startMs) continue
    ms[span.state] += endMs - startMs
    countedUntilMs = endMs
    if (span.state === 'down' || span.state === 'partial') firstOutageAtMs ??= startMs
  }
  const judgedMs = ms.up + ms.partial + ms.down
  return {
    fromMs,
    toMs,
    ratio: judgedMs > 0 ? ms.up / judgedMs : null,
    upMs: ms.up,
    partialMs: ms.partial,
    downMs: ms.down,
    excludedMs: ms.excluded,
    unobservedMs: Math.max(0, toMs - fromMs - judgedMs - ms.excluded),
    firstOutageAtMs,
  }
}

export interface DailyAvailability extends Availability {
  readonly days: readonly Availability[]
}

export const dailyAvailability = (spans: readonly WriteSpan[], boundaries: readonly number[]): DailyAvailability => ({
  ...availabilityOf(spans, { fromMs: boundaries[0] ?? 0, toMs: boundaries.at(-1) ?? 0 }),
  days: boundaries.slice(1).map((toMs, i) => availabilityOf(spans, { fromMs: boundaries[i] ?? toMs, toMs })),
})

/** Rounds down, so that only a time without any outage is 100 %. */
export const formatRatio = (ratio: number | null): string =>
  ratio === null ? '–' : `${Math.floor(ratio * 100_000 + 1e-9) / 1_000} %`

export const worstStateOf = (day: Availability): WriteState =>
  (['down', 'partial', 'up', 'excluded'] as const).find((state) => day[`${state}Ms`] > 0) ?? 'unobserved'

/** A shorter pause is a late poll. */
const GAP_MS_MIN = 5_000
const GAPS_MAX = 200

/** Returns the latest parts of a range that no observed span covers. The spans may be of several clusters. */
export function gapsOf(spans: readonly WriteSpan[], { fromMs, toMs }: Span): Span[] {
  const endMs = Math.min(
    toMs,
    spans.reduce((latest, span) => Math.max(latest, span.toMs), 0),
  )
  const observed = spans.filter(({ state }) => state !== 'unobserved').sort((one, other) => one.fromMs - other.fromMs)
  const gaps: Span[] = []
  let coveredMs = fromMs
  for (const span of [...observed, { fromMs: endMs, toMs: endMs }]) {
    if (span.fromMs - coveredMs >= GAP_MS_MIN && coveredMs < toMs)
      gaps.push({ fromMs: coveredMs, toMs: Math.min(span.fromMs, toMs) })
    coveredMs = Math.max(coveredMs, span.toMs)
  }
  return gaps.slice(-GAPS_MAX)
}
