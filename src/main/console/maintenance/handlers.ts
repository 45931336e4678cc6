/** Joins host maintenance to the other modules. */
import { hostname, networkInterfaces } from 'node:os'
import * as v from 'valibot'
import { maintenanceSchema } from '#contract/maintenance'
import { nameKey } from '#core/base'
import { addressHostOf, sshHostOf } from '#core/observe'
import type { AlertingModule } from '../alerting/module'
import type { ClustersModule } from '../clusters/module'
import { impactSubjectOf } from '../clusters/placement'
import { userLanguageOf } from '../engines/messages'
import type { EnginesModule } from '../engines/module'
import { hostNamed } from '../hosts/host-names'
import type { HostsModule } from '../hosts/module'
import { placedMembers } from '../hosts/placed-members'
import type { PlatformModule } from '../platform/module'
import { isEnabled } from '../platform/resources'
import type { TrafficModule } from '../traffic/module'
import { HostMaintenance } from '.'
import type { KnownHost, MaintenancePorts } from './ports'
import { RESERVATIONS, Reservations } from './reservations'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly engines: EnginesModule
  readonly alerting: AlertingModule
  readonly traffic: TrafficModule
}

function findHost(modules: Needs, given: string): KnownHost | null {
  const { name, keys, members } = hostNamed(sshHostOf(given), placedMembers(modules))
  const isIt = (other: string | undefined): boolean => other !== undefined && keys.has(nameKey(sshHostOf(other)))
  const addresses = Object.values(networkInterfaces()).flatMap((all) => all?.map(({ address }) => address) ?? [])
  const isLocal =
    ['localhost', hostname(), hostname().split('.')[0], ...addresses].some(isIt) ||
    [...keys].some((key) => key.startsWith(`${nameKey(hostname())}.`))
  const isJumpHost = modules.clusters.registry.list().some(({ id }) => isIt(modules.engines.engines.targetOf(id)?.via))
  const routes = modules.traffic.routes
    .list()
    .filter(
      (route) =>
        isEnabled(route) &&
        (route.host === undefined ? isLocal : isIt(route.host) || isIt(addressHostOf(route.listen))),
    )
  const carriesConsole = isLocal || isJumpHost
  return members.length + routes.length > 0 || carriesConsole ? { name, members, routes, carriesConsole } : null
}

export function openMaintenance(
  modules: Needs,
  own: Pick<MaintenancePorts, 'operations' | 'approvals' | 'shell' | 'evictedIn'>,
): HostMaintenance {
  const { ha, notices, clock, settings, options } = modules.platform
  const { registry, live, placements, polled } = modules.clusters
  const [{ health }, { routes }] = [modules.alerting, modules.traffic]
  const list = ha.openList(RESERVATIONS, v.array(maintenanceSchema))
  const ports: MaintenancePorts = {
    ...own,
    ha,
    notices,
    nowMs: clock.expiry(() => list.get().map(({ untilMs }) => untilMs)),
    language: () => userLanguageOf(settings.get().language, options.locale),
    polled: () => modules.engines.loaded().then(polled),
    host: (name) => findHost(modules, name),
    hostNames: () => [...new Set(placedMembers(modules).flatMap(({ names }) => names.find(Boolean) ?? []))],
    cluster: registry.get,
    membersOf: (clusterId) => placements.membersOf(clusterId),
    serviceOf: (clusterId, memberId) => modules.hosts.members.serviceOf(clusterId, memberId) ?? undefined,
    subjectOf: (clusterId) => impactSubjectOf({ clusters: registry, live, placements }, clusterId),
    storeOf: (clusterId) => modules.engines.dependencies.storeOf(clusterId),
    routes: () => routes.list().filter(isEnabled),
    drain: (...args) => routes.drain(...args),
    silence: (silence, by) => health.silences.put(silence, undefined, by),
    endSilence: (id) => health.silences.end(id),
    hasSilencedAlert: (clusterId, memberId, sinceMs) =>
      health
        .open(clusterId)
        .filter((alert) => alert.silencedUntilMs !== null && alert.sinceMs >= sinceMs && !alert.needsAcknowledgement)
        .filter(({ phase }) => phase === 'firing')
        .some((alert) => alert.members.some(({ id }) => id === memberId)),
  }
  const reservations = new Reservations(list, ports)
  routes.isReserved = (clusterId, memberId) => reservations.in(clusterId).has(memberId)
  return new HostMaintenance(reservations, ports)
}
