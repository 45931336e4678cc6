/** Finds the lost writes of a failover that the console did not observe, on a standby that still holds them. Pure. */
import { knownOr, positionLabel } from '#core/observation'
import { formatBytes } from '#core/observe'
import { lostAmount } from '#core/observe/furthest'
import type { TrackedIncident } from './correlation'
import { epochIn, hasLostWrites, IDLE_BYTES_MAX, type FailoverTracker } from './failovers'
import { incidentMessage, type RecordedLoss } from './incident-record'
import { INCIDENT_LIMITS } from './limits'
import { memberName, type IncidentSnapshot } from './symptoms'

/** Returns what a standby without a source has replayed of the former timeline, beyond the primary's fork point. */
function lossHeldBy(holderId: string, snapshot: IncidentSnapshot): RecordedLoss | null {
  const reports = snapshot.moment.observations.flatMap(({ nodeId, rivalOf, groups: [group] }) =>
    group ? { ...group, nodeId, rivalOf } : [],
  )
  const [primary, second] = reports.filter(({ role }) => role === 'primary')
  // A copy that was promoted for a drill has replaced nobody. The real primary may show only as a standby's source.
  const hasUnseenSource = reports.some(
    ({ leaderId }) => leaderId !== null && !reports.some(({ nodeId }) => nodeId === leaderId),
  )
  if (primary === undefined || second !== undefined || primary.rivalOf !== undefined || hasUnseenSource) return null
  const fork = primary.forkedAt
  const holder = reports.find(({ nodeId }) => nodeId === holderId)
  // In other logs, the surplus may be heartbeats, errant transactions, or the new primary's own writes.
  if (fork?.notation !== 'lsn' || holder?.leaderId !== null || holder.isFedFromArchive) return null
  const applied = knownOr(holder.log.applied, null)
  const count = Number((applied && lostAmount(fork, applied)) ?? 0)
  if (count <= IDLE_BYTES_MAX) return null
  return {
    atMs: snapshot.derivation.atMs,
    holderId,
    isReconstructed: true,
    finding: {
      groupId: primary.groupId,
      formerPrimaryId: null,
      newPrimaryId: primary.nodeId,
      verdict: 'lost',
      atLeast: count,
      unit: 'bytes',
      seenBeforeMs: 0,
      fork: { position: positionLabel(fork), formerEpoch: epochIn(holder), newEpoch: epochIn(primary) },
    },
    sentence: incidentMessage('incident.loss.on-standby', {
      amount: formatBytes(count),
      standby: memberName(snapshot, holderId),
      leader: memberName(snapshot, primary.nodeId),
    }),
  }
}

/** Waits for `standby-astray`, since a standby may report its former timeline for a while after it has switched. */
export function recordUnseenLosses(
  incidents: readonly TrackedIncident[],
  snapshot: IncidentSnapshot,
  failovers: FailoverTracker,
): void {
  for (const { record, symptoms } of incidents)
    for (const { alert, isPresent, isConfirmed, nodeIds } of symptoms) {
      if (alert?.code !== 'standby-astray' || alert.phase !== 'firing' || !isPresent || !isConfirmed) continue
      const loss = lossHeldBy(nodeIds[0] ?? '', snapshot)
      if (loss === null || failovers.hasSeenTakeover(loss.finding.groupId)) continue
      const known = incidents
        .flatMap((each) => each.record.losses ?? [])
        .findLast(({ finding }) => finding.newPrimaryId === loss.finding.newPrimaryId)
      if (known === undefined) record.losses = [...(record.losses ?? []), loss].slice(0, INCIDENT_LIMITS.lossesMax)
      else if (known.finding.verdict === 'unknown' && !hasLostWrites(known)) {
        const { formerPrimaryId } = known.finding
        Object.assign(known, { ...loss, atMs: known.atMs, finding: { ...loss.finding, formerPrimaryId } })
      }
    }
}
