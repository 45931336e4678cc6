/** A leader's refusal of writes is not over merely because the console can no longer see it. Pure. */
import { CLIENT_WRITES_FAILING, ownWritesOf } from '#core/observe'
import { isMisdirected } from '../../diagnosis/causes/symptoms'
import { alertRuleAdvising } from '../../engines/rule-records'
import type { IncidentRecord } from './incident-record'
import type { IncidentSnapshot } from './symptoms'
import { unresolvedStopOf } from './write-stops'

/** A wait or a stall is reported only once it has lasted, so a new console needs this long to find it again. */
const REDETECTION_MS = 20_000

export const hasLimitedSight = ({ derivation }: IncidentSnapshot): boolean =>
  derivation.issues.some(({ advice }) => alertRuleAdvising(advice)?.limitsSight)

/** `sightedAtMs` is the end of the last gap in observation, or the last time of limited sight. */
export function isStopOutOfSight(
  record: IncidentRecord,
  { derivation }: IncidentSnapshot,
  sightedAtMs: number,
): boolean {
  const { atMs, writes } = derivation
  const wasRefused = record.stops.some(({ why }) => why === 'refused')
  const isSeen = writes === 'refused' || writes === 'partial'
  return (
    wasRefused && unresolvedStopOf(record) !== undefined && !isSeen && Math.abs(atMs - sightedAtMs) < REDETECTION_MS
  )
}

/** Returns the state of writes as far as it concerns the incident. */
export function asSeenBy({ isOutOfSight, head }: IncidentRecord, snapshot: IncidentSnapshot): IncidentSnapshot {
  // Nothing proves that writes are accepted.
  const derivation = isOutOfSight ? { ...snapshot.derivation, writes: 'unknown' as const } : snapshot.derivation
  // Clients that were left behind stop writes only in an incident of their own. They do not prolong a failover.
  if (head.cause === CLIENT_WRITES_FAILING || !derivation.issues.some(isMisdirected)) return { ...snapshot, derivation }
  const issues = derivation.issues.filter((each) => !isMisdirected(each))
  const writes = issues.some(({ clientsFailSinceMs }) => clientsFailSinceMs)
    ? derivation.writes
    : ownWritesOf(derivation)
  return { ...snapshot, derivation: { ...derivation, writes, issues } }
}
