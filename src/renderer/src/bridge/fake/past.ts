/**
 * What follows from the moments of a fake cluster, computed when it is asked for: its view, alerts, events and charts.
 */
import type { ClusterView } from '../../../../contract/clusters'
import type { WholeMoment } from '../../../../contract/groups'
import type { AlertState } from '../../../../contract/health'
import type { EventFilter, Metric, RecordedEvent, SeriesPoints } from '../../../../contract/history'
import type { ClusterMoment } from '../../../../core/observation'
import {
  DEFAULT_THRESHOLDS,
  derive,
  eventsBetween,
  recall,
  samplesOf,
  samplesOfLag,
  withShownGroups,
  type Earlier,
} from '../../../../core/observe'
import { changesOf, momentOf, observationsOf, perVersion, type FakeCluster } from './cluster'

const PENDING_MS = 4_000
/** How long after a change the members agree again. */
const SETTLED_MS = 2_000

/** Three moments of every change, in time order: before it, at it, and when the members have settled. */
const turnsOf = (cluster: FakeCluster, untilMs: number): readonly number[] =>
  [cluster.bornMs, ...changesOf(cluster, untilMs)]
    .flatMap((atMs) => [atMs - 1, atMs, atMs + SETTLED_MS])
    .filter((atMs) => atMs >= cluster.bornMs && atMs <= untilMs)
    .sort((one, other) => one - other)
const keptEarlier = perVersion<Earlier>()
const keptIssues = perVersion<ClusterView['derivation']['issues']>()
const keptEvents = perVersion<readonly RecordedEvent[]>()

export function wholeOf(cluster: FakeCluster, atMs: number): WholeMoment {
  const moment = momentOf(cluster, atMs)
  const turns = turnsOf(cluster, atMs)
  const earlier = keptEarlier(cluster, turns.join(), () => recall(turns.map((each) => momentOf(cluster, each))))
  return { moment, thresholds: DEFAULT_THRESHOLDS, earlier }
}

export function viewOf(cluster: FakeCluster, atMs: number): ClusterView {
  const { moment, thresholds, earlier } = wholeOf(cluster, atMs)
  const derivation = derive(moment, atMs, thresholds, earlier)
  return { moment: withShownGroups(moment, derivation), derivation, thresholds }
}

/** A moment as recordings tell it: of many groups, with one or none. */
export function recordedAt(cluster: FakeCluster, atMs: number, groupId?: string): ClusterMoment {
  const moment = momentOf(cluster, atMs)
  if (cluster.queues === undefined) return moment
  return {
    ...moment,
    observations: moment.observations.map((each) => ({
      ...each,
      groups: each.groups.filter((word) => word.groupId === groupId),
      ...(groupId === undefined && { hasMoreGroups: true }),
    })),
  }
}

export function alertsAt(cluster: FakeCluster, atMs: number): readonly AlertState[] {
  const sinceMs = changesOf(cluster, atMs).at(-1) ?? cluster.bornMs
  const fires = atMs - sinceMs >= PENDING_MS
  return keptIssues(
    cluster,
    `${turnsOf(cluster, atMs).join()} ${fires}`,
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

/** In time order. Clusters are born a minute apart, so no two events have the same number. */
export function eventsOf(cluster: FakeCluster, untilMs: number): readonly RecordedEvent[] {
  const turns = turnsOf(cluster, untilMs)
  return keptEvents(cluster, turns.join(), () =>
    turns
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

/** A page of the events before the story, newest first. They are numbered from 1. */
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

export function fits(event: RecordedEvent, filter: EventFilter): boolean {
  const words = `${event.kind} ${Object.values(event.sentence.parameters).join(' ')}`.toLowerCase()
  return (
    (filter.clusterId === null || event.clusterId === filter.clusterId) &&
    (filter.nodeIds.length === 0 || (event.nodeId !== null && filter.nodeIds.includes(event.nodeId))) &&
    (filter.kinds.length === 0 || filter.kinds.includes(event.kind)) &&
    (filter.severities.length === 0 || filter.severities.includes(event.severity)) &&
    words.includes(filter.text.toLowerCase()) &&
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
  const wantsLag = cluster.queues === undefined && metrics.some((metric) => metric.startsWith('lag-'))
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
