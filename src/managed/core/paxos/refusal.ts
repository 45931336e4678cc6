/** What no correct member can say to this one now. It is dropped, whatever else it says. */
import type { FrameRefusal } from '../machine'
import type { Ballot } from './ballot'
import { decodeConfiguration, decodeSnapshotMeta } from './configuration-codec'
import type { PaxosState } from './state'
import type { Accepted, Message, SnapshotOffer } from './types'

export function refusalOf(state: PaxosState, from: string, message: Message): FrameRefusal | null {
  const { ballots, slots, log, ticks } = state
  // It has learned nothing yet, and was not there when the group began.
  const isJoining = log.last === 0 && !state.isVoter
  if (!ballots.has(highestBallot(message), ticks, isJoining)) return 'epoch-out-of-reach'
  if (!slots.has(highestSlot(message), ticks, isJoining)) return 'index-out-of-reach'
  if (isOfAnother(state, from, proposedIn(message))) return 'second-leader'
  return isPossible(state, message) ? null : 'contradiction'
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

/** Entries come in rising slots. */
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

/** The ballot that only its own proposer speaks so of; 0 for none. */
function proposedIn(message: Message): Ballot {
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

function isOfAnother({ reign, election }: PaxosState, from: string, ballot: Ballot): boolean {
  if (ballot === 0) return false
  return (
    ballot === reign?.ballot ||
    (ballot === election.leaderBallot && election.leaderId !== null && election.leaderId !== from)
  )
}

function isPossible(state: PaxosState, message: Message): boolean {
  switch (message.kind) {
    case 'promise':
      return (message.next === 0 || message.next > message.from) && message.entries.every(canStand)
    case 'accept':
    case 'decided':
      return message.entries.every(canStand)
    // Nobody knows more slots to be chosen than it has.
    case 'heartbeat':
      return message.chosen <= message.last
    case 'snapshot-offer':
      return canGoOnFrom(state, message)
    default:
      return true
  }
}

function canStand({ kind, data }: Accepted): boolean {
  return kind !== 'members' || (decodeConfiguration(data)?.quorum.voters.length ?? 0) > 0
}

/** Its slots decide about those up to alpha after them, and there is always somebody who can. */
function canGoOnFrom({ options }: PaxosState, { index, meta }: SnapshotOffer): boolean {
  const found = decodeSnapshotMeta(meta)
  return (
    found !== null &&
    found.steps.every(
      ({ from, configuration }) => from <= index + options.alpha && configuration.quorum.voters.length > 0,
    )
  )
}
