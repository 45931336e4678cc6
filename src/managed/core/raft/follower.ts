/** The follower's handling of AppendEntries and heartbeats. The caller has already checked and adopted the term. */
import { assert } from '#core/base'
import type { AppendRequest, HeartbeatRequest } from './messages'
import type { RaftState } from './state'

/** Records contact with this term's leader. With lease reads, that promises not to vote for an election timeout. */
export function followLeader(state: RaftState, from: string): void {
  assert(state.role !== 'leader', 'a term has one leader')
  if (state.role !== 'follower') state.becomeFollower(state.term, from, `${from} leads this term`)
  state.electionElapsed = 0
  state.promisedUntilTick = state.ticks + state.config.electionTicks
  state.setLeader(from)
}

export function receiveAppend(state: RaftState, from: string, request: AppendRequest): void {
  followLeader(state, from)
  // A snapshot is about to replace the log. The leader's next probe will find the new position.
  if (state.installing !== null) return
  state.leaderCommit = Math.max(state.leaderCommit, request.commit)
  const { log } = state
  if (log.isContradictedBy(request)) {
    // The leader's log conflicts with a committed entry. Do not respond: an acknowledgement would be false, and a
    // rejection would trigger an immediate resend.
    state.contradicted = { by: from, committed: log.committed }
  } else if (request.prevIndex < log.committed) {
    // A stale message: the logs are known to match up to the commit index.
    acknowledge(state, from, log.committed)
  } else if (log.accept(request)) {
    state.syncConfiguration()
    acknowledge(state, from, request.prevIndex + request.entries.length)
  } else {
    // A rejection promises nothing, so it need not wait for the disk.
    const hintIndex = log.agreementBound(request.prevIndex, request.prevTerm)
    const hintTerm = log.term(hintIndex) ?? 0
    state.send(from, {
      kind: 'append-response',
      term: state.term,
      rejected: true,
      index: request.prevIndex,
      hintIndex,
      hintTerm,
    })
  }
}

/** Acknowledges that the log matches the leader's up to `index`, once that is durable. */
export function acknowledge(state: RaftState, to: string, index: number): void {
  state.sendDurable(to, {
    kind: 'append-response',
    term: state.term,
    rejected: false,
    index,
    hintIndex: 0,
    hintTerm: 0,
  })
}

/**
 * Responds without waiting for the disk: the response only asserts that no higher term has been seen, and a slow disk
 * should not delay reads or CheckQuorum. The exception is the first response under lease reads. It is a promise, and a
 * member that restarted with no persisted term would not know that it had made one.
 */
export function receiveHeartbeat(state: RaftState, from: string, request: HeartbeatRequest): void {
  followLeader(state, from)
  if (state.installing === null) {
    const { lastIndex } = state.log
    // A heartbeat's commit index never exceeds what this member acknowledged in this term, so data was lost.
    if (request.commit > lastIndex) state.events.push({ kind: 'forgot', index: request.commit, lastIndex })
    state.log.commitTo(Math.min(request.commit, lastIndex))
  }
  const response = { kind: 'heartbeat-response', term: state.term, readRound: request.readRound } as const
  if (state.config.options.reads === 'lease' && state.durable.term === 0) state.sendDurable(from, response)
  else state.send(from, response)
}
