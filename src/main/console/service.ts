/**
 * The console service: every domain put together. Knows nothing of Electron; the same behind a window and behind
 * `quorate serve`.
 */
import * as v from 'valibot'
import type { Result } from '../../core/base'
import { fail, ok } from '../../core/base'
import { parseFromAgent } from '../../contract/agent'
import type { ClusterInfo } from '../../contract/clusters'
import { consoleContract, type ConsoleContract } from '../../contract/console'
import type { ConsoleSentenceKey } from '../../contract/console-sentences'
import type { LoadState } from '../../contract/load'
import type { SandboxState } from '../../contract/sandbox'
import { SETTINGS_DEFAULTS, settingsSchema, type SystemStatus } from '../../contract/system'
import { thresholdsFor, type SentenceKey, type Thresholds } from '../../core/observe'
import type { Channel } from '../../wire/channel'
import type { Handlers } from '../../wire/handlers'
import { serveChannel } from '../../wire/serve'
import { openAllowedCommands } from './allowed-commands'
import { inBackground } from './background'
import { BadgeKeeper, badgeOf } from './badge'
import { Canaries, canariesSchema } from './canary'
import { clusterHandlers } from './cluster-handlers'
import { conflictHandlers } from './conflicts'
import { transactionHandlers } from './transactions'
import { openCommandSocket, type CommandSocket } from './command-socket'
import {
  BRIEF_HOLDER,
  COMMAND_HOLDER,
  openDataDirectory,
  openDocument,
  UnreadableFile,
  type DataDirectory,
  type DataDirectoryCode,
} from './data-directory'
import { Dependencies, dependenciesSchema } from './dependencies'
import { canFire, engineOf, Engines } from './engines'
import { consoleEvent, endedEvent, GAP_TOLD_FROM_MS, operationEvents } from './events'
import { groupHandlers } from './group-handlers'
import { hostHandlers } from './host-handlers'
import { takeUpNotices } from './left-notices'
import { listSandboxes } from './listed-sandboxes'
import { createLive, watchForSleep, type Live, type Settled, type SleepWatch } from './live'
import { Metrics } from './metrics'
import type { ConsoleOptions } from './options'
import { takeUpOldRecords } from './engines-file'
import type { Probes } from './probe'
import { openProbes } from './probe-handlers'
import { Prometheus, sourcesSchema } from './prometheus'
import { Recorder } from './recorder'
import { followNetworks, Hosts, localHost, portOwner, type Roaming } from './hosts'
import { openNetwork, removeDeadTunnels, Tunnels } from '../ssh'
import { openKeptSecrets } from './kept-secrets'
import { createQuestionDesk, type QuestionDesk } from './questions'
import { createRegistry, detachedSchema, oldRecordsSchema, registrySchema, type Registry } from './registry'
import { Sandbox } from './sandbox'
import {
  createSandboxCluster,
  loadHandlers,
  sandboxHandlers,
  startTelling,
  type SandboxHandlersOptions,
} from './sandbox-handlers'
import { shardHandlers } from './shard-handlers'
import { createNotices, createSettings, holdYoungHeap, Updates, type Notices, type SettingsStore } from './system'
import { systemHandlers } from './system-handlers'
import { openTheory, type TheoryRuns } from './theory-handlers'
import { createTopic } from './topic'
import { inZones, UsedHosts } from './used-hosts'
import { createWays } from './ways'

export type { Badge, ConsoleOptions, Notification } from './options'

const FIRST_CLUSTER = { name: 'Local cluster', nodes: 3 }
const STOP_TIMEOUT_MS = 4_500

/** Usable as soon as it is there: nodes start and endpoints are asked meanwhile. */
export async function createConsole(options: ConsoleOptions): Promise<Result<ConsoleService, DataDirectoryCode>> {
  const holder =
    options.onlyRecords === true
      ? BRIEF_HOLDER
      : options.transport === 'desktop'
        ? 'the Quorate window'
        : options.onlyHosts === true
          ? COMMAND_HOLDER
          : 'quorate serve'
  const directory = await openDataDirectory(options.dataDirectory, holder, options.nowMs, undefined, (text) =>
    options.log.warn(text),
  )
  if (!directory.ok) return directory
  try {
    const service = new ConsoleService(options, directory.value)
    await service.start()
    return ok(service)
  } catch (error) {
    directory.value.close()
    if (error instanceof UnreadableFile)
      return fail('not-usable', error.message, 'Check who owns this file and its permissions.')
    throw error
  }
}

export class ConsoleService {
  readonly dataDirectory: string
  readonly handlers: Handlers<ConsoleContract>
  readonly metrics: Metrics
  private readonly options: ConsoleOptions
  private readonly directory: DataDirectory
  private readonly lists = createTopic<readonly ClusterInfo[]>()
  private readonly states = createTopic<SandboxState>()
  private readonly loads = createTopic<LoadState>()
  private readonly statuses = createTopic<SystemStatus>()
  private readonly startedAtMs: number
  readonly notices: Notices
  private readonly leaveNotices: () => void
  private readonly updates: Updates | null
  private readonly settings: SettingsStore
  private readonly registry: Registry
  private readonly fresh: boolean
  private readonly recorder: Recorder
  private readonly live: Live
  private readonly hosts: Hosts
  private readonly desk: QuestionDesk
  private readonly ways = createWays()
  private readonly sandbox: Sandbox
  private readonly probes: Probes
  private readonly theory: TheoryRuns
  private readonly engines: Engines
  private readonly canaries: Canaries
  private readonly dependencies: Dependencies
  private readonly prometheus: Prometheus
  private readonly usedHosts: UsedHosts
  private readonly sleep: SleepWatch
  private readonly roaming: Roaming
  /** Of each local cluster, as it was told last. */
  private readonly before = new Map<string, SandboxState>()
  /** Of the windows and commands that are connected. */
  readonly channels = new Set<Channel>()
  private readonly tunnels = (via: string, sshConfig: string | null): Tunnels =>
    new Tunnels(this.hosts.network(sshConfig), via)
  private readonly badge = new BadgeKeeper(
    () =>
      badgeOf(
        this.recorder.health.open(),
        this.registry.list().flatMap(({ id, paused }) => (paused ? [] : [this.live.told(id)])),
      ),
    (badge) => this.options.onBadge?.(badge),
  )
  private commandSocket: CommandSocket | null = null
  private secretStore: SystemStatus['secretStore'] = 'system'
  private stopping: Promise<void> | null = null
  private nextRound: NodeJS.Timeout | undefined

  constructor(options: ConsoleOptions, directory: DataDirectory) {
    const { nowMs, log } = options
    this.options = options
    this.directory = directory
    this.dataDirectory = directory.path
    this.startedAtMs = nowMs()
    this.notices = createNotices(nowMs, () => this.tellStatus())
    this.leaveNotices = takeUpNotices(directory, this.notices, options.onlyHosts === true, nowMs)
    this.updates = options.onlyHosts === true ? null : new Updates(options.version, this.notices)
    this.settings = createSettings(
      this.document('settings.json', settingsSchema, SETTINGS_DEFAULTS, 'notice.settings-set-aside'),
      (settings) => {
        this.askMembers()
        for (const { id } of this.registry.list()) if (this.sandbox.has(id)) this.expectMembers(id)
        this.recorder.setRetentionDays(settings.retentionDays)
        options.onTheme?.(settings.theme)
        void this.updates?.follow(settings)
        this.metrics.follow(settings.metrics)
      },
    )
    const list = this.document(
      'clusters.json',
      registrySchema,
      { version: 2, clusters: [] },
      'notice.clusters-set-aside',
    )
    this.fresh = list.isNew
    const detached = this.document('detached.json', detachedSchema, [], 'notice.detached-set-aside')
    this.registry = createRegistry(
      list,
      () => {
        this.badge.listChanged()
        this.lists.publish(this.registry.list())
      },
      detached,
    )
    takeUpOldRecords(
      this.document('engines.json', oldRecordsSchema, { engines: [] }, 'notice.engines-set-aside'),
      this.directory.file('engines.json'),
      this.registry,
    )
    this.recorder = new Recorder({
      options,
      directory: directory.path,
      notices: this.notices,
      settings: () => this.settings.get(),
      thresholds: (clusterId) => this.thresholds(clusterId),
      members: (clusterId) =>
        this.sandbox
          .cluster(clusterId)
          ?.file.nodes.flatMap((node) => (node.host ? [{ ...node, host: this.hosts.remote(node.host) }] : [])) ?? [],
      kept: (name) => this.document(`${name}.json`, v.array(v.unknown()), [], `notice.${name}-set-aside`),
      lab: (clusterId) => this.sandbox.cluster(clusterId)?.state() ?? null,
      onPlanned: (clusterId) => this.live.planned(clusterId),
      hosts: (clusterId) => this.usedHosts.wordsOn(clusterId),
      cluster: (clusterId) => this.registry.get(clusterId),
      detached: (clusterId) => this.registry.detached().find(({ id }) => id === clusterId),
    })
    this.recorder.health.onChange(() => this.badge.renew())
    this.live = createLive({
      nowMs,
      zonesOf: this.registry.zonesOf,
      delayMs: () => this.sleep.delayMs(),
      thresholds: (clusterId) => this.thresholds(clusterId),
      onSettled: (settled) => this.settled(settled),
    })
    this.desk = createQuestionDesk(
      openAllowedCommands(directory.path, nowMs),
      openKeptSecrets(directory.path, options.secrets, options),
    )
    this.hosts = new Hosts({
      local: localHost({ directory: directory.file('sandboxes'), fork: options.forkAgent, parse: parseFromAgent, log }),
      network: (config, { acceptNew, allowCommands }) =>
        openNetwork({
          config,
          questions: allowCommands ? this.desk.allowing : this.desk.questions,
          acceptNew,
          tell: this.ways.tell,
        }),
      programs: options.programs,
      version: options.version,
      nodeFile: () => this.settings.get().nodeFile,
      log,
      tell: this.ways.tell,
    })
    this.sandbox = this.openSandbox()
    this.probes = openProbes(this.sandboxOptions(), this.live, this.recorder.health)
    this.theory = openTheory(options, directory.file('theory-scratch'), createConsole)
    this.engines = this.openEngines()
    const { attached } = this.engines
    this.canaries = new Canaries({
      ...options,
      attached,
      viewOf: this.live.view,
      stored: this.document('canaries.json', canariesSchema, [], 'notice.canaries-set-aside'),
    })
    this.dependencies = new Dependencies({
      attached,
      clusters: this.registry,
      derivationOf: this.live.told,
      stored: this.document('dependencies.json', dependenciesSchema, [], 'notice.dependencies-set-aside'),
    })
    this.metrics = new Metrics({
      ...options,
      directory,
      notices: this.notices,
      portOwner,
      clusters: this.registry.list,
      viewOf: this.live.toldView,
      alertsOf: (clusterId) => this.recorder.health.open(clusterId),
    })
    this.prometheus = new Prometheus({
      ...options,
      kept: this.document('prometheus.json', sourcesSchema, [], 'notice.prometheus-set-aside'),
      tunnels: this.tunnels,
      targetOf: (clusterId) => this.engines.targetOf(clusterId),
      viewOf: this.live.toldView,
      recorded: (query) => this.recorder.series(query),
    })
    this.usedHosts = this.openUsedHosts()
    this.sleep = watchForSleep({
      nowMs,
      onBeat: () => {
        this.recorder.health.tick()
        this.recorder.together(this.live.tick)
        holdYoungHeap()
      },
      onGap: (fromMs, toMs) => this.slept(fromMs, toMs),
    })
    this.roaming = followNetworks(this.hosts, this.usedHosts)
    this.handlers = this.assemble()
    log.info(`The console keeps its data in ${directory.path}.`)
  }

  async start(): Promise<void> {
    if (this.options.onlyRecords === true) return this.usedHosts.close()
    const found = await this.sandbox.load()
    listSandboxes(found, { ...this.sandboxOptions(), onUnread: (clusterId) => this.live.expected(clusterId, []) })
    this.observing?.keepOnly(this.registry.list().map(({ id }) => id))
    this.observing?.event(
      consoleEvent(
        'console-started',
        'event.console-started',
        { atMs: this.startedAtMs, clusterId: null },
        { version: this.options.version },
      ),
    )
    this.askMembers()
    await inBackground(this.options.log, 'commands', () => this.listenForCommands())
    removeDeadTunnels()
    void inBackground(this.options.log, 'the attached clusters', () => this.resumeEngines())
    // Those on other hosts run anyway.
    const resumesLocal = this.settings.get().resumeSandboxes && this.options.onlyHosts !== true
    void inBackground(this.options.log, 'the clusters that ran', () =>
      this.resumeSandboxes(
        found.files
          .filter((file) => file.running && (resumesLocal || file.nodes.some(({ host }) => host !== undefined)))
          .map((file) => file.clusterId),
      ),
    )
    void inBackground(this.options.log, 'the secret store', () => this.probeSecrets())
    this.options.onTheme?.(this.settings.get().theme)
    void this.updates?.follow(this.settings.get())
    this.metrics.follow(this.settings.get().metrics)
  }

  /**
   * The recorder, for what this console merely sees happen. Null in the console of a command that only looks or reads.
   */
  private get observing(): Recorder | null {
    return this.options.onlyLooks === true || this.options.onlyRecords === true ? null : this.recorder
  }

  /** Tells whom a cluster is to have, and which of them fail together. */
  private expectMembers(clusterId: string): void {
    this.live.expected(clusterId, inZones(this.sandbox.expected(clusterId), this.settings.get().zones))
  }

  /** Serves one window or command on this channel until it closes. */
  connect(channel: Channel, from: 'window' | 'terminal' = 'window'): void {
    if (this.stopping) return channel.close()
    this.channels.add(channel)
    channel.onClose(() => this.channels.delete(channel))
    serveChannel(
      channel,
      consoleContract,
      { ...this.handlers, ...(from === 'terminal' && this.recorder.receivers.terminalHandlers) },
      { log: this.options.log },
    )
  }

  /** Ends every process it started and closes the database, within five seconds. May be called more than once. */
  stop(): Promise<void> {
    this.stopping ??= this.end()
    return this.stopping
  }

  private async end(): Promise<void> {
    const { recorder, options } = this
    clearTimeout(this.nextRound)
    for (const part of [
      this.sleep,
      this.roaming,
      this.live,
      this.canaries,
      this.engines,
      this.metrics,
      this.prometheus,
      this.usedHosts,
      this.updates,
    ])
      part?.close()
    this.observing?.event(
      consoleEvent('console-stopped', 'event.console-stopped', { atMs: options.nowMs(), clusterId: null }),
    )
    const timer = new Promise<void>((resolve) => void setTimeout(resolve, STOP_TIMEOUT_MS).unref())
    await Promise.race([
      Promise.all([this.theory.close(), this.probes.close().then(() => this.sandbox.close())]),
      timer,
    ])
    this.hosts.close()
    for (const channel of this.channels) channel.close()
    await this.commandSocket?.close()
    recorder.close()
    this.leaveNotices()
    this.directory.close()
  }

  /** The one loop that asks members: those of every cluster, whoever runs it. */
  private askMembers(): void {
    clearTimeout(this.nextRound)
    if (this.stopping) return
    this.nextRound = setTimeout(() => this.askMembers(), this.settings.get().pollIntervalMs)
    this.engines.ask(this.settings.get().pollIntervalMs)
    this.sandbox.ask()
  }

  /** For the command line. Without it the window works all the same. */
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

  private document<Schema extends v.GenericSchema>(
    name: string,
    schema: Schema,
    fallback: v.InferOutput<Schema>,
    noticeKey: ConsoleSentenceKey | SentenceKey,
  ) {
    const document = openDocument(this.directory.file(name), schema, fallback, this.options.nowMs)
    if (document.setAsideAs !== null) this.notices.raise(noticeKey, 'warning', noticeKey, { file: document.setAsideAs })
    return document
  }

  private thresholds(clusterId: string): Thresholds {
    const { intervalMsMin = 0 } = engineOf({ engine: this.registry.get(clusterId)?.kind ?? '' }) ?? {}
    return this.recorder.health.thresholds(
      clusterId,
      thresholdsFor(Math.max(intervalMsMin, this.settings.get().pollIntervalMs)),
    )
  }

  private openSandbox(): Sandbox {
    const { log, nowMs } = this.options
    return new Sandbox({
      directory: this.directory.file('sandboxes'),
      hostOf: ({ host }) => this.hosts.of(host),
      log,
      nowMs,
      // Members on one host fail together, though nobody has named its zone.
      zoneOf: (clusterId, { nodeId, host }) =>
        this.registry.zonesOf(clusterId).get(nodeId) ??
        (host ? (this.settings.get().zones[host.name] ?? `host ${host.name}`) : null),
      onObservation: this.live.observed,
      onState: (state) => this.sandboxChanged(state),
      onMembers: (clusterId) => this.expectMembers(clusterId),
      onLoadState: (state) => this.loads.publish(state),
      onLoadSample: (clusterId, sample) => this.recorder.loadSample(clusterId, sample),
    })
  }

  private openEngines(): Engines {
    const { secrets, nowMs, log } = this.options
    return new Engines({
      secrets,
      nowMs,
      log,
      clusters: this.registry,
      tunnels: this.tunnels,
      onObservation: (observation) => this.live.observed(this.dependencies.stamp(this.canaries.stamp(observation))),
      onExpected: (clusterId, expected) => this.live.expected(clusterId, expected),
      onAttached: ({ id, name }) => {
        this.tellOfSecrets()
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

  private openUsedHosts(): UsedHosts {
    const {
      registry,
      sandbox,
      engines,
      hosts,
      options: { nowMs },
    } = this
    return new UsedHosts({
      nowMs,
      tell: this.ways.tell,
      onFigures: (...said) => this.observing?.hostFigures(...said),
      network: (config) => hosts.network(config),
      clusters: () => registry.list(),
      targetOf: (clusterId) => engines.targetOf(clusterId),
      stateOf: (clusterId) => {
        const state = sandbox.state(clusterId)
        return state.ok ? state.value : null
      },
    })
  }

  private async resumeEngines(): Promise<void> {
    await this.engines.resume()
    this.engines.ask()
    this.tellOfSecrets()
  }

  private async resumeSandboxes(ran: readonly string[]): Promise<void> {
    const options = this.sandboxOptions()
    const start = (clusterId: string): Promise<unknown> =>
      this.options.onlyLooks === true || this.options.startsNoMember === true
        ? this.sandbox.look(clusterId)
        : startTelling(clusterId, options)
    if (this.fresh && this.options.firstCluster && this.registry.list().length === 0) {
      const created = await createSandboxCluster(FIRST_CLUSTER, options)
      if (created.ok) await start(created.value.id)
      else
        this.notices.raise('first-cluster', 'warning', 'notice.sandbox-not-started', {
          cluster: FIRST_CLUSTER.name,
          reason: created.error.message,
        })
    } else await Promise.all(ran.map(start))
  }

  private async probeSecrets(): Promise<void> {
    if ((await this.options.secrets.seal('quorate')) !== null) return
    this.secretStore = 'memory-only'
    this.tellStatus()
    this.tellOfSecrets()
  }

  /** Warns only users who have secrets to store. */
  private tellOfSecrets(): void {
    if (this.secretStore !== 'system' && this.engines.hasUnkeptSecrets)
      this.notices.raise('secrets-in-memory', 'info', 'notice.secrets-in-memory')
  }

  private settled(settled: Settled): void {
    if (!this.registry.get(settled.moment.clusterId)) return
    this.observing?.settled(settled)
    // A console that one command has opened writes to no cluster.
    if (this.options.onlyHosts !== true) this.canaries.observe(settled)
    if (settled.changed) this.badge.settled(settled.derivation)
  }

  private sandboxChanged(state: SandboxState): void {
    const { clusterId, nodes, phase, operation } = state
    const [before, about] = [this.before.get(clusterId), { atMs: this.options.nowMs(), clusterId }]
    this.before.set(clusterId, state)
    const ended = nodes.map((node) =>
      endedEvent(
        before?.nodes.find(({ nodeId }) => nodeId === node.nodeId),
        node,
        about,
      ),
    )
    for (const event of [...ended, ...operationEvents(before?.operation ?? null, operation, about)])
      if (event) this.observing?.event(event)
    this.registry.pause(clusterId, phase === 'stopped' || phase === 'stopping')
    this.states.publish(state)
  }

  private slept(fromMs: number, toMs: number): void {
    this.live.forgetBefore()
    void this.roaming.reconnect()
    if (toMs - fromMs < GAP_TOLD_FROM_MS) return
    this.observing?.event(
      consoleEvent('console-gap', 'event.console-gap', { atMs: toMs, clusterId: null }, { forMs: toMs - fromMs }),
    )
  }

  private forget(clusterId: string, keepsHistory = false): void {
    this.live.remove(clusterId)
    this.before.delete(clusterId)
    if (keepsHistory) this.recorder.detach(clusterId)
    else this.recorder.forget(clusterId)
    for (const part of [this.prometheus, this.canaries, this.dependencies]) part.forget(clusterId)
  }

  private status(): SystemStatus {
    const { version, transport } = this.options
    return {
      version,
      transport,
      dataDirectory: this.directory.path,
      databaseBytes: this.recorder.databaseBytes(),
      secretStore: this.secretStore,
      startedAtMs: this.startedAtMs,
      notices: this.notices.list(),
    }
  }

  private tellStatus(): void {
    // The first notices come up while the parts are still being put together.
    if (this.handlers) this.statuses.publish(this.status())
  }

  private sandboxOptions(): SandboxHandlersOptions {
    const { sandbox, hosts, registry, notices, states, loads, recorder } = this
    return {
      sandbox,
      hosts,
      registry,
      notices,
      states,
      loads,
      nowMs: this.options.nowMs,
      onEvent: (event) => recorder.event(event),
      onWanted: () => this.desk.askAgain(),
      onCreated: (clusterId) => this.expectMembers(clusterId),
      onDeleted: (clusterId) => this.forget(clusterId),
    }
  }

  private assemble(): Handlers<ConsoleContract> {
    const { registry, engines, live, lists, notices, settings, statuses, recorder } = this
    return {
      ...conflictHandlers(this.sandboxOptions()),
      ...transactionHandlers(this.sandboxOptions()),
      ...clusterHandlers({ registry, live, lists }),
      ...groupHandlers({ registry, live, past: recorder.past }),
      ...sandboxHandlers(this.sandboxOptions()),
      ...shardHandlers(this.sandboxOptions()),
      ...loadHandlers(this.sandboxOptions()),
      ...this.probes.handlers,
      ...this.theory.handlers,
      ...hostHandlers({ desk: this.desk, ways: this.ways, used: this.usedHosts }),
      ...engines.handlers,
      ...this.canaries.handlers,
      ...this.dependencies.handlers,
      ...recorder.handlers,
      'health.rules': (scope) => {
        const [rules, { clusterId }] = [recorder.health.handlers['health.rules'](scope), scope]
        return rules.ok && clusterId !== undefined
          ? ok(rules.value.filter(({ code }) => canFire(code, engines.attached(clusterId))))
          : rules
      },
      ...recorder.receivers.handlers,
      ...this.metrics.handlers,
      ...this.prometheus.handlers,
      ...systemHandlers({ notices, settings, statuses, status: () => this.status() }),
    }
  }
}
