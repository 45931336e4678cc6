/** Evaluates every cluster update for events, alerts and incidents, in the transaction that records it. */
import { writeStateOf, type WriteState } from '#contract/availability'
import type { ClusterInfo } from '#contract/clusters'
import type { AlertState } from '#contract/health'
import type { Incident } from '#contract/incidents'
import { isOperationInProgress } from '#contract/managed-change'
import { isRunning, type Run } from '#contract/plans'
import { diff } from '#core/base'
import { unrecordedRestarts } from '#core/leadership'
import type { EngineRuleCode } from '#core/observation'
import {
  besideEvidence,
  ENTRY_FAILING,
  hostIssuesOf,
  isConfirmedByMember,
  isUntimed,
  unexcusedIssues,
  withHostIssues,
  type ClusterEvent,
  type Excuse,
  type HealthIssue,
  type HostStatus,
  type LocalizedMessage,
  type Thresholds,
} from '#core/observe'
import { createTopic } from '#wire/topic'
import {
  consoleEvent,
  outlastsOperation,
  plannedEvent,
  recordedEvent,
  runEvent,
  switchoverEvent,
  type NewEvent,
} from '../clusters/events'
import type { Happening } from './happenings'
import type { Leadership } from '../clusters/leadership'
import type { ClusterUpdate } from '../clusters/live'
import type { Recorder } from '../clusters/recorder'
import { ENGINES } from '../engines/driver-table'
import type { Anomalies } from '../foresight/anomalies'
import type { Resources } from '../platform/resources'
import type { ExpiryClock } from '../platform/time/clock'
import { Health, type AlertPersistence, type AlertTransition, type Sharing } from './health'
import {
  Incidents,
  RepeatedFailures,
  RunExcuses,
  startingMemberIds,
  SwitchoverTracker,
  type IncidentSnapshot,
} from './incidents'
import { Waking } from './waking'

export interface EvaluatorPorts {
  readonly recorder: Recorder
  readonly nowMs: ExpiryClock
  readonly thresholds: (clusterId: string) => Thresholds
  readonly anomalies: Anomalies
  readonly notify: (incident: Incident, messages: readonly LocalizedMessage[]) => void
  readonly collections: Pick<Resources, 'of'>
  readonly sharing?: Sharing
  readonly cluster: (clusterId: string) => ClusterInfo | null
  /** Also knows the detached clusters whose history was retained. */
  readonly describe: (clusterId: string) => Pick<ClusterInfo, 'name' | 'kind'> | undefined
  readonly pollIntervalMs: (clusterId: string) => number
  readonly lab: (clusterId: string) => IncidentSnapshot['lab']
  readonly leadership: Pick<Leadership, 'of' | 'add'>
  /** True while a cluster's silence or delay may be the console's own. */
  readonly mayBeImpaired?: (clusterId: string) => boolean
  /** Returns for how much longer a member's silence may be the console's own. */
  readonly graceMs?: (clusterId: string, memberId: string) => number
  /** Returns what the maintenance of hosts expects in a cluster, and the ids of the silences that stand for that. */
  readonly maintenance?: (clusterId: string) => {
    readonly excuses: readonly Excuse[]
    readonly silenceIds: readonly string[]
  }
  /** Returns the status of a cluster's hosts. */
  readonly hosts: (clusterId: string) => readonly HostStatus[]
  /** Returns the issues that are forecast within some days. */
  readonly foreseen?: (clusterId: string, days: number) => readonly HealthIssue[]
  /** Returns the open readiness findings. */
  readonly findings?: (clusterId: string) => readonly HealthIssue[]
  /** Returns the issue of a backup that is overdue. */
  readonly overdue?: (clusterId: string) => readonly HealthIssue[]
  /** Returns the issues of a cluster's answer. */
  readonly disputes?: (clusterId: string) => readonly HealthIssue[]
  /** Called when the user makes a change that may cause an election. */
  readonly onPlanned: (clusterId: string) => void
}

/** Used when history is unavailable: alerts then last only as long as the process. */
const NO_ALERT_PERSISTENCE: AlertPersistence = { open: () => [], save: () => true, resolved: () => [], at: () => [] }

/** Event kinds of changes that may cause an election. */
const PLANNED_CHANGE_KINDS = ['operation-members-changed', 'operation-options-changed', 'operation-shards-changed']

/** After this much observation, whatever is wrong with a cluster has at least a pending alert. */
const JUDGED_AFTER_MS = 10_000
/** A longer time between two updates, and one in which observations go stale, was not observed. */
const GAP_MS_MIN = 5_000
/** The election after the start of a managed cluster is no downtime, unless it takes longer. */
const FIRST_ELECTION_MS = 10_000
const ABANDONED_MAX = 1_000

export class Evaluator {
  readonly health: Health
  readonly incidents: Incidents
  readonly waking = new Waking()
  private readonly ports: EvaluatorPorts
  /** The latest summary, by cluster ID. */
  private readonly summaries = new Map<string, LocalizedMessage>()
  private readonly switchovers = new Map<string, SwitchoverTracker>()
  private readonly repeatedFailures = new Map<string, RepeatedFailures>()
  private readonly runs = new Map<string, RunExcuses>()
  private readonly happenings = createTopic<Happening>()
  /** Since when each cluster's state has been known, by the monotonic clock. */
  private readonly knownSinceMs = new Map<string, number>()
  /** Of the managed clusters that have accepted no write since their start. */
  private readonly startedAtMs = new Map<string, number>()
  /** Of the unobserved clusters that await no deadline: what their last evaluation rested on, apart from the polls. */
  private readonly settled = new Map<string, { readonly alerts: readonly AlertState[]; readonly unpolled: string }>()
  /** The ids of the latest alerts that ended without a recovery. */
  private abandoned: readonly string[] = []
  /** When observations were last evaluated for alerts. */
  private polledAtMs = 0

  constructor(ports: EvaluatorPorts) {
    this.ports = ports
    this.health = new Health({
      alerts: this.ports.recorder.history?.alerts ?? NO_ALERT_PERSISTENCE,
      collections: ports.collections,
      sharing: ports.sharing,
      isKnown: (clusterId) => ports.cluster(clusterId) !== null,
      engineRules: (clusterId) => [
        ...new Set(
          ENGINES.flatMap(({ id, rules }) =>
            clusterId === null || this.ports.describe(clusterId)?.kind === id ? rules : [],
          ),
        ),
      ],
      nowMs: ports.nowMs,
      isPaused: (clusterId) => ports.cluster(clusterId)?.paused ?? true,
      onTransition: (alert, transition) => {
        if (alert.isNoLongerObserved) this.abandoned = [...this.abandoned.slice(1 - ABANDONED_MAX), alert.id]
        this.ports.recorder.event(alertEvent(alert, transition, ports.nowMs()))
        if (transition === 'alert-acknowledged') this.incidents.onAcknowledged(alert)
        this.happenings.publish({ alert, transition })
      },
    })
    this.incidents = this.openIncidents()
    this.incidents.watchAccounts(({ clusterId, cause, cost: { leaderlessSinceMs }, judgement: { writes } }) => {
      const stored = ports.recorder.history?.writes
      if (leaderlessSinceMs !== null) stored?.backdate(clusterId, leaderlessSinceMs)
      else if (cause === ENTRY_FAILING && writes.state === 'stopped' && writes.sinceMs !== null)
        stored?.backdate(clusterId, writes.sinceMs, 'partial')
    })
    ports.recorder.recorded.subscribe((event) => this.onEvent(event))
  }

  /** The listener is called synchronously, and must not throw. */
  subscribe(listener: (happening: Happening) => void): void {
    let isRestored = true
    this.incidents.watchAccounts((incident) => listener({ incident, isRestored }))
    isRestored = false
    this.happenings.subscribe(listener)
  }

  /** Records an update. Its events, alerts and incidents share one fsync. */
  onClusterUpdate(update: ClusterUpdate): void {
    this.happenings.publish({ update })
    this.batch(() => {
      this.ports.recorder.recordObservations(update)
      this.evaluate(update)
    })
  }

  /** A round that found a quiet cluster unchanged counts as observed. */
  onSkipped(round: ClusterUpdate): void {
    const { moment, derivation } = round
    this.polledAtMs = this.ports.nowMs()
    this.recordWrites(moment, this.isImpaired(moment) ? 'unobserved' : writeStateOf(derivation))
    this.incidents.onSkipped(round)
  }

  /** True if an alert may fire or resolve although the members report nothing new. */
  needsUpdates(clusterId: string): boolean {
    if (this.health.hasOpen(clusterId) || this.incidents.hasOpen(clusterId)) return !this.isSettled(clusterId)
    const hosts = this.ports.hosts(clusterId)
    const isEnabled = (code: string): boolean => this.health.rule(clusterId, code)?.enabled === true
    return (
      isEnabled('anomaly') ||
      this.foreseenIssues(clusterId).length > 0 ||
      (hosts.length > 0 &&
        hostIssuesOf(clusterId, hosts, this.ports.thresholds(clusterId)).some(({ code }) => isEnabled(code)))
    )
  }

  /** True if the cluster is unobserved, all its alerts have fired, and only a poll can change them or its incidents. */
  isSettled(clusterId: string): boolean {
    const last = this.settled.get(clusterId)
    return (
      last !== undefined &&
      diff(last.alerts, this.health.open(clusterId)) === undefined &&
      last.unpolled === this.unpolledIssuesKey(clusterId)
    )
  }

  /** Commits everything that `work` records in one transaction, then notifies alert subscribers. */
  batch(work: () => void): void {
    this.health.batch(() => this.ports.recorder.batch(work))
  }

  summaryOf(clusterId: string): LocalizedMessage | undefined {
    return this.summaries.get(clusterId)
  }

  /** Also true if no cluster is being polled. */
  hasPolledSince(atMs: number, clusters: readonly ClusterInfo[]): boolean {
    return this.polledAtMs > atMs || clusters.every(({ paused }) => paused)
  }

  isJudged(clusterId: string): boolean {
    const forMs = performance.now() - (this.knownSinceMs.get(clusterId) ?? Infinity)
    return forMs >= JUDGED_AFTER_MS + this.ports.pollIntervalMs(clusterId)
  }

  wasAbandoned(alertId: string): boolean {
    return this.abandoned.includes(alertId)
  }

  runOf(clusterId: string): Run | undefined {
    return this.runs.get(clusterId)?.run
  }

  /** A planned change holds back alerts for some time, which must not depend on how the clock is set. */
  onClockJump(byMs: number): void {
    this.switchovers.clear()
    this.incidents.onClockJump(byMs)
    for (const each of this.runs.values()) each.onClockJump(byMs)
  }

  private evaluate({ moment, observations, events, derivation, quietMs = 0 }: ClusterUpdate): void {
    const { clusterId } = moment
    this.settled.delete(clusterId)
    if (this.waking.isReconnecting(clusterId, moment.observations, this.ports.nowMs())) return
    const isImpaired = this.isImpaired(moment)
    const isInDoubt = isUntimed(moment) && !derivation.issues.some(isConfirmedByMember)
    if (observations.length > 0 && (isImpaired || derivation.state !== 'behind')) this.polledAtMs = this.ports.nowMs()
    const switchovers = this.switchovers.get(clusterId) ?? new SwitchoverTracker()
    this.switchovers.set(clusterId, switchovers)
    const completed = derivation.state === 'behind' ? null : switchovers.step(moment, derivation)
    const lab = this.ports.lab(clusterId)
    // An injected fault is never part of an operation.
    const isFaulted = lab?.faults.some(
      ({ fault, sinceMs }) => fault.kind !== 'stopped' && sinceMs >= (this.runs.get(clusterId)?.run.startedAtMs ?? 0),
    )
    const operation = isFaulted ? undefined : this.runs.get(clusterId)?.step(moment, derivation)
    const planned = operation?.excuses ?? []
    // The cluster is as the run expects, so its events are no news.
    const isOperating =
      planned.length > 0 &&
      unexcusedIssues(derivation.issues, planned, moment, this.ports.thresholds(clusterId)).every(
        ({ key, code, severity }) =>
          (severity !== 'critical' && code !== 'node-failed') || this.firingKeys(clusterId).has(key),
      )
    const mayElect = planned.some(({ effect }) => effect === 'write-pause' || effect === 'hand-over')
    // Members are expected to go down while their cluster is deliberately stopped, so no events are recorded.
    if (!this.ports.cluster(clusterId)?.paused)
      this.ports.recorder.recordEvents(
        events
          .filter(({ kind, severity }) => !isInDoubt || (severity === 'info' && kind !== 'node-up'))
          .flatMap((event) => (isOperating ? duringOperation(event) : event))
          .map(switchovers.phase === 'on-time' ? plannedEvent : recordedEvent),
      )
    if (completed !== null && !isOperating) this.ports.recorder.event(switchoverEvent(completed, derivation))
    // While the console lags behind it has no new information, so no alert fires or resolves.
    if (derivation.state === 'behind') return this.recordWrites(moment, 'unobserved')
    const isConnecting = lab !== null && this.waking.isConnecting(clusterId, lab.nodes, performance.now())
    if (isConnecting && derivation.issues.some(({ code }) => code === 'not-observed')) return
    const writes = writeStateOf(derivation)
    if (lab?.phase === 'starting') this.startedAtMs.set(clusterId, performance.now())
    else if (writes === 'up') this.startedAtMs.delete(clusterId)
    const isStarting = performance.now() - (this.startedAtMs.get(clusterId) ?? -Infinity) < FIRST_ELECTION_MS
    this.recordWrites(moment, (writes === 'up' ? isImpaired : isStarting) ? 'unobserved' : writes)
    if (derivation.state === 'unknown' && !derivation.isOpaque) this.knownSinceMs.delete(clusterId)
    else if (!this.knownSinceMs.has(clusterId)) this.knownSinceMs.set(clusterId, performance.now())
    const isChanging = mayElect || (lab !== null && isOperationInProgress(lab.operation))
    const isSuspended =
      isChanging || isOperating || switchovers.phase === 'on-time' || this.ports.cluster(clusterId)?.paused !== false
    // They trigger nothing, so they bypass `event`.
    const anomalies = this.ports.anomalies.observe(moment, derivation, isSuspended || isImpaired)
    this.ports.recorder.history?.recordEvents(anomalies)
    const deviations = this.health.rule(clusterId, 'anomaly')?.enabled
      ? this.ports.anomalies.issuesOf(moment, derivation.atMs)
      : []
    const repeatedFailures = this.repeatedFailures.get(clusterId) ?? new RepeatedFailures()
    this.repeatedFailures.set(clusterId, repeatedFailures)
    const repeatsMax = this.health.rule(clusterId, 'repeated-failure')?.limit?.value ?? Infinity
    const withHosts = {
      ...derivation,
      issues: withHostIssues(
        [
          ...derivation.issues,
          ...this.foreseenIssues(clusterId),
          ...deviations,
          ...repeatedFailures.issues(clusterId, derivation.atMs, repeatsMax),
          ...(this.ports.overdue?.(clusterId) ?? []),
          ...(this.ports.disputes?.(clusterId) ?? []),
        ],
        moment,
        this.ports.hosts(clusterId),
        this.ports.thresholds(clusterId),
      ),
    }
    if (mayElect) this.incidents.recordPlannedChange(clusterId, derivation.atMs)
    if (isChanging || completed !== null) this.ports.onPlanned(clusterId)
    this.summaries.set(clusterId, besideEvidence(derivation.sentence, derivation.evidence?.sentence?.key))
    const excuses = [...planned, ...switchovers.excuses(), ...(isImpaired ? this.latePolls(moment) : [])]
    const issues = this.alertingIssues(withHosts.issues, excuses, moment)
    // Findings can page, but are no incident, which would change the cluster's state.
    const findings = (this.health.rule(clusterId, 'not-ready')?.enabled && this.ports.findings?.(clusterId)) || []
    this.limitMaintenanceSilences([...issues, ...findings], moment)
    const changed = this.health.observe(
      { ...withHosts, issues: [...issues, ...findings] },
      startingMemberIds(lab),
      isImpaired,
      quietMs,
    )
    // The members of a managed cluster report themselves what they have lost.
    const restarts = lab === null ? unrecordedRestarts(this.ports.leadership.of(clusterId)) : []
    if (restarts.length > 0) this.ports.leadership.add(clusterId, { kind: 'restarts-recorded' })
    this.incidents.observe({
      moment,
      restarts,
      rollsBack: this.engineRule(clusterId, 'rollback') !== undefined,
      abandoned: changed.filter(({ isNoLongerObserved }) => isNoLongerObserved),
      derivation: withHosts,
      events,
      alerts: this.health.open(clusterId).filter(({ code }) => code !== 'not-ready'),
      lab,
      quietMs,
      ...(lab === null && { pollIntervalMs: this.ports.pollIntervalMs(clusterId) }),
      switchover: switchovers.phase,
      excuses: switchovers.excuses(),
      isHandingOver: operation?.isHandingOver === true,
      repeatedFailures,
      leadership: {
        terms: () => this.ports.leadership.of(clusterId).terms,
        add: (claim) => this.ports.leadership.add(clusterId, { kind: 'claim', claim }),
      },
      deviationsBefore: (atMs) => this.ports.anomalies.deviationsBefore(moment, atMs),
    })
    if (derivation.state === 'unknown' && excuses.length === 0 && lab === null) this.noteIfSettled(derivation)
  }

  private noteIfSettled({ clusterId, atMs }: ClusterUpdate['derivation']): void {
    const alerts = this.health.open(clusterId)
    const isSettled =
      alerts.every(({ phase, seenAtMs }) => phase === 'firing' && seenAtMs === atMs) &&
      // The excuses of a maintenance expire.
      !this.ports.maintenance?.(clusterId).silenceIds.length &&
      this.incidents.isSettled(clusterId, atMs)
    if (isSettled) this.settled.set(clusterId, { alerts, unpolled: this.unpolledIssuesKey(clusterId) })
  }

  /** Changes when an issue that no poll brings begins, ends or changes its severity. */
  private unpolledIssuesKey(clusterId: string): string {
    const hosts = this.ports.hosts(clusterId)
    return [
      ...(hosts.length > 0 ? hostIssuesOf(clusterId, hosts, this.ports.thresholds(clusterId)) : []),
      ...this.foreseenIssues(clusterId),
      ...(this.ports.disputes?.(clusterId) ?? []),
    ]
      .map(({ key, severity }) => `${key} ${severity}`)
      .join()
  }

  /** An excuse never ends an alert that is firing. */
  private alertingIssues(
    issues: readonly HealthIssue[],
    excuses: readonly Excuse[],
    moment: ClusterUpdate['moment'],
  ): readonly HealthIssue[] {
    const unexcused = unexcusedIssues(issues, excuses, moment, this.ports.thresholds(moment.clusterId))
    if (unexcused.length === issues.length) return issues
    const firing = this.firingKeys(moment.clusterId)
    return issues.filter((issue) => firing.has(issue.key) || unexcused.includes(issue))
  }

  private latePolls({ clusterId, atMs, observations }: ClusterUpdate['moment']): Excuse[] {
    return observations.map(({ nodeId }) => ({
      effect: 'late-polls',
      memberIds: [nodeId],
      untilMs: atMs + (this.ports.graceMs?.(clusterId, nodeId) ?? Infinity),
    }))
  }

  private limitMaintenanceSilences(issues: readonly HealthIssue[], moment: ClusterUpdate['moment']): void {
    const { clusterId } = moment
    const { excuses = [], silenceIds = [] } = this.ports.maintenance?.(clusterId) ?? {}
    if (silenceIds.length === 0) return
    const issueKeys = unexcusedIssues(issues, excuses, moment, this.ports.thresholds(clusterId)).map(({ key }) => key)
    this.health.exempt(clusterId, { issueKeys, silenceIds })
  }

  private isImpaired(moment: ClusterUpdate['moment']): boolean {
    return isUntimed(moment) || this.ports.mayBeImpaired?.(moment.clusterId) === true
  }

  private recordWrites({ clusterId, atMs }: ClusterUpdate['moment'], state: WriteState): void {
    const gapMs = Math.max(GAP_MS_MIN, this.ports.thresholds(clusterId).staleAfterMs)
    this.ports.recorder.history?.writes.observe(
      clusterId,
      atMs,
      this.ports.cluster(clusterId)?.paused ? 'excluded' : state,
      gapMs,
    )
  }

  private foreseenIssues(clusterId: string): readonly HealthIssue[] {
    const rule = this.health.rule(clusterId, 'runs-out')
    return (rule?.enabled && rule.limit && this.ports.foreseen?.(clusterId, rule.limit.value)) || []
  }

  /** Returns the code of the engine's rule of that name; undefined if it has none. */
  private engineRule(clusterId: string, name: string): EngineRuleCode | undefined {
    const code = `${this.ports.describe(clusterId)?.kind ?? ''}.${name}` as const
    return this.health.rule(clusterId, code) ? code : undefined
  }

  private firingKeys(clusterId: string): ReadonlySet<string> {
    return new Set(this.health.open(clusterId).flatMap(({ phase, issueKey }) => (phase === 'firing' ? [issueKey] : [])))
  }

  /** Call it with each change of an operation's run. */
  onRun(run: Run): void {
    const [{ clusterId }, nowMs] = [run.plan, this.ports.nowMs()]
    const known = this.runs.get(clusterId)
    const before = known?.run
    const excuses = known?.run.plan.id === run.plan.id ? known : new RunExcuses(run, this.firingKeys(clusterId))
    excuses.onRun(run, nowMs)
    this.runs.set(clusterId, excuses)
    this.happenings.publish({ run })
    if (before !== undefined && isRunning(before) && !isRunning(run)) this.ports.recorder.event(runEvent(run, nowMs))
  }

  private onEvent(event: NewEvent): void {
    this.happenings.publish({ event })
    if (event.clusterId === null || !PLANNED_CHANGE_KINDS.includes(event.kind)) return
    this.incidents.recordPlannedChange(event.clusterId, event.atMs)
    this.ports.onPlanned(event.clusterId)
  }

  forget(clusterId: string, keepsHistory: boolean): void {
    if (keepsHistory) this.detach(clusterId)
    else {
      this.health.forget(clusterId)
      this.incidents.forget(clusterId, this.ports.nowMs())
    }
    for (const each of [
      this.summaries,
      this.settled,
      this.switchovers,
      this.repeatedFailures,
      this.runs,
      this.knownSinceMs,
      this.startedAtMs,
    ])
      each.delete(clusterId)
  }

  /** Closes the open alerts and incidents of a cluster that was removed from the registry. Its history is retained. */
  private detach(clusterId: string): void {
    const atMs = this.ports.nowMs()
    this.batch(() => {
      this.health.closeAll(clusterId)
      this.incidents.detach(clusterId, atMs)
      this.ports.recorder.event(
        consoleEvent(
          'operation-cluster-detached',
          'event.cluster-detached',
          { atMs, clusterId },
          { cluster: this.ports.describe(clusterId)?.name ?? clusterId },
        ),
      )
    })
  }

  /**
   * Closes the alerts and incidents of all other clusters. Those of clusters removed while the console was down would
   * otherwise stay open forever.
   */
  retainOnly(clusterIds: readonly string[]): void {
    this.health.retainOnly(clusterIds)
    this.incidents.retainOnly(clusterIds, this.ports.nowMs())
  }

  private openIncidents(): Incidents {
    const [{ health }, { history }] = [this, this.ports.recorder]
    return new Incidents({
      store: history?.incidents ?? null,
      seenUntilMs: (clusterId) => {
        const extent = history?.extent(clusterId)
        return extent?.ok === true ? extent.value.toMs : null
      },
      nameOf: (clusterId) => this.ports.describe(clusterId)?.name,
      isSilenced: (clusterId, nodeId) => health.isSilenced(clusterId, nodeId, null),
      notifies: (clusterId, code) => health.rule(clusterId, code)?.notify === true,
      losses: {
        report: (issue, { finding: { formerPrimaryId: nodeId }, isWipe }) => {
          const { clusterId, code, severity, sentence } = issue
          if (code !== 'data-lost') return health.raise(issue)
          this.ports.recorder.event({
            atMs: this.ports.nowMs(),
            clusterId,
            nodeId,
            kind: 'data-lost',
            severity,
            sentence,
          })
          const ownRule = isWipe && this.engineRule(clusterId, 'went-back')
          return health.raise(ownRule ? { ...issue, code: ownRule } : issue)
        },
        amend: (alertId, issue) => health.amend(alertId, issue),
      },
      notify: this.ports.notify,
    })
  }
}

/** A member that goes down or returns is no warning then, but its last report is found by that time. */
function duringOperation(event: ClusterEvent): ClusterEvent[] {
  if (event.kind === 'node-down' || event.kind === 'node-up') return [{ ...event, severity: 'info' }]
  return outlastsOperation(event) ? [event] : []
}

/** Returns the event for an alert transition. It carries the alert's message, and its kind is the transition. */
function alertEvent(
  { clusterId, nodeId, severity, sentence, isNoLongerObserved }: AlertState,
  transition: AlertTransition,
  atMs: number,
): NewEvent {
  return {
    atMs,
    clusterId,
    nodeId,
    kind: isNoLongerObserved ? 'alert-closed' : transition,
    severity: transition === 'alert-fired' || transition === 'alert-escalated' ? severity : 'info',
    sentence,
  }
}
