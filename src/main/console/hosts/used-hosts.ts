/** Tracks the hosts that this console's clusters run on or are observed through, and the metrics that each reports. */
import type { ClusterInfo } from '#contract/clusters'
import type { Target } from '#contract/engines'
import { isKubernetesAddress, THIS_MACHINE } from '#core/base'
import { HOST_POLL_INTERVAL_MS, HOST_UNREACHABLE_AFTER_MS, type KnownHost, type UsedHost } from '#contract/hosts'
import type { ManagedClusterState } from '#contract/managed'
import { shareOf, type HostFigures } from '#core/host'
import { knownOr, type ExpectedMember } from '#core/observation'
import { addressHostOf, sshHostOf, type HostStatus } from '#core/observe'
import { resolveWithoutCommands, traceStep, createStagger } from '#main/ssh'
import { HostMetricsReader } from '.'
import { createTopic } from '#wire/topic'
import { intercept } from '../platform/seam'
import type { HostedMember } from './member-hosts'
import type { HostShells } from './this-machine'
import type { ConnectionTraces } from './connection-traces'

/** Changes within this time are published together. */
const PUBLISH_DELAY_MS = 100
/** Delay between the work for two hosts, so that the window's calls are served in between. */
const STAGGER_MS = 2
const PATHS_MAX = 64

export interface UsedHostsOptions {
  readonly network: (config: string | null) => HostShells
  readonly clusters: () => readonly ClusterInfo[]
  /** Returns null if the cluster is not managed. */
  readonly stateOf: (clusterId: string) => Pick<ManagedClusterState, 'nodes' | 'sshConfig'> | null
  /** Returns null if the cluster is not attached. */
  readonly targetOf: (clusterId: string) => Pick<Target, 'via' | 'sshConfig'> | null
  /** The members of attached clusters. */
  readonly attached?: {
    readonly placed: (clusterId: string) => readonly ExpectedMember[]
    readonly hosted: (clusterId: string) => readonly HostedMember[]
    readonly pathsOf: (member: HostedMember) => readonly string[]
    readonly onHostResponse: (member: HostedMember) => void
  }
  /** Receives the reason why a connection to a host failed. */
  readonly onStep: ConnectionTraces['recordStep']
  readonly nowMs: () => number
  /** Called when a host reports its metrics. */
  readonly onMetrics: (name: string, atMs: number, metrics: HostFigures) => void
}

/** What one cluster has on a host. */
interface Use {
  /** The console reaches the cluster or its members through the host. */
  isRoute: boolean
  readonly nodeIds: string[]
  readonly hosted: HostedMember[]
  readonly paths: string[]
}

interface HostUsage extends Pick<UsedHost, 'name' | 'sshConfig'> {
  /** By cluster id. */
  readonly uses: Map<string, Use>
  /**
   * True if every cluster on the host was deliberately stopped. The host is then not contacted until the user requests
   * it.
   */
  isIdle: boolean
}

interface Entry {
  usage: HostUsage
  known: KnownHost
  readonly reader: HostMetricsReader
}

/** Jump hosts may have jump hosts of their own. This limit breaks cycles. */
const JUMPS_MAX = 8

async function resolveJumpChain(via: readonly string[], configFile: string | null): Promise<readonly string[]> {
  const nearest = via[0]
  if (nearest === undefined || via.length >= JUMPS_MAX) return via
  const before = await findHost(nearest, configFile)
  return before.via.length === 0 ? via : resolveJumpChain([...before.via, ...via], configFile)
}

export const findHost: typeof resolveHost = (name, configFile) =>
  intercept('ssh-settings', name, () => resolveHost(name, configFile))

async function resolveHost(name: string, configFile: string | null): Promise<KnownHost> {
  const found = await resolveWithoutCommands(name, configFile, null)
  if (!found.ok) return { name, user: '', address: '', port: 0, via: [] }
  const { user, address, port, via } = found.value
  return { name, user, address, port, via }
}

const configOf = (from: { readonly sshConfig?: string } | null): { readonly sshConfig?: string } =>
  from?.sshConfig === undefined ? {} : { sshConfig: from.sshConfig }
const keyOf = ({ name, sshConfig }: Pick<HostUsage, 'name' | 'sshConfig'>): string =>
  JSON.stringify([name, sshConfig ?? null])

export class UsedHosts {
  private readonly options: UsedHostsOptions
  private readonly entries = new Map<string, Entry>()
  private byCluster = new Map<string, Entry[]>()
  private readonly topic = createTopic<readonly UsedHost[]>()
  private readonly stagger = createStagger(STAGGER_MS)
  private readonly timer: NodeJS.Timeout
  private publishTimer: NodeJS.Timeout | undefined

  constructor(options: UsedHostsOptions) {
    this.options = options
    this.timer = setInterval(() => this.poll(), HOST_POLL_INTERVAL_MS)
  }

  list(): readonly UsedHost[] {
    return [...this.entries.values()].map(({ known, usage, reader: { transport, lastSeenAtMs, metrics } }) => ({
      ...known,
      ...configOf(usage),
      runs: Array.from(usage.uses, ([clusterId, { nodeIds }]) => ({ clusterId, members: nodeIds })),
      transport,
      heardAtMs: lastSeenAtMs,
      figures: metrics,
    }))
  }

  /** Returns the status of each host of a cluster. Of a mere jump host, only whether it responds counts. */
  statusesFor(clusterId: string): readonly HostStatus[] {
    return (this.byCluster.get(clusterId) ?? []).flatMap(({ usage: { name, uses, isIdle }, reader }) => {
      const use = uses.get(clusterId)
      if (use === undefined || isIdle) return []
      const metrics = use.nodeIds.length > 0 ? reader.metrics : null
      const volumes = (metrics?.volumes ?? [])
        .filter(({ paths }) => paths.some((path) => use.paths.includes(path)))
        .map(({ mount, usedBytes, totalBytes, inodes, latencyMs }) => ({
          mount,
          share: usedBytes / totalBytes,
          inodeShare: inodes && inodes.used / inodes.total,
          latencyMs,
        }))
      return {
        name,
        nodeIds: use.nodeIds,
        isOffRoute: !use.isRoute,
        isReachable: reader.unresponsiveForMs <= HOST_UNREACHABLE_AFTER_MS,
        clock: metrics && knownOr(metrics.clock, null),
        diskShare: metrics && use.isRoute && volumes.length === 0 ? knownOr(shareOf(metrics.disk), null) : null,
        volumes,
        memoryShare: metrics && knownOr(shareOf(metrics.memory), null),
        cpuShare: metrics && knownOr(metrics.cpuShare, null),
        rebootedAgoMs: metrics && reader.hasRebooted ? knownOr(metrics.uptimeMs, null) : null,
      }
    })
  }

  figuresOf(host: Pick<HostUsage, 'name' | 'sshConfig'>): HostFigures | null {
    return this.entries.get(keyOf(host))?.reader.metrics ?? null
  }

  /** Calls the listener now and after each change. Returns the unsubscribe function. */
  watch(listener: (hosts: readonly UsedHost[]) => void): () => void {
    this.poll()
    listener(this.list())
    return this.topic.subscribe(listener)
  }

  /** Returns false if no cluster uses the host. */
  retry(host: Pick<HostUsage, 'name' | 'sshConfig'>): boolean {
    const entry = this.entries.get(keyOf(host))
    if (entry !== undefined) void this.resolveEntry(entry)
    entry?.reader.retry()
    return entry !== undefined
  }

  /** Reconnects to all hosts that are not idle, after sleep or a network change. */
  retryAll(): void {
    for (const { usage, reader } of this.entries.values()) if (!usage.isIdle) reader.retry()
  }

  close(): void {
    clearInterval(this.timer)
    clearTimeout(this.publishTimer)
    for (const { reader } of this.entries.values()) reader.close()
  }

  /** Refreshes the set of hosts, then polls each of them. */
  private poll(): void {
    const usages = this.collectUsages()
    this.byCluster = new Map()
    for (const [key, { reader }] of this.entries) {
      if (usages.has(key)) continue
      reader.close()
      this.entries.delete(key)
      this.schedulePublish()
    }
    for (const [key, usage] of usages) {
      const entry = this.entries.get(key) ?? this.add(key, usage)
      entry.usage = usage
      for (const id of usage.uses.keys()) this.byCluster.set(id, [...(this.byCluster.get(id) ?? []), entry])
      // Something else has reconnected to the host while its reader is still backing off.
      if (
        !usage.isIdle &&
        entry.reader.transport === null &&
        this.options.network(usage.sshConfig ?? null).isConnected(usage.name)
      )
        entry.reader.retry()
      else if (!usage.isIdle || entry.reader.transport !== null) void this.stagger().then(() => entry.reader.poll())
      else entry.reader.suspend()
    }
  }

  private collectUsages(): ReadonlyMap<string, HostUsage> {
    const usages = new Map<string, HostUsage>()
    const { clusters, targetOf, stateOf, attached } = this.options
    for (const { id, paused } of clusters()) {
      const useOf = (host: Pick<HostUsage, 'name' | 'sshConfig'>, isRoute: boolean): Use => {
        const usage = usages.get(keyOf(host)) ?? { ...host, uses: new Map<string, Use>(), isIdle: true }
        const use = usage.uses.get(id) ?? { isRoute, nodeIds: [], hosted: [], paths: [] }
        usages.set(keyOf(host), usage)
        usage.uses.set(id, use)
        usage.isIdle &&= paused
        use.isRoute ||= isRoute
        return use
      }
      const [target, state, hosted] = [targetOf(id), stateOf(id), attached?.hosted(id) ?? []]
      for (const member of hosted) {
        const use = useOf({ ...configOf(member.service), name: member.service.host }, false)
        use.nodeIds.push(member.nodeId)
        use.hosted.push(member)
        use.paths.push(...(attached?.pathsOf(member) ?? []))
      }
      if (target?.via !== undefined && !isKubernetesAddress(target.via)) {
        const via = { ...configOf(target), name: target.via }
        const [use, address] = [useOf(via, true), this.entries.get(keyOf(via))?.known.address ?? '']
        for (const { id: nodeId, host, endpoint } of attached?.placed(id) ?? []) {
          const isThere = host === sshHostOf(via.name) || addressHostOf(endpoint) === address
          if (isThere && !hosted.some((each) => each.nodeId === nodeId)) use.nodeIds.push(nodeId)
        }
      }
      for (const { host, nodeId } of state?.nodes ?? [])
        if (host) useOf({ ...configOf(state), name: host }, true).nodeIds.push(nodeId)
    }
    return usages
  }

  private add(key: string, usage: HostUsage): Entry {
    const { network, nowMs, onStep, onMetrics, attached } = this.options
    const { name, sshConfig = null } = usage
    const entry: Entry = {
      usage,
      known: { name, user: '', address: '', port: 0, via: [] },
      reader: new HostMetricsReader({
        nowMs,
        onChange: () => this.schedulePublish(),
        paths: () => [...new Set([...entry.usage.uses.values()].flatMap(({ paths }) => paths))].slice(0, PATHS_MAX),
        onMetrics: (metrics, atMs) => {
          onMetrics(name, atMs, metrics)
          for (const { hosted } of entry.usage.uses.values())
            for (const member of hosted) attached?.onHostResponse(member)
        },
        connect: async () => {
          // A connected host must not be listed without its address and jump hosts.
          const [connection] = await Promise.all([
            intercept('host-metrics', name, () => network(sshConfig).connect(name)),
            this.resolveEntry(entry),
          ])
          // A failure along the route is otherwise reported only for the jump host.
          if (!connection.ok) onStep(name, traceStep('channel', connection, ''))
          return connection
        },
      }),
    }
    this.entries.set(key, entry)
    if (usage.isIdle) void this.stagger().then(() => this.resolveEntry(entry))
    return entry
  }

  private async resolveEntry(entry: Entry): Promise<void> {
    const { name, sshConfig = null } = entry.usage
    if (name === THIS_MACHINE) return
    const known = await findHost(name, sshConfig)
    entry.known = { ...known, via: await resolveJumpChain(known.via, sshConfig) }
    this.schedulePublish()
  }

  private schedulePublish(): void {
    this.publishTimer ??= setTimeout(() => {
      this.publishTimer = undefined
      this.topic.publish(this.list())
    }, PUBLISH_DELAY_MS)
  }
}
