/**
 * The leader's replication progress and flow control for one peer, during one ballot.
 *
 * The _chosen index_ (`chosen`) is the slot up to which all values are known to be chosen.
 */
import { type Inflights } from '#core/base'

/** For display: the peer is receiving accepts, is fetching chosen values that it missed, or was offered a snapshot. */
export type FlowState = 'replicate' | 'catch-up' | 'snapshot'

export class PeerFlow {
  readonly id: string
  readonly inflights: Inflights
  /** The first slot proposed in this ballot. */
  readonly start: number
  /** The next slot to send. */
  next: number
  /** The peer has durably accepted all of this ballot's slots up to here. */
  match: number
  /** The chosen index that the peer reported; null until its first report in this ballot. */
  chosen: number | null = null
  /** The highest chosen index sent to the peer. */
  chosenSent = 0
  lastContactTick: number | null = null
  /** The last tick at which `match` advanced, or at which sending started with nothing in flight. */
  progressTick = 0
  /** The latest read round that the peer confirmed. */
  roundConfirmed = 0
  /** The tick at which the newest confirmed round was sent; -1 for none. */
  leaseTick = -1
  state: FlowState = 'replicate'

  constructor(id: string, next: number, inflights: Inflights) {
    this.id = id
    this.start = next
    this.next = next
    this.match = next - 1
    this.inflights = inflights
  }

  /** Records that an accept for the slots up to `lastSlot` was sent. */
  sent(lastSlot: number, bytes: number, tick: number): void {
    if (this.inflights.count === 0) this.progressTick = tick
    this.inflights.add(lastSlot, bytes)
    this.next = lastSlot + 1
  }

  /** Handles the acceptance of slots `from` to `to`. Responses may arrive out of order. */
  accepted(from: number, to: number, tick: number): void {
    if (from > this.match + 1 || to <= this.match) return
    this.match = to
    this.next = Math.max(this.next, to + 1)
    this.progressTick = tick
    this.inflights.freeTo(to)
  }

  /** Records the peer's chosen index. It may have learnt those values from any member. */
  recordChosen(chosen: number, tick: number): void {
    this.lastContactTick = tick
    this.chosen = Math.max(this.chosen ?? 0, chosen)
    if (this.chosen > this.match) this.accepted(this.match + 1, this.chosen, tick)
    if (this.state === 'snapshot' && this.chosen >= this.match) this.state = 'replicate'
  }

  /** Treats everything in flight as lost, after too long without progress. */
  retransmit(tick: number): void {
    this.next = this.match + 1
    this.inflights.clear()
    this.progressTick = tick
  }
}
