/** Starts a WebSocket on an open connection. No redirect is followed. */
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { ClientOptions, WebSocket } from 'ws'
import { DeadlineError } from './errors'

interface Handshake extends Pick<ClientOptions, 'headers' | 'perMessageDeflate'> {
  readonly protocol: string
  /** Until it is open. */
  readonly timeoutMs: number
  /** Bytes in one message. */
  readonly maxPayload: number
}

/** Returns before the response. The caller listens for `open` and `error`. */
export async function openWebSocket(
  url: string | URL,
  stream: Duplex,
  { protocol, timeoutMs, ...options }: Handshake,
): Promise<WebSocket> {
  const { WebSocket: Client } = await import('ws')
  const socket = new Client(url, [protocol], { ...options, createConnection: () => stream as Socket })
  const timer = setTimeout(() => {
    socket.emit('error', new DeadlineError(timeoutMs))
    socket.terminate()
  }, timeoutMs)
  const settle = (): void => clearTimeout(timer)
  return socket.once('open', settle).once('close', settle)
}
