/**
 * The leader's replication state for one follower, modelled on etcd-io/raft's tracker. In `probe` it searches for the
 * last matching index, one message at a time. In `replicate` it pipelines appends, within limits. In `snapshot` it
 * sends the latest snapshot in chunks, because the entries that the follower needs were compacted.
 */
import type { Inflights } from '#core/base'
import type { SnapshotHead } from '../machine'

export type Flow = 'probe' | 'replicate' | 'snapshot'

/** A snapshot being sent to a follower, one chunk at a time. */
export interface OutgoingSnapshot {
  readonly head: SnapshotHead
  /** The chunk in flight, or `head.chunks` while the follower installs the complete snapshot. */
  next: number
  sentAtTick: number
}

/** Ids of forwarded batches remembered per follower, so that a duplicated message is not appended twice. */
const FORWARDED_IDS_MAX = 64

export class Progress {
  readonly id: string
  readonly inflights: Inflights
  match = 0
  next: number
  flow: Flow = 'probe'
  /** A probe is in flight. Sending pauses until its response or a heartbeat response arrives. */
  isProbeSent = false
  /** A message arrived since the last CheckQuorum. */
  isRecentlyActive = false
  /** Tick of the last message from this follower; null if none. */
  lastContactTick: number | null = null
  /** The largest commit index sent. */
  commitSent = 0
  /** The latest ReadIndex round that this follower has acknowledged. */
  readRoundAcked = 0
  /** `match` at the last heartbeat response. If it is unchanged at the next one, a message is presumed lost. */
  matchAtHeartbeat = -1
  snapshot: OutgoingSnapshot | null = null
  /** A witness is sent entries without their data. */
  isWitness = false
  /** For a removed member, the tick at which the leader stops sending to it; otherwise null. */
  departsAtTick: number | null = null
  /** A learner's current catch-up round (thesis, section 4.2.1): the index to reach, and its start tick. */
  roundTarget = 0
  roundStartedAtTick = 0
  readonly #forwardedIds: number[] = []

  constructor(id: string, next: number, inflights: Inflights) {
    this.id = id
    this.next = next
    this.inflights = inflights
  }

  get isPaused(): boolean {
    if (this.flow === 'replicate') return this.inflights.full
    return this.flow === 'snapshot' || this.isProbeSent
  }

  becomeProbe(): void {
    this.flow = 'probe'
    this.snapshot = null
    this.isProbeSent = false
    this.next = this.match + 1
    this.inflights.clear()
  }

  becomeSnapshot(head: SnapshotHead, tick: number): void {
    this.flow = 'snapshot'
    this.snapshot = { head, next: 0, sentAtTick: tick }
    this.isProbeSent = false
    this.inflights.clear()
  }

  becomeReplicate(): void {
    this.flow = 'replicate'
    this.snapshot = null
    this.isProbeSent = false
    this.next = this.match + 1
    this.inflights.clear()
  }

  /** Entries up to `lastIndex` were sent optimistically. */
  sent(lastIndex: number, bytes: number): void {
    if (this.flow === 'replicate') {
      this.inflights.add(lastIndex, bytes)
      this.next = lastIndex + 1
    } else {
      this.isProbeSent = true
    }
  }

  /** Handles an acknowledgement up to `index`. Returns true if `match` advanced; a stale one never lowers it. */
  acknowledged(index: number): boolean {
    const hasAdvanced = index > this.match
    if (hasAdvanced) this.match = index
    if (this.flow === 'snapshot') {
      // Leaving this state depends on the leader's log: see `leaveSnapshot`.
    } else if (this.flow === 'probe') {
      if (hasAdvanced || index === this.match) this.becomeReplicate()
    } else {
      this.inflights.freeTo(index)
    }
    this.next = Math.max(this.next, this.match + 1)
    return hasAdvanced
  }

  /** Handles a rejected `prevIndex`. The logs match at most up to `bound`. Returns false if the response is stale. */
  rejected(rejected: number, bound: number): boolean {
    if (this.flow === 'snapshot') return false
    if (this.flow === 'replicate') {
      if (rejected <= this.match) return false
      this.becomeProbe()
      this.next = Math.max(Math.min(rejected, bound + 1), this.match + 1)
      return true
    }
    if (this.next - 1 !== rejected) return false
    this.next = Math.max(Math.min(rejected, bound + 1), this.match + 1)
    this.isProbeSent = false
    return true
  }

  /** CheckQuorum clears `isRecentlyActive`, so the tick of the last message counts too. */
  wasActive(tick: number, withinTicks: number): boolean {
    return this.isRecentlyActive || (this.lastContactTick !== null && tick - this.lastContactTick < withinTicks)
  }

  /** Records the id of a batch of proposals that the follower forwarded. Returns false for a duplicate. */
  isFreshBatch(id: number): boolean {
    if (this.#forwardedIds.includes(id)) return false
    this.#forwardedIds.push(id)
    if (this.#forwardedIds.length > FORWARDED_IDS_MAX) this.#forwardedIds.shift()
    return true
  }
}
