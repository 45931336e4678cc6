/** What no correct member can say to this one now. It is dropped, whatever else it says. */
import type { FrameRefusal } from '../machine'
import { keepsData, type Configuration } from './configuration'
import { decodeConfiguration } from './configuration-codec'
import type { Message, SnapshotChunk } from './messages'
import { baseOf } from './snapshot-receiver'
import type { RaftState } from './state'
import type { Entry } from './types'

export function refusalOf(state: RaftState, from: string, message: Message): FrameRefusal | null {
  if (!state.terms.has(message.term, state.ticks, isJoining(state))) return 'epoch-out-of-reach'
  switch (message.kind) {
    case 'pre-vote-request':
    case 'vote-request':
      return message.lastTerm >= message.term ? 'contradiction' : null
    case 'heartbeat-request':
      return claimsOfAnother(state, from, message.term)
    case 'append-request':
      return claimsOfAnother(state, from, message.term) ?? refusalOfEntries(state, message.entries)
    case 'snapshot-chunk':
      return claimsOfAnother(state, from, message.term) ?? refusalOfSnapshot(state, message)
    case 'heartbeat-response':
      return state.role === 'leader' && message.term === state.term && message.readRound > state.reads.newest
        ? 'contradiction'
        : null
    default:
      return null
  }
}

/** A term has one leader: who is heard first in it is the one that was elected. */
function claimsOfAnother(state: RaftState, from: string, term: number): FrameRefusal | null {
  return term === state.term && state.leaderId !== null && state.leaderId !== from ? 'second-leader' : null
}

function refusalOfSnapshot(state: RaftState, { head }: SnapshotChunk): FrameRefusal | null {
  if (!state.indexes.has(head.index, state.ticks, isJoining(state))) return 'index-out-of-reach'
  if (!canGoOn(baseOf(head).configuration)) return 'contradiction'
  return head.chunks === 0 && keeps(state) === 'data' ? 'no-data' : null
}

function refusalOfEntries(state: RaftState, entries: readonly Entry[]): FrameRefusal | null {
  const kept = keeps(state)
  for (const { kind, data } of entries) {
    if ((kind === 'stripped' && kept === 'data') || (kind === 'command' && kept === 'places')) return 'no-data'
    const configuration = kind === 'configuration' ? decodeConfiguration(data) : null
    if (configuration !== null && !canGoOn(configuration)) return 'contradiction'
  }
  return null
}

/** It has not heard yet as what it is a member. */
const isJoining = ({ self, placed }: RaftState): boolean =>
  self === undefined || (placed.index === 0 && self.kind === 'learner')

/** What this member keeps of the log; null where it does not know. */
function keeps(state: RaftState): 'data' | 'places' | null {
  if (isJoining(state)) return null
  return state.self?.kind === 'witness' ? 'places' : 'data'
}

/** No group gives itself members among whom no quorum keeps the data. */
const canGoOn = ({ members, outgoing }: Configuration): boolean =>
  keepsData(members) && (outgoing === null || keepsData(outgoing))
