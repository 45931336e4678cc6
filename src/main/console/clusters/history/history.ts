/**
 * The console's history: records observations, samples, events, alerts and incidents, and serves queries about the
 * past.
 */
import { CONSOLE_MESSAGES } from '#contract/console-messages'
import { statSync } from 'node:fs'
import { dailyAvailability, type Span, type WriteState } from '#contract/availability'
import type { AlertState } from '#contract/health'
import type { EventFilter, HistoryExtent, RecordedEvent, SeriesPoints } from '#contract/history'
import type { ActivityBucket } from '#core/activity'
import { diff, ok, UNIT_MS, type Result } from '#core/base'
import type { ClusterMoment, ExpectedMember, NodeObservation } from '#core/observation'
import { renderMessage, samplesOf, type Sample, type LocalizedMessage } from '#core/observe'
import { GroupCompactor } from './group-compaction'
import { checkNativeModule } from './database'
import { documentText, FINGERPRINTS, readDocument, saveDocument, type Documents } from './documents'
import { matches, type MessageFormatter } from './event-store'
import { exportEvents, type Names } from './export'
import type { IncidentQuery, StoredIncident } from './incident-store'
import { HistoryWriter, type HistoryLog } from './writer'
import { HISTORY_LIMITS } from './limits'
import { expectedAt, recordingOf, type Recording } from './observation-reader'
import { fullMomentAt, type Past, type PastRead } from './reading/past'
import { ReadWorker } from './reading/read-worker'
import { READS } from './reading/reads'
import type { SeriesQuery } from './sample-store'
import { Scheduler } from './scheduler'
import type { Stores } from './stores'
import { Upkeep, type Retention } from './upkeep'
import { volumeOf, type Volume } from './volume'

export interface HistoryOptions {
  readonly file: string
  /** Path of a database module built for this runtime, or null for the package's own. */
  readonly nativeBinding?: string | null
  /** The built `history-worker.ts`. Without it, every read runs on this thread. */
  readonly workerEntry?: string | undefined
  /** Returns milliseconds since the Unix epoch. */
  readonly now: () => number
  /** A monotonic clock. */
  readonly runningMs?: () => number
  /** Default: the volume of `file`. */
  readonly volume?: () => Volume | null
  readonly log: HistoryLog
  /** Renders a message as text. The default has no messages for engine rules. */
  readonly formatMessage?: MessageFormatter
  /** The interval of the scheduler's turns. If null, the caller must call `tick`. */
  readonly flushEveryMs?: number | null
}

export interface HistoryStatus {
  readonly recording: boolean
  /** Notices for the user: why less or nothing is being recorded, and that a file was moved aside. */
  readonly notices: readonly LocalizedMessage[]
}

export type NewEvent = Omit<RecordedEvent, 'id'>

/** The alert storage of the history, used by the health domain. */
export interface AlertHistory {
  open(): readonly AlertState[]
  /** Saves the current state of each alert, and the transition to it. Returns true if they are on disk. */
  save(alerts: readonly AlertState[], atMs: number): boolean
  resolved(clusterId: string | null, sinceMs: number, limit: number): readonly AlertState[]
  at(clusterId: string | null, atMs: number): readonly AlertState[]
}

const EVENT_IDS_PER_MS = 8

export class History {
  private readonly options: HistoryOptions
  private readonly formatMessage: MessageFormatter
  private readonly writer: HistoryWriter
  private readonly statusListeners = new Set<() => void>()
  private readonly eventListeners = new Set<(event: RecordedEvent) => void>()
  private readonly expected = new Map<string, readonly ExpectedMember[]>()
  private readonly compactors = new Map<string, GroupCompactor>()
  private readonly scheduler: Scheduler
  private readonly worker: ReadWorker | null
  private readonly cache: Past['cache'] = {}
  private lastEventId = 0
  private retention: Retention | null = null
  private upkeep: Upkeep | null = null

  constructor(options: HistoryOptions) {
    this.formatMessage = options.formatMessage ?? ((sentence) => renderMessage(sentence, CONSOLE_MESSAGES))
    this.options = options
    const { file, now, log, runningMs = () => performance.now(), volume = () => volumeOf(file) } = options
    this.writer = new HistoryWriter({
      file,
      now,
      log,
      nativeBinding: options.nativeBinding ?? null,
      onChange: () => this.publishStatus(),
      onNewFile: (stores) => {
        this.expected.clear()
        this.upkeep = new Upkeep(stores, {
          now,
          runningMs,
          volume,
          log: (text) => log.info(text),
          onNotice: () => this.publishStatus(),
        })
      },
    })
    this.worker = options.workerEntry === undefined ? null : new ReadWorker(options.workerEntry, log)
    this.scheduler = new Scheduler(
      this.writer,
      [(stores) => this.seal(stores), () => this.drop('expire'), () => this.downsample(), () => this.drop('trim')],
      options.flushEveryMs === undefined ? HISTORY_LIMITS.turnMs : options.flushEveryMs,
    )
  }

  readonly alerts: AlertHistory = {
    open: () => this.readOr([], (stores) => stores.alerts.open()),
    save: (alerts, atMs) => this.saveAll(alerts, (stores, alert) => stores.alerts.save(alert, atMs)),
    resolved: (clusterId, sinceMs, limit) =>
      this.readOr([], (stores) => stores.alerts.resolved(clusterId, sinceMs, limit)),
    at: (clusterId, atMs) => this.readOr([], (stores) => stores.alerts.at(clusterId, atMs)),
  }

  readonly incidents = {
    open: () => this.readOr([], (stores) => stores.incidents.open()),
    list: (query: IncidentQuery, known?: ReadonlyMap<string, unknown>) =>
      this.readOr([], (stores) => stores.incidents.list(query, known)),
    get: (id: string) => this.readOr(undefined, (stores) => stores.incidents.get(id)),
    save: (incident: StoredIncident) =>
      this.saveAll([incident], (stores) => {
        stores.incidents.save(incident)
        stores.incidents.saveRevision(incident, this.options.now())
      }),
    delete: (incident: StoredIncident) => this.saveAll([incident], (stores) => stores.incidents.delete(incident.id)),
    capture: (id: string) => this.readOr(undefined, (stores) => stores.incidents.capture(id)),
    saveCapture: (incident: StoredIncident, capture: object) =>
      this.saveAll([incident], (stores) => stores.incidents.saveCapture(incident.id, capture)),
  }

  /** These never expire. The caller validates what it reads. */
  readonly fingerprints = {
    get: (clusterId: string): string =>
      String(this.readOr(null, ({ db }) => readDocument(db, FINGERPRINTS, clusterId))),
    save: (clusterId: string, packed: string): void =>
      void this.writer.writeDurably(({ db }) => saveDocument(db, FINGERPRINTS, clusterId, JSON.stringify(packed))),
  }

  readonly writes = {
    observe: (clusterId: string, atMs: number, state: WriteState, gapMs: number): void =>
      this.scheduler.schedule(
        clusterId,
        this.readOr(false, ({ writes }) => writes.observe(clusterId, atMs, state, gapMs)),
      ),
    backdate: (clusterId: string, sinceMs: number, state?: WriteState): void =>
      this.readOr(undefined, ({ writes }) => writes.backdate(clusterId, sinceMs, state)),
    gaps: (clusterId: string | null, range: Span): Span[] =>
      this.readOr([], ({ writes }) => writes.gaps(clusterId, range)),
    availability: (clusterId: string, boundaries: readonly number[]) => {
      const span = { fromMs: boundaries[0] ?? 0, toMs: boundaries.at(-1) ?? 0 }
      return this.writer.read(({ writes }) => dailyAvailability(writes.list(clusterId, span), boundaries))
    },
  }

  /**
   * Reads on the worker, which sees all that was recorded before. While the disk takes no writes, only this thread has
   * the newest records, and reads by itself. The synchronous queries are for what is small.
   */
  readonly read = async <Input, Output, Code extends string>(
    read: PastRead<Input, Output, Code>,
    input: Input,
    signal?: AbortSignal,
  ): Promise<Result<Output, Code | 'unavailable'>> => {
    const { file, nativeBinding = null } = this.options
    const clusterIds = read.clusterIds(input)
    if (this.worker === null || !this.writer.flush(new Set(clusterIds), () => true)) return this.readHere(read, input)
    const reply = await this.worker.read({ file, nativeBinding, name: read.name, clusterIds, input }, signal)
    return (reply as Result<Output, Code | 'unavailable'> | null) ?? this.readHere(read, input)
  }

  status(): HistoryStatus {
    const { diskError, replacedFileNotice } = this.writer
    const notices = [replacedFileNotice, this.retention && this.upkeep?.notice(this.retention)].flatMap(
      (each) => each ?? [],
    )
    if (diskError === 'full') notices.push({ key: 'notice.history.disk-full', parameters: {} })
    else if (diskError !== null)
      notices.push({ key: 'notice.history.not-writable', parameters: { file: this.options.file } })
    return { recording: diskError === null, notices }
  }

  /** Subscribes to status changes. */
  onStatus(listener: () => void): () => void {
    this.statusListeners.add(listener)
    return () => this.statusListeners.delete(listener)
  }

  /** Commits the events, alerts and incidents that `work` records in one transaction, before returning. */
  batch(work: () => void): void {
    this.writer.batch(work)
  }

  /**
   * Records an observation and its samples. For a member with many groups, only the groups in `withMetrics` retain
   * their metrics.
   */
  record(observation: NodeObservation, withMetrics: ReadonlySet<string> = new Set()): void {
    const compactor = this.compactors.get(observation.clusterId) ?? new GroupCompactor()
    this.compactors.set(observation.clusterId, compactor)
    this.append(observation.clusterId, compactor.compact(observation, withMetrics), samplesOf(observation))
  }

  /**
   * Closes the open segments of a cluster, so that `recordPast` can later fill the gap between them and the next
   * observation.
   */
  closeSegments(clusterId: string): void {
    this.writer.read((stores) => stores.observations.closeSegments(clusterId))
    this.scheduler.schedule(clusterId, true)
  }

  /** Records observations, oldest first, for a gap that follows `closeSegments`. */
  recordPast(clusterId: string, observations: readonly NodeObservation[]): void {
    this.writer.writeDurably((stores) => stores.observations.insert(clusterId, observations))
    this.recordSamples(
      clusterId,
      observations.flatMap((each) => samplesOf(each)),
    )
  }

  /** Records additional samples, such as load and computed lag. */
  recordSamples(clusterId: string, samples: readonly Sample[]): void {
    if (samples.length > 0) this.append(clusterId, null, samples)
  }

  recordActivity(clusterId: string, bucket: ActivityBucket): void {
    this.writer.read(({ activity }) => activity.append(clusterId, bucket))
    this.scheduler.schedule(clusterId, false)
  }

  /** Empty if the history cannot be read. */
  activityBefore(clusterId: string, toMs: number): ActivityBucket[] {
    const read = this.writer.read(({ activity }) => activity.latestBefore(clusterId, toMs))
    return read.ok ? read.value : []
  }

  /** Records the expected members of a cluster from now on. Cheap if they are unchanged. */
  recordExpected(clusterId: string, atMs: number, expected: readonly ExpectedMember[]): void {
    if (diff(this.expected.get(clusterId), expected) === undefined) return
    this.expected.set(clusterId, expected)
    this.writer.writeDurably((stores) => stores.observations.recordExpected(clusterId, atMs, expected))
  }

  /** Records events. They are on disk when this returns or, after a disk error, as soon as possible. */
  recordEvents(events: readonly NewEvent[]): readonly RecordedEvent[] {
    if (events.length === 0) return []
    if (this.lastEventId === 0) this.lastEventId = this.firstEventId()
    const recorded = events.map((event) => ({ id: ++this.lastEventId, ...event }))
    this.saveAll(recorded, (stores, event) => stores.events.insert(event, this.formatMessage))
    for (const event of recorded) this.eventListeners.forEach((listener) => listener(event))
    return recorded
  }

  extent(clusterId: string | null): Result<HistoryExtent, 'unavailable'> {
    return this.writer.read((stores) => {
      const downsampled = clusterId === null && this.upkeep?.downsampledSpan()
      // A clock that was ahead for a while has left records in the future.
      const extent = stores.observations.extent(clusterId, this.options.now() + UNIT_MS.h)
      return downsampled ? { ...extent, downsampled } : extent
    })
  }

  series(query: SeriesQuery): Result<readonly SeriesPoints[], 'unavailable'> {
    return this.writer.read((stores) => stores.samples.query(query))
  }

  moment(clusterId: string, atMs: number): Result<ClusterMoment, 'unavailable'> {
    return this.readHere(READS.moment, { clusterId, atMs })
  }

  expectedAt(clusterId: string, atMs: number): readonly ExpectedMember[] {
    return this.readOr([], ({ observations }) => expectedAt(observations, clusterId, atMs))
  }

  /** Returns the moment with all groups, which may be too large for a message. */
  fullMoment(clusterId: string, atMs: number): Result<ClusterMoment, 'unavailable'> {
    return this.writer.read((stores) => fullMomentAt(stores, clusterId, atMs))
  }

  recording(
    clusterId: string,
    fromMs: number,
    toMs: number,
    changesMax: number,
    groupId?: string,
  ): Result<Recording, 'unavailable'> {
    return this.writer.read((stores) => recordingOf(stores.observations, clusterId, fromMs, toMs, changesMax, groupId))
  }

  events(
    filter: EventFilter,
    beforeId: number | null,
    limit: number,
  ): Result<{ events: readonly RecordedEvent[]; more: boolean }, 'unavailable'> {
    return this.writer.read((stores) => stores.events.list(filter, beforeId, limit))
  }

  async exportEvents(
    filter: EventFilter,
    format: 'csv' | 'ndjson',
    names?: Names,
  ): Promise<Result<{ text: string; rows: number; truncated: boolean }, 'unavailable'>> {
    const found = await this.read(READS.events, { filter, beforeId: null, limit: HISTORY_LIMITS.exportRowsMax })
    if (!found.ok) return found
    return ok(await exportEvents(found.value.events, found.value.more, format, this.formatMessage, names))
  }

  /** For copying a part of the history in or out. `work` blocks the console, so it must be short. */
  withStores<Value>(work: (stores: Stores) => Value): Result<Value, 'unavailable'> {
    return this.writer.read(work)
  }

  /** Subscribes to events as they are recorded. Returns the unsubscribe function. */
  tail(filter: EventFilter, listener: (event: RecordedEvent) => void): () => void {
    const filtered = (event: RecordedEvent): void => {
      if (matches(event, filter, this.formatMessage)) listener(event)
    }
    this.eventListeners.add(filtered)
    return () => this.eventListeners.delete(filtered)
  }

  documents(scope: string): Documents {
    const memory = this.writer.documents
    const write = (key: string, value: string | null): boolean =>
      this.writer.writeDurably((stores) => saveDocument(stores.db, scope, key, value))
    return {
      get: (key) => memory.read(scope, key),
      keys: () => memory.keys(scope),
      put: (key, value) => {
        const text = documentText(value)
        memory.set(scope, key, text)
        return write(key, text)
      },
      remove: (key) => {
        memory.set(scope, key, null)
        return write(key, null)
      },
    }
  }

  /**
   * Sets the age at which everything is deleted, and the size above which the oldest metrics are. Until this is called,
   * nothing is deleted or downsampled.
   */
  setRetention(days: number, bytesMax: number | null = null): void {
    if (days === this.retention?.days && bytesMax === this.retention.bytesMax) return
    this.retention = { days, bytesMax }
    this.scheduler.restartJobs()
    this.publishStatus()
  }

  /** Deletes all data of a cluster. */
  forget(clusterId: string): void {
    this.expected.delete(clusterId)
    this.compactors.delete(clusterId)
    this.scheduler.forget(clusterId)
    this.writer.writeDurably((stores) => stores.forget(clusterId))
  }

  /** Returns the size of the file and its WAL, or null while nothing is being recorded. */
  bytes(): number | null {
    if (this.writer.diskError !== null) return null
    return ['', '-wal'].reduce(
      (sum, suffix) => sum + (statSync(this.options.file + suffix, { throwIfNoEntry: false })?.size ?? 0),
      0,
    )
  }

  /** Does at once all the work that is otherwise scheduled: flushing, sealing and upkeep. */
  tick(): void {
    this.scheduler.runAll()
  }

  close(): void {
    this.worker?.close()
    this.scheduler.close()
    this.writer.close()
  }

  private append(clusterId: string, observation: NodeObservation | null, samples: readonly Sample[]): void {
    this.scheduler.schedule(clusterId, this.writer.append(clusterId, observation, samples))
  }

  /** Saves records durably, and has the metrics that led to them flushed. */
  private saveAll<Saved extends { readonly clusterId: string | null }>(
    records: readonly Saved[],
    save: (stores: Stores, record: Saved) => void,
  ): boolean {
    for (const { clusterId } of records) if (clusterId !== null) this.scheduler.schedule(clusterId, true)
    return this.writer.writeDurably((stores) => records.forEach((record) => save(stores, record)))
  }

  private *seal(stores: Stores): Generator<void> {
    if (this.writer.diskError === null) yield* stores.seal(this.options.now())
  }

  /** Deletion is also tried on a full disk, where it may be the cure. */
  private *drop(job: 'expire' | 'trim'): Generator<void> {
    if (this.upkeep === null || this.retention === null) return
    if (this.writer.diskError === null || this.writer.diskError === 'full') yield* this.upkeep[job](this.retention)
  }

  private *downsample(): Generator<void> {
    if (this.upkeep !== null && this.writer.diskError === null) yield* this.upkeep.downsample()
  }

  private publishStatus(): void {
    this.statusListeners.forEach((each) => each())
  }

  /**
   * Returns a base for new event IDs: the highest ID in the file or, if that is unreadable, a clock-based value above
   * all earlier IDs, provided that the clock only moves forward.
   */
  private firstEventId(): number {
    const last = this.readOr(null, (stores) => stores.events.lastId())
    return last ?? Math.floor(this.options.now()) * EVENT_IDS_PER_MS
  }

  private readHere<Input, Output, Code extends string>(
    { run }: PastRead<Input, Output, Code>,
    input: Input,
  ): Result<Output, Code | 'unavailable'> {
    const { cache } = this
    const result = this.writer.read(({ observations, samples, events, activity }) =>
      run({ observations, samples, events, activity, cache }, input),
    )
    return result.ok ? result.value : result
  }

  private readOr<Value>(fallback: Value, work: Parameters<typeof this.writer.read<Value>>[0]): Value {
    const result = this.writer.read(work)
    return result.ok ? result.value : fallback
  }
}

/**
 * Opens the history, or a new one if the file is unusable (see `status().notices`). A disk error is not a failure: the
 * history then records nothing, reports that, and retries. Fails only if the database module cannot be loaded.
 */
export function openHistory(options: HistoryOptions): Result<History, 'no-database'> {
  const loaded = checkNativeModule(options.nativeBinding ?? null)
  return loaded.ok ? ok(new History(options)) : loaded
}
