/**
 * Where members and clients arrive. Nobody is believed, or told anything, before both ends have proved who they are.
 * Connections without proof are limited in number and time, and disturb no other connection.
 */
import type { X509Certificate } from 'node:crypto'
import fs from 'node:fs'
import net from 'node:net'
import tls from 'node:tls'
import { fail, ok, type Result } from '#core/base'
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
import { TRUST_LIMITS } from './limits'
import { localSocketOf } from './local-socket'
import { ServerProof } from './proof'
import { UnfinishedFrames } from './unfinished-frames'

/** What becomes of a connection whose other end has proved who it is. */
export interface Admitted {
  readonly frameBytesMax: number
  /** The frame is a view: its memory is not used again. */
  onFrame(frame: Uint8Array): void
  onClose(): void
}

export interface EntranceOptions {
  readonly credentials: Credentials
  /** The consensus protocol of the group, told in the welcome. */
  readonly protocol: string
  readonly log: Log
  /** `hello.from` is who it says. Why it is refused, or null. */
  readonly refusalOf: (hello: Hello) => Refusal | null
  /** Called once it was told that it is welcome. */
  readonly admit: (hello: Hello, socket: net.Socket) => Admitted
}

type State =
  | { readonly kind: 'proving'; readonly proof: ServerProof }
  | { readonly kind: 'greeting'; readonly certificate: X509Certificate }
  | { readonly kind: 'refused' }
  | { readonly kind: 'admitted'; readonly to: Admitted }

export class Entrance {
  /** Connections that ended without proof. */
  strangers = 0
  readonly #options: EntranceOptions
  readonly #tcp = net.createServer((socket) => {
    this.#arrived(socket)
  })
  readonly #local = net.createServer((socket) => {
    this.#arrivedLocally(socket)
  })
  /** Each connection, with what is read and written on it: the same but for encryption. */
  readonly #sockets = new Map<net.Socket, net.Socket>()
  /** The oldest first. */
  readonly #unproven = new Map<net.Socket, NodeJS.Timeout>()
  readonly #handshakes = new HandshakeBudget(() => performance.now())
  readonly #unfinished = new UnfinishedFrames(() => performance.now())

  constructor(options: EntranceOptions) {
    this.#options = options
  }

  /** Gives the port. */
  listen(host: string, port: number): Promise<Result<number, 'port-in-use' | 'bad-start'>> {
    return new Promise((resolve) => {
      this.#tcp.once('error', (error: NodeJS.ErrnoException) => {
        if (error.code === 'EADDRINUSE') {
          resolve(
            fail(
              'port-in-use',
              `Port ${port} on ${host} is in use by another program.`,
              'Stop the program that listens there, or give the node another port.',
            ),
          )
        } else {
          resolve(
            fail(
              'bad-start',
              `Cannot listen on ${host}:${port} (${error.code ?? error.message}).`,
              'Give an address of this machine and a port that is allowed.',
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

  /** Nobody new is let in. Those for whom `mayFinish` says so get what was written to them, the others are cut off. */
  close(mayFinish: (socket: net.Socket) => boolean, closed: () => void): void {
    this.#unfinished.close()
    for (const socket of this.#sockets.values()) {
      if (mayFinish(socket)) socket.destroySoon()
      else socket.destroy()
    }
    if (this.#local.listening) this.#local.close()
    this.#tcp.close(() => {
      closed()
    })
  }

  /** The port is ours, so a socket that is left there was of a process that has ended. */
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
    // Where it cannot be removed, the listener fails too and says why.
    fs.rm(path, { force: true }, () => {
      this.#local.listen({ path }, done)
    })
  }

  #arrived(raw: net.Socket): void {
    if (!this.#handshakes.take(raw.remoteAddress)) {
      this.strangers += 1
      raw.destroy()
      return
    }
    raw.setNoDelay(true)
    this.#enter(raw)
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
      // The handshake has shown that the other end holds the key of its certificate; who issued that is asked here,
      // whatever the clock says.
      const certificate = socket.getPeerX509Certificate()
      if (certificate?.verify(credentials.authorityKey) === true)
        this.#converse(socket, raw, { kind: 'greeting', certificate })
      else raw.destroy()
    })
  }

  #arrivedLocally(socket: net.Socket): void {
    this.#enter(socket)
    this.#converse(socket, socket, { kind: 'proving', proof: new ServerProof(this.#options.credentials) })
  }

  /** It has a little time to prove who it is, less where many others come. */
  #enter(raw: net.Socket): void {
    const [oldest] = this.#unproven.size >= TRUST_LIMITS.unprovenMax ? this.#unproven.keys() : []
    oldest?.destroy()
    this.#sockets.set(raw, raw)
    this.#unproven.set(
      raw,
      setTimeout(() => {
        raw.destroy()
      }, TRUST_LIMITS.proofTimeoutMs),
    )
    raw.on('error', () => {
      /* a close event follows */
    })
    raw.once('close', () => {
      this.#sockets.delete(raw)
      if (this.#unproven.has(raw)) this.strangers += 1
      this.#leaveUnproven(raw)
    })
  }

  #leaveUnproven(raw: net.Socket): void {
    clearTimeout(this.#unproven.get(raw))
    this.#unproven.delete(raw)
  }

  /** `raw` is the connection itself, `socket` what is read and written: the same but for encryption. */
  #converse(socket: net.Socket, raw: net.Socket, begin: State): void {
    this.#sockets.set(raw, socket)
    let state = begin
    const reader = new FrameReader(TRUST_LIMITS.proofBytesMax)
    const receive = (frame: Uint8Array): void => {
      if (state.kind === 'admitted') state.to.onFrame(frame)
      else if (state.kind === 'greeting') state = this.#greeted(socket, raw, frame, state.certificate)
      else if (state.kind === 'proving') state = prove(socket, state.proof, frame)
      if (state.kind === 'admitted') reader.frameBytesMax = state.to.frameBytesMax
    }
    socket.on('data', (chunk) => {
      const isSound = reader.push(chunk, (frame) => {
        if (!socket.destroyed) receive(frame)
      })
      if (!isSound) socket.destroy()
      this.#unfinished.hold(socket, socket.destroyed ? null : reader.unfinished)
    })
    socket.once('close', () => {
      this.#unfinished.hold(socket, null)
      if (state.kind === 'admitted') state.to.onClose()
    })
  }

  #greeted(socket: net.Socket, raw: net.Socket, frame: Uint8Array, certificate: X509Certificate): State {
    const { credentials, protocol, refusalOf, admit } = this.#options
    const hello = decodeHello(frame)
    if (hello === undefined) {
      socket.destroy()
      return REFUSED
    }
    const isHonest = isHolder(certificate, { kind: hello.kind, name: hello.from, salt: hello.salt })
    const refusal = hello.version !== PROTOCOL_VERSION ? 'version' : isHonest ? refusalOf(hello) : 'identity'
    const { clusterId, name, salt } = credentials
    socket.write(
      framed([encodeWelcome({ version: PROTOCOL_VERSION, refusal, clusterId, nodeId: name, protocol, salt })]),
    )
    if (refusal !== null) {
      // Nothing more is heard of it, and it is closed in time even where the other end keeps it open.
      socket.end()
      return REFUSED
    }
    this.#leaveUnproven(raw)
    return { kind: 'admitted', to: admit(hello, socket) }
  }
}

const REFUSED: State = { kind: 'refused' }

function prove(socket: net.Socket, proof: ServerProof, frame: Uint8Array): State {
  const proven = proof.receive(frame)
  if (proven === null) {
    socket.destroy()
    return REFUSED
  }
  if ('certificate' in proven) return { kind: 'greeting', certificate: proven.certificate }
  socket.write(framed([proven.answer]))
  return { kind: 'proving', proof }
}
