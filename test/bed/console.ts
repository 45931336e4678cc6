/** `quorate serve` on a host of a bed, and the command line beside it. */
import { existsSync, mkdirSync, rmSync, watch, writeFileSync, type FSWatcher } from 'node:fs'
import path from 'node:path'
import type { ConsoleContract } from '#contract/console'
import type { CallName, InputOf, OutputOf } from '#contract/define'
import type { RouteStatus } from '#contract/routes'
import { present } from '#core/base'
import { connectToConsole } from '#console/command-socket'
import { Commands, type KillPoint, type Reply } from '../integration/engines/support/operations'
import { built } from '../integration/support/built'
import { usedAddresses } from '../integration/support/proxies'
import { until } from '../integration/support/until'
import type { Bed } from './bed'
import { PATIENCE_MS } from './database'
import type { Host } from './host'

export const CLUSTER = 'db'
export const ROUTE = { name: 'db-primary', port: 7000 }
const STEP_HOOK = new URL('./step-hook.mjs', import.meta.url).href

type JsonReply = Reply & { readonly json: Record<string, unknown> }

export class BedConsole extends Commands<JsonReply> {
  protected readonly cluster = CLUSTER
  readonly host: Host
  readonly dataDirectory: string
  readonly #bed: Bed
  readonly #cliEntry: string
  readonly #steps: string
  readonly #watchers: FSWatcher[] = []

  constructor(bed: Bed, name: string, config: object, cliEntry = built.cliEntry) {
    super()
    this.#cliEntry = cliEntry
    this.#bed = bed
    this.host = bed.host(name)
    this.dataDirectory = path.join(bed.directory, name)
    this.#steps = path.join(bed.directory, `${name}.steps`)
    mkdirSync(this.#steps)
    this.host.write('quorate.yaml', JSON.stringify(config))
  }

  /** Starts the service `quorate` unless it runs, and waits until it responds. */
  async start(): Promise<void> {
    const node = ['env', `QUORATE_TEST_STEPS=${this.#steps}`, process.execPath, `--import=${STEP_HOOK}`]
    const serve = [this.#cliEntry, 'serve', '--config', 'quorate.yaml', '--data', this.dataDirectory]
    await (this.host.services.has('quorate')
      ? this.host.start('quorate')
      : this.host.serve('quorate', [...node, ...serve]))
    await this.untilResponding()
  }

  /** Starts as a console that has never polled the cluster. `meanwhile` runs while it is stopped. */
  async attachAfresh(meanwhile?: () => Promise<unknown>): Promise<void> {
    await this.host.stop('quorate')
    rmSync(this.dataDirectory, { recursive: true })
    await meanwhile?.()
    await this.start()
  }

  async untilResponding(): Promise<void> {
    await until('the console to respond', PATIENCE_MS, () => {
      if (!this.host.runs('quorate')) throw new Error(`The console did not start: ${this.log()}`)
      return this.call('system.status', {}).catch(() => false)
    })
  }

  log(): string {
    return this.host.log('quorate')
  }

  /** Runs `quorate ARGV --json`. */
  async cli(...argv: readonly string[]): Promise<JsonReply> {
    const ended = await this.host.exec([
      process.execPath,
      this.#cliEntry,
      ...argv,
      '--json',
      '--data',
      this.dataDirectory,
    ])
    const json = ended.stdout.startsWith('{') ? JSON.parse(ended.stdout) : {}
    return { ...ended, json, plan: json.plan, run: json.run }
  }

  /** Makes a call on the local socket, which is cheaper than a command. */
  async call<Name extends CallName<ConsoleContract>>(
    name: Name,
    input: InputOf<ConsoleContract[Name]>,
    options?: { readonly timeoutMs: number },
  ): Promise<OutputOf<ConsoleContract[Name]>> {
    const client = await connectToConsole(this.dataDirectory)
    const result = await client?.call(name, input, options).finally(() => client.close())
    if (!result?.ok) throw new Error(`${name} failed on ${this.host.name}: ${JSON.stringify(result)}`)
    return result.value
  }

  async clusterId(): Promise<string> {
    return present(
      (await this.call('clusters.list', {})).find(({ name }) => name === CLUSTER),
      'it is attached',
    ).id
  }

  async route(name = ROUTE.name): Promise<RouteStatus> {
    return present(
      (await this.call('routes.list', {})).find((route) => route.name === name),
      `there is a route ${name}`,
    )
  }

  /** The members that get new connections, by the console's word. */
  async routedTo(name?: string): Promise<string[]> {
    return usedAddresses(await this.route(name)).map((address) => this.#bed.nameOf(address))
  }

  /** Pending and firing. */
  alerts(): Promise<OutputOf<ConsoleContract['health.list']>> {
    return this.call('health.list', { clusterId: null, resolvedSinceMs: null, limit: 100 })
  }

  /** Runs `action` when a run first reaches this point. The console is blocked meanwhile. Returns a cancellation. */
  atStep({ phase, stepId }: KillPoint, action: () => unknown): () => void {
    const file = path.join(this.#steps, `${phase}-${encodeURIComponent(stepId)}`)
    const watcher = watch(this.#steps, async () => {
      if (!existsSync(`${file}.reached`)) return
      watcher.close()
      try {
        await action()
      } finally {
        rmSync(`${file}.reached`, { force: true })
      }
    })
    this.#watchers.push(watcher)
    writeFileSync(file, '')
    return () => {
      rmSync(file, { force: true })
      watcher.close()
    }
  }

  close(): void {
    for (const watcher of this.#watchers) watcher.close()
  }
}
