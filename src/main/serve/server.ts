/** The one way in: checks and authenticates each request, and routes it under the base path. */
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import { joinHostPort, type Result } from '#core/base'
import { fail, ok } from '#core/base'
import { DRAIN_GUARD_PATH } from '#contract/drain-guard'
import { AUTH_PATH, LOOPBACK_SOCKET_PATH } from '#contract/loopback'
import { METRICS_PATH } from '#contract/metrics'
import type { Log } from '#contract/ports'
import type { Channel } from '#wire/channel'
import type { Caller } from '#wire/handlers'
import type { DrainGuard } from '#console/maintenance/drain-guard'
import { portOwner } from '#console/platform/system/port-owner'
import { listen, type Certificate, type HttpListener, type RequestGuard } from '../listening'
import { Authenticator, type AuthenticatorOptions } from './auth/authenticator'
import { serveAuth } from './auth/routes'
import { baseUrlOf, isExposed, pathUnder, type Endpoint } from './endpoint'
import { createGuard } from './guard'
import { findWindow, servePage } from './page'
import { sendFailure, sendText } from './respond'
import { refuseUpgrade, Sockets } from './sockets'

export interface ApiContext {
  readonly caller: Caller
  /** The path after `/api/v1`, still percent-encoded. */
  readonly path: string
  readonly query: URLSearchParams
  /** The address of the page. */
  readonly baseUrl: URL
}
export type ApiHandler = (
  request: IncomingMessage,
  response: ServerResponse,
  context: ApiContext,
) => void | Promise<void>

export interface ServerOptions extends AuthenticatorOptions {
  readonly certificate?: Certificate | undefined
  /** The folder of the built renderer. */
  readonly rendererDirectory: string
  readonly version: string
  readonly log: Log
  readonly onChannel: (channel: Channel, caller: Caller) => void
  /** Serves `/metrics`, and checks the metrics token itself. */
  readonly onMetrics: RequestListener
  /** Serves `/api/v1` to a caller with a valid bearer token. */
  readonly onApi?: ApiHandler
  readonly drainGuard?: Pick<DrainGuard, 'contextOf' | 'review'>
  readonly isReady: () => boolean
}

export interface RunningServer extends Pick<HttpListener, 'port' | 'setCertificate' | 'close'> {
  readonly auth: Authenticator
}

export type ListenCode = 'port-in-use' | 'listen-failed' | 'window-missing'

const API_PATH = '/api/v1'
/** An API call may work for this long without sending anything. */
const API_IDLE_TIMEOUT_MS = 10 * 60_000

export async function startServer(options: ServerOptions): Promise<Result<RunningServer, ListenCode>> {
  const root = findWindow(options.rendererDirectory)
  if (!root.ok) return root
  const listener = await listen(options.endpoint.host, options.endpoint.port, options.certificate)
  if (listener instanceof Error) return listenFailure(listener, options.endpoint)
  const { port, setCertificate } = listener
  const router = new Router({ ...options, endpoint: { ...options.endpoint, port } }, listener, root.value)
  listener.onRequest((request, response) => {
    router.request(request, response).catch((error: unknown) => {
      options.log.error(`A request failed: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`)
      if (response.headersSent) response.destroy()
      else sendFailure(response, 500, { code: 'internal', message: 'The request failed unexpectedly.' })
    })
  })
  listener.server.on('upgrade', (request, socket, head) => router.upgrade(request, socket, head))
  const close = (): Promise<void> => {
    router.sockets.close()
    router.auth.sessions.close()
    return listener.close()
  }
  return ok({ port, auth: router.auth, setCertificate, close })
}

class Router {
  readonly auth: Authenticator
  readonly sockets: Sockets
  readonly #options: ServerOptions
  readonly #listener: HttpListener
  readonly #root: string
  readonly #guard: RequestGuard

  constructor(options: ServerOptions, listener: HttpListener, root: string) {
    this.auth = new Authenticator(options)
    this.sockets = new Sockets(options.version, options.onChannel)
    this.#options = options
    this.#listener = listener
    this.#root = root
    this.#guard = createGuard(options.endpoint)
  }

  async request(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { endpoint, onMetrics, isReady } = this.#options
    const { path, query } = pathUnder(endpoint, request.url ?? '')
    const isRead = request.method === 'GET' || request.method === 'HEAD'
    // Probes and scrapers use whatever name reaches this machine, and no cookie applies to them.
    if (isRead && path === '/healthz') return sendText(response, 200, 'ok')
    if (isRead && path === '/readyz')
      return isReady() ? sendText(response, 200, 'ok') : sendText(response, 503, 'not ready')
    const verdict = this.#guard(request)
    if (path === METRICS_PATH && (verdict.status === 200 || isExposed(endpoint))) return onMetrics(request, response)
    const isApi = path === API_PATH || path.startsWith(`${API_PATH}/`)
    if (verdict.status !== 200)
      return isApi
        ? sendFailure(response, verdict.status, { code: 'forbidden', message: verdict.reason })
        : sendText(response, verdict.status, verdict.reason)
    if (isApi) return this.#api(request, response, path.slice(API_PATH.length), query)
    if (path.startsWith(DRAIN_GUARD_PATH))
      return this.#drainGuard(request, response, path.slice(DRAIN_GUARD_PATH.length))
    const baseUrl = baseUrlOf(endpoint, request)
    if (path.startsWith(`${AUTH_PATH}/`)) return serveAuth(this.auth, { request, response, path, query, baseUrl })
    if (!isRead) return sendText(response, 405, 'Only GET and HEAD are supported.', { Allow: 'GET, HEAD' })
    if (path === LOOPBACK_SOCKET_PATH)
      return sendText(response, 426, 'This address is for WebSockets.', { Upgrade: 'websocket' })
    // The page's links are relative, so its address must end in a slash.
    if (path === '') return sendText(response, 308, 'Moved.', { Location: endpoint.url?.pathname ?? '/' })
    return servePage(request, response, { root: this.#root, path, socketOrigin: baseUrl.origin.replace(/^http/, 'ws') })
  }

  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    // Without a listener, an error on a rejected socket would terminate the process.
    socket.on('error', () => socket.destroy())
    const verdict = this.#guard(request)
    if (verdict.status !== 200) return refuseUpgrade(socket, verdict.status)
    if (pathUnder(this.#options.endpoint, request.url ?? '').path !== LOOPBACK_SOCKET_PATH)
      return refuseUpgrade(socket, 404)
    const caller = this.auth.ofUpgrade(request)
    if ('status' in caller) return refuseUpgrade(socket, caller.status, caller.headers)
    const release = this.#listener.protect(request.socket)
    this.sockets.accept(request, socket, head, caller)
    if (socket.writableEnded) release()
  }

  /** A wrong key looks like a guard that is off. The API server may ignore the refusal, so it is logged here. */
  async #drainGuard(request: IncomingMessage, response: ServerResponse, key: string): Promise<void> {
    const { drainGuard } = this.#options
    // A drain retries just as an idle connection times out, and a call that fails may let the eviction pass.
    response.setHeader('Connection', 'close')
    const context = drainGuard?.contextOf(key) ?? null
    if (drainGuard === undefined || context === null) {
      this.auth.countFailure(request, 'The drain guard is off, or its key is wrong. See: quorate k8s guard-manifest')
      return sendText(response, 404, 'Not found.')
    }
    response.once('close', this.#listener.protect(request.socket))
    const { serveDrainGuard } = await import('./drain-guard')
    await serveDrainGuard(request, response, context, (eviction) => drainGuard.review(eviction))
  }

  async #api(request: IncomingMessage, response: ServerResponse, path: string, query: URLSearchParams): Promise<void> {
    const { endpoint, onApi } = this.#options
    const caller = this.auth.ofApiRequest(request)
    if ('status' in caller) return sendFailure(response, caller.status, caller.failure, caller.headers)
    if (!onApi) return sendFailure(response, 404, { code: 'not-found', message: 'This server has no API.' })
    response.once('close', this.#listener.protect(request.socket))
    request.setTimeout(API_IDLE_TIMEOUT_MS)
    response.setHeader('Cache-Control', 'no-store').setHeader('X-Content-Type-Options', 'nosniff')
    await onApi(request, response, { caller, path, query, baseUrl: baseUrlOf(endpoint, request) })
  }
}

async function listenFailure(
  { code, message }: NodeJS.ErrnoException,
  { host, port }: Endpoint,
): Promise<Result<never, ListenCode>> {
  if (code !== 'EADDRINUSE')
    return fail(
      'listen-failed',
      `Quorate could not listen on ${joinHostPort(host, port)} (${code ?? message}).`,
      code === 'EADDRNOTAVAIL' ? 'Choose an address of this machine.' : 'Choose another port with --port N.',
    )
  const owner = await portOwner(port)
  return fail(
    'port-in-use',
    `Port ${port} on ${host} is in use${owner === null ? '' : ` by ${owner}`}.`,
    'Stop that process, or choose another port with --port N (0 picks a free one).',
  )
}
