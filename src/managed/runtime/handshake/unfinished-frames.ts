import type { Socket } from 'node:net'
import { HANDSHAKE_LIMITS } from './limits'

interface PartialFrame {
  readonly frame: Uint8Array
  readonly sinceMs: number
}

/** Limits the total memory and the age of partially received frames across all connections, by closing offenders. */
export class UnfinishedFrames {
  readonly #nowMs: () => number
  /** The oldest first. */
  readonly #partial = new Map<Socket, PartialFrame>()
  /** Runs only while frames are held. */
  #timer: NodeJS.Timeout | undefined
  #bytes = 0

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Records the connection's current partial frame; null if it has none. */
  hold(socket: Socket, frame: Uint8Array | null): void {
    const before = this.#partial.get(socket)?.frame ?? null
    if (before === frame) return
    this.#partial.delete(socket)
    this.#bytes += (frame?.length ?? 0) - (before?.length ?? 0)
    if (frame !== null) this.#partial.set(socket, { frame, sinceMs: this.#nowMs() })
    this.#timer ??= setInterval(() => {
      this.#evictExpired()
    }, HANDSHAKE_LIMITS.sweepIntervalMs).unref()
    for (const [oldest] of this.#partial) {
      if (this.#bytes <= HANDSHAKE_LIMITS.unfinishedBytesMax) return
      this.#evict(oldest)
    }
  }

  close(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  #evictExpired(): void {
    const cutoffMs = this.#nowMs() - HANDSHAKE_LIMITS.frameTimeoutMs
    for (const [socket, { sinceMs }] of this.#partial) if (sinceMs < cutoffMs) this.#evict(socket)
    if (this.#partial.size === 0) this.close()
  }

  #evict(socket: Socket): void {
    this.hold(socket, null)
    socket.destroy()
  }
}
