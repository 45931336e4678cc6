/**
 * Validates incoming Raft messages. One that no correct member could have sent is dropped entirely.
 *
 * The checks return the reason for rejection, or null for a valid message. `…-out-of-reach` means an implausibly high
 * number. A _ceiling_ is the highest term or index that is plausible. A _witness_ votes and acknowledges entries, but
 * stores no command data. It must get only `stripped` commands, and no other member may get those or an empty snapshot
 * (`no-data`).
 */
import type { FrameRefusal } from '../machine'
import { everyQuorumHasData, type Configuration } from './configuration'
import { decodeConfiguration } from './configuration-codec'
import type { Message, SnapshotChunk } from './messages'
import { baseOf } from './snapshot-receiver'
import type { RaftState } from './state'
import type { Entry } from './types'

export function refusalOf(state: RaftState, from: string, message: Message): FrameRefusal | null {
  if (!state.termCeiling.admits(message.term, state.ticks, isJoining(state))) return 'epoch-out-of-reach'
  switch (message.kind) {
    case 'pre-vote-request':
    case 'vote-request':
      return message.lastTerm >= message.term ? 'contradiction' : null
    case 'heartbeat-request':
      return refusalOfLeader(state, from, message.term)
    case 'append-request':
      return refusalOfLeader(state, from, message.term) ?? refusalOfEntries(state, message.entries)
    case 'snapshot-chunk':
      return refusalOfLeader(state, from, message.term) ?? refusalOfSnapshot(state, message)
    case 'heartbeat-response':
      return state.role === 'leader' && message.term === state.term && message.readRound > state.reads.newest
        ? 'contradiction'
        : null
    default:
      return null
  }
}

/** A term has one leader. The first member seen leading it is taken to be the elected one. */
function refusalOfLeader(state: RaftState, from: string, term: number): FrameRefusal | null {
  return term === state.term && state.leaderId !== null && state.leaderId !== from ? 'second-leader' : null
}

function refusalOfSnapshot(state: RaftState, { head }: SnapshotChunk): FrameRefusal | null {
  if (!state.indexCeiling.admits(head.index, state.ticks, isJoining(state))) return 'index-out-of-reach'
  if (!isViable(baseOf(head).configuration)) return 'contradiction'
  return head.chunks === 0 && storageMode(state) === 'data' ? 'no-data' : null
}

function refusalOfEntries(state: RaftState, entries: readonly Entry[]): FrameRefusal | null {
  const mode = storageMode(state)
  for (const { kind, data } of entries) {
    if ((kind === 'stripped' && mode === 'data') || (kind === 'command' && mode === 'places')) return 'no-data'
    const configuration = kind === 'configuration' ? decodeConfiguration(data) : null
    if (configuration !== null && !isViable(configuration)) return 'contradiction'
  }
  return null
}

/** True until this node has learnt its member kind from the log. */
const isJoining = ({ self, membership }: RaftState): boolean =>
  self === undefined || (membership.index === 0 && self.kind === 'learner')

/** What this member stores: full entries (`data`), or only indexes and terms (`places`). Null if not known yet. */
function storageMode(state: RaftState): 'data' | 'places' | null {
  if (isJoining(state)) return null
  return state.self?.kind === 'witness' ? 'places' : 'data'
}

/** A correct leader never creates a configuration in which a quorum could lack the data. */
const isViable = ({ members, outgoing }: Configuration): boolean =>
  everyQuorumHasData(members) && (outgoing === null || everyQuorumHasData(outgoing))
