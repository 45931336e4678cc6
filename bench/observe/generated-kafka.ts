/**
 * Brokers in three racks that generate their responses. Every partition has a replica in each rack, takes writes, and
 * is read by one consumer group. The first three brokers are also the controllers.
 */
import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { Decoder } from 'kafka-ts/dist/utils/decoder.js'
import { Encoder } from 'kafka-ts/dist/utils/encoder.js'
import { API, type ApiName } from '#console/engines/drivers/kafka/codec'
import { LOOPBACK } from '#console/hosts/local/ports'
import { freePorts } from '#test/integration/support/ports'
import { atEnd } from '../fleet/stage'

const RACKS = 3
const TOPICS_PER_GROUP = 2
const range = (length: number): number[] => Array.from({ length }, (_, at) => at)

/** A field of a flexible message. A number is an INT32, and a list holds INT32s or structures. */
type Field = number | bigint | boolean | string | null | Buffer | readonly (number | readonly Field[])[]
const int16 = (value: number): Buffer => Buffer.of(value >> 8, value)
const uuid = (value: number): Buffer => Buffer.from(String(value + 1).padStart(32, '0'), 'hex')
const OK = int16(0)

function write(to: Encoder, fields: readonly Field[]): Encoder {
  for (const field of fields)
    if (typeof field === 'number') to.writeInt32(field)
    else if (typeof field === 'bigint') to.writeInt64(field)
    else if (typeof field === 'boolean') to.writeBoolean(field)
    else if (typeof field === 'string' || field === null) to.writeCompactString(field)
    else if (Buffer.isBuffer(field)) to.write(field)
    else
      to.writeCompactArray([...field], (_, each) =>
        typeof each === 'number' ? to.writeInt32(each) : write(to, each).writeTagBuffer(),
      )
  return to
}

const readList = <Item>(from: Decoder, read: () => Item): Item[] =>
  from.readCompactArray(() => ([read(), from.readTagBuffer()] as const)[0])

export async function generatedKafka(brokerCount: number, topicCount: number, partitionsPerTopic: number) {
  const [ports, brokers, fenced] = [await freePorts(brokerCount), range(brokerCount), new Set<number>()]
  let seed = 1
  const inRack = (rack: number): number =>
    (rack % RACKS) + RACKS * ((seed = (seed * 48_271) % 2_147_483_647) % (brokerCount / RACKS))
  const indexes = range(partitionsPerTopic)
  const topics = range(topicCount).map((at) => ({
    name: `events.topic-${at}`,
    replicas: indexes.map((index) => range(RACKS).map((rack) => inRack(index + rack))),
  }))
  const topicsOf = (group: string | null) =>
    topics.slice(TOPICS_PER_GROUP * Number(group?.split('-')[1])).slice(0, TOPICS_PER_GROUP)
  const ticks = (everyMs: number): bigint => BigInt(1_000 + Math.floor(performance.now() / everyMs))
  const addressOf = (id: number): Field[] => [id, LOOPBACK, ports[id] ?? 0, `rack-${id % RACKS}`]
  const running = (ids: readonly number[]): number[] => ids.filter((id) => !fenced.has(id))
  const cache = new Map<string, Field[]>()
  const cached = (key: string, make: () => Field[]): Field[] =>
    cache.get(key) ?? (cache.set(key, [write(new Encoder(), make()).value()]), cached(key, make))

  const handlers: { [Name in ApiName]?: [version: number, (request: Decoder, self: number) => Field[]] } = {
    API_VERSIONS: [
      3,
      () => [
        OK,
        [...byKey].map(([key, [version]]) => [key, version, version].map(int16)),
        0,
        Buffer.of(1, 1, 8),
        ticks(500),
      ],
    ],
    DESCRIBE_CLUSTER: [
      2,
      () => [0, OK, null, Buffer.of(1), 'generated', 0, brokers.map((id) => [...addressOf(id), fenced.has(id)]), 0],
    ],
    METADATA: [
      12,
      (request) =>
        request.readUVarInt() > 0
          ? [0, running(brokers).map(addressOf), 'generated', 0, []]
          : cached(`fenced ${fenced.size}`, () => {
              const partition = (all: number[], index: number): Field[] => {
                const [leader = -1] = running(all)
                return [OK, index, leader, all.indexOf(leader), all, running(all), all.filter((id) => fenced.has(id))]
              }
              return [
                0,
                running(brokers).map(addressOf),
                'generated',
                0,
                topics.map(({ name, replicas }, at) => [OK, name, uuid(at), false, replicas.map(partition), 0]),
              ]
            }),
    ],
    DESCRIBE_QUORUM: [
      2,
      () => {
        const now = BigInt(Date.now())
        const all = brokers.map((id) => [id, uuid(id), ticks(500), ...(fenced.has(id) ? [-1n, -1n] : [now, now])])
        return [
          OK,
          null,
          [['__cluster_metadata', [[0, OK, null, 0, 1, ticks(500), all.slice(0, 3), all.slice(3)]]]],
          [],
        ]
      },
    ],
    DESCRIBE_CONFIGS: [
      4,
      (request) => [
        0,
        readList(request, () => {
          const [type, name] = [request.readInt8(), request.readCompactString()]
          const keys = request.readCompactArray(() => request.readCompactString()) as string[]
          const minimum = ['min.insync.replicas', '2', false, Buffer.of(1), false, [], Buffer.of(3), null]
          return [OK, null, Buffer.of(type), name, keys.includes('min.insync.replicas') ? [minimum] : []]
        }),
      ],
    ],
    DESCRIBE_LOG_DIRS: [
      4,
      (_, self) =>
        cached(`logs ${self}`, () => {
          const stored = topics.map(({ name, replicas }) => [
            name,
            indexes.filter((at) => replicas[at]?.includes(self)).map((at) => [at, 1n << 26n, 0n, false]),
          ])
          return [0, OK, [[OK, '/var/lib/kafka', stored, 1n << 40n, 1n << 39n]]]
        }),
    ],
    LIST_OFFSETS: [
      6,
      (request) => {
        const [end] = [ticks(100), request.read(5)]
        const partition = (): Field[] => [request.read(16).readInt32BE(), OK, -1n, end, 0]
        return [0, readList(request, () => [request.readCompactString(), readList(request, partition)])]
      },
    ],
    LIST_GROUPS: [
      5,
      (_, self) => {
        const own = range(topicCount / TOPICS_PER_GROUP).filter((at) => at % brokerCount === self)
        return [0, OK, own.map((at) => [`service-${at}`, 'consumer', 'Stable', 'classic'])]
      },
    ],
    DESCRIBE_GROUPS: [
      5,
      (request) => [
        0,
        request.readCompactArray(() => {
          const group = request.readCompactString()
          const members = topicsOf(group).map(({ name }) => {
            const assignment = write(new Encoder().writeInt16(0).writeInt32(1).writeString(name), [
              indexes.length,
              ...indexes,
            ])
            return [name, null, group, '/10.0.0.7', '', new Encoder().writeCompactBytes(assignment.value()).value()]
          })
          return [OK, group, 'Stable', 'consumer', 'range', members, 0]
        }),
      ],
    ],
    OFFSET_FETCH: [
      8,
      (request) => [
        0,
        readList(request, () => {
          const [group, end] = [request.readCompactString(), ticks(100), request.readUVarInt()]
          const offsets = indexes.map((at) => [at, end - BigInt(at), 0, '', OK])
          return [group, topicsOf(group).map(({ name }) => [name, offsets]), OK]
        }),
      ],
    ],
  }
  const byKey = new Map(Object.entries(handlers).map(([name, each]) => [API[name as ApiName].apiKey, each]))

  function respond(request: Decoder, self: number): Buffer {
    const [key, , id] = [
      request.readInt16(),
      request.readInt16(),
      request.readInt32(),
      request.readString(),
      request.readTagBuffer(),
    ]
    const fields = byKey.get(key)?.[1](request, self) ?? []
    const body = write(new Encoder(), key === API.API_VERSIONS.apiKey ? [id, ...fields] : [id, null, ...fields, null])
    return new Encoder().writeBytes(body.value()).value()
  }

  async function listen(self: number): Promise<() => void> {
    const sockets = new Set<Socket>()
    const server = createServer({ noDelay: true }, (socket) => {
      let rest = Buffer.alloc(0)
      sockets.add(socket.on('error', () => undefined))
      socket.on('data', (part: Buffer) => {
        rest = Buffer.concat([rest, part])
        for (; rest.length >= 4 && rest.length >= 4 + rest.readInt32BE(); rest = rest.subarray(4 + rest.readInt32BE()))
          socket.write(respond(new Decoder(rest.subarray(4)), self))
      })
    })
    await once(server.listen(ports[self], LOOPBACK), 'listening')
    return () => {
      server.close()
      for (const socket of sockets) socket.destroy()
    }
  }

  const stops = await Promise.all(brokers.map(listen))
  stops.forEach(atEnd)
  return {
    address: `kafka://${LOOPBACK}:${ports[0] ?? 0}`,
    stop: (id: number): void => (fenced.add(id), stops[id]?.()),
  }
}
