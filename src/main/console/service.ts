/** The console: its modules, and their order in each step. It is the same for the desktop app and `quorate serve`. */
import { consoleContract, type ConsoleContract } from '#contract/console'
import type { Duties } from '#contract/host'
import { fail, ok, type Result } from '#core/base'
import type { Channel } from '#wire/channel'
import type { Caller, Handlers } from '#wire/handlers'
import { serveChannel } from '#wire/serve'
import type { Config } from '#main/config'
import { localCaller } from './access'
import { AccessModule } from './access/module'
import { AlertingModule } from './alerting/module'
import { ClustersModule } from './clusters/module'
import { openCommandSocket, type CommandSocket } from './command-socket'
import { DiagnosisModule } from './diagnosis/module'
import { dutiesOf } from './duties'
import { doctorHandlers } from './doctor/handlers'
import { EnginesModule } from './engines/module'
import { ForesightModule } from './foresight/module'
import { FunctionsModule } from './functions/module'
import { HostsModule } from './hosts/module'
import { ManagedModule } from './managed/module'
import type { Lifecycle, Module, Modules } from './module'
import type { DrainGuard } from './operations/drain-guard'
import { OperationsModule } from './operations/module'
import { runsForCommand, type ConsoleOptions } from './options'
import { runInBackground } from './platform/background'
import { Reloader } from './platform/config'
import {
  COMMAND_HOLDER,
  openDataDirectory,
  READ_ONLY_HOLDER,
  UnreadableFile,
  type DataDirectory,
  type DataDirectoryCode,
} from './platform/data-directory'
import type { Ha } from './platform/ha'
import type { MetricsEndpoint } from './platform/metrics'
import { PlatformModule } from './platform/module'
import type { Notices } from './platform/system'
import type { ServerCertificate } from './platform/system/certificate'
import { ReadinessModule } from './readiness/module'
import { ownsSites, withSites } from './sites'
import { SitesModule } from './sites/module'
import type { Discovery } from './traffic/discovery/handlers'
import { TrafficModule } from './traffic/module'

export type { Badge } from '#contract/host'
export type { ConsoleOptions, Notification } from './options'

declare module './module' {
  interface Modules {
    readonly platform: PlatformModule
    readonly hosts: HostsModule
    readonly sites: SitesModule
    readonly clusters: ClustersModule
    readonly alerting: AlertingModule
    readonly managed: ManagedModule
    readonly engines: EnginesModule
    readonly traffic: TrafficModule
    readonly access: AccessModule
    readonly functions: FunctionsModule
    readonly operations: OperationsModule
    readonly foresight: ForesightModule
    readonly readiness: ReadinessModule
    readonly diagnosis: DiagnosisModule
  }
}

type ModuleName = Exclude<keyof Modules, 'lifecycle'>

/** The modules that go first in a step. The others follow in the order of their construction. */
const FIRST: { readonly [Step in keyof Module]?: readonly ModuleName[] } = {
  // High availability precedes what it shares.
  configure: ['platform', 'operations', 'traffic', 'functions', 'access', 'alerting'],
  // The consumers of updates are ready before the first poll.
  start: ['alerting', 'clusters', 'traffic', 'functions', 'engines'],
  resume: ['hosts', 'sites', 'operations', 'traffic', 'managed'],
  // Traffic does not wait for the disk.
  onUpdate: ['traffic', 'alerting'],
  onWake: ['clusters'],
  // The history follows those who record in it.
  forget: ['traffic', 'functions', 'alerting', 'clusters'],
  // A rollback needs all other modules. The lease is released once nothing acts under it.
  stop: [
    // A notice that is withdrawn by the shutdown has not recovered.
    'alerting',
    'operations',
    'functions',
    'traffic',
    'platform',
    'foresight',
    'diagnosis',
    'hosts',
    'sites',
    'clusters',
    'engines',
    'access',
  ],
  close: ['hosts', 'alerting', 'clusters', 'access'],
}

function openModules(options: ConsoleOptions, directory: DataDirectory, lifecycle: Lifecycle): Modules {
  const modules = { lifecycle } as { -readonly [Name in keyof Modules]: Modules[Name] }
  modules.platform = new PlatformModule(modules, options, directory)
  modules.hosts = new HostsModule(modules)
  modules.clusters = new ClustersModule(modules)
  modules.alerting = new AlertingModule(modules)
  modules.sites = new SitesModule(modules)
  modules.managed = new ManagedModule(modules, createConsole)
  modules.engines = new EnginesModule(modules)
  modules.traffic = new TrafficModule(modules)
  modules.access = new AccessModule(modules)
  modules.functions = new FunctionsModule(modules)
  modules.operations = new OperationsModule(modules)
  modules.foresight = new ForesightModule(modules)
  modules.diagnosis = new DiagnosisModule(modules)
  modules.readiness = new ReadinessModule(modules)
  return modules
}

const handlersOf = (modules: Modules): Handlers<ConsoleContract> => ({
  ...modules.platform.handlers(),
  ...modules.hosts.handlers(),
  ...modules.sites.handlers(),
  ...modules.clusters.handlers(),
  ...modules.alerting.handlers(),
  ...modules.managed.handlers(),
  ...modules.engines.handlers(),
  ...modules.traffic.handlers(),
  ...modules.access.handlers(),
  ...modules.functions.handlers(),
  ...modules.operations.handlers(),
  ...modules.foresight.handlers(),
  ...modules.diagnosis.handlers(),
  ...modules.readiness.handlers(),
  ...doctorHandlers(modules),
})

/** Creates the service. It is usable immediately; nodes start and endpoints are polled in the background. */
export async function createConsole(
  options: ConsoleOptions,
): Promise<Result<ConsoleService, DataDirectoryCode | 'invalid-config'>> {
  const holder =
    options.mode === 'history'
      ? READ_ONLY_HOLDER
      : options.transport === 'desktop'
        ? 'the Quorate window'
        : runsForCommand(options.mode)
          ? COMMAND_HOLDER
          : 'quorate serve'
  const directory = await openDataDirectory(options.dataDirectory, {
    holder,
    nowMs: options.nowMs,
    onlyReads: options.onlyReads ?? false,
    isOptional: options.config !== undefined && !runsForCommand(options.mode),
    report: (text) => options.log.warn(text),
  })
  if (!directory.ok) return directory
  try {
    const service = new ConsoleService(options, directory.value)
    await service.start()
    return ok(service)
  } catch (error) {
    directory.value.close()
    if (error instanceof UnreadableFile) return fail('not-usable', error.message, error.hint)
    throw error
  }
}

export class ConsoleService {
  readonly dataDirectory: string
  readonly handlers: Handlers<ConsoleContract>
  readonly metrics: MetricsEndpoint
  /** Reads the configuration file again. Null if it has mistakes: the running configuration then stays in force. */
  readonly reloadConfig: () => Promise<Config | null>
  readonly reloader: Reloader
  readonly notices: Notices
  readonly ha: Ha
  readonly discovery: Discovery
  readonly drainGuard: DrainGuard
  /** Channels of the connected windows and commands. */
  readonly channels = new Set<Channel>()
  private readonly options: ConsoleOptions
  private readonly orders = new Map<keyof Module, readonly Module[]>()
  private readonly modules: Modules
  /** The handlers for the user that runs the console, which reach its sites too. */
  private readonly handlersWithSites: Handlers<ConsoleContract>
  private commandSocket: CommandSocket | null = null
  private stopping: Promise<void> | null = null

  constructor(options: ConsoleOptions, directory: DataDirectory) {
    const { log } = options
    this.options = options
    this.modules = openModules(options, directory, {
      isStopping: () => this.stopping !== null,
      serve: (channel, caller) => this.serve(channel, caller, this.handlers),
      onUpdate: (update) => this.inOrder('onUpdate').forEach((each) => each.onUpdate?.(update)),
      onWake: (...span) => this.inOrder('onWake').forEach((each) => each.onWake?.(...span)),
      forget: (...args) => this.inOrder('forget').forEach((each) => each.forget?.(...args)),
    })
    const { platform, sites, traffic, operations } = this.modules
    this.dataDirectory = directory.path
    this.metrics = platform.metrics
    this.notices = platform.notices
    this.ha = platform.ha
    this.discovery = traffic.discovery
    this.drainGuard = operations.drainGuard
    this.handlers = handlersOf(this.modules)
    this.handlersWithSites = withSites(sites.sites, this.handlers)
    this.reloader = new Reloader(this.modules, (config) =>
      this.inOrder('configure').forEach((each) => each.configure?.(config)),
    )
    this.reloadConfig = this.reloader.reload
    log.info(`The console stores its data in ${directory.path}.`)
  }

  async start(): Promise<void> {
    const { options, directory } = this.modules.platform
    if (options.mode === 'history') return
    for (const each of this.inOrder('load')) await each.load?.()
    if (options.config) await this.applyConfig(options.config)
    for (const each of this.inOrder('start')) await each.start?.()
    // Other commands must not join a console that saves nothing.
    const listen = (): Promise<void> => runInBackground(options.log, 'commands', () => this.listenForCommands())
    if (!directory.isReadOnly) await listen()
    this.modules.platform.disk?.recovered.subscribe(() => void (this.commandSocket ?? this.stopping ?? listen()))
    for (const each of this.inOrder('resume')) each.resume?.()
    await this.ha.joined()
  }

  /** Hands each module its sections, at the start and at each reload. It never waits for the network. */
  applyConfig(config: Config): Promise<void> {
    return this.reloader.start(config)
  }

  /** Sets the address of the page, without a token, for the links in notifications. */
  setAddress(url: string): void {
    this.modules.alerting.receivers.setAddress(url)
    this.drainGuard.setAddress(url)
  }

  /** Names the certificate that the server presents, for the outlook, the metrics and `doctor`. */
  setCertificate(certificate: ServerCertificate): void {
    this.modules.platform.certificate = certificate
  }

  /** Returns the caller that holds a token, or null if the token is unknown, revoked or expired. */
  authenticate(token: string, channel: Caller['channel'] = 'api'): Required<Caller> | null {
    return this.modules.access.tokens.authenticate(token, channel)
  }

  /**
   * Serves one window or command until the channel closes, or the caller's signal aborts. The name of a channel stands
   * for the user that runs the console.
   */
  connect(
    channel: Channel,
    from: Caller | Caller['channel'] = this.options.transport === 'desktop' ? 'window' : 'browser',
  ): void {
    const caller = typeof from === 'string' ? localCaller(from) : from
    const close = (): void => channel.close()
    if (this.stopping || caller.signal?.aborted) return close()
    this.channels.add(channel)
    caller.signal?.addEventListener('abort', close)
    channel.onClose(() => {
      this.channels.delete(channel)
      caller.signal?.removeEventListener('abort', close)
    })
    this.serve(channel, caller, ownsSites(caller) ? this.handlersWithSites : this.handlers)
  }

  duties(): Duties {
    return dutiesOf(this.modules)
  }

  /** Stops every process that it started and closes the database, within five seconds. Idempotent. */
  stop(): Promise<void> {
    this.stopping ??= this.shutDown()
    return this.stopping
  }

  private async shutDown(): Promise<void> {
    this.reloader.close()
    for (const each of this.inOrder('stop')) await each.stop?.()
    for (const channel of this.channels) channel.close()
    await this.commandSocket?.close()
    for (const each of this.inOrder('close')) each.close?.()
  }

  private inOrder(step: keyof Module): readonly Module[] {
    const known = this.orders.get(step)
    if (known) return known
    const { lifecycle: _lifecycle, ...modules } = this.modules
    const names = new Set([...(FIRST[step] ?? []), ...(Object.keys(modules) as ModuleName[])])
    const order = [...names].map((name): Module => modules[name]).filter((each) => step in each)
    this.orders.set(step, order)
    return order
  }

  private serve(channel: Channel, caller: Caller, handlers: Handlers<ConsoleContract>): void {
    const { guard } = this.modules.access
    serveChannel(channel, consoleContract, handlers, { log: this.options.log, caller, guard })
  }

  /** Opens the socket for the CLI. A failure does not affect the window. */
  private async listenForCommands(): Promise<void> {
    const { options, directory } = this.modules.platform
    const opened = await openCommandSocket({
      dataDirectory: directory.path,
      version: options.version,
      serve: (channel) => this.connect(channel, 'terminal'),
    })
    if (opened.ok) this.commandSocket = opened.value
    else options.log.warn(`${opened.error.message} ${opened.error.hint ?? ''}`)
  }
}
