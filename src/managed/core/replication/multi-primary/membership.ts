/**
 * Adds and removes members at an operator's request. Any remaining member can make the change, and its heartbeats
 * spread the new roster.
 *
 * The _roster_ is the membership list, in which each id has a stage: `member`, `leaving` or `removed`. A leaving member
 * accepts no writes, but still replicates its earlier ones. A peer's `caughtUpTo` is a recent heartbeat of that peer
 * whose updates are all applied here.
 */
import type { Control, ControlOutcome } from '../../machine'
import type { Member } from './member'
import { isValidEntry, NAMES_MAX, stageOf, type RosterEntry } from './roster'

const refused = (code: Extract<ControlOutcome, { kind: 'refused' }>['code'], message: string): ControlOutcome => ({
  kind: 'refused',
  code,
  message,
})

export function changeMembers(member: Member, control: Control): ControlOutcome {
  if (control.kind !== 'change-members') return refused('not-supported', 'This cluster has no leader.')
  const { roster } = member.replica
  const removedIds = control.changes.filter(({ kind }) => kind === 'remove').map(({ id }) => id)
  const newEntries = control.changes.flatMap((change): RosterEntry[] =>
    change.kind === 'set' ? [{ id: change.id, address: change.address, stage: 'member' }] : [],
  )
  // `not-leader` makes the caller try another member.
  if (!member.isServing || removedIds.includes(member.id)) return { kind: 'not-leader', leaderId: null }
  if (control.changes.some((change) => change.kind === 'set' && change.member === 'witness'))
    return refused('not-supported', 'Every member of this cluster keeps the data.')
  if (!removedIds.every((id) => member.peers.has(id)))
    return refused('no-such-member', 'The cluster has no such member.')
  if (roster.length + newEntries.length > NAMES_MAX)
    return refused('not-supported', `The cluster has had ${NAMES_MAX} members, and cannot remember more.`)
  if (!newEntries.every((entry) => isValidEntry(entry) && (stageOf(roster, entry.id) ?? 'member') === 'member'))
    return refused('not-supported', 'A new member needs a name that no member has had.')
  const partitionedPeer = [...member.peers.values()].find(
    (peer) =>
      member.isSilent(peer) &&
      control.changes.some((change) => change.kind === 'remove' && change.id === peer.id && change.isRunning),
  )
  if (partitionedPeer)
    return refused(
      'not-supported',
      `${partitionedPeer.id} is cut off and may hold the only copy of some writes. Reconnect it first, or kill it and accept the loss.`,
    )
  const withStage = (stage: RosterEntry['stage']): RosterEntry[] => removedIds.map((id) => ({ id, address: '', stage }))
  member.mergeRoster([...newEntries, ...withStage('leaving')])
  // A reachable member is removed only after its last write has been replicated here.
  const drainingPeer = [...member.peers.values()].find(
    (peer) =>
      removedIds.includes(peer.id) &&
      !member.isSilent(peer) &&
      stageOf(peer.caughtUpTo?.roster ?? [], peer.id) !== 'leaving',
  )
  if (drainingPeer) return refused('not-ready', `${drainingPeer.id} has not handed on all its writes yet.`)
  member.mergeRoster(withStage('removed'))
  return { kind: 'done' }
}
