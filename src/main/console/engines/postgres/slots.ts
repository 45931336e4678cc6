/** Replication slots, and what is wrong with them. Pure. */
import { isUnknown, type EngineRuleCode, type Reading, type SlotObservation } from '../../../../core/observation'
import { bytesInWords } from '../../../../core/observe'
import { bytesAfter } from './positions'
import { isTableCopy, type Status } from './questions'

type Slot = Status['slots'][number]

/** A slot is at risk when less than this many percent are left of what max_slot_wal_keep_size allows it. */
const SAFE_PERCENT_MIN = 20n

/** By invalidation_reason. Versions before 16 know only the first. */
const INVALIDATIONS = new Map<string, EngineRuleCode>([
  ['wal_removed', 'postgres.slot-lost'],
  ['idle_timeout', 'postgres.slot-timed-out'],
])

export function slotOf(
  status: Status,
  { name, kind, database, isActive, restart, status: wal, safeBytes, invalidation }: Slot,
): SlotObservation {
  const isLost = wal === 'lost' || invalidation !== null
  const keptBytes = restart === null || isLost ? 0n : bytesAfter(status, restart)
  const isTight =
    safeBytes !== null && !isUnknown(keptBytes) && safeBytes * 100n < (safeBytes + keptBytes) * SAFE_PERCENT_MIN
  return {
    name,
    kind,
    ...(database !== null && { database }),
    keptBytes,
    isActive: isActive || status.senders.some((sender) => isTableCopy(sender) && sender.application === name),
    state: isLost ? 'lost' : wal === 'unreserved' || isTight ? 'at-risk' : 'kept',
  }
}

export function slotReadings(status: Status, slot: Slot): Reading[] {
  const { name: subject, isActive, keptBytes, state } = slotOf(status, slot)
  const reason = slot.invalidation ?? 'wal_removed'
  if (state === 'lost')
    return [{ rule: INVALIDATIONS.get(reason) ?? 'postgres.slot-conflict', subject, detail: reason }]
  if (isUnknown(keptBytes) || slot.restart === null) return []
  const detail = bytesInWords(Number(keptBytes))
  if (state === 'at-risk') return [{ rule: 'postgres.slot-at-risk', subject, detail }]
  const size: Reading = { rule: 'postgres.slot-size', subject, value: Number(keptBytes) }
  // Slots that are copied to a standby for the day of its promotion have no reader until then.
  return isActive || status.primary === null ? [size] : [{ rule: 'postgres.slot-inactive', subject, detail }, size]
}
