/** History of a fake cluster, computed on demand from its moments: views, alerts, events and series. */
import type { ClusterView } from '#contract/clusters'
import type { DerivationInput } from '#contract/groups'
import type { AlertState } from '#contract/health'
import type { EventFilter, Metric, RecordedEvent, SeriesPoints } from '#contract/history'
import type { ClusterMoment } from '#core/observation'
import {
  DEFAULT_THRESHOLDS,
  derive,
  eventsBetween,
  buildDerivationState,
  samplesOf,
  samplesOfLag,
  withShownGroups,
  type DerivationState,
} from '#core/observe'
import { changeTimesOf, momentOf, observationsOf, memoizeByVersion, type FakeCluster } from './cluster'

const PENDING_MS = 4_000
/** Time after a change until the members agree again. */
const CONVERGENCE_MS = 2_000

/** Returns three times for every change, in order: just before it, at it, and after the members have converged. */
const sampleTimesOf = (cluster: FakeCluster, untilMs: number): readonly number[] =>
  [cluster.bornMs, ...changeTimesOf(cluster, untilMs)]
    .flatMap((atMs) => [atMs - 1, atMs, atMs + CONVERGENCE_MS])
    .filter((atMs) => atMs >= cluster.bornMs && atMs <= untilMs)
    .sort((one, other) => one - other)
const cachedDerivationState = memoizeByVersion<DerivationState>()
const cachedIssues = memoizeByVersion<ClusterView['derivation']['issues']>()
const cachedEvents = memoizeByVersion<readonly RecordedEvent[]>()

export function fullMomentOf(cluster: FakeCluster, atMs: number): DerivationInput {
  const moment = momentOf(cluster, atMs)
  const sampleTimes = sampleTimesOf(cluster, atMs)
  const derivationState = cachedDerivationState(cluster, sampleTimes.join(), () =>
    buildDerivationState(sampleTimes.map((each) => momentOf(cluster, each))),
  )
  return { moment, thresholds: DEFAULT_THRESHOLDS, prior: derivationState }
}

export function viewOf(cluster: FakeCluster, atMs: number): ClusterView {
  const { moment, thresholds, prior: derivationState } = fullMomentOf(cluster, atMs)
  const derivation = derive(moment, atMs, thresholds, derivationState)
  return { moment: withShownGroups(moment, derivation), derivation, thresholds }
}

/** Returns a moment as recordings store it: a cluster with many groups includes only `groupId`, or no group. */
export function recordedAt(cluster: FakeCluster, atMs: number, groupId?: string): ClusterMoment {
  const moment = momentOf(cluster, atMs)
  if (cluster.queues === undefined) return moment
  return {
    ...moment,
    observations: moment.observations.map((each) => ({
      ...each,
      groups: each.groups.filter((group) => group.groupId === groupId),
      ...(groupId === undefined && { hasMoreGroups: true }),
    })),
  }
}

export function alertsAt(cluster: FakeCluster, atMs: number): readonly AlertState[] {
  const sinceMs = changeTimesOf(cluster, atMs).at(-1) ?? cluster.bornMs
  const fires = atMs - sinceMs >= PENDING_MS
  return cachedIssues(
    cluster,
    `${sampleTimesOf(cluster, atMs).join()} ${fires}`,
    () => viewOf(cluster, atMs).derivation.issues,
  ).map((issue): AlertState => ({
    id: `${cluster.id} ${issue.key}`,
    clusterId: cluster.id,
    issueKey: issue.key,
    code: issue.code,
    severity: issue.severity,
    phase: fires ? 'firing' : 'pending',
    nodeId: issue.nodeId ?? null,
    peerId: issue.peerId ?? null,
    members: [issue.nodeId, issue.peerId].flatMap((id) => (id === undefined ? [] : { id, name: id })),
    sinceMs,
    firedAtMs: fires ? sinceMs + PENDING_MS : null,
    resolvedAtMs: null,
    seenAtMs: atMs,
    by: issue.by,
    sentence: issue.sentence,
    cause: issue.cause,
    advice: issue.advice,
    acknowledged: null,
    silencedUntilMs: null,
  }))
}

/** Returns the events in time order. Clusters are created a minute apart, so event ids are unique. */
export function eventsOf(cluster: FakeCluster, untilMs: number): readonly RecordedEvent[] {
  const sampleTimes = sampleTimesOf(cluster, untilMs)
  return cachedEvents(cluster, sampleTimes.join(), () =>
    sampleTimes
      .map((atMs) => momentOf(cluster, atMs))
      .flatMap((moment, at, moments) => eventsBetween(moments[at - 1] ?? null, moment))
      .map((event, at) => ({
        id: cluster.bornMs + at,
        atMs: event.atMs,
        clusterId: event.clusterId,
        nodeId: event.nodeId ?? null,
        kind: event.kind,
        severity: event.severity,
        sentence: event.sentence,
      })),
  )
}

/** Returns a page of the events that predate the scene, newest first. Their ids start at 1. */
export function oldEventsOf(
  { id: clusterId, bornMs, nodes, oldEvents }: FakeCluster,
  beforeId: number | null,
  limit: number,
): readonly RecordedEvent[] {
  const newest = Math.min(oldEvents, (beforeId ?? Infinity) - 1)
  return Array.from({ length: Math.min(newest, limit) }, (_, i) => {
    const [id, name] = [newest - i, `n${((newest - i) % nodes) + 1}`]
    return {
      id,
      atMs: bornMs - (oldEvents - id + 1) * 20_017,
      clusterId,
      nodeId: name,
      kind: 'node-up',
      severity: 'info',
      sentence: { key: 'event.node-up', parameters: { name } },
    }
  })
}

export function matchesEventFilter(event: RecordedEvent, filter: EventFilter): boolean {
  const searchText = `${event.kind} ${Object.values(event.sentence.parameters).join(' ')}`.toLowerCase()
  return (
    (filter.clusterId === null || event.clusterId === filter.clusterId) &&
    (filter.nodeIds.length === 0 || (event.nodeId !== null && filter.nodeIds.includes(event.nodeId))) &&
    (filter.kinds.length === 0 || filter.kinds.includes(event.kind)) &&
    (filter.severities.length === 0 || filter.severities.includes(event.severity)) &&
    searchText.includes(filter.text.toLowerCase()) &&
    event.atMs >= (filter.fromMs ?? 0) &&
    event.atMs <= (filter.toMs ?? Infinity)
  )
}

export function seriesOf(
  cluster: FakeCluster,
  metrics: readonly Metric[],
  nodeIds: readonly string[] | null,
  fromMs: number,
  toMs: number,
  pointsMax: number,
): readonly SeriesPoints[] {
  const stepMs = Math.max(1_000, Math.ceil((toMs - fromMs) / pointsMax))
  const wantsLag = cluster.queues === undefined && metrics.some((metric) => metric.includes('lag'))
  const found = new Map<
    string,
    { readonly key: SeriesPoints['key']; readonly atMs: number[]; readonly last: number[] }
  >()
  for (let atMs = Math.max(fromMs, cluster.bornMs); atMs <= Math.min(toMs, Date.now()); atMs += stepMs) {
    for (const { nodeId, metric, peerId, value } of [
      ...observationsOf(cluster, nodeIds, atMs).flatMap(samplesOf),
      ...(wantsLag ? samplesOfLag(derive(momentOf(cluster, atMs), atMs)) : []),
    ]) {
      if (!metrics.includes(metric) || nodeIds?.includes(nodeId) === false) continue
      const name = `${nodeId} ${metric} ${peerId ?? ''}`
      const series = found.get(name) ?? {
        key: { nodeId, metric, ...(peerId === undefined ? {} : { peerId }) },
        atMs: [],
        last: [],
      }
      series.atMs.push(atMs)
      series.last.push(value)
      found.set(name, series)
    }
  }
  return Array.from(found.values(), ({ key, atMs, last }) => ({
    key,
    atMs,
    last,
    minimum: last,
    maximum: last,
    stepMs,
  }))
}
