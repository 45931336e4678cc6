/**
 * Watches the clients of each cluster, and reads its logs when their writes collapse. The verdicts are added to the
 * observations, so that history replays them.
 */
import {
  ClusterClients,
  type ActivityBucket,
  type LogRange,
  type LogReading,
  type Slowness,
  type WatchedMember,
} from '#core/activity'
import { isDown, type NodeObservation, type ProgressFacts } from '#core/observation'
import { isStoppedByCluster, type ClusterDerivation } from '#core/observe'
import { takesWrites } from '#core/progress'
import { entryOf } from '#core/progress/sample'
import { createTopic } from '#wire/topic'
import type { EnginesModule } from '../../engines/module'
import type { MemberHosts } from '../../hosts/member-hosts'
import type { Logs } from '../logs'
import { atPooler, logReadingOf, merged } from './log-reading'
import type { OpenFailures } from './open-failures'

interface Ports {
  readonly logs: Pick<Logs, 'read'>
  readonly hosts: Pick<MemberHosts, 'placesOf'>
  readonly engines: Pick<EnginesModule, 'canaries' | 'engineOf'>
  readonly failures: OpenFailures
  readonly storedActivity: (clusterId: string, toMs: number) => readonly ActivityBucket[]
  readonly inBackground: (work: () => Promise<void>) => unknown
}

/** Where every member takes writes, each has a baseline of its own. */
function seatOf({ nodeId, groups }: NodeObservation, { clients }: ProgressFacts): string | null {
  if (clients?.forwardsWrites) return nodeId
  const led = groups.find(takesWrites)
  if (led === undefined) return null
  return led.leaderId === nodeId && led.rule !== 'last-view' ? led.groupId : nodeId
}

export class ClientErrors {
  /** Each bucket of activity, once it is complete. */
  readonly buckets = createTopic<{ readonly clusterId: string; readonly bucket: ActivityBucket }>()
  readonly #ports: Ports
  readonly #clusters = new Map<string, ClusterClients>()
  readonly #reading = new Set<WatchedMember>()
  /** Those whose log has been asked for on their host, with whatever result. */
  readonly #tried = new WeakSet<WatchedMember>()
  readonly #closing = new AbortController()

  constructor(ports: Ports) {
    this.#ports = ports
  }

  /** Call it with the result of every poll. */
  record(observation: NodeObservation, facts: ProgressFacts = {}): void {
    const { clusterId, nodeId, atMs, reachability } = observation
    const cluster = this.#clientsOf(clusterId)
    const canary = this.#ports.engines.canaries.writerOf(clusterId)
    const { writes = 0, errors = 0 } = (facts.clients && canary?.takeRequests(nodeId)) ?? {}
    const ended = cluster.record({
      nodeId,
      atMs,
      state: reachability === 'ok' ? 'responding' : isDown(reachability) ? 'down' : 'silent',
      seat: seatOf(observation, facts),
      counters: facts.clients,
      activity: facts.activity,
      own: { writes, errors: errors + (facts.requests ?? []).filter(({ error }) => error !== null).length },
    })
    if (facts.clients) this.#ports.failures.note(observation, cluster.members.get(nodeId)?.watch.verdict?.failure)
    if (ended === undefined) return
    if (ended.watch.hasCollapsed && !ended.watch.isFollower) canary?.reconnectSoon()
    const ranges = this.#reading.has(ended) ? [] : ended.watch.takeLogRanges()
    if (ranges.length > 0) this.#readLogs(clusterId, ended, ranges)
  }

  observe(derivation: ClusterDerivation): void {
    const cluster = this.#clusters.get(derivation.clusterId)
    for (const { watch } of cluster?.members.values() ?? []) watch.suspend(isStoppedByCluster(derivation))
    cluster?.expire(derivation.atMs)
  }

  annotate(observation: NodeObservation): NodeObservation {
    const cluster = this.#clusters.get(observation.clusterId)
    if (cluster === undefined || observation.reachability !== 'ok') return observation
    const { chart, writesPerSecond } = cluster.members.get(observation.nodeId) ?? {}
    const verdict = cluster.verdictOn(observation.nodeId)
    const isIdle = this.#ports.engines.canaries.writerOf(observation.clusterId) !== undefined && cluster.isIdle
    const clientWrites = isIdle ? { ...verdict, isIdle: true as const } : verdict
    const metrics = chart && writesPerSecond !== undefined && { ...observation.metrics, [chart]: writesPerSecond }
    if (!metrics && !clientWrites) return observation
    return { ...observation, ...(metrics && { metrics }), ...(clientWrites && { clientWrites }) }
  }

  /** The buckets of the last minutes, also those that are not complete yet. */
  recentActivity(clusterId: string): ActivityBucket[] {
    return this.#clusters.get(clusterId)?.activity.all ?? []
  }

  slownessOn(clusterId: string, nodeId: string): Slowness | undefined {
    return this.#clusters.get(clusterId)?.slownessOn(nodeId)
  }

  isInDoubt(clusterId: string): boolean {
    return this.#clusters.get(clusterId)?.isInDoubt ?? false
  }

  /** True while the first read of a log is to come, without which failing writes would go unseen. */
  awaitsLog(clusterId: string): boolean {
    return [...(this.#clusters.get(clusterId)?.members.values() ?? [])].some(
      (each) => each.watch.lacksLog && !this.#tried.has(each) && this.#hasHost(clusterId, each.nodeId),
    )
  }

  forget(clusterId: string): void {
    this.#clusters.delete(clusterId)
    this.#ports.failures.forget(clusterId)
  }

  close(): void {
    this.#closing.abort()
    for (const { activity } of this.#clusters.values()) activity.closeAll()
  }

  #clientsOf(clusterId: string): ClusterClients {
    return entryOf(
      this.#clusters,
      clusterId,
      () =>
        new ClusterClients({
          onBucket: (bucket) => this.buckets.publish({ clusterId, bucket }),
          inheritedFailure: (poll) => this.#ports.failures.take({ ...poll, clusterId }),
          storedActivity: (toMs) => this.#ports.storedActivity(clusterId, toMs),
        }),
    )
  }

  /** The writes that a leader misses may fail at a follower, or at a pooler on any member's host. */
  #readLogs(clusterId: string, member: WatchedMember, ranges: readonly LogRange[]): void {
    const all = [...(this.#clusters.get(clusterId)?.members.values() ?? [])]
    const followers = member.watch.isMissingWrites ? all.filter(({ watch }) => watch.isFollower) : []
    const read: LogReading[][] = []
    // A host that hangs must not hold up the others.
    for (const each of [member, ...followers].filter((one) => !this.#reading.has(one)))
      this.#ports.inBackground(async () => {
        this.#reading.add(each)
        const hasHost = this.#hasHost(clusterId, each.nodeId)
        const readings = await this.#readLog(clusterId, each.nodeId, ranges).finally(() => this.#reading.delete(each))
        if (hasHost) this.#tried.add(each)
        const shared = each === member ? readings : readings.map(atPooler)
        if (each !== member) each.watch.addLog(readings)
        if (each !== member && shared.every(({ errors }) => errors.length === 0)) return
        read.push(shared)
        member.watch.addLog(merged(read))
      })
  }

  #hasHost(clusterId: string, nodeId: string): boolean {
    return this.#ports.hosts.placesOf(clusterId, nodeId).length > 0
  }

  /** Returns a reading for each range, or none. */
  async #readLog(clusterId: string, nodeId: string, ranges: readonly LogRange[]): Promise<LogReading[]> {
    const { logs, engines } = this.#ports
    const format = (await engines.engineOf(clusterId)?.loadLogs?.())?.LOGS
    if (format?.serve === undefined && !this.#hasHost(clusterId, nodeId)) return []
    const readings: LogReading[] = []
    for (const range of ranges) {
      const excerpt = await logs.read({ clusterId, nodeId, ...range, skipsKernel: true }, this.#closing.signal)
      const reading = logReadingOf(excerpt, range, (pid) => this.#clusters.get(clusterId)?.clientOf(nodeId, pid))
      if (reading === null) return []
      readings.push(reading)
    }
    return readings
  }
}
