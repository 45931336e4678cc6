/** Requests and responses on one socket. A node answers them one at a time, in order. */
import type { Socket } from 'node:net'
import { t, TextError } from '#core/base'
import { DriverError, responseTooLargeError, tlsRequiredError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import { assertMaySend } from '../../connection/read-only'
import { BULK_RESPONSE_MAX } from '../../limits'
import { API, decodeResponse, encodeRequest, type ApiName, type Codec, type RequestOf, type ResponseOf } from './codec'
import { IDENTITY } from './identity'

/** FindCoordinator is no read: it creates `__consumer_offsets`. */
const READS: ReadonlySet<ApiName> = new Set<ApiName>([
  'API_VERSIONS',
  'CONSUMER_GROUP_DESCRIBE',
  'DESCRIBE_CLUSTER',
  'DESCRIBE_CONFIGS',
  'DESCRIBE_GROUPS',
  'DESCRIBE_LOG_DIRS',
  'DESCRIBE_PRODUCERS',
  'DESCRIBE_QUORUM',
  'DESCRIBE_TOPIC_PARTITIONS',
  'LIST_GROUPS',
  'LIST_OFFSETS',
  'LIST_PARTITION_REASSIGNMENTS',
  'METADATA',
  'OFFSET_FETCH',
  'SASL_AUTHENTICATE',
  'SASL_HANDSHAKE',
])
/** Older versions of Metadata create the topics that they name, or lack leader epochs. */
const VERSIONS_MIN: Partial<Record<ApiName, number>> = { METADATA: 7 }
/** Every node since Kafka 2.4 takes this one, before anything is negotiated. */
const FIRST_REQUEST = { apiKey: API.API_VERSIONS.apiKey, minVersion: 3, maxVersion: 3 }
const HEADER_BYTES = 8
const TLS_ALERT = 0x1503

export interface RawResponse<Name extends ApiName> {
  readonly body: Buffer
  readonly decode: () => Promise<ResponseOf<Name>>
}

interface Pending {
  readonly id: number
  resolve(body: Buffer): void
  reject(error: Error): void
}

export class RequestChannel {
  /** From the node's response to ApiVersions. */
  versions: readonly (typeof FIRST_REQUEST)[] = [FIRST_REQUEST]
  /** When its login has to be renewed, by `performance.now()`. */
  expiresAtMs = Infinity
  #failure: Error | null = null
  readonly #connection: MemberConnection
  readonly #socket: Socket
  readonly #pending: Pending[] = []
  #parts: Buffer[] = []
  #bytes = 0
  #bytesNeeded = 2
  #lastId = 0

  constructor(connection: MemberConnection) {
    this.#connection = connection
    // Each frame is bounded here, and none is accepted without a request.
    connection.responseBytesMax = Infinity
    this.#socket = connection
      .openSocket()
      .on('data', (part: Buffer) => this.#receive(part))
      .on('error', (error) => this.close(error))
      .on('close', () => this.close())
  }

  get isClosed(): boolean {
    return this.#failure !== null
  }

  get isUsable(): boolean {
    return this.#failure === null && (this.#pending.length > 0 || performance.now() < this.expiresAtMs)
  }

  /** Returns the newest version that both sides know. */
  codecOf(name: ApiName): Codec | undefined {
    let codec = API[name] as Codec | undefined
    const range = this.versions.find(({ apiKey }) => apiKey === API[name].apiKey)
    if (range === undefined) return undefined
    while (codec !== undefined && codec.apiVersion > range.maxVersion) codec = codec.fallback
    return codec && codec.apiVersion >= Math.max(range.minVersion, VERSIONS_MIN[name] ?? 0) ? codec : undefined
  }

  async send<Name extends ApiName>(name: Name, request: RequestOf<Name>): Promise<ResponseOf<Name>> {
    return (await this.sendRaw(name, request)).decode()
  }

  async sendRaw<Name extends ApiName>(name: Name, request: RequestOf<Name>): Promise<RawResponse<Name>> {
    assertMaySend(this.#connection.access, READS.has(name), name)
    if (this.#failure !== null) throw this.#failure
    const codec = this.codecOf(name)
    if (codec === undefined) throw new TextError(t`it does not support ${name}`)
    const id = (this.#lastId = (this.#lastId + 1) | 0)
    const safe = name === 'METADATA' ? { ...request, allowTopicAutoCreation: false } : request
    this.#socket.write(encodeRequest(codec, id, safe))
    const body = await new Promise<Buffer>((resolve, reject) => this.#pending.push({ id, resolve, reject }))
    return { body, decode: async () => (await decodeResponse(codec, body)) as ResponseOf<Name> }
  }

  close(error: Error = Object.assign(new TextError(t`the connection closed`), { code: 'ECONNRESET' })): void {
    this.#failure ??= error
    this.#socket.destroy()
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
