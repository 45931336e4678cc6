/** Another member as this one knows it, and the updates on their way to it. */
import { coversAll, EMPTY_VECTOR, numberOf, type Vector } from '../../clock'
import type { MachineLimits } from '../../machine'
import type { Encoded, Have } from './messages'
import type { Replica } from './replica'

/** The updates of one writer on their way to one peer. */
interface Stream {
  sent: number
  /**
   * What the peer held when the stream began again. Until it holds more it gets one message only, so a slow link is not
   * flooded.
   */
  readonly stalledAt: number
}

export class Peer {
  readonly id: string
  /** Its newest word; null if it has said nothing since this member started. */
  said: Have | null = null
  /** A recent word of it whose updates are all applied here. */
  reached: Have | null = null
  heardAtTick = 0
  isOwedHave = true
  /** Bytes of its updates since this member's last word to it. */
  unconfirmedBytes = 0
  /** The word that is to be reached next: under load the newest one may never be. */
  #aim: Have | null = null
  readonly #streams = new Map<string, Stream>()
  /** What this member and the peer held at the last retry. */
  #before = { due: EMPTY_VECTOR, held: EMPTY_VECTOR }

  constructor(id: string) {
    this.id = id
  }

  get vector(): Vector {
    return this.said?.vector ?? EMPTY_VECTOR
  }

  /** Replaces its earlier word, even by a lower one: the peer may be back with an older disk. */
  heard(have: Have, tick: number): void {
    if (have.run !== this.said?.run) {
      this.#streams.clear()
      this.isOwedHave = true
    }
    if (this.#aim === null || !coversAll(have.vector, this.#aim.vector)) this.#aim = have
    this.said = have
    this.heardAtTick = tick
  }

  reach(applied: Vector): void {
    if (this.#aim === null || !coversAll(applied, this.#aim.vector)) return
    this.reached = coversAll(applied, this.vector) ? this.said : this.#aim
    this.#aim = this.reached === this.said ? null : this.said
  }

  /**
   * Sends again what the peer should hold by now. For the updates of other writers this is the relay: their own member
   * may be dead or cut off.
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

  /** Takes the updates that may be sent now, one list for each message. */
  batches({ applied, backlog, writer: own }: Replica, limits: MachineLimits): Encoded[][] {
    const batches: Encoded[][] = []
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
