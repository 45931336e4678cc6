/** Computes the values of the metrics. */
import { knownOr } from '#core/observation'
import { createRates } from '../../polling/rates'
import type { METRICS } from './metrics'
import { walBytesAfter, walEndOf } from './wal-positions'
import { isUnread, type Status } from './queries'
import { toSlotObservation } from './slots'

type Values = Partial<Record<(typeof METRICS)[number]['name'], number>>

/** Three significant digits keep the history small. */
const rounded = (value: bigint | number): number => Number(Number(value).toPrecision(3))

export const connectionUsage = ({ open, allowed }: Readonly<Record<'open' | 'allowed', number>>): number =>
  Math.round((100 * open) / Math.max(1, allowed)) / 100

/** The higher of the two ages that lead to a wraparound. Undefined on a standby, and if it was not read. */
export const wraparoundAgeOf = ({ primary }: Status): number | undefined =>
  primary?.xidAge === undefined ? undefined : Math.max(primary.xidAge, primary.multixactAge ?? 0)

/** Create one per session. */
export function createMetricsCollector(): (status: Status) => Values {
  const ratesOf = createRates<keyof Values>()
  return (status) => {
    const { nowMs, primary, standby, sessions, counters, slots } = status
    const age = wraparoundAgeOf(status)
    const backlog = standby === null ? null : knownOr(walBytesAfter(status, standby.replayed), null)
    return {
      ...ratesOf({
        'postgres.transactions': counters?.transactions ?? NaN,
        'postgres.block-reads': counters?.blockReads ?? NaN,
        'postgres.wal-rate': Number(walEndOf(status) ?? NaN),
      }),
      ...(sessions && {
        'postgres.connections': connectionUsage(sessions),
        'postgres.lock-waits': sessions.lockWaits,
        'postgres.longest-transaction': rounded(Math.max(0, nowMs - (sessions.transactionSinceMs ?? nowMs))),
      }),
      ...(!isUnread(status, 'pg_replication_slots') && {
        'postgres.retained-wal': Math.max(
          0,
          ...slots.map((slot) => rounded(knownOr(toSlotObservation(status, slot).keptBytes, 0n))),
        ),
      }),
      ...(age !== undefined && { 'postgres.xid-age': rounded(age) }),
      ...(primary && sessions && { 'postgres.commit-waits': sessions.commitWaits }),
      ...(backlog !== null && { 'postgres.replay-backlog': rounded(backlog) }),
    }
  }
}
