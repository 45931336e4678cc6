/** Alerts of all clusters: the book of each, the calls of a window, and what is kept. */
import type { EngineRule } from '../../../contract/engines'
import {
  isRinging,
  membersOf,
  type AlertMember,
  type AlertRule,
  type AlertState,
  type healthContract,
} from '../../../contract/health'
import { quietUntilMs, type Silence, type silencesContract } from '../../../contract/silences'
import { diff, fail, ok, type Result } from '../../../core/base'
import { DEFAULT_THRESHOLDS, type ClusterDerivation, type HealthIssue, type Thresholds } from '../../../core/observe'
import type { CommonErrorCode } from '../../../contract/define'
import type { Handlers } from '../../../wire/handlers'
import { amend, EMPTY_BOOK, reopenBook, stepAlerts, type AlertBook } from './alerts'
import type { KeptList } from './kept-list'
import { noSuchRule, RuleBook } from './rule-book'
import { engineLimits, thresholdsOf } from './rules'
import { Silences } from './silences'

/** Where alerts are kept. The history's `alerts` is one. Nothing here throws. */
export interface AlertPersistence {
  /** Pending and firing ones, as they were last saved. */
  open(): readonly AlertState[]
  /** Keeps each alert as it now is, and that it became so. */
  save(alerts: readonly AlertState[], atMs: number): unknown
  /** Newest first. */
  resolved(clusterId: string | null, sinceMs: number, limit: number): readonly AlertState[]
  /** Pending and firing ones at a past moment, as they then were. */
  at(clusterId: string | null, atMs: number): readonly AlertState[]
}

export interface HealthPorts {
  readonly alerts: AlertPersistence
  /** Opens what the user has set. */
  readonly kept: (name: 'alert-rules' | 'silences') => KeptList
  readonly isKnown: (clusterId: string) => boolean
  /** The rules that the engine of a cluster brings; with null, those of all engines. */
  readonly engineRules: (clusterId: string | null) => readonly EngineRule[]
  /** Console clock, milliseconds since 1970. */
  readonly nowMs: () => number
  /** Stopped on purpose: no alerts are raised. */
  readonly isPaused: (clusterId: string) => boolean
  /** An alert fired, was resolved after it had fired, was acknowledged or silenced; for the list of events. */
  readonly onTransition: (alert: AlertState, kind: AlertTransition) => void
}

export type AlertTransition =
  | 'alert-fired'
  | 'alert-resolved'
  | 'alert-acknowledged'
  | 'alert-silenced'
  | 'alert-unsilenced'

/** What follows from members that are not there yet. */
const OF_ABSENCE = ['quorum-at-risk', 'low-availability', 'no-leader']
/**
 * Each listener walks all open alerts, and a window is sent all of them. From this many on, listeners are told less
 * often.
 */
const STORM = { alerts: 50, tellEveryMs: 1_000 } as const
const SEVERITIES = ['critical', 'warning', 'info']

const idsIn = (alert: AlertState): string =>
  membersOf(alert)
    .map(({ id }) => id)
    .join()
const gravestFirst = (left: AlertState, right: AlertState): number =>
  Number(right.phase === 'firing') - Number(left.phase === 'firing') ||
  SEVERITIES.indexOf(left.severity) - SEVERITIES.indexOf(right.severity) ||
  right.sinceMs - left.sinceMs
const newestFirst = (left: AlertState, right: AlertState): number =>
  (right.firedAtMs ?? right.sinceMs) - (left.firedAtMs ?? left.sinceMs)

export class Health {
  private readonly ports: HealthPorts
  private readonly books = new Map<string, AlertBook>()
  private readonly listeners = new Set<() => void>()
  private readonly rules: RuleBook
  private readonly silences: Silences
  /** The members of each cluster, as they were last observed. */
  private readonly members = new Map<string, readonly AlertMember[]>()
  /** The silences that the open alerts were last held against. */
  private inForce: readonly Silence[]
  /** By the rules of a cluster, which are another map after each change. */
  private readonly lastThresholds = new WeakMap<
    object,
    { readonly base: Thresholds; readonly thresholds: Thresholds }
  >()
  private isGathering = false
  private hasUntoldChanges = false
  private toldAtMs = -Infinity

  /** Takes up the alerts that were open when the console last ran; they are not notified again. */
  constructor(ports: HealthPorts) {
    this.ports = ports
    this.rules = new RuleBook(ports.kept('alert-rules'), ports.engineRules)
    this.silences = new Silences(ports.kept('silences'), ports.nowMs)
    const left = ports.alerts.open()
    this.silences.takeUp(left)
    this.inForce = this.silences.inForce()
    const open = left.map((alert) => ({ ...alert, silencedUntilMs: quietUntilMs(this.inForce, alert) }))
    for (const clusterId of new Set(open.map((alert) => alert.clusterId)))
      this.books.set(clusterId, reopenBook(open.filter((alert) => alert.clusterId === clusterId)))
  }

  readonly handlers = {
    'health.list': ({ clusterId, resolvedSinceMs, limit }) => {
      const resolved = resolvedSinceMs === null ? [] : this.ports.alerts.resolved(clusterId, resolvedSinceMs, limit)
      return ok([...this.open(clusterId ?? undefined), ...resolved].sort(newestFirst).slice(0, limit))
    },
    'health.at': ({ clusterId, atMs }) => ok([...this.ports.alerts.at(clusterId, atMs)].sort(gravestFirst)),
    'health.acknowledge': ({ alertId, note }) => {
      const found = this.open().find(({ id }) => id === alertId)
      if (found === undefined)
        return fail('not-found', 'There is no such open alert.', 'It may have been resolved meanwhile.')
      const alert = { ...found, acknowledged: { atMs: this.ports.nowMs(), note } }
      this.amend(alert.clusterId, [alert])
      this.ports.onTransition(alert, 'alert-acknowledged')
      this.changed()
      return ok(null)
    },
    'health.rules': ({ clusterId = null }) => this.refuse(clusterId) ?? ok([...this.rules.of(clusterId).values()]),
    'health.setRule': ({ clusterId = null, code, ...change }) =>
      this.refuse(clusterId) ?? this.rules.change(clusterId, code, change),
    'health.resetRule': ({ clusterId = null, code }) =>
      this.refuse(clusterId) ?? this.rules.change(clusterId, code, null),
    'health.ruleSet': ({ clusterId }) => ok(this.rules.setOf(clusterId)),
    'health.useRuleSet': ({ clusterId, set }) => this.refuse(clusterId) ?? this.rules.useSet(clusterId, set),
    'silences.list': () => ok(this.silences.list()),
    'silences.add': (wanted) => {
      if (wanted.rule !== null && !this.rules.of(null).has(wanted.rule))
        return noSuchRule(wanted.rule, this.rules.of(wanted.clusterId).values())
      const added = this.refuse(wanted.clusterId) ?? this.silences.add(wanted)
      this.applySilences()
      return added
    },
    'silences.end': ({ silenceId }) => {
      const ended = this.silences.end(silenceId)
      this.applySilences()
      return ended
    },
    'silences.watch': (_input, sink) => {
      let told = this.silences.list()
      sink.push(told)
      return ok(
        this.onChange(() => {
          if (told !== this.silences.list()) sink.push((told = this.silences.list()))
        }),
      )
    },
    'health.watch': (_input, sink) => {
      const push = (): void => sink.push(this.open())
      push()
      return ok(this.onChange(push))
    },
  } satisfies Handlers<typeof healthContract & typeof silencesContract>

  /**
   * The state of a cluster now. Call it for each new derivation, and each second where there is none. `starting`:
   * members whose process the console is starting.
   */
  observe(derivation: ClusterDerivation, starting: readonly string[] = []): void {
    const { clusterId, issues, state, topology } = derivation
    const atMs = derivation.atMs
    this.members.set(clusterId, topology.nodes)
    this.tick()
    const before = this.books.get(clusterId) ?? EMPTY_BOOK
    const stale = new Set(topology.nodes.flatMap((node) => (node.stale ? [node.id] : [])))
    const { book, changed, fired } = stepAlerts(before, {
      clusterId,
      atMs,
      issues,
      rules: this.rules.of(clusterId),
      paused: this.ports.isPaused(clusterId),
      about: (issue) => this.about(issue),
      isExpected: ({ code, nodeId }) =>
        code === 'node-failed' ? starting.includes(nodeId ?? '') : starting.length > 0 && OF_ABSENCE.includes(code),
      canTell: ({ nodeId, peerId, phase }) => {
        // Losing sight of a member is no recovery. An alert that only waited has lost its ground.
        if (
          phase === 'firing' &&
          topology.nodes.some(({ id, isUnobserved }) => isUnobserved && (id === nodeId || id === peerId))
        )
          return false
        if (nodeId !== null && stale.has(nodeId)) return false
        return peerId !== null ? !stale.has(peerId) : nodeId !== null || state !== 'unknown'
      },
    })
    this.books.set(clusterId, book)
    if (changed.length === 0) return
    // What only reads differently is shown, but is no transition to keep.
    const kept = changed.filter((alert) => {
      const was = before.open.get(alert.issueKey)?.alert
      return (
        was?.phase !== alert.phase ||
        was.severity !== alert.severity ||
        was.silencedUntilMs !== alert.silencedUntilMs ||
        idsIn(was) !== idsIn(alert)
      )
    })
    if (kept.length > 0) this.ports.alerts.save(kept, atMs)
    for (const alert of kept)
      if (alert.phase === 'resolved' && alert.firedAtMs !== null) this.ports.onTransition(alert, 'alert-resolved')
    for (const alert of fired) {
      this.ports.onTransition(alert, 'alert-fired')
    }
    this.changed()
  }

  /**
   * Listeners hear of all changes of `work` once, at its end. In a storm they may hear at the end of a later call, so
   * call it on every beat.
   */
  together(work: () => void): void {
    if (this.isGathering) return work()
    this.isGathering = true
    try {
      work()
    } finally {
      this.isGathering = false
      if (this.hasUntoldChanges && !this.isTooSoonToTell()) this.changed()
    }
  }

  /** Pending and firing alerts, the gravest first. */
  open(clusterId?: string): readonly AlertState[] {
    const books = clusterId === undefined ? [...this.books.values()] : [this.books.get(clusterId) ?? EMPTY_BOOK]
    return books.flatMap((book) => [...book.open.values()].map(({ alert }) => alert)).sort(gravestFirst)
  }

  /**
   * What to derive with, so that issues appear at the limits of the rules. The very same object while nothing in it
   * changes.
   */
  thresholds(clusterId: string, base = DEFAULT_THRESHOLDS): Thresholds {
    const byCode = this.rules.of(clusterId)
    const last = this.lastThresholds.get(byCode)
    if (last !== undefined && diff(last.base, base) === undefined) return last.thresholds
    const rules = [...byCode.values()]
    const thresholds = { ...thresholdsOf(rules, base), ...engineLimits(this.ports.engineRules(clusterId), rules) }
    this.lastThresholds.set(byCode, { base, thresholds })
    return thresholds
  }

  /** The rule as it holds for a cluster; null if no rule has this code. */
  rule(clusterId: string, code: string): AlertRule | null {
    return this.rules.of(clusterId).get(code) ?? null
  }

  /**
   * Whether an alert of this rule about this member would be quiet now. Null is matched only by silences that name no
   * member, or no rule.
   */
  isSilenced(clusterId: string, nodeId: string | null, code: string | null): boolean {
    return (
      quietUntilMs(this.inForce, {
        clusterId,
        nodeId,
        code,
        peerId: null,
        members: this.named(clusterId, nodeId === null ? [] : [nodeId]),
      }) !== null
    )
  }

  /** Lets silences begin and end. Call it each second. */
  tick(): void {
    const inForce = this.silences.inForce()
    if (inForce.length !== this.inForce.length || inForce.some((each, i) => each !== this.inForce[i]))
      this.applySilences()
  }

  /** Tells when an alert or a silence has changed, begun or ended. */
  onChange(listener: () => void): () => void {
    this.listeners.add(listener)
    return () => this.listeners.delete(listener)
  }

  /** The cluster is no more: its alerts end. Call it before its history is deleted. */
  forget(clusterId: string): void {
    const atMs = this.ports.nowMs()
    const ended = this.open(clusterId).map((alert): AlertState => ({ ...alert, phase: 'resolved', resolvedAtMs: atMs }))
    this.books.delete(clusterId)
    this.members.delete(clusterId)
    this.rules.forget(clusterId)
    this.silences.forget(clusterId)
    if (ended.length > 0) this.ports.alerts.save(ended, atMs)
    this.changed()
  }

  /** Forgets every cluster not named. Call it at start, for clusters that went while the console was down. */
  keepOnly(clusterIds: readonly string[]): void {
    for (const clusterId of [...this.books.keys()]) if (!clusterIds.includes(clusterId)) this.forget(clusterId)
  }

  /** Null if the cluster is known, or none is named. */
  private refuse(clusterId: string | null): Result<never, CommonErrorCode> | null {
    return clusterId === null || this.ports.isKnown(clusterId)
      ? null
      : fail('not-found', 'There is no such cluster.', 'It may have been removed.')
  }

  private named(clusterId: string, ids: readonly string[]): AlertMember[] {
    const known = this.members.get(clusterId) ?? this.open(clusterId).flatMap(membersOf)
    return ids.map((id) => ({ id, name: known.find((each) => each.id === id)?.name ?? id }))
  }

  private about({
    clusterId,
    code,
    nodeId,
    peerId,
    nodeIds,
  }: HealthIssue): Pick<AlertState, 'members' | 'silencedUntilMs'> {
    const members = this.named(clusterId, nodeIds ?? [nodeId, peerId].filter((id) => id !== undefined))
    return {
      members,
      silencedUntilMs: quietUntilMs(this.inForce, {
        clusterId,
        code,
        nodeId: nodeId ?? null,
        peerId: peerId ?? null,
        members,
      }),
    }
  }

  private applySilences(): void {
    this.inForce = this.silences.inForce()
    for (const clusterId of this.books.keys()) {
      const changes = this.open(clusterId).flatMap((was) => {
        const silencedUntilMs = quietUntilMs(this.inForce, was)
        return silencedUntilMs === was.silencedUntilMs ? [] : [{ was, alert: { ...was, silencedUntilMs } }]
      })
      if (changes.length > 0)
        this.amend(
          clusterId,
          changes.map(({ alert }) => alert),
        )
      for (const { was, alert } of changes) {
        if (isRinging(was) !== isRinging(alert))
          this.ports.onTransition(alert, isRinging(was) ? 'alert-silenced' : 'alert-unsilenced')
      }
    }
    this.changed()
  }

  private amend(clusterId: string, alerts: readonly AlertState[]): void {
    this.books.set(clusterId, amend(this.books.get(clusterId) ?? EMPTY_BOOK, alerts))
    this.ports.alerts.save(alerts, this.ports.nowMs())
  }

  private isTooSoonToTell(): boolean {
    return (
      Math.abs(this.ports.nowMs() - this.toldAtMs) < STORM.tellEveryMs &&
      [...this.books.values()].reduce((sum, { open }) => sum + open.size, 0) >= STORM.alerts
    )
  }

  private changed(): void {
    this.hasUntoldChanges = this.isGathering
    if (this.isGathering) return
    this.toldAtMs = this.ports.nowMs()
    for (const listener of this.listeners) listener()
  }
}
