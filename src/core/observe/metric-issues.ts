/**
 * Issues from member metrics: a slow disk, a quota, an expiring certificate, a clock offset, and frequent leader
 * changes.
 */
import { knownOr, NO_SPACE, memberMetricOf, type NodeObservation } from '../observation'
import type { GroupState } from './group-state'
import type { HealthIssue, Thresholds } from './types'

const DAY_MS = 86_400_000
const LIMITS = { leaderChangesWithinMs: 15 * 60_000, leaderChangesKeptMax: 1_000, plannedBeforeMs: 2_000 } as const

export interface MetricIssueState {
  /** Each member's last response. Becoming unreachable renews no certificate and frees no space. */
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

type Finding = Pick<HealthIssue, 'code' | 'sentence' | 'cause' | 'advice' | 'measure'> & {
  readonly severity?: 'critical'
}

function slowDisk(lastResponse: NodeObservation, { slowDiskMs: limit }: Thresholds): Finding | null {
  const value = knownOr(memberMetricOf(lastResponse, 'flush-sustained-ms'), 0)
  return value <= limit
    ? null
    : {
        code: 'slow-disk',
        sentence: { key: 'issue.slow-disk', parameters: { flushMs: Math.round(value), limitMs: limit } },
        cause: 'cause.slow-disk',
        advice: 'advice.relieve-disk',
        measure: { value, limit, unit: 'ms' },
      }
}

function quota({ storage }: NodeObservation, { quotaShare: limit }: Thresholds): Finding | null {
  const value = Number(knownOr(storage.usedBytes, Number.NaN)) / Number(knownOr(storage.quotaBytes, Number.NaN))
  return !Number.isFinite(value) || value < limit
    ? null
    : {
        code: 'quota',
        sentence: {
          key: 'issue.quota.share',
          parameters: { share: Math.floor(value * 100), limit: Math.round(limit * 100) },
        },
        cause: 'cause.database-grows',
        advice: 'advice.compact',
        measure: { value, limit, unit: 'share' },
      }
}

const DISK_FULL: Finding = {
  code: 'quota',
  severity: 'critical',
  sentence: { key: 'issue.quota.disk-full', parameters: {} },
  cause: 'cause.disk-fills',
  advice: 'advice.free-disk-and-start',
}

function certificate(
  lastResponse: NodeObservation,
  { certificateDays: limit }: Thresholds,
  nowMs: number,
): Finding | null {
  const leftMs = knownOr(memberMetricOf(lastResponse, 'certificate-ends-at'), Infinity) - nowMs
  return leftMs >= limit * DAY_MS
    ? null
    : {
        code: 'certificate-expiry',
        sentence: {
          key: `issue.certificate-expiry.${leftMs > 0 ? 'soon' : 'over'}`,
          parameters: { spanMs: Math.round(Math.abs(leftMs)) },
        },
        cause: 'cause.not-renewed',
        advice: 'advice.renew-certificate',
        measure: { value: leftMs / DAY_MS, limit, unit: 'days' },
        ...(leftMs <= 0 && { severity: 'critical' }),
      }
}

function clock(lastResponse: NodeObservation, { clockOffsetMs: limit }: Thresholds): Finding | null {
  const aheadMs = knownOr(memberMetricOf(lastResponse, 'clock-offset-ms'), 0)
  const value = Math.abs(aheadMs)
  return value <= limit
    ? null
    : {
        code: 'clock-offset',
        sentence: {
          key: `issue.host-clock.${aheadMs > 0 ? 'ahead' : 'behind'}`,
          parameters: { offMs: value, limitMs: limit },
        },
        cause: 'cause.clock',
        advice: 'advice.check-clock',
        measure: { value, limit, unit: 'ms' },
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

export function metricIssuesOf(groupState: GroupState, prior: MetricIssueState): HealthIssue[] {
  const {
    thresholds,
    nowMs,
    moment: { clusterId },
  } = groupState
  const known = advanceMetricIssueState(prior, groupState)
  const ofMembers = groupState.memberStates.flatMap(({ id, name, answering, observation }) => {
    const lastResponse = known.responses.get(id)
    const isFull = observation?.reachability === 'ended' && observation.alarms.some(({ code }) => code === NO_SPACE)
    const findings = [
      isFull ? DISK_FULL : lastResponse && quota(lastResponse, thresholds),
      lastResponse && certificate(lastResponse, thresholds, nowMs),
      ...(lastResponse && answering ? [slowDisk(lastResponse, thresholds), clock(lastResponse, thresholds)] : []),
    ]
    return findings.flatMap((found): HealthIssue[] =>
      found
        ? [
            {
              key: `${found.code}:${id}`,
              severity: 'warning',
              clusterId,
              nodeId: id,
              by: [id],
              ...found,
              sentence: { ...found.sentence, parameters: { name, ...found.sentence.parameters } },
            },
          ]
        : [],
    )
  })
  return [...ofMembers, ...leaderChanges(groupState, known)]
}
