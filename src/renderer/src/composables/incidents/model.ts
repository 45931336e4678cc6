/** Limits for evaluating incidents at the time bar's moment. In this file `viewMs` is null while live. */
import { isNoLongerObserved, type Incident, type IncidentPart } from '#contract/incidents'

const LIMITS = {
  /** Events later than this after the start are no longer part of the initial failure. */
  noticedWithinMs: 15_000,
  /** Members and links that fail together are detected within this time. */
  togetherMs: 1_500,
} as const

export const isOpenAt = ({ sinceMs, untilMs }: Incident, viewMs: number | null): boolean =>
  viewMs === null ? untilMs === null : sinceMs <= viewMs && viewMs <= (untilMs ?? Infinity)

/** A link may have the id of one of its accounts or alerts. */
export const hasId = ({ id, accounts = [], alertIds }: Incident, wanted: string): boolean =>
  id === wanted || accounts.some((each) => each.id === wanted) || alertIds.includes(wanted)

export type IncidentStatus = Incident['judgement']['severity'] | 'silenced' | 'over' | 'unobserved'
export const endingOf = (incident: Incident): IncidentStatus => (isNoLongerObserved(incident) ? 'unobserved' : 'over')
export const incidentStatusAt = (incident: Incident, viewMs: number | null): IncidentStatus =>
  !isOpenAt(incident, viewMs) ? endingOf(incident) : incident.isSilenced ? 'silenced' : incident.judgement.severity

const MEMBER_UP_KEYS = ['event.node-up', 'event.node-answers']
const LINK_UP_KEYS = ['event.link-up', 'event.link-made']

/**
 * Returns when the topology first shows the failure. At the very start of an incident no member has detected it yet.
 * A member may also go down just before that start, so that the timeline has only its return.
 */
export function visibleAtMs({ sinceMs, untilMs, parts }: Incident): number {
  const noticed = parts.filter(({ atMs }) => atMs >= sinceMs && atMs <= sinceMs + LIMITS.noticedWithinMs)
  const backAtMs = noticed.find(({ sentence }) => MEMBER_UP_KEYS.includes(sentence.key))?.atMs ?? Infinity
  const early = noticed.filter(({ atMs, sentence }) => atMs < backAtMs && !LINK_UP_KEYS.includes(sentence.key))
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

/** Gives each span the lowest lane in which it covers no other. `spans` are ordered by their start. */
export function lanesOf(spans: readonly { readonly fromMs: number; readonly toMs: number }[]): number[] {
  const endsMs: number[] = []
  return spans.map(({ fromMs, toMs }) => {
    const free = endsMs.findIndex((endMs) => endMs < fromMs)
    const lane = free < 0 ? endsMs.length : free
    endsMs[lane] = toMs
    return lane
  })
}

/** Returns the CSS position of a time range on an axis; null if it is outside. */
export function spanStyleOn(
  axis: { readonly fromMs: number; readonly toMs: number },
  fromMs: number,
  toMs: number,
): { readonly left: string; readonly width: string } | null {
  const [startMs, endMs] = [Math.max(fromMs, axis.fromMs), Math.min(Math.max(fromMs, toMs), axis.toMs)]
  const percent = (spanMs: number): string => `${((100 * spanMs) / (axis.toMs - axis.fromMs)).toFixed(3)}%`
  return startMs > endMs ? null : { left: percent(startMs - axis.fromMs), width: percent(endMs - startMs) }
}

/** Returns whether an event, for one group or several, reports a primary that took over without an election. */
export const isNewPrimary = ({ key, parameters }: IncidentPart['sentence']): boolean =>
  ['event.new-primary', 'event.took-over'].includes(String(parameters['groupKey'] ?? key))
