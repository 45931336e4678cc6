/** Administrative requests to a PBFT replica. The only supported one makes the primary yield to the next view's. */
import type { Control, ControlOutcome } from '../machine'
import type { PbftState } from './state'
import { suspect } from './suspicions'

const FIXED_MEMBERS_MESSAGE =
  'PBFT knows its replicas and their keys from the start: a change of members needs a new group, fed from a snapshot of this one.'

/** Returns the outcome, or null if it will be reported when the new view starts. */
export function control(state: PbftState, token: number, request: Control): ControlOutcome | null {
  if (request.kind === 'change-members')
    return { kind: 'refused', code: 'not-supported', message: FIXED_MEMBERS_MESSAGE }
  const { group } = state
  if (request.to !== null && group.positionOf(request.to) === null) {
    return { kind: 'refused', code: 'no-such-member', message: `${request.to} is no replica of this group.` }
  }
  if (state.phase === 'changing') return { kind: 'refused', code: 'not-ready', message: 'A view change is under way.' }
  if (request.to === group.idOf(state.primary))
    return { kind: 'refused', code: 'nothing-to-do', message: `${request.to} is the primary.` }
  if (!state.isPrimary) return { kind: 'not-leader', leaderId: group.idOf(state.primary) }
  const next = group.idOf(group.primaryOf(state.view + 1))
  if (next === group.idOf(state.me))
    return { kind: 'refused', code: 'nothing-to-do', message: 'This is the only replica.' }
  if (request.to !== null && request.to !== next) {
    return {
      kind: 'refused',
      code: 'not-supported',
      message: `Views go round the replicas in order: the next primary can only be ${next}.`,
    }
  }
  if (state.transferLeadership !== null)
    return { kind: 'refused', code: 'change-in-flight', message: 'A hand-over is under way.' }
  state.transferLeadership = { token, view: state.view + 1, sinceTick: state.ticks }
  // The primary's own suspicion suffices for a view change, because it only gives up its own role.
  suspect(state, 'an operator asked for it')
  return null
}
