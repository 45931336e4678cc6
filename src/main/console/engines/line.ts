/**
 * The way to one member. A driver makes all its connections here, so that each goes through the tunnel, is bounded, and
 * ends with the line.
 */
import { connect, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { connect as connectTls, type ConnectionOptions, type TLSSocket } from 'node:tls'
import type { Access } from './engine'
import { chainEndOf, PageReader, type PageOptions } from './http'
import { ANSWER_BYTES_MAX } from './limits'
import { tlsOptionsOf } from './pem'
import { splitEndpoint } from './transport'
import { tooLarge, TroubleError } from './trouble'

export class Line {
  readonly endpoint: string
  readonly host: string
  readonly port: number
  readonly access: Access
  /** Null without TLS. */
  readonly tlsOptions: ConnectionOptions | null
  /** When the member's certificate ends, by the last handshake; Infinity if there was none. */
  certificateEndsAtMs = Infinity
  /** When that handshake was, by `performance.now()`. */
  shookHandsAtMs = Infinity
  /** Why the line itself ended a connection. A library may tell only that the connection broke. */
  cut: TroubleError | null = null
  /** What the sockets may bring for one round of questions. */
  answerBytesMax = ANSWER_BYTES_MAX
  readonly #open = new Set<{ close(): void }>()
  #bytes = 0
  #isClosed = false

  constructor(endpoint: string, access: Access) {
    const { host, port } = splitEndpoint(endpoint)
    this.endpoint = endpoint
    this.host = host
    this.port = port
    this.access = access
    this.tlsOptions = access.tls && tlsOptionsOf(access.tls, host)
  }

  /** Where a library that dials by itself has to connect. Hand its socket to `watch`. */
  get destination(): { readonly path: string } | { readonly host: string; readonly port: number } {
    return this.access.tunnel === null ? { host: this.host, port: this.port } : { path: this.access.tunnel.file }
  }

  /** A new connection without TLS, which may still be connecting. */
  plain(): Socket {
    return this.watch(connect(this.destination).setNoDelay())
  }

  /** Turns a connection into TLS. */
  secure(socket: Socket): TLSSocket {
    return this.watch(connectTls({ socket, ...this.tlsOptions }))
  }

  /** A new connection, with TLS from the start if the cluster has it. */
  socket(): Socket {
    return this.tlsOptions === null ? this.plain() : this.secure(this.plain())
  }

  /** Takes charge of a connection that a library made. */
  watch<Stream extends Duplex>(socket: Stream): Stream {
    const held = this.#hold({ close: () => void socket.destroy() })
    // Unlike `on`, this does not start the flow of data before the reader is there.
    socket.prependListener('data', (part: Buffer | string) => {
      this.#bytes += part.length
      if (this.#bytes > this.answerBytesMax)
        socket.destroy((this.cut = new TroubleError(tooLarge(this.endpoint, this.answerBytesMax))))
    })
    socket.once('secureConnect', () => {
      ;[this.certificateEndsAtMs, this.shookHandsAtMs] = [chainEndOf(socket), performance.now()]
    })
    return socket.on('error', () => undefined).once('close', () => this.#open.delete(held))
  }

  /**
   * Reads pages over HTTP, from the member's own port or from another one of its host. `isPlain`: that port has no TLS,
   * even if the cluster has.
   */
  pages({
    port = this.port,
    isPlain = false,
    ...options
  }: PageOptions & { readonly port?: number; readonly isPlain?: boolean } = {}): PageReader {
    const other = port === this.port ? undefined : this.access.tunnels?.open({ host: this.host, port })
    const tunnel = other === undefined ? this.access.tunnel : this.#hold(other)
    return this.#hold(
      new PageReader(
        this.endpoint.replace(/\d+$/, String(port)),
        { tls: isPlain ? null : this.access.tls, tunnel },
        options,
      ),
    )
  }

  /** A line to another host that is reached in the same way. It ends with this line at the latest. */
  beside(endpoint: string): Line {
    const tunnel = this.access.tunnels?.open(splitEndpoint(endpoint)) ?? null
    const other = new Line(endpoint, { ...this.access, tunnel })
    if (tunnel !== null) other.#hold(tunnel)
    other.#hold({ close: () => void this.#open.delete(other) })
    return this.#hold(other)
  }

  /** Counts the bytes of the next answer from 0. */
  beginRound(): void {
    this.#bytes = 0
  }

  close(): void {
    this.#isClosed = true
    // TLS ends before the connection under it. The other way round, Node frees the TLS state at once, and crashes if a
    // handshake still runs in it.
    for (const each of [...this.#open].reverse()) each.close()
    this.#open.clear()
  }

  #hold<Held extends { close(): void }>(held: Held): Held {
    if (this.#isClosed) held.close()
    else this.#open.add(held)
    return held
  }
}
