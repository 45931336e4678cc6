/**
 * Paxos membership changes (see configuration.ts): validation on the leader, and what every member does when a change
 * is chosen and when it takes effect.
 *
 * `alpha` is the pipeline window: a membership change chosen in slot i takes effect at slot i + alpha. The _chosen
 * index_ (`chosen`) is the slot up to which all values are known to be chosen. A _token_ is the number that identifies
 * a pending local request. It is 0 for an automatic change. In a _forced recovery_ after quorum loss,
 * `history.survivors` holds the nodes that the operator declared alive; otherwise it is null.
 */
import type { ControlOutcome, MemberChange } from '../machine'
import { ORDINALS_MAX } from './ballot'
import { Configuration, VOTERS_MAX, type Member, type Survivors } from './configuration'
import { encodeConfiguration } from './configuration-codec'
import { sendPrepares, stepDown } from './phase-one'
import { bestSuccessor } from './handover'
import { isRecoveryComplete } from './read-service'
import type { MemberChangeInFlight, ProposerState } from './proposer-state'
import type { PaxosState } from './state'

type Refused = Extract<ControlOutcome, { readonly kind: 'refused' }>
const refused = (code: Refused['code'], message: string): Refused => ({ kind: 'refused', code, message })

export function changeMembers(
  state: PaxosState,
  token: number,
  changes: readonly MemberChange[],
  mode: 'auto' | 'joint' | 'single',
): void {
  const { proposer } = state
  const outcome = proposer?.isLeading
    ? beginChange(state, proposer, token, changes, mode)
    : { kind: 'not-leader' as const, leaderId: state.election.leaderId }
  if (outcome) state.controls.push({ token, outcome })
}

/** Returns null if the change was started, or else the refusal. */
function beginChange(
  state: PaxosState,
  proposer: ProposerState,
  token: number,
  changes: readonly MemberChange[],
  mode: 'auto' | 'joint' | 'single',
): ControlOutcome | null {
  if (isChangeInFlight(state, proposer))
    return refused('change-in-flight', 'A change of members is already on its way.')
  if (proposer.handover) return refused('change-in-flight', 'The leadership is being handed over.')
  if (state.history.survivors !== null)
    return refused('not-ready', 'The members that are left are about to go on without the others.')
  if (!isRecoveryComplete(state, proposer)) {
    return refused('not-ready', 'The leader is new and still settles what earlier leaders left behind.')
  }
  if (mode === 'single' && changes.length !== 1)
    return refused('not-supported', 'A single step changes exactly one member.')
  const next = applyChanges(state.history.newest.configuration, changes)
  if (!(next instanceof Configuration)) return next
  const problem = quorumProblem(state, next)
  if (problem) return problem
  proposeMembers(state, proposer, token, next)
  return null
}

function proposeMembers(state: PaxosState, proposer: ProposerState, token: number, configuration: Configuration): void {
  proposer.change = { token, configuration, slot: 0 }
  state.proposals.enqueue({ kind: 'members', data: encodeConfiguration(configuration), token: 0 })
}

/** True if a change by this or an earlier leader is proposed but not yet in effect. */
function isChangeInFlight(state: PaxosState, proposer: ProposerState): boolean {
  const { log, history } = state
  if (proposer.change !== null || history.newest.from > log.chosen + 1) return true
  for (let slot = log.chosen + 1; slot <= log.last; slot++) if (log.get(slot)?.accepted.kind === 'members') return true
  return false
}

/** Returns the configuration after `changes`, or a refusal. */
export function applyChanges(before: Configuration, changes: readonly MemberChange[]): Configuration | Refused {
  const members = new Map(before.members.map((member) => [member.id, member]))
  let { nextOrdinal } = before
  for (const change of changes) {
    const existing = members.get(change.id)
    if (change.kind === 'remove') {
      if (!existing) return refused('no-such-member', `${change.id} is no member.`)
      members.delete(change.id)
      continue
    }
    if (change.member === 'witness')
      return refused('not-supported', 'Paxos has no witnesses: every acceptor keeps the values that it accepts.')
    if (!existing && nextOrdinal >= ORDINALS_MAX)
      return refused('not-supported', `A group has at most ${ORDINALS_MAX} members over its whole life.`)
    const voter = change.member === 'voter'
    const ordinal = existing?.ordinal ?? nextOrdinal++
    members.set(change.id, {
      id: change.id,
      name: existing?.name ?? change.id,
      address: change.address,
      voter,
      promote: !voter && change.promote,
      ordinal,
    })
  }
  const voters = [...members.values()].filter((member) => member.voter).length
  if (voters === 0) return refused('would-lose-quorum', 'A group needs at least one voter.')
  if (voters > VOTERS_MAX) return refused('not-supported', `A group has at most ${VOTERS_MAX} voters.`)
  if (isSame(before, members)) return refused('nothing-to-do', 'The members already are as asked.')
  return new Configuration([...members.values()], nextOrdinal)
}

function isSame(before: Configuration, after: ReadonlyMap<string, Member>): boolean {
  if (before.members.length !== after.size) return false
  return before.members.every((member) => {
    const next = after.get(member.id)
    return (
      next !== undefined &&
      next.ordinal === member.ordinal &&
      next.voter === member.voter &&
      next.promote === member.promote &&
      next.address === member.address
    )
  })
}

/** Returns a refusal unless a quorum would be connected after the change. New members are assumed to be reachable. */
function quorumProblem(state: PaxosState, next: Configuration): Refused | null {
  const { election, ticks } = state
  const known = state.history.newest.configuration
  const isReachable = (id: string): boolean =>
    id === state.id || known.member(id) === undefined || election.isConnected(id, ticks)
  return next.isQuorum(isReachable)
    ? null
    : refused('would-lose-quorum', 'Too few of the voters after the change are connected to this leader.')
}

/** Handles a membership change that was chosen in `slot`. */
export function configurationChosen(state: PaxosState, slot: number, configuration: Configuration): void {
  const { proposer, history, options } = state
  history.add(slot + options.alpha, configuration)
  state.events.push({ kind: 'members-changed', members: configuration.reportedMembers(), index: slot })
  if (configuration.member(state.id)) state.isRemoved = false
  state.election.isHeartbeatDue = true
  if (proposer) sendPrepares(state, proposer)
}

/** Acts on a configuration that may have taken effect, after the local or a peer's chosen index advanced. */
export function checkMembership(state: PaxosState): void {
  const { proposer, log, history } = state
  const current = history.at(log.chosen + 1)
  if (proposer?.change && isSettled(state, proposer, proposer.change, current)) {
    state.controls.push({ token: proposer.change.token, outcome: { kind: 'done' } })
    proposer.change = null
    state.history.survivors = null
  }
  if (!state.isRemoved && !history.from(log.chosen + 1).some((each) => each.member(state.id))) {
    state.isRemoved = true
    state.events.push({ kind: 'removed', index: log.chosen })
  }
  if (proposer && proposer.change === null && !current.isVoter(state.id)) {
    const successor = bestSuccessor(state, proposer)
    if (successor !== null) state.send(successor, { kind: 'take-over', ballot: proposer.ballot })
    stepDown(state, 'this node is no voter any more')
  }
  if (!state.proposer)
    state.setRole('follower', current.isVoter(state.id) ? 'this node is a voter' : 'this node is no voter')
}

/** The configuration that ends a forced recovery: the survivors, including nodes that were about to join. */
function survivorConfiguration(forced: Configuration, survivors: Survivors): Configuration {
  const remaining = forced.withoutLost()
  const joining = [...survivors].filter(([id]) => remaining.member(id) === undefined)
  const next = applyChanges(
    remaining,
    joining.map(([id, address]) => ({ kind: 'set', id, address, member: 'learner', promote: true })),
  )
  return next instanceof Configuration ? next : remaining
}

/**
 * True once a majority of the new voters knows that the change is in effect. Removed members are then no longer needed,
 * and may be shut down.
 */
function isSettled(
  state: PaxosState,
  proposer: ProposerState,
  { slot }: MemberChangeInFlight,
  current: Configuration,
): boolean {
  const last = slot + state.options.alpha - 1
  if (slot === 0 || state.log.chosen < last) return false
  return current.isQuorum(
    (id) => (id === state.id ? state.chosenDurable : (proposer.flows.get(id)?.chosen ?? 0)) >= last,
  )
}

/** Starts automatic changes: promotion of learners that have caught up, and the end of a forced recovery. */
export function tickMembers(state: PaxosState, proposer: ProposerState): void {
  const { log, history, election, ticks } = state
  if (proposer.handover || isChangeInFlight(state, proposer) || log.chosen < proposer.recoveredTo) return
  if (history.survivors !== null)
    return proposeMembers(state, proposer, 0, survivorConfiguration(history.newest.configuration, history.survivors))
  const ready = history.newest.configuration.members.filter(({ id, promote }) => {
    const chosen = proposer.flows.get(id)?.chosen ?? null
    return promote && chosen !== null && chosen + state.options.alpha >= log.chosen && election.isConnected(id, ticks)
  })
  const [first] = ready
  if (!first) return
  const changes = [
    { kind: 'set' as const, id: first.id, address: first.address, member: 'voter' as const, promote: false },
  ]
  beginChange(state, proposer, 0, changes, 'auto')
}
