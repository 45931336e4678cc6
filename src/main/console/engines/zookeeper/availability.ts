/** Why a leader refuses writes, and which servers it is in touch with. Pure. */
import type { GroupObservation, NodeObservation, Reading } from '../../../../core/observation'
import { packetsTo, QUOTA_ERRORS, type Monitored } from './monitor'
import type { Configuration } from './words'

const NAMESPACES_MAX = 10

/**
 * Quotas by top-level znode. `mntr` does not tell hard quotas from soft ones, but only a hard one counts errors, and
 * usage stops at a hard quota and passes a soft one.
 */
function quotaReadings({ figures, roseAtMs }: Monitored): Reading[] {
  const namespaces = new Set(
    [...figures.keys()].flatMap((name) => /^(.+)_quota_(?:count|bytes)_limit_per_namespace$/.exec(name)?.[1] ?? []),
  )
  return [...namespaces]
    .sort()
    .flatMap((namespace): Reading[] => {
      const figure = (name: string): number => figures.get(`${namespace}_quota_${name}_per_namespace`) ?? NaN
      const rooms = ['count', 'bytes'].map((kind) => figure(`${kind}_limit`) - figure(`${kind}_usage`))
      const refuses =
        roseAtMs.has(`${namespace}_${QUOTA_ERRORS}`) ||
        (figure('exceeded_error') > 0 && rooms.some((room) => room <= 0))
      if (!refuses && !rooms.includes(0)) return []
      return [
        {
          rule: refuses ? 'zookeeper.quota-exceeded' : 'zookeeper.quota-reached',
          about: null,
          subject: `/${namespace}`,
        },
      ]
    })
    .slice(0, NAMESPACES_MAX)
}

type Writes = Pick<GroupObservation, 'writesRefused' | 'writesInDoubt'> & { readonly readings: readonly Reading[] }

export function writesOf(leads: boolean, monitored: Monitored, isStalled: boolean): Writes {
  const throttled: Reading[] = monitored.roseAtMs.has('throttled_ops') ? [{ rule: 'zookeeper.throttled' }] : []
  if (!leads) return { readings: throttled }
  // Only the leader checks quotas.
  const readings = [...quotaReadings(monitored), ...throttled]
  if (isStalled) return { writesRefused: 'zookeeper.stalled', readings: [{ rule: 'zookeeper.stalled' }, ...readings] }
  const doubt = readings.find(({ rule }) => rule !== 'zookeeper.quota-exceeded')
  return { ...(doubt && { writesInDoubt: doubt.rule }), readings }
}

type PeerStatus = NonNullable<NodeObservation['peerStatus']>

/**
 * The leader counts the servers that are in sync, and drops one after syncLimit ticks of silence. If some are missing,
 * its packets show which, provided that both counts agree.
 */
export function peerStatusOf(
  { serverId, ensemble }: Configuration,
  { figures, roseAtMs, atMs }: Monitored,
): PeerStatus {
  const statusOf = (isObserver: boolean, synced: number): (readonly [string, 'up' | 'down'])[] => {
    const ids = ensemble.servers.flatMap((server) =>
      server.id !== serverId && server.isObserver === isObserver ? [server.id] : [],
    )
    const up = synced === ids.length ? ids : ids.filter((id) => roseAtMs.get(packetsTo(id)) === atMs)
    if (up.length !== synced) return []
    // An observer may be fed by a follower.
    return (isObserver ? up : ids).map((id) => [id, up.includes(id) ? 'up' : 'down'])
  }
  const followers = (figures.get('synced_followers') ?? NaN) - (figures.get('synced_non_voting_followers') ?? 0)
  return Object.fromEntries([...statusOf(false, followers), ...statusOf(true, figures.get('synced_observers') ?? NaN)])
}
