/** Chooses the time that a recording covers. Pure. */
import type { Span } from '#contract/availability'
import type { Incident } from '#contract/incidents'
import type { Run } from '#contract/plans'
import { UNIT_MS } from '#core/base'

export interface Detail {
  /** The interval of the metrics. Changes of state are always kept. */
  readonly resolutionMs: number
  readonly beforeMs: number
  readonly afterMs: number
  /** How much of an incident's beginning is kept whole. */
  readonly beginningMs: number
  /** Of what follows, only so many events and operations are kept, each with `afterMs` around it, and its end. */
  readonly eventsMax: number
}

const { s, min } = UNIT_MS

/** The first that fits into a file is taken. */
export const DETAILS: readonly Detail[] = [
  { resolutionMs: 0, beforeMs: 5 * min, afterMs: 2 * min, beginningMs: 20 * min, eventsMax: 10 },
  { resolutionMs: 10 * s, beforeMs: 5 * min, afterMs: min, beginningMs: 10 * min, eventsMax: 5 },
  { resolutionMs: 30 * s, beforeMs: 30 * s, afterMs: 15 * s, beginningMs: min, eventsMax: 0 },
]

/** An operation that begins this soon after the end may be the repair. */
const REPAIR_WITHIN_MS = 10 * min

/** Returns disjoint spans in order, within `extent`. */
export function spansOf(incident: Incident, runs: readonly Run[], extent: Span, detail: Detail): Span[] {
  const { beforeMs, afterMs, beginningMs, eventsMax } = detail
  const [sinceMs, untilMs] = [incident.sinceMs, incident.untilMs ?? incident.recoveredAtMs ?? extent.toMs]
  const wholeUntilMs = Math.min(untilMs, sinceMs + beginningMs)
  const operated = runs
    .filter(({ startedAtMs }) => startedAtMs >= sinceMs && startedAtMs <= untilMs + REPAIR_WITHIN_MS)
    .flatMap(({ startedAtMs, endedAtMs }) => [startedAtMs, endedAtMs ?? startedAtMs])
  const later = [...operated, ...incident.parts.map(({ atMs }) => atMs)].filter((atMs) => atMs > wholeUntilMs)
  const wanted = [
    { fromMs: sinceMs - beforeMs, toMs: wholeUntilMs + afterMs },
    ...[untilMs, ...later.slice(0, eventsMax)].map((atMs) => ({ fromMs: atMs - afterMs, toMs: atMs + afterMs })),
  ]
  const spans: { fromMs: number; toMs: number }[] = []
  for (const span of wanted.sort((one, other) => one.fromMs - other.fromMs)) {
    const fromMs = Math.floor(Math.max(span.fromMs, extent.fromMs))
    const toMs = Math.ceil(Math.min(span.toMs, extent.toMs))
    const last = spans.at(-1)
    if (last && fromMs <= last.toMs + afterMs) last.toMs = Math.max(last.toMs, toMs)
    else if (fromMs < toMs) spans.push({ fromMs, toMs })
  }
  // An incident that ended before the first poll has no observations of its own, so the first ones stand in.
  const first = { fromMs: Math.floor(extent.fromMs), toMs: Math.ceil(Math.min(extent.toMs, extent.fromMs + afterMs)) }
  return spans.length === 0 && incident.reconstructed && first.fromMs < first.toMs ? [first] : spans
}
