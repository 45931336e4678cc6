/** Hosts with their members, for `quorate hosts --members` and the HTTP API. */
import type { ClusterInfo } from '../../contract/clusters'
import type { MemberOnHost } from '../../contract/hosts'

export const publicHosts = (members: readonly MemberOnHost[], clusters: readonly ClusterInfo[]) =>
  Array.from(
    Map.groupBy(members, ({ host }) => host),
    ([name, own]) => ({
      name,
      zone: own.find(({ zone }) => zone)?.zone ?? null,
      members: own.map(({ clusterId, nodeId: id, name: member, state, isLeader, hasAccess }) => ({
        cluster: clusters.find((each) => each.id === clusterId)?.name ?? clusterId,
        id,
        name: member,
        state,
        isLeader,
        hasAccess,
      })),
    }),
  ).sort((one, other) => one.name.localeCompare(other.name, 'en', { numeric: true }))
