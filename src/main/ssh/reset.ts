/** A socket that is merely closed keeps retransmitting its data for minutes. A reset discards that data. */
import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'

/**
 * Makes the destruction of a plain TCP socket, which must follow at once, a reset. This sets the flag of
 * `resetAndDestroy`, because TLS must be destroyed before the socket under it. Other streams are left as they are.
 */
export function resetOnDestroy(stream: Duplex): void {
  // libuv cannot reset a socket while it shuts down.
  const isShuttingDown = stream.writableEnded && !stream.writableFinished
  if (stream instanceof Socket && !('encrypted' in stream) && stream.remotePort !== undefined && !isShuttingDown)
    Object.assign(stream, { resetAndClosing: true })
}
