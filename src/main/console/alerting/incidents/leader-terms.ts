/** Tracks the leader of a cluster, and reports leaderless periods and elections as symptoms. Pure. */
import { leaderAt } from '#core/leadership'
import { isOrderedEpoch, leaderOf, isWritableKind, type LocalizedMessage } from '#core/observe'
import { shareWrites } from '#core/observe/group-state'
import { incidentMessage } from './incident-record'
import { INCIDENT_LIMITS } from './limits'
import { memberName, type IncidentSnapshot, type Symptom } from './symptoms'
import { currentUntilMs } from '#core/observation'

/** A period in which writes are accepted under one leader. */
interface LeaderTerm {
  /** Null if the cluster needs no leader. */
  readonly leaderId: string | null
  readonly fenceKey: string
  /** The epoch. Empty if it is unknown or does not distinguish terms. */
  readonly fence: string
}

/** The time from the end of one leader term to the start of the next. */
export interface LeaderlessPeriod {
  /** The previous term; null if the console did not see it end. */
  readonly from: LeaderTerm | null
  /** The last leader that the console saw, even if a gap in observation has followed. */
  readonly formerLeaderId: string | null
  readonly sinceMs: number
  /**
   * When the other members last had contact with the old leader. A hung or partitioned leader is unavailable long
   * before they declare it failed.
   */
  missedSinceMs: number
  /**
   * The duration accumulated before the state was last unknown. `missedSinceMs` is then when the state became known
   * again.
   */
  countedMs: number
  /** The state was unknown for so long that the duration cannot be determined. */
  isPartlySeen: boolean
  /** The next term and its start; null while there is no leader. */
  filled: { readonly by: LeaderTerm; readonly atMs: number } | null
  /** The user requested it, or the change that caused it. */
  isPlanned: boolean
  /** The primary remained, and its commits waited for standbys. */
  isWait: boolean
}

function currentTerm({ derivation }: IncidentSnapshot): LeaderTerm | null {
  const { fence, store, margin } = derivation
  if (store !== undefined && (margin.canLose ?? -1) >= 0)
    return { leaderId: null, fenceKey: 'fence.unknown', fence: '' }
  const leaderId = leaderOf(derivation)
  if (leaderId === null) return null
  return 'value' in fence && isOrderedEpoch(fence.value)
    ? { leaderId, fenceKey: `fence.${fence.value.kind}`, fence: fence.value.label ?? String(fence.value.value) }
    : { leaderId, fenceKey: 'fence.unknown', fence: '' }
}

function leaderLastSeenMs(
  { moment, derivation: { atMs } }: IncidentSnapshot,
  nodeId: string | null | undefined,
  isReplaced: boolean,
): number {
  const links = moment.observations.flatMap((observation) =>
    observation.links.flatMap(({ peerId, connected, silentForMs }) =>
      peerId === nodeId && typeof silentForMs === 'number'
        ? [{ connected, silentForMs, lastSeenAtMs: observation.atMs - silentForMs }]
        : [],
    ),
  )
  const agoMs = atMs - Math.max(...links.map(({ lastSeenAtMs }) => lastSeenAtMs))
  if (agoMs > INCIDENT_LIMITS.missedAfterMs) return agoMs < INCIDENT_LIMITS.aftermathMs ? atMs - agoMs : atMs
  // A killed leader may be replaced between two polls. On a closed link, even a short time without contact counts.
  const closedMs = Math.min(
    ...links.flatMap(({ connected, silentForMs }) => (connected === false ? [silentForMs] : [])),
  )
  return isReplaced && closedMs < INCIDENT_LIMITS.newsMs ? atMs - closedMs : atMs
}

/**
 * An appointed leader's term spans configurations: members join and leave, and writes wait for them, while the leader
 * stays the same.
 */
const isAppointed = ({ fenceKey }: LeaderTerm): boolean => fenceKey === 'fence.configuration'
const isSameTerm = (one: LeaderTerm | null, other: LeaderTerm): boolean =>
  one?.leaderId === other.leaderId &&
  (one.fence === other.fence || one.fence === '' || other.fence === '' || isAppointed(other))

/** Returns the number of groups that accept writes. */
export const countWritableGroups = ({ totals }: IncidentSnapshot['derivation']): number =>
  totals?.kinds.filter(({ kind }) => isWritableKind(kind)).reduce((sum, { total }) => sum + total, 0) ?? 1

export class LeaderTermTracker {
  leaderlessPeriod: LeaderlessPeriod | null = null
  private last: LeaderTerm | null = null
  private unknownSinceMs: number | null = null
  /** When the leader of `last` last responded; null if it has not, or has since failed without hanging. */
  private respondedAtMs: number | null = null
  private isHung = false

  /** Discards the state, because events during a gap in observation are unknown. */
  reset(): void {
    this.leaderlessPeriod = this.last = this.respondedAtMs = null
  }

  /** Returns the symptom of a leaderless period that is ongoing or still waits for its cause. */
  step(snapshot: IncidentSnapshot, isPlanned: boolean): Symptom | null {
    const { atMs, state } = snapshot.derivation
    // With several groups, the derivation names the leader of the worst group, which may change at any time.
    if (countWritableGroups(snapshot.derivation) !== 1) return null
    const hungSinceMs = this.hungSinceMs(snapshot)
    if (state === 'unknown') {
      this.unknownSinceMs ??= atMs
      if ((this.leaderlessPeriod?.filled ?? null) === null) return null
    }
    const [before, reportedTerm] = [this.last, currentTerm(snapshot)]
    const now = state === 'no-quorum' ? null : reportedTerm
    this.last = now ?? before
    if (this.last?.leaderId !== before?.leaderId) this.respondedAtMs = null
    const hasEnded = now === null ? state === 'no-quorum' : before !== null && !isSameTerm(before, now)
    if (hasEnded && this.leaderlessPeriod?.filled !== null) {
      const lastSeenMs = leaderLastSeenMs(snapshot, before?.leaderId, now !== null)
      const missedSinceMs = lastSeenMs < atMs || isPlanned ? lastSeenMs : hungSinceMs
      this.leaderlessPeriod = {
        from: before,
        formerLeaderId: before ? before.leaderId : leaderAt(snapshot.leadership.terms(), Infinity),
        sinceMs: atMs,
        missedSinceMs,
        countedMs: 0,
        isPartlySeen: false,
        filled: null,
        isPlanned,
        isWait: false,
      }
    }
    if (state !== 'unknown') this.excludeUnknownTime(now, atMs, hungSinceMs)
    const { leaderlessPeriod: period } = this
    if (period === null) return null
    if (period.filled === null)
      period.isWait =
        reportedTerm !== null &&
        (now === null || period.isWait) &&
        (period.from ?? reportedTerm).leaderId === reportedTerm.leaderId
    if (now !== null) period.filled ??= { by: now, atMs }
    const { from, sinceMs, filled } = period
    if (from && filled?.atMs === sinceMs && shareWrites(from.leaderId, filled.by.leaderId, snapshot.moment)) {
      this.leaderlessPeriod = null
      return null
    }
    const common = { key: `vacancy:${sinceMs}`, family: 'effect', sinceMs, isPresent: true } as const
    const hasPrimary = snapshot.derivation.rule === 'primary'
    const outage = {
      ...common,
      cause: 'quorum-lost',
      nodeIds: [],
      isConfirmed: false,
      sentence: incidentMessage('incident.outage'),
      advice: 'advice.restore-members',
    }
    if (period.isWait) return outage
    if (from === null)
      return {
        ...common,
        cause: 'no-leader',
        nodeIds: [],
        isConfirmed: false,
        sentence: incidentMessage(hasPrimary ? 'incident.found-leaderless.primary' : 'incident.found-leaderless'),
        advice: hasPrimary ? 'advice.promote' : 'advice.check-links',
      }
    period.isPlanned ||=
      isPlanned ||
      (filled !== null &&
        filled.by.leaderId !== from.leaderId &&
        filled.by.leaderId === snapshot.lab?.options.prefer?.[0])
    if (from.leaderId === null || (isAppointed(from) && (filled === null || isSameTerm(from, filled.by)))) return outage
    return {
      ...common,
      cause: 'stepped-down',
      nodeIds: isShortOfVoters(snapshot) ? [] : [from.leaderId],
      isConfirmed:
        !period.isPlanned &&
        atMs - sinceMs >= INCIDENT_LIMITS.causeWaitMs &&
        (filled === null || !isSameTerm(from, filled.by)),
      sentence: incidentMessage(hasPrimary ? 'incident.stepped-down.primary' : 'incident.stepped-down', {
        name: memberName(snapshot, from.leaderId),
      }),
      advice: hasPrimary ? 'advice.watch-primary' : 'advice.watch-leader',
    }
  }

  /**
   * Most engines do not report their last contact with the leader. Returns the time of the first poll that it has left
   * unanswered, or else the present. That also dates a failure which shows only as the hang ends, such as a reboot.
   */
  private hungSinceMs({ moment, derivation: { atMs }, pollIntervalMs = Infinity }: IncidentSnapshot): number {
    const observation = moment.observations.find(({ nodeId }) => nodeId === this.last?.leaderId)
    const { isHung: wasHung, respondedAtMs: earlierMs } = this
    this.isHung = observation?.reachability === 'timeout'
    if (observation?.reachability !== 'timeout')
      this.respondedAtMs = observation?.reachability === 'ok' ? currentUntilMs(observation) : null
    // If nobody responds, the console may be the one that is cut off.
    else if (!moment.observations.some(({ reachability }) => reachability === 'ok')) this.respondedAtMs = null
    const dueAtMs = ((wasHung && !this.isHung ? earlierMs : this.respondedAtMs) ?? atMs) + pollIntervalMs
    return atMs - dueAtMs < INCIDENT_LIMITS.hangMs ? Math.min(atMs, dueAtMs) : atMs
  }

  /** Time in which the state was unknown does not count as leaderless, unless the leader hung throughout. */
  private excludeUnknownTime(now: LeaderTerm | null, atMs: number, hungSinceMs: number): void {
    const { leaderlessPeriod: period, unknownSinceMs } = this
    this.unknownSinceMs = null
    if (unknownSinceMs === null || period?.filled !== null || (hungSinceMs < atMs && hungSinceMs <= unknownSinceMs))
      return
    if (period.sinceMs < unknownSinceMs) period.countedMs += Math.max(0, unknownSinceMs - period.missedSinceMs)
    period.missedSinceMs = atMs
    period.isPartlySeen ||= atMs - unknownSinceMs > INCIDENT_LIMITS.aftermathMs
    // The same leader is observed again, and may never have been down.
    if (
      now !== null &&
      isSameTerm(period.from, now) &&
      (period.isPartlySeen || period.countedMs < INCIDENT_LIMITS.needMs)
    )
      this.leaderlessPeriod = null
  }
}

const isShortOfVoters = ({ derivation: { margin } }: IncidentSnapshot): boolean => margin.answering < margin.needed

/** `afterMs` is 0 if the console observed no leaderless period, or only part of it. */
export function describeOutcome(
  snapshot: IncidentSnapshot,
  { from, formerLeaderId, isWait, isPartlySeen }: LeaderlessPeriod,
  by: LeaderTerm,
  afterMs: number,
): LocalizedMessage {
  if (isWait || by.leaderId === null || (isAppointed(by) && isSameTerm(from, by)))
    return incidentMessage(isPartlySeen ? 'incident.went-on.unseen' : 'incident.went-on', { afterMs })
  const parameters = { leader: memberName(snapshot, by.leaderId), fenceKey: by.fenceKey, fence: by.fence, afterMs }
  const fencing = by.fence === '' ? '.unfenced' : ''
  // The same member may have led before the console started.
  if (formerLeaderId === null && from === null) return incidentMessage(`incident.led${fencing}`, parameters)
  const how = `${by.leaderId === formerLeaderId ? 'led-again' : 'took-over'}${fencing}` as const
  return incidentMessage(from !== null && afterMs > 0 ? `incident.${how}.after` : `incident.${how}`, parameters)
}
