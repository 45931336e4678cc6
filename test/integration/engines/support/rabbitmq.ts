/**
 * Three nodes of RabbitMQ with a port mapper of their own, and the quorum queues `orders` and `shop/payments`. The
 * first node leads both.
 */
import { connect, type Socket } from 'node:net'
import type { Target } from '#contract/engines'
import { addMonitor, CURRENT, FRUGAL, PROGRAMS, serveRabbitMq, STARTED } from '#test/recipes/rabbitmq'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import { openChannel, publish, type Channel } from './amqp'
import { installed, PATIENCE_MS, Servers } from './servers'

export const IS_CURRENT = CURRENT !== null
export const NODES = ['rb1@localhost', 'rb2@localhost', 'rb3@localhost'] as const
export const MONITOR = { user: 'quorate', password: 'watch-4711' }
const ADMIN = `Basic ${btoa('guest:guest')}`
const CONFIRM_MS = 3_000

export const hasRabbitMq = (): boolean => installed('rabbitmq-server', `${PROGRAMS}/rabbitmq-server`, 'epmd')

export interface RabbitMqOptions {
  /** Further lines of the configuration of the node with this index. */
  readonly settings?: (index: number, servers: Servers) => readonly string[]
}

export class RabbitMq {
  readonly servers = new Servers('rabbitmq')
  readonly #held: Socket[] = []
  readonly #ports: readonly number[]

  private constructor(ports: readonly number[]) {
    this.#ports = ports
  }

  static async start(options: RabbitMqOptions = {}): Promise<RabbitMq> {
    const cluster = new RabbitMq(await freePorts(1 + 4 * NODES.length))
    try {
      await cluster.#boot(options)
      return cluster
    } catch (error) {
      const log = cluster.servers.logOf(NODES[0]).slice(-2_000)
      await cluster.close()
      throw new Error(`RabbitMQ did not start.\n${log}`, { cause: error })
    }
  }

  endpointOf(node: string): string {
    return `127.0.0.1:${this.#portOf(node, 0)}`
  }

  metricsEndpointOf(node: string): string {
    return `127.0.0.1:${this.#portOf(node, 1)}`
  }

  clientAddressOf(node: string): string {
    return `127.0.0.1:${this.#portOf(node, 3)}`
  }

  target(node: string = NODES[0]): Target {
    return { engine: 'rabbitmq', endpoints: [this.endpointOf(node)], tls: null, auth: MONITOR }
  }

  /** Calls the management API as the administrator. */
  async api(method: string, page: string, body?: object, node: string = NODES[0]): Promise<unknown> {
    const answer = await fetch(`http://${this.endpointOf(node)}/api/${page}`, {
      method,
      headers: { authorization: ADMIN, 'content-type': 'application/json' },
      ...(body && { body: JSON.stringify(body) }),
    })
    const text = await answer.text()
    if (!answer.ok) throw new Error(`${method} ${page}: ${answer.status} ${text}`)
    return text === '' ? null : JSON.parse(text)
  }

  /** A quorum queue, unless `settings` give another type. */
  declare(vhost: string, name: string, settings: object = {}, node: string = NODES[0]): Promise<unknown> {
    const body = { durable: true, arguments: { 'x-queue-type': 'quorum', ...settings } }
    return this.api('PUT', `queues/${encodeURIComponent(vhost)}/${encodeURIComponent(name)}`, body, node)
  }

  /** Whether a publish through this node is confirmed. */
  publish(node: string, vhost: string, queue: string): Promise<boolean> {
    return publish(this.#portOf(node, 3), vhost, queue, CONFIRM_MS)
  }

  /** Opens a connection that lasts until `release`. */
  hold(node: string, vhost: string): Promise<Channel> {
    const socket = connect(this.#portOf(node, 3), '127.0.0.1').on('error', () => undefined)
    this.#held.push(socket)
    return openChannel(socket, vhost)
  }

  release(): void {
    for (const socket of this.#held.splice(0)) socket.destroy()
  }

  /** Starts a node again that was killed. */
  async restart(node: string): Promise<void> {
    const starts = (): number => this.servers.logOf(node).split(STARTED).length
    const before = starts()
    this.servers.restart(node)
    await until(`${node} to start`, PATIENCE_MS, () => starts() > before)
  }

  /** Runs one of RabbitMQ's own tools. */
  tool(program: string, node: string, ...argv: readonly string[]): Promise<string> {
    return this.servers.run([`${PROGRAMS}/${program}`, '-q', '-n', node, ...argv], {
      ...this.#environment,
      RABBITMQ_CTL_ERL_ARGS: FRUGAL,
    })
  }

  breakOne(): Promise<void> {
    return this.servers.kill(NODES[2])
  }

  close(): Promise<void> {
    return this.servers.close()
  }

  get #environment(): Record<string, string> {
    return {
      ERL_EPMD_PORT: String(this.#ports.at(-1)),
      ERL_EPMD_ADDRESS: '127.0.0.1',
      RABBITMQ_CONF_ENV_FILE: '/dev/null',
      ...(CURRENT !== null && { PATH: `${CURRENT}:${process.env['PATH'] ?? ''}` }),
    }
  }

  /** Management, Prometheus, distribution, AMQP. */
  #portOf(node: string, kind: 0 | 1 | 2 | 3): number {
    return this.#ports[4 * NODES.findIndex((each) => each === node) + kind] ?? 0
  }

  async #boot({ settings }: RabbitMqOptions): Promise<void> {
    const { servers } = this
    servers.file('.erlang.cookie', 'only-for-this-test')
    servers.start('epmd', ['epmd', '-address', '127.0.0.1', '-port', String(this.#ports.at(-1))])
    const start = async (node: string): Promise<void> => {
      const index = NODES.findIndex((each) => each === node)
      serveRabbitMq(servers.place(node), {
        node,
        seed: NODES[0],
        file: servers.pathOf(`${node}.conf`),
        pluginsFile: servers.pathOf(`${node}.plugins`),
        dataDir: servers.folder('data'),
        logDir: servers.folder('logs'),
        settings: [
          `listeners.tcp.1 = ${this.clientAddressOf(node)}`,
          'management.tcp.ip = 127.0.0.1',
          `management.tcp.port = ${this.#portOf(node, 0)}`,
          'prometheus.tcp.ip = 127.0.0.1',
          `prometheus.tcp.port = ${this.#portOf(node, 1)}`,
          'distribution.listener.interface = 127.0.0.1',
          'cluster_partition_handling = pause_minority',
          ...(settings?.(index, servers) ?? []),
        ],
        env: { ...this.#environment, RABBITMQ_NODENAME: node, RABBITMQ_DIST_PORT: String(this.#portOf(node, 2)) },
      })
      await until(`${node} to start`, PATIENCE_MS, () => servers.logOf(node).includes(STARTED))
    }
    await start(NODES[0])
    await Promise.all(NODES.slice(1).map(start))
    await this.api('PUT', 'vhosts/shop')
    await addMonitor((page, body) => this.api('PUT', page, body), MONITOR.password, ['/', 'shop'])
    await this.declare('/', 'orders')
    await this.declare('shop', 'payments')
  }
}
