/**
 * This member's pending client proposals: those queued for a slot, and those placed in a slot that is not chosen yet.
 *
 * A _token_ is the number that identifies a pending local request. A value's `origin` is the ballot that first proposed
 * it in its slot.
 */
import type { MachineLimits, ProposalRefusal, RefusedProposal } from '../machine'
import type { Ballot } from './ballot'
import { SLOT_OVERHEAD_BYTES } from './slot-log'
import type { ValueKind } from './types'

export interface QueuedValue {
  readonly kind: ValueKind
  readonly data: Uint8Array
  /** 0 if no local client waits for this value. */
  readonly token: number
}

interface Placed {
  readonly token: number
  readonly ballot: Ballot
  readonly bytes: number
}

export class Proposals {
  #queue: QueuedValue[] = []
  #queueHead = 0
  /** Tokens by the slot they were proposed in. */
  readonly #placed = new Map<number, Placed>()
  /** Total size of the queued and placed proposals. */
  bytes = 0
  refused: RefusedProposal[] = []

  get waiting(): number {
    return this.#queue.length - this.#queueHead
  }

  /** True if one more proposal fits. Its size is ignored; otherwise small commands could starve a large one. */
  hasRoom({ uncommittedBytesMax }: Pick<MachineLimits, 'uncommittedBytesMax'>): boolean {
    return this.bytes < uncommittedBytesMax
  }

  refuse(token: number, refusal: ProposalRefusal): void {
    if (token > 0) this.refused.push({ token, refusal })
  }

  enqueue(value: QueuedValue): void {
    this.bytes += value.data.length + SLOT_OVERHEAD_BYTES
    this.#queue.push(value)
  }

  dequeue(): QueuedValue | null {
    const value = this.#queue[this.#queueHead]
    if (!value) return null
    this.#queueHead++
    if (this.#queueHead === this.#queue.length) {
      this.#queue = []
      this.#queueHead = 0
    }
    this.bytes -= value.data.length + SLOT_OVERHEAD_BYTES
    return value
  }

  /** Records that a value was proposed in `slot`. */
  place(slot: number, ballot: Ballot, { token, data }: QueuedValue): void {
    const bytes = data.length + SLOT_OVERHEAD_BYTES
    this.bytes += bytes
    this.#placed.set(slot, { token, ballot, bytes })
  }

  /**
   * Handles a chosen slot. Returns the token of the local proposal if it won, or else 0. A proposal that lost its slot
   * will never take effect, and is refused.
   */
  settle(slot: number, origin: Ballot, leaderId: string | null): number {
    const placed = this.#placed.get(slot)
    if (!placed) return 0
    this.#placed.delete(slot)
    this.bytes -= placed.bytes
    if (placed.ballot === origin) return placed.token
    this.refuse(placed.token, { kind: 'not-leader', leaderId })
    return 0
  }

  /** Refuses the queued proposals. They were never proposed, so a retry elsewhere is safe. */
  refuseQueued(refusal: ProposalRefusal): void {
    for (let value = this.dequeue(); value; value = this.dequeue()) this.refuse(value.token, refusal)
  }

  get hasPlaced(): boolean {
    return this.#placed.size > 0
  }

  /** Reports proposals up to `slot` as unknown, because this member may never see those slots' values. */
  forget(slot: number, why: 'leadership-lost' | 'timed-out'): void {
    for (const [at, placed] of this.#placed) {
      if (at > slot) continue
      this.#placed.delete(at)
      this.bytes -= placed.bytes
      this.refuse(placed.token, { kind: 'unknown', why })
    }
  }
}
