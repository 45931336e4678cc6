/** What every module builds on: the data directory, notices, settings, high availability and metrics. */
import type { ClusterInfo } from '#contract/clusters'
import { SETTINGS_DEFAULTS, settingsSchema, type Settings, type SystemStatus } from '#contract/system'
import { createTopic, type Topic } from '#wire/topic'
import type { Config } from '#main/config'
import type { Module } from '../module'
import { runsForCommand, type ConsoleOptions } from '../options'
import type { DataDirectory, OpenDocument } from './data-directory'
import { Ha, haStateSchema } from './ha'
import type { OpenStore } from './ha/ports'
import { createHook } from './hook'
import { MetricsEndpoint } from './metrics'
import { consoleFamilies } from './metrics/console-families'
import type { MetricsEndpointOptions } from './metrics/endpoint'
import type { MetricFamily } from './metrics/exposition'
import { Resources, type Resource } from './resources'
import { Keyring } from './stored-secret/keyring'
import { createNotices, createSettings, UpdateChecker, type Notices, type SettingsStore } from './system'
import type { ServerCertificate } from './system/certificate'
import { restoreDeferredNotices } from './system/deferred-notices'
import { DiskWatch } from './system/disk-watch'
import { systemHandlers } from './system/handlers'
import { portOwner } from './system/port-owner'
import { reportingInvalidData } from './system/stored-data-notices'
import { createClock, type Clock } from './time/clock'
import { Overload } from './time/overload'
import { SpareTime } from './time/spare-time'

interface Needs {
  readonly options: ConsoleOptions
  readonly directory: DataDirectory
  readonly kinds: readonly Resource[]
  readonly openStore: OpenStore
}

export class PlatformModule implements Module {
  readonly hooks = {
    clusters: createHook<() => readonly ClusterInfo[]>(),
    cluster: createHook<(clusterId: string) => ClusterInfo | null>(),
    /** Also of a detached cluster. */
    clusterName: createHook<(clusterId: string) => string | undefined>(),
    judged: createHook<MetricsEndpointOptions['clusters']>(),
    isRecording: createHook<() => boolean>(),
    databaseBytes: createHook<() => SystemStatus['databaseBytes']>(),
    awaitsFirstPolls: createHook<() => boolean>(),
  }
  readonly metricSources: { metricFamilies(): readonly MetricFamily[] }[] = []
  readonly settingsChanged = createTopic<Settings>()
  readonly options: ConsoleOptions
  readonly directory: DataDirectory
  readonly clock: Clock
  readonly overload = new Overload(this.hooks.awaitsFirstPolls)
  readonly spareTime: SpareTime
  readonly startedAtMs: number
  readonly notices: Notices
  /** Null for a single command, which holds nothing in memory. */
  readonly disk: DiskWatch | null
  readonly document: OpenDocument
  readonly keyring: Keyring
  readonly ha: Ha
  readonly resources: Resources
  readonly settings: SettingsStore
  readonly metrics: MetricsEndpoint
  /** The one that the server presents. Null without TLS. */
  certificate: ServerCertificate | null = null
  /** The configuration in force. */
  config: Config | undefined
  readonly #updates: UpdateChecker | null
  readonly #saveDeferredNotices: () => void
  /** Null while the modules are constructed, which already raises notices. */
  #statuses: Topic<SystemStatus> | null = null
  #configuredAtMs: number | null = null

  constructor({ options, directory, kinds, openStore }: Needs) {
    const isForCommand = runsForCommand(options.mode)
    this.directory = directory
    this.clock = createClock(options.nowMs)
    this.spareTime = new SpareTime({ isEnabled: !isForCommand, overload: this.overload })
    this.startedAtMs = options.nowMs()
    this.notices = createNotices(options.nowMs, () => this.#publishStatus(), options.log)
    this.disk = isForCommand ? null : new DiskWatch(directory, this.notices)
    const open = reportingInvalidData(directory, this.notices)
    this.document = this.disk?.watching(open) ?? open
    this.keyring = new Keyring({
      system: options.secrets,
      files: options.keyFiles,
      dataDirectory: directory.path,
      open: this.document,
      onChange: () => this.#onKeyringChange(),
    })
    this.options = { ...options, secrets: this.keyring }
    this.#saveDeferredNotices = restoreDeferredNotices(this.document, this.notices, isForCommand)
    this.ha = new Ha({
      ...options,
      dataDirectory: directory.path,
      openStore,
      registry: { list: this.hooks.clusters, get: this.hooks.cluster },
      notices: this.notices,
      state: this.document('ha.json', haStateSchema, { writer: null, pending: [] }),
      openFile: (name, schema) => this.document(`${name}.json`, schema, []),
    })
    this.ha.onChange(() => this.#publishStatus())
    this.resources = new Resources({
      kinds,
      document: this.document,
      openShared: this.ha.openList,
      clusters: this.hooks.clusters,
      clusterName: this.hooks.clusterName,
    })
    this.#updates = isForCommand ? null : new UpdateChecker(options.version, this.notices)
    this.settings = createSettings(this.document('settings.json', settingsSchema, SETTINGS_DEFAULTS), (settings) => {
      this.settingsChanged.publish(settings)
      this.#applySettings(settings)
    })
    this.metrics = new MetricsEndpoint({
      ...options,
      isDisabled: isForCommand,
      directory,
      notices: this.notices,
      portOwner,
      haStatus: () => this.ha.status(),
      otherFamilies: () => [
        ...consoleFamilies({
          faults: this.notices.faults(),
          isRecording: this.hooks.isRecording(),
          configuredAtMs: this.#configuredAtMs,
          certificateEndsAtMs: this.certificate?.endsAtMs ?? null,
        }),
        ...this.metricSources.flatMap((each) => each.metricFamilies()),
      ],
      clusters: this.hooks.judged,
    })
  }

  handlers() {
    const { notices, settings } = this
    this.#statuses = createTopic<SystemStatus>()
    return {
      ...this.metrics.handlers,
      ...systemHandlers({ notices, settings, statuses: this.#statuses, status: () => this.#status() }),
    }
  }

  configure(config: Config): void {
    this.config = config
    this.#configuredAtMs = this.options.nowMs()
    this.#publishStatus()
    void this.ha.declare(config.ha ?? null)
    this.resources.configure(config)
  }

  forget(clusterId: string, keepsHistory: boolean): void {
    this.resources.forget(clusterId, keepsHistory)
  }

  resume(): void {
    this.#applySettings(this.settings.get())
  }

  async stop(): Promise<void> {
    await this.ha.close()
    this.metrics.close()
    this.#updates?.close()
  }

  close(): void {
    this.#saveDeferredNotices()
    this.disk?.close()
    this.directory.close()
  }

  #onKeyringChange(): void {
    const { canSeal, whyUnwritable: reason } = this.keyring
    if (canSeal || reason === null) this.notices.withdraw('secrets-in-memory')
    else this.notices.raise('secrets-in-memory', 'info', 'notice.key-unwritable', { reason })
    this.#publishStatus()
  }

  #applySettings(settings: Settings): void {
    this.options.onAppearance?.(settings)
    void this.#updates?.applySettings(settings)
    this.metrics.applySettings(settings.metrics)
  }

  #status(): SystemStatus {
    const [{ version, transport }, ha] = [this.options, this.ha.status()]
    const { canSeal, usesSystem, file, passphrase } = this.keyring
    const offersPassphrase = !usesSystem && this.options.keyFiles?.explicit === undefined
    return {
      version,
      transport,
      dataDirectory: this.directory.path,
      databaseBytes: this.hooks.databaseBytes(),
      secretStore: canSeal ? 'system' : 'memory-only',
      ...(file !== undefined && !usesSystem && { keyFile: file }),
      ...((passphrase !== 'unset' || offersPassphrase) && { passphrase }),
      startedAtMs: this.startedAtMs,
      ...(this.options.config && {
        configFile: this.options.config.file,
        declaredSettings: this.settings.declaredFields(),
      }),
      notices: this.notices.list(),
      ...(ha && { ha }),
    }
  }

  #publishStatus(): void {
    this.#statuses?.publish(this.#status())
  }
}
