/** Places in the WAL of one server. Pure. */
import type { Measured, Position } from '../../../../core/observation'
import { NOT_REPORTED } from '../said'
import type { Status } from './questions'

export const timelineOf = ({ primary, standby }: Status): bigint => (primary ?? standby)?.timeline ?? 0n

/** After a fork the same LSN names different WAL, so positions compare only within one timeline. */
export const positionOn = ({ systemId }: Status, timeline: bigint | string, value: bigint): Position => ({
  unit: 'bytes',
  lineage: `${systemId}/${timeline}`,
  value,
  notation: 'lsn',
})

export const positionIn = (status: Status, value: bigint | null): Measured<Position> =>
  value === null ? NOT_REPORTED : positionOn(status, timelineOf(status), value)

/** Where its WAL ends. A standby that has restarted receives from the start of a file that it has replayed in part. */
export function endOf({ primary, standby }: Status): bigint | null {
  const [received = null, replayed = null] = [standby?.received, standby?.replayed]
  return primary?.written ?? (received !== null && received > (replayed ?? 0n) ? received : replayed)
}

export function bytesAfter(status: Status, lsn: bigint | null): Measured<bigint> {
  const end = endOf(status)
  return end === null || lsn === null ? NOT_REPORTED : end > lsn ? end - lsn : 0n
}
