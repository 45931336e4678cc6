/** A producer, consumer and administrator on one plaintext socket. It shares only the codecs with the driver. */
import type { Socket } from 'node:net'
import { API } from 'kafka-ts'
import type { Api } from 'kafka-ts/dist/utils/api.js'
import { Decoder } from 'kafka-ts/dist/utils/decoder.js'
import { Encoder } from 'kafka-ts/dist/utils/encoder.js'
import { present } from '#core/base'
import { IS_OLDEST } from './versions'

const TIMEOUT_MS = 30_000
const FETCH_BYTES = 8 * 1_024 * 1_024
const VERSIONS = IS_OLDEST ? { createTopics: 5, produce: 8 } : { createTopics: 7, produce: 9 }
const RESOURCES = { topic: 2, group: 3, cluster: 4 }
const OPERATIONS = { Read: 3, Alter: 7, Describe: 8, DescribeConfigs: 10 }
const [LITERAL, ALLOW] = [3, 3]

export type Acl = readonly [resource: keyof typeof RESOURCES, operation: keyof typeof OPERATIONS, name?: string]

export interface PartitionState {
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly replicaNodes: readonly number[]
  readonly isrNodes: readonly number[]
}

/** One request at a time. */
export class KafkaClient {
  readonly #socket: Socket
  readonly #chunks: AsyncIterator<Buffer, undefined>

  constructor(socket: Socket) {
    this.#socket = socket.on('error', () => undefined)
    this.#chunks = socket[Symbol.asyncIterator]()
  }

  /** Rejects on any error code. */
  async send<Request, Response>(api: Api<Request, Response>, version: number, body: Request): Promise<Response> {
    if (api.apiVersion > version) return this.send(present(api.fallback, 'the version has a codec'), version, body)
    const header = new Encoder().writeInt16(api.apiKey).writeInt16(api.apiVersion).writeInt32(0).writeString('test')
    if (api.requestHeaderVersion === 2) header.writeTagBuffer()
    this.#socket.write(new Encoder().writeBytes(api.request(header, body).value()).value())
    let frame = Buffer.alloc(0)
    while (frame.length < 4 || frame.length < 4 + frame.readInt32BE()) {
      const { value } = await this.#chunks.next()
      if (value === undefined) throw new Error('The broker closed the connection.')
      frame = Buffer.concat([frame, value])
    }
    const decoder = new Decoder(frame.subarray(8))
    if (api.responseHeaderVersion === 1) decoder.readTagBuffer()
    return api.response(decoder)
  }

  /** By index, as this broker has cached them. */
  async partitions(topic: string): Promise<PartitionState[]> {
    const asked = this.send(API.METADATA, 12, { topics: [{ id: null, name: topic }], allowTopicAutoCreation: false })
    // A partition without a leader has an error code.
    const { topics } = await asked.catch(
      (error: Error & { response?: Awaited<typeof asked> }) => error.response ?? Promise.reject(error),
    )
    return (topics[0]?.partitions ?? []).toSorted((one, other) => one.partitionIndex - other.partitionIndex)
  }

  /** `replicas` has the broker IDs of each partition. */
  async createTopic(name: string, replicas: readonly number[][], configs: Record<string, string> = {}): Promise<void> {
    const topic = {
      name,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    }
    await this.send(API.CREATE_TOPICS, VERSIONS.createTopics, { topics: [topic], timeoutMs: TIMEOUT_MS })
  }

  async allow(user: string, acls: readonly Acl[]): Promise<void> {
    const creations = acls.map(([resource, operation, name = resource === 'cluster' ? 'kafka-cluster' : '*']) => ({
      resourceType: RESOURCES[resource],
      resourceName: name,
      resourcePatternType: LITERAL,
      principal: `User:${user}`,
      host: '*',
      operation: OPERATIONS[operation],
      permissionType: ALLOW,
    }))
    await this.send(API.CREATE_ACLS, 3, { creations })
  }

  /** With `acks=all`. This broker must lead the partition. */
  async produce(name: string, index: number, value: string): Promise<void> {
    const now = BigInt(Date.now())
    const batch = {
      index,
      baseOffset: 0n,
      partitionLeaderEpoch: -1,
      attributes: 0,
      lastOffsetDelta: 0,
      baseTimestamp: now,
      maxTimestamp: now,
      producerId: -1n,
      producerEpoch: -1,
      baseSequence: -1,
      records: [{ attributes: 0, timestampDelta: 0n, offsetDelta: 0, key: null, value, headers: [] }],
    }
    const topicData = [{ name, topicId: '', partitionData: [batch] }]
    await this.send(API.PRODUCE, VERSIONS.produce, {
      transactionalId: null,
      acks: -1,
      timeoutMs: TIMEOUT_MS,
      topicData,
    })
  }

  /** The values below the high watermark. */
  async readAll(topicName: string, partition: number, fetchOffset = 0n): Promise<string[]> {
    const unknown = { currentLeaderEpoch: -1, lastFetchedEpoch: -1, logStartOffset: -1n }
    const partitions = [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES, ...unknown }]
    const { responses } = await this.send(API.FETCH, 12, {
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: FETCH_BYTES,
      isolationLevel: 0,
      sessionId: 0,
      sessionEpoch: -1,
      topics: [{ topicId: '', topicName, partitions }],
      forgottenTopicsData: [],
      rackId: '',
    })
    const batches = responses[0]?.partitions[0]?.records ?? []
    const last = batches.at(-1)
    if (last === undefined) return []
    const rest = await this.readAll(topicName, partition, last.baseOffset + BigInt(last.lastOffsetDelta + 1))
    return [...batches.flatMap(({ records }) => records.map(({ value }) => value ?? '')), ...rest]
  }

  close(): void {
    this.#socket.destroy()
  }
}
