/**
 * A connection to one member, used once both ends have proved who they are. It goes over the member's local socket
 * where there is one, over TLS otherwise.
 */
import type { X509Certificate } from 'node:crypto'
import net from 'node:net'
import type { Duplex } from 'node:stream'
import tls from 'node:tls'
import { decodeWelcome, encodeHello, framed, FrameReader, PROTOCOL_VERSION, refusalText } from '../../core/wire'
import { isHolder, type Credentials } from '#trust/credentials'
import { postQuantumFailure } from '#trust/key-exchange'
import { TRUST_LIMITS } from './limits'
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
  /**
   * The consensus protocol that this end speaks or believes in; empty where a client takes any whose leader answers for
   * all.
   */
  readonly protocol: string
  readonly timeoutMs: number
  /** Largest frame taken from the member, in bytes. */
  readonly frameBytesMax: number
  /** The member is the one that was meant, and takes this end. */
  readonly onWelcome: (socket: net.Socket) => void
  readonly onFrame: (frame: Uint8Array) => void
  /** Called once, however it ends; `refusal`: another program, another node or a node that refuses answers there. */
  readonly onEnd: (reason: string, refusal: boolean) => void
}

export interface Dialled {
  /** The member's host has answered that nothing listens on the port. */
  readonly isPortClosed: boolean
  end(reason: string): void
}

const NO_MEMBER = 'what answers there is no member of this cluster'

export function dialMember(options: DialOptions): Dialled {
  return new Dial(options)
}

class Dial implements Dialled {
  isPortClosed = false
  readonly #options: DialOptions
  readonly #reader = new FrameReader(TRUST_LIMITS.proofBytesMax)
  readonly #patience: NodeJS.Timeout
  #socket: net.Socket
  #proof: DiallerProof | null = null
  #certificate: X509Certificate | null = null
  #isWelcome = false
  #isOver = false

  constructor(options: DialOptions) {
    this.#options = options
    const { clusterId } = options.credentials
    const { tunnel } = options.member
    const local = tunnel === undefined ? localSocketOf({ clusterId, ...options.member }) : null
    this.#socket = local !== null ? this.#local(local) : tunnel === undefined ? this.#secure() : new net.Socket()
    if (tunnel !== undefined) void this.#through(tunnel)
    this.#patience = setTimeout(() => {
      this.end('no answer to the greeting')
    }, options.timeoutMs)
  }

  end(reason: string, refusal = false): void {
    if (this.#isOver) return
    this.#isOver = true
    clearTimeout(this.#patience)
    this.#socket.destroy()
    this.#options.onEnd(reason, refusal)
  }

  #local(path: string): net.Socket {
    const socket = net.connect({ path })
    const proof = new DiallerProof(this.#options.credentials)
    const elsewhere = (): void => {
      if (!this.#isOver) this.#socket = this.#secure()
    }
    socket.once('error', elsewhere)
    socket.once('connect', () => {
      socket.off('error', elsewhere)
      this.#proof = proof
      this.#listen(socket)
      socket.write(framed([proof.nonce]))
    })
    return socket
  }

  async #through(tunnel: () => Promise<Duplex | null>): Promise<void> {
    const stream = await tunnel()
    if (this.#isOver) stream?.destroy()
    else if (stream === null) this.end('its host cannot be reached')
    else this.#socket = this.#secure(stream)
  }

  #secure(stream?: Duplex): net.Socket {
    const {
      credentials,
      member: { host, port },
    } = this.#options
    // Who it is, is asked of its certificate and its welcome: it may have any address.
    // Left out, `rejectUnauthorized` would follow the environment.
    const socket = tls.connect({
      ...(stream === undefined ? { host, port } : { socket: stream }),
      secureContext: credentials.context,
      rejectUnauthorized: true,
      checkServerIdentity: () => undefined,
    })
    socket.setNoDelay(true)
    this.#listen(socket)
    socket.once('secureConnect', () => {
      const unmet = postQuantumFailure()
      if (unmet !== null) return this.end(unmet.message, true)
      this.#certificate = socket.getPeerX509Certificate() ?? null
      this.#greet(socket)
    })
    return socket
  }

  #listen(socket: net.Socket): void {
    let reason = 'the connection was closed'
    let refusal = false
    socket.on('data', (chunk) => {
      if (
        !this.#reader.push(chunk, (frame) => {
          if (!this.#isOver) this.#receive(socket, frame)
        })
      )
        this.end('a frame over the limit')
    })
    socket.on('error', (error: NodeJS.ErrnoException) => {
      // What the system says of a connection has a code like ECONNRESET. All else is what TLS says of the other end.
      refusal = error.code === 'EPROTO' || !/^E[A-Z]+$/.test(error.code ?? '')
      reason = refusal ? NO_MEMBER : error.message
      this.isPortClosed = error.code === 'ECONNREFUSED'
    })
    socket.on('close', () => {
      this.end(reason, refusal)
    })
  }

  #greet(socket: net.Socket): void {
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
    if (this.#isWelcome) this.#options.onFrame(frame)
    else if (this.#certificate === null) this.#prove(socket, frame)
    else this.#welcomed(socket, frame, this.#certificate)
  }

  #prove(socket: net.Socket, frame: Uint8Array): void {
    const proven = this.#proof?.receive(frame) ?? null
    if (proven === null) {
      this.end(NO_MEMBER, true)
      return
    }
    this.#certificate = proven.certificate
    socket.write(framed([proven.answer]))
    this.#greet(socket)
  }

  #welcomed(socket: net.Socket, frame: Uint8Array, certificate: X509Certificate): void {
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
    clearTimeout(this.#patience)
    this.#isWelcome = true
    this.#reader.frameBytesMax = frameBytesMax
    onWelcome(socket)
  }
}
