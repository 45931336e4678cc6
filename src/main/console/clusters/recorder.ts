/** Feeds every cluster update into history, alerting and incident tracking. */
import path from 'node:path'
import type { ClusterInfo } from '../../../contract/clusters'
import type { EngineMetric } from '../../../contract/engines'
import type { AlertState, healthContract } from '../../../contract/health'
import type { EventFilter, historyContract, RecordedEvent, SeriesPoints, SeriesQuery } from '../../../contract/history'
import { HOSTS_HISTORY_ID } from '../../../contract/hosts'
import {
  affectedClusterIds,
  type Incident,
  type IncidentNotification,
  type incidentsContract,
  type ReportLanguage,
} from '../../../contract/incidents'
import type { LoadSample } from '../../../contract/load'
import { isOperationInProgress } from '../../../contract/managed-change'
import { isRunning, type Run } from '../../../contract/plans'
import type { silencesContract } from '../../../contract/silences'
import type { Settings } from '../../../contract/system'
import { escapeControls, fail, ok, oneLine, type Result } from '../../../core/base'
import { shareOf, type HostFigures } from '../../../core/host'
import { isUnknown, type ClusterMoment, type Measured } from '../../../core/observation'
import {
  derive,
  samplesOfLag,
  withHostIssues,
  type HealthIssue,
  type HostStatus,
  type Sample,
  type LocalizedMessage,
} from '../../../core/observe'
import type { Handlers } from '../../../wire/handlers'
import { createTopic } from '../../../wire/topic'
import { Anomalies } from '../foresight/anomalies'
import { Backfill, type BackfillOptions } from './backfill'
import {
  consoleEvent,
  outlastsOperation,
  plannedEvent,
  recordedEvent,
  runEvent,
  switchoverEvent,
  type NewEvent,
} from './events'
import type { Happening } from './happenings'
import { HISTORY_FILE, type DataDirectory } from '../platform/data-directory'
import {
  Health,
  Receivers,
  type AlertPersistence,
  type AlertTransition,
  type OpenStoredList,
  type Sharing,
} from '../alerting/health'
import { groupsWithMetrics, historyHandlers, openHistory, type History } from './history'
import {
  explainsIssues,
  isHandingOver,
  Incidents,
  startingMemberIds,
  SwitchoverTracker,
  unexpectedIssues,
  type IncidentSnapshot,
  type RunProgress,
} from '../alerting/incidents'
import type { ClusterUpdate } from './live'
import { formatInEnglish, notificationText } from '../platform/messages'
import { type ConsoleOptions, isReadOnly } from '../options'
import { ENGINES } from '../engines/driver-table'
import { renderIncidentReport, type RecordedCluster } from '../alerting/report'
import type { Notices } from '../platform/system'

export interface RecorderOptions extends Pick<BackfillOptions, 'members' | 'thresholds'> {
  readonly options: ConsoleOptions
  readonly directory: Pick<DataDirectory, 'path' | 'historyFile' | 'isReadOnly'>
  readonly notices: Notices
  readonly settings: () => Settings
  /** Opens one of the user's stored alert settings. */
  readonly openStoredList: OpenStoredList
  readonly sharing?: Sharing
  readonly cluster: (clusterId: string) => ClusterInfo | null
  /** Returns a detached cluster whose history was retained. */
  readonly detached?: (clusterId: string) => Pick<ClusterInfo, 'name' | 'kind' | 'engine'> | undefined
  readonly pollIntervalMs: (clusterId: string) => number
  readonly lab: (clusterId: string) => IncidentSnapshot['lab']
  /** Returns the status of a cluster's hosts. */
  readonly hosts: (clusterId: string) => readonly HostStatus[]
  /** Returns the issues that are forecast within some days. */
  readonly foreseen?: (clusterId: string, days: number) => readonly HealthIssue[]
  /** Returns the issues of a cluster's answer. */
  readonly disputes?: (clusterId: string) => readonly HealthIssue[]
  /** Called when the user makes a change that may cause an election. */
  readonly onPlanned: (clusterId: string) => void
}

/** Used when history is unavailable: alerts then last only as long as the process. */
const NO_ALERT_PERSISTENCE: AlertPersistence = { open: () => [], save: () => true, resolved: () => [], at: () => [] }

/** Event kinds of changes that may cause an election. */
const PLANNED_CHANGE_KINDS = ['operation-members-changed', 'operation-options-changed', 'operation-shards-changed']

/** If the database is corrupt, full or cannot be opened, a notice is raised and the console runs without it. */
export class Recorder {
  readonly handlers: Handlers<
    typeof historyContract & typeof healthContract & typeof silencesContract & typeof incidentsContract
  >
  readonly health: Health
  readonly incidents: Incidents
  readonly receivers: Receivers
  private readonly dependencies: RecorderOptions
  private readonly history: History | null
  private readonly backfill: Backfill | null
  /** The latest summary, by cluster ID. */
  private readonly summaries = new Map<string, LocalizedMessage>()
  private readonly switchovers = new Map<string, SwitchoverTracker>()
  private readonly runs = new Map<string, RunProgress>()
  private readonly browsers = new Set<{ push(notification: IncidentNotification): void }>()
  private readonly happenings = createTopic<Happening>()
  private readonly anomalies = new Anomalies((clusterId) => this.engineMetrics(clusterId))
  private noticeIds: readonly string[] = []
  /** When observations were last evaluated for alerts. */
  private polledAtMs = 0

  constructor(dependencies: RecorderOptions) {
    this.dependencies = dependencies
    this.history = this.open()
    this.backfill =
      this.history &&
      new Backfill({
        history: this.history,
        members: dependencies.members,
        thresholds: dependencies.thresholds,
        nowMs: dependencies.options.nowMs,
        log: dependencies.options.log,
      })
    this.health = new Health({
      alerts: this.history?.alerts ?? NO_ALERT_PERSISTENCE,
      openStoredList: dependencies.openStoredList,
      sharing: dependencies.sharing,
      isKnown: (clusterId) => dependencies.cluster(clusterId) !== null,
      engineRules: (clusterId) => [
        ...new Set(
          ENGINES.flatMap(({ id, rules }) =>
            clusterId === null || this.describe(clusterId)?.kind === id ? rules : [],
          ),
        ),
      ],
      nowMs: dependencies.options.nowMs,
      isPaused: (clusterId) => dependencies.cluster(clusterId)?.paused ?? true,
      onTransition: (alert, transition) => {
        this.event(alertEvent(alert, transition, dependencies.options.nowMs()))
        this.happenings.publish({ alert, transition })
      },
    })
    this.incidents = this.openIncidents()
    this.handlers = {
      ...historyHandlers(this.history),
      ...this.health.handlers,
      ...this.incidents.handlers,
      'incidents.report': ({ incidentId, language }) => this.report(incidentId, language),
      'incidents.notifications': (_input, sink) => {
        this.browsers.add(sink)
        return ok(() => void this.browsers.delete(sink))
      },
    }
    this.receivers = this.openReceivers()
    this.history?.setRetention(dependencies.settings().retentionDays)
    this.history?.onStatus(() => this.syncHistoryNotices())
    this.syncHistoryNotices()
  }

  /** The listener is called synchronously, and must not throw. */
  subscribe(listener: (happening: Happening) => void): void {
    let isRestored = true
    this.incidents.watch((incident) => listener({ incident, isRestored }))
    isRestored = false
    this.happenings.subscribe(listener)
  }

  /** Records an update. Its events, alerts and incidents share one fsync. */
  onClusterUpdate(update: ClusterUpdate): void {
    this.happenings.publish({ update })
    this.batch(() => this.applyUpdate(update))
  }

  /** Commits everything that `work` records in one transaction, then notifies alert subscribers. */
  batch(work: () => void): void {
    this.health.batch(() => (this.history === null ? work() : this.history.batch(work)))
  }

  private applyUpdate({ moment, observations, events, derivation }: ClusterUpdate): void {
    const { clusterId } = moment
    for (const observation of observations) {
      this.backfill?.beforeRecord(observation)
      this.history?.record(observation, groupsWithMetrics(derivation))
    }
    this.history?.recordExpected(clusterId, moment.atMs, moment.expected)
    if (observations.length > 0) this.history?.recordSamples(clusterId, samplesOfLag(derivation))
    const switchovers = this.switchovers.get(clusterId) ?? new SwitchoverTracker()
    this.switchovers.set(clusterId, switchovers)
    const completed = derivation.state === 'behind' ? null : switchovers.step(moment, derivation)
    const lab = this.dependencies.lab(clusterId)
    // An injected fault is never part of an operation.
    const isFaulted = lab?.faults.some(
      ({ fault, sinceMs }) => fault.kind !== 'stopped' && sinceMs >= (this.runs.get(clusterId)?.run.startedAtMs ?? 0),
    )
    const [progress, firing] = [isFaulted ? undefined : this.runs.get(clusterId), () => this.firingKeys(clusterId)]
    const isOperating = progress !== undefined && explainsIssues(progress, derivation, firing())
    // Members are expected to go down while their cluster is deliberately stopped, so no events are recorded.
    if (!this.dependencies.cluster(clusterId)?.paused)
      this.recordEvents(
        events
          .filter((event) => !isOperating || outlastsOperation(event))
          .map(switchovers.phase === 'on-time' ? plannedEvent : recordedEvent),
      )
    if (completed !== null && !isOperating) this.event(switchoverEvent(completed, derivation))
    // While the console lags behind it has no new information, so no alert fires or resolves.
    if (derivation.state === 'behind') return
    const isChanging = isOperating || (lab !== null && isOperationInProgress(lab.operation))
    const isSuspended =
      isChanging || switchovers.phase === 'on-time' || this.dependencies.cluster(clusterId)?.paused !== false
    // They trigger nothing, so they bypass `event`.
    const anomalies = this.anomalies.observe(moment, derivation, isSuspended)
    this.history?.recordEvents(anomalies)
    const deviations = this.health.rule(clusterId, 'anomaly')?.enabled
      ? this.anomalies.issuesOf(moment, derivation.atMs)
      : []
    const withHosts = {
      ...derivation,
      issues: withHostIssues(
        [
          ...derivation.issues,
          ...this.foreseenIssues(clusterId),
          ...deviations,
          ...(this.dependencies.disputes?.(clusterId) ?? []),
        ],
        moment,
        this.dependencies.hosts(clusterId),
        this.dependencies.thresholds(clusterId),
      ),
    }
    if (isOperating) this.incidents.recordPlannedChange(clusterId, derivation.atMs)
    if (isChanging || completed !== null) this.dependencies.onPlanned(clusterId)
    this.summaries.set(clusterId, derivation.sentence)
    if (observations.length > 0) this.polledAtMs = this.dependencies.options.nowMs()
    const issues = isOperating
      ? unexpectedIssues(withHosts.issues, firing())
      : switchovers.unsuppressedIssues(withHosts.issues, () => this.health.open(clusterId))
    this.health.observe({ ...withHosts, issues }, startingMemberIds(lab))
    this.incidents.observe({
      moment,
      derivation: withHosts,
      events,
      alerts: this.health.open(clusterId),
      lab,
      ...(lab === null && { pollIntervalMs: this.dependencies.pollIntervalMs(clusterId) }),
      switchover: switchovers.phase,
      isHandingOver: progress !== undefined && isHandingOver(progress, derivation.atMs),
      changesOf: (sinceMs, untilMs) => this.anomalies.changesOf(moment, sinceMs, untilMs),
    })
  }

  private foreseenIssues(clusterId: string): readonly HealthIssue[] {
    const rule = this.health.rule(clusterId, 'runs-out')
    return (rule?.enabled && rule.limit && this.dependencies.foreseen?.(clusterId, rule.limit.value)) || []
  }

  private firingKeys(clusterId: string): ReadonlySet<string> {
    return new Set(this.health.open(clusterId).flatMap(({ phase, issueKey }) => (phase === 'firing' ? [issueKey] : [])))
  }

  /** Call it with each change of an operation's run. */
  onRun(run: Run): void {
    const [{ clusterId }, nowMs] = [run.plan, this.dependencies.options.nowMs()]
    const before = this.runs.get(clusterId)?.run
    this.runs.set(clusterId, { run, changedAtMs: nowMs })
    this.happenings.publish({ run })
    if (before !== undefined && isRunning(before) && !isRunning(run)) this.event(runEvent(run, nowMs))
  }

  /** Returns a recorded moment with all of its groups. */
  readonly past = (clusterId: string, atMs: number): Result<ClusterMoment, 'unavailable'> =>
    this.history?.fullMoment(clusterId, atMs) ??
    fail('unavailable', 'No history is being recorded.', 'See the notices for the cause.')

  event(event: NewEvent): void {
    this.recordEvents([event])
    if (event.clusterId === null || !PLANNED_CHANGE_KINDS.includes(event.kind)) return
    this.incidents.recordPlannedChange(event.clusterId, event.atMs)
    this.dependencies.onPlanned(event.clusterId)
  }

  private recordEvents(events: readonly NewEvent[]): void {
    this.history?.recordEvents(events)
    for (const event of events) this.happenings.publish({ event })
  }

  loadSample(clusterId: string, sample: LoadSample): void {
    this.history?.recordSamples(clusterId, loadSamples(sample))
    this.incidents.recordLoadSample(clusterId, sample)
  }

  recordHostMetrics(name: string, atMs: number, values: HostFigures): void {
    this.history?.recordSamples(HOSTS_HISTORY_ID, hostSamples(name, atMs, values))
  }

  /** Closes the open alerts and incidents of a cluster that was removed from the registry. Its history is retained. */
  detach(clusterId: string): void {
    const atMs = this.dependencies.options.nowMs()
    this.batch(() => {
      // An unregistered cluster counts as paused, which resolves its alerts.
      this.health.observe(derive({ clusterId, atMs, expected: [], observations: [] }, atMs))
      this.incidents.detach(clusterId, atMs)
      this.event(
        consoleEvent(
          'operation-cluster-detached',
          'event.cluster-detached',
          { atMs, clusterId },
          { cluster: this.describe(clusterId)?.name ?? clusterId },
        ),
      )
    })
    this.summaries.delete(clusterId)
    this.switchovers.delete(clusterId)
    this.runs.delete(clusterId)
    this.anomalies.forget(clusterId)
    this.history?.closeSegments(clusterId)
  }

  /** Deletes everything recorded for a cluster. */
  forget(clusterId: string): void {
    this.health.forget(clusterId)
    this.incidents.forget(clusterId, this.dependencies.options.nowMs())
    this.switchovers.delete(clusterId)
    this.runs.delete(clusterId)
    this.anomalies.forget(clusterId)
    this.receivers.forget(clusterId)
    this.summaries.delete(clusterId)
    this.backfill?.forget(clusterId)
    this.history?.forget(clusterId)
  }

  /**
   * Closes the alerts and incidents of all other clusters. Those of clusters removed while the console was down would
   * otherwise stay open forever.
   */
  retainOnly(clusterIds: readonly string[]): void {
    this.health.retainOnly(clusterIds)
    this.incidents.retainOnly(clusterIds, this.dependencies.options.nowMs())
  }

  /** Returns the newest matching events, or none if history is unavailable. */
  events(filter: EventFilter, limit: number, beforeId: number | null = null): readonly RecordedEvent[] {
    const found = this.history?.events(filter, beforeId, limit)
    return found?.ok === true ? found.value.events : []
  }

  /** Queries time series. Returns an empty list if history is unavailable. */
  series(query: SeriesQuery): readonly SeriesPoints[] {
    const found = this.history?.series(query)
    return found?.ok === true ? found.value : []
  }

  setRetentionDays(days: number): void {
    this.history?.setRetention(days)
  }

  /** Returns null if history is unavailable. */
  databaseBytes(): number | null {
    return this.history?.bytes() ?? null
  }

  close(): void {
    this.receivers.close()
    this.backfill?.close()
    this.history?.close()
  }

  private report(incidentId: string, language: ReportLanguage): Result<{ html: string }, 'not-found'> {
    const found = this.incidents.find(incidentId)
    if (!found.ok) return found
    const { version, nowMs } = this.dependencies.options
    const clusters = affectedClusterIds(found.value).map((id) => this.recordedCluster(id))
    return ok({
      html: renderIncidentReport({
        incident: found.value,
        clusters,
        language,
        version,
        nowMs: nowMs(),
        formatMessages: (messages) => notificationText(messages, language),
      }),
    })
  }

  private recordedCluster(id: string): RecordedCluster {
    const { name = id, engine = '' } = this.describe(id) ?? {}
    return {
      id,
      name,
      engine,
      thresholds: this.dependencies.thresholds(id),
      metrics: this.engineMetrics(id),
      moment: (atMs) => {
        const past = this.past(id, atMs)
        return past.ok ? past.value : null
      },
      series: (metrics, span, pointsMax) =>
        this.series({ clusterId: id, metrics: metrics as SeriesQuery['metrics'], nodeIds: null, ...span, pointsMax }),
    }
  }

  private engineMetrics(clusterId: string): readonly EngineMetric[] {
    const kind = this.describe(clusterId)?.kind
    return ENGINES.find(({ id }) => id === kind)?.metrics?.filter((each) => typeof each !== 'string') ?? []
  }

  private describe(clusterId: string): Pick<ClusterInfo, 'name' | 'kind' | 'engine'> | undefined {
    return this.dependencies.cluster(clusterId) ?? this.dependencies.detached?.(clusterId)
  }

  private openReceivers(): Receivers {
    const {
      openStoredList,
      notices,
      cluster,
      options: { secrets, nowMs, mode, mayRun = () => Promise.resolve(false) },
    } = this.dependencies
    const receivers = new Receivers({
      openStoredList,
      secrets,
      nowMs,
      mayRun,
      cluster,
      summaryOf: (clusterId) => this.summaries.get(clusterId),
      incident: (id) => {
        const found = this.incidents.find(id)
        return found.ok ? found.value : null
      },
      hasPolledSince: (atMs) =>
        this.polledAtMs > atMs || [...this.summaries.keys()].every((id) => cluster(id)?.paused !== false),
      onFailure: ({ id, name }, reason) =>
        reason === null
          ? notices.withdraw(`receiver-${id}`)
          : notices.raise(`receiver-${id}`, 'warning', 'notice.receiver-fails', { name, reason }),
    })
    if (isReadOnly(mode)) return receivers
    this.incidents.watch((incident) => receivers.onIncident(incident))
    this.health.onChange(() => receivers.sync(this.health.open()))
    receivers.sync(this.health.open())
    return receivers
  }

  private open(): History | null {
    const { options, directory, notices } = this.dependencies
    const { nativeBinding, nowMs, log } = options
    const opened = openHistory({
      file: directory.historyFile,
      nativeBinding,
      now: nowMs,
      log,
      formatMessage: formatInEnglish,
    })
    if (opened.ok) return opened.value
    log.error(`${opened.error.message} ${opened.error.hint ?? ''}`)
    notices.raise('notice.history.no-database', 'critical', 'notice.history.no-database', {}, false)
    return null
  }

  private openIncidents(): Incidents {
    const { history, health } = this
    return new Incidents({
      store: history?.incidents ?? null,
      seenUntilMs: (clusterId) => {
        const extent = history?.extent(clusterId)
        return extent?.ok === true ? extent.value.toMs : null
      },
      nameOf: (clusterId) => this.describe(clusterId)?.name,
      isSilenced: (clusterId, nodeId) => health.isSilenced(clusterId, nodeId, null),
      notifies: (clusterId, code) => health.rule(clusterId, code)?.notify === true,
      losses: {
        report: (issue, nodeId) => {
          const { clusterId, severity, sentence } = issue
          this.event({
            atMs: this.dependencies.options.nowMs(),
            clusterId,
            nodeId,
            kind: 'data-lost',
            severity,
            sentence,
          })
          return health.raise(issue)
        },
        amend: (alertId, issue) => health.amend(alertId, issue),
      },
      notify: (incident, messages) => this.notify(incident, messages),
    })
  }

  /** Notifies the desktop and the browsers. `name` is given for a cluster of a site. */
  notify({ id, clusterId, untilMs }: Incident, messages: readonly LocalizedMessage[], name?: string): void {
    const { settings, cluster, options } = this.dependencies
    if (!settings().notifications) return
    const notification = {
      title: oneLine(name ?? cluster(clusterId)?.name ?? clusterId),
      body: escapeControls(notificationText(messages, settings().language, options.locale)),
      clusterId,
      incidentId: id,
      critical: untilMs === null,
    }
    options.notify(notification)
    for (const browser of this.browsers) browser.push(notification)
  }

  /**
   * Mirrors the history status as notices. An error that blocks recording stays until it clears; a notice that a file
   * was moved aside can be dismissed.
   */
  private syncHistoryNotices(): void {
    const { notices, directory } = this.dependencies
    // In a directory that is only read, it was a copy that was moved aside.
    const messages = (this.history?.status().notices ?? []).map((each): LocalizedMessage =>
      directory.isReadOnly && each.key === 'notice.history.set-aside-corrupt'
        ? { key: 'notice.file-unreadable', parameters: { file: path.join(directory.path, HISTORY_FILE) } }
        : each,
    )
    for (const id of this.noticeIds) if (!messages.some(({ key }) => key === id)) notices.withdraw(id)
    for (const { key, parameters } of messages) {
      if (this.noticeIds.includes(key)) continue
      const isOver = key.startsWith('notice.history.set-aside') || key === 'notice.history.removed'
      notices.raise(key, isOver ? 'warning' : 'critical', key, parameters, isOver)
    }
    this.noticeIds = messages.map(({ key }) => key)
  }
}

/** Returns the event for an alert transition. It carries the alert's message, and its kind is the transition. */
function alertEvent(
  { clusterId, nodeId, severity, sentence }: AlertState,
  transition: AlertTransition,
  atMs: number,
): NewEvent {
  return {
    atMs,
    clusterId,
    nodeId,
    kind: transition,
    severity: transition === 'alert-fired' ? severity : 'info',
    sentence,
  }
}

const LOAD_NODE_ID = 'load'

function loadSamples(sample: LoadSample): readonly Sample[] {
  const { atMs, intervalMs, completed, errors, unknownOutcomes, p50Ms, p99Ms } = sample
  if (intervalMs <= 0) return []
  const perSecond = (count: number): number => (count * 1000) / intervalMs
  const values: readonly (readonly [Sample['metric'], number | null])[] = [
    ['load-operations-per-second', perSecond(completed)],
    ['load-p50-ms', p50Ms],
    ['load-p99-ms', p99Ms],
    ['load-errors-per-second', perSecond(errors)],
    ['load-unknown-per-second', perSecond(unknownOutcomes)],
  ]
  return values.flatMap(([metric, value]) => (value === null ? [] : [{ nodeId: LOAD_NODE_ID, metric, atMs, value }]))
}

function hostSamples(nodeId: string, atMs: number, values: HostFigures): readonly Sample[] {
  const { cpuShare, load, memory, disk, receivedPerSecond, sentPerSecond, clock } = values
  const measured: readonly (readonly [Sample['metric'], Measured<number>])[] = [
    ['host-cpu-share', cpuShare],
    ['host-load', load],
    ['host-memory-share', shareOf(memory)],
    ['host-disk-share', shareOf(disk)],
    ['host-received-per-second', receivedPerSecond],
    ['host-sent-per-second', sentPerSecond],
    ['host-clock-ms', isUnknown(clock) ? clock : clock.aheadMs],
  ]
  return measured.flatMap(([metric, value]) => (isUnknown(value) ? [] : [{ nodeId, metric, atMs, value }]))
}
