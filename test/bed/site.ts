/** A whole deployment on a bed: a cluster, its consoles, a route on the application's host, and writers there. */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import type { ControlledService } from '#contract/operation-settings'
import { present } from '#core/base'
import { serviceFlags } from '../integration/engines/support/host-commands'
import { Writer, type WriteReport } from '../integration/engines/support/operations-writer'
import { haproxyInstalled } from '../integration/support/proxies'
import { until } from '../integration/support/until'
import { Bed, canMakeBed, type BedOptions } from './bed'
import { BedConsole, CLUSTER, ROUTE } from './console'
import { Database, PATIENCE_MS } from './database'
import { MEMBERS, PASSWORD, type Engine, type Settings } from './engine'
import { startStore } from './engines/etcd'
import { startPager } from './pages'

export const WRITER_PACE = { clients: 1, writeMs: 40, retryMs: 100, reconnectMs: 1_000 }

export interface Layout extends BedOptions {
  /** Default: 1. Two are HA servers, of which the first starts as active. Their etcd is on the host `ha`. */
  readonly consoles?: 0 | 1 | 2
  readonly hasRoute?: boolean
  /** The consoles notify a webhook, whose messages `pagesOf` returns. */
  readonly hasPager?: boolean
  /** False: the cluster is attached on the command line, which is slower, and lets commands change its settings. */
  readonly isDeclared?: boolean
  /** Further keys of the declared cluster. */
  readonly cluster?: object
  /** Further sections of the configuration file. */
  readonly config?: object
  readonly settings?: Settings
  /** The program on the consoles' hosts. Default: the build of today's sources. */
  readonly cliEntry?: string
}

export interface Writers {
  readonly routed: Writer
  readonly direct: Writer
  /** Stops both at once, and looks for their keys on `primary`, or on the engine's own. */
  finish(primary?: string): Promise<{ readonly routed: WriteReport; readonly direct: WriteReport }>
}

export interface Declaration {
  readonly name: string
  readonly address: string
  readonly members?: Readonly<Record<string, { readonly service: ControlledService }>>
  readonly [key: string]: unknown
}

/** Returns whether these engines can be deployed, and says why not. */
export const canRun = (...engines: readonly Engine[]): boolean =>
  canMakeBed() && haproxyInstalled() && engines.every((engine) => engine.isInstalled())

/** For `await using`. */
export async function deploy(engine: Engine, layout: Layout = {}): Promise<Site> {
  const consoles = ['console', 'console2'].slice(0, layout.consoles ?? 1)
  const hosts = [
    ...MEMBERS,
    'app',
    'console',
    ...(engine.hosts ?? []),
    ...(consoles.length > 1 ? ['console2', 'ha'] : []),
  ]
  const site = new Site(await Bed.start(hosts, layout), engine)
  try {
    await engine.start(site.db, layout.settings ?? (() => []))
    if (consoles.length > 0) await site.startConsoles(consoles, layout)
    return site
  } catch (cause) {
    const logs = site.bed.logs()
    await site.close()
    throw new Error(`${engine.name} was not deployed.\n${logs}`, { cause })
  }
}

export class Site {
  readonly bed: Bed
  readonly db: Database
  readonly consoles: BedConsole[] = []
  /** Holds `PASSWORD`. */
  readonly passwordFile: string
  readonly #writers: Writer[] = []

  constructor(bed: Bed, engine: Engine) {
    this.bed = bed
    this.db = new Database(bed, engine)
    this.passwordFile = path.join(bed.directory, 'password')
    writeFileSync(this.passwordFile, PASSWORD, { mode: 0o600 })
  }

  get quorate(): BedConsole {
    return present(this.consoles[0], 'the site has a console')
  }

  serviceOf(member: string): ControlledService {
    const { service, serviceOptions } = this.db.engine
    const sudo = this.bed.sshUser === 'root' ? '' : 'sudo -n '
    return {
      host: member,
      stop: `${sudo}/run/service stop ${service}`,
      start: `${sudo}/run/service start ${service}`,
      ...serviceOptions,
    }
  }

  /** Resolves once it has written. Without `routePort`, it is the engine's usual client. */
  async startWriter(routePort?: number, pace = WRITER_PACE): Promise<Writer> {
    const writer = new Writer(this.db.store(routePort), pace)
    this.#writers.push(writer)
    await writer.untilWriting()
    return writer
  }

  async startWriters(): Promise<Writers> {
    const [routed, direct] = await Promise.all([this.startWriter(ROUTE.port), this.startWriter()])
    const finish: Writers['finish'] = async (primary) => {
      await Promise.all([routed.stop(), direct.stop()])
      const held = new Set(await this.db.keysOn(primary ?? (await this.db.primary())))
      return { routed: routed.report(held), direct: direct.report(held) }
    }
    return { routed, direct, finish }
  }

  async startConsoles(
    names: readonly string[],
    { hasRoute = true, hasPager, isDeclared = true, cluster, config, cliEntry }: Layout,
  ): Promise<void> {
    const sections = {
      ...(isDeclared && { clusters: [{ ...this.declaration(), ...cluster }] }),
      ...(names.length > 1 && { ha: { etcd: await startStore(this.bed, 'ha') } }),
      ...(hasPager && { receivers: [await startPager(this.bed)] }),
      ...config,
    }
    for (const name of names) {
      this.consoles.push(new BedConsole(this.bed, name, sections, cliEntry))
      await this.consoles.at(-1)?.start()
      await until(
        'an active server',
        PATIENCE_MS,
        async () => ((await this.quorate.call('system.status', {})).ha?.role ?? 'active') === 'active',
      )
    }
    if (!isDeclared) await this.#attach()
    for (const each of this.consoles) {
      const status = async (): Promise<string> =>
        JSON.stringify((await each.call('clusters.status', {})).clusters, (_, value: unknown) =>
          typeof value === 'bigint' ? String(value) : value,
        )
      await until('a healthy cluster', PATIENCE_MS, async () => (await status()).includes('"state":"quorate"'), status)
    }
    if (hasRoute) await this.addRoute()
  }

  async addRoute(): Promise<void> {
    const listen = this.db.endpoint('app', ROUTE.port)
    await this.quorate.succeed('route', 'add', CLUSTER, '--to', 'primary', '--host', 'app', '--listen', listen)
  }

  async close(): Promise<void> {
    for (const each of this.consoles) each.close()
    await Promise.all([...this.#writers.map((writer) => writer.stop()), this.bed.close()])
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** The cluster in a configuration file. */
  declaration(): Declaration {
    const { db, passwordFile } = this
    const { monitor, database, operator, replication } = db.engine.users
    const login = (user: string | undefined) => (user === undefined ? undefined : { user, passwordFile })
    const members = MEMBERS.flatMap((member) =>
      db.namesOf(member).map((name) => [name, { service: this.serviceOf(member) }]),
    )
    return {
      name: CLUSTER,
      address: db.engine.address(db),
      mode: 'operate',
      ...login(monitor),
      ...(database !== undefined && { dbUser: database, dbPasswordFile: passwordFile }),
      operator: login(operator),
      replication: login(replication),
      members: Object.fromEntries(members),
    }
  }

  async #attach(): Promise<void> {
    const { db, quorate } = this
    const { monitor, database, operator, replication } = db.engine.users
    const login = (user: string | undefined, prefix = ''): string[] =>
      user === undefined ? [] : [`--${prefix}user`, user, `--${prefix}password-file`, this.passwordFile]
    const token = db.engine.monitorToken?.(db)
    const tokenFile = `${this.passwordFile}.token`
    if (token !== undefined) writeFileSync(tokenFile, token, { mode: 0o600 })
    await quorate.succeed(
      'cluster',
      'attach',
      db.engine.address(db),
      CLUSTER,
      ...login(monitor),
      ...login(database, 'db-'),
      ...(token === undefined ? [] : ['--token-file', tokenFile]),
    )
    await quorate.succeed('cluster', 'mode', CLUSTER, 'operate')
    if (operator !== undefined)
      await quorate.succeed('cluster', 'operator', CLUSTER, ...login(operator), ...login(replication, 'replication-'))
    for (const member of MEMBERS)
      await quorate.succeed('cluster', 'service', CLUSTER, db.endpoint(member), ...serviceFlags(this.serviceOf(member)))
  }
}
