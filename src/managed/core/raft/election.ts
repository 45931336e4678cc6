/**
 * Leader election: PreVote, RequestVote, CheckQuorum, and the stickiness that protects a healthy leader from disruptive
 * candidates (thesis, sections 4.2.3 and 9.6).
 *
 * When the leader's process is known to have exited, voters skip the election timeout and campaign one after another.
 * `state.succession` holds their order, and a member's _turn_ is its tick in that schedule. Terms above `EPOCH_END` are
 * exhausted. `isTransfer` marks an election that the leader requested with TimeoutNow.
 */
import { present } from '#core/base'
import { EPOCH_END, ticksUntilTurn, TURN_TICKS } from '../machine'
import { memberOf } from './configuration'
import type { VoteRequest, VoteResponse } from './messages'
import type { RaftState } from './state'

/**
 * Voters may campaign. So may a voter whose removal or demotion is not committed yet, because it may be the only one
 * that can win (thesis, section 4.2.2). A witness never campaigns, because it has no data to replicate.
 */
export function mayCampaign(state: RaftState): boolean {
  const { self, membership, log } = state
  if (state.installing !== null || state.term > EPOCH_END) return false
  if (self?.kind === 'voter') return true
  const { previous } = log.configurations
  return (
    membership.index > log.committed &&
    previous !== null &&
    memberOf(previous.configuration, state.id)?.kind === 'voter'
  )
}

/**
 * Handles a hint that a member's process has exited. If that is the leader, this follower forgets it and schedules an
 * early campaign. If the others still hear from the leader, the pre-vote fails and nothing changes.
 */
export function memberGone(state: RaftState, memberId: string): void {
  if (state.role !== 'follower' || memberId !== state.leaderId || state.config.options.reads === 'lease') return
  const voters = state.members.filter(({ id, kind }) => kind === 'voter' && id !== memberId).map(({ id }) => id)
  state.setLeader(null)
  state.resetTimers()
  // On a busy machine, one turn is too small a head start for a preferred voter, so the others wait for their timeouts.
  if (voters.some((id) => state.priorityOf(id) > state.priorityOf(state.id))) return
  state.succession = {
    order: voters.sort().sort((one, other) => state.priorityOf(other) - state.priorityOf(one)),
    sinceTick: state.ticks,
  }
}

/**
 * True if it is this member's turn to campaign after a hint. Turns repeat for one election timeout, because a voter
 * ignores requests that arrive before its own hint.
 */
export function isOwnTurn({ succession, ticks, id, config }: RaftState): boolean {
  if (succession === null) return false
  const { order, sinceTick } = succession
  return (
    ticks - sinceTick < config.electionTicks &&
    (ticks - sinceTick) % (order.length * TURN_TICKS) === ticksUntilTurn(order, id)
  )
}

/** A member that grants a vote gives up its turns. If two campaign at once, the later one in the order withdraws. */
function yieldTurn(state: RaftState, to: string): void {
  const order = state.succession?.order
  if (order !== undefined && order.indexOf(to) < order.indexOf(state.id))
    state.becomeFollower(state.term, null, `${to} stands first`)
  state.succession = null
}

/** Starts the pre-vote phase. */
export function campaign(state: RaftState): void {
  state.becomePreCandidate()
  state.votes.set(state.id, true)
  if (countVotes(state)) return
  const request = voteRequest(state, 'pre-vote-request', state.term + 1)
  for (const id of state.quorum.voters) if (id !== state.id) state.send(id, request)
}

function voteRequest(state: RaftState, kind: VoteRequest['kind'], term: number): VoteRequest {
  const { lastIndex, lastTerm } = state.log
  return { kind, term, lastIndex, lastTerm, ...(state.isTransferCandidate ? { isTransfer: true } : {}) }
}

/**
 * Starts the real election. Requests are sent only once term, own vote and log are durable: a vote requested before a
 * crash must not count for a log that the crash shortened.
 */
export function startElection(state: RaftState, why: string, isTransfer: boolean): void {
  state.becomeCandidate(why)
  state.isTransferCandidate = isTransfer
  const request = voteRequest(state, 'vote-request', state.term)
  for (const id of state.quorum.voters) if (id !== state.id) state.sendDurable(id, request)
}

/** Counts the candidate's own vote, now that it is durable. */
export function ownVoteDurable(state: RaftState): void {
  if (state.role !== 'candidate' || state.votes.has(state.id)) return
  state.votes.set(state.id, true)
  countVotes(state)
}

/** Tallies the votes and acts on the result. Returns true if the role changed. */
function countVotes(state: RaftState): boolean {
  const result = state.quorum.vote((id) => state.votes.get(id))
  if (result === 'pending') return false
  if (result === 'lost') {
    state.becomeFollower(state.term, null, 'a majority refused to vote for this node')
  } else if (state.role === 'pre-candidate') {
    state.preVotedTerm = state.term + 1
    startElection(state, 'a majority would vote for this node', false)
  } else {
    state.becomeLeader()
  }
  return true
}

/**
 * True if the request must be ignored because this member recently heard from a leader. With lease reads this is a
 * promise to that leader, and a higher term does not end it, whether it comes with the request or came earlier.
 */
function isInLease(state: RaftState, request: VoteRequest): boolean {
  const { electionTicks, options } = state.config
  const hasPromised = options.reads === 'lease' && state.ticks < state.promisedUntilTick
  if (request.term > state.term)
    return hasPromised || (state.leaderId !== null && state.electionElapsed < electionTicks)
  return hasPromised && request.term === state.term && state.vote === null && state.leaderId === null
}

export function receiveVoteRequest(state: RaftState, from: string, request: VoteRequest): void {
  const isPreVote = request.kind === 'pre-vote-request'
  if (request.isTransfer !== true && isInLease(state, request)) return
  if (request.term > state.term && !isPreVote)
    state.becomeFollower(request.term, null, `${from} asks for votes in a later term`)
  const response = isPreVote ? 'pre-vote-response' : 'vote-response'
  const isVoteAvailable = state.vote === from || (state.vote === null && state.leaderId === null)
  const mayVote = request.term >= state.term && (isVoteAvailable || (isPreVote && request.term > state.term))
  if (mayVote && state.log.isUpToDate(request.lastIndex, request.lastTerm)) {
    if (!isPreVote) {
      state.electionElapsed = 0
      state.vote = from
    }
    yieldTurn(state, from)
    state.sendDurable(from, { kind: response, term: request.term, granted: true })
  } else {
    state.sendDurable(from, { kind: response, term: state.term, granted: false })
  }
}

export function receiveVoteResponse(state: RaftState, from: string, response: VoteResponse): void {
  const isPreVote = response.kind === 'pre-vote-response'
  if (response.term > state.term && !(isPreVote && response.granted)) {
    state.becomeFollower(response.term, null, `${from} is in a later term`)
    return
  }
  if (!state.quorum.has(from)) return
  // A granted pre-vote carries the requested term; a rejection carries the responder's term.
  const isForThisCampaign = isPreVote
    ? state.role === 'pre-candidate' && (!response.granted || response.term === state.term + 1)
    : state.role === 'candidate' && response.term === state.term
  if (!isForThisCampaign) return
  if (!state.votes.has(from)) state.votes.set(from, response.granted)
  countVotes(state)
}

/**
 * Runs on the leader once per election timeout. It steps down unless a quorum was active since the last check (thesis,
 * section 6.2).
 */
export function checkQuorum(state: RaftState): void {
  const isActive = (id: string): boolean =>
    id === state.id || present(state.peers.get(id), 'the leader tracks the progress of every voter').isRecentlyActive
  if (state.quorum.vote(isActive) !== 'won') {
    state.becomeFollower(state.term, null, 'no quorum was heard of for an election timeout')
    return
  }
  for (const progress of state.peers.values()) progress.isRecentlyActive = false
}
