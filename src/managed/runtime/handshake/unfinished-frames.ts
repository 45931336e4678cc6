import type { Socket } from 'node:net'
import { TRUST_LIMITS } from './limits'

interface Held {
  readonly frame: Uint8Array
  readonly sinceMs: number
}

/** The memory of frames that have begun and not ended, on all connections together: limited in size and in time. */
export class UnfinishedFrames {
  readonly #nowMs: () => number
  /** The oldest first. */
  readonly #held = new Map<Socket, Held>()
  /** Runs only while frames are held. */
  #timer: NodeJS.Timeout | undefined
  #bytes = 0

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** The frame that comes on this connection now; null: none has begun. */
  hold(socket: Socket, frame: Uint8Array | null): void {
    const before = this.#held.get(socket)?.frame ?? null
    if (before === frame) return
    this.#held.delete(socket)
    this.#bytes += (frame?.length ?? 0) - (before?.length ?? 0)
    if (frame !== null) this.#held.set(socket, { frame, sinceMs: this.#nowMs() })
    this.#timer ??= setInterval(() => {
      this.#endLate()
    }, TRUST_LIMITS.sweepIntervalMs).unref()
    for (const [oldest] of this.#held) {
      if (this.#bytes <= TRUST_LIMITS.unfinishedBytesMax) return
      this.#end(oldest)
    }
  }

  close(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  #endLate(): void {
    const beganMs = this.#nowMs() - TRUST_LIMITS.frameTimeoutMs
    for (const [socket, { sinceMs }] of this.#held) if (sinceMs < beganMs) this.#end(socket)
    if (this.#held.size === 0) this.close()
  }

  #end(socket: Socket): void {
    this.hold(socket, null)
    socket.destroy()
  }
}
