/** Determines why a leader rejects writes, and which servers it is connected to. Pure. */
import type { GroupObservation, NodeObservation, Reading } from '#core/observation'
import { packetCounterName, QUOTA_ERRORS, type MetricsSample } from './mntr-samples'
import type { Configuration } from './four-letter-words'

const NAMESPACES_MAX = 10
/** Clients with a short timeout give up before such a commit, which the server cannot tell. */
const SLOW_COMMIT_MS = 2_000

/**
 * Returns quota readings by top-level znode. `mntr` does not distinguish hard quotas from soft ones, but only a hard
 * one counts errors, and usage stops at a hard quota while it exceeds a soft one.
 */
function quotaReadings({ metrics, roseAtMs: increasedAtMs }: MetricsSample): Reading[] {
  const namespaces = new Set(
    [...metrics.keys()].flatMap((name) => /^(.+)_quota_(?:count|bytes)_limit_per_namespace$/.exec(name)?.[1] ?? []),
  )
  return [...namespaces]
    .sort()
    .flatMap((namespace): Reading[] => {
      const quotaMetric = (name: string): number => metrics.get(`${namespace}_quota_${name}_per_namespace`) ?? NaN
      const headrooms = ['count', 'bytes'].map((kind) => quotaMetric(`${kind}_limit`) - quotaMetric(`${kind}_usage`))
      const rejects =
        increasedAtMs.has(`${namespace}_${QUOTA_ERRORS}`) ||
        (quotaMetric('exceeded_error') > 0 && headrooms.some((headroom) => headroom <= 0))
      if (!rejects && !headrooms.includes(0)) return []
      return [
        {
          rule: rejects ? 'zookeeper.quota-exceeded' : 'zookeeper.quota-reached',
          about: null,
          subject: `/${namespace}`,
        },
      ]
    })
    .slice(0, NAMESPACES_MAX)
}

type WriteAvailability = Pick<GroupObservation, 'writesInDoubt'> & { readonly readings: readonly Reading[] }

export function writeAvailabilityOf(isLeader: boolean, sample: MetricsSample): WriteAvailability {
  const throttled: Reading[] = sample.roseAtMs.has('throttled_ops') ? [{ rule: 'zookeeper.throttled' }] : []
  if (!isLeader) return { readings: throttled }
  // Only the leader checks quotas.
  const readings = [...quotaReadings(sample), ...throttled]
  if (sample.commitMs >= SLOW_COMMIT_MS)
    readings.push({ rule: 'zookeeper.slow-commits', detail: String(Math.round(sample.commitMs / 1_000)) })
  const uncertain = readings.find(({ rule }) => rule !== 'zookeeper.quota-exceeded')
  return { ...(uncertain && { writesInDoubt: uncertain.rule }), readings }
}

type PeerStatus = NonNullable<NodeObservation['peerStatus']>

/**
 * The leader counts the synced servers, and drops one after syncLimit ticks without a response. If some are missing,
 * its packet counters show which, provided that both counts agree.
 */
export function peerStatusOf(
  { serverId, ensemble }: Configuration,
  { metrics, roseAtMs: increasedAtMs, atMs }: MetricsSample,
): PeerStatus {
  const statusOf = (isObserver: boolean, synced: number): (readonly [string, 'up' | 'down'])[] => {
    const ids = ensemble.servers.flatMap((server) =>
      server.id !== serverId && server.isObserver === isObserver ? [server.id] : [],
    )
    const up = synced === ids.length ? ids : ids.filter((id) => increasedAtMs.get(packetCounterName(id)) === atMs)
    if (up.length !== synced) return []
    // An observer may sync from a follower.
    return (isObserver ? up : ids).map((id) => [id, up.includes(id) ? 'up' : 'down'])
  }
  const followers = (metrics.get('synced_followers') ?? NaN) - (metrics.get('synced_non_voting_followers') ?? 0)
  return Object.fromEntries([...statusOf(false, followers), ...statusOf(true, metrics.get('synced_observers') ?? NaN)])
}
