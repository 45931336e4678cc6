/** The incidents of a fake cluster: one for each member that was killed or paused. */
import { INCIDENT_PART_KINDS, type Incident, type IncidentPart } from '#contract/incidents'
import { withJudgement } from '#contract/incident.fixture'
import { memoizeByVersion, type FakeCluster } from './cluster'
import { alertsAt, eventsOf } from './history'

const KINDS: Readonly<Record<string, IncidentPart['kind']>> = {
  'node-down': 'member',
  'node-up': 'member',
  'leader-elected': 'election',
  'link-down': 'link',
  'link-up': 'link',
}

const REFRESH_INTERVAL_MS = 4_000
const cachedIncidents = memoizeByVersion<readonly Incident[]>()

export const incidentsOf = (cluster: FakeCluster, nowMs: number): readonly Incident[] =>
  cachedIncidents(cluster, JSON.stringify([cluster.outages, Math.floor(nowMs / REFRESH_INTERVAL_MS)]), () =>
    incidentsAt(cluster, nowMs),
  )

function incidentsAt(cluster: FakeCluster, nowMs: number): readonly Incident[] {
  return cluster.outages
    .filter(({ kind }) => kind !== 'stopped')
    .map(({ nodeId, kind: cause, fromMs, toMs }): Incident => {
      const events = eventsOf(cluster, Math.min(toMs, nowMs)).flatMap(({ atMs, kind, sentence }) =>
        KINDS[kind] && atMs >= fromMs ? [{ atMs, kind: KINDS[kind], sentence }] : [],
      )
      const alerts = alertsAt(cluster, Math.min(toMs - 1, nowMs)).flatMap(({ id, firedAtMs, sentence }) =>
        firedAtMs === null ? [] : [{ atMs: firedAtMs, kind: 'alert' as const, sentence, alertId: id }],
      )
      const parts = [...events, ...alerts].sort((one, other) => one.atMs - other.atMs)
      const election = parts.find(({ kind }) => kind === 'election')
      return withJudgement({
        id: `${cluster.id}-${nodeId}-${fromMs}`,
        clusterId: cluster.id,
        sinceMs: fromMs,
        untilMs: toMs === Infinity ? null : toMs,
        need: cluster.nodes > 3 ? 'watch' : 'needs-you',
        cause,
        nodeIds: [nodeId],
        faultIds: cluster.isManaged ? [`${cause}-${nodeId}`] : [],
        advice: 'advice.check-node',
        isSilenced: false,
        what: [
          { key: cause === 'killed' ? 'event.node-kill' : 'event.node-pause', parameters: { name: nodeId } },
          ...(election ? [election.sentence] : []),
        ],
        cost: { leaderlessMs: election ? election.atMs - fromMs : 0, leaderlessSinceMs: null, requests: null },
        alertIds: alerts.map(({ alertId }) => alertId),
        parts,
        counts: Object.fromEntries(
          INCIDENT_PART_KINDS.map((kind) => [kind, parts.filter((part) => part.kind === kind).length]),
        ) as Incident['counts'],
      })
    })
}
