/** Joins discovery to the domains that observe and record. */
import { CONSOLE_ALERTS_ID } from '#contract/health'
import type { Health } from '../../alerting/health'
import type { Recorder } from '../../clusters'
import type { OpenDocument } from '../../platform/data-directory'
import type { Ha } from '../../platform/ha'
import type { ClusterResolutions } from '../../clusters/resolver/cluster-resolutions'
import { isReadOnly, runsForCommand, type ConsoleOptions } from '../../options'
import type { Registry } from '../../clusters/registry'
import type { Notices } from '../../platform/system'
import { Discovery, NOTHING_PUBLISHED, storedPublishingSchema } from '.'
import { SERVICE_DOWN } from './issues'
import { probe } from './probe'
import type { ServicePorts } from './services'

export type { Discovery }

interface Parts extends Pick<ServicePorts, 'services'> {
  readonly options: ConsoleOptions
  readonly document: OpenDocument
  readonly registry: Registry
  readonly resolutions: ClusterResolutions
  readonly recorder: Recorder
  readonly health: Health
  readonly ha: Ha
  readonly notices: Notices
  readonly refresh: (clusterId: string) => Promise<void>
}

export const openDiscovery = ({
  options,
  document,
  registry,
  recorder,
  health,
  ha,
  notices,
  ...ports
}: Parts): Discovery =>
  new Discovery({
    ...options,
    notices,
    ...ports,
    probe,
    flags: options.discovery ?? {},
    isResident: !runsForCommand(options.mode),
    shared: ha,
    isActive: () => [null, 'active'].includes(ha.role()),
    clusters: registry.list,
    downServices: () =>
      health
        .open(CONSOLE_ALERTS_ID)
        .flatMap(({ code, sentence }) => (code === SERVICE_DOWN ? String(sentence.parameters['name']) : [])),
    setServiceDown: (name, isDown) =>
      isDown
        ? notices.raise(`${SERVICE_DOWN}:${name}`, 'critical', 'notice.service-down', { name }, 'hides')
        : notices.withdraw(`${SERVICE_DOWN}:${name}`),
    storedPublishing: document('discovery.json', storedPublishingSchema, NOTHING_PUBLISHED),
    events: (filter, limit) => recorder.events(filter, limit),
    record: (event) => {
      if (!isReadOnly(options.mode)) recorder.event(event)
    },
  })
