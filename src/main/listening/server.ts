/** An HTTP server that unauthenticated clients cannot exhaust. */
import { createServer, type RequestListener, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Duplex } from 'node:stream'

/**
 * Maximum number of connections that have not presented the token, whether from pages or from unknown clients. A new
 * one evicts the oldest, so they cannot lock anyone out. Each holds at most one request: 8 KiB of headers and 64 KiB of
 * a body or file. This therefore also bounds their total memory.
 */
const UNAUTHENTICATED_MAX = 512
/** Accept backlog. It is below UNAUTHENTICATED_MAX, so that no connection is evicted before its request is read. */
const BACKLOG = 256
const UNAUTHENTICATED_LIMITS = {
  headersTimeout: 5_000,
  requestTimeout: 10_000,
  keepAliveTimeout: 5_000,
  maxHeaderSize: 8_192,
  /** How often the first two timeouts are checked. */
  connectionsCheckingInterval: 1_000,
} as const
/** Time without traffic in either direction. It also applies to clients that do not read their response. */
const IDLE_TIMEOUT_MS = 10_000

export interface HttpListener {
  readonly server: Server
  readonly port: number
  /** The unauthenticated connections. Remove one that has presented a token and stays open. */
  readonly unproven: Set<Duplex>
  readonly onRequest: (listener: RequestListener) => void
}

/** Starts the server. Returns the system error if the port cannot be bound. Port 0 picks a free port. */
export function listen(host: string, port: number): Promise<HttpListener | NodeJS.ErrnoException> {
  const server = createServer(UNAUTHENTICATED_LIMITS)
  server.timeout = IDLE_TIMEOUT_MS
  const unauthenticated = limitUnauthenticated(server)
  const busySockets = new WeakSet<Duplex>()
  const onRequest = (listener: RequestListener): void =>
    void server.on('request', (request, response) => {
      const { socket } = request
      // Pipelining is rejected: no client uses it, and every queued request would hold memory.
      if (busySockets.has(socket)) return void socket.destroy()
      busySockets.add(socket)
      response.once('close', () => busySockets.delete(socket))
      listener(request, response)
    })
  return new Promise((resolve) => {
    server
      .on('error', resolve)
      .listen({ host, port, exclusive: true, backlog: BACKLOG }, () =>
        resolve({ server, port: (server.address() as AddressInfo).port, unproven: unauthenticated, onRequest }),
      )
  })
}

function limitUnauthenticated(server: Server): Set<Duplex> {
  const unauthenticated = new Set<Duplex>()
  server.on('connection', (socket: Duplex) => {
    const [oldest] = unauthenticated
    if (unauthenticated.size >= UNAUTHENTICATED_MAX) oldest?.destroy()
    unauthenticated.add(socket)
    socket.once('close', () => unauthenticated.delete(socket))
  })
  return unauthenticated
}
