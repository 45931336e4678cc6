/** The status of all clusters, ranked as in the overview. Summaries are rendered here, so the CLI loads no catalog. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterInfo, ClusterStatus, ClusterView, StatusReport } from '#contract/clusters'
import { affectedClusterIds, INCIDENTS_LISTED_MAX } from '#contract/incidents'
import { isClusterSilenced, rankOf, sectionOf, withOpenRecords, worstFirst, type Status } from '#contract/ranking'
import { withStaleness } from '#core/observe'
import type { Health } from '../alerting/health'
import type { Incidents } from '../alerting/incidents'
import type { Live } from './live'
import { formatFor, formatInEnglish } from '../platform/messages'
import type { Registry } from './registry'
import type { Recorder } from './recorder'

/** For this long after its start, a console waits for the first polls before it reports. */
const FIRST_POLL_TIMEOUT_MS = 8_000
const RECHECK_MS = 25

export interface StatusSources {
  readonly registry: Registry
  readonly live: Live
  readonly recorder: Recorder
  readonly alerting: { readonly health: Health; readonly incidents: Incidents }
  readonly nowMs: () => number
  readonly startedAtMs: number
  /** False in a console that runs for one command. Its alerts and incidents are left over from an earlier run. */
  readonly isLive: boolean
}

/** A cluster whose directory is unreadable is paused too, but has no members, and nobody stopped it. */
const isStoppedOnPurpose = ({ paused }: ClusterInfo, { moment }: ClusterView): boolean =>
  paused && moment.expected.length > 0

const isPolled = ({ moment: { expected, observations }, derivation }: ClusterView): boolean =>
  expected.length > 0 &&
  derivation.state !== 'starting' &&
  expected.every(({ id }) => observations.some(({ nodeId }) => nodeId === id))

/** Observations carry the state of the cluster's dependency, which is unknown until that has been polled too. */
const hasCurrentDependency = ({ moment }: ClusterView, live: Live): boolean =>
  moment.observations.every(({ dependency }) => {
    if (dependency === undefined) return true
    const { writes, margin } = live.view(dependency.clusterId).derivation
    return dependency.writes === writes && dependency.canLose === margin.canLose
  })

export async function waitForFirstPolls({
  registry,
  live,
  nowMs,
  startedAtMs,
}: Omit<StatusSources, 'recorder' | 'alerting' | 'isLive'>): Promise<void> {
  const isReady = ({ id, paused }: ClusterInfo): boolean => {
    const view = live.recentView(id)
    return paused || (isPolled(view) && hasCurrentDependency(view, live))
  }
  while (Math.abs(nowMs() - startedAtMs) < FIRST_POLL_TIMEOUT_MS && !registry.list().every(isReady))
    await sleep(RECHECK_MS)
}

export function derivedStatus(cluster: ClusterInfo, view: ClusterView, atMs: number): Status {
  if (isStoppedOnPurpose(cluster, view)) {
    const sentence = { key: 'state.stopped', parameters: { voters: view.derivation.margin.voters } }
    return { state: 'stopped', need: 'well', writes: 'refused', sentence }
  }
  const status = withStaleness(view.derivation, atMs, view.thresholds)
  return status.state === 'behind' && status.need === 'well' ? { ...status, need: 'watch' } : status
}

export async function reportStatus(sources: StatusSources): Promise<StatusReport> {
  await waitForFirstPolls(sources)
  const { registry, live, alerting, isLive } = sources
  const atMs = sources.nowMs()
  const activeSilences = alerting.health.silences.active()
  const incidents = isLive
    ? alerting.incidents.list({ clusterId: null, fromMs: atMs, toMs: null, limit: INCIDENTS_LISTED_MAX })
    : []
  const ranked = registry.list().map((cluster) => {
    const view = live.recentView(cluster.id)
    const open = {
      alerts: isLive ? alerting.health.open(cluster.id).filter(({ phase }) => phase === 'firing') : [],
      incidents: incidents.filter((each) => each.untilMs === null && affectedClusterIds(each).includes(cluster.id)),
    }
    const status = withOpenRecords(derivedStatus(cluster, view, atMs), open)
    const isSilenced = status.need !== 'well' && isClusterSilenced(cluster.id, activeSilences, open)
    const canLose = ['stopped', 'behind'].includes(status.state) ? null : view.derivation.margin.canLose
    const evidence = (status.writes === view.derivation.writes ? view.derivation.evidence?.kind : null) ?? 'none'
    return {
      ...rankOf(status),
      cluster,
      isSilenced,
      status,
      canLose,
      evidence,
      hasOpenIncident: open.incidents.length > 0,
    }
  })
  const clusters = ranked.sort(worstFirst).map((each): ClusterStatus => {
    const { cluster, canLose, evidence, hasOpenIncident, status } = each
    const { state, writes, need } = status
    const summary = { state, writes, need, sentence: formatInEnglish(status.sentence), canLose, evidence }
    return {
      cluster,
      section: sectionOf(each),
      condition: each.condition,
      text: formatFor(cluster, status.sentence),
      hasOpenIncident,
      summary,
    }
  })
  return { atMs, isLive, clusters }
}
