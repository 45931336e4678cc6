/** Hosts with their members, for `quorate hosts --members` and the HTTP API. */
import type { ClusterInfo } from '#contract/clusters'
import type { MemberOnHost } from '#contract/hosts'
import type { HostFigures, Space } from '#core/host'
import { knownOr } from '#core/observation'

const usedShare = (space: Space | null): number | null =>
  space?.totalBytes ? space.usedBytes / space.totalBytes : null

function publicMetrics({ cpuShare, memory, clock, uptimeMs, disk, volumes = [] }: HostFigures) {
  const home = { mount: '~', usedShare: usedShare(knownOr(disk, null)), inodeShare: null, latencyMs: null }
  const own = volumes.map(({ mount, inodes, latencyMs, ...space }) => ({
    mount,
    usedShare: usedShare(space),
    inodeShare: inodes && inodes.used / inodes.total,
    latencyMs,
  }))
  return {
    cpuShare: knownOr(cpuShare, null),
    memoryShare: usedShare(knownOr(memory, null)),
    clockAheadMs: knownOr(clock, null)?.aheadMs ?? null,
    uptimeMs: knownOr(uptimeMs, null),
    volumes: own.length > 0 ? own : [home],
  }
}

export const publicHosts = (members: readonly MemberOnHost[], clusters: readonly ClusterInfo[]) =>
  Array.from(
    Map.groupBy(members, ({ host }) => host),
    ([name, own]) => ({
      name,
      zone: own.find(({ zone }) => zone)?.zone ?? null,
      metrics:
        own
          .flatMap(({ figures }) => figures ?? [])
          .slice(0, 1)
          .map(publicMetrics)[0] ?? null,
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
