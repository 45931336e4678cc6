/** The outages of a cluster as applications had them: through its entry points to the primary. Pure. */
import type { WriteImpact } from '#contract/judgement'
import { isEntryFault } from '#core/observation'
import { ENTRY_FAILING } from '#core/observe'
import { isMisdirected } from '../../diagnosis/causes/symptoms'
import type { Account, EntryStop } from './account'
import type { TrackedIncident } from './correlation'
import { INCIDENT_LIMITS } from './limits'
import type { IncidentSnapshot, Symptom } from './symptoms'
import { polledStopsOf, unresolvedStopOf } from './write-stops'

/** True if `entry` is an entry point that leads to the member which rejects the writes of `clients`. */
export const misdirects = (entry: Symptom, clients: Symptom): boolean =>
  entry.cause === ENTRY_FAILING &&
  isMisdirected(clients) &&
  entry.sentence.parameters['name'] === clients.sentence.parameters['name']

/** A failing entry point belongs to the incident that has its alert, or whose stop of writes explains it. */
export function recordEntryStops({ record, symptoms }: TrackedIncident, { derivation }: IncidentSnapshot): void {
  const { entryPoints = [], atMs } = derivation
  for (const stop of record.entryStops ?? []) {
    const report = entryPoints.find(({ address, to }) => address === stop.address && to === 'primary')
    if (report?.sinceMs !== stop.sinceMs) stop.untilMs ??= report?.sinceMs ?? atMs
  }
  if (!unresolvedStopOf(record) && symptoms.every(({ cause }) => cause !== ENTRY_FAILING)) return
  for (const { address, to, result, sinceMs, rightAtMs } of entryPoints) {
    const stops = record.entryStops ?? []
    const isKnown = stops.some((each) => each.address === address && each.sinceMs === sinceMs)
    const isNew = to === 'primary' && isEntryFault(result) && !isKnown && stops.length < INCIDENT_LIMITS.stopsMax
    if (isNew) record.entryStops = [...stops, { address, afterMs: rightAtMs ?? sinceMs, sinceMs, untilMs: null }]
  }
}

/** Returns the start of the members' own stops that lead up to it, if no probe has worked since. */
function polledStartOf({ afterMs, sinceMs }: EntryStop, account: Account): number | undefined {
  let startMs: number | undefined
  for (const { why, sinceMs: fromMs, untilMs } of polledStopsOf(account).reverse()) {
    const nextMs = startMs ?? sinceMs
    if (why === 'failing' || fromMs === null || fromMs > nextMs || fromMs < afterMs - INCIDENT_LIMITS.newsMs) continue
    if ((untilMs ?? Infinity) >= nextMs - INCIDENT_LIMITS.gapMs) startMs = fromMs
  }
  return startMs
}

/** A stop began between two probes. The polls may date it more closely. */
function lengthOf(stop: EntryStop, account: Account): number {
  const { afterMs, sinceMs, untilMs } = stop
  const earliestMs = Math.min(sinceMs, Math.max(afterMs, sinceMs - INCIDENT_LIMITS.gapMs))
  return untilMs === null ? 0 : untilMs - (polledStartOf(stop, account) ?? (earliestMs + sinceMs) / 2)
}

/** Returns the entry point with the longest outage, unless the members' own is longer. */
export function worstEntryOf(account: Account, ofMembersMs: number): WriteImpact['through'] {
  const [worst] = [...Map.groupBy(account.entryStops ?? [], ({ address }) => address)]
    .map(([address, stops]) => ({
      address,
      aboutMs: Math.round(stops.reduce((sum, each) => sum + lengthOf(each, account), 0)),
    }))
    .sort((one, other) => other.aboutMs - one.aboutMs)
  return worst && worst.aboutMs > ofMembersMs ? worst : undefined
}
