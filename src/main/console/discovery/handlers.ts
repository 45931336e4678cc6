/** Joins discovery to the domains that observe and record. */
import type { Recorder } from '../clusters'
import { pastDerivationInput } from '../clusters/group-handlers'
import type { OpenDocument } from '../data-directory'
import type { Ha } from '../ha'
import type { Live } from '../live'
import { isReadOnly, runsForCommand, type ConsoleOptions } from '../options'
import type { Registry } from '../registry'
import type { Notices } from '../system'
import { Discovery, NOTHING_PUBLISHED, storedInstancesSchema, storedPublishingSchema } from '.'
import { probe } from './probe'

export type { Discovery }

interface Parts {
  readonly options: ConsoleOptions
  readonly document: OpenDocument
  readonly registry: Registry
  readonly live: Live
  readonly recorder: Recorder
  readonly ha: Ha
  readonly notices: Notices
  readonly viaOf: (clusterId: string) => string | undefined
}

export const openDiscovery = ({ options, document, registry, live, recorder, ha, notices, viaOf }: Parts): Discovery =>
  new Discovery({
    ...options,
    notices,
    viaOf,
    probe,
    flags: options.discovery ?? {},
    isResident: !runsForCommand(options.mode),
    shared: ha,
    isActive: () => [null, 'active'].includes(ha.role()),
    clusters: registry.list,
    storedInstances: ha.openList('services', storedInstancesSchema),
    storedPublishing: document('discovery.json', storedPublishingSchema, NOTHING_PUBLISHED),
    inputOf: (clusterId) => {
      const cluster = registry.get(clusterId)
      return cluster && { ...live.whole(clusterId), isManaged: cluster.isManaged }
    },
    past: (clusterId, atMs) => pastDerivationInput(recorder.past, clusterId, atMs, live.whole(clusterId).thresholds),
    events: (filter, limit) => recorder.events(filter, limit),
    record: (event) => {
      if (!isReadOnly(options.mode)) recorder.event(event)
    },
  })
