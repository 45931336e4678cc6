/** Leadership transfer (thesis, section 3.10): bring the target's log up to date, then send it TimeoutNow. */
import { memberOf, type Member } from './configuration'
import { startElection } from './election'
import type { TimeoutNow } from './messages'
import type { Progress } from './progress'
import type { RaftState } from './state'

/**
 * Starts a transfer to `to`, or to the best successor if null. The outcome is reported in `state.controls`, under the
 * request's id (`token`).
 */
export function transferLeadership(state: RaftState, token: number, to: string | null): void {
  const refuse = (code: 'no-such-member' | 'not-a-voter' | 'not-ready' | 'change-in-flight', message: string): void =>
    void state.controls.push({ token, outcome: { kind: 'refused', code, message } })
  if (state.role !== 'leader')
    return void state.controls.push({ token, outcome: { kind: 'not-leader', leaderId: state.leaderId } })
  const target = to ?? (preferredSuccessor(state) ?? mostUpToDate(state))?.id ?? null
  if (target === null) return refuse('not-ready', 'No other voter that could lead was heard of lately.')
  if (target === state.id) return void state.controls.push({ token, outcome: { kind: 'done' } })
  const member = memberOf(state.membership.configuration, target)
  if (member === undefined) return refuse('no-such-member', `${target} is no member.`)
  if (member.kind !== 'voter') return refuse('not-a-voter', `${target} is a ${member.kind} and cannot lead.`)
  if (state.transfer?.target === target) return void state.transfer.tokens.push(token)
  if (state.transfer !== null)
    return refuse('change-in-flight', `Leadership is being handed to ${state.transfer.target}.`)
  state.transfer = {
    target,
    tokens: [token],
    startedAtTick: state.ticks,
    isTimeoutNowSent: false,
    isSteppedDown: false,
  }
  continueTransfer(state)
}

const canLead = (member: Member | undefined): boolean => member?.kind === 'voter'

/** Yields the progress of each other voter that was recently active. */
function* successors(state: RaftState): Generator<Progress> {
  for (const progress of state.peers.values()) {
    if (
      progress.wasActive(state.ticks, state.config.electionTicks) &&
      canLead(memberOf(state.membership.configuration, progress.id))
    )
      yield progress
  }
}

/**
 * The successor with the highest positive priority among those close enough to catch up. A small lag, such as entries
 * in flight, does not disqualify it.
 */
function preferredSuccessor(state: RaftState): Progress | undefined {
  // "Close enough" is the same lag at which a learner may be promoted.
  const { promoteWithinEntries } = state.config.options
  let best: Progress | undefined
  for (const progress of successors(state)) {
    const isClose = progress.match > 0 && state.log.lastIndex - progress.match <= promoteWithinEntries
    if (isClose && state.priorityOf(progress.id) > (best === undefined ? 0 : state.priorityOf(best.id))) best = progress
  }
  return best
}

/** The successor with the longest log. Priority breaks ties. */
function mostUpToDate(state: RaftState): Progress | undefined {
  let best: Progress | undefined
  for (const progress of successors(state)) {
    const isBetter =
      best === undefined ||
      progress.match > best.match ||
      (progress.match === best.match && state.priorityOf(progress.id) > state.priorityOf(best.id))
    if (isBetter) best = progress
  }
  return best
}

/** Sends TimeoutNow once the target has caught up. */
export function continueTransfer(state: RaftState): void {
  const { transfer } = state
  if (transfer === null || transfer.isTimeoutNowSent || state.role !== 'leader') return
  if (state.peers.get(transfer.target)?.match !== state.log.lastIndex) return
  transfer.isTimeoutNowSent = true
  sendTimeoutNow(state, transfer.target)
}

function sendTimeoutNow(state: RaftState, target: string): void {
  // The target's voters will disregard this leader's lease.
  state.lease.revoke()
  state.send(target, { kind: 'timeout-now', term: state.term })
}

/** Aborts the transfer after an election timeout, so that proposals are not refused for long. */
export function tickTransfer(state: RaftState): void {
  const { transfer } = state
  if (transfer === null || state.ticks - transfer.startedAtTick < state.config.electionTicks) return
  if (transfer.isTimeoutNowSent || transfer.isSteppedDown)
    return state.endTransfer({ kind: 'unknown', why: 'timed-out' })
  state.endTransfer({
    kind: 'refused',
    code: 'not-ready',
    message: `${transfer.target} did not catch up within an election timeout.`,
  })
}

/** A leader that is no longer a voter steps down in favour of the most up-to-date one (thesis, section 4.2.2). */
export function stepDownRemoved(state: RaftState): void {
  const successor = mostUpToDate(state)
  if (successor !== undefined && successor.match === state.log.lastIndex) sendTimeoutNow(state, successor.id)
  state.becomeFollower(state.term, null, 'it is no voter any more')
}

export function receiveTimeoutNow(state: RaftState, from: string, message: TimeoutNow): void {
  if (message.term !== state.term || state.role === 'leader' || state.leaderId !== from) return
  if (!canLead(state.self) || state.installing !== null) return
  startElection(state, `${from} hands over`, true)
}
