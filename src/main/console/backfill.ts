/**
 * Fills the holes in the history of clusters on other hosts. A hole is a time in which this console recorded nothing,
 * because it was closed or asleep. The hosts keep what their members said; events and lag are derived from that as if
 * it came live. No alert comes of the past.
 */
import { setImmediate as nextTurn } from 'node:timers/promises'
import * as v from 'valibot'
import type { Log } from '../../contract/ports'
import { silentObservation, type NodeObservation } from '../../core/observation'
import { samplesOfLag, type Thresholds } from '../../core/observe'
import { consoleEvent, GAP_TOLD_FROM_MS, recordedEvent } from './events'
import type { History } from './history'
import { BACKLOG_LIMITS, type RemoteHost } from './hosts'
import { createReplay, type Settled } from './live'

const LIMITS = {
  /** Of one cluster; each command without a running console leaves a hole behind it. */
  holesMax: 256,
  /** Every member has spoken after this long. Until all have, the cluster only seems to change. */
  warmUpMs: 2 * BACKLOG_LIMITS.askEveryMs,
  retryAfterMs: 5_000,
  /** After this many tries that only some hosts answered, the hole is filled without the others. */
  partialTriesMax: 6,
  /** Observations that are written together. */
  batchLength: 192,
} as const

const holesSchema = v.fallback(v.array(v.object({ fromMs: v.number(), toMs: v.number() })), [])
type Hole = v.InferOutput<typeof holesSchema>[number]

export interface KeptMember {
  readonly nodeId: string
  readonly port: number
  readonly host: Pick<RemoteHost, 'address' | 'via' | 'backlog'>
}

export interface BackfillOptions {
  readonly history: History
  /** Returns the members of a cluster that run on other hosts. */
  readonly members: (clusterId: string) => readonly KeptMember[]
  readonly thresholds: (clusterId: string) => Thresholds
  readonly nowMs: () => number
  readonly log: Pick<Log, 'error'>
}

interface Progress {
  recordedAtMs: number | null
  /** By `nowMs`; Infinity if there is no hole. */
  dueAtMs: number
  isFilling: boolean
  partialTries: number
}

interface Source {
  readonly member: KeptMember
  readonly rest: ReturnType<RemoteHost['backlog']>
  next: IteratorResult<NodeObservation, boolean>
}

const isLost = ({ next }: Source): boolean => next.value === false
const timeOf = ({ next }: Source): number => (next.done === true ? Infinity : next.value.atMs)

export class Backfill {
  private readonly options: BackfillOptions
  private readonly clusters = new Map<string, Progress>()

  constructor(options: BackfillOptions) {
    this.options = options
  }

  /** Call before a live observation is recorded. */
  heard({ clusterId, atMs, source, reachability }: NodeObservation): void {
    const { history, members, thresholds, nowMs, log } = this.options
    if (source.path !== 'ssh' || members(clusterId).length === 0) return
    const usualMs = this.clusters.has(clusterId) ? thresholds(clusterId).staleAfterMs : 0
    const progress = this.progressOf(clusterId)
    if (progress.recordedAtMs !== null && atMs - progress.recordedAtMs > usualMs) {
      history.breakOff(clusterId)
      this.keepHoles(clusterId, [...this.holes(clusterId), { fromMs: progress.recordedAtMs, toMs: atMs }])
      progress.dueAtMs = 0
    }
    progress.recordedAtMs = atMs
    // The hosts of a stopped cluster are left alone.
    if (reachability === 'stopped' || progress.isFilling || nowMs() < progress.dueAtMs) return
    progress.isFilling = true
    // After an error that nothing expected, only the next console tries again.
    void this.fillAll(clusterId, progress).catch((error: unknown) =>
      log.error(`The history of ${clusterId} could not be filled: ${String(error)}`),
    )
  }

  forget(clusterId: string): void {
    if (this.clusters.delete(clusterId)) this.options.history.documents('holes').remove(clusterId)
  }

  /** The next console goes on with what is left. */
  close(): void {
    this.clusters.clear()
  }

  private progressOf(clusterId: string): Progress {
    const known = this.clusters.get(clusterId)
    if (known !== undefined) return known
    const extent = this.options.history.extent(clusterId)
    const progress = {
      recordedAtMs: extent.ok ? extent.value.toMs : null,
      dueAtMs: 0,
      isFilling: false,
      partialTries: 0,
    }
    this.clusters.set(clusterId, progress)
    return progress
  }

  /** Those that hosts may still know of, oldest first. */
  private holes(clusterId: string): Hole[] {
    const all = v.parse(holesSchema, this.options.history.documents('holes').get(clusterId))
    return all.filter(({ fromMs, toMs }) => toMs > Math.max(fromMs, this.options.nowMs() - BACKLOG_LIMITS.keptMs))
  }

  private keepHoles(clusterId: string, holes: readonly Hole[]): void {
    this.options.history.documents('holes').put(clusterId, holes.slice(-LIMITS.holesMax))
  }

  private async fillAll(clusterId: string, progress: Progress): Promise<void> {
    for (const hole of this.holes(clusterId)) if (!(await this.fill(clusterId, hole, progress))) break
    const isDone = this.holes(clusterId).length === 0
    Object.assign(
      progress,
      { isFilling: false },
      isDone ? { dueAtMs: Infinity, partialTries: 0 } : { dueAtMs: this.options.nowMs() + LIMITS.retryAfterMs },
    )
  }

  /** Returns false if the rest of the hole has to wait. */
  private async fill(clusterId: string, hole: Hole, progress: Progress): Promise<boolean> {
    const { history, members, thresholds, nowMs } = this.options
    const sources = await Promise.all(
      members(clusterId).map(async (member): Promise<Source> => {
        const rest = member.host.backlog(
          `${clusterId}/${member.nodeId}`,
          Math.max(hole.fromMs, nowMs() - BACKLOG_LIMITS.keptMs) - LIMITS.warmUpMs,
          nowMs,
        )
        return { member, rest, next: await rest.next() }
      }),
    )
    const before = history.moment(clusterId, hole.fromMs)
    const replay = createReplay(clusterId, before.ok ? before.value.expected : [], thresholds(clusterId))
    const firstAtMs = Math.min(...sources.map(timeOf))
    const unrecorded = sources.filter((each) => timeOf(each) >= hole.toMs).map(({ member }) => member)
    let batch: Settled[] = []
    let isWarm = false
    for (;;) {
      if (this.clusters.get(clusterId) !== progress || sources.every(isLost)) return false
      if (sources.some(isLost) && (progress.partialTries += 1) <= LIMITS.partialTriesMax) return false
      const source = sources.reduce((first, each) => (timeOf(each) < timeOf(first) ? each : first))
      if (source.next.done === true || timeOf(source) >= hole.toMs) break
      const settled = replay(asSaidBy(clusterId, source.member, source.next.value))
      const { atMs, observations } = settled.moment
      if (atMs > hole.fromMs) batch.push(isWarm ? settled : { ...settled, events: [] })
      isWarm ||= observations.length === sources.length || atMs - firstAtMs >= LIMITS.warmUpMs
      if (batch.length >= LIMITS.batchLength) {
        this.write(clusterId, batch, { ...hole, fromMs: atMs })
        batch = []
      }
      await nextTurn()
      source.next = await source.rest.next()
    }
    this.write(clusterId, batch, { ...hole, fromMs: hole.toMs })
    this.tell(clusterId, { ...hole, fromMs: Math.max(hole.fromMs, firstAtMs) }, unrecorded)
    return true
  }

  /**
   * A host that was restarted has lost its backlog. Its member must not pass for one that was asked and stayed silent.
   */
  private tell(clusterId: string, { fromMs, toMs }: Hole, unrecorded: readonly KeptMember[]): void {
    const { history } = this.options
    if (toMs - fromMs < GAP_TOLD_FROM_MS) return
    history.recordPast(
      clusterId,
      unrecorded.map((member) =>
        silentObservation(
          { ...identityOf(clusterId, member), atMs: fromMs + 1 },
          'unknown',
          'Its host has no record of this time.',
        ),
      ),
    )
    const names = unrecorded.map(({ nodeId }) => nodeId).join(', ')
    history.recordEvents([
      consoleEvent(
        'console-gap',
        `event.console-gap-${names === '' ? 'filled' : 'partial'}`,
        { atMs: toMs, clusterId },
        { forMs: toMs - fromMs, names },
      ),
    ])
  }

  /** What is `left` of the hole is kept first: a crash may lose a batch, but records none twice. */
  private write(clusterId: string, batch: readonly Settled[], left: Hole): void {
    const { history } = this.options
    this.keepHoles(
      clusterId,
      this.holes(clusterId).map((each) => (each.toMs === left.toMs ? left : each)),
    )
    history.recordPast(
      clusterId,
      batch.flatMap(({ observations }) => observations),
    )
    history.recordSamples(
      clusterId,
      batch.flatMap(({ derivation }) => samplesOfLag(derivation)),
    )
    history.recordEvents(batch.flatMap(({ events }) => events.map(recordedEvent)))
  }
}

const identityOf = (clusterId: string, { nodeId, port, host }: KeptMember) =>
  ({ clusterId, nodeId, name: nodeId, source: { endpoint: `${host.address}:${port}`, path: host.via } }) as const

/**
 * A host speaks for its own member only. Nobody has checked a proof that it passes on, so only the accusation stays.
 */
const asSaidBy = (clusterId: string, member: KeptMember, said: NodeObservation): NodeObservation => ({
  ...said,
  ...identityOf(clusterId, member),
  alarms: said.alarms.map(({ proof: _proof, ...alarm }) => alarm),
})
