/** Joins the reader of logs to the other modules, and answers its call. */
import type { LogEntry, logsContract } from '#contract/logs'
import { fail, isSameName, ok, t } from '#core/base'
import { knownOr, type ExpectedMember } from '#core/observation'
import type { Handlers } from '#wire/handlers'
import type { ClustersModule } from '../../clusters/module'
import type { EnginesModule } from '../../engines/module'
import type { HostsModule } from '../../hosts/module'
import type { PlatformModule } from '../../platform/module'
import { Logs } from '.'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly engines: EnginesModule
}

const membersOf = ({ engines, clusters }: Needs, clusterId: string): readonly ExpectedMember[] =>
  engines.engines.attachment(clusterId)?.observed.expected ??
  clusters.live.lastPublishedView(clusterId)?.moment.expected ??
  []

export function openLogs(modules: Needs): Logs {
  const { platform, hosts, clusters, engines } = modules
  return new Logs({
    nameOf: (clusterId) => modules.clusters.registry.get(clusterId)?.name ?? clusterId,
    nowMs: platform.options.nowMs,
    hosts: hosts.members,
    membersOf: (clusterId) => membersOf(modules, clusterId),
    storeOf: (clusterId) => engines.dependencies.dependencyOf(clusterId),
    engineOf: (clusterId) => engines.engineOf(clusterId),
    loginsOf: (clusterId) => {
      const { auth, dbAuth } = engines.engines.targetOf(clusterId) ?? {}
      return [auth, dbAuth].flatMap((login) => login?.user ?? [])
    },
    inspect: (...args) => engines.inspect(...args),
    clockOffsetMs: (clusterId, nodeId) => {
      const observations = clusters.live.lastPublishedView(clusterId)?.moment.observations
      return Math.round(
        knownOr(observations?.find((each) => each.nodeId === nodeId)?.vitals?.['clock-offset-ms'] ?? 0, 0),
      )
    },
  })
}

export const logHandlers = (modules: Needs, logs: Logs): Handlers<typeof logsContract> => ({
  'logs.read': async ({ member, ...query }, { signal }) => {
    const { platform, hosts, clusters, engines } = modules
    const { clusterId, sinceMs, untilMs = Infinity } = query
    if (clusters.registry.get(clusterId) === null) return fail('not-found', t`There is no such cluster.`)
    const atMs = platform.options.nowMs()
    if (sinceMs > Math.min(untilMs, atMs + 1_000))
      return fail('invalid-input', t`The time range starts after it ends, or starts in the future.`)
    await engines.loaded()
    // A console that has just started learns of members and pods by its first poll.
    if (
      engines.engines
        .attachment(clusterId)
        ?.observed.moment()
        .observations.every(({ reachability }) => reachability === 'unknown')
    )
      await engines.engines.observeAll(clusterId)
    const members = membersOf(modules, clusterId)
    const named =
      members.find(({ id }) => id === member) ??
      members.find(({ name, endpoint }) => isSameName(name, member ?? '') || endpoint === member)
    if (member !== undefined && named === undefined)
      return fail(
        'invalid-input',
        t`There is no such member.`,
        t`Specify one of: ${members.map(({ name }) => name).join(', ')}.`,
      )
    const { entries, sources } = await logs.read({ ...query, ...(member && named && { nodeId: named.id }) }, signal)
    const names = new Map(
      sources.map((each) => {
        const name = membersOf(modules, each.clusterId).find(({ id }) => id === each.nodeId)?.name ?? each.nodeId
        const store = each.clusterId === clusterId ? null : clusters.registry.get(each.clusterId)
        return [`${each.clusterId} ${each.nodeId}`, store ? `${store.name}/${name}` : name]
      }),
    )
    const withName = <Item extends Pick<LogEntry, 'clusterId' | 'nodeId'>>(item: Item) => ({
      ...item,
      member: names.get(`${item.clusterId} ${item.nodeId}`) ?? item.nodeId,
    })
    // Members that share a host share its kernel, whose lines are shown once.
    const kernels = sources.filter(({ kind }) => kind === 'kernel').reverse()
    const firsts = [
      ...new Map(kernels.map((each) => [hosts.members.serviceOf(each.clusterId, each.nodeId)?.host, each])).values(),
    ]
    const shown = entries.filter(
      (entry) =>
        entry.source !== 'kernel' ||
        firsts.some((each) => each.clusterId === entry.clusterId && each.nodeId === entry.nodeId),
    )
    return ok({ atMs, entries: shown.map(withName), sources: sources.map(withName) })
  },
})
