/** The console: its modules, and their order in each step. It is the same for the desktop app and `quorate serve`. */
import { consoleContract, type ConsoleContract } from '#contract/console'
import type { Duties } from '#contract/host'
import { fail, ok, type Result } from '#core/base'
import type { Channel } from '#wire/channel'
import type { Caller, Guard, Handlers } from '#wire/handlers'
import { serveChannel } from '#wire/serve'
import type { Config } from '#main/config'
import { localCaller } from './access'
import { AccessModule } from './access/module'
import { AlertingModule } from './alerting/module'
import { redactAtUpgrade } from './archive/redaction'
import { callAs } from './call-as'
import { clusterResource } from './cluster-spec'
import { ClusterController } from './cluster-spec/controller'
import './chinese'
import { ClustersModule } from './clusters/module'
import { openCommandSocket, type CommandSocket } from './command-socket'
import { configHandlers, Reloader } from './config'
import { DiagnosisModule } from './diagnosis/module'
import { doctorHandlers } from './doctor/handlers'
import { dutiesOf } from './duties'
import { openHaStore } from './engines/driver-table'
import { formatInEnglish } from './engines/messages'
import { EnginesModule } from './engines/module'
import { ForesightModule } from './foresight/module'
import { FunctionsModule } from './functions/module'
import { HostsModule } from './hosts/module'
import type { DrainGuard } from './maintenance/drain-guard'
import { MaintenanceModule } from './maintenance/module'
import { sandboxTest } from './managed/cluster-file'
import { ManagedModule } from './managed/module'
import type { Lifecycle, Module } from './module'
import type { Modules } from './modules'
import { openGuard } from './open-guard'
import { operableCluster } from './operable'
import { OperationsModule } from './operations/module'
import { leftOutParticipant } from './operations/repair/left-out'
import { runsForCommand, type ConsoleOptions } from './options'
import { runInBackground } from './platform/background'
import {
  COMMAND_HOLDER,
  openDataDirectory,
  READ_ONLY_HOLDER,
  WINDOW_HOLDER,
  UnreadableFile,
  type DataDirectory,
  type DataDirectoryCode,
} from './platform/data-directory'
import type { Ha } from './platform/ha'
import type { MetricsEndpoint } from './platform/metrics'
import { PlatformModule } from './platform/module'
import { resourceHandlers } from './platform/resources/handlers'
import type { Notices } from './platform/system'
import type { ServerCertificate } from './platform/system/certificate'
import { ReadinessModule } from './readiness/module'
import { RecordingsModule } from './recordings/module'
import { withRecordings } from './recordings/router'
import { RESOURCES } from './resources'
import { secretsHandlers, watchSecretStore } from './secrets'
import { SetupModule } from './setup/module'
import { ownsSites, withGrantedSites, withSites } from './sites'
import { SitesModule } from './sites/module'
import type { Discovery } from './traffic/discovery/handlers'
import { TrafficModule } from './traffic/module'

export type { Badge } from '#contract/host'
export type { ConsoleOptions, Notification } from './options'

type ModuleName = Exclude<keyof Modules, 'lifecycle'>

/** The modules that go first in a step. The others follow in the order of their construction. */
const FIRST: { readonly [Step in keyof Module]?: readonly ModuleName[] } = {
  // High availability precedes what it shares.
  configure: ['platform', 'maintenance', 'traffic', 'functions', 'access', 'alerting'],
  // The consumers of updates are ready before the first poll.
  start: ['alerting', 'clusters', 'traffic', 'functions', 'engines'],
  resume: ['hosts', 'sites', 'operations', 'maintenance', 'traffic', 'managed'],
  onUpdate: ['alerting'],
  onWake: ['clusters'],
  // The history follows those who record in it.
  forget: ['traffic', 'functions', 'alerting', 'clusters', 'engines'],
  // A rollback needs all other modules. The lease is released once nothing acts under it.
  stop: [
    // A notice that is withdrawn by the shutdown has not recovered.
    'alerting',
    'maintenance',
    'operations',
    'functions',
    'traffic',
    'platform',
    'diagnosis',
    'hosts',
    'sites',
    'clusters',
    'engines',
    'access',
  ],
  close: ['hosts', 'alerting', 'clusters', 'access'],
}

/** Constructs the modules from the lowest floor up. */
function openModules(options: ConsoleOptions, directory: DataDirectory, lifecycle: Lifecycle): Modules {
  const isSandbox = sandboxTest(directory.file('sandboxes'))
  const platform = new PlatformModule({ options, directory, kinds: RESOURCES, openStore: openHaStore })
  const clusters = new ClustersModule({ platform, lifecycle, formatInEnglish })
  const hosts = new HostsModule({ platform, clusters })
  const access = new AccessModule({ platform, clusters })
  const operations = new OperationsModule({ platform, clusters, hosts, access, formatInEnglish })
  const engines = new EnginesModule({ platform, clusters, hosts, operations, lifecycle })
  const foresight = new ForesightModule({ platform, clusters, hosts, engines })
  const diagnosis = new DiagnosisModule({ platform, clusters, hosts, operations, engines })
  const alerting = new AlertingModule({
    platform,
    clusters,
    hosts,
    operations,
    engines,
    foresight,
    diagnosis,
    isSandbox,
  })
  const sites = new SitesModule({ platform, hosts, alerting })
  const managed = new ManagedModule(
    { platform, clusters, hosts, operations, engines, alerting, lifecycle },
    createConsole,
  )
  const traffic = new TrafficModule({ platform, clusters, hosts, operations, engines, alerting, managed })
  const functions = new FunctionsModule({ platform, clusters, hosts, access, alerting, traffic, isSandbox })
  const maintenance = new MaintenanceModule({
    platform,
    clusters,
    hosts,
    access,
    operations,
    engines,
    alerting,
    traffic,
  })
  const readiness = new ReadinessModule({
    platform,
    clusters,
    hosts,
    operations,
    engines,
    diagnosis,
    alerting,
    lifecycle,
  })
  const recordings = new RecordingsModule({ platform, clusters, hosts, operations, diagnosis, alerting })
  const setup = new SetupModule({ platform, clusters, hosts, operations, engines, diagnosis })
  return {
    lifecycle,
    platform,
    clusters,
    hosts,
    access,
    operations,
    engines,
    foresight,
    diagnosis,
    alerting,
    sites,
    managed,
    traffic,
    functions,
    maintenance,
    readiness,
    recordings,
    setup,
  }
}

/** Registers what spans several modules, and what has an order other than that of the floors. */
function joinModules(modules: Modules): void {
  const { platform, operations, engines, managed, traffic, functions, readiness } = modules
  const { reservations } = modules.maintenance.maintenance
  platform.resources.control(clusterResource, new ClusterController(modules))
  operations.hooks.cluster.register((clusterId) => operableCluster(modules, clusterId))
  operations.participants.push(
    reservations.participant,
    leftOutParticipant(operations.operations),
    functions.functions.participant,
    traffic.routes.participant,
    engines.entryPoints.participant,
    readiness.participant,
  )
  engines.annotators.push(
    operations.settings.managers,
    engines.canaries,
    engines.entryPoints,
    modules.diagnosis.clientErrors,
    engines.dependencies,
    modules.clusters.resolutions,
    traffic.routes,
    operations.operations,
    operations.plannedStops,
    reservations,
  )
  managed.annotators.push(traffic.routes, reservations)
}

function configurationHandlers({ platform, engines }: Modules, guard: Guard) {
  const { options, resources, document, settings } = platform
  return {
    ...resourceHandlers({ ...options, resources, guard, loaded: () => engines.loaded() }),
    ...configHandlers(() => ({ resources, config: platform.config, document, settings: settings.get() })),
  }
}

const handlersOf = (
  modules: Modules,
  guard: Guard,
  all: () => Handlers<ConsoleContract>,
): Handlers<ConsoleContract> => ({
  ...modules.platform.handlers(),
  ...configurationHandlers(modules, guard),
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
  ...modules.maintenance.handlers(),
  ...modules.foresight.handlers(),
  ...modules.diagnosis.handlers(),
  ...modules.readiness.handlers(),
  ...modules.recordings.handlers(),
  ...modules.setup.handlersWith((context) => callAs(all(), guard, context)),
  ...doctorHandlers(modules),
  ...secretsHandlers(modules),
})

/** Creates the service. It is usable immediately; nodes start and endpoints are polled in the background. */
export async function createConsole(
  options: ConsoleOptions,
): Promise<Result<ConsoleService, DataDirectoryCode | 'invalid-config'>> {
  const holder =
    options.mode === 'history'
      ? READ_ONLY_HOLDER
      : options.transport === 'desktop'
        ? WINDOW_HOLDER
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
    if (error instanceof UnreadableFile) return fail('not-usable', error.text, error.hint)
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
  private readonly guard: Guard
  /** The handlers for the user that runs the console, which reach its sites too. */
  private readonly handlersWithSites: Handlers<ConsoleContract>
  private readonly stopRedacting: () => Promise<void>
  private commandSocket: CommandSocket | null = null
  private stopping: Promise<void> | null = null

  constructor(options: ConsoleOptions, directory: DataDirectory) {
    const { log } = options
    this.options = options
    this.stopRedacting = redactAtUpgrade(directory, options)
    this.modules = openModules(options, directory, {
      isStopping: () => this.stopping !== null,
      serve: (channel, caller) => this.serve(channel, caller, this.handlers),
      onUpdate: (update) => this.inOrder('onUpdate').forEach((each) => each.onUpdate?.(update)),
      onWake: (...span) => this.inOrder('onWake').forEach((each) => each.onWake?.(...span)),
      forget: (...args) => this.inOrder('forget').forEach((each) => each.forget?.(...args)),
    })
    joinModules(this.modules)
    this.guard = openGuard(this.modules)
    const { platform, sites, traffic, maintenance } = this.modules
    this.dataDirectory = directory.path
    this.metrics = platform.metrics
    this.notices = platform.notices
    this.ha = platform.ha
    this.discovery = traffic.discovery
    this.drainGuard = maintenance.drainGuard
    this.handlers = handlersOf(this.modules, this.guard, () => this.handlers)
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
    watchSecretStore(this.modules)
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
    this.serve(
      channel,
      caller,
      ownsSites(caller) ? this.handlersWithSites : withGrantedSites(this.modules.sites.sites, this.handlers, caller),
    )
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
    await this.stopRedacting()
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
    const routed = withRecordings(this.modules.recordings.library, caller, handlers)
    serveChannel(channel, consoleContract, routed, { log: this.options.log, caller, guard: this.guard })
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
