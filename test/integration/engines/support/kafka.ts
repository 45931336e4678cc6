/** Kafka with KRaft on loopback. Node IDs start at 1, and each broker leads one partition of the topic `orders`. */
import { connect } from 'node:net'
import type { Target } from '#contract/engines'
import { present } from '#core/base'
import { grant, java, serveKafka, spreadOver, STARTED, type NodeLayout, type Roles } from '#test/recipes/kafka'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import { KafkaClient } from './kafka-client'
import type { Store } from './operations-writer'
import { PATIENCE_MS, Servers } from './servers'

export { hasKafka } from '#test/recipes/kafka'
export const MONITOR = { user: 'quorate', password: 'watch-4711' }
export const TOPIC = 'orders'
const WRITE_MS = 3_000

export interface KafkaOptions {
  /** Default: three combined nodes. */
  readonly roles?: readonly Roles[]
  readonly version?: string
  /** Further lines of a node's properties, which override the others. */
  readonly settings?: (id: number, cluster: Kafka) => readonly string[]
}

export class Kafka {
  /** A node's name here is its ID. */
  readonly servers = new Servers('kafka')
  readonly nodes: readonly NodeLayout[]
  readonly brokers: readonly number[]
  readonly #version: string | undefined

  private constructor(nodes: readonly NodeLayout[], version: string | undefined) {
    this.nodes = nodes
    this.brokers = nodes.filter(({ roles }) => roles.includes('broker')).map(({ id }) => id)
    this.#version = version
  }

  static async start(options: KafkaOptions = {}): Promise<Kafka> {
    const all = options.roles ?? Array.from({ length: 3 }, (): Roles => 'broker,controller')
    const ports = [...(await freePorts(3 * all.length))]
    const next = (): string => `127.0.0.1:${ports.pop()}`
    const cluster = new Kafka(
      all.map((roles, at) => ({ id: at + 1, roles, listeners: { APP: next(), SECURE: next(), CONTROLLER: next() } })),
      options.version,
    )
    try {
      await cluster.#boot(options)
      return cluster
    } catch (error) {
      await cluster.close()
      throw error
    }
  }

  endpointOf(id: number, listener: keyof NodeLayout['listeners'] = 'SECURE'): string {
    return present(this.nodes[id - 1], 'the node exists').listeners[listener]
  }

  target(id = this.brokers[0] ?? 0): Target {
    return { engine: 'kafka', endpoints: [this.endpointOf(id)], tls: null, auth: MONITOR }
  }

  /** With every right. */
  async on<Value>(id: number, work: (client: KafkaClient) => Promise<Value>, timeoutMs = PATIENCE_MS): Promise<Value> {
    const client = this.#connect(id, timeoutMs)
    return work(client).finally(() => client.close())
  }

  /** Whether any broker acknowledges a write with `acks=all`. Only a leader can. */
  produce(topic = TOPIC, partition = 0, value = 'x'): Promise<boolean> {
    const attempts = this.brokers.map((id) => this.on(id, (each) => each.produce(topic, partition, value), WRITE_MS))
    return Promise.any(attempts).then(
      () => true,
      () => false,
    )
  }

  /** For a `Writer`. */
  store(topic = TOPIC, partition = 0): Store {
    const leader = async (): Promise<number> => {
      const views = this.brokers.map((id) => this.on(id, (client) => client.partitions(topic), WRITE_MS))
      return (await Promise.any(views))[partition]?.leaderId ?? -1
    }
    return {
      connect: async () => {
        const client = this.#connect(await leader(), WRITE_MS)
        return { write: (key) => client.produce(topic, partition, key), close: () => client.close() }
      },
      readAll: async () => this.on(await leader(), (client) => client.readAll(topic, partition)),
    }
  }

  /** Runs a class of `org.apache.kafka.tools`, such as `TopicCommand`, against a broker. */
  tool(name: string, id: number, ...argv: readonly string[]): Promise<string> {
    const server = ['--bootstrap-server', this.endpointOf(id, 'APP')]
    return this.servers.run([...java('OFF', this.#version), `org.apache.kafka.tools.${name}`, ...server, ...argv])
  }

  /** Starts a node again that has ended. */
  async restart(id: number): Promise<void> {
    const offset = this.servers.logOf(String(id)).length
    this.servers.restart(String(id))
    await this.#untilStarted(id, offset)
  }

  breakOne(): Promise<void> {
    return this.servers.kill(String(this.nodes.length))
  }

  close(): Promise<void> {
    return this.servers.close()
  }

  #connect(id: number, timeoutMs: number): KafkaClient {
    const socket = connect(Number(this.endpointOf(id, 'APP').split(':')[1]), '127.0.0.1')
    return new KafkaClient(socket.setTimeout(timeoutMs, () => socket.destroy()))
  }

  async #untilStarted(id: number, offset = 0): Promise<void> {
    const log = (): string => this.servers.logOf(String(id)).slice(offset)
    await until(`node ${id} to start`, PATIENCE_MS, () => {
      if (this.servers.pidOf(String(id)) === null) throw new Error(`Node ${id} has ended.\n${log().slice(-3_000)}`)
      return log().includes(STARTED)
    })
  }

  async #boot({ settings, version }: KafkaOptions): Promise<void> {
    const { servers, nodes, brokers } = this
    const placed = nodes.map((node) => ({
      ...node,
      place: servers.place(String(node.id)),
      file: servers.pathOf(`${node.id}.properties`),
      logDir: servers.folder(`data-${node.id}`),
      settings: settings?.(node.id, this) ?? [],
    }))
    await serveKafka(placed, MONITOR.password, version)
    await Promise.all(nodes.map(({ id }) => this.#untilStarted(id)))
    await this.on(brokers[0] ?? 0, async (client) => {
      await grant(client)
      await client.createTopic(TOPIC, spreadOver(brokers))
    })
    for (const partition of brokers.keys()) await until('a write', PATIENCE_MS, () => this.produce(TOPIC, partition))
  }
}
