/** What a member would keep across a restart. */

/**
 * Reported by a server that holds its data in memory. Its replicas copy whatever it starts with, even if they hold
 * more.
 */
export interface Persistence {
  /** `log`: every write is appended to a file. `snapshot`: only the last snapshot survives a crash, if there is one. */
  readonly kind: 'log' | 'snapshot'
  /** The changes since the last snapshot, or since the server started. Omitted with a log, or if it is not reported. */
  readonly unsavedChanges?: number
  /** The size of the log's files. */
  readonly logBytes?: number
  /** The size of the log after its last rewrite. */
  readonly baseBytes?: number
  readonly keys: number
  /** Changes with each start. It and the following are omitted while the server loads its data. */
  readonly runId?: string
  /** The keys that do not expire. */
  readonly lastingKeys?: number
  /** Those of the snapshot that it last loaded, also if they had expired. A log may begin with a snapshot. */
  readonly loadedKeys?: number
}
