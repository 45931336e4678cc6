/** The values of the metrics. */
import { knownOr } from '../../../../core/observation'
import { createRates } from '../rates'
import type { METRICS } from './metrics'
import { bytesAfter, endOf } from './positions'
import type { Status } from './questions'
import { slotOf } from './slots'

type Values = Partial<Record<(typeof METRICS)[number]['name'], number>>

/** Three digits keep the history small. */
const rounded = (value: bigint | number): number => Number(Number(value).toPrecision(3))

export const connectionShareOf = ({ sessions: { open, allowed } }: Status): number =>
  Math.round((100 * open) / Math.max(1, allowed)) / 100

/** Keep one for each session. */
export function createMeasure(): (status: Status) => Values {
  const ratesOf = createRates<keyof Values>()
  return (status) => {
    const { nowMs, primary, standby, sessions, counters, slots } = status
    const backlog = standby === null ? null : knownOr(bytesAfter(status, standby.replayed), null)
    return {
      ...ratesOf({
        'postgres.transactions': counters.transactions,
        'postgres.block-reads': counters.blockReads,
        'postgres.wal-rate': Number(endOf(status) ?? NaN),
      }),
      'postgres.connections': connectionShareOf(status),
      'postgres.lock-waits': sessions.lockWaits,
      'postgres.longest-transaction': rounded(Math.max(0, nowMs - (sessions.transactionSinceMs ?? nowMs))),
      'postgres.retained-wal': Math.max(
        0,
        ...slots.map((slot) => rounded(knownOr(slotOf(status, slot).keptBytes, 0n))),
      ),
      ...(primary && {
        'postgres.xid-age': rounded(Math.max(primary.xidAge, primary.multixactAge)),
        'postgres.commit-waits': sessions.commitWaits,
      }),
      ...(backlog !== null && { 'postgres.replay-backlog': rounded(backlog) }),
    }
  }
}
