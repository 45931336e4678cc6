/**
 * Round-robin scheduling of the groups that share a link. Without it, one group's heartbeats and votes would queue
 * behind another's snapshot or slot move. While the link is full, frames wait in one queue (lane) per group. Large
 * frames are fragmented:
 *
 *     fragment: group varint | frame serial varint | frame length varint | offset varint | bytes
 */
import { ByteWriter, type ByteReader } from '#core/base'
import { TCP_LIMITS } from './limits'

export interface LaneHost {
  readonly isFull: () => boolean
  readonly bytesPerSecondMax: () => number | null
  /** The group as a varint, and its frame. */
  readonly sendWhole: (bytes: Uint8Array) => void
  readonly sendFragment: (bytes: Uint8Array) => void
}

interface Lane {
  readonly frames: Uint8Array[]
  bytes: number
  /** The bytes of the first frame that are already sent, and that frame's serial. */
  offset: number
  serial: number
}

export class Lanes {
  readonly #host: LaneHost
  /** In round-robin order. */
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
    if (this.#lanes.size === 0 && frame.length <= this.#fragmentBytes() && !this.#host.isFull())
      return this.#sendWhole(group, frame)
    const lane = this.#lanes.get(group) ?? { frames: [], bytes: 0, offset: 0, serial: 0 }
    if (lane.bytes + frame.length > TCP_LIMITS.peerQueueBytesMax - this.#bytes) return
    lane.frames.push(frame)
    lane.bytes += frame.length
    this.#bytes += frame.length
    this.#lanes.set(group, lane)
    this.#drain()
  }

  clear(): void {
    if (this.#timer) clearTimeout(this.#timer)
    this.#timer = null
    this.#lanes.clear()
    this.#bytes = 0
  }

  #fragmentBytes(): number {
    const { fragmentBytesMin, fragmentBytesMax, fragmentMs } = TCP_LIMITS
    return Math.max(
      fragmentBytesMin,
      Math.min(fragmentBytesMax, Math.floor(((this.#host.bytesPerSecondMax() ?? Infinity) * fragmentMs) / 1000)),
    )
  }

  #sendWhole(group: number, frame: Uint8Array): void {
    this.#host.sendWhole(new ByteWriter().varint(group).raw(frame).bytes)
  }

  #drain(): void {
    // A reinserted lane moves to the end, where this loop visits it again.
    for (const [group, lane] of this.#lanes) {
      if (this.#host.isFull()) break
      this.#lanes.delete(group)
      for (let left = this.#fragmentBytes(); left > 0 && lane.frames.length > 0;)
        left -= 1 + this.#sendNext(group, lane)
      if (lane.frames.length > 0) this.#lanes.set(group, lane)
    }
    if (this.#lanes.size === 0 || this.#timer !== null) return
    this.#timer = setTimeout(() => {
      this.#timer = null
      this.#drain()
    }, TCP_LIMITS.backlogPollMs)
  }

  /** Returns the number of bytes sent. */
  #sendNext(group: number, lane: Lane): number {
    const frame = lane.frames[0] as Uint8Array
    const fragment = frame.subarray(lane.offset, lane.offset + this.#fragmentBytes())
    if (lane.offset === 0) lane.serial = ++this.#serial
    if (fragment.length === frame.length) this.#sendWhole(group, frame)
    else
      this.#host.sendFragment(
        new ByteWriter().varint(group).varint(lane.serial).varint(frame.length).varint(lane.offset).raw(fragment).bytes,
      )
    lane.offset += fragment.length
    lane.bytes -= fragment.length
    this.#bytes -= fragment.length
    if (lane.offset === frame.length) {
      lane.frames.shift()
      lane.offset = 0
    }
    return fragment.length
  }
}

/** Reassembles the fragments of one connection. A frame that has lost a fragment is dropped. */
export class Reassembler {
  readonly #onFrame: (group: number, frame: Uint8Array) => void
  readonly #partial = new Map<number, { readonly serial: number; readonly frame: Uint8Array; filled: number }>()

  constructor(onFrame: (group: number, frame: Uint8Array) => void) {
    this.#onFrame = onFrame
  }

  /** Returns false if the fragment is malformed. */
  add(reader: ByteReader): boolean {
    const [group, serial, length, offset] = [reader.varint(), reader.varint(), reader.varint(), reader.varint()]
    if (reader.failed || length > TCP_LIMITS.frameBytesMax || offset + reader.left > length) return false
    if (offset === 0) this.#begin(group, serial, length)
    const partial = this.#partial.get(group)
    if (partial?.serial !== serial || partial.filled !== offset || partial.frame.length !== length) return true
    partial.filled += reader.left
    partial.frame.set(reader.raw(reader.left), offset)
    if (partial.filled < length) return true
    this.#partial.delete(group)
    this.#onFrame(group, partial.frame)
    return true
  }

  #begin(group: number, serial: number, length: number): void {
    this.#partial.delete(group)
    // The sender queues no more than this, so any excess belongs to frames that will never be complete.
    const bytes = [...this.#partial.values()].reduce((sum, { frame }) => sum + frame.length, length)
    if (this.#partial.size >= TCP_LIMITS.fragmentedGroupsMax || bytes > TCP_LIMITS.peerQueueBytesMax)
      this.#partial.clear()
    this.#partial.set(group, { serial, frame: new Uint8Array(length), filled: 0 })
  }
}
