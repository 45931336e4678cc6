/**
 * Watches the clients of each member that takes writes, and reads its log when their writes collapse. The verdict is
 * added to the observations, so that history replays it.
 */
import { isDown, type NodeObservation, type ProgressFacts } from '#core/observation'
import { isStoppedByCluster, type ClusterDerivation } from '#core/observe'
import { ClientWatch, RecentActivity, type ActivityBucket, type LogRange, type LogReading } from '#core/activity'
import { takesWrites } from '#core/progress'
import { entryOf } from '#core/progress/sample'
import { createTopic } from '#wire/topic'
import type { EnginesModule } from '../../engines/module'
import type { MemberHosts } from '../../hosts/member-hosts'
import type { Logs } from '../logs'
import { logReadingOf } from './log-reading'
import type { OpenFailures } from './open-failures'

/** A verdict stands this long while a responding member reports no counters. */
const UNREAD_MS_MAX = 10_000
/** After a longer gap between two polls, earlier rates say nothing of the present. */
const GAP_MS_MAX = 300_000

interface Ports {
  readonly logs: Pick<Logs, 'read'>
  readonly hosts: Pick<MemberHosts, 'placesOf'>
  readonly engines: Pick<EnginesModule, 'canaries' | 'engineOf'>
  readonly failures: OpenFailures
  readonly inBackground: (work: () => Promise<void>) => unknown
}

interface Member {
  readonly watch: ClientWatch
  readonly chart: string | undefined
  countedAtMs: number
  isReading: boolean
}

export class ClientErrors {
  /** Each bucket of activity, once it is complete. */
  readonly buckets = createTopic<{ readonly clusterId: string; readonly bucket: ActivityBucket }>()
  readonly #ports: Ports
  readonly #activity = new Map<string, RecentActivity>()
  /** By cluster, then by member. */
  readonly #members = new Map<string, Map<string, Member>>()
  readonly #closing = new AbortController()

  constructor(ports: Ports) {
    this.#ports = ports
  }

  /** Call it with the result of every poll. */
  record(observation: NodeObservation, { clients, activity, requests = [] }: ProgressFacts = {}): void {
    const { clusterId, nodeId, atMs, reachability } = observation
    const members = entryOf(this.#members, clusterId, () => new Map<string, Member>())
    const gapMs = atMs - (members.get(nodeId)?.countedAtMs ?? atMs)
    const gapMsMax = clients === undefined && reachability === 'ok' ? UNREAD_MS_MAX : GAP_MS_MAX
    if (isDown(reachability) || gapMs < 0 || gapMs > gapMsMax) members.delete(nodeId)
    const isWriter = observation.groups.some(takesWrites)
    const recent = entryOf(
      this.#activity,
      clusterId,
      () => new RecentActivity((bucket) => this.buckets.publish({ clusterId, bucket })),
    )
    const bucket = (clients ?? activity) && recent.add(nodeId, atMs, isWriter, activity ?? {})
    if (bucket === undefined) recent.close(nodeId)
    if (clients === undefined || (!isWriter && clients.writes === 0)) return
    const member = entryOf(members, nodeId, (): Member => ({
      watch: new ClientWatch(this.#ports.failures.take(observation)),
      chart: clients.chart,
      countedAtMs: atMs,
      isReading: false,
    }))
    member.countedAtMs = atMs
    this.#ports.failures.note(observation, member.watch.verdict?.failure)
    const canary = this.#ports.engines.canaries.writerOf(clusterId)
    const { writes = 0, errors = 0 } = canary?.takeRequests(nodeId) ?? {}
    const failedPolls = requests.filter(({ error }) => error !== null).length
    if (!member.watch.record(clients, atMs, { writes, errors: errors + failedPolls })) return
    bucket?.addWrites(3 * (member.watch.writesPerSecond ?? 0), 3_000)
    if (member.watch.hasCollapsed) canary?.reconnectSoon()
    const ranges = member.isReading ? [] : member.watch.takeLogRanges()
    if (ranges.length > 0) this.#ports.inBackground(() => this.#readLog(observation, member, ranges))
  }

  observe(derivation: ClusterDerivation): void {
    const members = this.#members.get(derivation.clusterId)
    for (const [nodeId, { watch, countedAtMs }] of members ?? []) {
      watch.suspend(isStoppedByCluster(derivation))
      if (derivation.atMs - countedAtMs > GAP_MS_MAX) members?.delete(nodeId)
    }
  }

  annotate(observation: NodeObservation): NodeObservation {
    const member = this.#members.get(observation.clusterId)?.get(observation.nodeId)
    if (member === undefined || observation.reachability !== 'ok') return observation
    const { verdict, writesPerSecond, isTooEarly } = member.watch
    return {
      ...observation,
      ...(member.chart &&
        writesPerSecond !== undefined && { metrics: { ...observation.metrics, [member.chart]: writesPerSecond } }),
      ...(isTooEarly && { clientWrites: { isTooEarly } }),
      ...(verdict && { clientWrites: verdict }),
    }
  }

  /** The buckets of the last minutes, also those that are not complete yet. */
  recentActivity(clusterId: string): ActivityBucket[] {
    return this.#activity.get(clusterId)?.all ?? []
  }

  isInDoubt(clusterId: string): boolean {
    return [...(this.#members.get(clusterId)?.values() ?? [])].some(({ watch }) => watch.verdict?.isInDoubt)
  }

  forget(clusterId: string): void {
    this.#members.delete(clusterId)
    this.#activity.delete(clusterId)
    this.#ports.failures.forget(clusterId)
  }

  close(): void {
    this.#closing.abort()
    for (const each of this.#activity.values()) each.closeAll()
  }

  async #readLog({ clusterId, nodeId }: NodeObservation, member: Member, ranges: readonly LogRange[]): Promise<void> {
    const { logs, hosts, engines } = this.#ports
    member.isReading = true
    try {
      const format = (await engines.engineOf(clusterId)?.loadLogs?.())?.LOGS
      if (format?.serve === undefined && hosts.placesOf(clusterId, nodeId).length === 0) return member.watch.addLog([])
      const readings: LogReading[] = []
      for (const range of ranges) {
        const excerpt = await logs.read({ clusterId, nodeId, ...range, skipsKernel: true }, this.#closing.signal)
        const reading = logReadingOf(excerpt, range, format)
        if (reading === null) break
        readings.push(reading)
      }
      member.watch.addLog(readings.length === ranges.length ? readings : [])
    } finally {
      member.isReading = false
    }
  }
}
