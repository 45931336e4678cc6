/** The routes of clusters, and the look-ups that other routes share. */
import * as v from 'valibot'
import type { ClusterInfo } from '#contract/clusters'
import { groupId } from '#contract/fields'
import { managerSettingSchema } from '#contract/operation-settings'
import { lookUpCluster } from '#core/base'
import { withStaleness } from '#core/observe'
import { publicFaults } from '../../public-json/doctor'
import { publicHosts } from '../../public-json/hosts'
import { publicImpact, unmatchedNames, withSiteClusters } from '../../public-json/impact'
import { publicObservation } from '../../public-json/observation'
import { publicClusterStatus } from '../../public-json/status'
import { OBSERVATION, RESOURCES } from './responses'
import { ApiError, described, route, type Call } from './route'

export const clusterField = described(
  v.pipe(v.string(), v.minLength(1), v.maxLength(256)),
  'The name or id of a cluster.',
)

/** A cluster outside the caller's scope is not listed, so it gets the same error as one that does not exist. */
export function requireCluster<Cluster extends Pick<ClusterInfo, 'id' | 'name'>>(
  clusters: readonly Cluster[],
  name: string,
): Cluster {
  const found = lookUpCluster(clusters, name)
  if (found !== undefined) return found
  throw new ApiError({ code: 'not-found', message: 'There is no such cluster.', hint: 'GET /clusters lists them.' })
}

export const clusterNamed = async (call: Call, name: string): Promise<ClusterInfo> =>
  requireCluster(await call('clusters.list', {}), name)

const FAULT = v.looseObject({
  id: v.string(),
  code: v.string(),
  severity: v.string(),
  sinceMs: v.number(),
  sentence: v.string(),
})

const MANAGER_STATUS = {
  setting: v.string(),
  manager: v.nullable(
    v.looseObject({ name: v.string(), failsOver: v.boolean(), source: v.picklist(['detected', 'declared']) }),
  ),
}

export const CLUSTER_ROUTES = [
  route({
    id: 'listClusters',
    method: 'GET',
    path: '/clusters',
    summary: 'Every cluster with its summary, worst first, as `quorate status`',
    through: 'clusters.status',
    response: {
      atMs: v.number(),
      isLive: v.boolean(),
      clusters: v.array(RESOURCES.Cluster),
      faults: v.exactOptional(v.array(FAULT)),
    },
    handle: async ({ call }) => {
      const { atMs, isLive, clusters } = await call('clusters.status', {})
      const faults = publicFaults((await call('system.status', {})).notices)
      return { atMs, isLive, clusters: clusters.map(publicClusterStatus), ...(faults.length > 0 && { faults }) }
    },
  }),
  route({
    id: 'getCluster',
    method: 'GET',
    path: '/clusters/{name}',
    summary: "The members' reports and the derived state, as `quorate observe`",
    through: 'clusters.view',
    query: { group: v.exactOptional(described(groupId, 'Only this queue, shard or stream.')) },
    response: OBSERVATION,
    handle: async ({ call, parameter, query: { group } }) => {
      const cluster = await clusterNamed(call, parameter)
      const clusterId = cluster.id
      // Fails with the reason if the console cannot read the cluster.
      if (cluster.isManaged) await call('sandbox.state', { clusterId })
      const { moment, derivation, thresholds } = await (group === undefined
        ? call('clusters.view', { clusterId })
        : call('groups.view', { clusterId, atMs: null, groupId: group }))
      return publicObservation(
        { ...cluster, target: parameter },
        moment,
        withStaleness(derivation, Date.now(), thresholds),
      )
    },
  }),
  route({
    id: 'getManager',
    method: 'GET',
    path: '/clusters/{name}/manager',
    summary: 'The program that decides the roles, as `quorate cluster manager`',
    through: 'operations.manager',
    response: MANAGER_STATUS,
    handle: async ({ call, parameter }) =>
      call('operations.manager', { clusterId: (await clusterNamed(call, parameter)).id }),
  }),
  route({
    id: 'setManager',
    method: 'POST',
    path: '/clusters/{name}/manager',
    summary: 'Declare that program',
    through: 'operations.setManager',
    body: { manager: described(managerSettingSchema, 'Its name, none or auto.') },
    response: MANAGER_STATUS,
    handle: async ({ call, parameter, body }) =>
      call('operations.setManager', { ...body, clusterId: (await clusterNamed(call, parameter)).id }),
  }),
  route({
    id: 'listHosts',
    method: 'GET',
    path: '/hosts',
    summary: 'The members of all clusters by host, as `quorate hosts --members`',
    through: 'hosts.members',
    response: {
      hosts: v.array(
        v.object({
          name: v.string(),
          zone: v.nullable(v.string()),
          metrics: v.nullable(
            v.object({
              ...v.entriesFromList(['cpuShare', 'memoryShare', 'clockAheadMs', 'uptimeMs'], v.nullable(v.number())),
              volumes: v.array(
                v.object({
                  mount: v.string(),
                  ...v.entriesFromList(['usedShare', 'inodeShare', 'latencyMs'], v.nullable(v.number())),
                }),
              ),
            }),
          ),
          members: v.array(
            v.object({
              cluster: v.string(),
              id: v.string(),
              name: v.string(),
              state: v.picklist(['up', 'down', 'stopped', 'unknown']),
              isLeader: v.boolean(),
              hasAccess: v.boolean(),
            }),
          ),
        }),
      ),
    },
    handle: async ({ call }) => ({
      hosts: publicHosts(await call('hosts.members', {}), await call('clusters.list', {})),
    }),
  }),
  route({
    id: 'getImpact',
    method: 'GET',
    path: '/impact/{domains}',
    summary: 'What happens to every cluster if these hosts or zones go down now, as `quorate impact`',
    through: 'placement.impact',
    response: { names: v.array(v.string()), clusters: v.array(RESOURCES.Impact) },
    handle: async ({ call, parameter }) => {
      const names = [...new Set(parameter.split(',').map((name) => name.trim()))]
      const assessed = await call('placement.impact', { names })
      const [unmatched] = unmatchedNames(names, assessed)
      if (unmatched !== undefined)
        throw new ApiError({
          code: 'not-found',
          message: `Name ${names.indexOf(unmatched) + 1} matches no host, rack, zone or region of a member.`,
          hint: 'Check its spelling, or place the members with quorate cluster place.',
        })
      const { clusters } = await call('clusters.status', {})
      return { names, clusters: withSiteClusters(assessed, clusters).map(publicImpact) }
    },
  }),
]
