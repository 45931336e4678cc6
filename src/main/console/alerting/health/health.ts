/** The alerts of all clusters: a tracker for each, the contract handlers, and persistence. */
import type { EngineRule } from '#contract/engines'
import {
  CONSOLE_ALERTS_ID,
  isFiringUnsilenced,
  type AlertMember,
  type AlertRule,
  type AlertState,
  type healthContract,
} from '#contract/health'
import { SEVERITIES } from '#contract/receivers'
import { silenceEndMs, type Silence, type silencesContract } from '#contract/silences'
import { diff, fail, filterByName, ok, t, type Result } from '#core/base'
import {
  DEFAULT_THRESHOLDS,
  sharedRule,
  type ClusterDerivation,
  type HealthIssue,
  type Thresholds,
  unprovenEntryKeys,
} from '#core/observe'
import type { CommonErrorCode } from '#contract/define'
import type { CallContext, Handlers } from '#wire/handlers'
import { createTopic } from '#wire/topic'
import type { Resources } from '../../platform/resources'
import type { ExpiryClock } from '../../platform/time/clock'
import { Acknowledgements, type Sharing } from './acknowledgements'
import {
  abandon,
  createPendingAlert,
  withAlert,
  updateOpenAlerts,
  EMPTY_TRACKER,
  restoreTracker,
  stepAlerts,
  type AlertTracker,
} from './alerts'
import { noSuchRule, RuleRegistry } from './rule-registry'
import { ruleResource } from './rule-resource'
import { engineLimits, thresholdsOf } from './rules'
import { silenceResource } from './silence-resource'
import { Silences, type WantedSilence } from './silences'

/** Storage for alerts, such as the history's `alerts`. No method throws. */
export interface AlertPersistence {
  /** Returns the pending and firing alerts, as last saved. */
  open(): readonly AlertState[]
  /** Saves the current state of each alert, and the transition to it. */
  save(alerts: readonly AlertState[], atMs: number): unknown
  /** Newest first. */
  resolved(clusterId: string | null, sinceMs: number, limit: number): readonly AlertState[]
  /** Returns the alerts that were pending or firing at a past time, in their state at that time. */
  at(clusterId: string | null, atMs: number): readonly AlertState[]
}

export interface HealthPorts {
  readonly alerts: AlertPersistence
  readonly collections: Pick<Resources, 'of'>
  readonly sharing?: Sharing | undefined
  readonly isKnown: (clusterId: string) => boolean
  /** Returns the rules of a cluster's engine, or those of all engines for null. */
  readonly engineRules: (clusterId: string | null) => readonly EngineRule[]
  /** Console clock, milliseconds since 1970. */
  readonly nowMs: ExpiryClock
  /** True if the cluster was stopped on purpose, so no alerts are raised. */
  readonly isPaused: (clusterId: string) => boolean
  /** Called for the event list on each transition of an alert that has fired. */
  readonly onTransition: (alert: AlertState, kind: AlertTransition) => void
}

export type AlertTransition =
  | 'alert-fired'
  | 'alert-escalated'
  | 'alert-resolved'
  | 'alert-acknowledged'
  | 'alert-silenced'
  | 'alert-unsilenced'

/**
 * Each listener iterates over all open alerts, and a window receives all of them. From this many alerts on, publishing
 * is throttled.
 */
const STORM = { alerts: 50, publishIntervalMs: 1_000 } as const

const memberIdsKey = (alert: AlertState): string => alert.members.map(({ id }) => id).join()
const mostSevereFirst = (left: AlertState, right: AlertState): number =>
  Number(right.phase === 'firing') - Number(left.phase === 'firing') ||
  SEVERITIES.indexOf(right.severity) - SEVERITIES.indexOf(left.severity) ||
  right.sinceMs - left.sinceMs
const newestFirst = (left: AlertState, right: AlertState): number =>
  (right.firedAtMs ?? right.sinceMs) - (left.firedAtMs ?? left.sinceMs)

/** The issues that a maintenance does not expect, and that its silences of members therefore leave alone. */
interface Exemption {
  readonly issueKeys: readonly string[]
  readonly silenceIds: readonly string[]
}

export class Health {
  private readonly ports: HealthPorts
  private readonly trackers = new Map<string, AlertTracker>()
  private readonly listeners = new Set<() => void>()
  private readonly viewers = createTopic<void>()
  readonly rules: RuleRegistry
  readonly silences: Silences
  private readonly acknowledgements: Acknowledgements | undefined
  /** The members of each cluster, as they were last observed. */
  private readonly members = new Map<string, readonly AlertMember[]>()
  /** By cluster id. */
  private readonly exemptions = new Map<string, Exemption>()
  /** The silences that the open alerts were last matched against. */
  private activeSilences: readonly Silence[]
  /** A cache keyed by a rule map, which is replaced on each change. Clusters that share one may differ in `base`. */
  private readonly lastThresholds = new WeakMap<
    object,
    readonly { readonly base: Thresholds; readonly thresholds: Thresholds }[]
  >()
  private isBatching = false
  private hasUnpublishedChanges = false
  /** A failure has fired or escalated, so the listeners must not wait for the throttle. */
  private hasUrgentChange = false
  private lastPublishedAtMs = -Infinity
  /** The open alerts as of the last change, shared by all subscribers. */
  private published: readonly AlertState[] | null = null

  /** Restores the alerts that were open when the console last ran, without notifying again. */
  constructor(ports: HealthPorts) {
    this.ports = ports
    this.rules = new RuleRegistry(ports.collections.of(ruleResource), ports.engineRules)
    const { sharing } = ports
    this.silences = new Silences(ports.collections.of(silenceResource), ports.nowMs, () => this.applySilences())
    this.acknowledgements = sharing && new Acknowledgements(sharing, () => this.applyAcknowledgements())
    const left = ports.alerts.open()
    this.silences.migrateLegacySilences(left)
    this.activeSilences = this.silences.active()
    const open = left.map((alert) => ({ ...alert, silencedUntilMs: silenceEndMs(this.activeSilences, alert) }))
    for (const clusterId of new Set(open.map((alert) => alert.clusterId)))
      this.trackers.set(clusterId, restoreTracker(open.filter((alert) => alert.clusterId === clusterId)))
  }

  readonly handlers = {
    'health.list': ({ clusterId, resolvedSinceMs, limit }) => {
      const resolved = resolvedSinceMs === null ? [] : this.ports.alerts.resolved(clusterId, resolvedSinceMs, limit)
      return ok([...this.open(clusterId ?? undefined), ...resolved].sort(newestFirst).slice(0, limit))
    },
    'health.at': ({ clusterId, atMs }) => ok([...this.ports.alerts.at(clusterId, atMs)].sort(mostSevereFirst)),
    'health.acknowledge': ({ alertId, note }, context?: CallContext) => {
      const found = this.open().find(({ id }) => id === alertId)
      if (found === undefined)
        return fail('not-found', t`There is no such open alert.`, t`The alert may already have been resolved.`)
      const alert = {
        ...found,
        acknowledged: { atMs: this.ports.nowMs(), note, ...(context && { by: context.caller.name }) },
      }
      this.updateAlerts(alert.clusterId, [alert])
      this.acknowledgements?.add(alert)
      this.ports.onTransition(alert, 'alert-acknowledged')
      this.publishChange()
      return ok(null)
    },
    'health.rules': ({ clusterId = null }) =>
      this.rejectUnknownCluster(clusterId) ?? ok([...this.rules.rulesFor(clusterId).values()]),
    'health.setRule': ({ clusterId = null, code, ...change }) =>
      this.rejectUnknownCluster(clusterId) ?? this.rules.change(clusterId, code, change),
    'health.resetRule': ({ clusterId = null, code }) =>
      this.rejectUnknownCluster(clusterId) ?? this.rules.change(clusterId, code, null),
    'health.ruleSet': ({ clusterId }) => ok(this.rules.setOf(clusterId)),
    'health.useRuleSet': ({ clusterId, set }) =>
      this.rejectUnknownCluster(clusterId) ?? this.rules.useSet(clusterId, set),
    'silences.list': () => ok(this.silences.listable()),
    'silences.add': ({ replaces, ...wanted }, context?: CallContext) => {
      const previous = this.silences.unexpired().find(({ id }) => id === replaces)
      return this.silence(wanted, previous, context?.caller.name)
    },
    'silences.end': ({ silenceId }) => this.silences.end(silenceId),
    'silences.watch': (_input, sink) => {
      let lastPublished = this.silences.list()
      sink.push(lastPublished)
      return ok(
        this.onChange(() => {
          if (lastPublished !== this.silences.list()) sink.push((lastPublished = this.silences.list()))
        }),
      )
    },
    'health.watch': (_input, sink) => {
      sink.push(this.open())
      return ok(this.viewers.subscribe(() => sink.push((this.published ??= Object.freeze(this.open())))))
    },
  } satisfies Handlers<typeof healthContract & typeof silencesContract>

  /**
   * Evaluates the current state of a cluster. Call it for each new derivation, and each second if there is none.
   * `starting` lists the members whose process the console is starting. Returns the alerts that have changed.
   */
  observe(
    derivation: ClusterDerivation,
    starting: readonly string[] = [],
    isImpaired = false,
    quietMs = 0,
  ): readonly AlertState[] {
    const { clusterId, issues, state, topology } = derivation
    const atMs = derivation.atMs
    this.members.set(clusterId, topology.nodes)
    this.tick()
    const before = this.trackers.get(clusterId) ?? EMPTY_TRACKER
    const stale = new Set(topology.nodes.flatMap((node) => (node.stale ? [node.id] : [])))
    const { tracker, changed, fired } = stepAlerts(before, {
      clusterId,
      atMs,
      quietMs,
      issues,
      rules: this.rules.rulesFor(clusterId),
      paused: this.ports.isPaused(clusterId),
      about: (issue) => this.about(issue),
      isExpected: ({ code, nodeId }) =>
        code === 'node-failed'
          ? starting.includes(nodeId ?? '')
          : starting.length > 0 && sharedRule(code)?.isExpectedAtStart === true,
      canEvaluate: ({ code, issueKey, nodeId, peerId, phase, severity }) => {
        // Warnings are withheld while the console's timing proves nothing, so their time pauses and does not restart.
        if (isImpaired && phase === 'pending' && severity !== 'critical' && code !== 'node-failed') return false
        // A member that is down reports no metric, which is not a return below the limit.
        if (
          phase === 'firing' &&
          peerId === null &&
          this.rule(clusterId, code)?.limit &&
          issues.some((each) => each.code === 'node-failed' && each.nodeId === nodeId)
        )
          return false
        // An unobserved member has not recovered, so a firing alert stays. A pending alert has lost its evidence.
        if (
          phase === 'firing' &&
          topology.nodes.some(({ id, isUnobserved }) => isUnobserved && (id === nodeId || id === peerId))
        )
          return false
        // Only a probe that succeeds shows that an entry point has recovered.
        if (phase === 'firing' && unprovenEntryKeys(derivation).includes(issueKey)) return false
        // While nothing responds, not even a member's absence from the list means anything.
        if (phase === 'firing' && state === 'unknown' && !topology.nodes.some((each) => each.reachability === 'ok'))
          return false
        if (nodeId !== null && stale.has(nodeId)) return false
        return peerId !== null
          ? !stale.has(peerId)
          : nodeId !== null || state !== 'unknown' || derivation.isOpaque === true
      },
    })
    this.trackers.set(clusterId, tracker)
    this.acknowledgements?.prune(clusterId, tracker.open, changed, atMs)
    if (changed.length === 0) return changed
    for (const alert of changed)
      if (alert.acknowledged === null && before.open.get(alert.issueKey)?.alert.acknowledged)
        this.acknowledgements?.withdraw(alert)
    // A change of text alone is published, but not saved as a transition.
    const transitions = changed.filter((alert) => {
      const previous = before.open.get(alert.issueKey)?.alert
      return (
        previous?.phase !== alert.phase ||
        previous.severity !== alert.severity ||
        previous.needsAcknowledgement !== alert.needsAcknowledgement ||
        previous.silencedUntilMs !== alert.silencedUntilMs ||
        memberIdsKey(previous) !== memberIdsKey(alert)
      )
    })
    // Clusters go out of sight by the hundred, which is what the throttle is for.
    this.hasUrgentChange ||= transitions.some(({ phase, code }) => phase === 'firing' && code !== 'not-observed')
    if (transitions.length > 0) this.ports.alerts.save(transitions, atMs)
    for (const alert of transitions) {
      const previous = before.open.get(alert.issueKey)?.alert
      if (alert.phase === 'resolved' && alert.firedAtMs !== null) this.ports.onTransition(alert, 'alert-resolved')
      else if (previous?.phase === 'firing' && previous.severity !== 'critical' && alert.severity === 'critical')
        this.ports.onTransition(alert, 'alert-escalated')
    }
    for (const alert of fired) {
      this.ports.onTransition(alert, 'alert-fired')
    }
    this.applyAcknowledgements()
    this.publishChange()
    return changed
  }

  /**
   * Fires an alert about something that has happened, and that no observation undoes. It stays until it is
   * acknowledged, and a repetition until then gets a numbered key. Returns null if its rule is disabled.
   */
  raise(issue: HealthIssue): AlertState | null {
    const [{ clusterId, code }, atMs] = [issue, this.ports.nowMs()]
    if (this.rule(clusterId, code)?.enabled !== true) return null
    const tracker = this.trackers.get(clusterId) ?? EMPTY_TRACKER
    let { key } = issue
    for (let count = 2; tracker.open.get(key)?.alert.acknowledged === null; count += 1) key = `${issue.key}#${count}`
    const earlier = tracker.open.get(key)?.alert
    const alert: AlertState = {
      ...createPendingAlert({ ...issue, key }, atMs),
      ...this.about(issue),
      phase: 'firing',
      firedAtMs: atMs,
      needsAcknowledgement: true,
    }
    const changed: AlertState[] = earlier ? [{ ...earlier, phase: 'resolved', resolvedAtMs: atMs }, alert] : [alert]
    this.trackers.set(clusterId, withAlert(tracker, alert))
    this.acknowledgements?.prune(clusterId, new Map([...tracker.open].filter(([each]) => each !== key)), changed, atMs)
    this.ports.alerts.save(changed, atMs)
    for (const each of changed) this.ports.onTransition(each, each === alert ? 'alert-fired' : 'alert-resolved')
    this.applyAcknowledgements()
    this.publishChange()
    return alert
  }

  /** Updates the texts of an alert that `raise` has fired, if it is still open. */
  amend(alertId: string, { clusterId, sentence, advice }: HealthIssue): void {
    const alert = this.open(clusterId).find(({ id }) => id === alertId)
    if (alert === undefined || (alert.advice === advice && diff(alert.sentence, sentence) === undefined)) return
    this.updateAlerts(clusterId, [{ ...alert, sentence, advice }])
    this.publishChange()
  }

  /**
   * Fires an alert about the console itself at once, or resolves it if `issue` is null. `key` tells those of one code
   * apart.
   */
  setConsoleIssue(
    code: string,
    issue: Pick<AlertState, 'severity' | 'sentence' | 'cause' | 'advice'> | null,
    key = code,
  ): void {
    const [clusterId, atMs, open] = [CONSOLE_ALERTS_ID, this.ports.nowMs(), this.open(CONSOLE_ALERTS_ID)]
    const before = open.find((each) => each.issueKey === key)
    const about = { clusterId, code, nodeId: null, peerId: null, members: [] }
    const alert: AlertState | undefined =
      issue === null
        ? before && { ...before, phase: 'resolved', resolvedAtMs: atMs }
        : {
            ...about,
            id: `${clusterId}/${key}/${atMs}`,
            issueKey: key,
            phase: 'firing',
            sinceMs: atMs,
            firedAtMs: atMs,
            resolvedAtMs: null,
            by: [],
            acknowledged: null,
            silencedUntilMs: silenceEndMs(this.activeSilences, about),
            ...before,
            ...issue,
            seenAtMs: atMs,
          }
    if (alert === undefined) return
    this.trackers.set(clusterId, restoreTracker([...open.filter((each) => each !== before), alert]))
    this.ports.alerts.save([alert], atMs)
    if (alert.phase !== before?.phase) this.ports.onTransition(alert, issue ? 'alert-fired' : 'alert-resolved')
    this.publishChange()
  }

  /**
   * Publishes all changes made by `work` once, at its end. In an alert storm this may be deferred to a later call, so
   * call it on every tick.
   */
  batch(work: () => void): void {
    if (this.isBatching) return work()
    this.isBatching = true
    try {
      work()
    } finally {
      this.isBatching = false
      if (this.hasUnpublishedChanges && !this.isThrottled()) this.publishChange()
      else if (this.hasUrgentChange) this.tellListeners()
    }
  }

  /** Returns the pending and firing alerts, most severe first. */
  open(clusterId?: string): readonly AlertState[] {
    const selectedTrackers =
      clusterId === undefined ? [...this.trackers.values()] : [this.trackers.get(clusterId) ?? EMPTY_TRACKER]
    return selectedTrackers
      .flatMap((tracker) => [...tracker.open.values()].map(({ alert }) => alert))
      .sort(mostSevereFirst)
  }

  hasOpen(clusterId: string): boolean {
    return (this.trackers.get(clusterId) ?? EMPTY_TRACKER).open.size > 0
  }

  /**
   * Returns the thresholds for derivation, so that issues appear at the rules' limits. Returns the same object while
   * they are unchanged.
   */
  thresholds(clusterId: string, base = DEFAULT_THRESHOLDS): Thresholds {
    const byCode = this.rules.rulesFor(clusterId)
    const known = this.lastThresholds.get(byCode) ?? []
    const last = known.find((each) => diff(each.base, base) === undefined)
    if (last !== undefined) return last.thresholds
    const rules = [...byCode.values()]
    const thresholds = { ...thresholdsOf(rules, base), ...engineLimits(this.ports.engineRules(clusterId), rules) }
    this.lastThresholds.set(byCode, [{ base, thresholds }, ...known])
    return thresholds
  }

  /** Returns the effective rule for a cluster; null if no rule has this code. */
  rule(clusterId: string, code: string): AlertRule | null {
    return this.rules.rulesFor(clusterId).get(code) ?? null
  }

  /**
   * Returns whether an alert of this rule about this member would be silenced now. Null matches only silences that name
   * no member, or no rule.
   */
  isSilenced(clusterId: string, nodeId: string | null, code: string | null): boolean {
    return (
      silenceEndMs(this.activeSilences, {
        clusterId,
        code,
        peerId: null,
        members: this.resolveMembers(clusterId, nodeId === null ? [] : [nodeId]),
      }) !== null
    )
  }

  /** Takes effect with the cluster's next `observe`. */
  exempt(clusterId: string, exemption: Exemption): void {
    this.exemptions.set(clusterId, exemption)
  }

  /** Adds a silence, or changes `previous`. */
  silence(wanted: WantedSilence, previous: Silence | undefined, by?: string): Result<Silence, CommonErrorCode> {
    if (wanted.rule !== null && !this.rules.rulesFor(null).has(wanted.rule))
      return noSuchRule(wanted.rule, this.rules.rulesFor(wanted.clusterId).values())
    const members = this.rejectUnknownCluster(wanted.clusterId) ?? this.spelled(wanted, previous)
    return members.ok ? this.silences.put({ ...wanted, members: members.value }, previous, by) : members
  }

  /** Returns the names as the members spell them. A mistyped one would silence nothing, and go unnoticed. */
  private spelled(
    { clusterId, members }: WantedSilence,
    previous?: Silence,
  ): Result<readonly string[], 'invalid-input'> {
    const known = clusterId === null ? [...this.members.values()].flat() : this.membersOf(clusterId)
    if (known.length === 0) return ok(members)
    // A member that has left may still have an alert, or be in the silence that is changed.
    const names = [
      ...[...known, ...this.open(clusterId ?? undefined).flatMap(({ members }) => members)].flatMap(({ id, name }) => [
        id,
        name,
      ]),
      ...(previous?.clusterId === clusterId ? previous.members : []),
    ]
    const found = members.map((member) => filterByName(names, member, (name) => [name]))
    const missing = members.filter((_, index) => found[index]?.length === 0).join(', ')
    if (missing === '') return ok([...new Set(found.flat())])
    return clusterId === null
      ? fail(
          'invalid-input',
          t`No monitored cluster has a member named ${missing}.`,
          t`Check the spelling, or specify the member’s cluster.`,
        )
      : fail(
          'invalid-input',
          t`The cluster has no member ${missing}.`,
          t`Choose from: ${known.map(({ name }) => name).join(', ')}.`,
        )
  }

  /** Empty until the cluster is observed. */
  membersOf(clusterId: string): readonly AlertMember[] {
    return this.members.get(clusterId) ?? []
  }

  /** Activates and expires silences. Call it each second. */
  tick(): void {
    const inForce = this.silences.active()
    if (inForce.length !== this.activeSilences.length || inForce.some((each, i) => each !== this.activeSilences[i]))
      this.applySilences()
  }

  /** Subscribes to changes of alerts and silences. */
  onChange(listener: () => void): () => void {
    this.listeners.add(listener)
    return () => this.listeners.delete(listener)
  }

  /** Resolves the alerts of a removed cluster. Call it before its history is deleted. */
  forget(clusterId: string): void {
    this.rules.forget(clusterId)
    this.acknowledgements?.forget(clusterId)
    this.closeAll(clusterId)
  }

  /** Ends the alerts of a cluster that is no longer observed. */
  closeAll(clusterId: string): void {
    const atMs = this.ports.nowMs()
    const ended = this.open(clusterId).map((alert) => abandon(alert, atMs))
    this.trackers.delete(clusterId)
    this.members.delete(clusterId)
    if (ended.length > 0) this.ports.alerts.save(ended, atMs)
    for (const alert of ended) if (alert.firedAtMs !== null) this.ports.onTransition(alert, 'alert-resolved')
    this.publishChange()
  }

  /**
   * Resolves the alerts of all other clusters, at startup. Their rules and silences stay, because a cluster may be
   * missing only until its stored entry is corrected.
   */
  retainOnly(clusterIds: readonly string[]): void {
    const retained = new Set(clusterIds)
    for (const clusterId of [...this.trackers.keys()]) if (!retained.has(clusterId)) this.closeAll(clusterId)
  }

  /** Returns null if the cluster is known or `clusterId` is null. */
  private rejectUnknownCluster(clusterId: string | null): Result<never, CommonErrorCode> | null {
    return clusterId === null || this.ports.isKnown(clusterId)
      ? null
      : fail('not-found', t`There is no such cluster.`, t`The cluster may have been removed.`)
  }

  private resolveMembers(clusterId: string, ids: readonly string[]): AlertMember[] {
    const known = this.members.get(clusterId) ?? this.open(clusterId ?? undefined).flatMap(({ members }) => members)
    return ids.map((id) => ({ id, name: known.find((each) => each.id === id)?.name ?? id }))
  }

  private silencesFor(clusterId: string, issueKey: string): readonly Silence[] {
    const exemption = this.exemptions.get(clusterId)
    if (!exemption?.issueKeys.includes(issueKey)) return this.activeSilences
    // A cluster that goes down with its host is silenced as a whole, which the user has accepted by a waiver.
    return this.activeSilences.filter(({ id, members }) => members.length === 0 || !exemption.silenceIds.includes(id))
  }

  private about({
    key,
    clusterId,
    code,
    nodeId,
    peerId,
    nodeIds,
  }: HealthIssue): Pick<AlertState, 'members' | 'silencedUntilMs'> {
    const members = this.resolveMembers(clusterId, nodeIds ?? [nodeId, peerId].filter((id) => id !== undefined))
    return {
      members,
      silencedUntilMs: silenceEndMs(this.silencesFor(clusterId, key), {
        clusterId,
        code,
        peerId: peerId ?? null,
        members,
      }),
    }
  }

  private applySilences(): void {
    this.activeSilences = this.silences.active()
    for (const clusterId of this.trackers.keys()) {
      const changes = this.open(clusterId).flatMap((previous) => {
        const silencedUntilMs = silenceEndMs(this.silencesFor(clusterId, previous.issueKey), previous)
        return silencedUntilMs === previous.silencedUntilMs
          ? []
          : [{ was: previous, alert: { ...previous, silencedUntilMs } }]
      })
      if (changes.length > 0)
        this.updateAlerts(
          clusterId,
          changes.map(({ alert }) => alert),
        )
      for (const { was: previous, alert } of changes) {
        if (isFiringUnsilenced(previous) !== isFiringUnsilenced(alert))
          this.ports.onTransition(alert, isFiringUnsilenced(previous) ? 'alert-silenced' : 'alert-unsilenced')
      }
    }
    this.publishChange()
  }

  /** Takes over the acknowledgements that were made on other servers. */
  private applyAcknowledgements(): void {
    const alerts = this.acknowledgements?.applyTo((id, key) => this.trackers.get(id)?.open.get(key)?.alert) ?? []
    for (const alert of alerts) {
      this.updateAlerts(alert.clusterId, [alert])
      this.ports.onTransition(alert, 'alert-acknowledged')
    }
    if (alerts.length > 0) this.publishChange()
  }

  private updateAlerts(clusterId: string, alerts: readonly AlertState[]): void {
    this.trackers.set(clusterId, updateOpenAlerts(this.trackers.get(clusterId) ?? EMPTY_TRACKER, alerts))
    this.ports.alerts.save(alerts, this.ports.nowMs())
  }

  private isThrottled(): boolean {
    return (
      Math.abs(this.ports.nowMs() - this.lastPublishedAtMs) < STORM.publishIntervalMs &&
      [...this.trackers.values()].reduce((sum, { open }) => sum + open.size, 0) >= STORM.alerts
    )
  }

  private publishChange(): void {
    this.hasUnpublishedChanges = this.isBatching
    if (this.isBatching) return
    this.lastPublishedAtMs = this.ports.nowMs()
    this.published = null
    this.tellListeners()
    this.viewers.publish()
  }

  private tellListeners(): void {
    this.hasUrgentChange = false
    for (const listener of this.listeners) listener()
  }
}
