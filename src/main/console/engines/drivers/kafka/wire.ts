/** Requests and responses on one socket. A node answers them one at a time, in order. */
import type { Socket } from 'node:net'
import { t, TextError } from '#core/base'
import { DriverError, responseTooLargeError, tlsRequiredError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import { BULK_RESPONSE_MAX } from '../../limits'
import { decodeResponse, encodeRequest, type Codec } from './codec'
import { IDENTITY } from './identity'

const HEADER_BYTES = 8
const TLS_ALERT = 0x1503

export interface RawResponse<Response> {
  readonly body: Buffer
  readonly decode: () => Promise<Response>
}

interface Pending {
  readonly id: number
  resolve(body: Buffer): void
  reject(error: Error): void
}

export class Wire {
  /** Why it has closed; null while it is open. */
  failure: Error | null = null
  readonly socket: Socket
  readonly #connection: MemberConnection
  readonly #pending: Pending[] = []
  #parts: Buffer[] = []
  #bytes = 0
  #bytesNeeded = 2
  #lastId = 0

  constructor(connection: MemberConnection) {
    this.#connection = connection
    // Each frame is bounded here, and none is accepted without a request.
    connection.responseBytesMax = Infinity
    this.socket = connection
      .openSocket()
      .on('data', (part: Buffer) => this.#receive(part))
      .on('error', (error) => this.close(error))
      .on('close', () => this.close())
  }

  get isBusy(): boolean {
    return this.#pending.length > 0
  }

  async send(codec: Codec, request: unknown): Promise<RawResponse<unknown>> {
    const id = (this.#lastId = (this.#lastId + 1) | 0)
    this.socket.write(encodeRequest(codec, id, request))
    const body = await new Promise<Buffer>((resolve, reject) => this.#pending.push({ id, resolve, reject }))
    return { body, decode: () => decodeResponse(codec, body) }
  }

  close(error: Error = Object.assign(new TextError(t`the connection closed`), { code: 'ECONNRESET' })): void {
    this.failure ??= error
    this.socket.destroy()
    for (const each of this.#pending.splice(0)) each.reject(error)
  }

  #receive(part: Buffer): void {
    const { endpoint } = this.#connection
    this.#parts.push(part)
    this.#bytes += part.length
    if (this.#bytes < this.#bytesNeeded) return
    let rest = this.#parts.length === 1 ? part : Buffer.concat(this.#parts)
    if (rest.readUInt16BE() === TLS_ALERT) return this.close(new DriverError(tlsRequiredError(endpoint, IDENTITY)))
    for (this.#bytesNeeded = HEADER_BYTES; rest.length >= HEADER_BYTES; this.#bytesNeeded = HEADER_BYTES) {
      const size = (this.#bytesNeeded = rest.readUInt32BE() + 4)
      if (size < HEADER_BYTES || rest.readInt32BE(4) !== this.#pending[0]?.id)
        return this.close(new TextError(t`it does not match any request`))
      if (size > BULK_RESPONSE_MAX.bytes)
        return this.close(new DriverError(responseTooLargeError(endpoint, BULK_RESPONSE_MAX.bytes)))
      if (rest.length < size) break
      this.#pending.shift()?.resolve(rest.subarray(HEADER_BYTES, size))
      rest = rest.subarray(size)
    }
    this.#parts = rest.length === 0 ? [] : [rest]
    this.#bytes = rest.length
  }
}
