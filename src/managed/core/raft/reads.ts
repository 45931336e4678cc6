/**
 * Linearizable reads: at the leader by a round of heartbeats or by lease, at a follower by asking the leader for an
 * index.
 */
import type { ReadRequest, ReadResponse } from './messages'
import type { Progress } from './progress'
import type { Round } from '../log'
import type { RaftState } from './state'
import type { ReadAnswer } from './types'

/** A follower gives up on an answer after so many election timeouts. */
const ANSWER_TIMEOUTS = 2

export function read(state: RaftState, token: number, here: boolean): ReadAnswer {
  const isLeader = state.role === 'leader'
  const { readsWaitingMax } = state.config.limits
  if (!isLeader && !((here || state.config.options.followerReads) && state.leaderId !== null))
    return { kind: 'not-leader', leaderId: state.leaderId }
  if ((isLeader ? state.reads.waiting : state.remoteReads.waiting) >= readsWaitingMax) return { kind: 'busy' }
  state.readsAsked++
  if (isLeader) state.reads.add(token, state.readsAsked)
  else state.remoteReads.add(token)
  return { kind: 'waiting' }
}

/** True while the end of the turn would begin a round. */
export function hasReadsToBegin(state: RaftState): boolean {
  return state.role === 'leader'
    ? state.reads.hasCollected && hasCommittedInTerm(state)
    : state.remoteReads.hasCollected
}

/** Begins a round for the reads of this turn, once this leader knows what is committed: an entry of its own term is. */
export function beginReads(state: RaftState): void {
  if (!state.reads.hasCollected || !hasCommittedInTerm(state)) return
  if (hasLease(state)) return answer(state, state.log.committed, state.reads.takeCollected())
  state.reads.begin(state.log.committed, state.ticks)
  for (const progress of state.peers.values()) sendHeartbeat(state, progress)
  confirmReads(state)
}

/** Each heartbeat asks for the newest round of reads to be confirmed. */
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

export function confirmReads(state: RaftState): void {
  const acked = (id: string): number | undefined =>
    id === state.id ? state.reads.newest : state.peers.get(id)?.readRoundAcked
  for (const round of state.reads.takeConfirmed(state.quorum, acked)) {
    state.lease.renew(round.startedAtTick)
    answer(state, round.index, round)
  }
}

function answer(
  state: RaftState,
  index: number,
  { tokens, askers, asked }: Pick<Round, 'tokens' | 'askers' | 'asked'>,
): void {
  if (tokens.length > 0) becameSafe(state, index, tokens, asked)
  for (const { to, id } of askers) state.send(to, { kind: 'read-response', term: state.term, id, index })
}

function becameSafe(state: RaftState, index: number, tokens: readonly number[], asked: number): void {
  state.safeReads.push({ index, tokens })
  state.serving.push({ index, asked })
}

/** Begins a round that asks for nothing but a lease, with the heartbeats of this tick. */
export function beginLeaseRound(state: RaftState): void {
  state.reads.beginEmpty(state.log.committed, state.ticks)
}

/** Follower: the reads of this turn ask for one index. */
export function askLeader(state: RaftState): void {
  if (!state.remoteReads.hasCollected) return
  if (state.leaderId === null) return state.remoteReads.drop(state.droppedReads)
  const id = state.remoteReads.ask(state.ticks, state.readsAsked)
  state.send(state.leaderId, { kind: 'read-request', term: state.term, id })
}

/** Follower, once a tick. */
export function tickAsked(state: RaftState): void {
  const since = state.ticks - ANSWER_TIMEOUTS * state.config.electionTicks
  if (state.remoteReads.waiting > 0) state.remoteReads.expire(since, state.droppedReads)
  if (state.forwarded.bytes > 0) state.forwarded.expire(since, state.refused)
}

export function receiveReadRequest(state: RaftState, from: string, request: ReadRequest): void {
  if (state.reads.waiting >= state.config.limits.readsWaitingMax) {
    state.send(from, { kind: 'read-response', term: state.term, id: request.id, index: null })
  } else {
    state.reads.ask({ to: from, id: request.id })
  }
}

export function receiveReadResponse(state: RaftState, response: ReadResponse): void {
  const batch = state.remoteReads.answered(response.id)
  if (batch === null) return
  if (response.index === null) state.droppedReads.push(...batch.tokens)
  else becameSafe(state, response.index, batch.tokens, batch.asked)
}
