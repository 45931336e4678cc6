/** Has `diagnosis` capture the evidence of each incident, and stores the diagnosis that results. */
import { affectedClusterIds, untilRecovery } from '#contract/incidents'
import type { IncidentPorts } from '../diagnosis/causes'
import { isMisdirected } from '../diagnosis/causes/symptoms'
import type { DiagnosisModule } from '../diagnosis/module'
import type { Health } from './health'
import type { Incidents } from './incidents'

/** A capture asks once for each of its members, all at the same time, so they share one query. */
function earlierIncidentsIn(incidents: Incidents): IncidentPorts['earlierOf'] {
  const answers = new Map<string, ReturnType<IncidentPorts['earlierOf']>>()
  return ({ clusterId, sinceMs: toMs }, fromMs) => {
    const key = `${clusterId} ${fromMs} ${toMs}`
    const periods =
      answers.get(key) ??
      incidents
        .list({ clusterId, fromMs, toMs, limit: 20 })
        .map(untilRecovery)
        .flatMap(({ sinceMs, untilMs }) => (untilMs !== null && untilMs < toMs ? { sinceMs, untilMs } : []))
    answers.set(key, periods)
    queueMicrotask(() => answers.delete(key))
    return periods
  }
}

/** Returns the function that stops it. */
export function captureEvidence(
  incidents: Incidents,
  health: Health,
  { causes, changes }: DiagnosisModule,
): () => void {
  const ports: IncidentPorts = {
    alertsOf: (incident) =>
      affectedClusterIds(incident)
        .flatMap((clusterId) => health.open(clusterId))
        .filter((alert) => incident.alertIds.includes(alert.id) && !isMisdirected(alert)),
    earlierOf: earlierIncidentsIn(incidents),
    publish: (incidentId, diagnosis) => incidents.setDiagnosis(incidentId, diagnosis),
  }
  return incidents.watch((card) => {
    const incident = untilRecovery(card)
    causes.onIncident(incident, ports)
    changes.onIncident(incident, (comparison) => incidents.setComparison(incident.id, comparison))
  })
}
