/** Whom Patroni would promote, by `is_healthiest_node` of patroni/ha.py and by patroni/tags.py. Pure. */
import type { GroupObservation, Ineligibility } from '../../../../core/observation'
import { holderIn, isAtLeast, takesWrites, type Own, type Tags } from './pages'
import { idOf, storeUnseenForMs, type Told } from './told'

type Bar = Omit<Ineligibility, 'memberId'>
export const PAUSED: Bar = { reason: 'paused', setting: 'patronictl pause' }

/** The tag that forbids a promotion. `nofailover` decides if it is set at all. */
export function failoverBar(own: Own, { nofailover, failover_priority: priority }: Tags): Bar | null {
  if (typeof nofailover === 'boolean') return nofailover ? { reason: 'tag', setting: 'nofailover' } : null
  return priority <= 0 && isAtLeast(own, '3.2')
    ? { reason: 'priority', setting: `failover_priority ${priority}` }
    : null
}

export const isNeverSynchronous = (own: Own, { nosync, sync_priority: priority }: Tags): boolean =>
  nosync ?? (priority <= 0 && isAtLeast(own, '4.1'))

export const isTooFarBehind = ({ own, lag, settings }: Told): boolean =>
  lag !== undefined &&
  settings !== null &&
  lag > settings.maximum_lag_on_failover &&
  failoverBar(own, own.tags) === null

/** Why this standby would stay out of a leader race. What the operator has chosen comes before faults. */
function ownBar(told: Told): Bar | null {
  const { own, cluster, settings } = told
  const leaderTimeline = cluster && holderIn(cluster)?.timeline
  const tagged = failoverBar(own, own.tags)
  if (tagged !== null) return tagged
  if (isTooFarBehind(told)) return { reason: 'lag', setting: 'maximum_lag_on_failover' }
  if (own.pause) return PAUSED
  if (storeUnseenForMs(told) !== null) return { reason: 'disconnected', setting: 'dcs_last_seen' }
  if (own.watchdog_failed) return { reason: 'unhealthy', setting: 'watchdog_failed' }
  if (settings?.check_timeline && leaderTimeline && own.timeline && own.timeline < leaderTimeline)
    return { reason: 'diverged', setting: 'check_timeline' }
  return null
}

/** In synchronous mode only the standbys in the key /sync are promoted. A standby cluster ignores that mode. */
function asynchronousIn({ cluster, settings }: Told): Ineligibility[] {
  if (!settings?.synchronous_mode || cluster === null || holderIn(cluster)?.role === 'standby_leader') return []
  return cluster.members.flatMap(({ name, role }) =>
    role === 'replica' ? [{ memberId: idOf(name), reason: 'not-synchronous', setting: 'synchronous_mode' }] : [],
  )
}

/** A standby reports on itself. The key /sync is reported by the primary, which reads the store most often. */
export function ineligibleBy(told: Told, ownId: string): Ineligibility[] {
  if (takesWrites(told.own)) return asynchronousIn(told)
  const bar = told.own.role === 'standby_leader' ? null : ownBar(told)
  return bar === null ? [] : [{ memberId: ownId, ...bar }]
}

export function failoverOf({ own, cluster }: Told): NonNullable<GroupObservation['failover']> {
  if (own.pause) return 'paused'
  const others = cluster?.members.filter((each) => each !== holderIn(cluster)) ?? []
  return others.length > 0 && others.every(({ tags }) => failoverBar(own, tags) !== null) ? 'manual' : 'automatic'
}
