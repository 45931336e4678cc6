/**
 * The proposer's phase 2 (the commander of Paxos Made Moderately Complex, section 2.2): assigns values to slots, sends
 * accepts under flow control, and counts the acceptances.
 *
 * The _chosen index_ (`chosen`) is the slot up to which all values are known to be chosen. `alpha` is the pipeline
 * window: a membership change chosen in slot i takes effect at slot i + alpha. An _adopted_ value is one that phase 1
 * reported, and that must be proposed again; `recoveredTo` is the last such slot. A value's `origin` is the ballot that
 * first proposed it in its slot. A _flow_ is the leader's replication progress for one peer. A _fact_ is an event
 * recorded for the simulator's invariant checks, only if `isWatched` is set.
 */
import type { PeerFlow } from './flow'
import { advanceChosen } from './learner'
import { sendPrepares } from './phase-one'
import type { ProposerState } from './proposer-state'
import { entryBytes } from './slot-log'
import type { PaxosState } from './state'
import type { Accept, Accepted, AcceptResponse } from './types'
import type { QueuedValue } from './proposals'

const NO_DATA = new Uint8Array(0)
const NO_OP: QueuedValue = { kind: 'no-op', data: NO_DATA, token: 0 }
/** Heartbeats without progress after which in-flight accepts are retransmitted. */
const RESEND_HEARTBEATS = 2

/** Proposes in as many slots as the alpha window and the promises allow. */
export function fillSlots(state: PaxosState, proposer: ProposerState): void {
  const { log, history, options } = state
  // Other proposers' values may have been chosen meanwhile.
  proposer.nextSlot = Math.max(proposer.nextSlot, log.chosen + 1)
  // Voters of a later configuration may report chosen slots that this leader lacks. It must learn those, and never
  // propose in them.
  if (proposer.isBehindReports) return
  while (proposer.nextSlot <= log.chosen + options.alpha) {
    const slot = proposer.nextSlot
    if (!proposer.isPreparedFor(history.at(slot))) return
    const adopted = proposer.adopted.get(slot)
    if (adopted) {
      proposer.adopted.delete(slot)
      propose(state, proposer, { ...adopted, ballot: proposer.ballot })
      continue
    }
    const value = nextValue(state, proposer)
    if (!value) return
    propose(state, proposer, {
      slot,
      ballot: proposer.ballot,
      origin: proposer.ballot,
      kind: value.kind,
      data: value.data,
    })
    if (value.token > 0) state.proposals.place(slot, proposer.ballot, value)
    if (value.kind === 'members' && proposer.change) proposer.change.slot = slot
  }
}

/** True while proposals wait and could be put into slots. */
export function canFillSlots(state: PaxosState): boolean {
  const { proposer, log } = state
  if (!proposer?.isLeading || proposer.handover || state.proposals.waiting === 0 || proposer.isBehindReports)
    return false
  const slot = Math.max(proposer.nextSlot, log.chosen + 1)
  return slot <= log.chosen + state.options.alpha && proposer.isPreparedFor(state.history.at(slot))
}

/** The value for a slot for which phase 1 reported none; null if there is nothing to propose. */
function nextValue(state: PaxosState, proposer: ProposerState): QueuedValue | null {
  // Gaps below an adopted slot are filled with no-ops, not client commands (Paxos Made Simple, section 3).
  if (proposer.nextSlot <= proposer.recoveredTo) return NO_OP
  const value = proposer.handover ? null : state.proposals.dequeue()
  if (value) return value
  // Pad with no-ops, so that a pending membership change takes effect.
  const pendingFrom = proposer.change && proposer.change.slot > 0 ? proposer.change.slot + state.options.alpha : 0
  return proposer.nextSlot < Math.max(pendingFrom, state.history.newest.from) ? NO_OP : null
}

function propose(state: PaxosState, proposer: ProposerState, entry: Accepted): void {
  // The local acceptor accepts immediately, and is bound by its promise like any other.
  state.fact({ kind: 'granted', asked: proposer.ballot, promised: state.promised })
  state.log.put(entry)
  proposer.nextSlot = entry.slot + 1
  state.fact({ kind: 'proposed', ballot: proposer.ballot, entry })
  if (state.options.isWatched) state.acceptances.push({ asked: proposer.ballot, entry })
}

/** Sends each peer its missing accepts, as far as flow control allows. */
export function replicate(state: PaxosState, proposer: ProposerState): void {
  const { log, ticks } = state
  const { limits } = state.config
  // Up-to-date peers share one message object, which is encoded only once.
  let accept: Accept | null = null
  for (const id of state.peerIds) {
    const flow = proposer.flow(id, limits, ticks)
    // Slots evicted from memory are chosen, so the peer fetches them as a learner.
    if (flow.next < log.windowFirst) flow.next = Math.max(log.windowFirst, log.chosen + 1)
    while (!flow.inflights.full && flow.next < proposer.nextSlot) {
      const slot = flow.next
      if (!accept || (accept.entries[0] as Accepted).slot !== slot) {
        const entries = prefixInBallot(log.slice(slot, proposer.nextSlot, limits.appendBytesMax), proposer.ballot)
        if (entries.length === 0) {
          // Chosen in an earlier ballot: the peer must learn it instead.
          flow.next = slot + 1
          continue
        }
        accept = { kind: 'accept', ballot: proposer.ballot, chosen: log.chosen, entries }
      }
      state.send(id, accept)
      flow.chosenSent = Math.max(flow.chosenSent, accept.chosen)
      flow.sent(
        (accept.entries.at(-1) as Accepted).slot,
        accept.entries.reduce((sum, entry) => sum + entryBytes(entry), 0),
        ticks,
      )
    }
  }
}

/** Returns the leading entries that were accepted in `ballot`. */
function prefixInBallot(entries: readonly Accepted[], ballot: number): readonly Accepted[] {
  const end = entries.findIndex((entry) => entry.ballot !== ballot)
  return end < 0 ? entries : entries.slice(0, end)
}

/** Retransmits unanswered prepares and accepts, and announces the chosen index. */
export function tickProposer(state: PaxosState, proposer: ProposerState): void {
  const { ticks, log } = state
  const { heartbeatTicks } = state.config.timing
  const isHeartbeatTick = (ticks - proposer.sinceTick) % heartbeatTicks === 0
  if (
    isHeartbeatTick &&
    !state.activeConfigurations.every((each) => each.quorum.voters.every((id) => proposer.reports.get(id)?.isComplete))
  ) {
    const isNeeded = !proposer.isPrepared || state.activeConfigurations.some((each) => !proposer.isPreparedFor(each))
    if (isNeeded) sendPrepares(state, proposer)
  }
  if (!proposer.isLeading) return
  for (const flow of proposer.flows.values()) {
    sendChosen(state, proposer, flow)
    if (flow.inflights.count > 0 && ticks - flow.progressTick >= RESEND_HEARTBEATS * heartbeatTicks)
      flow.retransmit(ticks)
    else if (flow.inflights.count === 0 && flow.match < log.chosen && flow.state === 'replicate')
      flow.state = 'catch-up'
  }
}

/** Accepts carry the chosen index; with nothing to accept, members learn of it within a tick. */
function sendChosen(state: PaxosState, proposer: ProposerState, flow: PeerFlow): void {
  const { chosen } = state.log
  if (flow.chosenSent >= chosen || !state.peerIds.includes(flow.id)) return
  flow.chosenSent = chosen
  state.send(flow.id, { kind: 'chosen', ballot: proposer.ballot, chosen })
}

/** Phase 2b, from another acceptor. */
export function receiveAccepted(state: PaxosState, from: string, response: AcceptResponse): void {
  const { proposer } = state
  if (!proposer?.isLeading || response.ballot !== proposer.ballot) return
  const flow = proposer.flow(from, state.config.limits, state.ticks)
  flow.recordChosen(response.chosen, state.ticks)
  flow.accepted(response.from, response.to, state.ticks)
  countAcceptances(state, proposer, from, response.from, response.to)
}

/** Counts the local acceptor, now that its write is durable. */
export function ownAcceptDurable(state: PaxosState, from: number, to: number, ballot: number): void {
  const { proposer } = state
  if (proposer?.isLeading && proposer.ballot === ballot) countAcceptances(state, proposer, state.id, from, to)
}

/** A slot is chosen when a majority of the voters of its configuration has accepted it in one ballot. */
function countAcceptances(state: PaxosState, proposer: ProposerState, id: string, from: number, to: number): void {
  const { log, history } = state
  let isAnyChosen = false
  for (let slot = Math.max(from, log.chosen + 1); slot <= to && slot < proposer.nextSlot; slot++) {
    const entry = log.get(slot)
    if (!entry || entry.isChosen || entry.accepted.ballot !== proposer.ballot) continue
    const configuration = history.at(slot)
    entry.acceptors |= configuration.bitOf(id)
    if (!configuration.isChosenBy(entry.acceptors)) continue
    entry.isChosen = true
    isAnyChosen = true
  }
  if (isAnyChosen) advanceChosen(state)
}
