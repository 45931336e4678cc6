/** Answers the calls for an incident's saved evidence, and for its report. */
import { wordFinding, type WordedFinding } from '#contract/activity-fields'
import { activityOfIncident, relevantFindings } from '#contract/activity-periods'
import type { ClusterInfo } from '#contract/clusters'
import { hasAccess } from '#contract/define'
import { visibleEvidence, type Evidence } from '#contract/diagnosis'
import type { EngineMetric } from '#contract/engines'
import type { incidentsContract } from '#contract/incident-calls'
import { visibleIncident } from '#contract/incident-groups'
import { affectedClusterIds, type Incident } from '#contract/incidents'
import { ok } from '#core/base'
import type { Thresholds } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import { seenBy } from '../../access/seen-by'
import type { Recorder } from '../../clusters/recorder'
import type { ReadActivity } from '../../diagnosis/activity/handlers'
import { withoutNames } from '../../diagnosis/activity/without-names'
import type { ConsoleOptions } from '../../options'
import type { Incidents } from '../incidents'
import { NO_INCIDENT } from '../incidents/incidents'
import { renderFrom, REPORT, type ReportOrder } from './read'

interface Sources {
  readonly options: Pick<ConsoleOptions, 'version' | 'nowMs'>
  readonly recorder: Recorder
  readonly incidents: Incidents
  readonly evidenceOf: (incident: Incident) => Promise<Evidence>
  readonly readActivity: ReadActivity
  readonly describe: (clusterId: string) => Pick<ClusterInfo, 'name' | 'engine'> | undefined
  readonly thresholds: (clusterId: string) => Thresholds
  readonly engineMetrics: (clusterId: string) => readonly EngineMetric[]
}

function describeCluster(
  id: string,
  { describe, thresholds, engineMetrics }: Sources,
): ReportOrder['clusters'][number] {
  const { name = id, engine = '' } = describe(id) ?? {}
  return { id, name, engine, thresholds: thresholds(id), metrics: engineMetrics(id) }
}

async function activityOf(incident: Incident, sources: Sources, hasNames: boolean): Promise<WordedFinding[]> {
  const subject = activityOfIncident(incident, sources.options.nowMs())
  const read = subject && (await sources.readActivity(subject.query))
  if (!subject || !read?.ok) return []
  const report = hasNames ? read.value : withoutNames(read.value)
  return relevantFindings(subject, report).map((each) => wordFinding(each, report))
}

export const reportHandlers = (
  sources: Sources,
): Pick<Handlers<typeof incidentsContract>, 'incidents.evidence' | 'incidents.report'> => ({
  'incidents.evidence': async ({ incidentId }, { caller }) => {
    const found = sources.incidents.find(incidentId)
    if (!found.ok) return found
    // The guard filters the members, which would still tell that the incident exists.
    const isVisible = visibleIncident(found.value, seenBy(caller, sources.describe))
    return isVisible ? ok(await sources.evidenceOf(found.value)) : NO_INCIDENT
  },
  'incidents.report': async ({ incidentId, language }, { caller }) => {
    const found = sources.incidents.find(incidentId)
    if (!found.ok) return found
    // The evidence covers the cluster's store, which the caller may not see.
    const sees = seenBy(caller, sources.describe)
    const evidence = hasAccess(caller.access, 'operate') ? await sources.evidenceOf(found.value) : undefined
    const { version, nowMs } = sources.options
    const incident = visibleIncident(found.value, sees) ?? found.value
    const order = {
      incident,
      activity: await activityOf(incident, sources, evidence !== undefined),
      evidence: evidence && visibleEvidence(evidence, sees),
      clusters: affectedClusterIds(incident).map((id) => describeCluster(id, sources)),
      language,
      version,
      nowMs: nowMs(),
    }
    const drawn = await sources.recorder.read(REPORT, order)
    return ok({ html: drawn.ok ? drawn.value : renderFrom(null, order) })
  },
})
