/**
 * Validates incoming Paxos messages. One that no correct member could have sent is dropped entirely.
 *
 * The checks return the reason for rejection, or null for a valid message. `…-out-of-reach` means an implausibly high
 * number. A _ceiling_ is the highest ballot or slot that is plausible.
 */
import type { FrameRefusal } from '../machine'
import type { Ballot } from './ballot'
import { decodeConfiguration, decodeSnapshotMeta } from './configuration-codec'
import type { PaxosState } from './state'
import type { Accepted, Message, SnapshotOffer } from './types'

export function refusalOf(state: PaxosState, from: string, message: Message): FrameRefusal | null {
  const { ballotCeiling, slotCeiling, log, ticks } = state
  // A non-voter with an empty log has no basis for bounding ballots or slots.
  const isJoining = log.last === 0 && !state.isVoter
  if (!ballotCeiling.admits(highestBallot(message), ticks, isJoining)) return 'epoch-out-of-reach'
  if (!slotCeiling.admits(highestSlot(message), ticks, isJoining)) return 'index-out-of-reach'
  if (isOwnedByAnother(state, from, claimedBallot(message))) return 'second-leader'
  return isConsistent(state, message) ? null : 'contradiction'
}

function highestBallot(message: Message): Ballot {
  switch (message.kind) {
    case 'refusal':
      return Math.max(message.ballot, message.promised)
    case 'heartbeat':
      return Math.max(message.leads, message.leader)
    case 'decided':
      return message.entries.reduce((highest, { ballot }) => Math.max(highest, ballot), 0)
    default:
      return 'ballot' in message ? message.ballot : 0
  }
}

/** The highest slot that the message mentions; 0 if none. Entries are sorted by slot. */
function highestSlot(message: Message): number {
  switch (message.kind) {
    case 'promise':
    case 'accept':
    case 'decided':
      return Math.max(message.chosen, message.entries.at(-1)?.slot ?? 0)
    case 'accepted':
      return Math.max(message.to, message.chosen)
    case 'heartbeat':
      return Math.max(message.chosen, message.last)
    case 'chosen':
      return message.chosen
    case 'snapshot-offer':
    case 'read-index':
      return message.index
    default:
      return 0
  }
}

/** The ballot of which the message claims that its sender is the proposer; 0 if none. */
function claimedBallot(message: Message): Ballot {
  switch (message.kind) {
    case 'prepare':
    case 'accept':
    case 'chosen':
    case 'confirm':
    case 'take-over':
      return message.ballot
    case 'heartbeat':
      return message.leads
    default:
      return 0
  }
}

/** True if `ballot` is known to belong to a member other than `from`. */
function isOwnedByAnother({ proposer, election }: PaxosState, from: string, ballot: Ballot): boolean {
  if (ballot === 0) return false
  return (
    ballot === proposer?.ballot ||
    (ballot === election.leaderBallot && election.leaderId !== null && election.leaderId !== from)
  )
}

function isConsistent(state: PaxosState, message: Message): boolean {
  switch (message.kind) {
    case 'promise':
      return (message.next === 0 || message.next > message.from) && message.entries.every(isValidValue)
    case 'accept':
    case 'decided':
      return message.entries.every(isValidValue)
    // A member's chosen index cannot exceed its last slot.
    case 'heartbeat':
      return message.chosen <= message.last
    case 'snapshot-offer':
      return isValidOffer(state, message)
    default:
      return true
  }
}

/** A membership change must decode, and have a voter. */
function isValidValue({ kind, data }: Accepted): boolean {
  return kind !== 'members' || (decodeConfiguration(data)?.quorum.voters.length ?? 0) > 0
}

/** A snapshot can decide configurations at most alpha slots ahead, and each must have a voter. */
function isValidOffer({ options }: PaxosState, { index, meta }: SnapshotOffer): boolean {
  const decoded = decodeSnapshotMeta(meta)
  return (
    decoded !== null &&
    decoded.steps.every(
      ({ from, configuration }) => from <= index + options.alpha && configuration.quorum.voters.length > 0,
    )
  )
}
