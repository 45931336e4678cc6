/** Finds the incidents that opened only because a poll was ahead of the announcement of planned work. Pure. */
import type { TrackedIncident } from './correlation'
import { INCIDENT_LIMITS as LIMITS } from './limits'
import type { IncidentSnapshot } from './symptoms'

const isExpectedDown = ({ moment, excuses = [] }: IncidentSnapshot, id: string): boolean =>
  moment.observations.some(({ nodeId, plannedStop }) => nodeId === id && plannedStop !== undefined) ||
  excuses.some(({ effect, memberIds }) => effect === 'absence' && memberIds.includes(id))

/** An incident stays once it has paged, or once anything else is recorded in it. */
export function wasPlanned({ record, symptoms }: TrackedIncident, snapshot: IncidentSnapshot): boolean {
  const { isDraft, head, sinceMs, alertIds, losses, actions, notes, past, groupId } = record
  return (
    !isDraft &&
    head.family === 'member' &&
    Math.abs(snapshot.derivation.atMs - sinceMs) <= LIMITS.announcementMs &&
    head.nodeIds.every((id) => isExpectedDown(snapshot, id)) &&
    !symptoms.some(({ isConfirmed }) => isConfirmed) &&
    alertIds.length === 0 &&
    (losses ?? actions ?? notes ?? past ?? groupId) === undefined
  )
}
