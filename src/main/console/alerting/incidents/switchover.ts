/**
 * Detects the switchovers that an engine marks as planned, and suppresses their alerts while they are on time. Pure.
 */
import type { AlertState } from '#contract/health'
import type { ClusterMoment } from '#core/observation'
import { leaderOf, sharedRule, type ClusterDerivation, type HealthIssue } from '#core/observe'
import type { CompletedSwitchover } from '../../clusters/events'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import { countWritableGroups } from './leader-terms'

/** A period in which writes pause or the leaders change. */
interface LeaderChange {
  readonly before: readonly string[]
  readonly sinceMs: number
  /** Null until writes resume. */
  untilMs: number | null
  isPlanned: boolean
  isReported: boolean
}

function leadersIn(derivation: ClusterDerivation): string[] {
  if (countWritableGroups(derivation) < 2) return [leaderOf(derivation)].filter((id) => id !== null)
  return derivation.totals?.members.flatMap(({ nodeId, leads }) => (leads > 0 ? [nodeId] : [])) ?? []
}

const without = (ids: readonly string[], others: readonly string[]): string[] =>
  ids.filter((id) => !others.includes(id))

export class SwitchoverTracker {
  /** `overdue` means that writes did not resume in time. */
  phase: 'on-time' | 'overdue' | null = null
  /** The leaders under which writes were last accepted. */
  private leaders: readonly string[] = []
  private change: LeaderChange | null = null
  /** The engine's switchover flag, until a leader change consumes it. One flag covers one switchover. */
  private mark: { readonly sinceMs: number; seenAtMs: number } | null = null
  private wasMarked = false
  /** The leaders before the switchover, and those of them that hand over. */
  private former: readonly string[] = []
  private leaving: readonly string[] = []

  /** Returns a planned switchover once, when it has completed in time. */
  step(moment: ClusterMoment, derivation: ClusterDerivation): CompletedSwitchover | null {
    const { atMs } = derivation
    this.trackMark(
      moment.observations.some(({ isSwitchingOver }) => isSwitchingOver),
      atMs,
    )
    this.trackLeaders(derivation)
    if (moment.observations.some((each) => each.isSwitchingOver === false && this.former.includes(each.nodeId))) {
      this.mark = null
      if (this.change !== null) this.change.isPlanned = false
    }
    const { change, mark, leaders } = this
    if (
      change !== null &&
      mark !== null &&
      (change.untilMs === null || (this.hasLeaderMoved(change) && atMs - change.untilMs <= LIMITS.causeWaitMs))
    ) {
      change.isPlanned ||= mark.sinceMs - change.sinceMs <= LIMITS.switchoverMs
      if (this.hasLeaderMoved(change)) this.mark = null
    }
    const isUnderWay =
      change?.isPlanned === true && (change.untilMs === null || atMs - change.untilMs <= LIMITS.switchoverMs)
    if (!isUnderWay) {
      this.phase =
        mark !== null && atMs - mark.sinceMs <= LIMITS.switchoverMs && change?.untilMs !== null ? 'on-time' : null
      this.leaving = this.former = leaders
      return null
    }
    const tookMs = (change.untilMs ?? atMs) - change.sinceMs
    this.phase = tookMs > LIMITS.switchoverMs ? 'overdue' : 'on-time'
    this.former = change.before
    this.leaving = without(change.before, leadersIn(derivation))
    if (this.phase === 'overdue' || change.isReported || !this.hasLeaderMoved(change)) return null
    change.isReported = true
    return { fromIds: without(change.before, leaders), toIds: without(leaders, change.before), tookMs }
  }

  /**
   * Returns the issues that may raise alerts now. Alerts that already fire are not suppressed, nor is the failure of a
   * member that is not handing over.
   */
  unsuppressedIssues(issues: readonly HealthIssue[], alerts: () => readonly AlertState[]): readonly HealthIssue[] {
    if (this.phase !== 'on-time') return issues
    const firing = new Set(alerts().flatMap(({ phase, issueKey }) => (phase === 'firing' ? [issueKey] : [])))
    // A former primary may restart, or stay primary until it is demoted.
    const isUnrelated = ({ code, nodeId = '', nodeIds = [] }: HealthIssue): boolean =>
      (code === 'node-failed' && !this.leaving.includes(nodeId)) ||
      (code === 'two-primaries' && !nodeIds.some((id) => this.former.includes(id)))
    return issues.filter(
      (issue) => firing.has(issue.key) || sharedRule(issue.code)?.isNeverSuppressed === true || isUnrelated(issue),
    )
  }

  private hasLeaderMoved({ before, untilMs }: LeaderChange): boolean {
    return untilMs !== null && without(this.leaders, before).length > 0
  }

  private trackMark(isMarked: boolean, atMs: number): void {
    if (isMarked && !this.wasMarked) this.mark = { sinceMs: atMs, seenAtMs: atMs }
    else if (isMarked && this.mark !== null) this.mark.seenAtMs = atMs
    else if (atMs - (this.mark?.seenAtMs ?? atMs) > LIMITS.aftermathMs) this.mark = null
    this.wasMarked = isMarked
  }

  private trackLeaders(derivation: ClusterDerivation): void {
    const { atMs, state, writes, isReadOnly = false, topology } = derivation
    const [before, now] = [this.leaders, leadersIn(derivation)]
    const isServing =
      (state === 'quorate' || state === 'at-risk') && (isReadOnly || (writes !== 'refused' && writes !== 'partial'))
    const hasNewLeader = without(now, before).length > 0
    // Commits may wait for a moment after a promotion, until the standbys follow.
    const isSettling =
      this.phase === 'on-time' &&
      this.change?.isReported === true &&
      this.mark === null &&
      !hasNewLeader &&
      atMs - (this.change.untilMs ?? 0) <= LIMITS.aftermathMs &&
      topology.nodes.every(({ id, reachability }) => reachability === 'ok' || !before.includes(id))
    if (this.change?.untilMs !== null && before.length > 0 && (hasNewLeader || !isServing) && !isSettling) {
      this.change = { before, sinceMs: atMs, untilMs: null, isPlanned: false, isReported: false }
    }
    if (!isServing) return
    this.leaders = now
    if (this.change !== null) this.change.untilMs ??= atMs
  }
}
