/**
 * The follower's side of InstallSnapshot (Raft, section 7). Chunks are buffered in memory until the snapshot is
 * complete, so a crash restarts the transfer. A witness stores no state, and receives only the header.
 */
import { assert, present } from '#core/base'
import type { SnapshotHead } from '../machine'
import { decodeSnapshotMeta } from './configuration-codec'
import { acknowledge, followLeader } from './follower'
import type { SnapshotChunk } from './messages'
import type { IncomingSnapshot, RaftState } from './state'
import type { LogBase } from './types'

/** Decodes the log base from a snapshot's header: the last included index and term, and the configuration. */
export const baseOf = (head: SnapshotHead): LogBase =>
  present(decodeSnapshotMeta(head.index, head.meta), 'a snapshot header was validated on arrival')

const isSame = (one: SnapshotHead, other: SnapshotHead): boolean =>
  one.index === other.index &&
  one.stateHash === other.stateHash &&
  one.stateBytes === other.stateBytes &&
  one.chunks === other.chunks

export function receiveSnapshotChunk(state: RaftState, from: string, message: SnapshotChunk): void {
  followLeader(state, from)
  const { head } = message
  if (state.installing !== null) {
    // Ignore any other snapshot for now. The leader will retry.
    if (head.index === state.installing.index) respond(state, from, head, head.chunks)
    return
  }
  const { log } = state
  const isOld = head.index <= log.committed
  // If the log has the snapshot's last entry, all earlier entries match the leader's too (Log Matching).
  if (isOld || log.term(head.index) === baseOf(head).term) {
    state.incoming = null
    if (!isOld) log.commitTo(head.index)
    return acknowledge(state, from, log.committed)
  }
  if (head.stateBytes > state.config.limits.snapshotBytesMax) return
  if (state.incoming === null || state.incoming.from !== from || !isSame(state.incoming.head, head)) {
    state.incoming = { from, head, chunks: [], bytes: 0 }
  }
  const incoming = state.incoming
  const isNext = message.chunk === incoming.chunks.length && head.chunks > 0
  if (isNext && incoming.bytes + message.data.length <= head.stateBytes) {
    incoming.chunks.push(message.data)
    incoming.bytes += message.data.length
  }
  if (incoming.chunks.length === head.chunks) complete(state, incoming)
  respond(state, from, head, incoming.chunks.length)
}

/** Requests chunk `next`. `head.chunks` means that all have arrived. */
function respond(state: RaftState, to: string, head: SnapshotHead, next: number): void {
  state.send(to, { kind: 'snapshot-response', term: state.term, index: head.index, next })
}

/** Passes the assembled snapshot on for installation. */
function complete(state: RaftState, incoming: IncomingSnapshot): void {
  state.incoming = null
  const { head, chunks } = incoming
  if (incoming.bytes !== head.stateBytes) {
    // The size does not match the header: request it again from the first chunk.
    chunks.length = 0
    return
  }
  state.installing = baseOf(head)
  state.install = { head, chunks }
}

/** Resets the log to follow the snapshot, now that it is durable and the state is restored. */
export function installed(state: RaftState, head: SnapshotHead): void {
  assert(state.installing?.index === head.index, 'the installed snapshot is the pending one')
  const base = state.installing
  state.installing = null
  state.log.reset(base)
  // Schedule the log reset to be persisted.
  state.base = base
  state.syncConfiguration()
  // Acknowledge to the current leader. If the leader has changed, it will probe again.
  if (state.leaderId !== null && state.leaderId !== state.id) acknowledge(state, state.leaderId, base.index)
}

/** The snapshot did not match its header, and will be requested again. */
export function installRefused(state: RaftState): void {
  state.installing = null
}
