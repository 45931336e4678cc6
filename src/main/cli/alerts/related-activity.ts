/** The activity that belongs to an incident or a run, as a paragraph. */
import { activityOfIncident } from '#contract/activity-periods'
import type { Incident } from '#contract/incidents'
import { oneLine } from '#core/base'
import { readRelated, type RelatedFinding } from '../../public-json/related-activity'
import { wrapped } from '../../terminal/wrap'
import type { Calls } from '../context'
import { paragraph } from './diagnosis'

/** Of a list, only so many incidents get their activity, since each takes a read of the history. */
const INCIDENTS_MAX = 20

export const incidentActivity = (
  { attempt }: Pick<Calls, 'attempt'>,
  incident: Incident,
  nowMs = Date.now(),
): Promise<RelatedFinding[]> => readRelated(attempt, activityOfIncident(incident, nowMs))

/** By the id of the incident. The first in the list are preferred. */
export async function activityOfEach(
  calls: Calls,
  incidents: readonly Incident[],
): Promise<ReadonlyMap<string, readonly RelatedFinding[]>> {
  const found = new Map<string, readonly RelatedFinding[]>()
  for (const incident of incidents.filter((each) => activityOfIncident(each, Date.now())).slice(0, INCIDENTS_MAX))
    found.set(incident.id, await incidentActivity(calls, incident))
  return found
}

export const formatActivity = (findings: readonly RelatedFinding[], title = 'Activity'): string[] =>
  paragraph(
    title,
    findings.flatMap(({ text, quotedStatement }) => [
      ...wrapped(`  ${oneLine(text)}`, 4),
      ...(quotedStatement ? wrapped(`    ${oneLine(quotedStatement)}`, 6) : []),
    ]),
  )
