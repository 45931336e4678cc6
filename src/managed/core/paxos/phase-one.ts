/**
 * The proposer's phase 1 (Paxos Made Simple, section 2.2; the scout of Paxos Made Moderately Complex, section 2.2). It
 * runs once per ballot, for all slots not known to be chosen. An acceptor's report (phase 1b) is paginated, so that
 * message size does not grow with the backlog.
 *
 * `state.proposer` is non-null only on a candidate or leader. It is _prepared_ once a quorum has promised, and
 * _leading_ once it may run phase 2. The _chosen index_ (`chosen`) is the slot up to which all values are known to be
 * chosen. A report omits slots up to the acceptor's chosen index, so the proposer must learn those (`reportedChosen`)
 * before it leads. `recoveredTo` is the highest slot that any report mentions. A page with `next` 0 is the last. A
 * _fact_ is an event recorded for the simulator's invariant checks, only if `isWatched` is set.
 */
import { ballotAbove, type Ballot } from './ballot'
import { ProposerState, type Report } from './proposer-state'
import { refuseReaders } from './read-service'
import type { PaxosState } from './state'
import type { Accepted, Promise, Refusal } from './types'

/** Starts phase 1 with a new ballot. `released` is the ballot whose leader is handing over; 0 if none. */
export function campaign(state: PaxosState, released: Ballot, why: string): void {
  const { ordinal } = state
  if (ordinal === null || !state.isVoter || state.isBlockedByLease(0, released)) return
  // A leader that hands over no longer relies on its lease.
  state.lease = { ballot: 0, untilTick: 0 }
  const ballot = ballotAbove(Math.max(state.promised, state.highestSeen), ordinal)
  state.setLeader(null, 0)
  state.promise(ballot)
  state.election.resetTimer(state.ticks)
  state.proposer = new ProposerState(ballot, state.log.chosen + 1, state.ticks, released)
  state.setRole('candidate', why)
  sendPrepares(state, state.proposer)
}

/**
 * Sends phase 1a to every voter of the current and pending configurations whose report is incomplete. The messages wait
 * until this member's own promise is durable, so a ballot is never reused, even after a crash.
 */
export function sendPrepares(state: PaxosState, proposer: ProposerState): void {
  const ids = new Set(state.activeConfigurations.flatMap((configuration) => configuration.quorum.voters))
  ids.delete(state.id)
  for (const id of ids) {
    const report = proposer.reports.get(id)
    if (report?.isComplete) continue
    state.sendDurable(id, {
      kind: 'prepare',
      ballot: proposer.ballot,
      from: report?.next ?? proposer.from,
      released: proposer.released,
    })
  }
}

/** Once its own promise is durable, this member's acceptor reports like any other. */
export function ownPromiseDurable(state: PaxosState): void {
  const { proposer, log } = state
  if (!proposer || proposer.reports.has(state.id)) return
  state.fact({ kind: 'asked', ballot: proposer.ballot })
  proposer.reports.set(state.id, { next: 0, isComplete: true })
  for (let slot = log.chosen + 1; slot <= log.last; slot++) {
    const accepted = log.get(slot)?.accepted
    if (accepted) adopt(proposer, accepted)
  }
  tryBecomeLeader(state)
}

export function receivePromise(state: PaxosState, from: string, promise: Promise): void {
  const { proposer } = state
  state.observeBallot(promise.ballot)
  if (!proposer || promise.ballot !== proposer.ballot) return
  const report: Report = proposer.reports.get(from) ?? { next: proposer.from, isComplete: false }
  if (report.isComplete || promise.from !== report.next || state.log.isTooFar(promise.entries.at(-1)?.slot ?? 0)) return
  for (const entry of promise.entries) adopt(proposer, entry)
  if (promise.chosen > proposer.reportedChosen) {
    proposer.reportedChosen = promise.chosen
    proposer.reportedBy = from
  }
  state.observeChosen(promise.chosen, from)
  report.isComplete = promise.next === 0
  report.next = promise.next
  proposer.reports.set(from, report)
  if (!report.isComplete)
    state.send(from, { kind: 'prepare', ballot: proposer.ballot, from: promise.next, released: proposer.released })
  else tryBecomeLeader(state)
}

/** Retains the highest-ballot value reported for a slot, the only one that may have been chosen. */
function adopt(proposer: ProposerState, entry: Accepted): void {
  if (entry.slot < proposer.nextSlot) return
  const existing = proposer.adopted.get(entry.slot)
  if (existing && existing.ballot >= entry.ballot) return
  proposer.adopted.set(entry.slot, entry)
  proposer.recoveredTo = Math.max(proposer.recoveredTo, entry.slot)
}

/** Becomes leader once a quorum has promised, and all slots that it reported as chosen have been learnt. */
export function tryBecomeLeader(state: PaxosState): void {
  const { proposer, log } = state
  if (!proposer) return
  const current = state.history.at(log.chosen + 1)
  if (!proposer.isPreparedFor(current)) return
  if (!proposer.isPrepared) {
    proposer.isPrepared = true
    state.fact({ kind: 'prepared', ballot: proposer.ballot })
    state.election.isHeartbeatDue = true
  }
  proposer.recoveredTo = Math.max(proposer.recoveredTo, proposer.reportedChosen)
  if (proposer.isLeading) return
  if (log.chosen < proposer.reportedChosen) {
    state.sendLearn()
    return
  }
  proposer.isLeading = true
  proposer.nextSlot = log.chosen + 1
  proposer.startSlot = proposer.nextSlot
  state.setRole('leader', 'a quorum promised')
  state.setLeader(state.id, proposer.ballot)
}

/** Steps down if an acceptor has promised a higher ballot. */
export function receiveRefusal(state: PaxosState, from: string, refusal: Refusal): void {
  state.observeBallot(refusal.promised)
  const { proposer } = state
  if (!proposer || refusal.ballot !== proposer.ballot || refusal.promised <= proposer.ballot) return
  stepDown(state, `${from} has promised a later ballot`)
}

/** Steps down if this member is proposing in a ballot lower than `ballot`. */
export function preempted(state: PaxosState, ballot: Ballot, why: string): void {
  if (state.proposer && state.proposer.ballot < ballot) stepDown(state, why)
}

/** Abandons the ballot. Proposed values may still be chosen, so their client requests remain pending. */
export function stepDown(state: PaxosState, why: string): void {
  const { proposer } = state
  if (!proposer) return
  state.proposer = null
  state.lastProposer = { ballot: proposer.ballot, forwardFilters: proposer.forwardFilters }
  state.proposals.refuseQueued({ kind: 'not-leader', leaderId: null })
  state.steppedDownTick = state.ticks
  refuseReaders(state, proposer.reads.drop())
  if (proposer.handover) {
    const { token, to } = proposer.handover
    state.endedHandover = { token, to, untilTick: state.ticks + 2 * state.config.timing.electionTicks }
  }
  if (proposer.change)
    state.controls.push({ token: proposer.change.token, outcome: { kind: 'unknown', why: 'leadership-lost' } })
  state.election.resetTimer(state.ticks)
  state.election.isHeartbeatDue = true
  state.setRole('follower', why)
  state.setLeader(null, 0)
}

/** Called when the chosen index advances, which may activate a configuration that has not promised yet. */
export function windowMoved(state: PaxosState): void {
  const { proposer, log } = state
  if (!proposer) return
  for (const slot of proposer.adopted.keys()) if (slot <= log.chosen) proposer.adopted.delete(slot)
  tryBecomeLeader(state)
}
