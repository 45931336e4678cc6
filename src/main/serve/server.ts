/** The loopback server: HTTP for the built renderer and the metrics, and a WebSocket for the console contract. */
import { randomBytes } from 'node:crypto'
import { createReadStream, realpathSync } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import type { IncomingMessage, RequestListener, Server, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { WebSocketServer, type WebSocket } from 'ws'
import type { Result } from '../../core/base'
import { fail, ok } from '../../core/base'
import { contentSecurityPolicy, PAGE_HEADERS, pageWithNonce } from '../../contract/csp'
import { LOOPBACK_PROTOCOL, LOOPBACK_SOCKET_PATH, TOKEN_PARAMETER } from '../../contract/loopback'
import { webSocketChannel, type Channel } from '../../wire/channel'
import { WIRE_LIMITS } from '../../wire/messages'
import { portOwner } from '../console/hosts'
import { isMetricsRequest } from '../console/metrics'
import { listen, newToken } from '../listening'
import { createGuard, type Guard } from './guard'
import { resolveStaticFile } from '../static-files'

export interface ServerOptions {
  readonly host: '127.0.0.1' | '::1'
  /** 0 selects a free port. */
  readonly port: number
  /** The folder of the built renderer. */
  readonly rendererDirectory: string
  readonly onChannel: (channel: Channel) => void
  /** Serves `/metrics`, and checks the metrics token itself. */
  readonly onMetrics: RequestListener
  /** The token of this run; generated if omitted. */
  readonly token?: string
}

export interface LoopbackServer {
  readonly port: number
  /** A secret, because its fragment contains the token. */
  readonly url: string
  close(): Promise<void>
}

export type ListenCode = 'port-in-use' | 'listen-failed' | 'window-missing'

const SOCKETS_MAX = 64
const NONCE_BYTES = 16
const PING_EVERY_MS = 15_000
const MISSED_PONGS_MAX = 2
const CLOSE_TIMEOUT_MS = 1_000

export async function startServer(options: ServerOptions): Promise<Result<LoopbackServer, ListenCode>> {
  const root = realPath(options.rendererDirectory)
  if (root === null || resolveStaticFile(root, '/') === null) {
    return fail(
      'window-missing',
      `The window is not built: there is no index.html in ${options.rendererDirectory}.`,
      'Run `npm run build`.',
    )
  }
  const token = options.token ?? newToken()
  const listening = await listen(options.host, options.port)
  if (listening instanceof Error) return listenFailure(listening, options)
  const { server, port, unproven, onRequest } = listening
  const guard = createGuard(options.host, port, token)
  const name = options.host === '::1' ? '[::1]' : options.host
  const sockets = new WebSocketServer({
    noServer: true,
    maxPayload: WIRE_LIMITS.messageBytesMax,
    perMessageDeflate: false,
    clientTracking: true,
    handleProtocols: () => LOOPBACK_PROTOCOL,
  })
  onRequest((request, response) => {
    if (isMetricsRequest(request) && guard.request(request).status === 200) options.onMetrics(request, response)
    else void respond(request, response, guard, root, `ws://${request.headers.host ?? ''}`)
  })
  server.on('upgrade', (request, socket, head) => {
    // Without a listener, an error on a rejected socket would terminate the process.
    socket.on('error', () => socket.destroy())
    const verdict = guard.upgrade(request)
    if (verdict.status !== 200) return refuse(socket, verdict.status)
    if (request.url !== LOOPBACK_SOCKET_PATH) return refuse(socket, 404)
    if (sockets.clients.size >= SOCKETS_MAX) return refuse(socket, 503)
    unproven.delete(socket)
    sockets.handleUpgrade(request, socket, head, (webSocket) => {
      terminateWhenUnresponsive(webSocket)
      options.onChannel(webSocketChannel(webSocket))
    })
  })
  return ok({ port, url: `http://${name}:${port}/#${TOKEN_PARAMETER}=${token}`, close: () => close(server, sockets) })
}

/**
 * Terminates the connection of a page that stops responding to pings. Nothing else detects a machine that is asleep or
 * disconnected.
 */
export function terminateWhenUnresponsive(socket: WebSocket): void {
  let missedPongs = 0
  const timer = setInterval(() => {
    if (missedPongs >= MISSED_PONGS_MAX) return socket.terminate()
    missedPongs += 1
    socket.ping()
  }, PING_EVERY_MS)
  socket.on('pong', () => void (missedPongs = 0))
  socket.on('close', () => clearInterval(timer))
  // Without a listener, an error would terminate the process. The close event that follows handles it.
  socket.on('error', () => {})
}

function realPath(directory: string): string | null {
  try {
    return realpathSync(directory)
  } catch {
    return null
  }
}

async function listenFailure(
  { code, message }: NodeJS.ErrnoException,
  { host, port }: ServerOptions,
): Promise<Result<never, ListenCode>> {
  if (code !== 'EADDRINUSE')
    return fail(
      'listen-failed',
      `Quorate could not listen on ${host}:${port} (${code ?? message}).`,
      'Choose another port with --port N.',
    )
  const owner = await portOwner(port)
  return fail(
    'port-in-use',
    `Port ${port} on ${host} is in use${owner === null ? '' : ` by ${owner}`}.`,
    'Stop that process, or choose another port with --port N (0 picks a free one).',
  )
}

const REASONS: Readonly<Record<number, string>> = {
  401: 'Unauthorized',
  403: 'Forbidden',
  404: 'Not Found',
  503: 'Service Unavailable',
}

function refuse(socket: Duplex, status: number): void {
  socket.end(`HTTP/1.1 ${status} ${REASONS[status] ?? 'Error'}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`)
  // The peer may never close its side.
  setTimeout(() => socket.destroy(), CLOSE_TIMEOUT_MS).unref()
}

async function respond(
  request: IncomingMessage,
  response: ServerResponse,
  guard: Guard,
  root: string,
  socketOrigin: string,
): Promise<void> {
  const nonce = randomBytes(NONCE_BYTES).toString('base64')
  const verdict = guard.request(request)
  // The Host is validated before it is used in a header.
  const connect = verdict.status === 200 ? [socketOrigin] : []
  const headers = {
    ...PAGE_HEADERS,
    'Content-Security-Policy': contentSecurityPolicy(nonce, connect),
    'X-Frame-Options': 'DENY',
  }
  const plain = (status: number, text: string, more: Record<string, string> = {}): void => {
    response
      .writeHead(status, {
        ...headers,
        ...more,
        'Content-Type': 'text/plain; charset=utf-8',
        'Cache-Control': 'no-store',
      })
      .end(`${text}\n`)
  }
  if (verdict.status !== 200) return plain(verdict.status, verdict.reason)
  if (request.method !== 'GET' && request.method !== 'HEAD')
    return plain(405, 'Only GET and HEAD are supported.', { Allow: 'GET, HEAD' })
  if (request.url === LOOPBACK_SOCKET_PATH)
    return plain(426, 'This address is for WebSockets.', { Upgrade: 'websocket' })
  const found = resolveStaticFile(root, request.url ?? '')
  if (!found) return plain(404, 'Not found.')
  try {
    const page = found.contentType.startsWith('text/html')
      ? Buffer.from(pageWithNonce(await readFile(found.file, 'utf8'), nonce))
      : null
    const length = page?.length ?? (await stat(found.file)).size
    const caching = page ? 'no-store' : 'max-age=31536000, immutable'
    response.writeHead(200, {
      ...headers,
      'Content-Type': found.contentType,
      'Content-Length': length,
      'Cache-Control': caching,
    })
    if (request.method === 'HEAD' || page) response.end(request.method === 'HEAD' ? undefined : page)
    // Streams the file, so that a client that does not read cannot hold a whole file in memory.
    else await pipeline(createReadStream(found.file), response)
  } catch {
    // A new build replaced the file between the lookup and the read, or the client disconnected.
    if (response.headersSent) response.destroy()
    else plain(404, 'Not found.')
  }
}

async function close(server: Server, sockets: WebSocketServer): Promise<void> {
  const stopped = new Promise<void>((resolve) => server.close(() => resolve()))
  for (const socket of sockets.clients) socket.close(1001)
  server.closeIdleConnections()
  const timer = setTimeout(() => {
    for (const socket of sockets.clients) socket.terminate()
    server.closeAllConnections()
  }, CLOSE_TIMEOUT_MS)
  await stopped
  clearTimeout(timer)
}
