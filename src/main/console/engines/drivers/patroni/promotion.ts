/**
 * Determines which members Patroni would promote, following `is_healthiest_node` in patroni/ha.py and patroni/tags.py.
 * Pure.
 */
import type { GroupObservation, Ineligibility } from '#core/observation'
import { isVersionAtLeast } from '../../versions'
import { lockHolderOf, acceptsWrites, type MemberStatus, type Tags } from './responses'
import { memberIdOf, dcsUnreachableForMs, type ApiPollResult } from './poll-result'

type PromotionBlocker = Omit<Ineligibility, 'memberId'>
export const PAUSE_BLOCKER: PromotionBlocker = { reason: 'paused', setting: 'patronictl pause' }

/** Returns the tag that forbids a promotion. `nofailover` takes precedence if it is set at all. */
export function failoverTagBlocker(
  own: MemberStatus,
  { nofailover, failover_priority: priority }: Tags,
): PromotionBlocker | null {
  if (typeof nofailover === 'boolean') return nofailover ? { reason: 'tag', setting: 'nofailover' } : null
  return priority <= 0 && isVersionAtLeast(own.patroni.version, '3.2')
    ? { reason: 'priority', setting: `failover_priority ${priority}` }
    : null
}

export const isNeverSynchronous = (own: MemberStatus, { nosync, sync_priority: priority }: Tags): boolean =>
  nosync ?? (priority <= 0 && isVersionAtLeast(own.patroni.version, '4.1'))

export const isTooFarBehind = ({ own, lag, settings }: ApiPollResult): boolean =>
  lag !== undefined &&
  settings !== null &&
  lag > settings.maximum_lag_on_failover &&
  failoverTagBlocker(own, own.tags) === null

/** Returns why this standby would not enter a leader race. Operator choices take precedence over faults. */
function ownPromotionBlocker(result: ApiPollResult): PromotionBlocker | null {
  const { own, cluster, settings } = result
  const leaderTimeline = cluster && lockHolderOf(cluster)?.timeline
  const tagged = failoverTagBlocker(own, own.tags)
  if (tagged !== null) return tagged
  if (isTooFarBehind(result)) return { reason: 'lag', setting: 'maximum_lag_on_failover' }
  if (own.pause) return PAUSE_BLOCKER
  if (dcsUnreachableForMs(result) !== null) return { reason: 'disconnected', setting: 'dcs_last_seen' }
  if (own.watchdog_failed) return { reason: 'unhealthy', setting: 'watchdog_failed' }
  if (settings?.check_timeline && leaderTimeline && own.timeline && own.timeline < leaderTimeline)
    return { reason: 'diverged', setting: 'check_timeline' }
  return null
}

/** True if the standby has replayed WAL that is not in the leader's history. */
const hasDiverged = ({ own, history = [] }: ApiPollResult): boolean =>
  own.replication_state !== 'streaming' &&
  history.some(([timeline, end]) => timeline === own.timeline && (own.xlog?.replayed_location ?? 0n) > end)

/** A leader race compares positions, whatever their timelines. */
export const isDivergedCandidate = (result: ApiPollResult): boolean =>
  hasDiverged(result) && ownPromotionBlocker(result) === null && !result.settings?.synchronous_mode

/** In synchronous mode only the standbys in the /sync key are promoted. A standby cluster ignores that mode. */
function asynchronousStandbys({ cluster, settings }: ApiPollResult): Ineligibility[] {
  if (!settings?.synchronous_mode || cluster === null || lockHolderOf(cluster)?.role === 'standby_leader') return []
  return cluster.members.flatMap(({ name, role }) =>
    role === 'replica' ? [{ memberId: memberIdOf(name), reason: 'not-synchronous', setting: 'synchronous_mode' }] : [],
  )
}

/** A standby reports on itself. The /sync key is reported by the primary, which reads the DCS most often. */
export function ineligibleMembers(result: ApiPollResult, ownId: string): Ineligibility[] {
  if (acceptsWrites(result.own)) return asynchronousStandbys(result)
  const blocker = result.own.role === 'standby_leader' ? null : ownPromotionBlocker(result)
  if (blocker === null && hasDiverged(result)) return [{ memberId: ownId, reason: 'diverged', setting: '/history' }]
  return blocker === null ? [] : [{ memberId: ownId, ...blocker }]
}

export function failoverModeOf({ own, cluster }: ApiPollResult): NonNullable<GroupObservation['failover']> {
  if (own.pause) return 'paused'
  const others = cluster?.members.filter((each) => each !== lockHolderOf(cluster)) ?? []
  return others.length > 0 && others.every(({ tags }) => failoverTagBlocker(own, tags) !== null)
    ? 'manual'
    : 'automatic'
}
