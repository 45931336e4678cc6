/** Incidents at a moment of the time bar. A `viewMs` is null while live. Pure. */
import { membersOf, type AlertState } from '../../../../contract/health'
import type { Incident, IncidentPart } from '../../../../contract/incidents'

const LIMITS = {
  /** What shows later than this after the start is no longer the disturbance itself. */
  noticedWithinMs: 15_000,
  /** Members and links that fail together are noticed within this time. */
  togetherMs: 1_500,
} as const

export const isOpenAt = ({ sinceMs, untilMs }: Incident, viewMs: number | null): boolean =>
  viewMs === null ? untilMs === null : sinceMs <= viewMs && viewMs <= (untilMs ?? Infinity)

export type Standing = Incident['need'] | 'silenced' | 'over'
export const standingOf = (incident: Incident, viewMs: number | null): Standing =>
  !isOpenAt(incident, viewMs) ? 'over' : incident.isSilenced ? 'silenced' : incident.need

const rankOf = ({ isSilenced, need }: Incident): number => (isSilenced ? 2 : need === 'watch' ? 1 : 0)

/**
 * The open incidents with the worst first, and the past ones with the newest first. Those that begin later are in
 * neither list.
 */
export function listsAt(
  incidents: readonly Incident[],
  viewMs: number | null,
): { readonly open: readonly Incident[]; readonly past: readonly Incident[] } {
  const begun = incidents
    .filter(({ sinceMs }) => sinceMs <= (viewMs ?? Infinity))
    .sort((one, other) => other.sinceMs - one.sinceMs)
  return {
    open: begun.filter((each) => isOpenAt(each, viewMs)).sort((one, other) => rankOf(one) - rankOf(other)),
    past: begun.filter((each) => !isOpenAt(each, viewMs)),
  }
}

/**
 * Returns when the drawing first shows the disturbance. At the very start of an incident no member has noticed it yet.
 */
export function visibleAtMs({ sinceMs, untilMs, parts }: Incident): number {
  const early = parts.filter(({ atMs }) => atMs >= sinceMs && atMs <= sinceMs + LIMITS.noticedWithinMs)
  const [first] = ['member', 'link', 'election', 'alert'].flatMap((wanted) =>
    early.filter(({ kind }) => kind === wanted),
  )
  const last =
    first &&
    early.findLast(
      ({ atMs, sentence }) => sentence.key === first.sentence.key && atMs <= first.atMs + LIMITS.togetherMs,
    )
  return Math.min(Math.ceil(last?.atMs ?? sinceMs + LIMITS.togetherMs), untilMs ?? Infinity)
}

/** Gives a card of its own to each alert that fired and is part of no incident. */
export function loneAlerts(alerts: readonly AlertState[], incidents: readonly Incident[]): readonly Incident[] {
  const folded = new Set(incidents.flatMap(({ alertIds }) => alertIds))
  return alerts
    .filter(({ id, firedAtMs }) => firedAtMs !== null && !folded.has(id))
    .map((alert) => ({
      id: alert.id,
      clusterId: alert.clusterId,
      sinceMs: alert.sinceMs,
      untilMs: alert.resolvedAtMs,
      need: alert.severity === 'critical' ? 'needs-you' : 'watch',
      cause: alert.code,
      nodeIds: membersOf(alert).map(({ id }) => id),
      faultIds: [],
      alertIds: [alert.id],
      what: [alert.sentence],
      likelyCause: alert.cause,
      advice: alert.advice,
      cost: { leaderlessMs: 0, leaderlessSinceMs: null, requests: null },
      parts: [],
      counts: { fault: 0, member: 0, election: 0, link: 0, alert: 0, unseen: 0 },
      isSilenced: alert.silencedUntilMs !== null,
    }))
}

/** How many parts of a long incident were not kept. */
export const partsLeftOut = ({ counts, parts }: Incident): number =>
  Object.values(counts).reduce((sum, count) => sum + count, 0) - parts.length

/** Where a stretch of time lies on an axis, as a style. Null if it lies outside. */
export function placeOn(
  axis: { readonly fromMs: number; readonly toMs: number },
  fromMs: number,
  toMs: number,
): { readonly left: string; readonly width: string } | null {
  const [startMs, endMs] = [Math.max(fromMs, axis.fromMs), Math.min(Math.max(fromMs, toMs), axis.toMs)]
  const percent = (spanMs: number): string => `${((100 * spanMs) / (axis.toMs - axis.fromMs)).toFixed(3)}%`
  return startMs > endMs ? null : { left: percent(startMs - axis.fromMs), width: percent(endMs - startMs) }
}

/** Whether an event, of one group or of several, tells of a primary that nobody elected. */
export const isNewPrimary = ({ key, parameters }: IncidentPart['sentence']): boolean =>
  ['event.new-primary', 'event.took-over'].includes(String(parameters['groupKey'] ?? key))
