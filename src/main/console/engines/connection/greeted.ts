/**
 * MySQL and MariaDB log a connection that ends before its login as aborted, and block a host after many. So the
 * connection whose greeting a test has read is kept for the login that follows.
 */
import type { Socket } from 'node:net'

const KEPT_MS = 1_000

/** By the settings of the connection, which are those of one endpoint. */
const kept = new WeakMap<object, { readonly endpoint: string; readonly take: () => Socket }>()

/** `greeting` is all that has been read from the socket. */
export function keepGreeted(access: object, endpoint: string, socket: Socket, greeting: Buffer): void {
  socket.removeAllListeners('data').pause().unshift(greeting)
  const timer = setTimeout(() => socket.destroy(), KEPT_MS).unref()
  socket.once('close', () => kept.delete(access))
  const take = (): Socket => {
    clearTimeout(timer)
    kept.delete(access)
    // The caller attaches its reader first.
    setImmediate(() => socket.resume())
    return socket
  }
  kept.set(access, { endpoint, take })
}

export function takeGreeted(access: object, endpoint: string): Socket | undefined {
  const found = kept.get(access)
  return found?.endpoint === endpoint ? found.take() : undefined
}
