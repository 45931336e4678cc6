/**
 * Log replication: entries flow from the primary or head to the other members, and acknowledgements flow back. An entry
 * commits once every member has persisted it.
 *
 * An _epoch_ is the period of one configuration, like a Raft term. A _receiver_ is the replication progress of a node
 * that this one sends entries to. The _reader_ is the primary, or the tail of a chain. `matched` is the index up to
 * which the local log is known to equal that of the primary or head. `durableMatch` is the durable part of that.
 * Setting `lastAck` to null makes another acknowledgement due. `alive` is a peer's last heartbeat.
 */
import { present } from '#core/base'
import { entryBytes, type Entry } from '../../log'
import type { Receiver } from './epoch'
import { encodeMessage, type Message } from './messages'
import { beginSnapshot, tickSnapshot } from './snapshots'
import type { OrderedState } from './state'

export function propose(state: OrderedState, data: Uint8Array, token: number): void {
  const { log, out } = state
  if (!state.acceptsWrites) out.refused.push({ token, refusal: { kind: 'not-leader', leaderId: state.leaderId } })
  else if (
    state.proposedBytes >= state.config.limits.uncommittedBytesMax ||
    state.pendingControl?.control.kind === 'transfer-leadership'
  )
    out.refused.push({ token, refusal: { kind: 'busy' } })
  else {
    const entry: Entry = { index: log.lastIndex + 1, term: state.epoch.number, kind: 'command', data }
    log.append(entry)
    state.proposals.set(entry.index, token)
    state.proposedBytes += entryBytes(entry)
  }
}

/**
 * Sends each receiver the entries it lacks. A primary (`star`) sends in parallel with its own disk write. A chain
 * member (`line`) forwards only durable entries.
 */
export function replicate(state: OrderedState): void {
  const { log } = state
  const last = state.route === 'star' ? log.lastIndex : state.durableMatch
  let batch: Batch | null = null
  for (const receiver of state.epoch.receivers) {
    if (receiver.snapshot === null && receiver.next < log.firstIndex) beginSnapshot(state, receiver)
    while (receiver.snapshot === null && receiver.next <= last && !receiver.inflights.full) {
      // Receivers that keep up get the same frame, which is encoded once.
      if (batch?.message.previous !== receiver.next - 1 || batch.message.attempt !== receiver.attempt) {
        batch = batchFor(state, receiver, log.slice(receiver.next, last + 1, state.config.limits.appendBytesMax))
      }
      send(state, receiver, batch)
      receiver.inflights.add(receiver.next - 1, batch.bytes.length)
    }
  }
}

interface Batch {
  readonly message: Message<'entries'>
  readonly bytes: Uint8Array
}

function batchFor({ log, epoch }: OrderedState, { next, attempt }: Receiver, entries: readonly Entry[]): Batch {
  const previousEpoch = present(log.term(next - 1), 'the entry before those sent is in the log')
  const message = {
    kind: 'entries',
    epoch: epoch.number,
    attempt,
    previous: next - 1,
    previousEpoch,
    committed: log.committed,
    entries,
  } as const
  return { message, bytes: encodeMessage(message) }
}

function send(state: OrderedState, receiver: Receiver, { message, bytes }: Batch): void {
  state.send(receiver.id, message, bytes)
  receiver.next += message.entries.length
  receiver.committedSent = Math.max(receiver.committedSent, message.committed)
}

/**
 * Sends an empty append, which carries the commit index and makes the receiver report its position. This recovers from
 * any lost message.
 */
export function probe(state: OrderedState, receiver: Receiver): void {
  if (receiver.snapshot === null && receiver.next >= state.log.firstIndex)
    send(state, receiver, batchFor(state, receiver, []))
}

export function tickReplication(state: OrderedState, isHeartbeat: boolean): void {
  const { log, epoch } = state
  for (const receiver of epoch.receivers) {
    const mayHaveLost =
      receiver.stored < receiver.next - 1 || (state.peers.get(receiver.id)?.alive?.committed ?? 0) < log.committed
    // In a chain, members learn of commits from their successors, so only the reader announces them.
    const hasNewCommit = epoch.isReader && receiver.committedSent < log.committed
    if (hasNewCommit || (isHeartbeat && mayHaveLost)) probe(state, receiver)
    tickSnapshot(state, receiver)
  }
  if (epoch.lastAck?.own !== state.durableMatch) epoch.lastAck = null
}

export function receiveEntries(
  state: OrderedState,
  from: string,
  { attempt, previous, previousEpoch, committed, entries }: Message<'entries'>,
): void {
  const { log, epoch } = state
  if (state.isInstalling) return
  if (previous > epoch.matched && log.term(previous) !== previousEpoch)
    return state.send(from, { kind: 'behind', epoch: epoch.number, attempt, index: epoch.matched })
  const last = previous + entries.length
  for (const entry of entries) {
    if (entry.index <= epoch.matched || log.term(entry.index) === entry.term) continue
    // Truncate only on an epoch conflict: a delayed or short message must not remove entries.
    log.truncate(entry.index)
    log.append(entry)
  }
  if (last <= epoch.matched) epoch.lastAck = null
  epoch.matched = Math.max(epoch.matched, last)
  log.commitTo(Math.min(committed, state.durableMatch))
}

/**
 * Handles an acknowledgement: entries are durable up to `own` at the receiver, and up to `index` at its successors too.
 */
export function receiveStored(state: OrderedState, receiver: Receiver, { index, own }: Message<'stored'>): void {
  // A member that adopted the epoch later than this one has dropped the entries sent before then.
  if (receiver.own === null && own < receiver.next - 1) probe(state, receiver)
  receiver.stored = Math.max(receiver.stored, index)
  receiver.own = Math.max(receiver.own ?? 0, own)
  receiver.inflights.freeTo(own)
  if (own >= receiver.next) receiver.resumeAfter(own)
}

/**
 * Handles a rejection by resending after `index`. `attempt` counts such resets, so that stale rejections are ignored.
 */
export function receiveBehind(receiver: Receiver, { attempt, index }: Message<'behind'>): void {
  if (attempt === receiver.attempt && receiver.snapshot === null) receiver.resumeAfter(index)
}

/**
 * Commits what all members have persisted, and acknowledges it to the sender. In a chain every member can commit,
 * because its predecessors have everything that it has.
 */
export function commitAndAcknowledge(state: OrderedState): void {
  const { log, epoch, durableMatch } = state
  const mayCommit = state.route === 'star' ? epoch.isLeader : epoch.isActive
  let stored = durableMatch
  for (const receiver of epoch.receivers) if (receiver.isRequired) stored = Math.min(stored, receiver.stored)
  if (mayCommit) log.commitTo(stored)
  if (epoch.sender === null || epoch.lastAck?.index === stored) return
  epoch.lastAck = { index: stored, own: durableMatch }
  state.send(epoch.sender, { kind: 'stored', epoch: epoch.number, index: stored, own: durableMatch })
}
