/** Replication slots and their problems. Pure. */
import { isUnknown, type EngineRuleCode, type Reading, type SlotObservation } from '#core/observation'
import { formatBytes } from '#core/observe'
import { walBytesAfter } from './wal-positions'
import { isTableCopy, type Status } from './queries'
import { isConsumed, isStuck, type SlotProgress } from './slot-progress'

type Slot = Status['slots'][number]

/** A slot is at risk when less than this percentage of its max_slot_wal_keep_size allowance is left. */
const SAFE_PERCENT_MIN = 20n

/** Rules by invalidation_reason. Versions before 16 have only the first. */
const INVALIDATIONS = new Map<string, EngineRuleCode>([
  ['wal_removed', 'postgres.slot-lost'],
  ['idle_timeout', 'postgres.slot-timed-out'],
])

export function toSlotObservation(
  status: Status,
  { name, kind, database, isActive, restart, status: wal, safeBytes, invalidation }: Slot,
): SlotObservation {
  const isLost = wal === 'lost' || invalidation !== null
  const retainedBytes = restart === null || isLost ? 0n : walBytesAfter(status, restart)
  const isNearLimit =
    safeBytes !== null && !isUnknown(retainedBytes) && safeBytes * 100n < (safeBytes + retainedBytes) * SAFE_PERCENT_MIN
  return {
    name,
    kind,
    ...(database !== null && { database }),
    keptBytes: retainedBytes,
    ...(safeBytes !== null && !isUnknown(retainedBytes) && { limitBytes: safeBytes + retainedBytes }),
    isActive: isActive || status.senders.some((sender) => isTableCopy(sender) && sender.application === name),
    state: isLost ? 'lost' : wal === 'unreserved' || isNearLimit ? 'at-risk' : 'kept',
  }
}

/** `progress` is that of a logical slot. */
export function slotReadings(status: Status, slot: Slot, progress: SlotProgress | undefined): Reading[] {
  const { name: subject, isActive, keptBytes: retainedBytes, state } = toSlotObservation(status, slot)
  const reason = slot.invalidation ?? 'wal_removed'
  if (state === 'lost')
    return [{ rule: INVALIDATIONS.get(reason) ?? 'postgres.slot-conflict', subject, detail: reason }]
  if (isUnknown(retainedBytes) || slot.restart === null) return []
  const detail = formatBytes(Number(retainedBytes))
  if (state === 'at-risk') return [{ rule: 'postgres.slot-at-risk', subject, detail }]
  const size: Reading = { rule: 'postgres.slot-size', subject, value: Number(retainedBytes) }
  if (progress && isStuck(progress)) return [{ rule: 'postgres.slot-stuck', subject, detail }, size]
  // The slot of a table's copy is inactive until the copy is complete.
  const isInUse = progress && isActive === slot.isActive ? isConsumed(progress, status.nowMs) : isActive
  // Slots that are synchronized to a standby for failover have no consumer until it is promoted.
  return isInUse || status.primary === null ? [size] : [{ rule: 'postgres.slot-inactive', subject, detail }, size]
}
