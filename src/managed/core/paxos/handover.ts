/**
 * Leadership transfer: the leader stops proposing, and asks another voter to run phase 1 immediately.
 *
 * A _token_ is the number that identifies a pending local request. Its outcome is reported through `state.controls`. A
 * _flow_ is the leader's replication progress for one peer. The _active_ configurations are the current one and those
 * that are chosen but not yet in effect.
 */
import type { ControlOutcome } from '../machine'
import { campaign } from './phase-one'
import type { ProposerState } from './proposer-state'
import type { PaxosState } from './state'
import type { TakeOver } from './types'

export function transferLeadership(state: PaxosState, token: number, to: string | null): void {
  const outcome = beginHandover(state, token, to)
  if (outcome) state.controls.push({ token, outcome })
}

/**
 * Returns the outcome if it is known at once, or null if the handover has started. A null `to` picks the best voter.
 */
function beginHandover(state: PaxosState, token: number, to: string | null): ControlOutcome | null {
  const { proposer } = state
  if (!proposer?.isLeading) return { kind: 'not-leader', leaderId: state.election.leaderId }
  if (proposer.handover)
    return { kind: 'refused', code: 'change-in-flight', message: 'The leadership is already being handed over.' }
  const target = to ?? bestSuccessor(state, proposer)
  if (target === null)
    return { kind: 'refused', code: 'not-ready', message: 'No other voter is connected to this leader.' }
  if (target === state.id) return { kind: 'done' }
  const configurations = state.activeConfigurations
  if (!configurations.some((each) => each.member(target)))
    return { kind: 'refused', code: 'no-such-member', message: `${target} is no member.` }
  if (!configurations.every((each) => each.isVoter(target)))
    return { kind: 'refused', code: 'not-a-voter', message: `${target} is no voter.` }
  if (!state.election.isConnected(target, state.ticks)) {
    return { kind: 'refused', code: 'not-ready', message: `${target} is not connected to this leader.` }
  }
  proposer.handover = { token, to: target, isTakeOverSent: false, sinceTick: state.ticks }
  tickHandover(state, proposer)
  return null
}

/** The most up-to-date connected voter. */
export function bestSuccessor(state: PaxosState, proposer: ProposerState): string | null {
  const configurations = state.activeConfigurations
  const eligible = state.peerIds.filter(
    (id) => state.election.isConnected(id, state.ticks) && configurations.every((each) => each.isVoter(id)),
  )
  const matchOf = (id: string): number => proposer.flows.get(id)?.match ?? 0
  return eligible.sort((one, other) => matchOf(other) - matchOf(one))[0] ?? null
}

/** Sends `take-over` once the target has caught up, or after half an election timeout. Gives up after two timeouts. */
export function tickHandover(state: PaxosState, proposer: ProposerState): void {
  const { handover } = proposer
  if (!handover) return
  const { electionTicks } = state.config.timing
  const elapsedTicks = state.ticks - handover.sinceTick
  const isCaughtUp = (proposer.flows.get(handover.to)?.match ?? 0) >= proposer.nextSlot - 1
  if (!handover.isTakeOverSent && (isCaughtUp || elapsedTicks * 2 >= electionTicks)) {
    handover.isTakeOverSent = true
    // The target's prepare may arrive at any later time, and acceptors will let it bypass the lease.
    proposer.hasForfeitedLease = true
    state.send(handover.to, { kind: 'take-over', ballot: proposer.ballot })
  } else if (elapsedTicks >= 2 * electionTicks) {
    proposer.handover = null
    state.controls.push({ token: handover.token, outcome: { kind: 'unknown', why: 'timed-out' } })
  }
}

export function receiveTakeOver(state: PaxosState, from: string, { ballot }: TakeOver): void {
  const { election } = state
  if (
    state.proposer ||
    !state.isVoter ||
    state.isInstalling ||
    from !== election.leaderId ||
    ballot !== election.leaderBallot ||
    ballot < state.promised
  )
    return
  campaign(state, ballot, `${from} hands over`)
}

/** Completes a handover after this member has stepped down. It succeeded if the new leader is the target. */
export function tickEndedHandover(state: PaxosState): void {
  const ended = state.endedHandover
  if (!ended) return
  const { leaderId } = state.election
  if (leaderId === null && state.ticks < ended.untilTick) return
  state.endedHandover = null
  const isDone = leaderId === ended.to
  state.controls.push({
    token: ended.token,
    outcome: isDone ? { kind: 'done' } : { kind: 'unknown', why: 'leadership-lost' },
  })
}
