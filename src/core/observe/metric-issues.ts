/** Issues that the rules find in each member's last response, frequent leader changes, and changes of TLS. */
import type { NodeObservation } from '../observation'
import type { GroupState } from './group-state'
import { issueFinder } from './rule-issues'
import { tlsIssues } from './tls-issues'
import type { HealthIssue, Thresholds } from './types'

const LIMITS = { leaderChangesWithinMs: 15 * 60_000, leaderChangesKeptMax: 1_000, plannedBeforeMs: 2_000 } as const

export interface MetricIssueState {
  /** Each member's last response. */
  readonly responses: ReadonlyMap<string, NodeObservation>
  /** The last leader; null if there has been none, or if it was stopped on purpose. */
  readonly leaderId: string | null
  readonly leaderChangesAtMs: readonly number[]
  /** When the user last changed the cluster through Quorate; null if never. */
  readonly plannedAtMs: number | null
}

export const INITIAL_METRIC_ISSUE_STATE: MetricIssueState = {
  responses: new Map(),
  leaderId: null,
  leaderChangesAtMs: [],
  plannedAtMs: null,
}

/**
 * Excludes a leader change that the user requested. It may be observed just before or just after the command completes.
 */
export const withPlannedChange = (prior: MetricIssueState, nowMs: number): MetricIssueState => ({
  ...prior,
  plannedAtMs: nowMs,
  leaderChangesAtMs: prior.leaderChangesAtMs.filter((atMs) => nowMs - atMs > LIMITS.plannedBeforeMs),
})

export function advanceMetricIssueState(
  prior: MetricIssueState,
  { memberStates, byId, quorum, leaderTerm, nowMs, thresholds }: GroupState,
): MetricIssueState {
  const lastResponses = new Map<string, NodeObservation>()
  for (const { id, observation } of memberStates) {
    const response = observation?.reachability === 'ok' ? observation : prior.responses.get(id)
    if (response !== undefined && observation?.reachability !== 'stopped') lastResponses.set(id, response)
  }
  const before = byId.get(prior.leaderId ?? '')?.observation?.reachability === 'stopped' ? null : prior.leaderId
  const leaderId = (quorum ? leaderTerm?.leaderId : null) ?? before
  const recent = prior.leaderChangesAtMs.filter((atMs) => nowMs - atMs < LIMITS.leaderChangesWithinMs)
  const isPlanned = Math.abs(nowMs - (prior.plannedAtMs ?? Infinity)) <= thresholds.staleAfterMs
  return {
    ...prior,
    responses: lastResponses,
    leaderId,
    leaderChangesAtMs:
      before === null || before === leaderId || isPlanned
        ? recent
        : [...recent, nowMs].slice(-LIMITS.leaderChangesKeptMax),
  }
}

function leaderChanges(
  { moment, thresholds: { leaderChanges: limit } }: GroupState,
  { leaderId, leaderChangesAtMs: { length: count } }: MetricIssueState,
): HealthIssue[] {
  return leaderId === null || count <= limit
    ? []
    : [
        {
          key: 'leader-changes',
          code: 'leader-changes',
          severity: 'warning',
          clusterId: moment.clusterId,
          by: [leaderId],
          sentence: {
            key: 'issue.leader-changes',
            parameters: { count, withinMs: LIMITS.leaderChangesWithinMs, limit },
          },
          cause: 'cause.late-heartbeats',
          advice: 'advice.steady-leader',
          measure: { value: count, limit, unit: 'changes' },
        },
      ]
}

const lastingIssues = issueFinder((rule) => rule.detectLasting)
const currentIssues = issueFinder((rule) => rule.detect)

/** Judges one response by itself. */
export function violatesMetricRule(response: NodeObservation, thresholds: Thresholds): boolean {
  const status = { response, latest: response, responses: INITIAL_METRIC_ISSUE_STATE.responses, nowMs: response.atMs }
  return lastingIssues(status, response, thresholds).length + currentIssues(status, response, thresholds).length > 0
}

export function metricIssuesOf(groupState: GroupState, prior: MetricIssueState): HealthIssue[] {
  const {
    thresholds,
    nowMs,
    moment: { clusterId },
  } = groupState
  const known = advanceMetricIssueState(prior, groupState)
  const { responses } = known
  const ofMembers = groupState.memberStates.flatMap(({ id, name, answering, observation: latest }) => {
    const [response, about] = [responses.get(id), { clusterId, nodeId: id, name }]
    const issues = lastingIssues({ response, latest, responses, nowMs }, about, thresholds)
    if (response && answering) issues.push(...currentIssues({ response, latest, responses, nowMs }, about, thresholds))
    return issues
  })
  return [...ofMembers, ...leaderChanges(groupState, known), ...tlsIssues(groupState)]
}
