/** The stores of one open database, and the operations that span all of them. */
import { ActivityStore } from './activity-store'
import { AlertStore } from './alert-store'
import type { Sqlite } from './database'
import { FINGERPRINTS, readDocument, saveDocument } from './documents'
import { EventStore } from './event-store'
import { IncidentStore } from './incident-store'
import { HISTORY_LIMITS } from './limits'
import { ObservationStore } from './observation-store'
import { SampleStore } from './sample-store'
import { APPLICATION_ID, CLUSTER_TABLES, DOWNSAMPLED_VERSION } from './schema'
import { WriteStore } from './write-store'

const { deletedRowsMax } = HISTORY_LIMITS
/** The scope of the documents that say how far each cluster is downsampled. */
const DOWNSAMPLED = 'downsampled'

export class Stores {
  readonly db: Sqlite
  readonly samples: SampleStore
  readonly observations: ObservationStore
  readonly events: EventStore
  readonly alerts: AlertStore
  readonly incidents: IncidentStore
  readonly writes: WriteStore
  readonly activity: ActivityStore
  private readonly pageBytes: number
  private walBytes: number = HISTORY_LIMITS.walBytesMax

  constructor(db: Sqlite) {
    this.db = db
    this.pageBytes = Number(db.pragma('page_size', { simple: true }))
    this.samples = new SampleStore(db)
    this.observations = new ObservationStore(db)
    this.events = new EventStore(db)
    this.alerts = new AlertStore(db)
    this.incidents = new IncidentStore(db)
    this.writes = new WriteStore(db)
    this.activity = new ActivityStore(db)
  }

  /**
   * Writes what is buffered for the clusters in `due`, and removes those from it that it reaches in time. The records
   * then survive a crash of the console, but not necessarily of the machine.
   */
  flush(due: Set<string>, hasTime: () => boolean): void {
    const committed: (() => void)[] = []
    this.db.transaction(() => {
      for (const id of due) {
        for (const store of [this.samples, this.observations, this.writes, this.activity])
          committed.push(store.flush(id))
        committed.push(() => due.delete(id))
        if (!hasTime()) break
      }
    })()
    for (const done of committed) done()
  }

  /** Seals the heads that are full or old, one in each step. */
  *seal(nowMs: number): Generator<void> {
    yield* this.observations.seal(nowMs)
    yield* this.samples.seal(nowMs)
    yield* this.activity.seal(nowMs)
  }

  /** Runs the writes in one transaction, which is on disk when this returns. */
  writeDurably(writes: readonly ((stores: Stores) => void)[]): void {
    this.db.pragma('synchronous = FULL')
    try {
      this.db.transaction(() => writes.forEach((write) => write(this)))()
    } finally {
      this.db.pragma('synchronous = NORMAL')
    }
  }

  clusterIds(): Set<string> {
    return new Set([...this.samples.clusterIds(), ...this.observations.clusterIds()])
  }

  /** Returns the time of the newest observation or, without one, of the newest event or chunk. */
  newestMs(): number | null {
    return (
      this.observations.extent(null, Infinity).toMs ??
      this.number('SELECT max(at) FROM (SELECT max(at_ms) AS at FROM event UNION ALL SELECT max(to_ms) FROM times)')
    )
  }

  /** Returns the first end of a segment, a chunk or a block of activity. */
  oldestMetricMs(): number | null {
    const ofMetrics = this.number(
      `SELECT min(at) FROM (SELECT min(to_ms) AS at FROM times
       UNION ALL SELECT (SELECT to_ms FROM segment WHERE stream_id = stream.id ORDER BY from_ms LIMIT 1) FROM stream)`,
    )
    const ends = [ofMetrics, this.activity.oldestMs()].filter((each) => each !== null)
    return ends.length === 0 ? null : Math.min(...ends)
  }

  downsampledUntilMs(clusterId: string): number {
    return Number(readDocument(this.db, DOWNSAMPLED, clusterId)) || 0
  }

  /** Makes releases without downsampling refuse the file. */
  beginDownsampling(): void {
    if ((this.number('PRAGMA user_version') ?? 0) < DOWNSAMPLED_VERSION)
      this.db.pragma(`user_version = ${DOWNSAMPLED_VERSION}`)
  }

  markDownsampled(clusterId: string, untilMs: number): void {
    saveDocument(this.db, DOWNSAMPLED, clusterId, String(untilMs))
  }

  *dropRecordsBefore(cutoffMs: number): Generator<void> {
    for (const store of [this.events, this.alerts, this.incidents, this.writes])
      while (this.db.transaction(() => store.dropBefore(cutoffMs, deletedRowsMax))()) yield
  }

  *dropMetricsBefore(cutoffMs: number): Generator<void> {
    if ((this.oldestMetricMs() ?? Infinity) >= cutoffMs) return
    for (const clusterId of this.clusterIds()) {
      for (const store of [this.observations, this.samples])
        while (store.dropBefore(clusterId, cutoffMs, deletedRowsMax)) yield
      yield
    }
    while (this.activity.dropBefore(cutoffMs, deletedRowsMax)) yield
    while (this.samples.dropTimesBefore(cutoffMs, deletedRowsMax)) yield
  }

  /** Returns free pages to the file system. */
  *vacuum(): Generator<void> {
    // Moving a page also changes those that point to it.
    const pages = Math.ceil(this.walBytes / this.pageBytes / 8)
    const free = this.number('PRAGMA freelist_count') ?? 0
    for (let left = free; left > 0; left -= pages) {
      this.db.pragma(`incremental_vacuum(${pages})`)
      yield
    }
    if (free > 0) this.checkpoint()
  }

  /** Only a checkpoint shrinks the file. It does not wait for a backup that is reading. */
  checkpoint(): void {
    this.db.pragma('wal_checkpoint(PASSIVE)')
  }

  limitWal(bytes: number): void {
    if (bytes === this.walBytes) return
    this.walBytes = bytes
    this.db.pragma(`journal_size_limit = ${Math.ceil(bytes)}`)
    this.db.pragma(`wal_autocheckpoint = ${Math.min(1_000, Math.ceil(bytes / this.pageBytes / 2))}`)
  }

  /** The size of the file after a checkpoint. */
  fileBytes(): number {
    return this.pageBytes * (this.number('PRAGMA page_count') ?? 0)
  }

  usedBytes(): number {
    return this.fileBytes() - this.pageBytes * (this.number('PRAGMA freelist_count') ?? 0)
  }

  /** Writes a page without changing it. Throws if the disk takes no writes. */
  probe(): void {
    this.db.pragma(`application_id = ${APPLICATION_ID}`)
  }

  forget(clusterId: string): void {
    this.samples.forget(clusterId)
    this.observations.forget(clusterId)
    this.writes.forget(clusterId)
    this.activity.forget(clusterId)
    this.alerts.forget(clusterId)
    saveDocument(this.db, DOWNSAMPLED, clusterId, null)
    saveDocument(this.db, FINGERPRINTS, clusterId, null)
    for (const table of CLUSTER_TABLES) this.db.prepare(`DELETE FROM ${table} WHERE cluster_id = ?`).run(clusterId)
    this.incidents.dropOrphans()
  }

  close(): void {
    try {
      this.db.pragma('wal_checkpoint(TRUNCATE)')
    } finally {
      this.db.close()
    }
  }

  private number(sql: string): number | null {
    const value = this.db.prepare(sql).pluck().get()
    return typeof value === 'number' ? value : null
  }
}
