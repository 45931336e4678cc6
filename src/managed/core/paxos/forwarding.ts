/**
 * Forwarding of proposals and reads from a follower to the leader of a given ballot. The follower completes a proposal
 * itself when it applies the chosen command.
 *
 * A forwarded request is identified by the follower's _incarnation_ (a random id of its process start) and a sequence
 * number. A _token_ is the number that identifies a pending local request. It is 0 if no local client waits.
 */
import type { PaxosState } from './state'
import { DuplicateFilter } from './forwards'
import { encodeForwarded } from './record-codec'
import { SLOT_OVERHEAD_BYTES } from './slot-log'
import type { Forward, ForwardRefused } from './types'

/** Election timeouts after which a forwarded request's outcome is unknown. */
const TIMEOUTS_MAX = 4

/** Returns false if forwarding is off or no leader is known. The caller then refuses the proposals. */
export function forwardProposals(
  state: PaxosState,
  commands: readonly Uint8Array[],
  tokens: readonly number[],
): boolean {
  const { election, forwards, ticks } = state
  if (!state.options.forwarding || election.leaderId === null || election.leaderId === state.id) return false
  const { appendBytesMax } = state.config.limits
  for (let at = 0; at < commands.length;) {
    const batch: Uint8Array[] = []
    // `sequence(n)` reserves n numbers, so 0 only peeks at the next one.
    const first = forwards.sequence(0)
    for (let bytes = 0; at < commands.length; at++) {
      const command = commands[at] as Uint8Array
      bytes += command.length + SLOT_OVERHEAD_BYTES
      if (batch.length > 0 && bytes > appendBytesMax) break
      batch.push(command)
      forwards.proposals.set(forwards.sequence(1), { token: tokens[at] as number, sinceTick: ticks })
    }
    const { incarnation } = forwards
    state.send(election.leaderId, {
      kind: 'forward',
      ballot: election.leaderBallot,
      incarnation,
      sequence: first,
      commands: batch,
    })
  }
  return true
}

/** Requests a read index from the leader. Returns false if no other member is known to lead. */
export function forwardRead(state: PaxosState, token: number): boolean {
  const { election, forwards } = state
  if (election.leaderId === null || election.leaderId === state.id) return false
  const sequence = forwards.sequence(1)
  forwards.reads.set(sequence, { token, sinceTick: state.ticks })
  state.send(election.leaderId, {
    kind: 'read-request',
    ballot: election.leaderBallot,
    incarnation: forwards.incarnation,
    sequence,
  })
  return true
}

/**
 * Messages may be duplicated, so each command is admitted at most once per ballot. A refusal guarantees that the
 * command never was and never will be proposed, which is known only for this member's current and previous ballot.
 */
export function receiveForward(
  state: PaxosState,
  from: string,
  { ballot, incarnation, sequence, commands }: Forward,
): void {
  const { proposer, proposals } = state
  const filters =
    proposer?.ballot === ballot
      ? proposer.forwardFilters
      : state.lastProposer?.ballot === ballot
        ? state.lastProposer.forwardFilters
        : null
  if (!filters) return
  const key = `${incarnation}/${from}`
  let filter = filters.get(key)
  if (!filter) filters.set(key, (filter = new DuplicateFilter()))
  const isLeading = proposer?.isLeading === true && proposer.ballot === ballot
  for (const [i, command] of commands.entries()) {
    const number = sequence + i
    if (!filter.add(number)) continue
    const isAdmitted =
      isLeading &&
      !proposer.handover &&
      proposals.hasRoom(state.config.limits) &&
      command.length <= state.config.limits.commandBytesMax
    if (!isAdmitted) {
      state.send(from, { kind: 'forward-refused', incarnation, sequence: number, count: 1, isBusy: isLeading })
    } else {
      proposals.enqueue({
        kind: 'forwarded',
        data: encodeForwarded({ nodeId: from, incarnation, sequence: number, command }),
        token: 0,
      })
    }
  }
}

export function receiveForwardRefused(state: PaxosState, refused: ForwardRefused): void {
  const { forwards, proposals, election } = state
  if (refused.incarnation !== forwards.incarnation) return
  const count = Math.min(refused.count, forwards.proposals.size)
  for (let sequence = refused.sequence; sequence < refused.sequence + count; sequence++) {
    const token = forwards.take('proposals', sequence)
    proposals.refuse(token, refused.isBusy ? { kind: 'busy' } : { kind: 'not-leader', leaderId: election.leaderId })
  }
}

/** Times out forwarded proposals and reads. */
export function tickForwards(state: PaxosState): void {
  const { forwards, proposals } = state
  const cutoffTick = state.ticks - TIMEOUTS_MAX * state.config.timing.electionTicks
  for (const token of forwards.expire('proposals', cutoffTick))
    proposals.refuse(token, { kind: 'unknown', why: 'timed-out' })
  state.droppedReads.push(...forwards.expire('reads', cutoffTick))
}
