/**
 * Three servers of NATS with the stream ORDERS and its consumer billing, each of three replicas, in the account APP.
 */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import path from 'node:path'
import { createInterface } from 'node:readline'
import type { Login, Target } from '#contract/engines'
import { serveNats } from '#test/recipes/nats'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import { operatorGrantsOf } from './grants'
import { installed, PATIENCE_MS, Servers } from './servers'

export const NAMES = ['n1', 'n2', 'n3'] as const
/** Servers that only a test starts. */
export const SPARES = ['n4', 'n5'] as const
const ALL_NAMES: readonly string[] = [...NAMES, ...SPARES]
export const MONITOR = { user: 'quorate', password: 'watch-4711' }
/** They have their names as passwords. */
export const [APP, SMALL, ADMIN] = ['app', 'small', 'admin']
/** Without a leader, nobody answers a request. */
const REQUEST_MS = 3_000
export const CONNECTIONS_MAX = 100
export const OPERATORS = {
  meta: { user: 'meta-operator', password: 'meta-sesame' },
  stream: { user: 'stream-operator', password: 'stream-sesame' },
}
const [META_GRANT, STREAM_GRANT] = operatorGrantsOf('nats', '')
const grantOf = (...pages: readonly string[]): string =>
  `permissions: { publish: ${JSON.stringify(pages.map((page) => `$SYS.REQ.SERVER.*.${page}`))}, subscribe: ["_INBOX.>"] }`
export const MONITOR_GRANT = grantOf('VARZ', 'JSZ', 'HEALTHZ', 'RAFTZ', 'CONNZ')
/** It has only the required permissions. */
export const LEAST = { user: 'least', password: 'least-4711' }
const operatorEntry = ({ user, password }: Login, grant = ''): string =>
  `{ user: "${user}", password: "${password}", ${grant} }`
/** The privileges of the reference. */
const ACCOUNTS = `accounts {
  APP { jetstream: enabled, users: [{ user: ${APP}, password: ${APP} }, ${operatorEntry(OPERATORS.stream, STREAM_GRANT)}] }
  SMALL { jetstream: { max_file: 300KB, max_mem: 0 }, users: [{ user: ${SMALL}, password: ${SMALL} }] }
  $SYS { users: [
    { user: ${MONITOR.user}, password: "${MONITOR.password}", ${MONITOR_GRANT} }
    { user: ${ADMIN}, password: ${ADMIN} }
    ${operatorEntry(OPERATORS.meta, META_GRANT)}
    ${operatorEntry(LEAST, grantOf('VARZ', 'JSZ'))}
    { user: mute, password: mute, permissions: { publish: ["nothing"] } }
  ] }
}`

export const hasNats = (): boolean => installed('nats-server', 'nats-server')

export const isCurrentNats = (): boolean =>
  hasNats() &&
  !/v2\.(9|10)\./.test(
    String(execFileSync('nats-server', ['-v'], { env: { PATH: `${process.env['PATH']}:/usr/sbin` } })),
  )

export interface Reply {
  readonly error?: unknown
  readonly cluster?: {
    readonly leader?: string
    readonly replicas?: readonly { readonly name: string; readonly current: boolean; readonly lag?: number }[]
  }
  readonly state?: { readonly last_seq: number; readonly subjects?: Readonly<Record<string, number>> }
}

interface Asker {
  readonly at?: string
  readonly user?: string
}

export class Nats {
  readonly servers = new Servers('nats')
  readonly #ports: readonly number[]

  private constructor(ports: readonly number[]) {
    this.#ports = ports
  }

  static async start(): Promise<Nats> {
    const cluster = new Nats(await freePorts(3 * ALL_NAMES.length))
    try {
      for (const name of NAMES) cluster.run(name)
      await cluster.request('$JS.API.STREAM.CREATE.ORDERS', { name: 'ORDERS', subjects: ['orders'], num_replicas: 3 })
      await cluster.request('$JS.API.CONSUMER.DURABLE.CREATE.ORDERS.billing', {
        stream_name: 'ORDERS',
        config: { durable_name: 'billing', ack_policy: 'explicit' },
      })
      return cluster
    } catch (error) {
      await cluster.close()
      throw error
    }
  }

  endpointOf(name: string, kind: 'client' | 'monitoring' | 'routes' = 'client'): string {
    return `127.0.0.1:${this.#ports[3 * ALL_NAMES.indexOf(name) + ['client', 'monitoring', 'routes'].indexOf(kind)] ?? 0}`
  }

  /** Starts a server. One that is `alone` has no route to the others, and they have none to it. */
  run(name: string, { alone = false, hasJetStream = true } = {}): void {
    const limits = ['max_file_store: 4MB', 'max_memory_store: 2MB']
    serveNats(this.servers.place(name), {
      file: this.servers.pathOf(`${name}.conf`),
      listen: this.endpointOf(name),
      store: hasJetStream ? { folder: this.servers.folder(name), limits } : null,
      cluster: {
        name: 'east',
        listen: alone ? '"127.0.0.1:-1"' : this.endpointOf(name, 'routes'),
        peers: alone ? ['127.0.0.1:1'] : NAMES.map((each) => this.endpointOf(each, 'routes')),
      },
      settings: [
        `server_tags: [${NAMES.slice(0, 2).some((each) => each === name) ? '' : 'outer'}]`,
        `max_connections: ${CONNECTIONS_MAX}`,
        `http: ${this.endpointOf(name, 'monitoring')}`,
        `pid_file: "${name}.pid"`,
        'lame_duck_grace_period: 50s',
        ACCOUNTS,
      ],
    })
  }

  target(name: string = NAMES[0]): Target {
    return { engine: 'nats', endpoints: [this.endpointOf(name)], tls: null, auth: MONITOR }
  }

  /** Asks until there is an answer without an error. */
  request(subject: string, body: object = {}, asker: Asker = {}): Promise<Reply> {
    return until(`an answer to ${subject}`, PATIENCE_MS, async () => {
      const reply = await this.tryOnce(subject, JSON.stringify(body), asker)
      return reply !== null && reply.error === undefined && reply
    })
  }

  /** Null if nobody answers. */
  tryOnce(subject: string, body: string, { at = NAMES[0], user = APP }: Asker = {}): Promise<Reply | null> {
    return this.#ask(at, user, subject, body).catch(() => null)
  }

  /** If each server leads one of the three groups, the consumer first gets another leader. */
  serverThatLeadsNothing(): Promise<string> {
    return until('a server that leads nothing', PATIENCE_MS, async () => {
      const replies = await Promise.all(
        ['STREAM.INFO.ORDERS', 'CONSUMER.INFO.ORDERS.billing'].map((subject) => this.request(`$JS.API.${subject}`)),
      )
      const jsz = (await (await fetch(`http://${this.endpointOf(NAMES[0], 'monitoring')}/jsz`)).json()) as {
        meta_cluster: { leader?: string }
      }
      const leaders = [...replies.map(({ cluster }) => cluster?.leader), jsz.meta_cluster.leader]
      if (leaders.includes(undefined)) return false
      return (
        NAMES.find((name) => !leaders.includes(name)) ??
        this.request('$JS.API.CONSUMER.LEADER.STEPDOWN.ORDERS.billing').then(() => false as const)
      )
    })
  }

  /** Opens a connection that sends `commands`, and then acknowledges nothing. */
  hold(name: string, commands = ''): Socket {
    const socket = connect(Number(this.endpointOf(name).split(':')[1]), '127.0.0.1').on('error', () => undefined)
    socket.write(`CONNECT ${JSON.stringify({ name: 'holder', user: APP, pass: APP })}\r\n${commands}`)
    return socket.resume()
  }

  /** The folder with the message blocks of a stream of the account APP. */
  blocksOf(name: string, stream: string): string {
    return path.join(this.servers.folder(name), 'jetstream/APP/streams', stream, 'msgs')
  }

  enterLameDuckMode(name: string): void {
    process.kill(Number(readFileSync(path.join(this.servers.directory, `${name}.pid`), 'utf8')), 'SIGUSR2')
  }

  breakOne(): Promise<void> {
    return this.servers.kill(NAMES[2])
  }

  close(): Promise<void> {
    return this.servers.close()
  }

  async #ask(at: string, user: string, subject: string, body: string): Promise<Reply | null> {
    const socket = connect({
      host: '127.0.0.1',
      port: Number(this.endpointOf(at).split(':')[1]),
      signal: AbortSignal.timeout(REQUEST_MS),
    })
    try {
      await once(socket, 'connect')
      const options = JSON.stringify({ verbose: false, headers: true, no_responders: true, user, pass: user })
      socket.write(
        `CONNECT ${options}\r\nSUB reply.${socket.localPort} 1\r\nPUB ${subject} reply.${socket.localPort} ${body.length}\r\n${body}\r\n`,
      )
      for await (const line of createInterface(socket))
        if (/^(\{|HMSG)/.test(line)) return line.startsWith('{') ? (JSON.parse(line) as Reply) : null
      return null
    } finally {
      socket.destroy()
    }
  }
}
