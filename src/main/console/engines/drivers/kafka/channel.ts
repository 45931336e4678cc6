/** Checks each request on one connection, and chooses its version. */
import { t, TextError } from '#core/base'
import { intercept } from '#console/platform/seam'
import type { MemberConnection } from '../../connection/member-connection'
import { assertMaySend } from '../../connection/read-only'
import { API, type ApiName, type Codec, type RequestOf, type ResponseOf } from './codec'
import { Wire, type RawResponse } from './wire'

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

export class RequestChannel {
  /** From the node's response to ApiVersions. */
  versions: readonly (typeof FIRST_REQUEST)[] = [FIRST_REQUEST]
  /** When its login has to be renewed, by `performance.now()`. */
  expiresAtMs = Infinity
  readonly #connection: MemberConnection
  readonly #wire: Wire

  constructor(connection: MemberConnection) {
    this.#connection = connection
    this.#wire = intercept('kafka', connection, () => new Wire(connection))
  }

  get isClosed(): boolean {
    return this.#wire.failure !== null
  }

  get isUsable(): boolean {
    return !this.isClosed && (this.#wire.isBusy || performance.now() < this.expiresAtMs)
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

  async sendRaw<Name extends ApiName>(name: Name, request: RequestOf<Name>): Promise<RawResponse<ResponseOf<Name>>> {
    assertMaySend(this.#connection.access, READS.has(name), name)
    if (this.#wire.failure !== null) throw this.#wire.failure
    const codec = this.codecOf(name)
    if (codec === undefined) throw new TextError(t`it does not support ${name}`)
    const safe = name === 'METADATA' ? { ...request, allowTopicAutoCreation: false } : request
    return (await this.#wire.send(codec, safe)) as RawResponse<ResponseOf<Name>>
  }

  close(error?: Error): void {
    this.#wire.close(error)
  }
}
