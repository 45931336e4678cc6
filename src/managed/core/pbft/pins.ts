/**
 * During a state transfer, the source pins the offered snapshot in memory, along with the log after it. Storage holds
 * only the latest snapshot, and a busy group may replace that faster than any replica can fetch it.
 */
import type { SnapshotHead } from '../machine'
import { PIN_HEARTBEATS, PINNED_BYTES_MAX, PINNED_ENTRIES_MAX } from './limits'
import type { PbftState, Pin } from './state'
import type { Offer } from './types'

/** Pins the newest snapshot for `replica`. Replicas that fetch the same snapshot share one copy. */
export function pinSnapshot(state: PbftState, replica: number, head: SnapshotHead, offer: Offer): void {
  const shared = [...state.pins.values()].find((pin) => pin.offer.index === head.index)
  const chunks =
    shared?.chunks ?? Array.from({ length: head.chunks }, (_, chunk) => state.config.snapshots.read(head, chunk))
  state.pins.set(replica, { offer, chunks, usedAtTick: state.ticks })
}

/** Returns the pin of `replica` and restarts its expiry; null if the replica has no pin. */
export function renewPin(state: PbftState, replica: number): Pin | null {
  const pin = state.pins.get(replica)
  if (pin) pin.usedAtTick = state.ticks
  return pin ?? null
}

export function expirePins(state: PbftState): void {
  const ageMax = PIN_HEARTBEATS * state.config.timing.heartbeatTicks
  for (const [replica, pin] of state.pins) if (state.ticks - pin.usedAtTick >= ageMax) state.pins.delete(replica)
}

/**
 * True if a replica with a pin still lacks this entry. The limits guard against a Byzantine replica that never catches
 * up.
 */
export function isEntryPinned(state: PbftState, sequence: number): boolean {
  const { trailingEntriesMax, logWindowBytesMax } = state.config.limits
  if (state.log.size > trailingEntriesMax + PINNED_ENTRIES_MAX || state.logBytes > logWindowBytesMax + PINNED_BYTES_MAX)
    return false
  return [...state.pins].some(
    ([replica, { offer }]) => sequence > Math.max(offer.index, state.peers[replica]?.executed ?? 0),
  )
}
