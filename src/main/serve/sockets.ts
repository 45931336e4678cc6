/** The WebSockets that carry the console contract: to pages, and to programs that dial this server. */
import { STATUS_CODES, type IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import { WebSocketServer, type WebSocket } from 'ws'
import { LOOPBACK_PROTOCOL, PROTOCOL_HEADER, PROTOCOL_VERSION, VERSION_HEADER } from '#contract/loopback'
import { webSocketChannel, type Channel } from '#wire/channel'
import type { Caller } from '#wire/handlers'
import { WIRE_LIMITS } from '#wire/messages'

const SOCKETS_MAX = 1_024
/** So that one person cannot take them all. */
const SOCKETS_PER_CALLER_MAX = 128
const PING_EVERY_MS = 15_000
const MISSED_PONGS_MAX = 2
const CLOSE_TIMEOUT_MS = 1_000
const PROTOCOL_LINE = `${PROTOCOL_HEADER}: ${PROTOCOL_VERSION}`

export class Sockets {
  /** The name of each socket's caller. */
  readonly #open = new Map<WebSocket, string>()
  readonly #forPages: WebSocketServer
  /** Compresses, because its clients may be behind a slow link. Pages would cost too much processor time. */
  readonly #forPrograms: WebSocketServer
  readonly #connect: (channel: Channel, caller: Caller) => void

  constructor(version: string, connect: (channel: Channel, caller: Caller) => void) {
    const create = (perMessageDeflate: boolean): WebSocketServer =>
      new WebSocketServer({
        noServer: true,
        clientTracking: false,
        maxPayload: WIRE_LIMITS.messageBytesMax,
        perMessageDeflate,
        handleProtocols: () => LOOPBACK_PROTOCOL,
      }).on('headers', (lines) => lines.push(PROTOCOL_LINE, `${VERSION_HEADER}: ${version}`))
    this.#forPages = create(false)
    this.#forPrograms = create(true)
    this.#connect = connect
  }

  accept(request: IncomingMessage, socket: Duplex, head: Buffer, caller: Caller): void {
    const ofCaller = [...this.#open.values()].filter((name) => name === caller.name).length
    if (this.#open.size >= SOCKETS_MAX || ofCaller >= SOCKETS_PER_CALLER_MAX) return refuseUpgrade(socket, 503)
    const server = caller.channel === 'remote' ? this.#forPrograms : this.#forPages
    server.handleUpgrade(request, socket, head, (webSocket) => {
      this.#open.set(webSocket, caller.name)
      webSocket.on('close', () => this.#open.delete(webSocket))
      terminateWhenUnresponsive(webSocket)
      this.#connect(
        webSocketChannel(webSocket, (text) => {
          corkUntilNextTick(socket)
          webSocket.send(bytesOf(text), { binary: false })
        }),
        caller,
      )
    })
  }

  close(): void {
    for (const socket of this.#open.keys()) {
      socket.close(1001)
      setTimeout(() => socket.terminate(), CLOSE_TIMEOUT_MS).unref()
    }
  }
}

export function refuseUpgrade(socket: Duplex, status: number, headers: Readonly<Record<string, string>> = {}): void {
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}`)
  const statusLine = `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'Error'}`
  socket.end([statusLine, PROTOCOL_LINE, ...lines, 'Connection: close', 'Content-Length: 0', '', ''].join('\r\n'))
  // The peer may never close its side.
  setTimeout(() => socket.destroy(), CLOSE_TIMEOUT_MS).unref()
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
  // A client that pings proves that it is alive, which saves bytes on a metered link.
  socket.on('ping', () => {
    missedPongs = 0
    timer.refresh()
  })
  socket.on('close', () => clearInterval(timer))
  // Without a listener, an error would terminate the process. The close event that follows handles it.
  socket.on('error', () => {})
}

let lastSent = { text: '', bytes: Buffer.of() }

/** A change goes to one viewer after the other. */
function bytesOf(text: string): Buffer {
  if (text !== lastSent.text) lastSent = { text, bytes: Buffer.from(text) }
  return lastSent.bytes
}

/** Lets the messages of this task share a system call. */
function corkUntilNextTick(socket: Duplex): void {
  if (socket.writableCorked > 0) return
  socket.cork()
  process.nextTick(() => socket.uncork())
}
