/**
 * Ballot leader election, as in OmniPaxos (Ng, Haridi and Carbone, EuroSys 2023, section 5). All members exchange
 * heartbeats that state whether the sender is quorum-connected. Only such a member may lead or be trusted as leader, so
 * elections also succeed under partial connectivity (the quorum-loss, constrained-election and chained scenarios). A
 * member campaigns only if a quorum trusts no leader, so one that is cut off from a healthy leader cannot depose it.
 *
 * `state.proposer` is non-null only on a candidate or leader. It is _prepared_ once a quorum has promised, and
 * _leading_ once it may run phase 2. The _active_ configurations are the current one and those that are chosen but not
 * yet in effect. A heartbeat's `leads` is the sender's own prepared ballot, and `leader` that of the leader it knows; 0
 * means none.
 */
import { EPOCH_END, ticksUntilTurn } from '../machine'
import { campaign, stepDown } from './phase-one'
import type { ProposerState } from './proposer-state'
import type { PaxosState } from './state'
import type { Heartbeat } from './types'

/** True if this member has two-way contact with a quorum of every active configuration. */
export function isQuorumConnected(state: PaxosState): boolean {
  const { election, id, ticks } = state
  return state.activeConfigurations.every((each) =>
    each.isQuorum((member) => member === id || election.isConnected(member, ticks)),
  )
}

/**
 * True if this member has completed phase 1 itself, or recently heard from a quorum-connected leader and has promised
 * no higher ballot.
 */
export function trustsLeader(state: PaxosState): boolean {
  const { election, proposer, ticks } = state
  if (proposer) return proposer.isPrepared
  return (
    election.leaderId !== null &&
    election.leaderBallot >= state.promised &&
    election.isLeaderConnected &&
    ticks - election.leaderContactTick < state.config.timing.electionTicks
  )
}

export function tickElection(state: PaxosState): void {
  const { election, proposer } = state
  if (proposer?.isPrepared) {
    if (!isQuorumConnected(state)) stepDown(state, 'no quorum was heard of for an election timeout')
    else if ((!proposer.isLeading || proposer.isBehindReports) && isStuck(state, proposer))
      stepDown(state, 'what an acceptor reported as chosen could not be learned')
  } else if (proposer) {
    if (state.ticks - proposer.sinceTick >= election.timeoutTicks) {
      election.failures++
      stepDown(state, 'no quorum promised in time')
    }
  } else if (mayCampaign(state)) {
    campaign(state, 0, 'a quorum trusts no leader')
  }
  const trusting = trustsLeader(state)
  if (trusting !== election.wasTrusting) election.isHeartbeatDue = true
  election.wasTrusting = trusting
  election.heartbeatElapsed++
  if (election.isHeartbeatDue || election.heartbeatElapsed >= state.config.timing.heartbeatTicks) sendHeartbeats(state)
}

/**
 * Handles a hint that a member's process has exited. If that is the leader, this follower forgets it and shortens its
 * timer to expire soon, staggered by id. It still campaigns only if a quorum trusts no leader.
 */
export function memberGone(state: PaxosState, memberId: string): void {
  const { election } = state
  if (state.proposer || memberId !== election.leaderId || state.options.reads === 'lease') return
  const order = (state.activeConfigurations[0]?.quorum.voters ?? []).filter((id) => id !== memberId).sort()
  state.setLeader(null, 0)
  election.sinceTick = state.ticks + ticksUntilTurn(order, state.id) - election.timeoutTicks
  sendHeartbeats(state)
}

/**
 * True if the proposer is making no progress in learning slots that were reported as chosen. The reporter may have
 * failed; in the next ballot, other acceptors will report their values for those slots.
 */
function isStuck(state: PaxosState, proposer: ProposerState): boolean {
  const progressTick = Math.max(proposer.sinceTick, state.learnTick, state.transfer.incoming?.progressTick ?? 0)
  return !state.isInstalling && state.ticks - progressTick >= state.election.timeoutTicks
}

function mayCampaign(state: PaxosState): boolean {
  const { election, id, ticks } = state
  if (Math.max(state.promised, state.highestSeen) > EPOCH_END) return false
  if (!state.isVoter || state.isInstalling || trustsLeader(state) || state.isLeaseGranted) return false
  const heartbeats = state.peerIds
    .map((peer) => election.lastContact.get(peer)?.heartbeat)
    .filter((heartbeat) => heartbeat !== undefined && heartbeat !== null)
  // Let more up-to-date members go first: they have less to learn before they can lead.
  const isBehind = heartbeats.some((heartbeat) => heartbeat.chosen > state.log.last)
  const timeout = election.timeoutTicks + (isBehind ? state.config.timing.electionTicks : 0)
  if (ticks - election.sinceTick < timeout || !isQuorumConnected(state)) return false
  const trustsNoOne = (member: string): boolean =>
    member === id ||
    (election.isConnected(member, ticks) && !(election.lastContact.get(member)?.heartbeat?.trustsLeader ?? true))
  return state.activeConfigurations.every((each) => each.isQuorum(trustsNoOne))
}

export function sendHeartbeats(state: PaxosState): void {
  const { election, proposer, ticks } = state
  election.heartbeatElapsed = 0
  election.isHeartbeatDue = false
  const common = {
    kind: 'heartbeat' as const,
    leads: proposer?.isPrepared ? proposer.ballot : 0,
    isQuorumConnected: isQuorumConnected(state),
    trustsLeader: trustsLeader(state),
    leader: proposer?.isPrepared ? proposer.ballot : election.leaderId === null ? 0 : election.leaderBallot,
    chosen: state.log.chosen,
    last: state.log.last,
  }
  for (const id of state.peerIds) state.send(id, { ...common, hearsYou: election.isAlive(id, ticks) })
}

export function receiveHeartbeat(state: PaxosState, from: string, heartbeat: Heartbeat): void {
  const { election, ticks } = state
  election.lastContact.set(from, { tick: ticks, heartbeat })
  state.observeBallot(Math.max(heartbeat.leads, heartbeat.leader))
  state.proposer?.flows.get(from)?.recordChosen(heartbeat.chosen, ticks)
  state.observeChosen(heartbeat.chosen, from)
  if (heartbeat.leads > 0 && heartbeat.leads >= state.promised && heartbeat.leads >= election.leaderBallot) {
    followLeader(state, from, heartbeat.leads, heartbeat.isQuorumConnected)
  } else if (heartbeat.leads === 0 && election.leaderId === from) {
    // The leader has stepped down.
    state.setLeader(null, 0)
  } else if (election.leaderId === null && heartbeat.trustsLeader) {
    // Remember the peer's leader, to redirect clients to it.
    election.hint = state.ownerOf(heartbeat.leader)
  }
}

/** Adopts `from` as the leader of `ballot`, unless a higher ballot is known. `isConnected`: it is quorum-connected. */
export function followLeader(state: PaxosState, from: string, ballot: number, isConnected: boolean): void {
  if (state.proposer && state.proposer.ballot < ballot) stepDown(state, `${from} leads in a later ballot`)
  if (state.proposer || ballot < state.promised || ballot < state.election.leaderBallot) return
  state.setLeader(from, ballot)
  state.election.isLeaderConnected = isConnected
  if (isConnected) state.election.resetTimer(state.ticks)
}
