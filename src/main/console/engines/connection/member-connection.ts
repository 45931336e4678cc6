/**
 * The connection to one member. A driver opens all its sockets here, so that each uses the tunnel, has a size limit,
 * and closes with this object.
 */
import { connect, Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { connect as connectTls, TLSSocket, type ConnectionOptions } from 'node:tls'
import { resetOnDestroy } from '#main/ssh/reset'
import type { UntestedProduct } from '#core/observation'
import type { ConnectionConfig } from '../engine'
import type { Destination } from '../ports'
import { takeGreeted } from './greeted'
import { certificateChainExpiryMs, HttpClient, type HttpClientOptions } from './http-client'
import { BULK_RESPONSE_MAX, POLL_RESPONSE_BYTES_MAX } from '../limits'
import { requestsOf, type Requests } from '../polling/requests'
import { negotiatedTlsOptions, tlsOptionsOf } from './tls'
import { dialOptionsOf, splitEndpoint } from './transport'
import { responseTooLargeError, DriverError } from './errors'

export class MemberConnection {
  readonly endpoint: string
  readonly host: string
  readonly port: number
  readonly access: ConnectionConfig
  /** Null without TLS. */
  readonly tlsOptions: ConnectionOptions | null
  /** When the member's certificate expires, according to the last handshake; Infinity if there was none. */
  certificateExpiresAtMs = Infinity
  /** The time of the last handshake, by `performance.now()`. */
  lastHandshakeAtMs = Infinity
  /** Why this object destroyed a socket. A client library may report only that the connection broke. */
  abortError: DriverError | null = null
  /** Set by the driver once it recognises another product than its engine. The session adds it to each report. */
  untested: UntestedProduct | undefined
  /** True once a new connection would have trusted TLS, which this one lacks. */
  isSuperseded = (): boolean => false
  /** The most that the sockets may receive in one poll. */
  responseBytesMax = POLL_RESPONSE_BYTES_MAX
  readonly #resources = new Set<{ close(): void }>()
  #bytes = 0
  #completedPolls = 0
  #isClosed = false

  constructor(endpoint: string, access: ConnectionConfig) {
    const { host, port } = splitEndpoint(endpoint)
    this.endpoint = endpoint
    this.host = host
    this.port = port
    this.access = access
    if (access.readsInBulk) this.responseBytesMax = BULK_RESPONSE_MAX.bytes
    this.tlsOptions = access.tls && tlsOptionsOf(access.tls, host)
  }

  /** The session adds their outcomes to the next response. */
  get requests(): Requests {
    return requestsOf(this.access)
  }

  /** The destination for a library that dials by itself. Pass its socket to `trackSocket`. */
  get destination(): Destination {
    return dialOptionsOf(this.endpoint, this.access)
  }

  /** Opens a socket without TLS. It may still be connecting when it is returned. */
  openPlainSocket(): Socket {
    return this.trackSocket((takeGreeted(this.access, this.endpoint) ?? connect(this.destination)).setNoDelay())
  }

  /**
   * The certificate must name `host`, unless the user has given a server name. Without TLS settings, the caller must
   * have it judged by `Attempt.secure`.
   */
  upgradeToTls(socket: Socket, host = this.host): TLSSocket {
    const { tls } = this.access
    const options =
      (host === this.host && this.tlsOptions) || (tls ? tlsOptionsOf(tls, host) : negotiatedTlsOptions(host))
    return this.trackSocket(connectTls({ socket, ...options }), socket)
  }

  /** Opens a socket, with TLS from the start if the cluster uses it. */
  openSocket(): Socket {
    return this.tlsOptions === null ? this.openPlainSocket() : this.upgradeToTls(this.openPlainSocket())
  }

  /** Takes ownership of a socket, such as one that a library opened. `plain` is the one under its TLS. */
  trackSocket<Stream extends Duplex>(socket: Stream, plain: Duplex = socket): Stream {
    const sentBytes = (): number => (this.access.mayChange && socket instanceof Socket ? socket.bytesWritten : 0)
    let answeredBytes = 0
    const resource = this.#register({
      close: () => {
        // A command without a reply must not be delivered later.
        if (!socket.destroyed && sentBytes() > answeredBytes) {
          resetOnDestroy(plain)
          this.access.tunnel?.discardUnsent?.()
        }
        socket.destroy()
      },
    })
    // Unlike `on`, this does not start the flow of data before the reader is attached.
    socket.prependListener('data', (part: Buffer | string) => {
      answeredBytes = sentBytes()
      this.#bytes += part.length
      if (this.#bytes > this.responseBytesMax)
        socket.destroy((this.abortError = new DriverError(responseTooLargeError(this.endpoint, this.responseBytesMax))))
    })
    socket.once('secureConnect', () => {
      ;[this.certificateExpiresAtMs, this.lastHandshakeAtMs] = [certificateChainExpiryMs(socket), performance.now()]
      if (!(socket instanceof TLSSocket) || !this.access.onCertificate) return
      // A resumed session shows no certificate.
      const { fingerprint256: fingerprint, valid_from: validFrom } = socket.getPeerCertificate()
      if (fingerprint) this.access.onCertificate({ fingerprint, validFromMs: Date.parse(validFrom) })
    })
    const pollsBefore = this.#completedPolls
    const onLost = (): void => {
      if (this.#completedPolls > pollsBefore && !this.#isClosed) this.access.onClosed?.()
    }
    return socket
      .once('end', onLost)
      .on('error', onLost)
      .once('close', () => this.#resources.delete(resource))
  }

  /**
   * Creates an HTTP client for the member's port, or for another port of its host. `isPlain` means that the port has no
   * TLS, even if the cluster does.
   */
  httpClient({
    port = this.port,
    isPlain = false,
    ...options
  }: HttpClientOptions & { readonly port?: number; readonly isPlain?: boolean } = {}): HttpClient {
    const other = port === this.port ? undefined : this.access.tunnels?.open({ host: this.host, port })
    const tunnel = other === undefined ? this.access.tunnel : other && this.#register(other)
    return this.#register(
      new HttpClient(
        port === this.port ? this.endpoint : this.endpoint.replace(/\d+$/, String(port)),
        { ...this.access, tls: isPlain ? null : this.access.tls, tunnel },
        {
          onOptional: (path, error) =>
            this.requests.record({ name: port === this.port ? path : `:${port}${path}`, error }),
          ...options,
        },
      ),
    )
  }

  /** Opens another connection over the same route. It closes with this one at the latest. */
  openSibling(endpoint: string, changes: Partial<ConnectionConfig> = {}): MemberConnection {
    const tunnel = this.access.tunnels?.open(splitEndpoint(endpoint)) ?? null
    const other = new MemberConnection(endpoint, { ...this.access, ...changes, tunnel })
    if (tunnel !== null) other.#register(tunnel)
    other.#register({ close: () => void this.#resources.delete(other) })
    return this.#register(other)
  }

  /** Restarts the byte count for the next poll. */
  resetByteCount(): void {
    this.#bytes = 0
  }

  /** The sockets that are still open are persistent: from now on, their loss is reported to `access.onClosed`. */
  completePoll(): void {
    this.#completedPolls += 1
  }

  close(): void {
    this.#isClosed = true
    // Close TLS before its underlying socket. Otherwise Node frees the TLS state immediately, and crashes if a
    // handshake is still using it.
    for (const each of [...this.#resources].reverse()) each.close()
    this.#resources.clear()
  }

  #register<Resource extends { close(): void }>(resource: Resource): Resource {
    if (this.#isClosed) resource.close()
    else this.#resources.add(resource)
    return resource
  }
}
