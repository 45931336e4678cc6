/** HTTP client for a member, using the cluster's certificates and tunnel. Redirects are never followed. */
import { Agent as HttpAgent, request as httpRequest, type ClientRequest } from 'node:http'
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https'
import { connect, type NetConnectOpts, type Socket } from 'node:net'
import { connect as connectTls, TLSSocket, type DetailedPeerCertificate } from 'node:tls'
import { gunzipSync } from 'node:zlib'
import { isSocketFile } from '../../../../contract/engines'
import { resetOnDestroy } from '../../../ssh/reset'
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
  readonly onOptional?: (path: string, error: string | null) => void
}

/** A slow request delays no other while fewer than this many are in flight. */
const CONNECTIONS_MAX = 4
const CHUNK_BYTES = { min: 1_024, max: 1024 * 1024 } as const

/** The gzip trailer holds the uncompressed size. With a chunk of that size, zlib need not concatenate buffers. */
function decompress(body: Buffer, bytesMax: number): Buffer {
  const declaredBytes = body.length < 4 ? 0 : body.readUInt32LE(body.length - 4)
  return gunzipSync(body, {
    maxOutputLength: bytesMax,
    chunkSize: Math.min(CHUNK_BYTES.max, declaredBytes + CHUNK_BYTES.min),
  })
}

export class HttpClient {
  readonly #endpoint: string
  readonly #isSecure: boolean
  readonly #agent: HttpAgent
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
    this.#isSecure = tls !== null
    this.#socketPath = tunnel?.file ?? (isSocketFile(endpoint) ? endpoint : undefined)
    this.#options = options
    this.#mayChange = mayChange
    this.#onClosed = onClosed
    this.#agent =
      tls === null
        ? new HttpAgent({ keepAlive: true, maxSockets: CONNECTIONS_MAX })
        : new HttpsAgent({
            keepAlive: options.handshake !== 'each-time',
            maxSockets: CONNECTIONS_MAX,
            maxCachedSessions: 0,
            ...tlsOptionsOf(tls, splitEndpoint(endpoint).host),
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
    const request = (this.#isSecure ? httpsRequest : httpRequest)(options)
    if (!reads.test(line)) this.#commands.add(request)
    let timer: NodeJS.Timeout | undefined
    const received = new Promise<Omit<HttpResponse, 'text'> & { readonly body: Buffer; readonly isPacked: boolean }>(
      (resolve, reject) => {
        const stop = (error: Error): void => {
          reject(error)
          this.#abandon(request)
        }
        // AbortSignal.timeout would wake the process and create an error for each request, long after its response.
        timer = setTimeout(
          () => {
            stop(Object.assign(new Error('The operation was aborted'), { name: 'AbortError', code: 'ABORT_ERR' }))
          },
          Math.max(0, timeoutMs),
        ).unref()
        request
          .on('error', reject)
          .on('response', (response) => {
            const head = {
              status: response.statusCode ?? 0,
              dateMs: Date.parse(response.headers.date ?? ''),
              certificateEndsAtMs: certificateChainExpiryMs(response.socket),
              isPacked: response.headers['content-encoding'] === 'gzip',
            }
            const parts: Buffer[] = []
            let bytes = 0
            const { socket } = response
            response
              .on('error', reject)
              .on('end', () => {
                resolve({ ...head, body: Buffer.concat(parts) })
                // The server has closed its side. Node would otherwise send a shutdown and wait for it.
                if (!request.shouldKeepAlive) socket.destroy()
                else if (!request.reusedSocket) this.#reportLossOf(socket)
              })
              .on('data', (part: Buffer) => {
                if ((bytes += part.length) > bytesMax)
                  stop(new DriverError(responseTooLargeError(this.#endpoint, bytesMax)))
                else parts.push(part)
              })
            request.off('close', endedEarly)
          })
          .on('close', endedEarly)
          .end(post?.body)
        function endedEarly(): void {
          reject(new Error('the connection closed before the response was complete'))
        }
      },
    )
    const { body, isPacked, ...head } = await received.finally(() => {
      clearTimeout(timer)
      this.#commands.delete(request)
    })
    return { ...head, text: (isPacked ? decompress(body, bytesMax) : body).toString('utf8') }
  }

  /** Like `get`, for an optional request: resolves to null on any failure, and for a while after a timeout. */
  async tryGet(path: string, timeoutMs: number): Promise<HttpResponse | null> {
    const backoff = backoffIn(this.#backoffs, path)
    if (timeoutMs <= 0 || backoff.isWaiting) return null
    const report = (error: string | null): void => this.#options.onOptional?.(path.replace(/\?.*/, ''), error)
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
