/** An HTTP server that strangers cannot fill up. */
import { createServer, type RequestListener, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Duplex } from 'node:stream'

/**
 * Connections that have not shown the token, pages and strangers alike. A newer one displaces the oldest, so strangers
 * keep nobody out. Each holds at most one request: 8 KiB of headers and 64 KiB of a body or a file. So this is the
 * limit for what all of them hold.
 */
const UNPROVEN_MAX = 512
/**
 * Waiting to be accepted, at most: fewer than UNPROVEN_MAX, so that nobody is displaced before its request was read.
 */
const BACKLOG = 256
const UNPROVEN_LIMITS = {
  headersTimeout: 5_000,
  requestTimeout: 10_000,
  keepAliveTimeout: 5_000,
  maxHeaderSize: 8_192,
  /** How often the first two are looked at. */
  connectionsCheckingInterval: 1_000,
} as const
/** Without a byte in either direction; also for those that do not read what they asked for. */
const IDLE_TIMEOUT_MS = 10_000

export interface Listening {
  readonly server: Server
  readonly port: number
  /** The connections without proof. Take out the one that has shown a token and stays. */
  readonly unproven: Set<Duplex>
  readonly onRequest: (listener: RequestListener) => void
}

/** Gives the system's error if the port cannot be had. Port 0 takes a free one. */
export function listen(host: string, port: number): Promise<Listening | NodeJS.ErrnoException> {
  const server = createServer(UNPROVEN_LIMITS)
  server.timeout = IDLE_TIMEOUT_MS
  const unproven = displaceOldest(server)
  const answering = new WeakSet<Duplex>()
  const onRequest = (listener: RequestListener): void =>
    void server.on('request', (request, response) => {
      const { socket } = request
      // No client sends a second request before the first is answered, and each one that waits would hold memory.
      if (answering.has(socket)) return void socket.destroy()
      answering.add(socket)
      response.once('close', () => answering.delete(socket))
      listener(request, response)
    })
  return new Promise((resolve) => {
    server
      .on('error', resolve)
      .listen({ host, port, exclusive: true, backlog: BACKLOG }, () =>
        resolve({ server, port: (server.address() as AddressInfo).port, unproven, onRequest }),
      )
  })
}

function displaceOldest(server: Server): Set<Duplex> {
  const unproven = new Set<Duplex>()
  server.on('connection', (socket: Duplex) => {
    const [oldest] = unproven
    if (unproven.size >= UNPROVEN_MAX) oldest?.destroy()
    unproven.add(socket)
    socket.once('close', () => unproven.delete(socket))
  })
  return unproven
}
