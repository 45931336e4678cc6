/**
 * The state that a derivation carries over from earlier moments: when each member last responded, when a quorum was
 * last seen, and the latest lag readings. It is built from a list of moments, or updated incrementally.
 */
import type { ClusterMoment, Measured } from '../observation'
import { isUnknown } from '../observation'
import { violatedRules } from './engine-issues'
import { lagReadings } from './lag-readings'
import { groupMomentOf, type GroupRanking, type GroupRow } from './group-table'
import { advanceDataLossState, type DataLossState } from './data-loss'
import { hasHadLeader, quorumStateOf } from './margin'
import { startTimesOf, type StartTimes } from './start-times'
import { groupStateOf } from './group-state'
import { TREND_LIMITS } from './thresholds'
import type { Thresholds } from './types'
import { INITIAL_METRIC_ISSUE_STATE, advanceMetricIssueState, type MetricIssueState } from './metric-issues'

export interface LagPoint {
  readonly atMs: number
  readonly value: number
}

export interface DerivationState extends DataLossState, StartTimes {
  /** When each member last responded. */
  readonly answeredAtMs: ReadonlyMap<string, number>
  /** When a quorum was last seen; null if never. */
  readonly quorumAtMs: number | null
  /** The last state in which the write status was known; null if there was none. */
  readonly lastSeen: 'quorate' | 'at-risk' | 'no-quorum' | null
  /** Since when some RTT, lag or reading has continuously exceeded its threshold; null if none does. */
  readonly strainedSinceMs: number | null
  /** Link directions that have been up, as "from>to". */
  readonly linked: ReadonlySet<string>
  /** Some member has named a leader, or holds entries that only a leader can have written. */
  readonly everLed: boolean
  /** Lag readings per follower, oldest first. */
  readonly lag: ReadonlyMap<string, readonly LagPoint[]>
  readonly vitals: MetricIssueState
  /** The group that this state describes; '' while no group is known. */
  readonly groupId: string
  /**
   * The last group ranking of a multi-group cluster; null for a single group. With a ranking, the other fields describe
   * only members and links.
   */
  readonly census: GroupRanking | null
  /** The state of each of the worst groups. For the others, the ranking provides one moment. */
  readonly groups: ReadonlyMap<string, DerivationState>
}

export const linkKey = (fromId: string, toId: string): string => `${fromId}>${toId}`

export const INITIAL_DERIVATION_STATE: DerivationState = {
  answeredAtMs: new Map(),
  linked: new Set(),
  quorumAtMs: null,
  lastSeen: null,
  strainedSinceMs: null,
  everLed: false,
  lag: new Map(),
  words: new Map(),
  lost: new Map(),
  watchedAtMs: null,
  reigns: new Map(),
  outage: null,
  groupId: '',
  census: null,
  groups: new Map(),
  vitals: INITIAL_METRIC_ISSUE_STATE,
}

function extendLag(
  known: DerivationState['lag'],
  moment: ClusterMoment,
  readings: readonly { nodeId: string; atMs: number; value: number | null }[],
): DerivationState['lag'] {
  const lag = new Map(known)
  for (const { nodeId, atMs, value } of readings) {
    if (value === null) continue
    const points = lag.get(nodeId) ?? []
    if ((points.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY) >= atMs) continue
    const recent = points.filter((point) => moment.atMs - point.atMs <= TREND_LIMITS.windowMs)
    lag.set(nodeId, [...recent.slice(-(TREND_LIMITS.pointsMax - 1)), { atMs, value }])
  }
  return lag
}

/** Returns the same set if no new link is up, because one is retained for every moment. */
function extendLinked(known: DerivationState['linked'], moment: ClusterMoment): DerivationState['linked'] {
  const fresh = moment.observations.flatMap(({ nodeId, links }) =>
    links.filter(({ connected }) => connected === true).map(({ peerId }) => linkKey(nodeId, peerId)),
  )
  return fresh.every((key) => known.has(key)) ? known : new Set([...known, ...fresh])
}

function withResponseTimes(
  known: DerivationState['answeredAtMs'],
  moment: ClusterMoment,
): DerivationState['answeredAtMs'] {
  const answeredAtMs = new Map(known)
  for (const { nodeId, reachability, atMs } of moment.observations) {
    if (reachability === 'ok') answeredAtMs.set(nodeId, Math.max(atMs, answeredAtMs.get(nodeId) ?? 0))
  }
  return answeredAtMs
}

/** Returns the state for the only group of a cluster. */
export function stateOfOnlyGroup(earlier: DerivationState, groupId: string): DerivationState {
  const isSameGroup = earlier.census === null && [groupId, ''].includes(earlier.groupId)
  return earlier.groups.get(groupId) ?? (isSameGroup || groupId === '' ? earlier : INITIAL_DERIVATION_STATE)
}

/** Returns the state for one group of a multi-group cluster. */
export function stateOfRow(
  earlier: DerivationState,
  { groupId, everLed, known }: GroupRow,
  thresholds: Thresholds,
): DerivationState {
  const { census, answeredAtMs } = earlier
  const was = earlier.groups.has(groupId) ? undefined : census?.table.rows.get(groupId)
  const own =
    census && was
      ? advanceGroupState(INITIAL_DERIVATION_STATE, groupMomentOf(census.moment, was), thresholds)
      : stateOfOnlyGroup(earlier, groupId)
  return {
    ...own,
    ...known,
    everLed: own.everLed || everLed,
    answeredAtMs,
    census: null,
    groups: INITIAL_DERIVATION_STATE.groups,
  }
}

/** Advances the state of one group by one moment. */
export function advanceGroupState(
  earlier: DerivationState,
  moment: ClusterMoment,
  thresholds: Thresholds,
): DerivationState {
  const known = advanceDataLossState(moment, earlier)
  const groupState = groupStateOf(moment, moment.atMs, thresholds, known.lost)
  const state = quorumStateOf(groupState, earlier)
  const readings = lagReadings(groupState)
  const isSlow = ({ rttMs }: { readonly rttMs: Measured<number> }): boolean =>
    !isUnknown(rttMs) && rttMs > thresholds.highLatencyMs
  const isOverThreshold =
    readings.some(({ entries }) => !isUnknown(entries) && entries > thresholds.lagEntries) ||
    moment.observations.some(
      (each) =>
        isSlow(each) ||
        each.links.some(isSlow) ||
        violatedRules(each, thresholds).some(([, { limit }]) => limit !== null),
    )
  return {
    ...earlier,
    ...known,
    answeredAtMs: withResponseTimes(earlier.answeredAtMs, moment),
    linked: extendLinked(earlier.linked, moment),
    quorumAtMs: groupState.quorum ? moment.atMs : earlier.quorumAtMs,
    ...startTimesOf(groupState, state, earlier),
    lastSeen: state === 'quorate' || state === 'at-risk' || state === 'no-quorum' ? state : earlier.lastSeen,
    strainedSinceMs: isOverThreshold ? (earlier.strainedSinceMs ?? moment.atMs) : null,
    everLed: earlier.everLed || hasHadLeader(moment),
    vitals: advanceMetricIssueState(earlier.vitals, groupState),
    lag: extendLag(
      earlier.lag,
      moment,
      readings.map(({ voice: member, atMs, distance }) => ({ nodeId: member.id, atMs, value: distance })),
    ),
  }
}
