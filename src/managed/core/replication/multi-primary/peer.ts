/**
 * Replication progress of one peer: what its heartbeats report, and which updates are in flight to it.
 *
 * A _writer_ is the member that originated an update, and numbers its updates consecutively. The _backlog_ holds the
 * applied updates that some peer may still lack. An update's `offset` there is the total size of its writer's earlier
 * ones. A heartbeat's `run` changes when the peer restarts.
 */
import { coversAll, EMPTY_VECTOR, numberOf, type Vector } from '../../clock'
import type { MachineLimits } from '../../machine'
import type { EncodedUpdate, Heartbeat } from './messages'
import type { Replica } from './replica'

/** Send progress of one writer's updates to this peer. */
interface Stream {
  /** The highest sequence number sent. */
  sent: number
  /**
   * The peer's sequence number when retransmission began, or -1. Until the peer advances past it, only one message is
   * sent, so that a slow link is not flooded.
   */
  readonly stalledAt: number
}

export class Peer {
  readonly id: string
  /** Null if no heartbeat has arrived since this member started. */
  lastHeartbeat: Heartbeat | null = null
  /** A recent heartbeat whose whole vector this member has applied. */
  caughtUpTo: Heartbeat | null = null
  lastHeartbeatTick = 0
  isHeartbeatDue = true
  /** Bytes of updates received from the peer since the last heartbeat to it. */
  unackedBytes = 0
  /** The next heartbeat to catch up to. It is pinned, because under load the newest may never be reached. */
  #catchUpTarget: Heartbeat | null = null
  readonly #streams = new Map<string, Stream>()
  /** The vectors of this member (`expected`) and of the peer (`acked`) at the last retry. */
  #atLastRetry = { expected: EMPTY_VECTOR, acked: EMPTY_VECTOR }

  constructor(id: string) {
    this.id = id
  }

  /** The version vector of the updates that the peer has acknowledged. */
  get vector(): Vector {
    return this.lastHeartbeat?.vector ?? EMPTY_VECTOR
  }

  /** Replaces the last heartbeat even if the vector went back: the peer may have restarted on a stale disk. */
  handleHeartbeat(heartbeat: Heartbeat, tick: number): void {
    if (heartbeat.run !== this.lastHeartbeat?.run) {
      this.#streams.clear()
      this.isHeartbeatDue = true
    }
    if (this.#catchUpTarget === null || !coversAll(heartbeat.vector, this.#catchUpTarget.vector))
      this.#catchUpTarget = heartbeat
    this.lastHeartbeat = heartbeat
    this.lastHeartbeatTick = tick
  }

  updateCaughtUp(applied: Vector): void {
    if (this.#catchUpTarget === null || !coversAll(applied, this.#catchUpTarget.vector)) return
    this.caughtUpTo = coversAll(applied, this.vector) ? this.lastHeartbeat : this.#catchUpTarget
    this.#catchUpTarget = this.caughtUpTo === this.lastHeartbeat ? null : this.lastHeartbeat
  }

  /**
   * Retransmits what the peer should have by now. This also relays the updates of other writers, which may be down or
   * partitioned from the peer.
   */
  retry({ applied, writer: ownWriter }: Replica): void {
    for (const [writer, expected] of this.#atLastRetry.expected) {
      const acked = numberOf(this.vector, writer)
      if (acked < expected && acked <= numberOf(this.#atLastRetry.acked, writer))
        this.#streams.set(writer, { sent: acked, stalledAt: acked })
      else if (acked >= expected && writer !== ownWriter) this.#streams.delete(writer)
    }
    this.#atLastRetry = { expected: applied, acked: this.vector }
  }

  /** Returns the updates that the send window allows now, one batch per message, and marks them as sent. */
  batches({ applied, backlog, writer: ownWriter }: Replica, limits: MachineLimits): EncodedUpdate[][] {
    const batches: EncodedUpdate[][] = []
    if (!this.#streams.has(ownWriter)) this.#streams.set(ownWriter, { sent: 0, stalledAt: -1 })
    for (const [writer, stream] of this.#streams) {
      if (stream.sent >= numberOf(applied, writer)) continue
      const acked = numberOf(this.vector, writer)
      const first = backlog.get(writer, acked + 1)
      if (!first) continue
      const end = first.offset + (acked === stream.stalledAt ? limits.appendBytesMax : limits.inflightBytesMax)
      stream.sent = Math.max(stream.sent, acked)
      for (let next, batchEnd = 0; (next = backlog.get(writer, stream.sent + 1)) && next.offset < end; stream.sent++) {
        if (next.offset >= batchEnd) {
          batches.push([])
          batchEnd = next.offset + limits.appendBytesMax
        }
        batches.at(-1)?.push(next)
      }
    }
    return batches
  }
}
