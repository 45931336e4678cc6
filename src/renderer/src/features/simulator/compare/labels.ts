import { t } from '#core/base'

export const COMPARE_COLUMN_LABELS = {
  writes: t`Writes`,
  median: t`Latency`,
  p99: t`Latency`,
  without: t`Write downtime`,
  lost: t`Writes lost`,
  stale: t`Stale reads`,
  bytes: t`Busiest member sends`,
}

export const COMPARE_UNIT_LABELS = {
  writes: t`per second`,
  median: t`median, ms`,
  p99: t`p99, ms`,
  without: t`seconds`,
  lost: t`acknowledged`,
  stale: t`% of all`,
  bytes: t`bytes per write`,
}

export const COMPARE_UNMET_LABELS = {
  durable: t`acknowledges with one copy`,
  fresh: t`has no strong reads`,
  locks: t`has no locks or queues`,
  liars: t`trusts every member`,
}

export const COMPARE_NEED_LABELS = {
  durable: t`Losing a disk loses no acknowledged write`,
  fresh: t`Every read returns the latest write`,
  locks: t`Locks and queues work`,
  liars: t`A Byzantine member does no harm`,
}

export const COMPARE_BAND_LABELS = {
  killed: t`The leader is killed.`,
  cut: t`The leader is isolated.`,
  stalled: t`The disk of another member stalls.`,
  lost: t`n3 is isolated, and then lost.`,
}
