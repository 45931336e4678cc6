/** Joins the gate to the other modules. */
import { isDown } from '#core/observation'
import { sshHostOf } from '#core/observe'
import type { ClustersModule } from '../../clusters/module'
import { impactSubjectOf } from '../../clusters/placement'
import { hostNamed } from '../../hosts/host-names'
import type { HostsModule } from '../../hosts/module'
import { placedMembers } from '../../hosts/placed-members'
import { createHook } from '../../platform/hook'
import { splitEndpoint } from '../repair/address'
import { observationOf } from '../restart/readiness'
import type { Newcomer } from '../verb'
import type { Fleet } from './fleet'
import type { Server } from './situation'

interface Needs {
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
}

function serverOf({ clusters, hosts }: Needs, clusterId: string, id: string): Server[] {
  const info = clusters.registry.get(clusterId)
  const member = clusters.placements.membersOf(clusterId).find((each) => each.id === id)
  if (info === null || info.isManaged || member === undefined) return []
  const latest = observationOf(clusters.live.view(clusterId).moment, id)
  const state = latest?.reachability === 'ok' ? 'up' : isDown(latest?.reachability) ? 'down' : 'unseen'
  const { name, endpoint } = member
  const service = hosts.members.serviceOf(clusterId, id) ?? undefined
  const report =
    state === 'up' ? latest : clusters.leadership.lastReports(clusterId).find(({ nodeId }) => nodeId === id)
  return [{ clusterId, clusterName: info.name, kind: info.kind, id, name, endpoint, service, report, state }]
}

function serversBeside(modules: Needs, clusterId: string, memberId: string): Server[] {
  const all = placedMembers(modules)
  const own = all.find((each) => each.clusterId === clusterId && each.nodeId === memberId)
  const name = own?.names.find(Boolean)
  const members = name === undefined ? [{ clusterId, nodeId: memberId }] : hostNamed(sshHostOf(name), all).members
  // Loopback addresses name no host, but members at them share one.
  const unnamed = all.filter((each) => each !== own && !each.names.some(Boolean) && !own?.names[2])
  return [...members, ...unnamed.filter((each) => each.clusterId === clusterId)].flatMap((each) =>
    serverOf(modules, each.clusterId, each.nodeId),
  )
}

function serversBesideNew(modules: Needs, clusterId: string, newcomer: Newcomer): Server[] {
  const { name: clusterName = '', kind = '' } = modules.clusters.registry.get(clusterId) ?? {}
  const [all, { host }] = [placedMembers(modules), splitEndpoint(newcomer.endpoint)]
  const named = new Set([sshHostOf(newcomer.service.host), host].flatMap((each) => hostNamed(each, all).members))
  const others = all.flatMap((each) =>
    serverOf(modules, each.clusterId, each.nodeId).filter(
      ({ endpoint }) => named.has(each) || splitEndpoint(endpoint).host === host,
    ),
  )
  return [{ ...newcomer, clusterId, clusterName, kind, report: undefined, state: 'down' }, ...others]
}

/** What the gate asks of the higher floors. */
export const createFleetHooks = () => ({
  signatures: createHook<Fleet['signatures']>(),
  dependentsOf: createHook<Fleet['dependentsOf']>(),
  lacksStore: createHook<Fleet['lacksStore']>(),
  settled: createHook<Fleet['settled']>(),
  routesOf: createHook<Fleet['routesOf']>(),
  outIn: createHook<Fleet['outIn']>(),
})

export function openFleet(modules: Needs, hooks: ReturnType<typeof createFleetHooks>): Fleet {
  const { registry, live, placements, leadership } = modules.clusters
  return {
    ...hooks,
    successionOf: (clusterId) => modules.clusters.resolutions.successionOf(clusterId),
    leadershipOf: leadership.of,
    addEvidence: leadership.add,
    subjectOf: (clusterId) => impactSubjectOf({ clusters: registry, live, placements }, clusterId),
    serversBeside: (clusterId, memberId) => serversBeside(modules, clusterId, memberId),
    serversBesideNew: (clusterId, newcomer) => serversBesideNew(modules, clusterId, newcomer),
    async isContainerDown(clusterId, memberId, service) {
      const state = await modules.hosts.members.placeAt(service).state(clusterId, memberId)
      return state.ok && state.value.process === 'absent'
    },
  }
}
