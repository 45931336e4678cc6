/**
 * Linearizable reads in Paxos. The leader confirms its ballot with a quorum (reads.ts) or relies on its lease; a
 * follower requests a read index from the leader.
 *
 * Reads that arrive together share a numbered _round_ of `confirm` messages; round 0 means that the lease served them.
 * A _reader_ is a local request (identified by a token) or a follower's. The _active_ configurations are the current
 * one and those that are chosen but not yet in effect. A _flow_ is the leader's replication progress for one peer. A
 * _fact_ is an event recorded for the simulator's invariant checks, only if `isWatched` is set.
 */
import type { Reader, ReadRound } from './reads'
import type { ProposerState } from './proposer-state'
import type { PaxosState } from './state'
import type { Confirmed, ReadIndex, ReadRequest } from './types'

/** True if a quorum of each current and pending configuration has promised, so no earlier choice can be missed. */
export function isWindowPrepared(state: PaxosState, proposer: ProposerState): boolean {
  return state.activeConfigurations.every((configuration) => proposer.isPreparedFor(configuration))
}

/**
 * True once the leader knows every value chosen in earlier ballots: phase 1 is complete for all configurations, and all
 * that it reported is chosen.
 */
export function isRecoveryComplete(state: PaxosState, proposer: ProposerState): boolean {
  return state.log.chosen >= proposer.recoveredTo && isWindowPrepared(state, proposer)
}

export function canServeReads(state: PaxosState): boolean {
  const { proposer } = state
  return proposer !== null && proposer.isLeading && proposer.reads.hasCollected && isRecoveryComplete(state, proposer)
}

/** Starts a round for the waiting reads, or releases them immediately under a lease. */
export function serveReads(state: PaxosState, proposer: ProposerState): void {
  if (!canServeReads(state)) return
  const index = state.log.chosen
  if (hasLease(state, proposer)) {
    state.fact({ kind: 'read-begun', ballot: proposer.ballot, round: 0 })
    return releaseReads(state, proposer, { number: 0, index, readers: proposer.reads.takeCollected() })
  }
  const round = proposer.reads.begin(index, state.activeConfigurations)
  state.fact({ kind: 'read-begun', ballot: proposer.ballot, round })
  sendConfirms(state, proposer)
  confirmReads(state, proposer)
}

/**
 * True while a quorum of acceptors is bound to refuse other ballots. The leader measures the lease on its own clock
 * from when it sent the request, which precedes every grant, minus the drift bound (Paxos Made Live, section 5.2).
 */
export function hasLease(state: PaxosState, proposer: ProposerState): boolean {
  const { reads, leaseTicks, leaseDriftTicks } = state.options
  if (reads !== 'lease' || proposer.hasForfeitedLease || proposer.handover) return false
  const hasGranted = (id: string): boolean => {
    if (id === state.id) return true
    const grantedAt = proposer.flows.get(id)?.leaseTick ?? -1
    return grantedAt >= 0 && state.ticks < grantedAt + leaseTicks - leaseDriftTicks
  }
  return state.activeConfigurations.every((each) => each.isQuorum(hasGranted))
}

function sendConfirms(state: PaxosState, proposer: ProposerState): void {
  const round = proposer.reads.newest
  if (!proposer.roundTicks.has(round)) proposer.roundTicks.set(round, state.ticks)
  const ids = new Set(state.activeConfigurations.flatMap((each) => each.quorum.voters))
  ids.delete(state.id)
  for (const id of ids) state.send(id, { kind: 'confirm', ballot: proposer.ballot, round })
}

/** On every heartbeat, renews the lease or retransmits unconfirmed rounds. */
export function tickReads(state: PaxosState, proposer: ProposerState): void {
  const { options, ticks } = state
  if ((ticks - proposer.sinceTick) % state.config.timing.heartbeatTicks !== 0) return
  for (const [round, tick] of proposer.roundTicks)
    if (tick + 2 * options.leaseTicks < ticks) proposer.roundTicks.delete(round)
  proposer.reads.restartIfVotersLeft((id) =>
    state.activeConfigurations.some(({ quorum }) => quorum.voters.includes(id)),
  )
  if (options.reads === 'lease' && !proposer.hasForfeitedLease) {
    proposer.reads.newest++
    sendConfirms(state, proposer)
  } else if (proposer.reads.hasRounds) {
    sendConfirms(state, proposer)
  }
}

export function receiveConfirmed(state: PaxosState, from: string, { ballot, round }: Confirmed): void {
  const { proposer } = state
  if (!proposer || ballot !== proposer.ballot || round > proposer.reads.newest) return
  const flow = proposer.flow(from, state.config.limits, state.ticks)
  flow.lastContactTick = state.ticks
  flow.roundConfirmed = Math.max(flow.roundConfirmed, round)
  flow.leaseTick = Math.max(flow.leaseTick, proposer.roundTicks.get(round) ?? -1)
  confirmReads(state, proposer)
}

function confirmReads(state: PaxosState, proposer: ProposerState): void {
  const { reads } = proposer
  const confirmed = reads.takeConfirmed((id) =>
    id === state.id ? reads.newest : (proposer.flows.get(id)?.roundConfirmed ?? 0),
  )
  for (const round of confirmed) releaseReads(state, proposer, round)
}

/** Lets a round's reads be served once `index` is applied. */
function releaseReads(
  state: PaxosState,
  proposer: ProposerState,
  { number: round, index, readers }: Omit<ReadRound, 'configurations'>,
): void {
  const tokens: number[] = []
  state.fact({ kind: 'read-safe', ballot: proposer.ballot, round, index })
  for (const reader of readers) {
    if (reader.kind === 'own') tokens.push(reader.token)
    else
      state.send(reader.id, {
        kind: 'read-index',
        incarnation: reader.incarnation,
        sequence: reader.sequence,
        isSafe: true,
        index,
      })
  }
  if (tokens.length > 0) state.safeReads.push({ index, tokens })
}

/** Fails reads that this ballot will not serve. */
export function refuseReaders(state: PaxosState, readers: readonly Reader[]): void {
  for (const reader of readers) {
    if (reader.kind === 'own') state.droppedReads.push(reader.token)
    else
      state.send(reader.id, {
        kind: 'read-index',
        incarnation: reader.incarnation,
        sequence: reader.sequence,
        isSafe: false,
        index: 0,
      })
  }
}

/** Handles a follower's request for a read index. */
export function receiveReadRequest(
  state: PaxosState,
  from: string,
  { ballot, incarnation, sequence }: ReadRequest,
): void {
  const { proposer } = state
  const reader: Reader = { kind: 'peer', id: from, incarnation, sequence }
  const isServed =
    proposer?.isLeading && proposer.ballot === ballot && proposer.reads.waiting < state.config.limits.readsWaitingMax
  if (isServed) proposer.reads.add(reader)
  else refuseReaders(state, [reader])
}

export function receiveReadIndex(state: PaxosState, { incarnation, sequence, isSafe, index }: ReadIndex): void {
  const { forwards } = state
  if (incarnation !== forwards.incarnation) return
  const token = forwards.take('reads', sequence)
  if (token === 0) return
  if (isSafe) state.safeReads.push({ index, tokens: [token] })
  else state.droppedReads.push(token)
}
