/** Replication progress of one peer: what its heartbeats report, and which updates are in flight to it. */
import { coversAll, EMPTY_VECTOR, numberOf, type Vector } from '../../clock'
import type { MachineLimits } from '../../machine'
import type { EncodedUpdate, Heartbeat } from './messages'
import type { Replica } from './replica'

/** Send progress of one writer's updates to this peer. */
interface Stream {
  sent: number
  /**
   * The peer's sequence number when retransmission began. Until the peer advances past it, only one message is sent, so
   * that a slow link is not flooded.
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
  /** The vectors of this member (`due`) and of the peer (`held`) at the last retry. */
  #before = { due: EMPTY_VECTOR, held: EMPTY_VECTOR }

  constructor(id: string) {
    this.id = id
  }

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
  retry({ applied, writer: own }: Replica): void {
    for (const [writer, due] of this.#before.due) {
      const held = numberOf(this.vector, writer)
      if (held < due && held <= numberOf(this.#before.held, writer))
        this.#streams.set(writer, { sent: held, stalledAt: held })
      else if (held >= due && writer !== own) this.#streams.delete(writer)
    }
    this.#before = { due: applied, held: this.vector }
  }

  /** Returns the updates that the send window allows now, one batch per message, and marks them as sent. */
  batches({ applied, backlog, writer: own }: Replica, limits: MachineLimits): EncodedUpdate[][] {
    const batches: EncodedUpdate[][] = []
    if (!this.#streams.has(own)) this.#streams.set(own, { sent: 0, stalledAt: -1 })
    for (const [writer, stream] of this.#streams) {
      if (stream.sent >= numberOf(applied, writer)) continue
      const held = numberOf(this.vector, writer)
      const first = backlog.get(writer, held + 1)
      if (!first) continue
      const end = first.offset + (held === stream.stalledAt ? limits.appendBytesMax : limits.inflightBytesMax)
      stream.sent = Math.max(stream.sent, held)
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
