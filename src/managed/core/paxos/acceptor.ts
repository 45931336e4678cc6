/**
 * The acceptor (Paxos Made Simple, section 2.2), with one promised ballot for all slots. Promises and acceptances are
 * sent only once they are durable. A refusal guarantees nothing, and is sent immediately.
 *
 * With lease reads, an acceptor grants the leader a _lease_: for a while it promises no other ballot. In a leadership
 * handover, a prepare's `released` names the old leader's ballot, whose lease ends; otherwise it is 0. `preempted`
 * makes its own proposer step down for a higher ballot.
 *
 * The _chosen index_ (`chosen`) is the slot up to which all values are known to be chosen. A _fact_ is an event
 * recorded for the simulator's invariant checks, only if `isWatched` is set.
 */
import { followLeader, trustsLeader } from './ballot-election'
import { entryBytes } from './slot-log'
import { learnChosen } from './learner'
import { preempted } from './phase-one'
import type { PaxosState } from './state'
import type { Accept, Accepted, Confirm, Prepare } from './types'

/** A lagging member buffers values that it cannot apply yet up to this multiple of the log's memory limit. */
const AHEAD_WINDOWS_MAX = 2

/** Phase 1b. */
export function receivePrepare(state: PaxosState, from: string, prepare: Prepare): void {
  const { ballot } = prepare
  state.observeBallot(ballot)
  if (ballot < state.promised) {
    state.send(from, { kind: 'refusal', ballot, promised: state.promised })
    return
  }
  // The lease applies even if this ballot is already promised: that promise may stem from an accept in a configuration
  // in which the lease holder has no vote.
  if (state.isBlockedByLease(ballot, prepare.released)) return
  if (ballot > state.promised) {
    // Protect a healthy leader from disruption, unless that leader itself is handing over.
    const isHandover = prepare.released > 0 && prepare.released === state.election.leaderBallot
    const isOwnLeader = from === state.election.leaderId && ballot === state.election.leaderBallot
    if (trustsLeader(state) && !isHandover && !isOwnLeader) return
    preempted(state, ballot, `${from} prepares a later ballot`)
    state.promise(ballot)
    if (state.lease.ballot !== ballot) state.lease = { ballot: 0, untilTick: 0 }
    state.election.waitForCandidate(state.ticks)
  }
  const { entries, next } = report(state, prepare.from)
  state.sendDurable(from, { kind: 'promise', ballot, from: prepare.from, next, chosen: state.log.chosen, entries })
}

/**
 * Returns one page of the values that are accepted but not known to be chosen, starting at slot `from`. `next` is the
 * first slot of the next page, or 0 after the last.
 */
export function report(state: PaxosState, from: number): { entries: Accepted[]; next: number } {
  const { log } = state
  const entries: Accepted[] = []
  let bytes = 0
  for (let slot = Math.max(from, log.chosen + 1); slot <= log.last; slot++) {
    const accepted = log.get(slot)?.accepted
    if (!accepted) continue
    bytes += entryBytes(accepted)
    if (entries.length > 0 && bytes > state.config.limits.appendBytesMax) return { entries, next: slot }
    entries.push(accepted)
  }
  return { entries, next: 0 }
}

/** Phase 2b. */
export function receiveAccept(state: PaxosState, from: string, accept: Accept): void {
  const { ballot, entries } = accept
  const { log } = state
  state.observeBallot(ballot)
  if (ballot < state.promised) {
    state.send(from, { kind: 'refusal', ballot, promised: state.promised })
    return
  }
  state.fact({ kind: 'granted', asked: ballot, promised: state.promised })
  if (ballot > state.promised) {
    preempted(state, ballot, `${from} leads in a later ballot`)
    state.promise(ballot)
  }
  followLeader(state, from, ballot, true)
  const first = (entries[0] as Accepted).slot
  const last = first + entries.length - 1
  // The memory limit does not apply within the pipeline window (`alpha` slots), so the chosen index can still advance.
  const isFull =
    log.windowBytes > AHEAD_WINDOWS_MAX * state.config.limits.logWindowBytesMax &&
    last > log.chosen + state.options.alpha
  if (!isFull && !log.isTooFar(last)) {
    for (const entry of entries) acceptEntry(state, ballot, entry)
    if (state.options.isWatched) recordAcceptances(state, ballot, entries)
    state.sendDurable(from, { kind: 'accepted', ballot, from: first, to: last, chosen: log.chosen })
  }
  learnChosen(state, from, ballot, accept.chosen)
}

function acceptEntry(state: PaxosState, ballot: number, entry: Accepted): void {
  const { log } = state
  if (entry.slot <= log.chosen) return
  const existing = log.get(entry.slot)
  // A slot has one value per ballot, and a delayed message must not undo a later acceptance.
  if (existing && existing.accepted.ballot >= ballot) return
  log.put(entry)
}

/** Records acceptances for invariant checks. `asked` is the ballot of the accept message. */
function recordAcceptances(state: PaxosState, asked: number, entries: readonly Accepted[]): void {
  for (const { slot } of entries) {
    const entry = state.log.get(slot)?.accepted
    if (entry) state.acceptances.push({ asked, entry })
  }
}

/**
 * Confirms that no higher ballot has been promised, which needs no write. A lease is granted only once the promise is
 * durable, because only that shows a restarted acceptor that it may have granted one.
 */
export function receiveConfirm(state: PaxosState, from: string, { ballot, round }: Confirm): void {
  if (ballot < state.promised) {
    state.send(from, { kind: 'refusal', ballot, promised: state.promised })
    return
  }
  if (state.options.reads === 'lease') {
    if (state.isBlockedByLease(ballot, 0)) return
    preempted(state, ballot, `${from} leads in a later ballot`)
    state.promise(ballot)
    state.lease = { ballot, untilTick: state.ticks + state.options.leaseTicks }
    if (state.promisedDurable < state.promised) return state.sendDurable(from, { kind: 'confirmed', ballot, round })
  }
  state.send(from, { kind: 'confirmed', ballot, round })
}
