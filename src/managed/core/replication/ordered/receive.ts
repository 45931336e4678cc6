/**
 * Validates and dispatches incoming messages. One that no correct member could send is rejected and reported. One from
 * another epoch only shows that its sender is alive.
 */
import { EPOCHS_RISE, frameRefused, type FrameRefusal } from '../../machine'
import { epochOf, type Message } from './messages'
import { isDiskStuck } from './presence'
import { receiveOfReads } from './reads'
import { receiveBehind, receiveEntries, receiveStored } from './replication'
import { receiveChunk, receiveSnapshotResponse } from './snapshots'
import type { OrderedState } from './state'

export function receive(state: OrderedState, from: string, message: Message): void {
  const { epoch } = state
  const peer = state.peers.get(from)
  if (peer === undefined) return
  const isCurrent = message.epoch === epoch.number
  const counts = isCurrent && epoch.takesPart
  const refusal = flawOf(state, message) ?? (counts ? refusalInEpoch(state, from, message) : null)
  if (refusal !== null) {
    state.out.events.push(frameRefused(from, refusal))
    return
  }
  peer.heardAtTick = state.ticks
  peer.hasEnded = false
  if (isCurrent && message.kind === 'alive' && message.hearsYou === 1) peer.agreedAtTick = state.ticks
  if (message.kind === 'alive') peer.alive = message
  else if (counts && !isDiskStuck(state)) handle(state, from, message)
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
      return receiveOfReads(state, from, message)
  }
}

const unless = (isPossible: boolean, refusal: FrameRefusal = 'contradiction'): FrameRefusal | null =>
  isPossible ? null : refusal

/** The checks that apply to messages of any epoch. Returns the reason for rejection, or null. */
function flawOf(state: OrderedState, message: Message): FrameRefusal | null {
  const { epoch } = message
  if (epoch > state.epoch.number + EPOCHS_RISE.atOnce) return 'epoch-out-of-reach'
  const reach = (index: number): FrameRefusal | null =>
    unless(state.indexes.has(index, state.ticks, false), 'index-out-of-reach')
  switch (message.kind) {
    case 'alive':
      return (
        reach(message.lastIndex) ??
        unless(message.committed <= message.lastIndex && message.lastEpoch <= epoch && message.life > 0)
      )
    case 'stored':
      return unless(message.index <= message.own)
    case 'entries': {
      const { previous, previousEpoch, entries } = message
      const follows = entries.every(
        ({ index, term, kind }, i) =>
          index === previous + i + 1 &&
          term >= previousEpoch &&
          term <= epoch &&
          (kind === 'command' || kind === 'no-op'),
      )
      return reach(Math.max(previous, message.committed)) ?? unless(follows && previousEpoch <= epoch)
    }
    case 'snapshot-chunk': {
      const { head, chunk, data } = message
      return (
        reach(head.index) ??
        unless(head.chunks > 0 && data.length > 0, 'no-data') ??
        unless(chunk < head.chunks && data.length <= head.stateBytes && epochOf(head) > 0 && epochOf(head) <= epoch)
      )
    }
    default:
      return null
  }
}

function refusalInEpoch(state: OrderedState, from: string, message: Message): FrameRefusal | null {
  const { epoch, log } = state
  switch (message.kind) {
    case 'entries':
      return unless(from === epoch.sender, 'second-leader') ?? unless(agreesWithMatched(state, message))
    case 'snapshot-chunk':
      return unless(from === epoch.sender, 'second-leader')
    case 'stored':
      return unless(message.own <= log.lastIndex, 'index-out-of-reach')
    case 'behind':
      return unless(message.index <= log.lastIndex, 'index-out-of-reach')
    case 'confirm':
      return unless(from === epoch.reader, 'second-leader')
    case 'confirmed':
      return unless(message.round <= epoch.rounds.newest)
    case 'read-request':
      return unless(epoch.reads)
    case 'read-response':
      return (
        unless(from === epoch.reader, 'second-leader') ?? unless(message.index <= log.lastIndex, 'index-out-of-reach')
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
