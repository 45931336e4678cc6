/**
 * The listening side of the handshake, for peers and clients, over TLS and the local socket. Nothing is trusted or
 * revealed before mutual authentication. Unauthenticated connections are limited in number and time, and affect no
 * other connection.
 */
import type { X509Certificate } from 'node:crypto'
import fs from 'node:fs'
import net from 'node:net'
import tls from 'node:tls'
import { fail, ok, t, type Result } from '#core/base'
import {
  decodeHello,
  encodeWelcome,
  framed,
  FrameReader,
  PROTOCOL_VERSION,
  type Hello,
  type Refusal,
} from '../../core/wire'
import type { Log } from '../ports'
import { HandshakeBudget } from './handshake-budget'
import { isHolder, type Credentials } from '#trust/credentials'
import { HANDSHAKE_LIMITS } from './limits'
import { localSocketOf } from './local-socket'
import { ServerProof } from './proof'
import { UnfinishedFrames } from './unfinished-frames'

/** Handles an authenticated connection. */
export interface ConnectionHandler {
  readonly frameBytesMax: number
  /** The frame is a view of a buffer that is never reused. */
  onFrame(frame: Uint8Array): void
  onClose(): void
}

export interface ListenerOptions {
  readonly credentials: Credentials
  /** The group's protocol, which is sent in the welcome. */
  readonly protocol: string
  readonly log: Log
  /** Returns why the connection is refused, or null. `hello.from` is already verified. */
  readonly refusalOf: (hello: Hello) => Refusal | null
  /** Called after the welcome has been sent. */
  readonly admit: (hello: Hello, socket: net.Socket) => ConnectionHandler
}

/**
 * `proving`: challenge-response authentication on the local socket. `greeting`: authenticated, and waiting for the
 * dialler's hello, to which the welcome is the reply.
 */
type State =
  | { readonly kind: 'proving'; readonly proof: ServerProof }
  | { readonly kind: 'greeting'; readonly certificate: X509Certificate }
  | { readonly kind: 'refused' }
  | { readonly kind: 'admitted'; readonly handler: ConnectionHandler }

export class Listener {
  /** The number of connections that closed without completing the handshake. */
  authFailures = 0
  readonly #options: ListenerOptions
  readonly #tcp = net.createServer((socket) => {
    this.#acceptTcp(socket)
  })
  readonly #local = net.createServer((socket) => {
    this.#acceptLocal(socket)
  })
  /** Maps each raw socket to the one used for I/O: its TLS wrapper, or itself. */
  readonly #sockets = new Map<net.Socket, net.Socket>()
  /** The oldest first. */
  readonly #unauthenticated = new Map<net.Socket, NodeJS.Timeout>()
  /** Rate-limits TLS handshakes. */
  readonly #handshakes = new HandshakeBudget(() => performance.now())
  /** Bounds the memory of partially received frames. */
  readonly #unfinished = new UnfinishedFrames(() => performance.now())

  constructor(options: ListenerOptions) {
    this.#options = options
  }

  /** Resolves with the bound port. */
  listen(host: string, port: number): Promise<Result<number, 'port-in-use' | 'bad-start'>> {
    return new Promise((resolve) => {
      this.#tcp.once('error', (error: NodeJS.ErrnoException) => {
        if (error.code === 'EADDRINUSE') {
          resolve(
            fail(
              'port-in-use',
              t`Port ${port} on ${host} is in use by another program.`,
              t`Stop the program that listens there, or give the node another port.`,
            ),
          )
        } else {
          resolve(
            fail(
              'bad-start',
              t`Cannot listen on ${host}:${port} (${error.code ?? error.message}).`,
              t`Give an address of this machine and a port that is allowed.`,
            ),
          )
        }
      })
      this.#tcp.listen({ host, port }, () => {
        this.#tcp.on('error', (error) => {
          this.#options.log.error(`The listener failed: ${error.message}.`)
        })
        const address = this.#tcp.address()
        const bound = typeof address === 'object' && address !== null ? address.port : port
        this.#listenLocally(host, bound, () => {
          resolve(ok(bound))
        })
      })
    })
  }

  /** Stops accepting. Connections that `shouldDrain` selects get their pending writes; the others are destroyed. */
  close(shouldDrain: (socket: net.Socket) => boolean, closed: () => void): void {
    this.#unfinished.close()
    for (const socket of this.#sockets.values()) {
      if (shouldDrain(socket)) socket.destroySoon()
      else socket.destroy()
    }
    if (this.#local.listening) this.#local.close()
    this.#tcp.close(() => {
      closed()
    })
  }

  /** This process holds the port, so an existing socket file is stale. */
  #listenLocally(host: string, port: number, done: () => void): void {
    const {
      credentials: { clusterId, name },
      log,
    } = this.#options
    const path = localSocketOf({ clusterId, nodeId: name, host, port })
    if (path === null) {
      done()
      return
    }
    this.#local.once('error', (error) => {
      log.info(`Members on this machine are served over TLS: there can be no local socket (${error.message}).`)
      done()
    })
    // If it cannot be removed, `listen` fails and reports why.
    fs.rm(path, { force: true }, () => {
      this.#local.listen({ path }, done)
    })
  }

  #acceptTcp(raw: net.Socket): void {
    if (!this.#handshakes.take(raw.remoteAddress)) {
      this.authFailures += 1
      raw.destroy()
      return
    }
    raw.setNoDelay(true)
    this.#track(raw)
    const { credentials } = this.#options
    const socket = new tls.TLSSocket(raw, {
      isServer: true,
      secureContext: credentials.context,
      requestCert: true,
      rejectUnauthorized: true,
    })
    socket.on('error', () => {
      /* a close event follows */
    })
    socket.once('secure', () => {
      // TLS has shown that the other end holds its certificate's key. The issuer is checked here, independently of the
      // clock.
      const certificate = socket.getPeerX509Certificate()
      if (certificate?.verify(credentials.authorityKey) === true)
        this.#readFrames(socket, raw, { kind: 'greeting', certificate })
      else raw.destroy()
    })
  }

  #acceptLocal(socket: net.Socket): void {
    this.#track(socket)
    this.#readFrames(socket, socket, { kind: 'proving', proof: new ServerProof(this.#options.credentials) })
  }

  /** Starts the authentication timeout, and evicts the oldest unauthenticated connection if there are too many. */
  #track(raw: net.Socket): void {
    const [oldest] =
      this.#unauthenticated.size >= HANDSHAKE_LIMITS.unauthenticatedMax ? this.#unauthenticated.keys() : []
    oldest?.destroy()
    this.#sockets.set(raw, raw)
    this.#unauthenticated.set(
      raw,
      setTimeout(() => {
        raw.destroy()
      }, HANDSHAKE_LIMITS.proofTimeoutMs),
    )
    raw.on('error', () => {
      /* a close event follows */
    })
    raw.once('close', () => {
      this.#sockets.delete(raw)
      if (this.#unauthenticated.has(raw)) this.authFailures += 1
      this.#clearAuthTimer(raw)
    })
  }

  #clearAuthTimer(raw: net.Socket): void {
    clearTimeout(this.#unauthenticated.get(raw))
    this.#unauthenticated.delete(raw)
  }

  /** `socket` is used for I/O: the TLS wrapper of `raw`, or `raw` itself. */
  #readFrames(socket: net.Socket, raw: net.Socket, initial: State): void {
    this.#sockets.set(raw, socket)
    let state = initial
    const reader = new FrameReader(HANDSHAKE_LIMITS.proofBytesMax)
    const receive = (frame: Uint8Array): void => {
      if (state.kind === 'admitted') state.handler.onFrame(frame)
      else if (state.kind === 'greeting') state = this.#handleHello(socket, raw, frame, state.certificate)
      else if (state.kind === 'proving') state = handleProof(socket, state.proof, frame)
      if (state.kind === 'admitted') reader.frameBytesMax = state.handler.frameBytesMax
    }
    socket.on('data', (chunk: Buffer) => {
      const isValid = reader.push(chunk, (frame) => {
        if (!socket.destroyed) receive(frame)
      })
      if (!isValid) socket.destroy()
      this.#unfinished.hold(socket, socket.destroyed ? null : reader.unfinished)
    })
    socket.once('close', () => {
      this.#unfinished.hold(socket, null)
      if (state.kind === 'admitted') state.handler.onClose()
    })
  }

  #handleHello(socket: net.Socket, raw: net.Socket, frame: Uint8Array, certificate: X509Certificate): State {
    const { credentials, protocol, refusalOf, admit } = this.#options
    const hello = decodeHello(frame)
    if (hello === undefined) {
      socket.destroy()
      return REFUSED
    }
    const matchesCertificate = isHolder(certificate, { kind: hello.kind, name: hello.from, salt: hello.salt })
    const refusal = hello.version !== PROTOCOL_VERSION ? 'version' : matchesCertificate ? refusalOf(hello) : 'identity'
    const { clusterId, name, salt } = credentials
    socket.write(
      framed([encodeWelcome({ version: PROTOCOL_VERSION, refusal, clusterId, nodeId: name, protocol, salt })]),
    )
    if (refusal !== null) {
      // Further frames are ignored, and the authentication timeout closes the socket if the other end does not.
      socket.end()
      return REFUSED
    }
    this.#clearAuthTimer(raw)
    return { kind: 'admitted', handler: admit(hello, socket) }
  }
}

const REFUSED: State = { kind: 'refused' }

function handleProof(socket: net.Socket, proof: ServerProof, frame: Uint8Array): State {
  const proven = proof.receive(frame)
  if (proven === null) {
    socket.destroy()
    return REFUSED
  }
  if ('certificate' in proven) return { kind: 'greeting', certificate: proven.certificate }
  socket.write(framed([proven.response]))
  return { kind: 'proving', proof }
}
