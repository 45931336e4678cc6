/** Which standbys a primary's commits would wait for with its settings. Pure. */
import type { ClusterMoment, GroupObservation, PeerObservation } from '#core/observation'
import type { Member } from '#console/engines/readiness'
import { requiredCount } from '../operations/sync-names'

const LEVELS_WITHOUT_WAIT = ['off', 'local']

function replays({ observations }: ClusterMoment, { id, isArchiver }: PeerObservation): boolean {
  const own = observations.find(({ nodeId }) => nodeId === id)?.groups[0]?.ineligible ?? []
  return !isArchiver && !own.some(({ memberId, reason }) => memberId === id && /delayed|replay-stopped/.test(reason))
}

/** With FIRST, a synchronous standby that cannot acknowledge keeps its place, and no other replaces it. */
export function foresee(group: GroupObservation, primary: Member, moment: ClusterMoment): GroupObservation {
  const level = primary.get('synchronous_commit') ?? 'off'
  const count = requiredCount(primary.get('synchronous_standby_names') ?? '')
  if (!primary.isLeader || group.isFailoverUnknown || LEVELS_WITHOUT_WAIT.includes(level) || count === 0) return group
  const listed = group.peers.filter(({ sync = 'async', flow }) => sync !== 'async' && flow === 'streaming')
  const isSilent = (id: string): boolean =>
    group.ineligible?.some(({ memberId, reason }) => memberId === id && reason === 'disconnected') === true
  const stuck = level === 'remote_apply' ? listed.filter((peer) => !replays(moment, peer)) : []
  const queued = stuck.some(({ sync }) => sync === 'sync') ? listed.filter(({ sync }) => sync === 'potential') : []
  const among = listed.filter((peer) => ![...stuck, ...queued].includes(peer) && !isSilent(peer.id)).map(({ id }) => id)
  return { ...group, waitsFor: { count, ...group.waitsFor, among } }
}
