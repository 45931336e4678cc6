/** What the overview shows of a cluster, small enough for a slow link. */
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
import { leaderOf, type ClusterDerivation } from '#core/observe'
import type { ViewChange } from './clusters'
import { stream, visibleEntries } from './define'
import { clusterId } from './fields'
import type { Status } from './ranking'

export interface OverviewMetrics extends Readonly<
  Record<'requests' | 'commit' | 'lag' | 'lagBytes', Measured<number>>
> {
  /** Omitted in the summaries of a site. */
  readonly lagSeconds?: Measured<number>
}

/** `built`: how many members it can lose when all are up. `short`: it lacks `n` members for a quorum. */
export type OverviewMargin =
  | { readonly kind: 'tolerates'; readonly n: number; readonly built: number }
  | { readonly kind: 'short'; readonly n: number }
  | { readonly kind: 'waits' | 'noLeader' }

export interface ClusterSummary extends OverviewMetrics {
  readonly clusterId: string
  readonly status: Status
  /** Null if unknown. */
  readonly canLose: number | null
  /** Omitted by a site of release 0.3. */
  readonly evidence?: NonNullable<ClusterDerivation['evidence']>['kind']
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
  const longest = (unit: 'entries' | 'bytes' | 'seconds'): Measured<number> =>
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
    lagSeconds: longest('seconds'),
  }
}

/** Null if unknown. */
export function overviewMarginOf(derivation: ClusterDerivation | null): OverviewMargin | null {
  if (derivation === null) return null
  const { configuration, store, margin } = derivation
  const { canLose, voters, needed, answering, agreeing } = margin
  if (canLose === null) return null
  if (canLose >= 0) return { kind: 'tolerates', n: canLose, built: configuration?.canLoseAsBuilt ?? voters - needed }
  if (configuration ?? store) return { kind: 'short', n: needed - agreeing }
  if (leaderOf(derivation) !== null) return { kind: 'waits' }
  return answering < needed ? { kind: 'short', n: needed - answering } : { kind: 'noLeader' }
}

export const summariesContract = {
  /**
   * Publishes the summaries of the console's own clusters, then their changes, and an empty update if there are none
   * for some seconds. A subscriber that misses an update must reopen the stream.
   */
  'clusters.summaries': stream<SummaryUpdate>('read', {
    scope: (update, sees) => ({ ...update, changes: visibleEntries(update.changes, sees) }),
  })(v.object({}), { policy: 'drop-oldest', itemsMax: 64 }),
  /** Like `clusters.views`, for one cluster. */
  'clusters.follow': stream<ViewChange>('read')(v.object({ clusterId }), { policy: 'drop-oldest', itemsMax: 256 }),
} as const
