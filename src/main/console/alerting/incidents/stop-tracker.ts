/** Records in one cluster's incidents the stops of writes that the polls show, and bounds each. Pure. */
import { CONFIRMED_FOR_MS, ownWritesOf, StopWatch, waitingSinceMs } from '#core/observe'
import type { WriteStop } from './account'
import type { TrackedIncident } from './correlation'
import { recordEntryStops } from './entry-stops'
import type { IncidentRecord } from './incident-record'
import { INCIDENT_LIMITS } from './limits'
import { asSeenBy } from './lost-sight'
import { isTelling, refusesWrites, type IncidentSnapshot } from './symptoms'
import { createStop, outageOf, polledStopsOf, unresolvedStopOf, withStop } from './write-stops'

type Outage = 'no-leader' | 'refused'

/** Returns the ongoing outage of this kind, or starts one at `sinceMs`. */
export function beginOutage(
  record: IncidentRecord,
  why: Outage,
  sinceMs: number,
  rest?: Partial<WriteStop>,
): WriteStop {
  const known = outageOf(record, why)
  const stop = known ?? createStop(why, sinceMs, rest)
  if (!known) record.stops = withStop(record.stops, stop)
  return stop
}

export function endOutage(record: IncidentRecord, atMs: number, why?: Outage): void {
  for (let stop = outageOf(record, why); stop; stop = outageOf(record, why))
    stop.untilMs = stop.beforeMs = Math.max(atMs, stop.sinceMs ?? atMs)
}

/** While `isLeaderless`, the time counts as leaderless rather than as refusal. */
export function recordRefusal(
  { record, symptoms }: TrackedIncident,
  snapshot: IncidentSnapshot,
  isLeaderless: boolean,
): void {
  const { atMs, writes, issues } = snapshot.derivation
  const present = symptoms.filter(({ isPresent }) => isPresent)
  const symptom =
    present.find(({ stopsWrites }) => stopsWrites) ??
    present.find(({ alert }) => issues.some(({ key, stopsSomeWrites }) => stopsSomeWrites && key === alert?.issueKey))
  if (symptom === undefined || isLeaderless || (writes !== 'refused' && writes !== 'partial'))
    return endOutage(record, atMs, 'refused')
  // A wait is reported only once it has lasted.
  const earlierMs = record.stops.findLast(({ why }) => why === 'refused') ? atMs : waitingSinceMs(snapshot.moment)
  beginOutage(record, 'refused', Math.min(atMs, earlierMs), { reason: symptom.sentence, isPartial: true })
}

/** A stop is over only once writes are seen to be accepted. Clients may fail without an outage, or after it. */
function followWrites({ record, symptoms }: TrackedIncident, snapshot: IncidentSnapshot): void {
  const { derivation } = asSeenBy(record, snapshot)
  const { atMs, writes, issues, isReadOnly } = derivation
  // A cluster that is read-only by design recovers without accepting a write.
  const isAsIntended = writes === 'accepted' || isReadOnly === true
  const isFailing =
    !isAsIntended && writes !== 'unknown' && symptoms.some((each) => isTelling(each) && refusesWrites(each, derivation))
  const known = outageOf(record) ?? unresolvedStopOf(record)
  if (!outageOf(record) && !isFailing) {
    if (known && isAsIntended) Object.assign(known, { untilMs: known.untilMs ?? atMs, acceptedAtMs: atMs })
    return
  }
  const failingSinceMs = issues.find(({ clientsFailSinceMs }) => clientsFailSinceMs)?.clientsFailSinceMs ?? atMs
  // What an earlier stop covers counts once.
  const sinceMs = Math.max(failingSinceMs, polledStopsOf(record).at(-1)?.untilMs ?? -Infinity)
  const stop = known ?? createStop('failing', sinceMs, { isPartial: true })
  if (!known) record.stops = withStop(record.stops, stop)
  stop.isPartial &&= writes === 'partial'
  const forMs = atMs - (stop.sinceMs ?? atMs)
  if (forMs >= INCIDENT_LIMITS.aftermathMs) stop.outlasts = forMs >= INCIDENT_LIMITS.stepMs ? 'failover' : 'election'
}

/** Each change of the record is saved, so it follows a stop only once that has grown by both of these. */
const SAVED_GROWTH = { ms: 2_000, share: 0.1 } as const

/** The latest outage of an incident, while its bounds may still move. */
interface Watched {
  readonly stop: WriteStop
  /** Clients were writing, so it is over for them only with a commit. */
  readonly awaitsCommit: boolean
  provenMs: number
  /** When the outage was seen to end, and when the leader accepted writes again. */
  endedAtMs?: number
  acceptedAtMs?: number
}

export class StopTracker {
  readonly #watch = new StopWatch()
  readonly #watched = new WeakMap<IncidentRecord, Watched>()

  /** Takes over the incidents that an earlier run of the console left open. */
  resume(records: readonly IncidentRecord[]): void {
    for (const record of records) {
      const stop = outageOf(record)
      if (stop) this.#watched.set(record, { stop, awaitsCommit: false, provenMs: stop.provenMs })
    }
  }

  /** Call it once the snapshot's outages are in the records. */
  step(incidents: readonly TrackedIncident[], snapshot: IncidentSnapshot, isAfterGap: boolean): void {
    const { workedAtMs, isBusy, stoppedMs } = this.#watch
    if (isAfterGap) this.#watch.interrupt()
    this.#watch.step(snapshot.moment, snapshot.derivation)
    for (const incident of incidents) {
      const { record } = incident
      if (record.untilMs === null) recordEntryStops(incident, snapshot)
      if (record.untilMs === null) followWrites(incident, snapshot)
      if (record.untilMs === null && workedAtMs !== null) record.workedAtMs = workedAtMs
      for (const stop of polledStopsOf(record))
        if (stop.afterMs === null && stop.why !== 'failing') this.#begin(record, stop, isBusy)
      const watched = this.#watched.get(record)
      if (watched?.stop.untilMs === null) this.#prolong(watched, this.#watch.stoppedMs - stoppedMs)
      // The same stop may be found again.
      else if (watched && !record.isOutOfSight) this.#conclude(record, watched, snapshot.derivation)
    }
  }

  /** The bounds of the next stop rest on the last polls before it, published or not. */
  onSkipped({ moment, derivation }: Pick<IncidentSnapshot, 'moment' | 'derivation'>): void {
    this.#watch.step(moment, derivation)
  }

  /** Unless writes have worked since the previous outage, this one may have begun with that. */
  #begin(record: IncidentRecord, stop: WriteStop, isBusy: boolean): void {
    const previous = this.#watched.get(record)
    if (previous) previous.stop.provenMs = previous.provenMs
    stop.afterMs = Math.min(previous?.stop.afterMs ?? record.workedAtMs ?? record.sinceMs, stop.sinceMs ?? Infinity)
    this.#watched.set(record, { stop, awaitsCommit: previous?.awaitsCommit ?? isBusy, provenMs: 0 })
  }

  #prolong(watched: Watched, byMs: number): void {
    const { stop } = watched
    watched.provenMs += byMs
    if (watched.provenMs - stop.provenMs >= Math.max(SAVED_GROWTH.ms, SAVED_GROWTH.share * stop.provenMs))
      stop.provenMs = watched.provenMs
  }

  /** Each better proof of the end moves the upper bound: the end of the outage, accepted writes, then a commit. */
  #conclude(record: IncidentRecord, watched: Watched, derivation: IncidentSnapshot['derivation']): void {
    const { atMs } = derivation
    watched.endedAtMs ??= atMs
    if (ownWritesOf(derivation) === 'accepted') watched.acceptedAtMs ??= atMs
    const { stop, provenMs, awaitsCommit, endedAtMs, acceptedAtMs } = watched
    const hasCommitted = this.#watch.commit.beforeMs >= (acceptedAtMs ?? Infinity)
    Object.assign(stop, { provenMs, beforeMs: hasCommitted ? atMs : (acceptedAtMs ?? endedAtMs) })
    if (acceptedAtMs !== undefined && (hasCommitted || !awaitsCommit || atMs - acceptedAtMs > CONFIRMED_FOR_MS))
      this.#watched.delete(record)
  }
}
