/**
 * An incident that spans clusters pages under the name of the first. Each other cluster whose writes stop pages apart,
 * since that first page may be silenced, acknowledged or about something harmless. Pure.
 */
import { visibleIncident, type Incident } from '#contract/incidents'
import type { Judgement } from '#contract/judgement'

/** Also true once they have resumed. */
export const haveWritesStopped = ({ writes }: Judgement): boolean => writes.sinceMs !== null

/** Returns the part of an incident that the page of this cluster is about. */
export function accountFor(whole: Incident, clusterId: string): Incident {
  const apart = (whole.clusterJudgements ?? []).filter(
    (each) => each.clusterId !== whole.clusterId && haveWritesStopped(each.judgement),
  )
  if (apart.length === 0) return whole
  const own = apart.findLast((each) => each.clusterId === clusterId)
  if (own) return { ...whole, ...own, what: [] }
  return visibleIncident(whole, (id) => apart.every((each) => each.clusterId !== id)) ?? whole
}
