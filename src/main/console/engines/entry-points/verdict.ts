/** Judges an entry point by who answers, and not by the role that the answer claims. Pure. */
import type { ClusterView } from '#contract/clusters'
import { localize, textOf } from '#core/base'
import type { EntryOutcome, EntryTarget, NodeObservation } from '#core/observation'
import { soleLeaderOf } from '#core/observe'
import { isLeaderRole, shareWrites } from '#core/observe/group-state'
import type { ConnectionError } from '../connection/errors'
import { serverKeyIn, type Identity } from '../connection/entry-probe'

export type View = Pick<ClusterView, 'moment' | 'derivation'>

const takesWrites = ({ groups: [group] }: NodeObservation): boolean =>
  group !== undefined && (isLeaderRole(group) || group.view !== undefined) && group.writesRefused === undefined

/** Where there is no sole leader, as in Galera or with shards, any member that takes writes will do. */
function mayBeWrittenTo(member: NodeObservation, { moment, derivation }: View): boolean {
  const leaderId = soleLeaderOf(derivation)
  if (leaderId === member.nodeId) return true
  return (leaderId === null || shareWrites(leaderId, member.nodeId, moment)) && takesWrites(member)
}

export function judgeAnswer(to: EntryTarget, { serverKey, isReadOnly }: Identity, view: View): EntryOutcome {
  const { observations } = view.moment
  const [member, twin] = observations.filter((each) => serverKeyIn(each) === serverKey)
  // Servers that say the same of themselves differ only in their access mode.
  if (twin) return { result: to === 'primary' && isReadOnly ? 'read-only' : 'right' }
  if (member === undefined) {
    const suspects = observations.filter(({ nodeId }) => to !== 'primary' || nodeId === soleLeaderOf(view.derivation))
    // It may be a member that no poll reaches.
    const areKnown = suspects.length > 0 && suspects.every(({ reachability }) => reachability === 'ok')
    return { result: areKnown ? 'wrong-member' : 'unknown' }
  }
  const isRight = to === 'any' || (to === 'primary' ? mayBeWrittenTo(member, view) : !isSoleLeader(member, view))
  const result = !isRight ? 'wrong-member' : to === 'primary' && isReadOnly ? 'read-only' : 'right'
  return { result, memberId: member.nodeId }
}

const isSoleLeader = ({ nodeId }: NodeObservation, { derivation }: View): boolean => soleLeaderOf(derivation) === nodeId

/** Only a failure that every new client would meet counts against the entry point. */
export function judgeFailure(error: ConnectionError): EntryOutcome {
  const { code, reachability, rejectsClients, isOwnLimit } = error
  const isShared = (code === 'unreachable' || rejectsClients !== undefined) && reachability !== 'tunnel-down'
  return { result: isShared && !isOwnLimit ? 'rejected' : 'unknown', ...localize({ error: textOf(error, 'message') }) }
}
