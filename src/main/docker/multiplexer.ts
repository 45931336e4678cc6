/**
 * Many connections to one port, through one process in a container. Some servers close the connection after each
 * request, and an exec for each of those would cost the daemon far more than the poll costs the server.
 */
import { Duplex } from 'node:stream'

const HEADER_BYTES = 8
const PAYLOAD_BYTES_MAX = 65_536
/** There is no flow control, so a connection whose reader falls this far behind is closed. */
const BUFFERED_BYTES_MAX = 64 * 1024 * 1024
const IDLE_MS = 30_000

/**
 * A frame is a connection's number, a length and a payload. An empty frame opens a new connection, or closes a known
 * one. A connection's first byte is + once it is established.
 */
export const MULTIPLEXER_SCRIPT = `import os, socket, struct, sys, threading
source, out, lock, sockets, last = sys.stdin.buffer, sys.stdout.buffer, threading.Lock(), {}, 0
def send(number, data):
  with lock: out.write(struct.pack(">II", number, len(data)) + data); out.flush()
def serve(number, s):
  try:
    s.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1); s.connect((sys.argv[1], int(sys.argv[2]))); data = b"+"
    while data: send(number, data); data = s.recv(${PAYLOAD_BYTES_MAX})
  except OSError: pass
  del sockets[number]; s.close(); send(number, b"")
out.write(b"M"); out.flush()
for header in iter(lambda: source.read(${HEADER_BYTES}), b""):
  number, length = struct.unpack(">II", header); data = source.read(length)
  if number > last:
    last = number; sockets[number] = socket.socket()
    threading.Thread(target=serve, args=(number, sockets[number]), daemon=True).start(); continue
  try: sockets[number].sendall(data) if data else sockets[number].shutdown(socket.SHUT_RDWR)
  except (KeyError, OSError): pass
os._exit(0)`

export class Multiplexer {
  readonly stream: Duplex
  readonly #connections = new Map<number, Duplex>()
  #lastNumber = 0
  #unread = Buffer.alloc(0)
  #idleTimer: NodeJS.Timeout | undefined

  constructor(stream: Duplex) {
    this.stream = stream
    stream.on('data', (chunk: Buffer) => this.#receive(chunk)).resume()
    stream.once('close', () => this.#connections.forEach((each) => each.push(null)))
  }

  open(): Duplex {
    const number = ++this.#lastNumber
    const connection = new Duplex({
      allowHalfOpen: false,
      read: () => undefined,
      write: (chunk: Buffer, _encoding, done) => {
        if (chunk.length > 0) this.#send(number, chunk)
        done()
      },
      destroy: (_error, done) => {
        this.#send(number)
        this.#connections.delete(number)
        if (this.#connections.size === 0) this.#idleTimer = setTimeout(() => this.stream.destroy(), IDLE_MS).unref()
        done()
      },
    })
    clearTimeout(this.#idleTimer)
    this.#connections.set(number, connection)
    this.#send(number)
    return connection
  }

  #send(number: number, payload: Buffer = Buffer.alloc(0)): void {
    const header = Buffer.alloc(HEADER_BYTES)
    header.writeUInt32BE(number)
    header.writeUInt32BE(payload.length, 4)
    if (this.stream.writable) this.stream.write(Buffer.concat([header, payload]))
  }

  #receive(chunk: Buffer): void {
    this.#unread = Buffer.concat([this.#unread, chunk])
    while (this.#unread.length >= HEADER_BYTES) {
      const length = this.#unread.readUInt32BE(4)
      const end = HEADER_BYTES + length
      if (length > PAYLOAD_BYTES_MAX) return void this.stream.destroy()
      if (this.#unread.length < end) return
      const connection = this.#connections.get(this.#unread.readUInt32BE())
      connection?.push(length === 0 ? null : this.#unread.subarray(HEADER_BYTES, end))
      if (connection && connection.readableLength > BUFFERED_BYTES_MAX) connection.destroy()
      this.#unread = this.#unread.subarray(end)
    }
  }
}
