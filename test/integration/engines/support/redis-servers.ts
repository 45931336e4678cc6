/**
 * Servers and sentinels of Redis, named by their addresses. Each has a password, and the monitoring user of the
 * guide.
 */
import type { Target } from '#contract/engines'
import { serveRedis, type RedisProgram } from '#test/recipes/redis'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import { installed, PATIENCE_MS, Servers } from './servers'
import { chosenPrograms } from './versions'
import { grantsOf } from './grants'

export const redisInstalled = (): boolean =>
  installed('redis-server redis-sentinel', 'redis-server', 'redis-sentinel', 'redis-cli')

export const ADMIN_PASSWORD = 'admin-sesame'
export const MONITOR = { user: 'quorate', password: 'monitor-sesame' }
/** Failures are noticed this late until a test asks for one, so that a stalled machine causes no failover. */
export const LENIENT_MS = 120_000

/** A write that takes longer counts as blocked. */
const WRITE_SECONDS = '2'

const ACL_PATTERNS = {
  Server: /^ACL .*\+psubscribe/,
  Sentinel: /^ACL .*\+sentinel\|/,
  Cluster: /^ACL .*\+cluster\|/,
  Canary: /^ACL .*canary/,
}

/** Returns the manual's ACL as a line of the configuration file. */
export const monitorOf = (kind: keyof typeof ACL_PATTERNS): string =>
  grantsOf('redis', ACL_PATTERNS[kind], MONITOR.password).join('').replace('ACL SETUSER', 'user')

export const portOf = (name: string): string => name.slice(name.indexOf(':') + 1)
export const freeNames = async (count: number): Promise<string[]> =>
  (await freePorts(count)).map((port) => `127.0.0.1:${port}`)
export const targetAt = (name: string, more: Partial<Target> = {}): Target => ({
  engine: 'redis',
  endpoints: [name],
  tls: null,
  auth: MONITOR,
  ...more,
})

export class RedisServers extends Servers {
  readonly #programs: string

  /** `programs` is a folder; null: those on the path. Valkey has its programs under the names of Redis too. */
  constructor(programs = chosenPrograms('redis-server')) {
    super('redis')
    this.#programs = programs ?? ''
  }

  /** Later lines of `settings` go before earlier ones. */
  launch(name: string, program: RedisProgram, settings: readonly string[]): void {
    const port = portOf(name)
    // With the signal ignored, a limit on the size of files acts like a full disk.
    const place = this.place(name, (command) => ['env', '--ignore-signal=XFSZ', ...command])
    serveRedis(place, {
      program,
      binDir: this.#programs,
      file: this.pathOf(`${port}.conf`),
      bind: '127.0.0.1',
      port: Number(port),
      password: ADMIN_PASSWORD,
      settings: [`dir ${this.folder(port)}`, ...(program === 'redis-server' ? ['repl-timeout 600'] : []), ...settings],
    })
  }

  cli(name: string, ...argv: readonly string[]): Promise<string> {
    return this.run(['redis-cli', '-p', portOf(name), ...argv], { REDISCLI_AUTH: ADMIN_PASSWORD })
  }

  /** Sends a command that blocks, and does not wait for it. */
  send(name: string, ...argv: readonly string[]): void {
    this.start(`${name} ${argv.join(' ')}`, ['redis-cli', '-p', portOf(name), ...argv], {
      REDISCLI_AUTH: ADMIN_PASSWORD,
    })
  }

  async takesWrite(name: string, key = 'probe'): Promise<boolean> {
    const command = ['timeout', WRITE_SECONDS, 'redis-cli', '-p', portOf(name), 'set', key, 'x'] as const
    return (await this.run(command, { REDISCLI_AUTH: ADMIN_PASSWORD }).catch(() => '')) === 'OK'
  }

  /** As people call it, with `mode` between name and version. */
  async product(name: string, mode = ''): Promise<string> {
    const valkey = await this.field(name, 'valkey_version')
    return valkey === '' ? `Redis ${mode}${await this.field(name, 'redis_version')}` : `Valkey ${mode}${valkey}`
  }

  /** One value of INFO, or of another command that answers like it. */
  async field(name: string, field: string, ...command: readonly string[]): Promise<string> {
    return (
      new RegExp(`^${field}:(.*)`, 'm').exec(await this.cli(name, ...(command.length > 0 ? command : ['info'])))?.[1] ??
      ''
    )
  }

  async untilAll(names: readonly string[], pattern: RegExp, ...command: readonly string[]): Promise<void> {
    for (const name of names)
      await until(`${pattern.source} in ${command.join(' ')} of ${name}`, PATIENCE_MS, async () =>
        pattern.test(await this.cli(name, ...command).catch(() => '')),
      )
  }

  /** The first becomes the primary of the others. */
  async replicate([primary = '', ...replicas]: readonly string[], settings: readonly string[] = []): Promise<void> {
    this.launch(primary, 'redis-server', [monitorOf('Server'), ...settings])
    await this.untilAll([primary], /PONG/, 'ping')
    for (const name of replicas)
      this.launch(name, 'redis-server', [monitorOf('Server'), ...settings, `replicaof 127.0.0.1 ${portOf(primary)}`])
    await this.untilAll(replicas, /master_link_status:up/, 'info', 'replication')
  }
}
