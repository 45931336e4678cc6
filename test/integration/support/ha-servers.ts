/** Servers in processes of their own that share one configuration file, and a webhook that records their pages. */
import { once } from 'node:events'
import fs from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'
import type { ConsoleContract } from '#contract/console'
import type { CallName, InputOf, OutputOf } from '#contract/define'
import type { HaRole, HaStatus } from '#contract/ha'
import { connectToConsole } from '#console/command-socket'
import type { KillPoint, Reply } from '../engines/support/operations'
import { EtcdTestCluster, type EtcdOptions } from './etcd-cluster'
import { temporaryFolder } from './folders'
import { freePorts } from './ports'
import { quorate, type Running } from './quorate'
import { until } from './until'

export const PATIENCE_MS = 60_000
const KILL_SCRIPT = new URL('../engines/support/operations-kill.mjs', import.meta.url).href

export async function startEtcd(options: EtcdOptions = { members: 1 }): Promise<EtcdTestCluster> {
  const etcd = await EtcdTestCluster.start(options)
  onTestFinished(() => etcd.close())
  return etcd
}

export interface Page {
  readonly status: string
  readonly rule: string
  readonly atMs: number
}

export async function startPager(): Promise<{ readonly url: string; of(rule: string): Page[] }> {
  const pages: Page[] = []
  const server = createServer(async (request, response) => {
    const { alerts } = JSON.parse(await text(request)) as {
      alerts: { status: string; labels: { alertname: string } }[]
    }
    for (const { status, labels } of alerts) pages.push({ status, rule: labels.alertname, atMs: performance.now() })
    response.end()
  }).listen(0, '127.0.0.1')
  onTestFinished(() => server.close().closeAllConnections())
  await once(server, 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    of: (rule) => pages.filter((page) => page.rule === rule),
  }
}

export class HaServer {
  readonly #folder = temporaryFolder()
  readonly #killFile = path.join(this.#folder, 'kill-at')
  readonly dataDirectory = path.join(this.#folder, 'data')
  readonly configFile: string
  readonly #env: NodeJS.ProcessEnv
  readonly #port: number
  #running: Running | null = null

  /** Writes the file, and starts the servers one by one, so that the first is active if etcd runs. */
  static async startAll(count: number, config: object, env: NodeJS.ProcessEnv = {}): Promise<HaServer[]> {
    const file = path.join(temporaryFolder(), 'quorate.yaml')
    fs.writeFileSync(file, JSON.stringify(config))
    const servers = (await freePorts(count)).map((port) => new HaServer(file, port, env))
    for (const server of servers) {
      onTestFinished(() => server.stop('SIGKILL'))
      await server.start()
    }
    return servers
  }

  private constructor(file: string, port: number, env: NodeJS.ProcessEnv) {
    this.configFile = file
    this.#port = port
    this.#env = env
  }

  get url(): string {
    return `http://127.0.0.1:${this.#port}/`
  }

  get log(): string {
    return `${this.#running?.told.stdout}${this.#running?.told.stderr}`
  }

  async start(): Promise<void> {
    const argv = ['serve', '--config', this.configFile, '--port', String(this.#port), '--data', this.dataDirectory]
    const env = { ...this.#env, NODE_OPTIONS: `--import=${KILL_SCRIPT}`, QUORATE_TEST_KILL_FILE: this.#killFile }
    const { child } = (this.#running = quorate(argv, null, false, env))
    await until('the server to listen', PATIENCE_MS, () => {
      if (child.exitCode !== null) throw new Error(`The server did not start: ${this.log}`)
      return this.log.includes('Quorate is at')
    })
  }

  async stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.signal(signal)
    await this.#running?.ended
  }

  signal(signal: NodeJS.Signals): void {
    this.#running?.child.kill(signal)
  }

  /** The server sends itself the signal when a run reaches this point, once. */
  signalAt({ phase, stepId }: KillPoint, signal: 'SIGKILL' | 'SIGSTOP'): void {
    fs.writeFileSync(this.#killFile, `${phase} ${stepId} ${signal}`)
  }

  get wasSignalled(): boolean {
    return !fs.existsSync(this.#killFile)
  }

  async cli(...argv: readonly string[]): Promise<Reply & { readonly json: Record<string, unknown> }> {
    const ended = await quorate([...argv, '--json', '--data', this.dataDirectory]).ended
    const json = ended.stdout.startsWith('{') ? JSON.parse(ended.stdout) : {}
    return { ...ended, plan: json.plan, run: json.run, json }
  }

  /** Makes a call on the local socket, which is cheaper than a command. */
  async call<Name extends CallName<ConsoleContract>>(
    name: Name,
    input: InputOf<ConsoleContract[Name]>,
  ): Promise<OutputOf<ConsoleContract[Name]>> {
    const client = await connectToConsole(this.dataDirectory)
    const result = await client?.call(name, input).finally(() => client.close())
    if (!result?.ok) throw new Error(`${name} failed: ${JSON.stringify(result)}\n${this.log}`)
    return result.value
  }

  until<Value>(
    what: string,
    condition: () => Promise<Value | undefined | false> | Value | undefined | false,
  ): Promise<Value> {
    return until(what, PATIENCE_MS, condition, () => this.log)
  }

  untilRole(role: HaRole): Promise<HaStatus> {
    return this.until(`the role ${role}`, async () => {
      const { ha } = await this.call('system.status', {})
      return ha?.role === role && ha
    })
  }

  async createToken(name: string): Promise<string> {
    return String((await this.cli('token', 'create', name, '--role', 'viewer')).json['token'])
  }

  untilTokens(count: number): Promise<unknown> {
    return this.until(`${count} tokens`, async () => (await this.call('tokens.list', {})).length === count)
  }

  /** Not for polling: failed sign-ins are rate-limited. */
  async accepts(token: string): Promise<boolean> {
    const response = await fetch(`${this.url}api/v1/clusters`, { headers: { authorization: `Bearer ${token}` } })
    await response.arrayBuffer()
    return response.status !== 401
  }
}
