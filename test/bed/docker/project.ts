/** A Compose project, as its owner and its application reach it. Quorate has no part in this. */
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { get } from 'node:http'
import path from 'node:path'
import { json } from 'node:stream/consumers'
import { present } from '#core/base'
import { Writer, type WriteConnection } from '#test/integration/engines/support/operations-writer'
import { until } from '#test/integration/support/until'
import type { Bed } from '../bed'
import { logInOver, PATIENCE_MS, TIMEOUT_MS, type Session } from '../database'
import type { Engine, Query } from '../engine'
import type { Heal } from '../host'
import { WRITER_PACE } from '../site'

export interface ComposeService {
  image: string
  command?: string[]
  environment?: Record<string, string>
  volumes?: string[]
  ports?: string[]
  restart?: string
  [key: string]: unknown
}

export interface Stack {
  readonly services: Record<string, ComposeService>
  /** Beside the Compose file, by name. Bytes are a program. */
  readonly files?: Readonly<Record<string, string | Buffer>>
  /** The services that hold the application's data. */
  readonly members: readonly string[]
  readonly client?: Pick<Engine, 'port' | 'logIn' | 'write' | 'keys'> & { isPrimary(query: Query): Promise<boolean> }
  /** Returns the member that the application is told to use. Without it, the application tries each in turn. */
  lookUp?(project: Project): Promise<string>
  untilReady(project: Project): Promise<unknown>
}

interface Inspection {
  readonly Id: string
  readonly RestartCount: number
  readonly State: { readonly Pid: number; readonly Status: string }
  readonly NetworkSettings: { readonly Networks: Record<string, { IPAddress: string; Gateway: string }> }
}

export class Project {
  readonly name: string
  readonly stack: Stack
  /** Holds the Compose file. */
  readonly folder: string
  readonly #bed: Bed
  readonly #socket: string
  readonly #writers: Writer[] = []

  constructor(bed: Bed, socket: string, name: string, stack: Stack) {
    this.#bed = bed
    this.#socket = socket
    this.name = name
    this.stack = stack
    this.folder = path.join(bed.directory, 'projects', name)
    mkdirSync(this.folder, { recursive: true })
    for (const [file, content] of Object.entries(stack.files ?? {}))
      writeFileSync(path.join(this.folder, file), content, { mode: typeof content === 'string' ? 0o644 : 0o755 })
  }

  /** The service's entry in the Compose file. An edit takes effect at the next `up`. */
  service(name: string): ComposeService {
    return present(this.stack.services[name], `there is a service ${name}`)
  }

  /** Writes the Compose file, and runs `compose up -d` with these further arguments. */
  async up(words = ''): Promise<void> {
    const { services } = this.stack
    const named = Object.values(services).flatMap(({ volumes = [] }) =>
      volumes.flatMap((each) => /^\w[^:]*/.exec(each) ?? []),
    )
    const volumes = Object.fromEntries(named.map((name) => [name, {}]))
    writeFileSync(path.join(this.folder, 'compose.yaml'), JSON.stringify({ services, volumes }, null, 2))
    await this.compose(`up -d --pull never ${words}`)
    const ports = (await this.#run(`docker ps --format '{{.Ports}}'`)).match(/\d+(?=->)/g)
    if (ports) await this.#bed.host('console').run(`nft add element ip docker published '{ ${ports.join()} }'`)
  }

  compose(words: string): Promise<string> {
    return this.#run(`cd ${this.folder}; docker-compose ${words}`)
  }

  /** Runs `docker VERB CONTAINER WORDS` on the service's first container. */
  docker(verb: string, service: string, words = ''): Promise<string> {
    return this.#run(`docker ${verb} ${this.name}-${service}-1 ${words} 2>&1`)
  }

  async inspect(service: string): Promise<Inspection> {
    const request = get({ socketPath: this.#socket, path: `/containers/${this.name}-${service}-1/json`, agent: false })
    const [response] = await once(request, 'response')
    return (await json(response)) as Inspection
  }

  /** Rejects unless the container runs. */
  async addressOf(service: string): Promise<string> {
    const [network] = Object.values((await this.inspect(service)).NetworkSettings.Networks)
    return present(network?.IPAddress || undefined, `${service} has an address`)
  }

  /** Unlike `docker kill`, this lets the restart policy act. */
  async crash(service: string): Promise<void> {
    await this.#run(`kill -KILL ${await this.#pidOf(service)}`)
  }

  /** Drops the container's packets, with `peers` only those of other containers. A restart of it heals that too. */
  async isolate(service: string, from: 'peers' | 'all'): Promise<Heal> {
    const nft = `nsenter --net --target ${await this.#pidOf(service)} nft`
    const gateway = (await this.addressOf(service)).replace(/\d+$/, '1')
    const spared = `{ 127.0.0.0/8, ${await this.addressOf(service)}${from === 'peers' ? `, ${gateway}, ${this.#bed.host('console').address}` : ''} }`
    await this.#run(`echo 'table ip fault {
      chain input { type filter hook input priority 0; ip saddr != ${spared} drop; }
      chain output { type filter hook output priority 0; ip daddr != ${spared} drop; }
    }' | ${nft} -f -`)
    return async () => void (await this.#run(`${nft} delete table ip fault`))
  }

  query(service: string, statement: string, port?: number): Promise<string> {
    return this.#inSession(service, (query) => query(statement), port)
  }

  /** Repeats a statement until its result matches. */
  async until(service: string, statement: string, pattern: RegExp, port?: number): Promise<void> {
    let last: unknown
    const matches = async (): Promise<boolean> => {
      last = await this.query(service, statement, port).catch((error: unknown) => error)
      return typeof last === 'string' && pattern.test(last)
    }
    await until(`${String(pattern)} from ${statement} on ${service}`, PATIENCE_MS, matches, () => String(last))
  }

  /** The members that respond, and claim to be the primary. */
  async claimants(): Promise<string[]> {
    const connections = await Promise.all(this.stack.members.map((member) => this.#connect(member).catch(() => null)))
    for (const connection of connections) connection?.close()
    return connections.flatMap((connection) => connection?.member ?? [])
  }

  /** Waits for an only claimant. */
  primary(): Promise<string> {
    return until('one primary', PATIENCE_MS, async () => {
      const claimants = await this.claimants()
      return claimants.length === 1 && claimants[0]
    })
  }

  keysOn(member: string): Promise<string[]> {
    return this.#inSession(member, (query) => this.#client.keys(query))
  }

  /** Resolves once it has written. It connects from the Docker host. */
  async startWriter(): Promise<Writer> {
    const connect = async (): Promise<WriteConnection> => {
      for (const member of this.stack.lookUp ? [await this.stack.lookUp(this)] : this.stack.members) {
        const connection = await this.#connect(member).catch(() => null)
        if (connection) return connection
      }
      throw new Error('No member is the primary.')
    }
    const writer = new Writer(
      { connect, readAll: async () => this.keysOn(await this.primary()) },
      { ...WRITER_PACE, retryMs: 300 },
    )
    this.#writers.push(writer)
    await writer.untilWriting()
    return writer
  }

  async stopWriters(): Promise<void> {
    await Promise.all(this.#writers.map((writer) => writer.stop()))
  }

  get #client(): NonNullable<Stack['client']> {
    return present(this.stack.client, 'the stack has a client')
  }

  #run(script: string): Promise<string> {
    return this.#bed.host('docker').run(script)
  }

  async #pidOf(service: string): Promise<number> {
    return present((await this.inspect(service)).State.Pid || undefined, `${service} runs`)
  }

  async #open(service: string, as: 'admin' | 'app', port = this.#client.port): Promise<Session> {
    const socket = await this.#bed.host('docker').dial(await this.addressOf(service), port)
    return logInOver(socket, `${service}:${port}`, () => this.#client.logIn(socket, as), TIMEOUT_MS[as])
  }

  async #inSession<Value>(service: string, work: (query: Query) => Promise<Value>, port?: number): Promise<Value> {
    const { query, close } = await this.#open(service, 'admin', port)
    return work(query).finally(close)
  }

  /** Rejects unless the member claims to be the primary. */
  async #connect(member: string): Promise<WriteConnection> {
    const { query, close } = await this.#open(member, 'app')
    if (await this.#client.isPrimary(query).catch(() => false))
      return { member, write: (key) => this.#client.write(query, key), close }
    close()
    throw new Error(`${member} is not the primary.`)
  }
}
