/**
 * Adds and removes members at an operator's request. Any remaining member can make the change, and its heartbeats
 * spread the new roster.
 */
import type { Control, ControlOutcome } from '../../machine'
import type { Member } from './member'
import { isSeat, NAMES_MAX, stageOf, type Seat } from './roster'

const refused = (code: Extract<ControlOutcome, { kind: 'refused' }>['code'], message: string): ControlOutcome => ({
  kind: 'refused',
  code,
  message,
})

export function changeMembers(member: Member, control: Control): ControlOutcome {
  if (control.kind !== 'change-members') return refused('not-supported', 'This cluster has no leader.')
  const { roster } = member.replica
  const going = control.changes.filter(({ kind }) => kind === 'remove').map(({ id }) => id)
  const coming = control.changes.flatMap((change): Seat[] =>
    change.kind === 'set' ? [{ id: change.id, address: change.address, stage: 'member' }] : [],
  )
  if (!member.isServing || going.includes(member.id)) return { kind: 'not-leader', leaderId: null }
  if (control.changes.some((change) => change.kind === 'set' && change.member === 'witness'))
    return refused('not-supported', 'Every member of this cluster keeps the data.')
  if (!going.every((id) => member.peers.has(id))) return refused('no-such-member', 'The cluster has no such member.')
  if (roster.length + coming.length > NAMES_MAX)
    return refused('not-supported', `The cluster has had ${NAMES_MAX} members, and cannot remember more.`)
  if (!coming.every((seat) => isSeat(seat) && (stageOf(roster, seat.id) ?? 'member') === 'member'))
    return refused('not-supported', 'A new member needs a name that no member has had.')
  const cutOff = [...member.peers.values()].find(
    (peer) =>
      member.isSilent(peer) &&
      control.changes.some((change) => change.kind === 'remove' && change.id === peer.id && change.isRunning),
  )
  if (cutOff)
    return refused(
      'not-supported',
      `${cutOff.id} is cut off and may hold the only copy of some writes. Reconnect it first, or kill it and accept the loss.`,
    )
  const at = (stage: Seat['stage']): Seat[] => going.map((id) => ({ id, address: '', stage }))
  member.learn([...coming, ...at('leaving')])
  // A reachable member is removed only after its last write has been replicated here.
  const busy = [...member.peers.values()].find(
    (peer) =>
      going.includes(peer.id) && !member.isSilent(peer) && stageOf(peer.reached?.roster ?? [], peer.id) !== 'leaving',
  )
  if (busy) return refused('not-ready', `${busy.id} has not handed on all its writes yet.`)
  member.learn(at('removed'))
  return { kind: 'done' }
}
