/** Sizes of the log on disk. Changing a default is safe: each segment says in its header how long it is. */
export const WAL_LIMITS = {
  /** A segment is written with zeros ahead of use, so that fdatasync has no size change to journal. */
  segmentBytesDefault: 16 * 1024 * 1024,
  segmentBytesMin: 4 * 1024,
  segmentBytesMax: 1024 * 1024 * 1024,
  /** One record with its header; a segment holds at least one such record or is as large as it can be. */
  recordBytesMax: 8 * 1024 * 1024,
  /** A flush carries at most this much, plus one record. */
  batchBytesMax: 4 * 1024 * 1024,
  batchBytesInitial: 64 * 1024,
  /** The next segment is prepared once this share of the current one is used. */
  prepareAtShare: 0.25,
  flushSamplesKept: 1024,
  /** After a power loss, damage to flushes of this last time cannot be told from a torn write. */
  markFlushEveryMs: 1000,
} as const
