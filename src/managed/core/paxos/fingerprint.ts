/**
 * A canonical string of a member's state, by which the model checker detects states that it has visited. Members with
 * equal fingerprints respond identically to every protocol message. It excludes timers, heartbeat state, reads,
 * forwarding, handovers, membership changes and snapshots in flight.
 *
 * `rename` permutes member ids, for symmetry reduction. A _flow_ is the leader's replication progress for one peer.
 */
import { toHex } from '#core/base'
import { trustsLeader } from './ballot-election'
import type { PeerFlow } from './flow'
import type { ProposerState } from './proposer-state'
import type { PaxosState } from './state'
import type { Accepted } from './types'

export function fingerprintOf(state: PaxosState, rename: (id: string) => string): string {
  const { log, election } = state
  const renameOrDash = (id: string | null): string => (id === null ? '-' : rename(id))
  return [
    state.promised,
    state.promisedDurable,
    state.highestSeen,
    state.role,
    renameOrDash(election.leaderId),
    election.leaderId === null ? 0 : election.leaderBallot,
    election.isLeaderConnected,
    trustsLeader(state),
    log.first,
    log.chosen,
    log.applied,
    log.durable,
    slotsOf(state).join(','),
    state.knownChosen,
    renameOrDash(state.knownBy),
    state.hardState.chosen,
    state.isChosenHintDue,
    state.proposals.waiting,
    state.proposals.bytes,
    state.proposer ? proposerOf(state.proposer, rename) : '-',
  ].join('/')
}

function slotsOf({ log }: PaxosState): string[] {
  const slots: string[] = []
  for (let at = log.first; at <= log.last; at++) {
    const slot = log.get(at)
    // A slot that is chosen, applied and durable may have been evicted from memory.
    const accepted = slot?.accepted ?? (at <= log.chosen ? log.read(at, at, 0)[0] : undefined)
    slots.push(
      accepted
        ? `${valueOf(accepted)}${slot ? `${slot.isDurable ? 'd' : ''}${slot.isChosen ? 'c' : ''}${slot.acceptors}` : ''}`
        : '-',
    )
  }
  return slots
}

const valueOf = ({ slot, ballot, origin, kind, data }: Accepted): string =>
  `${slot}:${ballot}:${origin}${kind}${toHex(data)}`

function proposerOf(proposer: ProposerState, rename: (id: string) => string): string {
  const reports = [...proposer.reports]
    .map(([id, { next, isComplete }]) => `${rename(id)}${next}${isComplete ? '+' : ''}`)
    .sort()
  const adopted = [...proposer.adopted.values()].map(valueOf).sort()
  const flows = [...proposer.flows.values()].map((flow) => flowOf(flow, rename)).sort()
  return [
    proposer.ballot,
    proposer.from,
    proposer.released,
    reports.join(','),
    adopted.join(','),
    proposer.reportedChosen,
    proposer.reportedBy === null ? '-' : rename(proposer.reportedBy),
    proposer.isLeading,
    proposer.isPrepared,
    proposer.recoveredTo,
    proposer.nextSlot,
    proposer.startSlot,
    flows.join(','),
  ].join(' ')
}

const flowOf = (flow: PeerFlow, rename: (id: string) => string): string =>
  [
    rename(flow.id),
    flow.start,
    flow.next,
    flow.match,
    flow.chosen,
    flow.chosenSent,
    flow.inflights.count,
    flow.inflights.bytes,
    flow.state,
  ].join(':')
