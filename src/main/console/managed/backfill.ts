/**
 * Backfills gaps in the history of clusters on remote hosts. A gap is a period in which this console recorded nothing,
 * because it was closed or asleep.
 * The hosts retain their members' observations; events and lag are derived from them as if they were live. Backfilled
 * data never raises an alert, but its failovers and crashes become incidents.
 */
import { setImmediate as nextTurn } from 'node:timers/promises'
import * as v from 'valibot'
import type { Log } from '#contract/ports'
import { t } from '#core/base'
import { unreachableObservation, type NodeObservation } from '#core/observation'
import { samplesOfLag, type Thresholds } from '#core/observe'
import { consoleEvent, GAP_EVENT_MIN_MS, recordedEvent } from '../clusters/events'
import type { History } from '../clusters/history'
import type { Leadership } from '../clusters/leadership'
import { BACKLOG_LIMITS, type RemoteHost } from '../hosts'
import { createReplay, type ClusterUpdate } from '../clusters/live'

const LIMITS = {
  /** Gaps per cluster. Every command that runs without a running console leaves one. */
  holesMax: 256,
  /** Time until every member has reported once. Changes seen before that are artifacts of the replay. */
  warmUpMs: 2 * BACKLOG_LIMITS.askEveryMs,
  retryAfterMs: 5_000,
  /** After this many attempts in which only some hosts responded, the gap is filled without the others. */
  partialTriesMax: 6,
  /** Observations per write. */
  batchLength: 192,
} as const

const gapsSchema = v.fallback(v.array(v.object({ fromMs: v.number(), toMs: v.number() })), [])
type Gap = v.InferOutput<typeof gapsSchema>[number]

export interface RemoteMember {
  readonly nodeId: string
  readonly port: number
  readonly host: Pick<RemoteHost, 'address' | 'via' | 'backlog'>
}

export interface BackfillOptions {
  readonly history: History
  /** Returns the members of a cluster that run on remote hosts. */
  readonly members: (clusterId: string) => readonly RemoteMember[]
  readonly thresholds: (clusterId: string) => Thresholds
  readonly leadership: Pick<Leadership, 'add'>
  /** Called once the history has the whole of a gap. */
  readonly onFilled: (clusterId: string, gap: Gap) => void
  readonly nowMs: () => number
  readonly log: Pick<Log, 'error'>
}

interface Progress {
  recordedAtMs: number | null
  /** Of that record. */
  graceMs?: number
  /** Time of the next attempt, on the `nowMs` clock. Infinity if there is no gap. */
  dueAtMs: number
  isFilling: boolean
  partialTries: number
}

interface BacklogSource {
  readonly member: RemoteMember
  readonly rest: ReturnType<RemoteHost['backlog']>
  next: IteratorResult<NodeObservation, boolean>
}

const isDisconnected = ({ next }: BacklogSource): boolean => next.value === false
const timeOf = ({ next }: BacklogSource): number => (next.done === true ? Infinity : next.value.atMs)

export class Backfill {
  private readonly options: BackfillOptions
  private readonly clusters = new Map<string, Progress>()

  constructor(options: BackfillOptions) {
    this.options = options
  }

  /** Detects a gap and starts filling it. Call before a live observation is recorded. */
  beforeRecord({ clusterId, atMs, source, reachability, graceMs = 0 }: NodeObservation): void {
    const { history, members, thresholds, nowMs, log } = this.options
    if (source.path !== 'ssh' || members(clusterId).length === 0) return
    const maxIntervalMs = this.clusters.has(clusterId) ? thresholds(clusterId).staleAfterMs : 0
    const progress = this.progressOf(clusterId)
    if (progress.recordedAtMs !== null && atMs - progress.recordedAtMs > maxIntervalMs + (progress.graceMs ?? 0)) {
      history.closeSegments(clusterId)
      this.saveGaps(clusterId, [...this.loadGaps(clusterId), { fromMs: progress.recordedAtMs, toMs: atMs }])
      progress.dueAtMs = 0
    }
    progress.recordedAtMs = atMs
    progress.graceMs = graceMs
    // The hosts of a stopped cluster are not contacted.
    if (reachability === 'stopped' || progress.isFilling || nowMs() < progress.dueAtMs) return
    progress.isFilling = true
    // An unexpected error is not retried until the console restarts.
    void this.fillAll(clusterId, progress).catch((error: unknown) =>
      log.error(`The history of ${clusterId} could not be backfilled: ${String(error)}`),
    )
  }

  forget(clusterId: string): void {
    if (this.clusters.delete(clusterId)) this.options.history.documents('holes').remove(clusterId)
  }

  /** Stops backfilling. The remaining gaps are resumed at the next start. */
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

  /** Returns the gaps that are still within the hosts' retention, oldest first. */
  private loadGaps(clusterId: string): Gap[] {
    const all = v.parse(gapsSchema, this.options.history.documents('holes').get(clusterId))
    return all.filter(({ fromMs, toMs }) => toMs > Math.max(fromMs, this.options.nowMs() - BACKLOG_LIMITS.keptMs))
  }

  private saveGaps(clusterId: string, gaps: readonly Gap[]): void {
    this.options.history.documents('holes').put(clusterId, gaps.slice(-LIMITS.holesMax))
  }

  private async fillAll(clusterId: string, progress: Progress): Promise<void> {
    for (const gap of this.loadGaps(clusterId)) if (!(await this.fill(clusterId, gap, progress))) break
    const isDone = this.loadGaps(clusterId).length === 0
    Object.assign(
      progress,
      { isFilling: false },
      isDone ? { dueAtMs: Infinity, partialTries: 0 } : { dueAtMs: this.options.nowMs() + LIMITS.retryAfterMs },
    )
  }

  /** Fills one gap. Returns false if the rest of it must be retried later. */
  private async fill(clusterId: string, gap: Gap, progress: Progress): Promise<boolean> {
    const { history, members, thresholds, nowMs } = this.options
    const sources = await Promise.all(
      members(clusterId).map(async (member): Promise<BacklogSource> => {
        const rest = member.host.backlog(
          `${clusterId}/${member.nodeId}`,
          Math.max(gap.fromMs, nowMs() - BACKLOG_LIMITS.keptMs) - LIMITS.warmUpMs,
          nowMs,
        )
        return { member, rest, next: await rest.next() }
      }),
    )
    const before = history.moment(clusterId, gap.fromMs)
    const replay = createReplay(clusterId, before.ok ? before.value.expected : [], thresholds(clusterId))
    const firstAtMs = Math.min(...sources.map(timeOf))
    const unrecorded = sources.filter((each) => timeOf(each) >= gap.toMs).map(({ member }) => member)
    let batch: ClusterUpdate[] = []
    let isWarm = false
    for (;;) {
      if (this.clusters.get(clusterId) !== progress || sources.every(isDisconnected)) return false
      if (sources.some(isDisconnected) && (progress.partialTries += 1) <= LIMITS.partialTriesMax) return false
      const source = sources.reduce((first, each) => (timeOf(each) < timeOf(first) ? each : first))
      if (source.next.done === true || timeOf(source) >= gap.toMs) break
      const update = replay(sanitizeObservation(clusterId, source.member, source.next.value))
      const { atMs, observations } = update.moment
      if (atMs > gap.fromMs) batch.push(isWarm ? update : { ...update, events: [] })
      isWarm ||= observations.length === sources.length || atMs - firstAtMs >= LIMITS.warmUpMs
      if (batch.length >= LIMITS.batchLength) {
        this.write(clusterId, batch, { ...gap, fromMs: atMs })
        batch = []
      }
      await nextTurn()
      source.next = await source.rest.next()
    }
    this.write(clusterId, batch, { ...gap, fromMs: gap.toMs })
    this.recordGapEvent(clusterId, { ...gap, fromMs: Math.max(gap.fromMs, firstAtMs) }, unrecorded)
    this.options.onFilled(clusterId, gap)
    return true
  }

  /**
   * Records the gap as an event. A restarted host has lost its backlog, so its member is recorded as unknown, not as
   * unreachable.
   */
  private recordGapEvent(clusterId: string, { fromMs, toMs }: Gap, unrecorded: readonly RemoteMember[]): void {
    const { history } = this.options
    if (toMs - fromMs < GAP_EVENT_MIN_MS) return
    history.recordPast(
      clusterId,
      unrecorded.map((member) =>
        unreachableObservation(
          { ...identityOf(clusterId, member), atMs: fromMs + 1 },
          'unknown',
          t`The member’s host has no record of this period.`,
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

  /** Writes a batch. The `remaining` gap is saved first: a crash may lose a batch, but never records one twice. */
  private write(clusterId: string, batch: readonly ClusterUpdate[], remaining: Gap): void {
    const { history } = this.options
    this.saveGaps(
      clusterId,
      this.loadGaps(clusterId).map((each) => (each.toMs === remaining.toMs ? remaining : each)),
    )
    const reports = batch.flatMap(({ observations }) => observations)
    history.recordPast(clusterId, reports)
    this.options.leadership.add(clusterId, { kind: 'backfilled', reports })
    history.recordSamples(
      clusterId,
      batch.flatMap(({ derivation }) => samplesOfLag(derivation)),
    )
    history.recordEvents(batch.flatMap(({ events }) => events.map(recordedEvent)))
  }
}

const identityOf = (clusterId: string, { nodeId, port, host }: RemoteMember) =>
  ({ clusterId, nodeId, name: nodeId, source: { endpoint: `${host.address}:${port}`, path: host.via } }) as const

/**
 * Forces the member's identity, because a host may report only on its own member. Alarm proofs are unverified and are
 * dropped; the alarms stay.
 */
const sanitizeObservation = (clusterId: string, member: RemoteMember, reported: NodeObservation): NodeObservation => ({
  ...reported,
  ...identityOf(clusterId, member),
  alarms: reported.alarms.map(({ proof: _proof, ...alarm }) => alarm),
})
