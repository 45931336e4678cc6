/**
 * The dialling side of the handshake: connects to a member, authenticates mutually, and exchanges hello and welcome. It
 * uses the member's local socket if there is one, and TLS otherwise.
 */
import type { X509Certificate } from 'node:crypto'
import net from 'node:net'
import type { Duplex } from 'node:stream'
import tls from 'node:tls'
import { decodeWelcome, encodeHello, framed, FrameReader, PROTOCOL_VERSION, refusalText } from '../../core/wire'
import { isHolder, type Credentials } from '#trust/credentials'
import { postQuantumFailure } from '#trust/key-exchange'
import { HANDSHAKE_LIMITS } from './limits'
import { localSocketOf } from './local-socket'
import { DiallerProof } from './proof'

export interface DialOptions {
  readonly credentials: Credentials
  readonly member: {
    readonly nodeId: string
    readonly host: string
    readonly port: number
    readonly tunnel?: () => Promise<Duplex | null>
  }
  /** The protocol that this end expects; empty if a client accepts any crash-tolerant one. */
  readonly protocol: string
  readonly timeoutMs: number
  /** The largest frame accepted from the member, in bytes. */
  readonly frameBytesMax: number
  /** The member has the expected identity, and has accepted the connection. */
  readonly onWelcome: (socket: net.Socket) => void
  readonly onFrame: (frame: Uint8Array) => void
  /** Called once on close. `refusal`: the other end is another program or node, or has rejected the hello. */
  readonly onEnd: (reason: string, refusal: boolean) => void
}

export interface Dialled {
  /** The connection attempt failed with ECONNREFUSED. */
  readonly isPortClosed: boolean
  end(reason: string): void
}

const NOT_A_MEMBER = 'what answers there is no member of this cluster'

export function dialMember(options: DialOptions): Dialled {
  return new Dial(options)
}

class Dial implements Dialled {
  isPortClosed = false
  readonly #options: DialOptions
  readonly #reader = new FrameReader(HANDSHAKE_LIMITS.proofBytesMax)
  readonly #handshakeTimer: NodeJS.Timeout
  #socket: net.Socket
  /** The challenge-response authentication on a local socket; null over TLS. */
  #proof: DiallerProof | null = null
  #certificate: X509Certificate | null = null
  #isEstablished = false
  #isClosed = false

  constructor(options: DialOptions) {
    this.#options = options
    const { clusterId } = options.credentials
    const { tunnel } = options.member
    const local = tunnel === undefined ? localSocketOf({ clusterId, ...options.member }) : null
    this.#socket =
      local !== null ? this.#connectLocal(local) : tunnel === undefined ? this.#connectTls() : new net.Socket()
    if (tunnel !== undefined) void this.#connectTunnel(tunnel)
    this.#handshakeTimer = setTimeout(() => {
      this.end('no answer to the greeting')
    }, options.timeoutMs)
  }

  end(reason: string, refusal = false): void {
    if (this.#isClosed) return
    this.#isClosed = true
    clearTimeout(this.#handshakeTimer)
    this.#socket.destroy()
    this.#options.onEnd(reason, refusal)
  }

  #connectLocal(path: string): net.Socket {
    const socket = net.connect({ path })
    const proof = new DiallerProof(this.#options.credentials)
    const fallBackToTls = (): void => {
      if (!this.#isClosed) this.#socket = this.#connectTls()
    }
    socket.once('error', fallBackToTls)
    socket.once('connect', () => {
      socket.off('error', fallBackToTls)
      this.#proof = proof
      this.#attach(socket)
      socket.write(framed([proof.nonce]))
    })
    return socket
  }

  async #connectTunnel(tunnel: () => Promise<Duplex | null>): Promise<void> {
    const stream = await tunnel()
    if (this.#isClosed) stream?.destroy()
    else if (stream === null) this.end('its host cannot be reached')
    else this.#socket = this.#connectTls(stream)
  }

  #connectTls(stream?: Duplex): net.Socket {
    const {
      credentials,
      member: { host, port },
    } = this.#options
    // A member may have any address, so its identity is checked by certificate and welcome, not by host name.
    // `rejectUnauthorized` is explicit because its default follows the environment.
    const socket = tls.connect({
      ...(stream === undefined ? { host, port } : { socket: stream }),
      secureContext: credentials.context,
      rejectUnauthorized: true,
      checkServerIdentity: () => undefined,
    })
    socket.setNoDelay(true)
    this.#attach(socket)
    socket.once('secureConnect', () => {
      const tlsFailure = postQuantumFailure()
      if (tlsFailure !== null) return this.end(tlsFailure.message, true)
      this.#certificate = socket.getPeerX509Certificate() ?? null
      this.#sendHello(socket)
    })
    return socket
  }

  #attach(socket: net.Socket): void {
    let reason = 'the connection was closed'
    let refusal = false
    socket.on('data', (chunk: Buffer) => {
      if (
        !this.#reader.push(chunk, (frame) => {
          if (!this.#isClosed) this.#receive(socket, frame)
        })
      )
        this.end('a frame over the limit')
    })
    socket.on('error', (error: NodeJS.ErrnoException) => {
      // System errors have codes like ECONNRESET. Any other error is a TLS failure of the other end.
      refusal = error.code === 'EPROTO' || !/^E[A-Z]+$/.test(error.code ?? '')
      reason = refusal ? NOT_A_MEMBER : error.message
      this.isPortClosed = error.code === 'ECONNREFUSED'
    })
    socket.on('close', () => {
      this.end(reason, refusal)
    })
  }

  #sendHello(socket: net.Socket): void {
    const {
      credentials: { kind, clusterId, name, salt },
      member,
      protocol,
    } = this.#options
    socket.write(
      framed([
        encodeHello({ kind, version: PROTOCOL_VERSION, clusterId, from: name, to: member.nodeId, protocol, salt }),
      ]),
    )
  }

  #receive(socket: net.Socket, frame: Uint8Array): void {
    if (this.#isEstablished) this.#options.onFrame(frame)
    else if (this.#certificate === null) this.#handleProof(socket, frame)
    else this.#handleWelcome(socket, frame, this.#certificate)
  }

  #handleProof(socket: net.Socket, frame: Uint8Array): void {
    const proven = this.#proof?.receive(frame) ?? null
    if (proven === null) {
      this.end(NOT_A_MEMBER, true)
      return
    }
    this.#certificate = proven.certificate
    socket.write(framed([proven.response]))
    this.#sendHello(socket)
  }

  #handleWelcome(socket: net.Socket, frame: Uint8Array, certificate: X509Certificate): void {
    const { member, frameBytesMax, onWelcome } = this.#options
    const welcome = decodeWelcome(frame)
    if (welcome === undefined) {
      this.end('what answers there is no node of this version', true)
      return
    }
    const isMember =
      welcome.nodeId === member.nodeId &&
      isHolder(certificate, { kind: 'peer', name: welcome.nodeId, salt: welcome.salt })
    if (welcome.refusal !== null || !isMember) {
      this.end(
        welcome.refusal === null
          ? `what answers there is not ${member.nodeId}`
          : `the node refused: ${refusalText(welcome)}`,
        true,
      )
      return
    }
    clearTimeout(this.#handshakeTimer)
    this.#isEstablished = true
    this.#reader.frameBytesMax = frameBytesMax
    onWelcome(socket)
  }
}
