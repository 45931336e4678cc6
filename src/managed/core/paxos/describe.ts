/**
 * Builds the observation that a Paxos member reports to the console: role, ballot, log positions and peer lag.
 *
 * In the observation, `fence` is the number that orders successive leaders, and a position's `lineage` names the
 * history within which it is comparable. A _flow_ is the leader's replication progress for one peer. The _chosen index_
 * (`chosen`) is the slot up to which all values are known to be chosen.
 */
import {
  unknown,
  type Epoch,
  type GroupObservation,
  type LogObservation,
  type PeerObservation,
  type Position,
} from '#core/observation'
import { roundOf, type Ballot } from './ballot'
import type { PeerFlow } from './flow'
import { isWindowPrepared } from './read-service'
import type { ProposerState } from './proposer-state'
import { SLOT_OVERHEAD_BYTES } from './slot-log'
import type { PaxosState } from './state'

/** Formats a ballot as `round.proposer`. */
export const labelOf = (state: PaxosState, ballot: Ballot): string =>
  `${roundOf(ballot)}.${state.ownerOf(ballot) ?? '?'}`

/** The leader that this member follows, or else the one that its peers follow; null if neither is known. */
export const leaderIdOf = (state: PaxosState): string | null => state.election.leaderId ?? state.election.hint

export function describe(state: PaxosState): GroupObservation {
  const { log, proposer } = state
  // A follower reports its leader's ballot even if it has not promised that ballot yet.
  const ballot = Math.max(state.promised, state.election.leaderId === null ? 0 : state.election.leaderBallot)
  const epoch: Epoch = { kind: 'ballot', value: BigInt(ballot), label: labelOf(state, ballot) }
  const observed: LogObservation = {
    firstAvailable: position(state, log.first),
    last: position(state, log.last),
    persisted: position(state, log.durable),
    committed: position(state, log.chosen),
    applied: position(state, log.applied),
    ...keptAfter(state),
  }
  return {
    groupId: state.config.groupId,
    role: state.role,
    fence: ballot === 0 ? unknown('not-measured') : epoch,
    leaderId: leaderIdOf(state),
    members: state.history.newest.configuration.reportedMembers(),
    log: observed,
    peers: proposer?.isLeading ? state.peerIds.map((id) => describePeer(state, proposer, id)) : [],
  }
}

/**
 * Reports the ballot after which every leader must have this member's chosen values, because its phase 1 finds them.
 * Omitted if unknown, or while this member is still recovering the values of earlier ballots.
 */
function keptAfter(state: PaxosState): Pick<LogObservation, 'keptAfter'> {
  const { log, proposer } = state
  if (
    proposer !== null &&
    (!proposer.isLeading || log.last < proposer.recoveredTo || !isWindowPrepared(state, proposer))
  )
    return {}
  const ballot = proposer?.ballot ?? log.chosenIn
  return ballot === null ? {} : { keptAfter: BigInt(ballot) }
}

function position(state: PaxosState, index: number): Position {
  return { unit: 'entries', lineage: state.config.groupId, value: BigInt(index) }
}

function describePeer(state: PaxosState, proposer: ProposerState, id: string): PeerObservation {
  const flow = proposer.flows.get(id)
  // A peer's position is unknown until it has reported one in this ballot.
  const match = flow && flow.chosen !== null ? Math.min(positionOf(flow), state.log.last) : null
  const ticks = match === null ? null : state.ages.ticksBehind(match, state.ticks)
  const bytes = match === null ? null : bytesAfter(state, match)
  const lastContactTick = flow?.lastContactTick ?? null
  return {
    id,
    stage: 'flushed',
    position: match === null ? unknown('not-measured') : position(state, match),
    lag: {
      entries: match === null ? unknown('not-measured') : BigInt(state.log.last - match),
      bytes: bytes === null ? unknown('not-measured') : BigInt(bytes),
      seconds: ticks === null ? unknown('not-measured') : (ticks * state.config.timing.tickMs) / 1000,
      silentForMs:
        lastContactTick === null
          ? unknown('not-measured')
          : (state.ticks - lastContactTick) * state.config.timing.tickMs,
      basis: 'leader-progress',
    },
    flow: flow?.state ?? unknown('not-measured'),
  }
}

/** The last slot that the peer has without gaps. If it lacks slots from earlier ballots, that is its chosen index. */
const positionOf = (flow: PeerFlow): number =>
  flow.chosen !== null && flow.chosen + 1 < flow.start ? flow.chosen : flow.match

/** Total size of the slots after `match`; null if some were evicted from memory. */
function bytesAfter(state: PaxosState, match: number): number | null {
  if (match + 1 < state.log.windowFirst) return null
  let bytes = 0
  for (let slot = match + 1; slot <= state.log.last; slot++)
    bytes += (state.log.get(slot)?.accepted.data.length ?? 0) + SLOT_OVERHEAD_BYTES
  return bytes
}
