/**
 * The subset of ZooKeeper's client protocol (zookeeper.jute) needed to read one znode: length-prefixed frames of
 * big-endian numbers. The session stays open, because opening and closing one are transactions of the whole ensemble.
 */
import type { Socket } from 'node:net'
import { t, TextError } from '#core/base'
import { missingPrivilegeError, DriverError } from '../../connection/errors'
import { parseEnsemble, type Configuration } from './four-letter-words'

const CONFIGURATION_PATH = '/zookeeper/config'
const SESSION_TIMEOUT_MS = 30_000
const PING_INTERVAL_MS_MIN = 100
const FRAME_BYTES_MAX = 1024 * 1024
const PASSWORD_BYTES = 16
const OPCODES = { getData: 4, ping: 11, closeSession: -11 } as const
const XIDS = { request: 1, ping: -2 } as const
/** No such znode, no permission to read it, and authentication required. */
const ACCESS_ERRORS = [-101, -102, -124]
/** Byte offsets in the connect response. The first byte of the session ID is the lowest byte of the server ID. */
const CONNECT_RESPONSE_OFFSETS = { timeout: 4, sessionId: 8 } as const
const REPLY_OFFSETS = { xid: 0, error: 12, dataLength: 16, data: 20 } as const

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}
const lengthPrefixed = (...parts: readonly Buffer[]): Buffer =>
  Buffer.concat([int(parts.reduce((sum, { length }) => sum + length, 0)), ...parts])

/** Protocol version, last zxid seen, timeout, session ID, password, and the flag that accepts a read-only server. */
const CONNECT = lengthPrefixed(
  int(0),
  Buffer.alloc(8),
  int(SESSION_TIMEOUT_MS),
  Buffer.alloc(8),
  lengthPrefixed(Buffer.alloc(PASSWORD_BYTES)),
  Buffer.of(1),
)
const GET_CONFIGURATION = lengthPrefixed(
  int(XIDS.request),
  int(OPCODES.getData),
  lengthPrefixed(Buffer.from(CONFIGURATION_PATH)),
  Buffer.of(0),
)
const PING = lengthPrefixed(int(XIDS.ping), int(OPCODES.ping))
const CLOSE = lengthPrefixed(int(XIDS.request), int(OPCODES.closeSession))

async function* readFrames(socket: Socket): AsyncGenerator<Buffer, undefined> {
  let buffered = Buffer.alloc(0)
  for await (const chunk of socket as AsyncIterable<Buffer>) {
    buffered = Buffer.concat([buffered, chunk])
    while (buffered.length >= 4) {
      const end = 4 + buffered.readUInt32BE()
      if (end > FRAME_BYTES_MAX) throw new TextError(t`a session frame is too long`)
      if (buffered.length < end) break
      yield buffered.subarray(4, end)
      buffered = buffered.subarray(end)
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
    this.#frames = readFrames(socket)
  }

  /** Must not be called concurrently. After a failure the client is unusable. */
  async readConfiguration(): Promise<Configuration> {
    const idByte = (this.#idByte ??= await this.#connect())
    this.#socket.write(GET_CONFIGURATION)
    let reply = await this.#nextFrame()
    while (reply.readInt32BE(REPLY_OFFSETS.xid) === XIDS.ping) reply = await this.#nextFrame()
    const error = reply.readInt32BE(REPLY_OFFSETS.error)
    if (ACCESS_ERRORS.includes(error))
      throw new DriverError(
        missingPrivilegeError(
          this.#endpoint,
          t`the conf command, and permission to read ${CONFIGURATION_PATH}`,
          '4lw.commands.whitelist=srvr,mntr,conf in zoo.cfg',
        ),
      )
    if (error !== 0) throw new TextError(t`reading ${CONFIGURATION_PATH} returned error ${error}`)
    const ensemble = parseEnsemble(
      reply.toString('latin1', REPLY_OFFSETS.data, REPLY_OFFSETS.data + reply.readInt32BE(REPLY_OFFSETS.dataLength)),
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
    const connected = await this.#nextFrame()
    const timeoutMs = Math.min(SESSION_TIMEOUT_MS, connected.readInt32BE(CONNECT_RESPONSE_OFFSETS.timeout))
    if (timeoutMs <= 0) throw new TextError(t`it did not grant a session`)
    const pings = setInterval(
      () => {
        if (this.#socket.writable) this.#socket.write(PING)
        else clearInterval(pings)
      },
      Math.max(PING_INTERVAL_MS_MIN, timeoutMs / 3),
    ).unref()
    return connected.readUInt8(CONNECT_RESPONSE_OFFSETS.sessionId)
  }

  async #nextFrame(): Promise<Buffer> {
    const { value } = await this.#frames.next()
    if (value === undefined) throw new TextError(t`it ended the session`)
    return value
  }
}
