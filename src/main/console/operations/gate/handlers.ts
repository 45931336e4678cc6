/** Joins the gate to the other modules. */
import type { ProcessSignature } from '#core/host'
import { isDown } from '#core/observation'
import { sshHostOf } from '#core/observe'
import { impactSubjectOf } from '../../clusters/placement'
import { ENGINES } from '../../engines'
import type { Modules } from '../../module'
import { isEnabled } from '../../platform/resources'
import { queryOf } from '../../traffic/routes/handlers'
import { placedMembers } from '../maintenance/handlers'
import { hostNamed } from '../maintenance/host-names'
import { observationOf } from '../restart/readiness'
import type { Fleet } from './fleet'
import type { Server } from './situation'

function serverOf({ clusters, hosts }: Modules, clusterId: string, id: string): Server[] {
  const info = clusters.registry.get(clusterId)
  const member = clusters.placements.membersOf(clusterId).find((each) => each.id === id)
  if (info === null || info.isManaged || member === undefined) return []
  const latest = observationOf(clusters.live.view(clusterId).moment, id)
  const state = latest?.reachability === 'ok' ? 'up' : isDown(latest?.reachability) ? 'down' : 'unseen'
  const { name, endpoint } = member
  const service = hosts.members.serviceOf(clusterId, id) ?? undefined
  const report = state === 'up' ? latest : clusters.live.lastResponses(clusterId).find(({ nodeId }) => nodeId === id)
  return [{ clusterId, clusterName: info.name, kind: info.kind, id, name, endpoint, service, report, state }]
}

function serversBeside(modules: Modules, clusterId: string, memberId: string): Server[] {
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

async function signatures(): Promise<Map<string, ProcessSignature>> {
  const loaded = await Promise.all(ENGINES.map(async (each) => (await each.loadDiscovery?.())?.DISCOVERY.traces))
  return new Map(ENGINES.flatMap(({ id }, i) => (loaded[i] && !loaded[i].isAlsoAgent ? [[id, loaded[i]]] : [])))
}

export function openFleet(modules: Modules, outIn: Fleet['outIn']): Fleet {
  const { registry, live, placements, dependencies, polled } = modules.clusters
  const outlastsStore = (clusterId: string): boolean =>
    live
      .view(clusterId)
      .moment.observations.some(({ groups }) => groups.some((each) => each.hasFailsafe ?? each.failover === 'paused'))
  return {
    outIn,
    signatures,
    settled: (clusterId) => polled().then(() => modules.traffic.discovery.untilSettled(clusterId)),
    successionOf: (clusterId) => modules.traffic.discovery.successionOf(clusterId),
    subjectOf: (clusterId) => impactSubjectOf({ clusters: registry, live, placements }, clusterId),
    serversBeside: (clusterId, memberId) => serversBeside(modules, clusterId, memberId),
    routesOf: (clusterId) =>
      modules.traffic.routes
        .list()
        .filter(
          (route) => route.clusterId === clusterId && isEnabled(route) && route.to !== 'primary' && !route.fallback,
        )
        .map((route) => {
          const answer = modules.traffic.discovery.resolve(queryOf(route))
          return { name: route.name, memberIds: answer.ok ? answer.value.endpoints.map(({ id }) => id) : [] }
        }),
    async dependentsOf(clusterId) {
      const others = registry.list().filter(({ id, paused }) => id !== clusterId && !paused && !outlastsStore(id))
      const stores = await Promise.all(others.map(({ id }) => dependencies.storeOf(id)))
      return others.flatMap(({ name }, i) => (stores[i] === clusterId ? name : []))
    },
    lacksStore: async (clusterId) =>
      (await dependencies.needsStore(clusterId)) && (await dependencies.storeOf(clusterId)) === null,
  }
}
