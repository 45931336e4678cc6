import type { Socket } from 'node:net'
import { FRAME_PREFIX_BYTES, writeFramePrefix } from '../../core/wire'

/** Frames of at least this size are written without copying. Copying smaller ones into one buffer is cheaper. */
const ZERO_COPY_BYTES_MIN = 16 * 1024

/**
 * A connection's send buffer: it batches the frames of one event loop turn into one write. Frames must not be modified,
 * even after the flush.
 */
export class Outbox {
  private readonly socket: Socket
  private readonly bytesMax: number
  private readonly markDirty: (outbox: Outbox) => void
  private heads: number[] = []
  private frames: Uint8Array[] = []
  private bytes = 0
  /** The part of `bytes` that is written without copying. */
  private zeroCopyBytes = 0

  constructor(socket: Socket, bytesMax: number, markDirty: (outbox: Outbox) => void) {
    this.socket = socket
    this.bytesMax = bytesMax
    this.markDirty = markDirty
  }

  /** Bytes that are queued here or in the socket. */
  get unread(): number {
    return this.bytes + this.socket.writableLength
  }

  /** Returns false if the queue is full and the frame was dropped. `head` is the type byte, or -1 for none. */
  add(head: number, frame: Uint8Array): boolean {
    const size = FRAME_PREFIX_BYTES + (head < 0 ? 0 : 1) + frame.length
    if (this.unread + size > this.bytesMax) return false
    if (this.frames.length === 0) this.markDirty(this)
    this.heads.push(head)
    this.frames.push(frame)
    this.bytes += size
    if (frame.length >= ZERO_COPY_BYTES_MIN) this.zeroCopyBytes += frame.length
    return true
  }

  flush(): void {
    const { frames, heads, socket } = this
    if (frames.length === 0) return
    const isVectored = this.zeroCopyBytes > 0
    const copied = Buffer.allocUnsafe(this.bytes - this.zeroCopyBytes)
    this.frames = []
    this.heads = []
    this.bytes = 0
    this.zeroCopyBytes = 0
    if (socket.destroyed) return
    let written = 0
    let at = 0
    if (isVectored) socket.cork()
    for (let i = 0; i < frames.length; i += 1) {
      const frame = frames[i] as Uint8Array
      const head = heads[i] as number
      at = writeFramePrefix(copied, at, frame.length + (head < 0 ? 0 : 1))
      if (head >= 0) copied[at++] = head
      if (frame.length < ZERO_COPY_BYTES_MIN) {
        copied.set(frame, at)
        at += frame.length
        continue
      }
      socket.write(copied.subarray(written, at))
      socket.write(frame)
      written = at
    }
    if (written < at) socket.write(isVectored ? copied.subarray(written) : copied)
    if (isVectored) socket.uncork()
  }
}
