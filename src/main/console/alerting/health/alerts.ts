/**
 * The alert state machine of one cluster: issues in, transitions out. Pure: each step supplies the time.
 *
 * A new issue creates a pending alert. The alert fires once the issue has been present for the rule's pending time, and
 * resolves once it has been absent for the rule's resolve time. A pending alert whose issue disappears resolves
 * immediately, without firing. Only observed time counts: timers pause during a gap between steps and briefly after it,
 * so that neither system sleep nor a stalled console fires or resolves an alert.
 */
import type { AlertRule, AlertState } from '#contract/health'
import type { HealthIssue } from '#core/observe'

export const ALERT_LIMITS = {
  /** A longer interval between two steps is a gap in observation. */
  gapMs: 5_000,
  /** The grace period after a gap, while connections are re-established. This time does not count. */
  settleMs: 3_000,
  /** A step that ends a pending time less than this too early still fires, or the alert would wait a whole poll. */
  jitterMs: 50,
  /** The values in the message of a firing alert are refreshed at most this often. */
  refreshMs: 1_000,
  /** An alert turns critical once some writes have been stopped for this long. */
  partialStopMs: 15_000,
  /** The maximum number of open alerts per cluster. Further issues wait. */
  openMax: 500,
} as const

export interface TrackedAlert {
  readonly alert: AlertState
  /** Whether the issue was present at the last step that could evaluate it. */
  readonly present: boolean
  /** Whether the last step could evaluate the alert. Time after a step that could not does not count. */
  readonly wasEvaluated: boolean
  /**
   * The observed time for which the issue has been continuously present (`heldMs`) or, while firing, absent (`goneMs`).
   */
  readonly heldMs: number
  readonly goneMs: number
  /** The part of `heldMs` for which it has been stopping some writes. */
  readonly stoppedMs?: number
}

export interface AlertTracker {
  readonly open: ReadonlyMap<string, TrackedAlert>
  readonly lastStepMs: number | null
  readonly settledAtMs: number
}

export const EMPTY_TRACKER: AlertTracker = { open: new Map(), lastStepMs: null, settledAtMs: Number.NEGATIVE_INFINITY }

export interface AlertStep {
  readonly clusterId: string
  readonly atMs: number
  /** So much of the time since the last step was observed, however long that is. */
  readonly quietMs?: number
  readonly issues: readonly HealthIssue[]
  /** Whether there is enough data to conclude that this alert's issue is gone. Missing data is not a recovery. */
  readonly canEvaluate: (
    alert: Pick<AlertState, 'code' | 'issueKey' | 'nodeId' | 'peerId' | 'phase' | 'severity'>,
  ) => boolean
  /** The cluster was stopped on purpose: open alerts resolve, and none is raised. */
  readonly paused: boolean
  /** Whether an issue results from a user action. Its alert stays pending meanwhile. */
  readonly isExpected?: (issue: HealthIssue) => boolean
  readonly rules: ReadonlyMap<string, AlertRule>
  /** Returns the members that an issue concerns, and until when it is silenced. */
  readonly about: (issue: HealthIssue) => Pick<AlertState, 'members' | 'silencedUntilMs'>
}

export interface AlertOutcome {
  readonly tracker: AlertTracker
  /** Alerts that were created, fired or resolved, or whose content changed. */
  readonly changed: readonly AlertState[]
  readonly fired: readonly AlertState[]
}

const displayKey = ({
  severity,
  sentence,
  by,
  cause,
  advice,
  members,
  silencedUntilMs,
  needsAcknowledgement,
}: AlertState): string =>
  JSON.stringify([severity, sentence, by, cause, advice, members, silencedUntilMs, needsAcknowledgement])

export function createPendingAlert(issue: HealthIssue, atMs: number): AlertState {
  return {
    id: `${issue.clusterId}/${issue.key}/${atMs}`,
    clusterId: issue.clusterId,
    issueKey: issue.key,
    code: issue.code,
    severity: issue.severity,
    phase: 'pending',
    nodeId: issue.nodeId ?? null,
    peerId: issue.peerId ?? null,
    members: [issue.nodeId, issue.peerId].flatMap((id) => (id === undefined ? [] : { id, name: id })),
    sinceMs: atMs,
    firedAtMs: null,
    resolvedAtMs: null,
    seenAtMs: atMs,
    by: issue.by,
    sentence: issue.sentence,
    cause: issue.cause,
    advice: issue.advice,
    acknowledged: null,
    silencedUntilMs: null,
  }
}

/** Writes that stay stopped are critical, whichever rule noticed. */
function severityByEffect(issue: HealthIssue, alert: AlertState, stoppedMs: number): AlertState['severity'] {
  const hasLasted = alert.severity === 'critical' || stoppedMs >= ALERT_LIMITS.partialStopMs
  const staysStopped = issue.stopsWrites ?? (issue.stopsSomeWrites && hasLasted)
  return issue.severity === 'warning' && staysStopped ? 'critical' : issue.severity
}

function stepPresent(
  tracked: TrackedAlert,
  issue: HealthIssue,
  rule: AlertRule,
  { atMs, about }: AlertStep,
  countedMs: number,
): TrackedAlert {
  const heldMs = tracked.present && tracked.wasEvaluated ? tracked.heldMs + countedMs : tracked.heldMs
  const { by, sentence, cause, advice } = issue
  const { alert } = tracked
  const stoppedMs = issue.stopsSomeWrites ? (tracked.stoppedMs ?? 0) + heldMs - tracked.heldMs : 0
  const severity = severityByEffect(issue, alert, stoppedMs)
  // An escalation to critical needs a new acknowledgement.
  const acknowledged = severity === 'critical' && alert.severity !== 'critical' ? null : alert.acknowledged
  const isDue = Math.floor(atMs / ALERT_LIMITS.refreshMs) !== Math.floor(alert.seenAtMs / ALERT_LIMITS.refreshMs)
  const isReworded = severity !== alert.severity || sentence.key !== alert.sentence.key || advice !== alert.advice
  const texts = (alert.phase === 'pending' || isDue || isReworded) && { by, sentence, cause, advice }
  const updated: AlertState = { ...tracked.alert, ...texts, ...about(issue), severity, acknowledged, seenAtMs: atMs }
  const { pendingForMsMin = 0, pendingForMsMax = Infinity } = issue
  const pendingForMs = Math.max(Math.min(rule.pendingForMs, pendingForMsMax), pendingForMsMin)
  const fires = updated.phase === 'pending' && heldMs > pendingForMs - ALERT_LIMITS.jitterMs
  return {
    alert: fires ? { ...updated, phase: 'firing', firedAtMs: atMs } : updated,
    present: true,
    wasEvaluated: true,
    heldMs,
    goneMs: 0,
    stoppedMs,
  }
}

function stepAbsent(tracked: TrackedAlert, rule: AlertRule, atMs: number, countedMs: number): TrackedAlert {
  const goneMs = tracked.present ? 0 : tracked.wasEvaluated ? tracked.goneMs + countedMs : tracked.goneMs
  const ends = tracked.alert.phase === 'pending' || goneMs >= rule.resolveAfterMs
  // The sign of a loss passes, but the data stays gone.
  if (ends && tracked.alert.losesData && tracked.alert.phase === 'firing' && tracked.alert.acknowledged === null)
    return { ...tracked, alert: { ...tracked.alert, needsAcknowledgement: true } }
  return {
    ...tracked,
    alert: ends ? resolve(tracked.alert, atMs) : tracked.alert,
    present: false,
    wasEvaluated: true,
    goneMs,
  }
}

const resolve = (alert: AlertState, atMs: number): AlertState => ({ ...alert, phase: 'resolved', resolvedAtMs: atMs })

/** Ends an alert that was not seen to recover. */
export const abandon = (alert: AlertState, atMs: number): AlertState => ({
  ...resolve(alert, atMs),
  isNoLongerObserved: true,
})

/** Returns the observed time since the last step, and the time from which it counts again after a gap. */
function observedTimeSince(
  { lastStepMs, settledAtMs }: AlertTracker,
  { atMs, quietMs = 0 }: AlertStep,
): { countedMs: number; settledAtMs: number } {
  if (lastStepMs === null) return { countedMs: 0, settledAtMs }
  const passedMs = atMs - lastStepMs
  if (passedMs - quietMs > ALERT_LIMITS.gapMs || passedMs < 0)
    return { countedMs: 0, settledAtMs: atMs + ALERT_LIMITS.settleMs }
  return { countedMs: Math.max(0, atMs - Math.max(lastStepMs, settledAtMs)), settledAtMs }
}

function stepAlert(
  tracked: TrackedAlert,
  issue: HealthIssue | undefined,
  step: AlertStep,
  countedMs: number,
): TrackedAlert {
  const rule = step.rules.get(tracked.alert.code)
  if (step.paused) return { ...tracked, alert: resolve(tracked.alert, step.atMs) }
  // Only a person settles a loss, whatever becomes of its rule.
  if (rule && tracked.alert.needsAcknowledgement)
    return tracked.alert.acknowledged === null ? tracked : stepAbsent(tracked, rule, step.atMs, countedMs)
  if (rule?.enabled !== true) return { ...tracked, alert: abandon(tracked.alert, step.atMs) }
  if (issue !== undefined)
    return stepPresent(tracked, issue, rule, step, step.isExpected?.(issue) === true ? 0 : countedMs)
  return step.canEvaluate(tracked.alert)
    ? stepAbsent(tracked, rule, step.atMs, countedMs)
    : { ...tracked, wasEvaluated: false }
}

/** Advances the alerts of one cluster by one step. */
export function stepAlerts(tracker: AlertTracker, step: AlertStep): AlertOutcome {
  const { countedMs, settledAtMs } = observedTimeSince(tracker, step)
  const open = new Map<string, TrackedAlert>()
  const changed: AlertState[] = []
  const fired: AlertState[] = []
  const issues = new Map(step.issues.map((issue) => [issue.key, issue]))
  const collect = (before: AlertState | null, after: TrackedAlert): void => {
    const { alert } = after
    if (alert.phase !== 'resolved') open.set(alert.issueKey, after)
    if (before === null || before.phase !== alert.phase || displayKey(before) !== displayKey(alert)) changed.push(alert)
    if (alert.phase === 'firing' && before?.phase !== 'firing') fired.push(alert)
  }
  for (const [key, tracked] of tracker.open)
    collect(tracked.alert, stepAlert(tracked, issues.get(key), step, countedMs))
  for (const issue of issues.values()) {
    const rule = step.rules.get(issue.code)
    if (step.paused || rule?.enabled !== true || tracker.open.has(issue.key) || open.size >= ALERT_LIMITS.openMax)
      continue
    const alert = createPendingAlert(issue, step.atMs)
    collect(
      null,
      stepPresent({ alert, present: false, wasEvaluated: false, heldMs: 0, goneMs: 0 }, issue, rule, step, 0),
    )
  }
  return { tracker: { open, lastStepMs: step.atMs, settledAtMs }, changed, fired }
}

/**
 * Restores a tracker from stored alerts. Firing alerts stay firing without a new notification, and all timers restart.
 */
export function restoreTracker(alerts: readonly AlertState[]): AlertTracker {
  const open = new Map(
    alerts
      .filter((alert) => alert.phase !== 'resolved')
      .map((alert) => [alert.issueKey, { alert, present: false, wasEvaluated: false, heldMs: 0, goneMs: 0 }]),
  )
  return { ...EMPTY_TRACKER, open }
}

/** Returns the tracker with one more open alert, in place of any with the same issue key. */
export const withAlert = (tracker: AlertTracker, alert: AlertState): AlertTracker => ({
  ...tracker,
  open: new Map([...tracker.open, ...restoreTracker([alert]).open]),
})

/** Returns the tracker with new states for some of its open alerts, such as acknowledged or silenced. */
export function updateOpenAlerts(tracker: AlertTracker, alerts: readonly AlertState[]): AlertTracker {
  const amended = new Map(alerts.map((alert) => [alert.issueKey, alert]))
  return {
    ...tracker,
    open: new Map(
      [...tracker.open].map(([key, tracked]) => [key, { ...tracked, alert: amended.get(key) ?? tracked.alert }]),
    ),
  }
}
