/** Tracks client connections, and disconnects slow readers. Unread replies are limited in total size and in age. */
import type { Socket } from 'node:net'
import type { Log } from '../ports'
import { TCP_LIMITS } from './limits'
import type { Outbox } from './outbox'

/** While no client has more unread than this, all together are within their limit. */
const SHARE_BYTES = TCP_LIMITS.unreadBytesMax / TCP_LIMITS.clientsMax

export class Clients {
  readonly #log: Log
  readonly #outboxes = new Map<Socket, Outbox>()

  constructor(log: Log) {
    this.#log = log
  }

  get size(): number {
    return this.#outboxes.size
  }

  has(socket: Socket): boolean {
    return this.#outboxes.has(socket)
  }

  add(socket: Socket, outbox: Outbox): void {
    this.#outboxes.set(socket, outbox)
    socket.setTimeout(TCP_LIMITS.unreadTimeoutMs, () => {
      if (outbox.unread > 0)
        this.disconnect(socket, `it has read none of its answers for ${TCP_LIMITS.unreadTimeoutMs / 1000} s`)
    })
  }

  delete(socket: Socket): void {
    this.#outboxes.delete(socket)
  }

  disconnect(socket: Socket, reason: string): void {
    this.#log.warn(`A client was disconnected: ${reason}.`)
    this.delete(socket)
    socket.destroy()
  }

  /** Enforces the total limit after `outbox` was flushed. */
  flushed(outbox: Outbox): void {
    if (outbox.unread <= SHARE_BYTES) return
    let bytes = 0
    let largest: readonly [Socket, Outbox] | null = null
    for (const each of this.#outboxes) {
      bytes += each[1].unread
      if (largest === null || each[1].unread > largest[1].unread) largest = each
    }
    if (largest !== null && bytes > TCP_LIMITS.unreadBytesMax)
      this.disconnect(largest[0], 'of all clients it has the most unread answers, and together they are too many')
  }
}
