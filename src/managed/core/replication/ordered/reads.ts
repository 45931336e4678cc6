/**
 * Linearizable reads, like Raft's ReadIndex. The reader (primary or tail) records its commit index, then has every
 * other member confirm the epoch. That suffices because a later epoch can commit only after one of them has left this
 * one. Other members request the read index from the reader.
 *
 * An _epoch_ is the period of one configuration, like a Raft term. A _joiner_ is a node that is catching up to become a
 * member; once it is _required_, commits wait for it. A member is _stranded_ if its epoch has been unable to commit for
 * an election timeout. A _token_ is the number that identifies a pending local request. A _turn_ is one batch of
 * inputs, after which their effects are executed.
 */
import type { ReadAdmission } from '../../machine'
import type { Epoch } from './epoch'
import type { Message } from './messages'
import type { OrderedState } from './state'

const isFull = (state: OrderedState): boolean =>
  state.epoch.rounds.waiting + state.remoteReads.waiting >= state.config.limits.readsWaitingMax

/** A required joiner must confirm too: in a later epoch it may already be a member, even the only one. */
const confirmers = ({ others, joiner }: Epoch): readonly string[] => (joiner !== null ? [...others, joiner.id] : others)

/** Admits a read. `here`: any member serves it, instead of redirecting the client. */
export function read(state: OrderedState, token: number, here: boolean): ReadAdmission {
  const { epoch } = state
  if (!epoch.isActive || state.isStranded || !(here || epoch.isLeader || epoch.isReader))
    return { kind: 'not-leader', leaderId: state.leaderId }
  if (isFull(state)) return { kind: 'busy' }
  // The 0, here and in `startBatch`, is a read count that only Raft's invariant checks use.
  if (epoch.isReader) epoch.rounds.add(token, 0)
  else state.remoteReads.add(token)
  return { kind: 'waiting' }
}

/** All reads of a turn share one confirmation round, or one request to the reader. */
export function serveReads(state: OrderedState): void {
  const { epoch, remoteReads } = state
  const { rounds } = epoch
  if (remoteReads.hasCollected && epoch.reader !== null)
    state.send(epoch.reader, { kind: 'read-request', epoch: epoch.number, id: remoteReads.startBatch(state.ticks, 0) })
  if (rounds.waiting === 0) return
  if (rounds.hasCollected && state.knowsCommitted) {
    rounds.begin(state.log.committed, state.ticks)
    requestConfirmations(state)
  }
  for (const { index, tokens, requesters } of rounds.takeUpTo(
    Math.min(...confirmers(epoch).map((id) => epoch.confirmed.get(id) ?? 0)),
  )) {
    epoch.readsWaitedTicks = 0
    if (tokens.length > 0) state.out.safeReads.push({ index, tokens })
    for (const { to, id } of requesters) state.send(to, { kind: 'read-response', epoch: epoch.number, id, index })
  }
}

function requestConfirmations(state: OrderedState): void {
  const { epoch } = state
  const round = epoch.rounds.unconfirmed
  for (const id of confirmers(epoch))
    if ((epoch.confirmed.get(id) ?? 0) < round) state.send(id, { kind: 'confirm', epoch: epoch.number, round })
}

export function receiveReadMessage(
  state: OrderedState,
  from: string,
  message: Message<'confirm' | 'confirmed' | 'read-request' | 'read-response'>,
): void {
  const { epoch } = state
  if (message.kind === 'confirm') state.send(from, { ...message, kind: 'confirmed' })
  else if (message.kind === 'confirmed')
    epoch.confirmed.set(from, Math.max(epoch.confirmed.get(from) ?? 0, message.round))
  else if (message.kind === 'read-response') {
    const request = state.remoteReads.takeBatch(message.id)
    if (request === null) return
    // The read index is committed, so commit up to it, as far as the local log is durable and known to match.
    state.log.commitTo(Math.min(message.index, state.durableMatch))
    state.out.safeReads.push({ index: message.index, tokens: request.tokens })
  } else if (!isFull(state)) epoch.rounds.addRemote({ to: from, id: message.id })
}

/** Times out reads, and retransmits confirmation requests at each heartbeat. */
export function tickReads(state: OrderedState, isHeartbeat: boolean): void {
  const { epoch } = state
  state.remoteReads.expire(state.ticks - state.longTimeoutTicks, state.out.droppedReads)
  epoch.readsWaitedTicks = epoch.rounds.waiting === 0 ? 0 : epoch.readsWaitedTicks + 1
  if (epoch.readsWaitedTicks > state.longTimeoutTicks) dropReads(state)
  else if (isHeartbeat) requestConfirmations(state)
}

export function dropReads({ epoch: { rounds }, remoteReads, out }: OrderedState): void {
  const { newest } = rounds
  out.droppedReads.push(...rounds.drop())
  // Round numbers keep increasing, so that a late response cannot confirm a later round.
  rounds.newest = newest
  remoteReads.drop(out.droppedReads)
}
