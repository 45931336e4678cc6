/** Turns the state of clusters into alerts and incidents, and notifies people of them. */
import type { LogFilesRequest } from '#contract/log-files'
import { controlledServices } from '#contract/operation-settings'
import { CONSOLE_ALERTS_ID, type AlertState } from '#contract/health'
import type { incidentsContract } from '#contract/incident-calls'
import { untilRecovery } from '#contract/incidents'
import { isListable, type lostWritesContract } from '#contract/lost-writes'
import { isRunning } from '#contract/plans'
import { fail, ok, t } from '#core/base'
import type { HostStatus } from '#core/observe'
import type { Config } from '#main/config'
import type { Handlers } from '#wire/handlers'
import type { ClusterUpdate } from '../clusters/live'
import type { ClustersModule } from '../clusters/module'
import type { DiagnosisModule } from '../diagnosis/module'
import { canFire } from '../engines'
import type { EnginesModule } from '../engines/module'
import type { ForesightModule } from '../foresight/module'
import type { HostsModule } from '../hosts/module'
import type { Module } from '../module'
import type { OperationsModule } from '../operations/module'
import type { LostWritesCounter } from '../operations/repair/lost-writes'
import { isReadOnly, runsForCommand } from '../options'
import { createHook } from '../platform/hook'
import type { ScrapeInput } from '../platform/metrics/families'
import type { PlatformModule } from '../platform/module'
import { badgeOf, BadgePublisher, type BadgeCluster } from './badge'
import { captureEvidence } from './captures'
import { CatchUp } from './catch-up'
import { alertOnFaults } from './console-alerts'
import { Evaluator, type EvaluatorPorts } from './evaluator'
import { Receivers, type Health } from './health'
import { ruleController, silenceController } from './health/controllers'
import { faultIdOf } from './health/receivers/dispatcher'
import { DELIVERIES_FILE, lastDeliveriesSchema } from './health/receivers/last-deliveries'
import { receiverResource } from './health/receivers/resource'
import { ruleResource } from './health/rule-resource'
import { silenceResource } from './health/silence-resource'
import type { Incidents } from './incidents'
import { Notifier } from './notifier'
import { reportHandlers } from './report/handlers'
import { knownSituation } from './situation'
import { createStatusJudge, reportStatus } from './status-report'
import { watchPolling } from './watchdog'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly operations: OperationsModule
  readonly engines: EnginesModule
  readonly foresight: ForesightModule
  readonly diagnosis: DiagnosisModule
  /** True for a managed cluster whose members all run on this machine. */
  readonly isSandbox: (clusterId: string) => boolean
}

export class AlertingModule implements Module {
  readonly hooks = {
    lab: createHook<Required<EvaluatorPorts>['lab']>(),
    maintenance: createHook<Required<EvaluatorPorts>['maintenance']>(),
    overdue: createHook<Required<EvaluatorPorts>['overdue']>(),
    disputes: createHook<Required<EvaluatorPorts>['disputes']>(),
    findings: createHook<Required<EvaluatorPorts>['findings']>(),
    withoutPlannedReboot: createHook<(status: HostStatus) => HostStatus>(),
    siteAlerts: createHook<() => readonly AlertState[]>(),
    siteStatuses: createHook<() => readonly BadgeCluster[]>(),
  }
  readonly evaluator: Evaluator
  readonly notifier: Notifier
  readonly health: Health
  readonly incidents: Incidents
  readonly receivers: Receivers
  readonly badge: BadgePublisher
  readonly catchUp: CatchUp
  readonly #modules: Needs
  /** Before the start, and for a command, the clusters of the configuration file are missing but not removed. */
  #knowsAllClusters = false
  #clockOffsetMs = 0
  #lostWrites: LostWritesCounter | null = null
  #stops: readonly (() => void)[] = []

  constructor(modules: Needs) {
    const { options, settings, ha, resources, clock } = modules.platform
    const { registry, live, recorder, describe, thresholds, pollIntervalMs } = modules.clusters
    this.#modules = modules
    this.notifier = new Notifier({
      options,
      settings: settings.get,
      nameOf: (id) => registry.get(id)?.name ?? id,
      find: (id) => this.incidents.find(id),
    })
    const silences = resources.of(silenceResource)
    this.evaluator = new Evaluator({
      nowMs: clock.expiry(() => silences.all().map(({ untilMs }) => untilMs)),
      recorder,
      describe,
      thresholds,
      pollIntervalMs,
      collections: resources,
      sharing: ha,
      cluster: registry.get,
      leadership: modules.clusters.leadership,
      mayBeImpaired: modules.clusters.sight.mayBeImpaired,
      graceMs: modules.clusters.sight.graceMs,
      maintenance: this.hooks.maintenance,
      lab: this.hooks.lab,
      hosts: (clusterId) =>
        modules.hosts.used.statusesFor(clusterId).map((each) => this.hooks.withoutPlannedReboot(each)),
      overdue: this.hooks.overdue,
      disputes: this.hooks.disputes,
      findings: this.hooks.findings,
      foreseen: (clusterId, days) => modules.foresight.outlook.issuesOf(clusterId, days),
      anomalies: modules.foresight.anomalies,
      onPlanned: (clusterId) => live.markPlannedChange(clusterId),
      notify: (incident, messages) => this.notifier.onAccount(incident, messages),
    })
    this.health = this.evaluator.health
    const isOwn = (clusterId: string): boolean => describe(clusterId) !== undefined
    resources.control(ruleResource, ruleController(this.health.rules, resources.clusters, isOwn))
    resources.control(silenceResource, silenceController(this.health, resources.clusters))
    this.incidents = this.evaluator.incidents
    this.catchUp = new CatchUp(modules, this.incidents)
    this.receivers = this.#openReceivers()
    resources.control(receiverResource, this.receivers.controller)
    this.badge = new BadgePublisher(
      () =>
        badgeOf(
          [...this.health.open(), ...this.hooks.siteAlerts()],
          [
            ...Array.from(this.#judged(live.lastPublishedView)).flatMap(({ info: { id, name, paused }, status }) =>
              paused ? [] : { id, name, status },
            ),
            ...this.hooks.siteStatuses(),
          ],
        ),
      options.onBadge,
    )
    this.health.onChange(() => this.badge.refresh())
    this.incidents.watch(() => this.badge.refresh())
    this.incidents.watch((incident) => this.notifier.onIncident(incident))
    this.#register()
  }

  handlers() {
    const { engines, engineMetrics } = this.#modules.engines
    const { options, startedAtMs } = this.#modules.platform
    const { registry, live, leadership, recorder, describe, thresholds } = this.#modules.clusters
    const isLive = !runsForCommand(options.mode)
    const applicableRules: Health['handlers']['health.rules'] = (scope) => {
      const [rules, { clusterId }] = [this.health.handlers['health.rules'](scope), scope]
      return rules.ok && clusterId !== undefined
        ? ok(
            rules.value.filter(({ code }) =>
              canFire(code, engines.attached(clusterId), this.#modules.hosts.members.inCluster(clusterId).length > 0),
            ),
          )
        : rules
    }
    const addSilence: Health['handlers']['silences.add'] = (...request) => {
      const added = this.health.handlers['silences.add'](...request)
      const warning = 'The silence cannot be saved. It is in force, but a restart ends it until the disk works again.'
      return added.ok && this.#modules.platform.disk?.isUnsaved('silences.json')
        ? ok({ ...added.value, warning })
        : added
    }
    const lostCommits: Handlers<typeof lostWritesContract>['incidents.lostCommits'] = async (
      { incidentId, member },
      { signal },
    ) => {
      const found = this.incidents.find(incidentId)
      if (!found.ok) return found
      // Members of several clusters may have the same name, so an account's id stands for its own commits, if any.
      const own = found.value.accounts?.find(
        ({ id, lostWrites = [] }) => id === incidentId && lostWrites.some(({ onHost }) => onHost && isListable(onHost)),
      )
      const listed = await this.#modules.operations.operations.lostCommits(own ?? found.value, member, signal)
      if (listed.ok) this.incidents.noteLossListed(found.value.id)
      return listed
    }
    const catchUp: Handlers<typeof incidentsContract>['incidents.catchUp'] = async ({ clusterId, sinceMs }) =>
      registry.get(clusterId) === null
        ? fail('not-found', t`There is no such cluster.`)
        : ok({ unread: await this.catchUp.complete(clusterId, sinceMs) })
    const suspicion: Handlers<typeof incidentsContract>['incidents.suspicion'] = ({ clusterId }) =>
      registry.get(clusterId) === null
        ? fail('not-found', t`There is no such cluster.`)
        : ok({
            atMs: this.#suspectedAtMs(clusterId),
            isReading:
              this.#modules.operations.operations.examiner.isPending(clusterId) ||
              this.#modules.diagnosis.clientErrors.awaitsLog(clusterId),
          })
    return {
      ...this.health.handlers,
      ...this.incidents.handlers,
      ...this.notifier.handlers,
      ...this.receivers.handlers,
      ...reportHandlers({
        options,
        recorder,
        incidents: this.incidents,
        evidenceOf: (incident) => this.#modules.diagnosis.causes.evidenceOf(incident),
        readActivity: (query) => this.#modules.diagnosis.readActivity(query),
        describe,
        thresholds,
        engineMetrics,
      }),
      'clusters.status': async () =>
        ok(
          await reportStatus({ registry, live, leadership, alerting: this, nowMs: options.nowMs, startedAtMs, isLive }),
        ),
      'health.rules': applicableRules,
      'incidents.catchUp': catchUp,
      'incidents.suspicion': suspicion,
      'logs.diagnose': async (request: LogFilesRequest) =>
        (await import('./log-files')).diagnoseLogFiles(request, options.nowMs()),
      'incidents.lostCommits': lostCommits,
      'silences.add': addSilence,
    }
  }

  configure(config: Config): void {
    this.receivers.configure(
      config.server,
      config.ha ? this.#modules.platform.ha : null,
      !('receivers' in config.written),
    )
  }

  start(): void {
    const { activeRecorder, registry } = this.#modules.clusters
    this.badge.refresh()
    this.#knowsAllClusters = !runsForCommand(this.#modules.platform.options.mode)
    const clusters = [...registry.list(), ...(this.#knowsAllClusters ? [] : registry.known().declared)]
    if (activeRecorder) this.evaluator.retainOnly([CONSOLE_ALERTS_ID, ...clusters.map(({ id }) => id)])
  }

  resume(): void {
    const { options, notices } = this.#modules.platform
    const { cadence } = this.#modules.clusters
    if (runsForCommand(options.mode)) return
    if (this.#modules.clusters.activeRecorder) {
      const { operations } = this.#modules.operations
      this.#lostWrites = operations.countLostWrites((...found) => this.incidents.recordWrites(...found))
      this.incidents.watchAccounts((incident) => this.#lostWrites?.onIncident(incident))
      this.incidents.reconstructed.subscribe((incident) => this.#lostWrites?.onIncident(incident))
    }
    this.#stops = [
      captureEvidence(this.incidents, this.health, this.#modules.diagnosis),
      alertOnFaults(notices, this.health),
      watchPolling({
        notices,
        nowMs: options.nowMs,
        pollIntervalMs: () => cadence.roundMs,
        hasPolledSince: (atMs) => this.evaluator.hasPolledSince(atMs, this.#modules.clusters.registry.list()),
        isLate: () => cadence.stretch > 1,
      }),
    ]
  }

  stop(): void {
    for (const stop of this.#stops) stop()
    this.#lostWrites?.close()
    this.catchUp.stop()
  }

  onWake(fromMs: number, toMs: number): void {
    this.evaluator.waking.onWake(fromMs, toMs)
    this.catchUp.onWake(fromMs, toMs)
  }

  onUpdate(update: ClusterUpdate): void {
    this.#followClock()
    if (this.#modules.clusters.activeRecorder)
      this.catchUp.onUpdate(update, () => this.evaluator.onClusterUpdate(update))
    if (update.changed) this.badge.onDerivation(update.derivation)
  }

  forget(clusterId: string, keepsHistory: boolean): void {
    this.evaluator.forget(clusterId, keepsHistory)
    this.catchUp.forget(clusterId)
    if (!keepsHistory) this.receivers.forget(clusterId)
  }

  close(): void {
    this.receivers.close()
  }

  /** The clock's listeners hear of a jump only after the first update that has the new time. */
  #followClock(): void {
    const byMs = this.#modules.platform.clock.offsetMs() - this.#clockOffsetMs
    if (byMs === 0) return
    this.#clockOffsetMs += byMs
    this.evaluator.onClockJump(byMs)
    this.catchUp.onClockJump(byMs)
  }

  #suspectedAtMs(clusterId: string): number | null {
    const { diagnosis, engines, platform } = this.#modules
    if (diagnosis.clientErrors.isInDoubt(clusterId)) return platform.options.nowMs()
    return engines.engines.attached(clusterId)?.observed.suspectedAtMs ?? null
  }

  *#judged(viewOf: (clusterId: string) => ScrapeInput['view']): Iterable<Required<ScrapeInput>> {
    const { registry } = this.#modules.clusters
    const judge = createStatusJudge({ alerting: this, isLive: true }, this.#modules.platform.options.nowMs())
    for (const info of registry.list()) {
      const view = viewOf(info.id)
      yield { info, view, alerts: this.health.open(info.id), status: view && judge(info, view).status }
    }
  }

  #openReceivers(): Receivers {
    const { options, directory, notices, resources } = this.#modules.platform
    const { secrets, nowMs, mode, mayRun = () => Promise.resolve(false) } = options
    const receivers = new Receivers({
      collections: resources,
      clusters: resources.clusters,
      secrets,
      nowMs,
      mayRun,
      cluster: this.#modules.clusters.registry.get,
      evidence: {
        isJudged: (clusterId) => {
          const cluster = this.#modules.clusters.registry.get(clusterId)
          return cluster ? cluster.paused || this.evaluator.isJudged(clusterId) : this.#knowsAllClusters
        },
        wasAbandoned: (alertId) => this.evaluator.wasAbandoned(alertId),
        unseenMembers: (clusterId) => this.#modules.engines.sharedIds.unseenIn(clusterId),
      },
      isSandbox: this.#modules.isSandbox,
      summaryOf: (clusterId) => this.evaluator.summaryOf(clusterId),
      incident: (id) => {
        const found = this.incidents.find(id)
        return found.ok ? untilRecovery(found.value) : null
      },
      hasPolledSince: (atMs) =>
        this.evaluator.hasPolledSince(atMs, this.#modules.clusters.registry.list()) &&
        !notices.faults().some(({ sentence }) => sentence.key === 'notice.config-incomplete'),
      deliveries: directory.document(DELIVERIES_FILE, lastDeliveriesSchema, []),
      onFailure: ({ id, name }, reason, severity = 'warning') =>
        reason === null
          ? notices.withdraw(faultIdOf(id))
          : notices.raise(faultIdOf(id), severity, 'notice.receiver-fails', { name, reason }, false),
    })
    if (isReadOnly(mode)) return receivers
    // A loss has a page of its own, so that of its incident ends with the fault.
    this.incidents.watch((incident) => receivers.onIncident(untilRecovery(incident)))
    this.health.onChange(() => receivers.sync(this.health.open()))
    receivers.sync(this.health.open())
    return receivers
  }

  #register(): void {
    const { platform, clusters, operations, engines } = this.#modules
    platform.hooks.judged.register(() => this.#judged(clusters.live.latestView))
    platform.metricSources.push(this.receivers)
    clusters.lists.subscribe(() => this.badge.listChanged())
    clusters.hooks.thresholds.register((clusterId, defaults) => this.health.thresholds(clusterId, defaults))
    clusters.cadence.demands.push((clusterId) => this.evaluator.needsUpdates(clusterId))
    if (clusters.activeRecorder) clusters.skipped.subscribe((round) => this.evaluator.onSkipped(round))
    clusters.hooks.isSettled.register((clusterId) => this.evaluator.isSettled(clusterId))
    clusters.hooks.inTransaction.register((publish) => {
      this.health.tick()
      this.evaluator.batch(publish)
    })
    if (clusters.activeRecorder)
      operations.operations.subscribe((run) => {
        this.evaluator.onRun(run)
        this.incidents.onRun(run)
      })
    this.incidents.contexts.verbsOf = async (clusterId) => {
      const offered = await operations.operations.verbs(clusterId)
      const accepts = await operations.operations.acceptedSettings(clusterId)
      return offered.ok
        ? offered.value.map((each) => (accepts && each.id === 'set' ? { ...each, accepts } : each))
        : null
    }
    this.incidents.contexts.controlledIdsOf = (clusterId) =>
      Object.keys(controlledServices(operations.settings.settings(clusterId).services))
    this.incidents.contexts.isReadOnly = (clusterId) => operations.settings.settings(clusterId).mode === 'read-only'
    this.incidents.contexts.latestRunOf = (clusterId) => operations.operations.latestRun(clusterId)
    this.incidents.contexts.situationOf = (snapshot) => knownSituation(clusters, operations, snapshot)
    this.incidents.contexts.leadershipOf = clusters.leadership.of
    this.incidents.contexts.isCatchingUp = (clusterId, seenAtMs) => this.catchUp.isUnread(clusterId, seenAtMs)
    this.incidents.contexts.isReadingFiles = (clusterId) => operations.operations.examiner.isPending(clusterId)
    engines.hooks.isOperating.register((clusterId) => isRunning(this.evaluator.runOf(clusterId) ?? { state: 'done' }))
    engines.idsChanging.subscribe((clusterId) =>
      this.incidents.recordPlannedChange(clusterId, platform.options.nowMs()),
    )
  }
}
