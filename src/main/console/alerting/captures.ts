/** Has `diagnosis` capture the evidence of each incident, and stores the diagnosis that results. */
import { partIn } from '#contract/incident-groups'
import { untilRecovery } from '#contract/incidents'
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
        .map((each) => untilRecovery(partIn(each, clusterId)))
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
      health.open(incident.clusterId).filter((alert) => incident.alertIds.includes(alert.id) && !isMisdirected(alert)),
    earlierOf: earlierIncidentsIn(incidents),
    publish: (incidentId, diagnosis) => incidents.setDiagnosis(incidentId, diagnosis),
  }
  return incidents.watchAccounts((card) => {
    const incident = untilRecovery(card)
    causes.onIncident(incident, ports)
    changes.onIncident(incident, (comparison) => incidents.setComparison(incident.id, comparison))
  })
}
