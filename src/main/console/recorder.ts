/** What is recorded and what is made of it: history and health, fed with everything that settles. */
import path from 'node:path'
import type { ClusterInfo } from '../../contract/clusters'
import type { AlertState, healthContract } from '../../contract/health'
import type { historyContract, SeriesPoints, SeriesQuery } from '../../contract/history'
import { HOSTS_HISTORY } from '../../contract/hosts'
import {
  clustersOf,
  type Incident,
  type IncidentNotification,
  type incidentsContract,
  type ReportLanguage,
} from '../../contract/incidents'
import type { LoadSample } from '../../contract/load'
import { isUnderWay } from '../../contract/operations'
import type { silencesContract } from '../../contract/silences'
import type { Settings } from '../../contract/system'
import { fail, ok, type Result } from '../../core/base'
import { shareOf, type HostFigures } from '../../core/host'
import { isUnknown, type ClusterMoment, type Measured } from '../../core/observation'
import { derive, samplesOfLag, withHostIssues, type HostWord, type Sample, type Sentence } from '../../core/observe'
import type { Handlers } from '../../wire/handlers'
import { Backfill, type BackfillOptions } from './backfill'
import { consoleEvent, plannedEvent, recordedEvent, switchoverEvent, type NewEvent } from './events'
import { Health, Receivers, type AlertPersistence, type AlertTransition, type KeptList } from './health'
import { groupsWithFigures, historyHandlers, openHistory, type History } from './history'
import { Incidents, startingIn, Switchovers, type Scene } from './incidents'
import type { Settled } from './live'
import { inWords, notificationText } from './words'
import type { ConsoleOptions } from './options'
import { ENGINES } from './engines/table'
import { reportOf, type RecordedCluster } from './report'
import type { Notices } from './system'

export interface RecorderOptions extends Pick<BackfillOptions, 'members' | 'thresholds'> {
  readonly options: ConsoleOptions
  readonly directory: string
  readonly notices: Notices
  readonly settings: () => Settings
  /** Opens what the user has set about alerts. */
  readonly kept: (name: 'alert-rules' | 'silences' | 'receivers') => KeptList
  readonly cluster: (clusterId: string) => ClusterInfo | null
  /** A cluster whose history was kept when it was detached. */
  readonly detached?: (clusterId: string) => Pick<ClusterInfo, 'name' | 'kind' | 'engine'> | undefined
  readonly lab: (clusterId: string) => Scene['lab']
  /** What the hosts of a cluster say. */
  readonly hosts: (clusterId: string) => readonly HostWord[]
  /** The user changes a cluster in a way that may cost an election. */
  readonly onPlanned: (clusterId: string) => void
}

/** Where history cannot be kept, alerts live as long as the console does. */
const NOT_KEPT: AlertPersistence = { open: () => [], save: () => true, resolved: () => [], at: () => [] }

/** Events of changes that may cost an election. */
const CHANGES = ['operation-members-changed', 'operation-options-changed', 'operation-shards-changed']

const HISTORY_FILE = 'history.db'

/** A database that is damaged, full or cannot be opened is told by a notice: the console runs without it. */
export class Recorder {
  readonly handlers: Handlers<
    typeof historyContract & typeof healthContract & typeof silencesContract & typeof incidentsContract
  >
  readonly health: Health
  readonly incidents: Incidents
  readonly receivers: Receivers
  private readonly given: RecorderOptions
  private readonly history: History | null
  private readonly backfill: Backfill | null
  /** The latest of each cluster. */
  private readonly sentences = new Map<string, Sentence>()
  private readonly switchovers = new Map<string, Switchovers>()
  private readonly browsers = new Set<{ push(notification: IncidentNotification): void }>()
  private noticeIds: readonly string[] = []

  constructor(given: RecorderOptions) {
    this.given = given
    this.history = this.open()
    this.backfill =
      this.history &&
      new Backfill({
        history: this.history,
        members: given.members,
        thresholds: given.thresholds,
        nowMs: given.options.nowMs,
        log: given.options.log,
      })
    this.health = new Health({
      alerts: this.history?.alerts ?? NOT_KEPT,
      kept: given.kept,
      isKnown: (clusterId) => given.cluster(clusterId) !== null,
      engineRules: (clusterId) => [
        ...new Set(
          ENGINES.flatMap(({ id, rules }) =>
            clusterId === null || this.describe(clusterId)?.kind === id ? rules : [],
          ),
        ),
      ],
      nowMs: given.options.nowMs,
      isPaused: (clusterId) => given.cluster(clusterId)?.paused ?? true,
      onTransition: (alert, kind) => this.event(alertEvent(alert, kind, given.options.nowMs())),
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
    this.history?.setRetention(given.settings().retentionDays)
    this.history?.onStatus(() => this.tellStatus())
    this.tellStatus()
  }

  /** Its events, alerts and incidents cost one wait for the disk. */
  settled(settled: Settled): void {
    this.together(() => this.take(settled))
  }

  /** What `work` records reaches the disk at its end, and then those who watch alerts hear of it. */
  together(work: () => void): void {
    this.health.together(() => (this.history === null ? work() : this.history.together(work)))
  }

  private take({ moment, observations, events, derivation }: Settled): void {
    const { clusterId } = moment
    for (const observation of observations) {
      this.backfill?.heard(observation)
      this.history?.record(observation, groupsWithFigures(derivation))
    }
    this.history?.recordExpected(clusterId, moment.atMs, moment.expected)
    if (observations.length > 0) this.history?.recordSamples(clusterId, samplesOfLag(derivation))
    const switchovers = this.switchovers.get(clusterId) ?? new Switchovers()
    this.switchovers.set(clusterId, switchovers)
    const completed = derivation.state === 'behind' ? null : switchovers.step(moment, derivation)
    // That members of a cluster go down while it is stopped on purpose is no news.
    if (!this.given.cluster(clusterId)?.paused)
      this.history?.recordEvents(events.map(switchovers.phase === 'on-time' ? plannedEvent : recordedEvent))
    if (completed !== null) this.event(switchoverEvent(completed, derivation))
    // A console that is behind knows nothing new: no alert begins or ends by that.
    if (derivation.state === 'behind') return
    const withHosts = {
      ...derivation,
      issues: withHostIssues(derivation.issues, moment, this.given.hosts(clusterId), this.given.thresholds(clusterId)),
    }
    const lab = this.given.lab(clusterId)
    if (completed !== null || (lab !== null && isUnderWay(lab.operation))) this.given.onPlanned(clusterId)
    this.sentences.set(clusterId, derivation.sentence)
    this.health.observe(
      { ...withHosts, issues: switchovers.unexcused(withHosts.issues, () => this.health.open(clusterId)) },
      startingIn(lab),
    )
    this.incidents.observe({
      moment,
      derivation: withHosts,
      events,
      alerts: this.health.open(clusterId),
      lab,
      switchover: switchovers.phase,
    })
  }

  /** A recorded moment with all of its groups. */
  readonly past = (clusterId: string, atMs: number): Result<ClusterMoment, 'unavailable'> =>
    this.history?.wholeMoment(clusterId, atMs) ??
    fail('unavailable', 'No history is being recorded.', 'The notices tell why.')

  event(event: NewEvent): void {
    this.history?.recordEvents([event])
    if (event.clusterId === null || !CHANGES.includes(event.kind)) return
    this.incidents.planned(event.clusterId, event.atMs)
    this.given.onPlanned(event.clusterId)
  }

  loadSample(clusterId: string, sample: LoadSample): void {
    this.history?.recordSamples(clusterId, loadSamples(sample))
    this.incidents.counted(clusterId, sample)
  }

  hostFigures(name: string, atMs: number, figures: HostFigures): void {
    this.history?.recordSamples(HOSTS_HISTORY, hostSamples(name, atMs, figures))
  }

  /** The cluster is off the list. Its open alerts and incidents end; all else stays. */
  detach(clusterId: string): void {
    const atMs = this.given.options.nowMs()
    this.together(() => {
      // A cluster that is not listed counts as paused, which resolves its alerts.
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
    this.sentences.delete(clusterId)
    this.switchovers.delete(clusterId)
    this.history?.breakOff(clusterId)
  }

  /** Removes everything recorded of a cluster. */
  forget(clusterId: string): void {
    this.health.forget(clusterId)
    this.incidents.forget(clusterId, this.given.options.nowMs())
    this.switchovers.delete(clusterId)
    this.receivers.forget(clusterId)
    this.sentences.delete(clusterId)
    this.backfill?.forget(clusterId)
    this.history?.forget(clusterId)
  }

  /** Alerts and incidents of clusters that went while the console was away would stay open for ever. */
  keepOnly(clusterIds: readonly string[]): void {
    this.health.keepOnly(clusterIds)
    this.incidents.keepOnly(clusterIds, this.given.options.nowMs())
  }

  /** Empty if nothing is being recorded. */
  series(query: SeriesQuery): readonly SeriesPoints[] {
    const found = this.history?.series(query)
    return found?.ok === true ? found.value : []
  }

  setRetentionDays(days: number): void {
    this.history?.setRetention(days)
  }

  /** Null if nothing is being recorded. */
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
    const { version, nowMs } = this.given.options
    const clusters = clustersOf(found.value).map((id) => this.recorded(id))
    return ok({
      html: reportOf({
        incident: found.value,
        clusters,
        language,
        version,
        nowMs: nowMs(),
        say: (sentences) => notificationText(sentences, language),
      }),
    })
  }

  private recorded(id: string): RecordedCluster {
    const { name = id, engine = '', kind } = this.describe(id) ?? {}
    return {
      id,
      name,
      engine,
      thresholds: this.given.thresholds(id),
      metrics: ENGINES.find((each) => each.id === kind)?.metrics?.filter((each) => typeof each !== 'string') ?? [],
      moment: (atMs) => {
        const past = this.past(id, atMs)
        return past.ok ? past.value : null
      },
      series: (metrics, span, pointsMax) =>
        this.series({ clusterId: id, metrics: metrics as SeriesQuery['metrics'], nodeIds: null, ...span, pointsMax }),
    }
  }

  private describe(clusterId: string): Pick<ClusterInfo, 'name' | 'kind' | 'engine'> | undefined {
    return this.given.cluster(clusterId) ?? this.given.detached?.(clusterId)
  }

  private openReceivers(): Receivers {
    const {
      kept,
      notices,
      cluster,
      options: { secrets, nowMs, onlyRecords, onlyLooks, mayRun = () => Promise.resolve(false) },
    } = this.given
    const receivers = new Receivers({
      kept: kept('receivers'),
      secrets,
      nowMs,
      mayRun,
      nameOf: (clusterId) => cluster(clusterId)?.name ?? null,
      sentenceOf: (clusterId) => this.sentences.get(clusterId),
      onFailure: ({ id, name }, reason) =>
        reason === null
          ? notices.withdraw(`receiver-${id}`)
          : notices.raise(`receiver-${id}`, 'warning', 'notice.receiver-fails', { name, reason }),
    })
    if (onlyRecords === true || onlyLooks === true) return receivers
    this.health.onChange(() => receivers.follow(this.health.open()))
    receivers.follow(this.health.open())
    return receivers
  }

  private open(): History | null {
    const { options, directory, notices } = this.given
    const { nativeBinding, nowMs, log } = options
    const opened = openHistory({ file: path.join(directory, HISTORY_FILE), nativeBinding, now: nowMs, log, inWords })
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
      notify: (incident, sentences) => this.notify(incident, sentences),
    })
  }

  private notify({ id, clusterId, untilMs }: Incident, sentences: readonly Sentence[]): void {
    const { settings, cluster, options } = this.given
    if (!settings().notifications) return
    const notification = {
      title: cluster(clusterId)?.name ?? clusterId,
      body: notificationText(sentences, settings().language, options.locale),
      clusterId,
      incidentId: id,
      critical: untilMs === null,
    }
    options.notify(notification)
    for (const browser of this.browsers) browser.push(notification)
  }

  /**
   * What keeps history from being recorded stays on screen until it is over; that a file was set aside can be
   * dismissed.
   */
  private tellStatus(): void {
    const { notices } = this.given
    const sentences = this.history?.status().notices ?? []
    for (const id of this.noticeIds) if (!sentences.some(({ key }) => key === id)) notices.withdraw(id)
    for (const { key, parameters } of sentences) {
      if (this.noticeIds.includes(key)) continue
      const isOver = key.startsWith('notice.history.set-aside') || key === 'notice.history.removed'
      notices.raise(key, isOver ? 'warning' : 'critical', key, parameters, isOver)
    }
    this.noticeIds = sentences.map(({ key }) => key)
  }
}

/** An alert in the list of events says what the alert says; its kind tells what became of it. */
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
  const figures: readonly (readonly [Sample['metric'], number | null])[] = [
    ['load-operations-per-second', perSecond(completed)],
    ['load-p50-ms', p50Ms],
    ['load-p99-ms', p99Ms],
    ['load-errors-per-second', perSecond(errors)],
    ['load-unknown-per-second', perSecond(unknownOutcomes)],
  ]
  return figures.flatMap(([metric, value]) => (value === null ? [] : [{ nodeId: LOAD_NODE_ID, metric, atMs, value }]))
}

function hostSamples(nodeId: string, atMs: number, figures: HostFigures): readonly Sample[] {
  const { cpuShare, load, memory, disk, receivedPerSecond, sentPerSecond, clock } = figures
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
