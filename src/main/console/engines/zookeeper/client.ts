/**
 * Just enough of ZooKeeper's client protocol (zookeeper.jute) to read one znode: frames of big-endian numbers, each
 * behind its length. The session is kept, because opening and closing one are transactions of the whole ensemble.
 */
import type { Socket } from 'node:net'
import { noRights, TroubleError } from '../trouble'
import { ensembleOf, type Configuration } from './words'

const CONFIGURATION_PATH = '/zookeeper/config'
const SESSION_TIMEOUT_MS = 30_000
const PING_INTERVAL_MS_MIN = 100
const FRAME_BYTES_MAX = 1024 * 1024
const PASSWORD_BYTES = 16
const OPCODES = { getData: 4, ping: 11, closeSession: -11 } as const
const XIDS = { request: 1, ping: -2 } as const
/** No such znode, no right to read it, and a session that has to authenticate. */
const REFUSALS = [-101, -102, -124]
/** In the answer to a new session. The first byte of the session id is the lowest byte of the server's id. */
const CONNECTED_AT = { timeout: 4, sessionId: 8 } as const
const REPLY_AT = { xid: 0, error: 12, dataLength: 16, data: 20 } as const

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}
const sized = (...parts: readonly Buffer[]): Buffer =>
  Buffer.concat([int(parts.reduce((sum, { length }) => sum + length, 0)), ...parts])

/** Protocol version, last zxid seen, timeout, session id, password, and that a read-only server will do. */
const CONNECT = sized(
  int(0),
  Buffer.alloc(8),
  int(SESSION_TIMEOUT_MS),
  Buffer.alloc(8),
  sized(Buffer.alloc(PASSWORD_BYTES)),
  Buffer.of(1),
)
const GET_CONFIGURATION = sized(
  int(XIDS.request),
  int(OPCODES.getData),
  sized(Buffer.from(CONFIGURATION_PATH)),
  Buffer.of(0),
)
const PING = sized(int(XIDS.ping), int(OPCODES.ping))
const CLOSE = sized(int(XIDS.request), int(OPCODES.closeSession))

async function* framesOf(socket: Socket): AsyncGenerator<Buffer, undefined> {
  let held = Buffer.alloc(0)
  for await (const part of socket as AsyncIterable<Buffer>) {
    held = Buffer.concat([held, part])
    while (held.length >= 4) {
      const end = 4 + held.readUInt32BE()
      if (end > FRAME_BYTES_MAX) throw new Error('a frame of its session is too long')
      if (held.length < end) break
      yield held.subarray(4, end)
      held = held.subarray(end)
    }
  }
}

export class Client {
  readonly #endpoint: string
  readonly #socket: Socket
  readonly #frames: AsyncGenerator<Buffer, undefined>
  #idByte: number | null = null

  constructor(endpoint: string, socket: Socket) {
    this.#endpoint = endpoint
    this.#socket = socket
    this.#frames = framesOf(socket)
  }

  /** Never two at once. After a failure the client is of no further use. */
  async configuration(): Promise<Configuration> {
    const idByte = (this.#idByte ??= await this.#connect())
    this.#socket.write(GET_CONFIGURATION)
    let reply = await this.#frame()
    while (reply.readInt32BE(REPLY_AT.xid) === XIDS.ping) reply = await this.#frame()
    const error = reply.readInt32BE(REPLY_AT.error)
    if (REFUSALS.includes(error))
      throw new TroubleError(
        noRights(
          this.#endpoint,
          `the word conf, and the right to read ${CONFIGURATION_PATH}`,
          '4lw.commands.whitelist=srvr,mntr,conf in zoo.cfg',
        ),
      )
    if (error !== 0) throw new Error(`reading ${CONFIGURATION_PATH} gave the error ${error}`)
    const ensemble = ensembleOf(
      reply.toString('latin1', REPLY_AT.data, REPLY_AT.data + reply.readInt32BE(REPLY_AT.dataLength)),
    )
    const serverId = ensemble.servers.find(({ id }) => BigInt.asUintN(8, BigInt(id)) === BigInt(idByte))?.id
    return { serverId: serverId ?? String(idByte), ensemble }
  }

  close(): void {
    if (this.#idByte !== null && this.#socket.writable) this.#socket.write(CLOSE)
    this.#socket.destroy()
  }

  async #connect(): Promise<number> {
    this.#socket.write(CONNECT)
    const connected = await this.#frame()
    const timeoutMs = Math.min(SESSION_TIMEOUT_MS, connected.readInt32BE(CONNECTED_AT.timeout))
    if (timeoutMs <= 0) throw new Error('it gives no session')
    const pings = setInterval(
      () => {
        if (this.#socket.writable) this.#socket.write(PING)
        else clearInterval(pings)
      },
      Math.max(PING_INTERVAL_MS_MIN, timeoutMs / 3),
    ).unref()
    return connected.readUInt8(CONNECTED_AT.sessionId)
  }

  async #frame(): Promise<Buffer> {
    const { value } = await this.#frames.next()
    if (value === undefined) throw new Error('it ended the session')
    return value
  }
}
