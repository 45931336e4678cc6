/** WAL positions of one server. Pure. */
import type { Measured, Position } from '#core/observation'
import { NOT_REPORTED } from '../../polling/observation-builders'
import type { Status } from './queries'

export const timelineOf = ({ primary, standby }: Status): bigint => (primary ?? standby)?.timeline ?? 0n

/** After a fork the same LSN refers to different WAL, so positions are comparable only within one timeline. */
export const positionOnTimeline = ({ systemId }: Status, timeline: bigint | string, value: bigint): Position => ({
  unit: 'bytes',
  lineage: `${systemId}/${timeline}`,
  value,
  notation: 'lsn',
})

export const positionOnCurrentTimeline = (status: Status, value: bigint | null): Measured<Position> =>
  value === null ? NOT_REPORTED : positionOnTimeline(status, timelineOf(status), value)

/**
 * Returns the end of the server's WAL. A restarted standby receives from the start of a segment that it has partly
 * replayed.
 */
export function walEndOf({ primary, standby }: Status): bigint | null {
  const [received = null, replayed = null] = [standby?.received, standby?.replayed]
  return primary?.written ?? (received !== null && received > (replayed ?? 0n) ? received : replayed)
}

export function walBytesAfter(status: Status, lsn: bigint | null): Measured<bigint> {
  const end = walEndOf(status)
  return end === null || lsn === null ? NOT_REPORTED : end > lsn ? end - lsn : 0n
}
