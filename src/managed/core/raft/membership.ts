/**
 * Membership changes on the leader: one at a time, and only after a commit in its own term (thesis, chapter 4).
 *
 * `state.membership` is the latest configuration, with its log index. Its `outgoing` is C_old while it is joint, and
 * otherwise null. `state.transfer` is the leadership transfer in progress.
 */
import type { Control, MemberChange } from '../machine'
import { leaveJoint, planChange, type Refusal } from './configuration-change'
import { encodeConfiguration } from './configuration-codec'
import { votersOf, type Configuration } from './configuration'
import { hasCommittedInTerm } from './reads'
import type { RaftState } from './state'
import { stepDownRemoved, transferLeadership } from './transfer'

/** Handles an operator's request. Its outcome is reported in `state.controls`, under the request's id (`token`). */
export function control(state: RaftState, token: number, request: Control): void {
  if (request.kind === 'transfer-leadership') return transferLeadership(state, token, request.to)
  if (state.role !== 'leader')
    return void state.controls.push({ token, outcome: { kind: 'not-leader', leaderId: state.leaderId } })
  const outcome = changeMembers(state, request)
  if (outcome !== null) return void state.controls.push({ token, outcome })
  state.changeToken = token
}

/** Appends the new configuration and returns null, or returns a refusal. */
function changeMembers(
  state: RaftState,
  { changes, mode }: Extract<Control, { kind: 'change-members' }>,
): Refusal | null {
  if (state.transfer !== null) return refuse('change-in-flight', 'Leadership is being handed over.')
  const isInFlight = state.membership.index > state.log.committed || state.membership.configuration.outgoing !== null
  if (isInFlight) return refuse('change-in-flight', 'Another change of members is not committed yet.')
  // Otherwise a leader could build on a configuration that another has already replaced (Ongaro, raft-dev, 2015).
  if (!hasCommittedInTerm(state))
    return refuse('not-ready', 'This leader has not yet committed an entry of its own term.')
  const planned = planChange({ ...state.membership.configuration, outgoing: null }, changes, mode)
  if ('kind' in planned) return planned
  if (!keepsActiveQuorum(state, planned))
    return refuse('would-lose-quorum', 'Too few of the voters that would remain were heard of lately.')
  appendConfiguration(state, planned)
  return null
}

const refuse = (code: Refusal['code'], message: string): Refusal => ({ kind: 'refused', code, message })

/** True if a majority of the new voters is active. New members have had no chance to respond, and count as active. */
function keepsActiveQuorum(state: RaftState, { members }: Configuration): boolean {
  const voters = votersOf(members)
  const isActive = (id: string): boolean => {
    const progress = state.peers.get(id)
    return id === state.id || progress === undefined || progress.wasActive(state.ticks, state.config.electionTicks)
  }
  return voters.filter(isActive).length > voters.length / 2
}

function appendConfiguration(state: RaftState, configuration: Configuration): void {
  const { log, term } = state
  log.append({ index: log.lastIndex + 1, term, kind: 'configuration', data: encodeConfiguration(configuration) })
  state.syncConfiguration()
}

/**
 * Called on the leader when the commit index advances. Leaves a committed joint configuration, or completes the change
 * and steps down if this node is no longer a voter.
 */
export function configurationCommitted(state: RaftState): void {
  const { configuration, index } = state.membership
  if (index > state.log.committed) return
  if (configuration.outgoing !== null) {
    // Only after a commit in this term, so that the new entry follows all earlier ones.
    if (state.config.options.leavesJointByItself && state.transfer === null) leaveJointConfiguration(state)
    return
  }
  if (state.changeToken !== 0) state.controls.push({ token: state.changeToken, outcome: { kind: 'done' } })
  state.changeToken = 0
  if (!state.quorum.has(state.id)) stepDownRemoved(state)
}

/** On the leader, appends C_new once the joint configuration is committed. Returns false if there is none to leave. */
export function leaveJointConfiguration(state: RaftState): boolean {
  const { configuration, index } = state.membership
  if (state.role !== 'leader' || configuration.outgoing === null || index > state.log.committed) return false
  appendConfiguration(state, leaveJoint(configuration))
  return true
}

/**
 * Promotes a learner marked `promote` once it has caught up. Catch-up proceeds in rounds, each up to the last index at
 * the round's start. A round shorter than an election timeout suffices (thesis, section 4.2.1).
 */
export function tickPromotion(state: RaftState): void {
  const { configuration, index } = state.membership
  const { log, ticks } = state
  if (configuration.outgoing !== null) {
    // Retry leaving the joint configuration, in case a failed leadership transfer delayed it.
    configurationCommitted(state)
    return
  }
  if (index > log.committed || state.transfer !== null) return
  for (const member of configuration.members) {
    const progress = member.promote && member.kind === 'learner' ? state.peers.get(member.id) : undefined
    if (progress === undefined || progress.match < progress.roundTarget || progress.match === 0) continue
    const isQuick = ticks - progress.roundStartedAtTick <= state.config.electionTicks
    if (
      isQuick &&
      log.lastIndex - progress.match <= state.config.options.promoteWithinEntries &&
      progress.isRecentlyActive
    ) {
      changeMembers(state, {
        kind: 'change-members',
        mode: 'single',
        changes: [
          {
            kind: 'set',
            id: member.id,
            address: member.address,
            member: 'voter',
            promote: false,
          } satisfies MemberChange,
        ],
      })
      return
    }
    progress.roundTarget = log.lastIndex
    progress.roundStartedAtTick = ticks
  }
}
