/** The stops of writes in one cluster's incident, from polls and from logs, and what they add up to. Pure. */
import type { DurationBounds } from '#contract/judgement'
import type { WriteStop } from './account'
import { INCIDENT_LIMITS } from './limits'

type Stops = readonly WriteStop[]
type Why = WriteStop['why']
export interface HasStops {
  readonly stops: Stops
}

export const createStop = (why: Why, sinceMs: number | null, rest: Partial<WriteStop> = {}): WriteStop => ({
  source: 'poll',
  why,
  isPartial: false,
  sinceMs,
  untilMs: null,
  afterMs: null,
  beforeMs: null,
  provenMs: 0,
  ...rest,
})

export const polledStopsOf = ({ stops }: HasStops): WriteStop[] => stops.filter(({ source }) => source === 'poll')
export const loggedStopOf = ({ stops }: HasStops): WriteStop | undefined => stops.find(({ source }) => source === 'log')

/** Returns the stop that the polls show now, because there is no leader or because it refuses writes. */
export const outageOf = (incident: HasStops, why?: Why): WriteStop | undefined =>
  polledStopsOf(incident).find(
    (each) => each.untilMs === null && each.why === (why ?? each.why) && each.why !== 'failing',
  )

export const isOutage = (incident: HasStops): boolean => outageOf(incident) !== undefined

/** Returns the latest stop, unless the polls have seen writes accepted since. */
export function unresolvedStopOf(incident: HasStops): WriteStop | undefined {
  const last = polledStopsOf(incident).at(-1)
  return last?.acceptedAtMs === undefined ? last : undefined
}

/** When the polls first saw writes stopped; Infinity if never. */
export const firstPolledMs = (incident: HasStops): number =>
  Math.min(...polledStopsOf(incident).map(({ sinceMs }) => sinceMs ?? Infinity))

/** Time that several periods share counts once. */
function lengthOf(periods: readonly (readonly [fromMs: number, toMs: number])[]): number {
  let [lengthMs, countedUntilMs] = [0, -Infinity]
  for (const [fromMs, toMs] of periods.toSorted(([one], [other]) => one - other)) {
    lengthMs += Math.max(0, toMs - Math.max(fromMs, countedUntilMs))
    countedUntilMs = Math.max(countedUntilMs, toMs)
  }
  return lengthMs
}

/** Sums the outages that have ended, between the times at which they were noticed. */
export function estimatedMsOf({ stops }: HasStops, why?: Why): number {
  const outages = stops.filter(
    (each) => each.source !== 'log' && each.why === (why ?? each.why) && each.why !== 'failing',
  )
  return Math.round(
    lengthOf(
      outages.flatMap(({ sinceMs, untilMs }) => (sinceMs === null || untilMs === null ? [] : [[sinceMs, untilMs]])),
    ),
  )
}

/** Bounds the sum of the stops that have ended, so that what a client measures lies within. Null if none has. */
export function downtimeOf(stops: Stops): DurationBounds | null {
  const bounded = stops.flatMap(({ afterMs, beforeMs, provenMs }) =>
    afterMs === null || beforeMs === null ? [] : { period: [afterMs, beforeMs] as const, provenMs },
  )
  if (bounded.length === 0) return null
  const atLeastMs = Math.floor(bounded.reduce((sum, { provenMs }) => sum + provenMs, 0))
  return { atLeastMs, atMostMs: Math.max(atLeastMs, Math.ceil(lengthOf(bounded.map(({ period }) => period)))) }
}

/** Returns the likeliest length of the stops, within their bounds. Beside a whole stop, partial ones do not count. */
export function estimateOf({ stops }: HasStops, downtime: DurationBounds | null): number {
  const estimateMs = estimatedMsOf({ stops: stops.filter(({ isPartial }) => !isPartial) }) || estimatedMsOf({ stops })
  return downtime === null ? 0 : Math.min(Math.max(estimateMs, downtime.atLeastMs), downtime.atMostMs)
}

/** Beyond the limit, the two oldest polled stops become one, whose bounds contain both. */
export function withStop(stops: Stops, added: WriteStop): WriteStop[] {
  const [first, second] = polledStopsOf({ stops })
  if (stops.length < INCIDENT_LIMITS.stopsMax || !first || !second) return [...stops, added]
  const [afterMs, beforeMs] = [first.afterMs ?? second.afterMs, second.beforeMs ?? first.beforeMs]
  const estimateMs = estimatedMsOf({ stops: [first, second] })
  const joined = {
    ...first,
    untilMs: (first.sinceMs ?? 0) + estimateMs,
    isPartial: first.isPartial && second.isPartial,
    afterMs,
    beforeMs: afterMs === null || beforeMs === null ? null : afterMs + (downtimeOf([first, second])?.atMostMs ?? 0),
    provenMs: first.provenMs + second.provenMs,
  }
  return [...stops.flatMap((each) => (each === first ? joined : each === second ? [] : each)), added]
}

/** A better reading of the logs takes the place of the earlier one. What the polls have seen stays. */
export const withLoggedStop = (stops: Stops, logged: WriteStop | null): WriteStop[] => [
  ...(logged ? [logged] : []),
  ...stops.filter(({ source }) => source !== 'log'),
]
