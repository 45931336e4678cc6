/**
 * The console service: the composition root of all domains. It does not depend on Electron, and is the same for the
 * desktop app and for `quorate serve`.
 */
import type { Result } from '../../core/base'
import { fail, ok } from '../../core/base'
import { parseFromAgent } from '../../contract/agent'
import type { ClusterInfo } from '../../contract/clusters'
import { affectedClusterIds } from '../../contract/incidents'
import { consoleContract, type ConsoleContract } from '../../contract/console'
import { SETTINGS_DEFAULTS, settingsSchema, type SystemStatus } from '../../contract/system'
import { thresholdsFor, type Thresholds } from '../../core/observe'
import type { Channel } from '../../wire/channel'
import type { Caller, Guard, Handlers } from '../../wire/handlers'
import { serveChannel } from '../../wire/serve'
import type { Config } from '../config'
import { openAllowedCommands } from './hosts/allowed-commands'
import { accessHandlers, createGuard, localCaller, pathsAndHostsOf } from './access'
import { AuditLog } from './access/audit'
import { runInBackground } from './background'
import { Canaries, canariesSchema } from './clusters/canary'
import { clusterHandlers } from './clusters/handlers'
import { configHandlers, createReloader, declareClusters, refusingDeclared } from './platform/config'
import { openCommandSocket, type CommandSocket } from './command-socket'
import {
  READ_ONLY_HOLDER,
  COMMAND_HOLDER,
  openDataDirectory,
  UnreadableFile,
  type DataDirectory,
  type DataDirectoryCode,
  type OpenDocument,
} from './platform/data-directory'
import { waitForFirstPolls } from './clusters/status'
import { formatInEnglish } from './platform/messages'
import { DrainGuard } from './operations/drain-guard'
import { impactHandlers, impactSubjectOf, Placements, placementsSchema } from './clusters/placement'
import { Dependencies, dependenciesSchema } from './clusters/dependencies'
import { canFire, declaredManager, engineOf, Engines } from './engines'
import { openDiscovery, type Discovery } from './traffic/discovery/handlers'
import type { Functions } from './functions'
import { openFunctions } from './functions-service'
import { Ha, haStateSchema } from './platform/ha'
import { groupHandlers } from './clusters/group-handlers'
import { hostHandlers } from './hosts/handlers'
import { restoreDeferredNotices } from './platform/system/deferred-notices'
import { reportingInvalidData } from './platform/system/stored-data-notices'
import { createLive, createSleepDetector, type Live, type ClusterUpdate, type SleepDetector } from './clusters/live'
import { MetricsEndpoint } from './platform/metrics'
import { Approvals, approvalsSchema, Operations } from './operations'
import { detectedManagersSchema, OperationSettingsStore, operationSettingsSchema } from './operations/settings'
import { type ConsoleOptions, isReadOnly, runsForCommand } from './options'
import type { Outlook } from './foresight/outlook'
import { openOutlook } from './foresight/outlook/handlers'
import { Prometheus, sourcesSchema } from './clusters/prometheus'
import { watchNetworkChanges, Hosts, localHost, portOwner, type Roaming } from './hosts'
import { Kubernetes } from '../kubernetes'
import { openConnectionPool, removeStaleTunnels, Tunnels } from '../ssh'
import { openSavedSecrets } from './hosts/saved-secrets'
import { createPromptBroker, type PromptBroker } from './hosts/prompts'
import { createRegistry, declaredSchema, detachedSchema, registrySchema, type Registry } from './clusters/registry'
import { ownsSites, siteDialer, Sites, storedSitesSchema, withSites, WITHOUT_SITES } from './sites'
import { summaryHandlers } from './clusters/summaries'
import type { Mesh, Routes } from './traffic/routes'
import { declareRoutes, openRoutes } from './routes-service'
import { ManagedService } from './managed-service'
import {
  createNotices,
  createSettings,
  limitHeapGrowth,
  UpdateChecker,
  type Notices,
  type SettingsStore,
} from './platform/system'
import { systemHandlers } from './platform/system/handlers'
import { openTheory, type TheoryRuns } from './managed/theory/handlers'
import { Tokens, tokensSchema } from './access/tokens'
import { openTuner, type Tuner } from './foresight/tuning/handlers'
import { createTopic } from '../../wire/topic'
import { UsedHosts } from './hosts/used-hosts'
import { createConnectionTraces } from './hosts/connection-traces'
import { BadgePublisher, badgeOf, consoleEvent, GAP_EVENT_MIN_MS, Recorder } from './clusters'

export type { Badge, ConsoleOptions, Notification } from './options'

const STOP_TIMEOUT_MS = 4_500

/** Creates the service. It is usable immediately; nodes start and endpoints are polled in the background. */
export async function createConsole(options: ConsoleOptions): Promise<Result<ConsoleService, DataDirectoryCode>> {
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
    onlyReads: options.onlyReads === true,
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
  private readonly options: ConsoleOptions
  private readonly directory: DataDirectory
  private readonly document: OpenDocument
  private readonly lists = createTopic<readonly ClusterInfo[]>()
  private readonly statuses = createTopic<SystemStatus>()
  private readonly startedAtMs: number
  readonly notices: Notices
  private readonly saveDeferredNotices: () => void
  private readonly updates: UpdateChecker | null
  private readonly settings: SettingsStore
  private readonly registry: Registry
  private readonly isFirstStart: boolean
  private readonly recorder: Recorder
  private readonly live: Live
  private readonly hosts: Hosts
  private readonly prompts: PromptBroker
  private readonly connectionTraces = createConnectionTraces()
  private readonly managed: ManagedService
  private readonly theory: TheoryRuns
  private readonly engines: Engines
  private readonly canaries: Canaries
  private readonly dependencies: Dependencies
  private readonly placements: Placements
  readonly discovery: Discovery
  private readonly routes: Routes
  private readonly mesh: Mesh
  readonly drainGuard: DrainGuard
  private readonly operationSettings: OperationSettingsStore
  private readonly operations: Operations
  private readonly functions: Functions
  private readonly approvals: Approvals
  private readonly audit: AuditLog
  private readonly guard: Guard
  readonly ha: Ha
  private readonly tokens: Tokens
  private readonly outlook: Outlook
  private readonly tuner: Tuner
  private readonly prometheus: Prometheus
  private readonly usedHosts: UsedHosts
  private readonly sites: Sites
  /** The handlers for the user that runs the console, which reach its sites too. */
  private readonly handlersWithSites: Handlers<ConsoleContract>
  private readonly sleep: SleepDetector
  private readonly roaming: Roaming
  /** Channels of the connected windows and commands. */
  readonly channels = new Set<Channel>()
  private readonly kubernetes = new Kubernetes({ mayRun: (prompt) => this.prompts.questions.mayRun(prompt) })
  private readonly tunnels = (via: string, sshConfig: string | null): Tunnels =>
    new Tunnels(this.hosts.network(sshConfig), via)
  private readonly badge = new BadgePublisher(
    () =>
      badgeOf(
        [...this.recorder.health.open(), ...this.sites.alerts()],
        [
          ...this.registry.list().flatMap(({ id, paused }) => (paused ? [] : [this.live.lastPublished(id)])),
          ...this.sites.statuses(),
        ],
      ),
    (badge) => this.options.onBadge?.(badge),
  )
  private commandSocket: CommandSocket | null = null
  private secretStore: SystemStatus['secretStore'] = 'system'
  /** Resolves once the attached clusters are loaded. */
  private resumed: Promise<unknown> = Promise.resolve()
  /** The configuration in force. */
  private config: Config | undefined
  private stopping: Promise<void> | null = null
  private pollTimer: NodeJS.Timeout | undefined

  constructor(options: ConsoleOptions, directory: DataDirectory) {
    const { nowMs, log } = options
    this.options = options
    this.directory = directory
    this.dataDirectory = directory.path
    this.startedAtMs = nowMs()
    this.notices = createNotices(nowMs, () => this.publishStatus())
    this.document = reportingInvalidData(directory, this.notices)
    this.saveDeferredNotices = restoreDeferredNotices(this.document, this.notices, runsForCommand(options.mode))
    this.ha = new Ha({
      ...options,
      dataDirectory: directory.path,
      registry: { list: () => this.registry.list(), get: (id) => this.registry.get(id) },
      notices: this.notices,
      state: this.document('ha.json', haStateSchema, { writer: null, pending: [] }),
      openFile: (name, schema) => this.document(`${name}.json`, schema, []),
    })
    this.ha.onChange(() => this.publishStatus())
    this.updates = runsForCommand(options.mode) ? null : new UpdateChecker(options.version, this.notices)
    this.settings = createSettings(this.document('settings.json', settingsSchema, SETTINGS_DEFAULTS), (settings) => {
      this.pollMembers()
      this.placements.refresh()
      this.recorder.setRetentionDays(settings.retentionDays)
      options.onTheme?.(settings.theme)
      void this.updates?.applySettings(settings)
      this.metrics.applySettings(settings.metrics)
    })
    this.sites = new Sites({
      ...options,
      stored: this.document('sites.json', storedSitesSchema, []),
      dial: siteDialer(options.version, this.tunnels),
      notify: (...args) => this.recorder.notify(...args),
      onStatus: () => this.badge.refresh(),
    })
    const list = this.document('clusters.json', registrySchema, { version: 2, clusters: [] })
    this.isFirstStart = list.isNew
    const detached = this.document('detached.json', detachedSchema, [])
    this.registry = createRegistry(
      list,
      () => {
        this.badge.listChanged()
        this.discovery.namesChanged()
        this.lists.publish(this.registry.list())
      },
      detached,
      this.document('declared.json', declaredSchema, []),
    )
    this.recorder = new Recorder({
      options,
      directory,
      notices: this.notices,
      settings: () => this.settings.get(),
      thresholds: (clusterId) => this.thresholds(clusterId),
      members: (clusterId) =>
        this.managed.clusters
          .cluster(clusterId)
          ?.file.nodes.flatMap((node) => (node.host ? [{ ...node, host: this.hosts.remote(node.host) }] : [])) ?? [],
      openStoredList: (name, schema) => this.document(`${name}.json`, schema, []),
      sharing: this.ha,
      lab: (clusterId) => this.managed.clusters.cluster(clusterId)?.state() ?? null,
      onPlanned: (clusterId) => this.live.markPlannedChange(clusterId),
      hosts: (clusterId) => this.usedHosts.statusesFor(clusterId),
      disputes: (clusterId) => this.discovery.issuesOf(clusterId),
      foreseen: (clusterId, days) => this.outlook.issuesOf(clusterId, days),
      cluster: (clusterId) => this.registry.get(clusterId),
      detached: this.registry.former,
      pollIntervalMs: (clusterId) => this.pollIntervalMs(clusterId),
    })
    this.recorder.health.onChange(() => this.badge.refresh())
    this.live = createLive({
      nowMs,
      delayMs: () => this.sleep.delayMs(),
      thresholds: (clusterId) => this.thresholds(clusterId),
      onUpdate: (update) => this.onClusterUpdate(update),
    })
    this.discovery = openDiscovery({
      options,
      document: this.document,
      registry: this.registry,
      live: this.live,
      recorder: this.recorder,
      ha: this.ha,
      notices: this.notices,
      latestRun: (clusterId) => this.operations.latestRun(clusterId),
      viaOf: (clusterId) => this.engines.targetOf(clusterId)?.via,
    })
    this.placements = new Placements({
      stored: this.document('placements.json', placementsSchema, []),
      listedZonesOf: this.registry.zonesOf,
      hostZones: () => this.settings.get().zones,
      viaOf: (clusterId) => this.engines.targetOf(clusterId)?.via,
      loaded: () => this.resumed,
      onPlaced: this.live.expected,
    })
    this.prompts = createPromptBroker(
      openAllowedCommands(this.document),
      openSavedSecrets(this.document, options.secrets, log),
    )
    this.hosts = new Hosts({
      local: localHost({ directory: directory.file('sandboxes'), fork: options.forkAgent, parse: parseFromAgent, log }),
      network: (config, { acceptNew, allowCommands }) =>
        openConnectionPool({
          config,
          questions: allowCommands ? this.prompts.allowing : this.prompts.questions,
          acceptNew,
          onStep: this.connectionTraces.recordStep,
        }),
      programs: options.programs,
      version: options.version,
      nodeFile: () => this.settings.get().nodeFile,
      log,
      onStep: this.connectionTraces.recordStep,
    })
    this.managed = new ManagedService({
      annotate: (observation) => this.routes.annotate(observation),
      options,
      directory,
      hosts: this.hosts,
      registry: this.registry,
      notices: this.notices,
      live: this.live,
      recorder: this.recorder,
      placements: this.placements,
      operations: () => this.operations,
      onConnectRequested: () => this.prompts.clearRefusals(),
      onDeleted: (clusterId) => this.forget(clusterId),
    })
    this.theory = openTheory(options, directory.file('theory-scratch'), createConsole)
    this.engines = this.openEngines()
    const { attached } = this.engines
    this.canaries = new Canaries({
      ...options,
      attached,
      viewOf: this.live.view,
      stored: this.document('canaries.json', canariesSchema, []),
    })
    this.dependencies = new Dependencies({
      attached,
      clusters: this.registry,
      derivationOf: this.live.lastPublished,
      stored: this.document('dependencies.json', dependenciesSchema, []),
    })
    this.operationSettings = new OperationSettingsStore({
      ...options,
      stored: this.document('operation-settings.json', operationSettingsSchema, []),
      detected: this.document('managers.json', detectedManagersSchema, []),
      declaredManager,
      polled: () =>
        waitForFirstPolls({ registry: this.registry, live: this.live, nowMs, startedAtMs: this.startedAtMs }),
      cluster: this.registry.get,
      members: (clusterId) => attached(clusterId)?.observed.expected ?? [],
      network: (sshConfig) => this.hosts.network(sshConfig),
    })
    this.audit = new AuditLog({
      directory,
      nowMs,
      nameOf: (clusterId) => this.registry.get(clusterId)?.name ?? null,
      onFailure: (reason) =>
        reason === null
          ? this.notices.withdraw('audit-failed')
          : this.notices.raise('audit-failed', 'warning', 'notice.audit-failed', { reason }),
    })
    ;[this.routes, this.mesh] = openRoutes({
      options,
      directory,
      document: this.document,
      ha: this.ha,
      registry: this.registry,
      engines: this.engines,
      hosts: this.hosts,
      discovery: this.discovery,
      managed: this.managed.clusters,
      record: (event) => this.activeRecorder?.event(event),
    })
    this.approvals = new Approvals(this.ha.openList('approvals', approvalsSchema), nowMs)
    const { functions, handlers: functionHandlers } = openFunctions({
      options,
      directory,
      document: this.document,
      registry: this.registry,
      recorder: this.recorder,
      notices: this.notices,
      ha: this.ha,
      network: (sshConfig) => this.hosts.network(sshConfig),
      viewOf: this.live.lastPublishedView,
      pollIntervalMs: () => this.settings.get().pollIntervalMs,
      primaryOf: this.discovery.primaryOf,
      holderOf: (token) => this.authenticate(token)?.name,
    })
    this.functions = functions
    this.operations = this.openOperations()
    this.tokens = new Tokens(this.ha.openList('tokens', tokensSchema), nowMs)
    this.guard = this.openGuard()
    this.drainGuard = new DrainGuard({
      nowMs,
      attached,
      formatInEnglish,
      loaded: () => this.resumed,
      clusters: this.registry.list,
      poll: (clusterId) => this.engines.observeAll(clusterId),
      subjectOf: (id) => impactSubjectOf({ clusters: this.registry, live: this.live, placements: this.placements }, id),
      shared: this.ha,
      event: (event) => this.recorder.event(event),
      audit: this.audit.record,
    })
    this.metrics = new MetricsEndpoint({
      ...options,
      isDisabled: runsForCommand(options.mode),
      directory,
      notices: this.notices,
      portOwner,
      haStatus: () => this.ha.status(),
      otherFamilies: () => functions.metricFamilies(),
      clusters: this.registry.list,
      viewOf: this.live.lastPublishedView,
      alertsOf: (clusterId) => this.recorder.health.open(clusterId),
    })
    this.prometheus = new Prometheus({
      ...options,
      stored: this.document('prometheus.json', sourcesSchema, []),
      tunnels: this.tunnels,
      kubernetes: this.kubernetes,
      targetOf: (clusterId) => this.engines.targetOf(clusterId),
      viewOf: this.live.lastPublishedView,
      recorded: (query) => this.recorder.series(query),
    })
    this.usedHosts = this.openUsedHosts()
    this.outlook = openOutlook({
      nowMs,
      registry: this.registry,
      live: this.live,
      recorder: this.recorder,
      hosts: this.usedHosts,
    })
    this.tuner = openTuner({
      nowMs,
      document: this.document,
      registry: this.registry,
      live: this.live,
      recorder: this.recorder,
      managed: this.managed.clusters,
      modeOf: (clusterId) => this.operationSettings.settings(clusterId).mode,
      mayAct: () => !runsForCommand(options.mode) && !this.stopping && (this.ha.role() ?? 'active') === 'active',
      connect: (channel, caller) =>
        serveChannel(channel, consoleContract, this.handlers, { log, caller, guard: this.guard }),
    })
    this.sleep = createSleepDetector({
      nowMs,
      onTick: () => {
        this.recorder.health.tick()
        this.recorder.batch(this.live.tick)
        limitHeapGrowth()
      },
      onGap: (fromMs, toMs) => this.onSleepGap(fromMs, toMs),
    })
    this.roaming = watchNetworkChanges(this.hosts, this.usedHosts)
    this.handlers = refusingDeclared(
      { ...this.createHandlers(), ...functionHandlers },
      this.registry.get,
      options.config?.file,
    )
    this.handlersWithSites = withSites(this.sites, this.handlers)
    this.reloadConfig = createReloader({
      log,
      file: options.config?.file,
      notices: this.notices,
      health: this.recorder.health,
      apply: (config) => this.applyConfig(config),
    })
    log.info(`The console stores its data in ${directory.path}.`)
  }

  async start(): Promise<void> {
    if (this.options.mode === 'history') return this.usedHosts.close()
    const files = await this.managed.load()
    if (this.options.config) await this.applyConfig(this.options.config)
    this.activeRecorder?.retainOnly(this.registry.list().map(({ id }) => id))
    this.activeRecorder?.event(
      consoleEvent(
        'console-started',
        'event.console-started',
        { atMs: this.startedAtMs, clusterId: null },
        { version: this.options.version },
      ),
    )
    await this.discovery.start()
    if (!isReadOnly(this.options.mode)) this.functions.start()
    this.pollMembers()
    this.resumed = runInBackground(this.options.log, 'the attached clusters', () => this.resumeAttachedClusters())
    // Other commands must not join a console that saves nothing.
    if (!this.directory.isReadOnly) await runInBackground(this.options.log, 'commands', () => this.listenForCommands())
    removeStaleTunnels()
    if (!runsForCommand(this.options.mode)) this.sites.start()
    if (!runsForCommand(this.options.mode) && !this.directory.isReadOnly) this.operations.watch()
    if (!runsForCommand(this.options.mode)) void this.resumed.then(() => this.routes.start())
    if (!runsForCommand(this.options.mode))
      void runInBackground(this.options.log, 'the interrupted operations', () => this.warnOfInterruptedOperations())
    void runInBackground(this.options.log, 'the clusters that ran', () =>
      this.managed.resume(files, { isFirstStart: this.isFirstStart, ...this.settings.get() }),
    )
    void runInBackground(this.options.log, 'the secret store', () => this.checkSecretStore())
    this.options.onTheme?.(this.settings.get().theme)
    void this.updates?.applySettings(this.settings.get())
    this.metrics.applySettings(this.settings.get().metrics)
    await this.ha.joined()
  }

  /** Hands each domain its section, at the start and at each reload. It never waits for the network. */
  async applyConfig(config: Config): Promise<void> {
    await this.resumed
    if (this.stopping) return
    this.config = config
    const { engines, canaries, dependencies, operationSettings, prometheus, recorder, settings } = this
    await declareClusters(config, {
      engines,
      kubernetes: this.kubernetes,
      canaries,
      dependencies,
      operationSettings,
      placements: this.placements,
      prometheus,
      recorder,
      settings,
    })
    this.publishStatus()
    void this.ha.declare(config.ha ?? null)
    this.drainGuard.declare(config.drainGuard ?? null)
    this.discovery.declare(config.file, config.discovery ?? {}, config.services ?? [])
    this.mesh.declare(config.file, config.mesh?.rules ?? [])
    declareRoutes(config, this.routes, this.registry)
    this.functions.declare(config)
    this.tokens.declare(config.users ?? [])
    recorder.receivers.declare(config, config.ha ? this.ha : null)
    this.options.log.info(`The configuration in ${config.file} is in force.`)
  }

  /** Sets the address of the page, without a token, for the links in notifications. */
  setAddress(url: string): void {
    this.recorder.receivers.setAddress(url)
    this.drainGuard.setAddress(url)
  }

  /** The recorder, for events that this console only observes. Null in the console of a read-only command. */
  private get activeRecorder(): Recorder | null {
    return isReadOnly(this.options.mode) ? null : this.recorder
  }

  /** Returns the caller that holds a token, or null if the token is unknown, revoked or expired. */
  authenticate(token: string, channel: Caller['channel'] = 'api'): Required<Caller> | null {
    return this.tokens.authenticate(token, channel)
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
    const handlers = ownsSites(caller) ? this.handlersWithSites : this.handlers
    serveChannel(channel, consoleContract, handlers, { log: this.options.log, caller, guard: this.guard })
  }

  /** Stops every process that it started and closes the database, within five seconds. Idempotent. */
  stop(): Promise<void> {
    this.stopping ??= this.shutDown()
    return this.stopping
  }

  private async shutDown(): Promise<void> {
    const { recorder, options } = this
    clearTimeout(this.pollTimer)
    // First, because a rollback needs the engines and the hosts.
    await this.operations.close()
    this.mesh.close()
    await this.routes.close()
    await this.functions.close()
    await this.discovery.close()
    await this.ha.close()
    for (const part of [
      this.sleep,
      this.tuner,
      this.roaming,
      this.sites,
      this.live,
      this.canaries,
      this.engines,
      this.registry,
      this.metrics,
      this.prometheus,
      this.usedHosts,
      this.tokens,
      this.updates,
    ])
      part?.close()
    this.activeRecorder?.event(
      consoleEvent('console-stopped', 'event.console-stopped', { atMs: options.nowMs(), clusterId: null }),
    )
    const timer = new Promise<void>((resolve) => void setTimeout(resolve, STOP_TIMEOUT_MS).unref())
    await Promise.race([Promise.all([this.theory.close(), this.managed.close()]), timer])
    this.hosts.close()
    this.kubernetes.close()
    for (const channel of this.channels) channel.close()
    await this.commandSocket?.close()
    recorder.close()
    this.audit.close()
    this.saveDeferredNotices()
    this.directory.close()
  }

  /** The single poll loop for the members of all clusters, managed and attached. */
  private pollMembers(): void {
    clearTimeout(this.pollTimer)
    if (this.stopping) return
    this.pollTimer = setTimeout(() => this.pollMembers(), this.settings.get().pollIntervalMs)
    this.engines.pollAll(this.settings.get().pollIntervalMs)
    this.managed.clusters.poll()
  }

  /** Opens the socket for the CLI. A failure does not affect the window. */
  private async listenForCommands(): Promise<void> {
    const { options, directory } = this
    const opened = await openCommandSocket({
      dataDirectory: directory.path,
      version: options.version,
      serve: (channel) => this.connect(channel, 'terminal'),
    })
    if (opened.ok) this.commandSocket = opened.value
    else options.log.warn(`${opened.error.message} ${opened.error.hint ?? ''}`)
  }

  private pollIntervalMs(clusterId: string): number {
    const { intervalMsMin = 0 } = engineOf({ engine: this.registry.get(clusterId)?.kind ?? '' }) ?? {}
    return Math.max(intervalMsMin, this.settings.get().pollIntervalMs)
  }

  private thresholds(clusterId: string): Thresholds {
    return this.recorder.health.thresholds(clusterId, thresholdsFor(this.pollIntervalMs(clusterId)))
  }

  private openEngines(): Engines {
    const { secrets, nowMs, log } = this.options
    return new Engines({
      secrets,
      nowMs,
      log,
      clusters: this.registry,
      tunnels: this.tunnels,
      kubernetes: this.kubernetes,
      onObservation: (observation) => {
        this.placements.observe(observation)
        const annotators = [
          this.operationSettings.managers,
          this.canaries,
          this.dependencies,
          this.routes,
          this.operations,
        ]
        this.live.observe(annotators.reduce((annotated, each) => each.annotate(annotated), observation))
      },
      onExpected: (clusterId, expected) => this.placements.expect(clusterId, expected),
      onAttached: ({ id, name, isDeclared }) => {
        // It has its former id, whose settings may have outlived a crash during the detachment.
        this.operationSettings.forget(id)
        if (!isDeclared) this.warnOfUnsavedSecrets()
        this.recorder.event(
          consoleEvent(
            'operation-cluster-attached',
            'event.cluster-attached',
            { atMs: nowMs(), clusterId: id },
            { cluster: name },
          ),
        )
      },
      onDetached: (clusterId, keepsHistory) => this.forget(clusterId, keepsHistory),
    })
  }

  private openOperations(): Operations {
    const { directory, operationSettings: settings } = this
    const operations = new Operations({
      ...this.options,
      directory: directory.isReadOnly ? null : directory.file('operations'),
      ha: this.ha,
      onInterrupted: () => void this.warnOfInterruptedOperations(),
      cluster: async (clusterId) => {
        await this.resumed
        const info = this.registry.get(clusterId)
        if (info?.isManaged) return this.managed.operable(info)
        const cluster = info && (await this.engines.operable(info, () => this.live.view(clusterId)))
        const own = canFire('primary-unconfirmed', this.engines.attached(clusterId)) ? [this.discovery.confirmVerb] : []
        return (
          cluster && {
            ...cluster,
            verbs: async () => [...(await cluster.verbs()), ...own],
            lastResponses: () => this.live.lastResponses(clusterId),
            promotedAtMs: () => this.operations.promotedAtMs(clusterId),
          }
        )
      },
      settings: (clusterId) => settings.settings(clusterId),
      logins: (clusterId) => settings.logins(clusterId),
      shell: (...args) => settings.shell(...args),
      participants: () => [this.functions.participant, this.routes.participant],
      requireApproval: (plan) => this.approvals.requireFor(plan),
      audit: this.audit.record,
    })
    operations.subscribe((run) => {
      this.notices.withdraw(`interrupted-${run.plan.id}`)
      this.activeRecorder?.onRun(run)
    })
    return operations
  }

  private openGuard(): Guard {
    const { registry, recorder, approvals } = this
    return createGuard({
      cluster: registry.get,
      clusters: () => [...registry.list(), ...registry.detached()],
      nameOf: (clusterId) => (registry.get(clusterId) ?? registry.former(clusterId))?.name,
      dependencyOf: (clusterId) => this.dependencies.dependencyOf(clusterId),
      clusterOfPlan: (id) => this.operations.clusterOf(id) ?? approvals.get(id)?.clusterId ?? null,
      clusterOfSilence: (silenceId) =>
        recorder.health.silences.list().find(({ id }) => id === silenceId)?.clusterId ?? null,
      clustersOfIncident: (id) => {
        const found = recorder.incidents.find(id)
        return found.ok ? affectedClusterIds(found.value) : []
      },
      modeOf: (clusterId) => this.operationSettings.settings(clusterId).mode,
      inUse: (clusterId) =>
        pathsAndHostsOf(this.engines.targetOf(clusterId), this.managed.clusters.cluster(clusterId)?.state()),
      redeemApproval: (...args) => approvals.redeem(...args),
      audit: this.audit.record,
    })
  }

  private async warnOfInterruptedOperations(): Promise<void> {
    // Another server may have finished them.
    await this.ha.joined()
    for (const { plan } of await this.operations.interrupted()) {
      const { id, clusterName: cluster } = plan
      this.options.log.warn(`An operation on ${cluster} was interrupted. See: quorate operations show ${id}`)
      this.notices.raise(`interrupted-${id}`, 'warning', 'notice.operation-interrupted', { id, cluster })
    }
  }

  private openUsedHosts(): UsedHosts {
    const {
      registry,
      managed,
      engines,
      hosts,
      options: { nowMs },
    } = this
    return new UsedHosts({
      nowMs,
      onStep: this.connectionTraces.recordStep,
      onMetrics: (...args) => this.activeRecorder?.recordHostMetrics(...args),
      network: (config) => hosts.network(config),
      clusters: () => registry.list(),
      targetOf: (clusterId) => engines.targetOf(clusterId),
      stateOf: (clusterId) => {
        const state = managed.clusters.state(clusterId)
        return state.ok ? state.value : null
      },
    })
  }

  private async resumeAttachedClusters(): Promise<void> {
    await this.engines.resume()
    for (const { id, name, isManaged } of this.registry.list())
      if (!isManaged && !this.engines.has(id))
        this.notices.raise(`invalid-record-${id}`, 'warning', 'notice.record-invalid', {
          cluster: name,
          file: this.directory.file('clusters.json'),
        })
    this.engines.pollAll()
    this.warnOfUnsavedSecrets()
  }

  private async checkSecretStore(): Promise<void> {
    if ((await this.options.secrets.seal('quorate')) !== null) return
    this.secretStore = 'memory-only'
    this.publishStatus()
    this.warnOfUnsavedSecrets()
  }

  /** Warns that the secret store is unavailable, but only if there are secrets to store. */
  private warnOfUnsavedSecrets(): void {
    if (this.secretStore !== 'system' && this.engines.hasUnsavedSecrets)
      this.notices.raise('secrets-in-memory', 'info', 'notice.secrets-in-memory')
  }

  private onClusterUpdate(update: ClusterUpdate): void {
    if (!this.registry.get(update.moment.clusterId)) return
    // First, so that traffic does not wait for the disk.
    this.discovery.observe(update)
    this.activeRecorder?.onClusterUpdate(update)
    // A console opened for a single command sends no canary writes.
    if (!runsForCommand(this.options.mode)) this.canaries.observe(update)
    if (update.changed) this.badge.onDerivation(update.derivation)
  }

  private onSleepGap(fromMs: number, toMs: number): void {
    this.live.resetBaseline()
    void this.roaming.reconnect()
    this.sites.wake()
    if (toMs - fromMs < GAP_EVENT_MIN_MS) return
    this.activeRecorder?.event(
      consoleEvent('console-gap', 'event.console-gap', { atMs: toMs, clusterId: null }, { forMs: toMs - fromMs }),
    )
  }

  private forget(clusterId: string, keepsHistory = false): void {
    this.live.remove(clusterId)
    this.discovery.forget(clusterId)
    this.placements.forget(clusterId, keepsHistory)
    this.functions.forget(clusterId, keepsHistory)
    if (keepsHistory) this.recorder.detach(clusterId)
    else this.recorder.forget(clusterId)
    for (const part of [
      this.outlook,
      this.tuner,
      this.prometheus,
      this.canaries,
      this.dependencies,
      this.operationSettings,
    ])
      part.forget(clusterId)
  }

  private status(): SystemStatus {
    const [{ version, transport }, ha] = [this.options, this.ha.status()]
    return {
      version,
      transport,
      dataDirectory: this.directory.path,
      databaseBytes: this.recorder.databaseBytes(),
      secretStore: this.secretStore,
      startedAtMs: this.startedAtMs,
      ...(this.options.config && {
        configFile: this.options.config.file,
        declaredSettings: this.settings.declaredFields(),
      }),
      notices: this.notices.list(),
      ...(ha && { ha }),
    }
  }

  private publishStatus(): void {
    // The first notices are raised during construction, before the handlers exist.
    if (this.handlers) this.statuses.publish(this.status())
  }

  private createHandlers(): Omit<Handlers<ConsoleContract>, `functions.${string}`> {
    const { registry, engines, live, lists, notices, settings, statuses, recorder } = this
    return {
      ...clusterHandlers({
        registry,
        live,
        lists,
        recorder,
        nowMs: this.options.nowMs,
        startedAtMs: this.startedAtMs,
        isLive: !runsForCommand(this.options.mode),
      }),
      ...summaryHandlers({ registry, live, recorder, nowMs: this.options.nowMs }),
      ...WITHOUT_SITES,
      ...groupHandlers({ registry, live, past: recorder.past }),
      ...this.managed.handlers(),
      ...this.theory.handlers,
      ...hostHandlers({ prompts: this.prompts, traces: this.connectionTraces, used: this.usedHosts }),
      ...engines.handlers,
      ...this.routes.handlers,
      ...this.mesh.handlers,
      ...this.canaries.handlers,
      ...this.dependencies.handlers,
      ...this.placements.handlers,
      ...this.discovery.handlers,
      ...this.drainGuard.handlers,
      ...impactHandlers({
        clusters: registry,
        live,
        placements: this.placements,
        polled: () => waitForFirstPolls({ registry, live, nowMs: this.options.nowMs, startedAtMs: this.startedAtMs }),
        verbsOf: this.operations.handlers['operations.verbs'],
        formatInEnglish,
      }),
      ...this.operationSettings.handlers,
      ...this.operations.handlers,
      ...this.approvals.handlers,
      ...accessHandlers,
      ...this.tokens.handlers,
      ...this.audit.handlers,
      ...configHandlers(() => ({
        config: this.config,
        registry,
        placements: this.placements,
        document: this.document,
        settings: settings.get(),
        receivers: recorder.receivers.handlers['receivers.list']().value,
        routes: this.routes.stored(),
        meshRules: this.mesh.rules(),
      })),
      ...recorder.handlers,
      'health.rules': (scope) => {
        const [rules, { clusterId }] = [recorder.health.handlers['health.rules'](scope), scope]
        return rules.ok && clusterId !== undefined
          ? ok(rules.value.filter(({ code }) => canFire(code, engines.attached(clusterId))))
          : rules
      },
      ...recorder.receivers.handlers,
      ...this.metrics.handlers,
      ...this.outlook.handlers,
      ...this.tuner.handlers,
      ...this.prometheus.handlers,
      ...systemHandlers({ notices, settings, statuses, status: () => this.status() }),
    }
  }
}
