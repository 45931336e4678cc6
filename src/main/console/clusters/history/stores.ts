/** The stores of one open database, and the operations that span all of them. */
import { AlertStore } from './alert-store'
import type { Sqlite } from './database'
import { EventStore } from './event-store'
import { IncidentStore } from './incident-store'
import { HISTORY_LIMITS } from './limits'
import { ObservationStore } from './observation-store'
import { SampleStore } from './sample-store'
import { CLUSTER_TABLES } from './schema'

export class Stores {
  readonly db: Sqlite
  readonly samples: SampleStore
  readonly observations: ObservationStore
  readonly events: EventStore
  readonly alerts: AlertStore
  readonly incidents: IncidentStore

  constructor(db: Sqlite) {
    this.db = db
    this.samples = new SampleStore(db)
    this.observations = new ObservationStore(db)
    this.events = new EventStore(db)
    this.alerts = new AlertStore(db)
    this.incidents = new IncidentStore(db)
  }

  /**
   * Writes the samples and observations of the clusters in `due`, and removes those from it that it reaches in time.
   * They then survive a crash of the console, but not necessarily of the machine.
   */
  flush(due: Set<string>, hasTime: () => boolean): void {
    const committed: (() => void)[] = []
    this.db.transaction(() => {
      for (const id of due) {
        committed.push(this.samples.flush(id), this.observations.flush(id), () => due.delete(id))
        if (!hasTime()) break
      }
    })()
    for (const done of committed) done()
  }

  /** Seals the heads that are full or old, one in each step. */
  *seal(nowMs: number): Generator<void> {
    yield* this.observations.seal(nowMs)
    yield* this.samples.seal(nowMs)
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

  /** Deletes a batch of data older than the cutoff and reclaims its space. Returns true if there is more to delete. */
  dropBefore(cutoffMs: number): boolean {
    const rows = HISTORY_LIMITS.deletedRowsMax
    const more = this.db.transaction(() =>
      [this.samples, this.observations, this.events, this.alerts, this.incidents].map((store) =>
        store.dropBefore(cutoffMs, rows),
      ),
    )()
    this.db.pragma(`incremental_vacuum(${HISTORY_LIMITS.vacuumPagesMax})`)
    return more.includes(true)
  }

  forget(clusterId: string): void {
    this.samples.forget(clusterId)
    this.observations.forget(clusterId)
    this.alerts.forget(clusterId)
    for (const table of CLUSTER_TABLES) this.db.prepare(`DELETE FROM ${table} WHERE cluster_id = ?`).run(clusterId)
  }

  close(): void {
    this.db.pragma('wal_checkpoint(TRUNCATE)')
    this.db.close()
  }
}
