/**
 * Whether the consumers of logical slots get on. `active` does not tell: a subscriber that fails is connected for a
 * moment of each retry, and polls miss a sound consumer that connects now and then. Pure.
 */
import type { Status } from './queries'

/** A connection that confirms nothing must last this long to count, and a confirmation counts for as long. */
const SETTLED_MS = 5_000
/** From `lastingCount` on, the slot remains stuck although its consumer gives up. */
const ATTEMPTS = { count: 3, lastingCount: 6, gapMsMax: 25_000 } as const

/** Times are by the server's clock. */
export interface SlotProgress {
  readonly confirmed: bigint
  readonly sent: number | undefined
  readonly isActive: boolean
  readonly advancedAtMs: number
  readonly inactiveAtMs: number
  /** It has sent transactions since it was last seen inactive. */
  readonly hasSent: boolean
  /** The connections in a row that were sent transactions, and ended without confirming any. */
  readonly attempts: number
  readonly attemptedAtMs: number
}

type Slot = Status['slots'][number]

function nextOf(last: SlotProgress | undefined, status: Status, slot: Slot, confirmed: bigint): SlotProgress {
  const { nowMs, decoded, primary } = status
  const { isActive } = slot
  const sent = decoded.find(({ name }) => name === slot.name)?.transactions ?? undefined
  const seen = { confirmed, sent, isActive, inactiveAtMs: isActive ? (last?.inactiveAtMs ?? -Infinity) : nowMs }
  if (last?.confirmed !== confirmed)
    return { ...seen, advancedAtMs: last ? nowMs : -Infinity, hasSent: false, attempts: 0, attemptedAtMs: -Infinity }
  // Before version 14, only a poll that meets the connection shows it.
  const isSending = sent === undefined ? isActive && confirmed < (primary?.flushed ?? 0n) : sent > (last.sent ?? sent)
  const hasSent = last.hasSent || isSending
  const isInRow = nowMs - last.attemptedAtMs <= ATTEMPTS.gapMsMax || last.attempts >= ATTEMPTS.lastingCount
  const attempts = isInRow ? last.attempts : 0
  return hasSent && !isActive
    ? { ...last, ...seen, hasSent: false, attempts: attempts + 1, attemptedAtMs: nowMs }
    : { ...last, ...seen, hasSent, attempts }
}

/** By the name of the slot. */
export const updateSlotProgress = (
  last: ReadonlyMap<string, SlotProgress> | undefined,
  status: Status,
): Map<string, SlotProgress> =>
  new Map(
    status.slots.flatMap((slot) =>
      slot.confirmed ? [[slot.name, nextOf(last?.get(slot.name), status, slot, slot.confirmed)]] : [],
    ),
  )

export const isStuck = ({ attempts }: SlotProgress): boolean => attempts >= ATTEMPTS.count

export const isConsumed = ({ isActive, advancedAtMs, inactiveAtMs }: SlotProgress, nowMs: number): boolean =>
  nowMs - advancedAtMs < SETTLED_MS || (isActive && nowMs - inactiveAtMs >= SETTLED_MS)
