/**
 * Groups that share a link take turns on it. Without that, the heartbeats and votes of one group would wait behind the
 * snapshot or the move of another. Frames wait here while the link is full, in one queue for each group, and a large
 * frame leaves in pieces:
 *
 *     piece: group varint | serial of the frame varint | length of the frame varint | offset varint | bytes
 */
import { ByteWriter, type ByteReader } from '#core/base'
import { TCP_LIMITS } from './limits'

export interface LaneHost {
  readonly isFull: () => boolean
  readonly bytesPerSecondMax: () => number | null
  /** The group as a varint, and its frame. */
  readonly sendWhole: (bytes: Uint8Array) => void
  readonly sendPiece: (bytes: Uint8Array) => void
}

interface Lane {
  readonly frames: Uint8Array[]
  bytes: number
  /** Of the first frame: how much has left, and under which serial. */
  offset: number
  serial: number
}

export class Lanes {
  readonly #host: LaneHost
  /** In the order of their turns. */
  readonly #lanes = new Map<number, Lane>()
  #bytes = 0
  #serial = 0
  #timer: NodeJS.Timeout | null = null

  constructor(host: LaneHost) {
    this.#host = host
  }

  /**
   * Drops the frame if its group would then hold more bytes than the queue has left. So one group cannot fill the queue
   * for all.
   */
  send(group: number, frame: Uint8Array): void {
    if (this.#lanes.size === 0 && frame.length <= this.#pieceBytes() && !this.#host.isFull())
      return this.#sendWhole(group, frame)
    const lane = this.#lanes.get(group) ?? { frames: [], bytes: 0, offset: 0, serial: 0 }
    if (lane.bytes + frame.length > TCP_LIMITS.peerQueueBytesMax - this.#bytes) return
    lane.frames.push(frame)
    lane.bytes += frame.length
    this.#bytes += frame.length
    this.#lanes.set(group, lane)
    this.#takeTurns()
  }

  clear(): void {
    if (this.#timer) clearTimeout(this.#timer)
    this.#timer = null
    this.#lanes.clear()
    this.#bytes = 0
  }

  #pieceBytes(): number {
    const { pieceBytesMin, pieceBytesMax, pieceMs } = TCP_LIMITS
    return Math.max(
      pieceBytesMin,
      Math.min(pieceBytesMax, Math.floor(((this.#host.bytesPerSecondMax() ?? Infinity) * pieceMs) / 1000)),
    )
  }

  #sendWhole(group: number, frame: Uint8Array): void {
    this.#host.sendWhole(new ByteWriter().varint(group).raw(frame).bytes)
  }

  #takeTurns(): void {
    // A lane that is set again comes last, and is visited again by this loop.
    for (const [group, lane] of this.#lanes) {
      if (this.#host.isFull()) break
      this.#lanes.delete(group)
      for (let left = this.#pieceBytes(); left > 0 && lane.frames.length > 0;) left -= 1 + this.#sendNext(group, lane)
      if (lane.frames.length > 0) this.#lanes.set(group, lane)
    }
    if (this.#lanes.size === 0 || this.#timer !== null) return
    this.#timer = setTimeout(() => {
      this.#timer = null
      this.#takeTurns()
    }, TCP_LIMITS.backlogLookMs)
  }

  /** Returns how many bytes have left. */
  #sendNext(group: number, lane: Lane): number {
    const frame = lane.frames[0] as Uint8Array
    const piece = frame.subarray(lane.offset, lane.offset + this.#pieceBytes())
    if (lane.offset === 0) lane.serial = ++this.#serial
    if (piece.length === frame.length) this.#sendWhole(group, frame)
    else
      this.#host.sendPiece(
        new ByteWriter().varint(group).varint(lane.serial).varint(frame.length).varint(lane.offset).raw(piece).bytes,
      )
    lane.offset += piece.length
    lane.bytes -= piece.length
    this.#bytes -= piece.length
    if (lane.offset === frame.length) {
      lane.frames.shift()
      lane.offset = 0
    }
    return piece.length
  }
}

/** Puts the pieces of one connection together. A frame that has lost a piece is dropped. */
export class Pieces {
  readonly #onFrame: (group: number, frame: Uint8Array) => void
  readonly #begun = new Map<number, { readonly serial: number; readonly frame: Uint8Array; filled: number }>()

  constructor(onFrame: (group: number, frame: Uint8Array) => void) {
    this.#onFrame = onFrame
  }

  /** Returns false if the bytes are no piece. */
  add(reader: ByteReader): boolean {
    const [group, serial, length, offset] = [reader.varint(), reader.varint(), reader.varint(), reader.varint()]
    if (reader.failed || length > TCP_LIMITS.frameBytesMax || offset + reader.left > length) return false
    if (offset === 0) this.#begin(group, serial, length)
    const begun = this.#begun.get(group)
    if (begun?.serial !== serial || begun.filled !== offset || begun.frame.length !== length) return true
    begun.filled += reader.left
    begun.frame.set(reader.raw(reader.left), offset)
    if (begun.filled < length) return true
    this.#begun.delete(group)
    this.#onFrame(group, begun.frame)
    return true
  }

  #begin(group: number, serial: number, length: number): void {
    this.#begun.delete(group)
    // The sender holds no more than this, so the rest are frames that will never be whole.
    const bytes = [...this.#begun.values()].reduce((sum, { frame }) => sum + frame.length, length)
    if (this.#begun.size >= TCP_LIMITS.piecedGroupsMax || bytes > TCP_LIMITS.peerQueueBytesMax) this.#begun.clear()
    this.#begun.set(group, { serial, frame: new Uint8Array(length), filled: 0 })
  }
}
