/** Docker's Engine API on a socket file, for one Compose project. Its containers are processes on loopback addresses. */
import { spawn, type ChildProcess } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import path from 'node:path'
import { createInterface } from 'node:readline'
import type { Duplex } from 'node:stream'
import { text } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'
import { present } from '#core/base'
import { temporaryFolder } from './folders'

export interface ServiceDefinition {
  readonly name: string
  readonly address: string
  readonly command: readonly [string, ...string[]]
  readonly published?: number
}

interface FakeContainer extends ServiceDefinition {
  readonly id: string
  readonly process: ChildProcess
  readonly lines: string[]
  readonly startedAt: string
  readonly ended: Promise<unknown>
  end?: { readonly ExitCode: number; readonly FinishedAt: string }
}

function frame(payload: string | Buffer): Buffer {
  const header = Buffer.from([1, 0, 0, 0, 0, 0, 0, 0])
  header.writeUInt32BE(Buffer.byteLength(payload), 4)
  return Buffer.concat([header, Buffer.from(payload)])
}

export class FakeEngineApi {
  readonly daemon: string
  /** Method and path, without ids and query. */
  readonly requests = new Set<string>()
  hasShells = true
  readonly #project: string
  readonly #containers = new Map<string, FakeContainer>()
  readonly #commands: string[][] = []
  readonly #watchers: ServerResponse[] = []

  constructor(project: string) {
    const file = path.join(temporaryFolder(), 'api.sock')
    this.#project = project
    this.daemon = `unix://${file}`
    const server = createServer((request, response) => void this.#respond(request, response))
      .on('upgrade', (request, socket) => void this.#exec(request, socket))
      .listen(file)
    onTestFinished(async () => {
      await Promise.all([...this.#containers.keys()].map((name) => this.kill(name)))
      server.close().closeAllConnections()
    })
  }

  /** Resolves once its output matches. */
  async up(service: ServiceDefinition, ready: RegExp): Promise<void> {
    const [program, ...words] = service.command
    const child = spawn(program, words, { cwd: temporaryFolder() })
    const container: FakeContainer = {
      ...service,
      id: randomBytes(32).toString('hex'),
      process: child,
      lines: [],
      startedAt: new Date().toISOString(),
      ended: once(child, 'close').then(() => {
        container.end = { ExitCode: child.exitCode ?? 137, FinishedAt: new Date().toISOString() }
        this.#publish(container, 'die', { exitCode: String(container.end.ExitCode) })
      }),
    }
    this.#containers.set(service.name, container)
    for (const action of ['create', 'start']) this.#publish(container, action)
    await new Promise<void>((resolve) =>
      createInterface(child.stdout).on('line', (line) => {
        container.lines.push(`${new Date().toISOString()} ${line}\n`)
        if (ready.test(line)) resolve()
      }),
    )
  }

  async kill(name: string, signal = 9): Promise<void> {
    const container = this.#named(name)
    if (container.process.kill(signal)) this.#publish(container, 'kill', { signal: String(signal) })
    await container.ended
  }

  remove(name: string): void {
    this.#publish(this.#named(name), 'destroy')
    this.#containers.delete(name)
  }

  #named(name: string): FakeContainer {
    return present(this.#containers.get(name), `${name} has a container`)
  }

  #inspect({ id, name, address, command, published, startedAt, end }: FakeContainer) {
    const [Path, ...Args] = command
    const Labels = {
      'com.docker.compose.project': this.#project,
      'com.docker.compose.service': name,
      'com.docker.compose.container-number': '1',
    }
    return {
      Id: id,
      Name: `/${this.#project}-${name}-1`,
      Created: startedAt,
      Path,
      Args,
      State: { Status: end ? 'exited' : 'running', StartedAt: startedAt, ...end },
      Config: { Image: 'server', Labels },
      HostConfig: {},
      NetworkSettings: {
        Ports: published ? { [`${published}/tcp`]: [{ HostIp: address, HostPort: String(published) }] } : {},
        Networks: { default: end ? {} : { IPAddress: address, IPPrefixLen: 24, Aliases: [name] } },
      },
    }
  }

  #publish(container: FakeContainer, Action: string, details = {}): void {
    const { Id: ID, Name, Config } = this.#inspect(container)
    const Actor = { ID, Attributes: { ...Config.Labels, name: Name.slice(1), image: Config.Image, ...details } }
    for (const each of this.#watchers) each.write(`${JSON.stringify({ Action, Actor, timeNano: Date.now() * 1e6 })}\n`)
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const { method = '', url = '' } = request
    const route = `${method} ${url.replace(/\?.*/, '').replace(/\/[\da-f]+\//, '/ID/')}`
    const all = [...this.#containers.values()]
    const container = all.find(({ id }) => url.includes(id))
    const reply = (body: unknown, status = 200) => response.writeHead(status).end(JSON.stringify(body))
    this.requests.add(route)
    if (route === 'GET /_ping' || route === 'GET /info') return reply({ OperatingSystem: 'Docker Desktop' })
    if (route === 'GET /exec/ID/json') return reply({ ExitCode: 127 })
    if (route === 'GET /events') return this.#watchers.push(response)
    if (route === 'GET /containers/json')
      return reply(
        all
          .map((each) => this.#inspect(each))
          .map(({ Id, Name, State, Config }) => ({ Id, Names: [Name], State: State.Status, ...Config })),
      )
    if (container === undefined) return reply({ message: 'No such container' }, 404)
    if (route === 'GET /containers/ID/json') return reply(this.#inspect(container))
    if (route === 'GET /containers/ID/logs') {
      if (url.includes('follow=1')) await container.ended
      return response.end(Buffer.concat(container.lines.map(frame)))
    }
    if (route !== 'POST /containers/ID/exec' || container.end) return reply({ message: 'It is not running' }, 409)
    return reply({ Id: String(this.#commands.push(JSON.parse(await text(request)).Cmd) - 1) }, 201)
  }

  /** Runs only what connects to one of its containers. Any other script would examine this machine. */
  async #exec(request: IncomingMessage, socket: Duplex): Promise<void> {
    const [program = '', ...words] = this.#commands[Number(request.url?.split('/')[2])] ?? []
    socket.on('error', () => undefined)
    await once(request.resume(), 'end')
    socket.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n')
    if (!this.hasShells || ![...this.#containers.values()].some(({ address }) => words.includes(address)))
      return void socket.resume().end(frame('OCI runtime exec failed: executable file not found'))
    const child = spawn(program, words)
    socket.on('close', () => child.stdin.destroy()).pipe(child.stdin.on('error', () => undefined))
    child.stdout.on('data', (part: Buffer) => socket.write(frame(part))).on('end', () => socket.end())
  }
}
