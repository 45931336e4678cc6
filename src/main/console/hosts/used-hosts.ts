/** Tracks the hosts that this console's clusters run on or are observed through, and the metrics that each reports. */
import type { ClusterInfo } from '../../../contract/clusters'
import type { Target } from '../../../contract/engines'
import { isKubernetesAddress } from '../../../core/base'
import {
  HOST_POLL_INTERVAL_MS,
  HOST_UNREACHABLE_AFTER_MS,
  type KnownHost,
  type UsedHost,
} from '../../../contract/hosts'
import type { ManagedClusterState } from '../../../contract/managed'
import { shareOf, type HostFigures } from '../../../core/host'
import { knownOr } from '../../../core/observation'
import type { HostStatus } from '../../../core/observe'
import { resolveWithoutCommands, traceStep, createStagger, type SshConnectionPool } from '../../ssh'
import { HostMetricsReader } from '.'
import { createTopic } from '../../../wire/topic'
import type { ConnectionTraces } from './connection-traces'

/** Changes within this time are published together. */
const PUBLISH_DELAY_MS = 100
/** Delay between the work for two hosts, so that the window's calls are served in between. */
const STAGGER_MS = 2

export interface UsedHostsOptions {
  readonly network: (config: string | null) => Pick<SshConnectionPool, 'connect' | 'isConnected'>
  readonly clusters: () => readonly ClusterInfo[]
  /** Returns null if the cluster is not managed. */
  readonly stateOf: (clusterId: string) => Pick<ManagedClusterState, 'nodes' | 'sshConfig'> | null
  /** Returns null if the cluster is not attached. */
  readonly targetOf: (clusterId: string) => Pick<Target, 'via' | 'sshConfig'> | null
  /** Receives the reason why a connection to a host failed. */
  readonly onStep: ConnectionTraces['recordStep']
  readonly nowMs: () => number
  /** Called when a host reports its metrics. */
  readonly onMetrics: (name: string, atMs: number, metrics: HostFigures) => void
}

interface HostUsage extends Pick<UsedHost, 'name' | 'sshConfig'> {
  readonly runs: UsedHost['runs']
  /**
   * True if every cluster on the host was deliberately stopped. The host is then not contacted until the user requests
   * it.
   */
  readonly isIdle: boolean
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

export async function findHost(name: string, configFile: string | null): Promise<KnownHost> {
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
      runs: usage.runs,
      transport,
      heardAtMs: lastSeenAtMs,
      figures: metrics,
    }))
  }

  /** Returns the status of each host of a cluster. */
  statusesFor(clusterId: string): readonly HostStatus[] {
    const used = [...this.entries.values()].filter(
      ({ usage }) => !usage.isIdle && usage.runs.some((each) => each.clusterId === clusterId),
    )
    return used.map(({ usage: { name }, reader: { metrics, unresponsiveForMs } }) => ({
      name,
      isReachable: unresponsiveForMs <= HOST_UNREACHABLE_AFTER_MS,
      clock: metrics && knownOr(metrics.clock, null),
      diskShare: metrics && knownOr(shareOf(metrics.disk), null),
      memoryShare: metrics && knownOr(shareOf(metrics.memory), null),
      cpuShare: metrics && knownOr(metrics.cpuShare, null),
    }))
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
    if (entry !== undefined) this.resolveEntry(entry)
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
    for (const [key, { reader }] of this.entries) {
      if (usages.has(key)) continue
      reader.close()
      this.entries.delete(key)
      this.schedulePublish()
    }
    for (const [key, usage] of usages) {
      const entry = this.entries.get(key) ?? this.add(key, usage)
      entry.usage = usage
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
    const use = (
      host: Pick<HostUsage, 'name' | 'sshConfig'>,
      { id: clusterId, paused }: ClusterInfo,
      members: readonly string[],
    ): void => {
      const key = keyOf(host)
      const before = usages.get(key)
      usages.set(key, {
        ...host,
        runs: [...(before?.runs ?? []), { clusterId, members }],
        isIdle: paused && before?.isIdle !== false,
      })
    }
    for (const cluster of this.options.clusters()) {
      const target = this.options.targetOf(cluster.id)
      if (target?.via !== undefined && !isKubernetesAddress(target.via))
        use({ ...configOf(target), name: target.via }, cluster, [])
      const state = this.options.stateOf(cluster.id)
      const names = new Set(state?.nodes.flatMap(({ host }) => host ?? []))
      for (const name of names)
        use(
          { ...configOf(state), name },
          cluster,
          state?.nodes.flatMap(({ host, nodeId }) => (host === name ? [nodeId] : [])) ?? [],
        )
    }
    return usages
  }

  private add(key: string, usage: HostUsage): Entry {
    const { network, nowMs, onStep, onMetrics } = this.options
    const { name, sshConfig = null } = usage
    const entry: Entry = {
      usage,
      known: { name, user: '', address: '', port: 0, via: [] },
      reader: new HostMetricsReader({
        nowMs,
        onChange: () => this.schedulePublish(),
        onMetrics: (metrics, atMs) => onMetrics(name, atMs, metrics),
        connect: async () => {
          const connection = await network(sshConfig).connect(name)
          // A failure along the route is otherwise reported only for the jump host.
          if (!connection.ok) onStep(name, traceStep('channel', connection, ''))
          return connection
        },
      }),
    }
    this.entries.set(key, entry)
    this.resolveEntry(entry)
    return entry
  }

  private resolveEntry(entry: Entry): void {
    const { name, sshConfig = null } = entry.usage
    void this.stagger().then(async () => {
      const known = await findHost(name, sshConfig)
      entry.known = { ...known, via: await resolveJumpChain(known.via, sshConfig) }
      this.schedulePublish()
    })
  }

  private schedulePublish(): void {
    this.publishTimer ??= setTimeout(() => {
      this.publishTimer = undefined
      this.topic.publish(this.list())
    }, PUBLISH_DELAY_MS)
  }
}
