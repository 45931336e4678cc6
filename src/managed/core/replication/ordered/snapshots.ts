/**
 * Snapshot transfer to a receiver that needs compacted entries. One chunk is in flight at a time, and each response
 * requests the next.
 *
 * A _receiver_ is the replication progress of a node that this one sends entries to. A snapshot's _head_ is its header,
 * and `epochOf` gives the epoch (like a Raft term) of its last entry.
 */
import { present } from '#core/base'
import type { SnapshotHead } from '../../machine'
import type { Receiver } from './epoch'
import { epochOf, type Message } from './messages'
import type { OrderedState } from './state'

export function beginSnapshot(state: OrderedState, receiver: Receiver): void {
  receiver.snapshot = {
    head: present(state.config.snapshots.latest(), 'a snapshot covers the compacted entries'),
    next: 0,
    sentAtTick: state.ticks,
  }
  sendChunk(state, receiver)
}

function sendChunk(state: OrderedState, receiver: Receiver): void {
  const snapshot = present(receiver.snapshot, 'a snapshot transfer is in progress')
  const { head, next: chunk } = snapshot
  const data = state.config.snapshots.read(head, chunk)
  snapshot.sentAtTick = state.ticks
  // A newer snapshot has replaced this one.
  if (data === null) beginSnapshot(state, receiver)
  else state.send(receiver.id, { kind: 'snapshot-chunk', epoch: state.epoch.number, head, chunk, data })
}

export function tickSnapshot(state: OrderedState, receiver: Receiver): void {
  if (receiver.snapshot !== null && state.ticks - receiver.snapshot.sentAtTick >= state.config.timing.electionTicks)
    sendChunk(state, receiver)
}

export function receiveSnapshotResponse(
  state: OrderedState,
  receiver: Receiver,
  { index, next }: Message<'snapshot-response'>,
): void {
  const { snapshot } = receiver
  if (snapshot?.head.index !== index || next === snapshot.next || next >= snapshot.head.chunks) return
  snapshot.next = next
  sendChunk(state, receiver)
}

export function receiveChunk(
  state: OrderedState,
  from: string,
  { head, chunk, data }: Message<'snapshot-chunk'>,
): void {
  const { log, epoch } = state
  if (state.isInstalling || head.stateBytes > state.config.limits.snapshotBytesMax) return
  // The snapshot is not needed if the log already has its last entry.
  if (head.index <= epoch.matched || log.term(head.index) === epochOf(head)) return advanceMatch(state, head.index)
  if (state.incoming?.from !== from || !isSame(state.incoming.head, head))
    state.incoming = { from, head, chunks: [], bytes: 0 }
  const { incoming } = state
  const { chunks } = incoming
  if (chunk === chunks.length) {
    chunks.push(data)
    incoming.bytes += data.length
  }
  if (chunks.length < head.chunks && incoming.bytes < head.stateBytes)
    return state.send(from, { kind: 'snapshot-response', epoch: epoch.number, index: head.index, next: chunks.length })
  state.incoming = null
  if (incoming.bytes !== head.stateBytes) return
  log.truncate(head.index)
  state.isInstalling = true
  state.out.install = { head, chunks }
}

const isSame = (one: SnapshotHead, other: SnapshotHead): boolean =>
  one.index === other.index && one.stateHash === other.stateHash

/** Resets the log to follow the snapshot, now that it is durable and the state is restored. */
export function installed(state: OrderedState, head: SnapshotHead): void {
  state.log.reset({ index: head.index, term: epochOf(head) })
  advanceMatch(state, head.index)
}

/** Records that the log matches the sender's up to `index`, and makes an acknowledgement due. */
function advanceMatch({ epoch }: OrderedState, index: number): void {
  epoch.matched = Math.max(epoch.matched, index)
  epoch.lastAck = null
}
