/**
 * Validates and dispatches incoming messages. One that no correct member could send is rejected and reported. One from
 * another epoch only shows that its sender is alive.
 *
 * The checks return the reason for rejection, or null for a valid message. `…-out-of-reach` means an implausibly high
 * number. An _epoch_ is the period of one configuration, like a Raft term. `alive` is the heartbeat. `stored`
 * acknowledges entries (up to `own` at its sender, up to `index` at its successors too), and `behind` rejects them. The
 * _reader_ is the primary, or the tail of a chain. `matched` is the index up to which the local log is known to equal
 * that of the primary or head.
 */
import { EPOCH_HEADROOM, frameRefused, type FrameRefusal } from '../../machine'
import { epochOf, type Message } from './messages'
import { isDiskStuck } from './failure-detector'
import { receiveReadMessage } from './reads'
import { receiveBehind, receiveEntries, receiveStored } from './replication'
import { receiveChunk, receiveSnapshotResponse } from './snapshots'
import type { OrderedState } from './state'

export function receive(state: OrderedState, from: string, message: Message): void {
  const { epoch } = state
  const peer = state.peers.get(from)
  if (peer === undefined) return
  const isCurrent = message.epoch === epoch.number
  const isRelevant = isCurrent && epoch.isParticipating
  const refusal = validateMessage(state, message) ?? (isRelevant ? validateInEpoch(state, from, message) : null)
  if (refusal !== null) {
    state.out.events.push(frameRefused(from, refusal))
    return
  }
  peer.lastContactTick = state.ticks
  peer.hasExited = false
  if (isCurrent && message.kind === 'alive' && message.hearsYou === 1) peer.lastConfirmedTick = state.ticks
  if (message.kind === 'alive') peer.alive = message
  else if (isRelevant && !isDiskStuck(state)) handle(state, from, message)
}

function handle(state: OrderedState, from: string, message: Exclude<Message, { kind: 'alive' }>): void {
  const receiver = state.epoch.receivers.find(({ id }) => id === from)
  switch (message.kind) {
    case 'entries':
      return receiveEntries(state, from, message)
    case 'snapshot-chunk':
      return receiveChunk(state, from, message)
    case 'stored':
      return receiver && receiveStored(state, receiver, message)
    case 'behind':
      return receiver && receiveBehind(receiver, message)
    case 'snapshot-response':
      return receiver && receiveSnapshotResponse(state, receiver, message)
    default:
      return receiveReadMessage(state, from, message)
  }
}

const rejectUnless = (isPossible: boolean, refusal: FrameRefusal = 'contradiction'): FrameRefusal | null =>
  isPossible ? null : refusal

/** The checks that apply to messages of any epoch. Returns the reason for rejection, or null. */
function validateMessage(state: OrderedState, message: Message): FrameRefusal | null {
  const { epoch } = message
  if (epoch > state.epoch.number + EPOCH_HEADROOM.atOnce) return 'epoch-out-of-reach'
  const checkIndex = (index: number): FrameRefusal | null =>
    rejectUnless(state.indexes.admits(index, state.ticks, false), 'index-out-of-reach')
  switch (message.kind) {
    case 'alive':
      return (
        checkIndex(message.lastIndex) ??
        rejectUnless(message.committed <= message.lastIndex && message.lastEpoch <= epoch && message.incarnation > 0)
      )
    case 'stored':
      return rejectUnless(message.index <= message.own)
    case 'entries': {
      const { previous, previousEpoch, entries } = message
      const follows = entries.every(
        ({ index, term, kind }, i) =>
          index === previous + i + 1 &&
          term >= previousEpoch &&
          term <= epoch &&
          (kind === 'command' || kind === 'no-op'),
      )
      return checkIndex(Math.max(previous, message.committed)) ?? rejectUnless(follows && previousEpoch <= epoch)
    }
    case 'snapshot-chunk': {
      const { head, chunk, data } = message
      return (
        checkIndex(head.index) ??
        rejectUnless(head.chunks > 0 && data.length > 0, 'no-data') ??
        rejectUnless(
          chunk < head.chunks && data.length <= head.stateBytes && epochOf(head) > 0 && epochOf(head) <= epoch,
        )
      )
    }
    default:
      return null
  }
}

/** The checks against the current epoch's roles and log. `epoch.sender` is the only node that may send entries here. */
function validateInEpoch(state: OrderedState, from: string, message: Message): FrameRefusal | null {
  const { epoch, log } = state
  switch (message.kind) {
    case 'entries':
      return rejectUnless(from === epoch.sender, 'second-leader') ?? rejectUnless(agreesWithMatched(state, message))
    case 'snapshot-chunk':
      return rejectUnless(from === epoch.sender, 'second-leader')
    case 'stored':
      return rejectUnless(message.own <= log.lastIndex, 'index-out-of-reach')
    case 'behind':
      return rejectUnless(message.index <= log.lastIndex, 'index-out-of-reach')
    case 'confirm':
      return rejectUnless(from === epoch.reader, 'second-leader')
    case 'confirmed':
      return rejectUnless(message.round <= epoch.rounds.newest)
    case 'read-request':
      return rejectUnless(epoch.isReader)
    case 'read-response':
      return (
        rejectUnless(from === epoch.reader, 'second-leader') ??
        rejectUnless(message.index <= log.lastIndex, 'index-out-of-reach')
      )
    default:
      return null
  }
}

/**
 * A sender never overwrites matched entries. By log matching, it is enough to compare the last entry in the overlap.
 */
function agreesWithMatched(
  { epoch: { matched }, log }: OrderedState,
  { previous, previousEpoch, entries }: Message<'entries'>,
): boolean {
  const index = Math.min(matched, previous + entries.length)
  return (
    index < previous ||
    index < log.firstIndex - 1 ||
    log.term(index) === (entries[index - previous - 1]?.term ?? previousEpoch)
  )
}
