/** The part of a log that holds no write of the primary's clients. */
import type { Position } from '../observation'

/** Heartbeats or a shutdown checkpoint can add this much log after the last write. */
export const IDLE_BYTES_MAX = 1_024

/** A standby's errant transactions are not the primary's. */
export function withinStreamsOf(end: Position, { streams, ...copy }: Position): Position {
  const counts = Object.entries(streams?.counts ?? {}).filter(([id]) => end.streams?.counts[id] !== undefined)
  return { ...copy, ...(streams && { streams: { ...streams, counts: Object.fromEntries(counts) } }) }
}
