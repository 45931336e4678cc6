/** The status of all clusters, ranked as in the overview. Summaries are rendered here, so the CLI loads no catalog. */
import type { ClusterInfo, ClusterStatus, ClusterView, StatusReport } from '#contract/clusters'
import { awaitsAcknowledgement } from '#contract/health'
import { openPartsIn } from '#contract/incident-groups'
import { INCIDENTS_LISTED_MAX, type Incident } from '#contract/incidents'
import {
  isClusterSilenced,
  isOnlySlow,
  rankOf,
  sectionOf,
  withLoss,
  withOpenRecords,
  worstFirst,
  type OpenRecords,
  type Status,
} from '#contract/ranking'
import { unrecordedRestarts } from '#core/leadership'
import { besideEvidence, isCheckingWrites, soleLeaderOf } from '#core/observe'
import type { Leadership } from '../clusters/leadership'
import { derivedStatus, waitForFirstPolls, type StatusSources } from '../clusters/status'
import { formatFor, formatInEnglish } from '../engines/messages'
import { mapInSlices } from '../platform/time/slices'
import type { Health } from './health'
import type { Incidents } from './incidents'
import { lossOfRestart } from './incidents/failovers'

interface ReportSources extends StatusSources {
  readonly alerting: { readonly health: Health; readonly incidents: Incidents }
  readonly leadership: Pick<Leadership, 'of'>
  /** False in a console that runs for one command. Its alerts and incidents are left over from an earlier run. */
  readonly isLive: boolean
}

/** Returns the function that judges a cluster by its view and its open records, for reports, metrics and the tray. */
export function createStatusJudge({ alerting, isLive }: Pick<ReportSources, 'alerting' | 'isLive'>, atMs: number) {
  const incidents = isLive
    ? alerting.incidents.list({ clusterId: null, fromMs: atMs, toMs: null, limit: INCIDENTS_LISTED_MAX })
    : []
  return (
    cluster: ClusterInfo,
    view: ClusterView,
  ): { readonly status: Status; readonly open: OpenRecords<Incident> } => {
    const open = {
      alerts: alerting.health
        .open(cluster.id)
        .filter((each) => (isLive ? each.phase === 'firing' : awaitsAcknowledgement(each))),
      incidents: openPartsIn(incidents, cluster.id),
    }
    return { status: withOpenRecords(derivedStatus(cluster, view, atMs), open), open }
  }
}

export async function reportStatus(sources: ReportSources): Promise<StatusReport> {
  await waitForFirstPolls(sources)
  const { registry, live, alerting, isLive } = sources
  const atMs = sources.nowMs()
  const activeSilences = alerting.health.silences.active()
  const judge = createStatusJudge(sources, atMs)
  const ranked = await mapInSlices(registry.list(), (cluster) => {
    if (!isLive) live.flush(cluster.id)
    const view = live.recentView(cluster.id)
    const { status: recorded, open } = judge(cluster, view)
    // A console that only reads raises no alert for the loss that it finds.
    const [restart] = isLive || cluster.isManaged ? [] : unrecordedRestarts(sources.leadership.of(cluster.id))
    const name = view.moment.expected.find(({ id }) => id === restart?.memberId)?.name
    const status = withLoss(recorded, restart && lossOfRestart(restart, name ?? restart.memberId).sentence)
    const isSilenced = status.need !== 'well' && isClusterSilenced(cluster.id, activeSilences, open)
    const isCurrent = status.state !== 'stopped' && status.state !== 'behind'
    const canLose = isCurrent ? view.derivation.margin.canLose : null
    const leaderId = isCurrent ? soleLeaderOf(view.derivation) : null
    const evidence = (status.writes === view.derivation.writes ? view.derivation.evidence?.kind : null) ?? 'none'
    return {
      ...rankOf(status),
      cluster,
      isSilenced,
      status,
      canLose,
      isUpperBound: Boolean(canLose) && view.derivation.margin.isUpperBound,
      leader: view.derivation.topology.nodes.find(({ id }) => id === leaderId)?.name,
      evidence,
      hasOpenIncident: open.incidents.length > 0,
      evidenceKey: isLive && isCurrent ? view.derivation.evidence?.sentence?.key : undefined,
      isChecking: isLive && isCurrent && isCheckingWrites(view.derivation),
      isOnlySlow: isOnlySlow(derivedStatus(cluster, view, atMs), open),
    }
  })
  const remaining = ranked.filter(({ cluster }) => registry.get(cluster.id) !== null)
  const clusters = await mapInSlices(remaining.sort(worstFirst), (each): ClusterStatus => {
    const { cluster, canLose, isUpperBound, evidence, hasOpenIncident, leader, status } = each
    const { state, writes, need } = status
    const summary = {
      state,
      writes,
      need,
      sentence: formatInEnglish(status.sentence),
      canLose,
      ...(isUpperBound && { isUpperBound }),
      evidence,
    }
    return {
      cluster,
      section: sectionOf(each),
      condition: each.condition,
      text: formatFor(cluster, besideEvidence(status.sentence, each.evidenceKey)),
      hasOpenIncident,
      ...(each.isOnlySlow && { isOnlySlow: true }),
      ...(each.isChecking && { isChecking: true }),
      ...(leader !== undefined && { leader }),
      summary,
    }
  })
  return { atMs, isLive, clusters }
}
