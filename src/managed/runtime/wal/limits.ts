/** Size limits of the write-ahead log. Changing a default is safe, because each segment's header states its length. */
export const WAL_LIMITS = {
  /** A segment is written with zeros ahead of use, so that fdatasync has no size change to journal. */
  segmentBytesDefault: 16 * 1024 * 1024,
  segmentBytesMin: 4 * 1024,
  segmentBytesMax: 1024 * 1024 * 1024,
  /** The largest record, including its header. A smaller segment size lowers the limit. */
  recordBytesMax: 8 * 1024 * 1024,
  /** A flush carries at most this much, plus one record. */
  batchBytesMax: 4 * 1024 * 1024,
  batchBytesInitial: 64 * 1024,
  /** The next segment is prepared once this share of the current one is used. */
  prepareAtShare: 0.25,
  flushSamplesKept: 1024,
  /** After a power loss, corruption of the flushes within this last interval looks like a torn write. */
  markFlushEveryMs: 1000,
} as const
