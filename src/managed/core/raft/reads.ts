/**
 * Linearizable reads. The leader uses ReadIndex or its lease; a follower requests a read index from the leader.
 *
 * A _turn_ is one batch of inputs, after which their effects are executed. Its reads share a _round_: a numbered
 * heartbeat that a quorum must acknowledge. A _token_ is the number that identifies a pending local request.
 * `readCount` and `serving` exist only for invariant checks.
 */
import type { ReadRequest, ReadResponse } from './messages'
import type { Progress } from './progress'
import type { Round } from '../log'
import type { RaftState } from './state'
import type { ReadAdmission } from './types'

/** Election timeouts for which a follower waits for the leader's response. */
const RESPONSE_TIMEOUTS = 2

/** Admits a read. `here`: a follower serves it even if `followerReads` is off. */
export function read(state: RaftState, token: number, here: boolean): ReadAdmission {
  const isLeader = state.role === 'leader'
  const { readsWaitingMax } = state.config.limits
  if (!isLeader && !((here || state.config.options.followerReads) && state.leaderId !== null))
    return { kind: 'not-leader', leaderId: state.leaderId }
  if ((isLeader ? state.reads.waiting : state.remoteReads.waiting) >= readsWaitingMax) return { kind: 'busy' }
  state.readCount++
  if (isLeader) state.reads.add(token, state.readCount)
  else state.remoteReads.add(token)
  return { kind: 'waiting' }
}

/** True if `drain` would start a round or request a read index. */
export function hasReadsToBegin(state: RaftState): boolean {
  return state.role === 'leader'
    ? state.reads.hasCollected && hasCommittedInTerm(state)
    : state.remoteReads.hasCollected
}

/** Starts a round for this turn's reads. The leader's commit index is current only after a commit in its own term. */
export function beginReads(state: RaftState): void {
  if (!state.reads.hasCollected || !hasCommittedInTerm(state)) return
  if (hasLease(state)) return releaseReads(state, state.log.committed, state.reads.takeCollected())
  state.reads.begin(state.log.committed, state.ticks)
  for (const progress of state.peers.values()) sendHeartbeat(state, progress)
  confirmReads(state)
}

/** Every heartbeat also requests confirmation of the latest read round. */
export function sendHeartbeat(state: RaftState, progress: Progress): void {
  // A follower may hold entries after `match` that are not this leader's.
  const commit = Math.min(progress.match, state.log.committed)
  progress.commitSent = Math.max(progress.commitSent, commit)
  state.send(progress.id, { kind: 'heartbeat-request', term: state.term, commit, readRound: state.reads.unconfirmed })
}

export function hasCommittedInTerm(state: RaftState): boolean {
  return state.log.term(state.log.committed) === state.term
}

export function hasLease(state: RaftState): boolean {
  const { electionTicks, options } = state.config
  return options.reads === 'lease' && state.lease.holds(state.ticks, electionTicks - options.leaseDriftTicks)
}

/** Releases the reads of all rounds that a quorum has acknowledged, and renews the lease. */
export function confirmReads(state: RaftState): void {
  const acked = (id: string): number | undefined =>
    id === state.id ? state.reads.newest : state.peers.get(id)?.readRoundAcked
  for (const round of state.reads.takeConfirmed(state.quorum, acked)) {
    state.lease.renew(round.startedAtTick)
    releaseReads(state, round.index, round)
  }
}

/** Lets local reads be served at `index`, and sends that index to the followers that requested it. */
function releaseReads(
  state: RaftState,
  index: number,
  { tokens, requesters, readCount }: Pick<Round, 'tokens' | 'requesters' | 'readCount'>,
): void {
  if (tokens.length > 0) markSafe(state, index, tokens, readCount)
  for (const { to, id } of requesters) state.send(to, { kind: 'read-response', term: state.term, id, index })
}

function markSafe(state: RaftState, index: number, tokens: readonly number[], readCount: number): void {
  state.safeReads.push({ index, tokens })
  state.serving.push({ index, readCount })
}

/** Starts an empty round, so that this tick's heartbeats renew the lease. */
export function beginLeaseRound(state: RaftState): void {
  state.reads.beginEmpty(state.log.committed, state.ticks)
}

/** On a follower, requests one read index for all reads of this turn. */
export function requestReadIndex(state: RaftState): void {
  if (!state.remoteReads.hasCollected) return
  if (state.leaderId === null) return state.remoteReads.drop(state.droppedReads)
  const id = state.remoteReads.startBatch(state.ticks, state.readCount)
  state.send(state.leaderId, { kind: 'read-request', term: state.term, id })
}

/** On a follower, times out read index requests and forwarded proposals. */
export function expireLeaderRequests(state: RaftState): void {
  const since = state.ticks - RESPONSE_TIMEOUTS * state.config.electionTicks
  if (state.remoteReads.waiting > 0) state.remoteReads.expire(since, state.droppedReads)
  if (state.forwarded.bytes > 0) state.forwarded.expire(since, state.refused)
}

export function receiveReadRequest(state: RaftState, from: string, request: ReadRequest): void {
  if (state.reads.waiting >= state.config.limits.readsWaitingMax) {
    state.send(from, { kind: 'read-response', term: state.term, id: request.id, index: null })
  } else {
    state.reads.addRemote({ to: from, id: request.id })
  }
}

export function receiveReadResponse(state: RaftState, response: ReadResponse): void {
  const batch = state.remoteReads.takeBatch(response.id)
  if (batch === null) return
  if (response.index === null) state.droppedReads.push(...batch.tokens)
  else markSafe(state, response.index, batch.tokens, batch.readCount)
}
