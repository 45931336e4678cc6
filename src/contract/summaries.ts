/** What the window shows of a cluster that is not open, small enough for a slow link. */
import * as v from 'valibot'
import {
  isUnknown,
  memberMetricOf,
  unknown,
  type ClusterMoment,
  type EngineMetricName,
  type Measured,
  type MemberMetricName,
} from '#core/observation'
import { clusterLagOf, leaderOf, soleLeaderOf, type ClusterDerivation, type ReplicationLag } from '#core/observe'
import type { ClusterView, ViewChange } from './clusters'
import { stream, visibleEntries } from './define'
import { clusterId } from './fields'
import type { Status } from './ranking'
import { rosterOf, type Roster } from './roster'

/**
 * How often numbers are refreshed, for a quiet cluster and for one that needs attention, and the longest time without
 * an update. A change of state or wording waits for none of them.
 */
export const SUMMARY_PACES = {
  shown: { quietMs: 4_000, needsAttentionMs: 1_000, heartbeatMs: 2_000 },
  /** The heartbeat comes before a client would ping, so that a quiet link to a site carries nothing else. */
  mirrored: { quietMs: 30_000, needsAttentionMs: 2_000, heartbeatMs: 9_000 },
} as const
export type SummaryPace = (typeof SUMMARY_PACES)[keyof typeof SUMMARY_PACES]

export interface OverviewMetrics extends Readonly<
  Record<'requests' | 'commit' | 'lag' | 'lagBytes', Measured<number>>
> {
  /** What pages show. `lag` and `lagBytes` are the engine's own figures, which a hub of 0.7 requires. */
  readonly replicationLag: ReplicationLag
}

/** `built`: how many members it can lose when all are up. `short`: it lacks `n` members for a quorum. */
export type OverviewMargin =
  | { readonly kind: 'tolerates'; readonly n: number; readonly built: number; readonly isUpperBound?: true }
  | { readonly kind: 'short'; readonly n: number }
  | { readonly kind: 'waits' | 'noLeader' }

export interface MemberSummary {
  readonly nodeId: string
  readonly name: string
  /** The one for clients first. */
  readonly addresses: readonly string[]
  /** Its host, zone and the like. */
  readonly places: readonly string[]
}

export interface ClusterSummary extends OverviewMetrics {
  readonly clusterId: string
  readonly status: Status
  /**
   * The last response of any member, by the console's clock, if the sentence says how long ago that was. A window gets
   * no update as that duration grows, and computes it from this.
   */
  readonly silentSinceMs?: number | null
  /** Null if unknown. */
  readonly canLose: number | null
  readonly evidence: NonNullable<ClusterDerivation['evidence']>['kind']
  /** The message that words the evidence. It states no age, which would be wrong by the time it is read. */
  readonly evidenceKey: string | null
  readonly roster: Roster
  readonly members: readonly MemberSummary[]
  /** Null if it has none, or several. */
  readonly leaderId: string | null
  /** Of the database behind a manager. */
  readonly databaseVersion: string | null
  readonly margin: OverviewMargin | null
  /** The age at which an observation is stale. It follows the poll interval. */
  readonly staleAfterMs: number
}

/** The fields that changed. The first change of a cluster has all of them. */
export type SummaryChange = Partial<ClusterSummary> & Pick<ClusterSummary, 'clusterId'>

export interface SummaryUpdate {
  readonly atMs: number
  readonly changes: readonly SummaryChange[]
}

function combined(
  values: readonly Measured<number | bigint>[],
  by: (one: number, other: number) => number,
): Measured<number> {
  const known = values.flatMap((value) => (isUnknown(value) ? [] : [Number(value)]))
  return known.length > 0
    ? known.reduce((one, other) => by(one, other))
    : (values.find(isUnknown) ?? unknown('not-measured'))
}

/** Aggregates over the reachable members: total request rate, highest commit latency, and highest lag. */
export function overviewMetricsOf(
  moment: ClusterMoment | null,
  derivation: ClusterDerivation | null,
  traffic?: EngineMetricName,
): OverviewMetrics {
  const reachableIds = new Set(
    derivation?.topology.nodes.flatMap(({ id, stale, reachability }) => (!stale && reachability === 'ok' ? [id] : [])),
  )
  const metricValues = (name: MemberMetricName): Measured<number>[] =>
    (moment?.observations ?? []).map((each) =>
      reachableIds.has(each.nodeId) ? memberMetricOf(each, name) : unknown('unreachable'),
    )
  const longest = (unit: 'entries' | 'bytes'): Measured<number> =>
    combined(
      (derivation?.lag ?? []).map((lag) => (reachableIds.has(lag.nodeId) ? lag[unit] : unknown('unreachable'))),
      Math.max,
    )
  // Watchers serve no application.
  const requests = (moment?.observations ?? [])
    .filter(({ nodeId, groups }) => reachableIds.has(nodeId) && groups[0]?.kind !== 'watchers')
    .map((each) =>
      traffic ? (each.metrics?.[traffic] ?? unknown('not-reported')) : memberMetricOf(each, 'requests-per-second'),
    )
  return {
    requests: combined(requests, (one, other) => one + other),
    commit: combined(metricValues('commit-p99-ms'), Math.max),
    lag: longest('entries'),
    lagBytes: longest('bytes'),
    replicationLag: clusterLagOf(derivation),
  }
}

/** Null if unknown. */
export function overviewMarginOf(derivation: ClusterDerivation | null): OverviewMargin | null {
  if (derivation === null) return null
  const { configuration, store, margin } = derivation
  const { canLose, voters, needed, answering, agreeing } = margin
  if (canLose === null) return null
  if (canLose >= 0)
    return {
      kind: 'tolerates',
      n: canLose,
      built: configuration?.canLoseAsBuilt ?? voters - needed,
      ...(canLose > 0 && margin.isUpperBound && { isUpperBound: true }),
    }
  if (configuration ?? store) return { kind: 'short', n: needed - agreeing }
  if (leaderOf(derivation) !== null) return { kind: 'waits' }
  return answering < needed ? { kind: 'short', n: needed - answering } : { kind: 'noLeader' }
}

function membersOf({ observations }: ClusterMoment, { topology }: ClusterDerivation): MemberSummary[] {
  const byId = new Map(observations.map((each) => [each.nodeId, each]))
  const distinct = (texts: readonly (string | undefined)[]): string[] => [
    ...new Set(texts.flatMap((text) => (text ? [text] : []))),
  ]
  return topology.nodes.map(({ id: nodeId, name, location = {} }) => {
    const observed = byId.get(nodeId)
    return {
      nodeId,
      name,
      addresses: distinct([observed?.clientAddress, observed?.source.endpoint]),
      places: distinct([...Object.values(location), ...Object.values(observed?.location ?? {})]),
    }
  })
}

/** Three significant digits, so that noise is not sent. */
const rounded = (value: Measured<number>): Measured<number> => (isUnknown(value) ? value : Number(value.toPrecision(3)))

const SILENCE_KEYS = ['state.unknown.silent', 'state.unknown.last-seen']

/** `traffic` is the metric that the engine counts instead of requests. */
export function summarize(
  { moment, derivation, thresholds }: ClusterView,
  { state, need, sentence, writes, isReadOnly, isDependencyAtRisk, isOnlySlow, margin }: Status,
  traffic?: EngineMetricName,
): ClusterSummary {
  const { requests, commit, lag, lagBytes, replicationLag } = overviewMetricsOf(moment, derivation, traffic)
  const isCurrent = state !== 'stopped' && state !== 'behind'
  const evidence = isCurrent ? derivation.evidence : undefined
  const version = moment.observations.map(({ extras }) => extras['databaseVersion']).find(Boolean)
  return {
    clusterId: moment.clusterId,
    status: {
      state,
      need,
      sentence,
      writes,
      ...(isReadOnly !== undefined && { isReadOnly }),
      ...(isDependencyAtRisk && { isDependencyAtRisk }),
      ...(isOnlySlow && { isOnlySlow }),
      ...(margin && { margin: { canLose: margin.canLose } }),
    },
    silentSinceMs: SILENCE_KEYS.includes(sentence.key) ? moment.atMs - Number(sentence.parameters['forMs']) : null,
    canLose: isCurrent ? derivation.margin.canLose : null,
    evidence: evidence?.kind ?? 'none',
    evidenceKey: evidence?.kind === 'commits' ? 'evidence.recent' : (evidence?.sentence?.key ?? null),
    roster: rosterOf(derivation),
    members: membersOf(moment, derivation),
    leaderId: soleLeaderOf(derivation),
    databaseVersion: version === undefined ? null : String(version),
    margin: isCurrent ? overviewMarginOf(derivation) : null,
    staleAfterMs: thresholds.staleAfterMs,
    requests: rounded(requests),
    commit: rounded(commit),
    lag: rounded(lag),
    lagBytes: rounded(lagBytes),
    replicationLag: {
      seconds: rounded(replicationLag.seconds),
      isEstimate: replicationLag.isEstimate,
      bytes: rounded(replicationLag.bytes),
      entries: rounded(replicationLag.entries),
    },
  }
}

export const summariesContract = {
  /**
   * Publishes the summaries of the console's own clusters, then their changes, and an empty update if there are none
   * for some seconds. A subscriber that misses an update must reopen the stream. `isShown` selects a window's pace.
   */
  'clusters.summaries': stream<SummaryUpdate>('read', {
    scope: (update, sees) => ({ ...update, changes: visibleEntries(update.changes, sees) }),
  })(v.object({ isShown: v.exactOptional(v.boolean()) }), { policy: 'drop-oldest', itemsMax: 64 }),
  /** Like `clusters.views`, for one cluster. */
  'clusters.follow': stream<ViewChange>('read')(v.object({ clusterId }), { policy: 'drop-oldest', itemsMax: 256 }),
} as const
