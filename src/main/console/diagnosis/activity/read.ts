/** Gathers from the history what a report needs. It runs on the history's worker. */
import { PERIOD_MS_MAX, type ActivityQuery, type ActivityReport, type ActivitySeries } from '#contract/activity'
import type { Span } from '#contract/availability'
import { HOSTS_HISTORY_ID } from '#contract/hosts'
import { BUCKET_MS, type ActivityBucket } from '#core/activity'
import { ok, UNIT_MS } from '#core/base'
import { profileOf } from '../../clusters/history/activity-profile'
import { BLOCK_MS } from '../../clusters/history/activity-store'
import { expectedAt } from '../../clusters/history/observation-reader'
import type { Past, PastRead } from '../../clusters/history/reading/past'
import { peaksOf } from './chart-peaks'
import { clientChanges, longReads } from './clients'
import { failureFindings } from './failures'
import { changedMetrics, type ComparedMetric, type MemberHost } from './metrics'
import type { Period } from './period'
import { commitBuckets, commitSlowdowns, lagSeries, type ReadSamples } from './recorded'
import { followFindings, lagFindings, type ReplicationRule } from './replication'
import { slowFindings, summaryOf } from './report'
import { gridOf, seriesOf, type Grid } from './series'
import { isDetailed, StoredActivity } from './stored'

/** The time before is as long as the period, within these bounds. */
const BEFORE_MS = { min: 10 * UNIT_MS.min, max: UNIT_MS.d } as const

interface ActivityOrder extends ActivityQuery {
  readonly recent: readonly ActivityBucket[]
  readonly metrics: readonly ComparedMetric[]
  readonly hosts: readonly MemberHost[]
  readonly rules: readonly ReplicationRule[]
}

/** The last bucket counts however little of it has passed, since it holds the present. */
function inWholeBuckets({ fromMs, toMs }: Span): Span {
  const startMs = BUCKET_MS * Math.min(Math.round(fromMs / BUCKET_MS), Math.ceil(toMs / BUCKET_MS) - 1)
  return { fromMs: startMs, toMs: Math.max(startMs + BUCKET_MS, BUCKET_MS * Math.ceil(toMs / BUCKET_MS)) }
}

/** A step of a long range consists of whole blocks, since those are read as their digests. */
function chartGrid({ fromMs, toMs }: Span): Grid {
  const grid = gridOf({ fromMs, toMs })
  return isDetailed(grid) ? grid : gridOf({ fromMs: Math.max(fromMs, toMs - PERIOD_MS_MAX), toMs }, BLOCK_MS)
}

function reportOf(past: Past, order: ActivityOrder): ActivityReport {
  const { clusterId, fromMs, toMs, nodeId } = order
  const isWanted = (each: { readonly nodeId: string }): boolean => each.nodeId === (nodeId ?? each.nodeId)
  const samples: ReadSamples = (query) => past.samples.query({ clusterId, nodeIds: null, ...query })
  const stored = new StoredActivity(past.activity, clusterId, order.recent)
  const bucketsIn = (span: Span): Period['buckets'] => stored.buckets(span).filter(isWanted)
  const read = (span: Span): Period => ({
    ...span,
    buckets: bucketsIn(span),
    commits: commitBuckets(samples, gridOf(span)).filter(isWanted),
  })
  const beforeMs = Math.min(BEFORE_MS.max, Math.max(BEFORE_MS.min, toMs - fromMs))
  const now = read(inWholeBuckets(order))
  const before = read({ fromMs: Math.max(0, now.fromMs - beforeMs), toMs: now.fromMs })
  const expected = [fromMs, toMs].flatMap((atMs) => expectedAt(past.observations, clusterId, atMs))
  const members = [...new Map(expected.map(({ id, name }) => [id, { id, name }])).values()]
  const hosts = [...order.hosts, ...expected.map(({ id, host }) => ({ name: host ?? '', nodeIds: [id] }))]

  const slow = slowFindings([...stored.slowdowns(now, before), ...commitSlowdowns(samples, now)].filter(isWanted), toMs)
  const findings = [
    ...slow,
    ...followFindings(past, order, bucketsIn),
    ...failureFindings(past, order),
    ...lagFindings(past, order, before, bucketsIn),
    ...longReads(now),
    ...clientChanges(now, before, slow),
    ...changedMetrics(samples, { metrics: order.metrics, hosts, nodeId }, slow[0] ?? now, before),
  ]

  // Until a replica is known as a member, its lag is recorded under a provisional id.
  const isMember = (replicaId: string): boolean => members.some(({ id }) => id === replicaId)
  function chartsOn(grid: Grid): ActivitySeries {
    const period = read(grid)
    const series = seriesOf(grid, period, lagSeries(samples, grid, isMember).filter(isWanted))
    // The stored profiles are those of the whole cluster.
    if (grid.stepMs === BUCKET_MS || (nodeId !== undefined && !isDetailed(grid))) return series
    const profiles = isDetailed(grid)
      ? [profileOf(grid.fromMs, grid.toMs - grid.fromMs, period.buckets)]
      : past.activity.profiles(clusterId, grid)
    const commits = period.commits.length > 0 ? commitBuckets(samples, grid, 'maximum').filter(isWanted) : []
    return { ...series, peaks: peaksOf(grid, profiles, commits) }
  }
  return {
    period: { fromMs, toMs },
    before: { fromMs: Math.max(0, fromMs - beforeMs), toMs: fromMs },
    members,
    ...summaryOf(now, before, slow),
    findings,
    ...(order.series && { series: chartsOn(chartGrid(order.range ?? { fromMs: before.fromMs, toMs })) }),
  }
}

export const PAST_ACTIVITY: PastRead<ActivityOrder, ActivityReport> = {
  name: 'activity',
  clusterIds: ({ clusterId }) => [clusterId, HOSTS_HISTORY_ID],
  run: (past, order) => ok(reportOf(past, order)),
}
