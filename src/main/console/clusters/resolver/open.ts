/** Joins the resolver to the live views, the history and the memory that servers share. */
import type { PlatformModule } from '../../platform/module'
import { unavailable } from '../history'
import { derivationInputAt } from '../history/reading/past'
import type { Live } from '../live'
import type { Recorder } from '../recorder'
import type { Registry } from '../registry'
import { ClusterResolutions, type ClusterPorts } from './cluster-resolutions'
import { incumbentsSchema } from './incumbents'
import { PAST_ANSWER } from './past-answer'

interface Parts extends Pick<ClusterPorts, 'viaOf' | 'latestRun'> {
  readonly registry: Registry
  readonly live: Live
  readonly recorder: Recorder
}

export const openResolutions = (
  { options, ha, notices }: PlatformModule,
  { registry, live, recorder, ...ports }: Parts,
): ClusterResolutions =>
  new ClusterResolutions({
    ...ports,
    nowMs: options.nowMs,
    storedIncumbents: ha.openList('primaries', incumbentsSchema),
    sharedNameOf: (clusterId) => ha.nameOf(clusterId),
    isJoining: () => ha.role() === 'electing',
    onUnsaved: (clusterId, reason) =>
      reason === null
        ? notices.withdraw(`primary-unsaved-${clusterId}`)
        : notices.raise(`primary-unsaved-${clusterId}`, 'warning', 'notice.primary-unsaved', { reason }, false),
    inputOf: (clusterId) => {
      const cluster = registry.get(clusterId)
      return cluster && { ...live.whole(clusterId), isManaged: cluster.isManaged }
    },
    past: (clusterId, atMs) => {
      const moment = { clusterId, atMs, thresholds: live.whole(clusterId).thresholds }
      return recorder.history?.withStores((stores) => derivationInputAt(stores, moment)) ?? unavailable
    },
    resolvePast: (query) => recorder.read(PAST_ANSWER, query),
  })
