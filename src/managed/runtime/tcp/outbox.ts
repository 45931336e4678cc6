import type { Socket } from 'node:net'
import { FRAME_PREFIX_BYTES, writeFramePrefix } from '../../core/wire'

/**
 * A frame of at least so many bytes is written as it is. Smaller ones are copied into one buffer, which costs less than
 * a write of their own.
 */
const WHOLE_BYTES_MIN = 16 * 1024

/**
 * Frames for one connection, collected during a turn of the event loop and written at once. Their memory must not
 * change after that either.
 */
export class Outbox {
  private readonly socket: Socket
  private readonly bytesMax: number
  private readonly markDirty: (outbox: Outbox) => void
  private heads: number[] = []
  private frames: Uint8Array[] = []
  private bytes = 0
  /** Of them those in frames that are written as they are. */
  private wholeBytes = 0

  constructor(socket: Socket, bytesMax: number, markDirty: (outbox: Outbox) => void) {
    this.socket = socket
    this.bytesMax = bytesMax
    this.markDirty = markDirty
  }

  /** Bytes that the other end has not taken. */
  get unread(): number {
    return this.bytes + this.socket.writableLength
  }

  /** False where the queue is full and the frame was dropped. `head` is one byte before the frame; -1: none. */
  add(head: number, frame: Uint8Array): boolean {
    const size = FRAME_PREFIX_BYTES + (head < 0 ? 0 : 1) + frame.length
    if (this.unread + size > this.bytesMax) return false
    if (this.frames.length === 0) this.markDirty(this)
    this.heads.push(head)
    this.frames.push(frame)
    this.bytes += size
    if (frame.length >= WHOLE_BYTES_MIN) this.wholeBytes += frame.length
    return true
  }

  flush(): void {
    const { frames, heads, socket } = this
    if (frames.length === 0) return
    const isInParts = this.wholeBytes > 0
    const copied = Buffer.allocUnsafe(this.bytes - this.wholeBytes)
    this.frames = []
    this.heads = []
    this.bytes = 0
    this.wholeBytes = 0
    if (socket.destroyed) return
    let written = 0
    let at = 0
    if (isInParts) socket.cork()
    for (let i = 0; i < frames.length; i += 1) {
      const frame = frames[i] as Uint8Array
      const head = heads[i] as number
      at = writeFramePrefix(copied, at, frame.length + (head < 0 ? 0 : 1))
      if (head >= 0) copied[at++] = head
      if (frame.length < WHOLE_BYTES_MIN) {
        copied.set(frame, at)
        at += frame.length
        continue
      }
      socket.write(copied.subarray(written, at))
      socket.write(frame)
      written = at
    }
    if (written < at) socket.write(isInParts ? copied.subarray(written) : copied)
    if (isInParts) socket.uncork()
  }
}
