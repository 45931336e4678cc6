/** An HTTP server that unauthenticated clients cannot exhaust. */
import { createServer, type RequestListener, type Server, type ServerResponse } from 'node:http'
import type { Server as HttpsServer } from 'node:https'
import type { AddressInfo, Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { isPostQuantumRequired, keyExchangeOptions } from '#trust/key-exchange'

/**
 * Maximum number of connections that have not presented the token, whether from pages or from unknown clients. A new
 * one evicts the oldest, so they cannot lock anyone out. Each holds at most two requests, each 8 KiB of headers and 64
 * KiB of a body or file. This therefore also bounds their total memory.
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
const CLOSE_TIMEOUT_MS = 1_000
/** For each connection. A client can have read a response and sent its next request before that response closes. */
const OPEN_RESPONSES_MAX = 2

/** A certificate chain and its private key, in PEM format. */
export interface Certificate {
  readonly cert: string
  readonly key: string
}

export interface HttpListener {
  readonly server: Server
  readonly port: number
  /** Protects a connection that has presented a token from eviction, until the returned function is called. */
  readonly protect: (socket: Socket) => () => void
  /** Applies to new connections. Does nothing without TLS. */
  readonly setCertificate: (certificate: Certificate) => void
  /** Gives requests in progress a moment to finish. The caller closes the connections that it has upgraded. */
  readonly close: () => Promise<void>
  readonly onRequest: (listener: RequestListener) => void
}

/** Starts the server. Returns the system error if the port cannot be bound. Port 0 picks a free port. */
export async function listen(
  host: string,
  port: number,
  certificate?: Certificate,
): Promise<HttpListener | NodeJS.ErrnoException> {
  const secure =
    certificate &&
    (await import('node:https')).createServer({
      ...UNAUTHENTICATED_LIMITS,
      ...certificate,
      ...keyExchangeOptions(),
      handshakeTimeout: IDLE_TIMEOUT_MS,
    })
  const server: Server = secure ?? createServer(UNAUTHENTICATED_LIMITS)
  server.timeout = IDLE_TIMEOUT_MS
  const { protect, evictAll } = limitUnauthenticated(server)
  const openResponses = new WeakMap<Duplex, Set<ServerResponse>>()
  const onRequest = (listener: RequestListener): void =>
    void server.on('request', (request, response) => {
      const { socket } = request
      // Pipelining is rejected: no client uses it, and every queued request would hold memory.
      const open = openResponses.get(socket) ?? new Set()
      if (open.size >= OPEN_RESPONSES_MAX) return void socket.destroy()
      openResponses.set(socket, open.add(response))
      response.once('close', () => open.delete(response))
      listener(request, response)
    })
  const close = async (): Promise<void> => {
    const stopped = new Promise((resolve) => server.close(resolve))
    const timer = setTimeout(() => {
      evictAll()
      server.closeAllConnections()
    }, CLOSE_TIMEOUT_MS)
    await stopped
    clearTimeout(timer)
  }
  const setCertificate = secure ? followKeyExchangePolicy(secure, certificate) : () => undefined
  return new Promise((resolve) => {
    server
      .on('error', resolve)
      .listen({ host, port, exclusive: true, backlog: BACKLOG }, () =>
        resolve({ server, port: (server.address() as AddressInfo).port, protect, setCertificate, close, onRequest }),
      )
  })
}

/** Applies a change of the policy before the next handshake. Returns the function that replaces the certificate. */
function followKeyExchangePolicy(server: HttpsServer, first: Certificate): HttpListener['setCertificate'] {
  let applied = { certificate: first, isRequired: isPostQuantumRequired() }
  const apply = (certificate: Certificate): void => {
    server.setSecureContext({ ...certificate, ...keyExchangeOptions() })
    applied = { certificate, isRequired: isPostQuantumRequired() }
  }
  server.prependListener('connection', () => {
    if (applied.isRequired !== isPostQuantumRequired()) apply(applied.certificate)
  })
  return apply
}

function limitUnauthenticated(server: Server): Pick<HttpListener, 'protect'> & { readonly evictAll: () => void } {
  // Keyed by the peer, because with TLS a request has another socket object than its connection.
  const unauthenticated = new Map<string, Socket>()
  const peerOf = (socket: Socket): string => `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`
  const add = (peer: string, socket: Socket): void => {
    const [oldest] = unauthenticated
    if (oldest && unauthenticated.size >= UNAUTHENTICATED_MAX) {
      unauthenticated.delete(oldest[0])
      oldest[1].destroy()
    }
    unauthenticated.set(peer, socket)
  }
  server.on('connection', (socket: Socket) => {
    const peer = peerOf(socket)
    add(peer, socket)
    socket.once('close', () => unauthenticated.get(peer) === socket && unauthenticated.delete(peer))
  })
  return {
    protect: (socket) => {
      const peer = peerOf(socket)
      const connection = unauthenticated.get(peer)
      unauthenticated.delete(peer)
      return () => void (connection?.destroyed === false && add(peer, connection))
    },
    evictAll: () => {
      for (const socket of unauthenticated.values()) socket.destroy()
    },
  }
}
