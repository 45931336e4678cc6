/** Joins the capture of evidence to the other modules. */
import { ok } from '#core/base'
import type { ClustersModule } from '../../clusters/module'
import type { EnginesModule } from '../../engines/module'
import type { HostsModule } from '../../hosts/module'
import { operationSettingsCollection } from '../../operations/settings'
import type { PlatformModule } from '../../platform/module'
import type { ClientErrors } from '../client-errors'
import type { Logs } from '../logs'
import { readSessions } from '../sessions/handlers'
import { Causes } from '.'
import { withServerSought } from './container-server'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly engines: EnginesModule
}

export function openCauses(modules: Needs, logs: Logs, clients: Pick<ClientErrors, 'slownessOn'>): Causes {
  const { platform, clusters, engines, hosts } = modules
  const stored = clusters.recorder.history?.incidents
  return new Causes({
    log: platform.options.log,
    nowMs: platform.options.nowMs,
    cluster: (clusterId) => {
      const attached = engines.engines.attached(clusterId)
      return (
        attached && {
          name: clusters.describe(clusterId)?.name ?? clusterId,
          engine: attached.engine.id,
          isCaptured: platform.resources.of(operationSettingsCollection).get(clusterId)?.capture !== false,
          storeId: engines.dependencies.dependencyOf(clusterId),
          members: attached.observed.expected,
        }
      )
    },
    leadership: clusters.leadership.of,
    hostOf: (...member) => {
      const service = hosts.members.serviceOf(...member)
      return service && hosts.members.placeAt(service).name
    },
    hostState: async (clusterId, nodeId, signal) => {
      const state = await hosts.members.state(clusterId, nodeId, signal)
      const [engine, service] = [
        engines.engines.attached(clusterId)?.engine,
        hosts.members.serviceOf(clusterId, nodeId),
      ]
      if (!state.ok || !engine || !service) return state
      return ok(await withServerSought(state.value, engine, hosts.members.placeAt(service)))
    },
    onHost: async (clusterId, nodeId, script, signal) => {
      const service = hosts.members.serviceOf(clusterId, nodeId)
      const read = service && (await hosts.members.read(service, script, { signal }))
      return read?.ok ? read.value.output : null
    },
    serviceOf: (...member) => hosts.members.serviceOf(...member),
    startupOf: async (service) => {
      const definition = await hosts.members.placeAt(service).definition()
      return (definition.ok && definition.value?.startup) || null
    },
    logs: (...request) => logs.read(...request),
    sessions: async (clusterId, nodeId, signal) => {
      const seen = clusters.live
        .lastPublishedView(clusterId)
        ?.moment.observations.find((each) => each.nodeId === nodeId)
      return seen?.groups.some(({ kind }) => kind === 'watchers')
        ? null
        : readSessions(modules, clusterId, nodeId, signal)
    },
    slowness: (...member) => clients.slownessOn(...member),
    inspect: (...request) => engines.inspect(...request),
    takeTurn: () => platform.spareTime.takeTurn('evidence'),
    load: (incidentId) => stored?.capture(incidentId),
    save: (incident, capture) => stored?.saveCapture(incident, capture),
  })
}
