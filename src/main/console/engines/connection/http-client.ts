/** HTTP requests to a member, with the cluster's certificates and tunnel, and never through a proxy. */
import type { Agent, ClientRequest, IncomingMessage } from 'node:http'
import { connect, type NetConnectOpts, type Socket } from 'node:net'
import { connect as connectTls, TLSSocket, type DetailedPeerCertificate } from 'node:tls'
import { isSocketFile } from '#contract/engines'
import type { Text } from '#core/base'
import { resetOnDestroy } from '#main/ssh/reset'
import { abortError, DeadlineError, directAgent, exchange, readBody, TooLargeError } from '#main/outgoing'
import type { ConnectionConfig } from '../engine'
import { POLL_RESPONSE_BYTES_MAX, CHAIN_LENGTH_MAX } from '../limits'
import { tlsOptionsOf } from './tls'
import { splitEndpoint } from './transport'
import { responseTooLargeError, DriverError } from './errors'
import { assertMaySend } from './read-only'
import { backoffIn, type Backoff } from '../polling/backoff'
import { failureText } from '../polling/requests'

export interface HttpResponse {
  readonly status: number
  readonly text: string
  /** The member's clock from the Date header, with a resolution of one second; NaN if the header is missing. */
  readonly dateMs: number
  /** The earliest expiry in the certificate chain; Infinity without TLS. */
  readonly certificateEndsAtMs: number
}

export interface HttpClientOptions {
  /**
   * Connections are kept alive, unless each request must see the certificate: only a new handshake shows a renewed one.
   */
  readonly handshake?: 'once' | 'each-time'
  /** The size limit of one response, both compressed and decompressed. */
  readonly bytesMax?: number
  /** Sent with each request, as basic authentication. */
  readonly auth?: ConnectionConfig['auth']
  /** Sent with each request, as a bearer token. */
  readonly token?: string
  /** Sent with each request. */
  readonly headers?: Readonly<Record<string, string>>
  /** Matches `METHOD /path` of the requests that change nothing. Default: every GET. */
  readonly reads?: RegExp
  /** Receives the outcome of each `tryGet`, with the path before its query. `error` is null on success. */
  readonly onOptional?: (path: string, error: Text | null) => void
}

/** A slow request delays no other while fewer than this many are in flight. */
const CONNECTIONS_MAX = 4

export class HttpClient {
  readonly #endpoint: string
  readonly #agent: Agent
  readonly #socketPath: string | undefined
  readonly #options: HttpClientOptions
  readonly #mayChange: boolean
  /** By path. */
  readonly #backoffs = new Map<string, Backoff>()
  readonly #tunnel: ConnectionConfig['tunnel']
  /** The changing requests without a response. */
  readonly #commands = new Set<ClientRequest>()
  /** By TLS socket: the one under it, which alone can be reset. */
  readonly #plainSockets = new WeakMap<Socket, Socket>()
  #onClosed: ConnectionConfig['onClosed']

  constructor(
    endpoint: string,
    { tls, tunnel, onClosed, mayChange = false }: Pick<ConnectionConfig, 'tls' | 'tunnel' | 'onClosed' | 'mayChange'>,
    options: HttpClientOptions = {},
  ) {
    this.#endpoint = endpoint
    this.#socketPath = tunnel?.file ?? (isSocketFile(endpoint) ? endpoint : undefined)
    this.#options = options
    this.#mayChange = mayChange
    this.#onClosed = onClosed
    this.#agent = directAgent(tls && tlsOptionsOf(tls, splitEndpoint(endpoint).host), {
      keepAlive: tls === null || options.handshake !== 'each-time',
      maxSockets: CONNECTIONS_MAX,
    })
    this.#tunnel = tunnel
    if (tls !== null && mayChange)
      Object.assign(this.#agent, {
        createConnection: (target: NetConnectOpts): Socket => {
          const socket = connect(target)
          const secure = connectTls({ ...target, socket })
          this.#plainSockets.set(secure, socket)
          return secure
        },
      })
  }

  /**
   * Rejects unless the full response arrives within the timeout and size limit. Sends a POST request if `post` is
   * given, for servers that take queries that way.
   */
  async get(
    path: string,
    timeoutMs: number,
    post?: {
      readonly body: string
      readonly headers: Readonly<Record<string, string>>
      readonly method?: 'POST' | 'PATCH' | 'PUT'
    },
  ): Promise<HttpResponse> {
    const { auth, token, headers, reads = /^GET /, bytesMax = POLL_RESPONSE_BYTES_MAX } = this.#options
    const options = {
      ...splitEndpoint(this.#endpoint),
      path,
      agent: this.#agent,
      socketPath: this.#socketPath,
      method: post ? (post.method ?? 'POST') : 'GET',
      headers: {
        'accept-encoding': 'gzip',
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
        ...headers,
        ...post?.headers,
      },
      ...(auth && { auth: `${auth.user}:${auth.password}` }),
    }
    const line = `${options.method} ${path}`
    assertMaySend({ mayChange: this.#mayChange }, reads.test(line), line)
    let sent: ClientRequest | undefined
    const onStart = (request: ClientRequest): void => {
      sent = request
      if (!reads.test(line)) this.#commands.add(request)
    }
    const read = async (response: IncomingMessage): Promise<HttpResponse> => {
      const { socket, statusCode: status = 0 } = response
      const certificateEndsAtMs = certificateChainExpiryMs(socket)
      response.on('end', () => {
        // The server has closed its side. Node would otherwise send a shutdown and wait for it.
        if (!sent?.shouldKeepAlive) socket.destroy()
        else if (!sent.reusedSocket) this.#reportLossOf(socket)
      })
      const text = String(await readBody(response, bytesMax))
      return { status, text, dateMs: Date.parse(response.headers.date ?? ''), certificateEndsAtMs }
    }
    try {
      const onAbandon = (request: ClientRequest): void => this.#abandon(request)
      return await exchange(options, { body: post?.body, timeoutMs, onStart, onAbandon }, read)
    } catch (error) {
      if (error instanceof TooLargeError) throw new DriverError(responseTooLargeError(this.#endpoint, bytesMax))
      // Drivers take ETIMEDOUT for a connection that was never made.
      throw error instanceof DeadlineError ? abortError() : error
    } finally {
      if (sent) this.#commands.delete(sent)
    }
  }

  /** Like `get`, for an optional request: resolves to null on any failure, and for a while after a timeout. */
  async tryGet(path: string, timeoutMs: number): Promise<HttpResponse | null> {
    const backoff = backoffIn(this.#backoffs, path)
    if (timeoutMs <= 0 || backoff.isWaiting) return null
    const report = (error: Text | null): void => this.#options.onOptional?.(path.replace(/\?.*/, ''), error)
    try {
      const response = await backoff.track(() => this.get(path, timeoutMs), timeoutMs / 2)
      report(response.status < 400 ? null : `status ${response.status}`)
      return response
    } catch (error) {
      report(failureText(error))
      return null
    }
  }

  close(): void {
    this.#onClosed = undefined
    for (const request of this.#commands) this.#abandon(request)
    this.#agent.destroy()
  }

  #abandon(request: ClientRequest): void {
    if (this.#commands.has(request) && request.socket !== null) {
      resetOnDestroy(this.#plainSockets.get(request.socket) ?? request.socket)
      this.#tunnel?.discardUnsent?.()
    }
    request.destroy()
  }

  /** An idle socket may close without an `end` event. After `timeout`, it is the agent that closes it. */
  #reportLossOf(socket: Socket): void {
    const report = (): void => this.#onClosed?.()
    socket.once('close', report).once('timeout', () => socket.off('close', report))
  }
}

/** Returns the earliest expiry in the peer's certificate chain; Infinity without TLS. */
export function certificateChainExpiryMs(socket: unknown): number {
  let endMs = Infinity
  let certificate: Partial<DetailedPeerCertificate> | undefined =
    socket instanceof TLSSocket ? socket.getPeerCertificate(true) : undefined
  // A root is its own issuer.
  for (let depth = 0; certificate?.valid_to !== undefined && depth < CHAIN_LENGTH_MAX; depth += 1) {
    endMs = Math.min(endMs, Date.parse(certificate.valid_to))
    certificate = certificate.issuerCertificate
  }
  return endMs
}
