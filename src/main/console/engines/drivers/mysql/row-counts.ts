/** InnoDB's counters include temporary tables on disk, and each read of the process list fills one. Pure. */
import type { Evidence } from '../mysql-family/server'
import type { ServerStatus } from './responses'

/** The process list also has the threads that are no connections. */
const SYSTEM_THREADS_MAX = 64

type Counter =
  | `innodb_rows_${'inserted' | 'updated' | 'deleted' | 'read'}`
  | 'innodb_buffer_pool_write_requests'
  | 'created_tmp_disk_tables'
type Counters = Pick<ServerStatus, Counter | 'threads_connected'>

export class RowCounts {
  #before: Counters | null = null
  #counts: Evidence['rows'] = { changed: 0, read: 0, pageWrites: 0 }

  /** Returns the work since the first call, without what such a table may explain. */
  add(now: Counters): Evidence['rows'] {
    const [before, { changed, read, pageWrites }] = [this.#before ?? now, this.#counts]
    const rise = (counter: Counter, less = 0): number =>
      Math.max(0, (now[counter] ?? 0) - (before[counter] ?? 0) - less)
    const listed = rise('created_tmp_disk_tables') * (now.threads_connected + SYSTEM_THREADS_MAX)
    this.#before = now
    this.#counts = {
      changed:
        changed + rise('innodb_rows_inserted', listed) + rise('innodb_rows_updated') + rise('innodb_rows_deleted'),
      read: read + rise('innodb_rows_read', listed),
      pageWrites: pageWrites + (listed > 0 ? 0 : rise('innodb_buffer_pool_write_requests')),
    }
    return this.#counts
  }
}
