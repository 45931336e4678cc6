/**
 * Log replication on the leader: append, replicate, commit. See also reads.ts and membership.ts.
 *
 * A follower's `flow` is its state as in etcd: `probe`, `replicate` or `snapshot`. A _witness_ votes and acknowledges
 * entries, but stores no command data. A _read round_ is a numbered heartbeat exchange that confirms leadership for
 * ReadIndex. `state.transfer` is the leadership transfer in progress.
 */
import { present } from '#core/base'
import { ENTRY_OVERHEAD_BYTES, entryBytes } from './log'
import { configurationCommitted, tickPromotion } from './membership'
import type { AppendResponse, HeartbeatResponse } from './messages'
import type { Progress } from './progress'
import { beginLeaseRound, confirmReads, sendHeartbeat } from './reads'
import { beginSnapshot, leaveSnapshot, tickSnapshot } from './snapshot-sender'
import type { RaftState } from './state'
import { continueTransfer, tickTransfer } from './transfer'
import type { Entry, ProposeResult } from './types'

const NO_ENTRIES: readonly Entry[] = []
const NO_DATA = new Uint8Array(0)

export function propose(state: RaftState, commands: readonly Uint8Array[]): ProposeResult {
  const { log, term } = state
  // New entries could keep the transfer target from ever catching up (thesis, section 3.10).
  if (state.transfer !== null) return { kind: 'busy' }
  const firstIndex = log.lastIndex + 1
  let accepted = 0
  for (const data of commands) {
    // The command's own size is ignored; otherwise small commands could starve a large one.
    if (state.uncommittedBytes >= state.config.limits.uncommittedBytesMax) break
    state.uncommittedBytes += data.length + ENTRY_OVERHEAD_BYTES
    log.append({ index: firstIndex + accepted, term, kind: 'command', data })
    accepted++
  }
  return { kind: 'appended', firstIndex, term, accepted }
}

/**
 * The last index that may be sent to a witness: the commit index that would result if all witnesses were up to date. A
 * witness denies its vote to members with shorter logs, but cannot lead. So it gets an entry only after enough
 * data-bearing voters have persisted it.
 */
function indexForWitness({ id: ownId, log, peers, quorum }: RaftState): number {
  const matchOf = (id: string): number | undefined =>
    id === ownId || peers.get(id)?.isWitness === true ? log.persisted : peers.get(id)?.match
  return Math.min(quorum.committed(matchOf), log.persisted)
}

/** True if entries are ready to be sent to some witness. */
export function hasEntriesForWitness(state: RaftState): boolean {
  for (const progress of state.peers.values())
    if (progress.isWitness && !progress.isPaused && progress.next <= indexForWitness(state)) return true
  return false
}

/** Sends each follower its missing entries, as far as flow control allows. */
export function replicate(state: RaftState): void {
  const { log } = state
  for (const progress of state.peers.values()) {
    const lastIndex = progress.isWitness ? indexForWitness(state) : log.lastIndex
    while (!progress.isPaused && progress.next <= lastIndex) {
      if (progress.next < log.firstIndex) {
        beginSnapshot(state, progress)
        break
      }
      const entries = log.slice(progress.next, lastIndex + 1, state.config.limits.appendBytesMax)
      let bytes = 0
      for (const entry of entries) bytes += entryBytes(entry)
      sendAppend(state, progress, entries)
      progress.sent((entries.at(-1) as Entry).index, bytes)
    }
  }
}

function sendAppend(state: RaftState, progress: Progress, entries: readonly Entry[]): void {
  const prevIndex = progress.next - 1
  const prevTerm = present(state.log.term(prevIndex), 'the entry before the ones sent is in the log')
  const { term } = state
  const commit = state.log.committed
  progress.commitSent = Math.max(progress.commitSent, Math.min(commit, prevIndex + entries.length))
  const sent = progress.isWitness ? entries.map(strip) : entries
  state.send(progress.id, { kind: 'append-request', term, prevIndex, prevTerm, commit, entries: sent })
}

/** Removes a command's data, for a witness. */
const strip = (entry: Entry): Entry =>
  entry.kind === 'command' ? { ...entry, kind: 'stripped', data: NO_DATA } : entry

export function tickLeader(state: RaftState): void {
  state.ages.sample(state.ticks, state.log.lastIndex)
  state.heartbeatElapsed++
  const isDue = state.heartbeatElapsed >= state.config.heartbeatTicks
  if (isDue) {
    state.heartbeatElapsed = 0
    // Lease renewal uses a dedicated read round.
    if (state.config.options.reads === 'lease') beginLeaseRound(state)
  }
  for (const progress of state.peers.values()) {
    // Appends carry the commit index; with nothing to append, a follower learns of it within a tick.
    if (isDue || progress.commitSent < Math.min(progress.match, state.log.committed)) sendHeartbeat(state, progress)
    if (progress.snapshot !== null) tickSnapshot(state, progress, progress.snapshot)
    if (progress.departsAtTick !== null) tickDeparture(state, progress)
  }
  if (isDue && state.config.options.reads === 'lease') confirmReads(state)
  if (state.transfer !== null) tickTransfer(state)
  tickPromotion(state)
}

/** Stops replicating to a removed member once it has been sent the commit of its removal, or after a timeout. */
function tickDeparture(state: RaftState, progress: Progress): void {
  const { index } = state.membership
  const isNotified = progress.match >= index && progress.commitSent >= index
  if (isNotified || state.ticks >= (progress.departsAtTick ?? Infinity)) state.peers.delete(progress.id)
}

/** Commits the highest index that is durable on a quorum, if it is from this term (Raft, section 5.4.2). */
export function updateCommit(state: RaftState): void {
  const { log } = state
  const index = state.quorum.committed((id) => (id === state.id ? log.persisted : state.peers.get(id)?.match))
  if (index <= log.committed || log.term(index) !== state.term) return
  log.commitTo(index)
  configurationCommitted(state)
}

export function receiveAppendResponse(state: RaftState, progress: Progress, response: AppendResponse): void {
  if (response.index > state.log.lastIndex) return
  if (response.rejected) {
    progress.rejected(response.index, state.log.agreementBound(response.hintIndex, response.hintTerm))
  } else if (progress.acknowledged(response.index)) {
    updateCommit(state)
    if (progress.flow === 'snapshot') leaveSnapshot(state, progress)
    if (state.transfer !== null) continueTransfer(state)
  } else if (progress.flow === 'snapshot') {
    leaveSnapshot(state, progress)
  }
}

export function receiveHeartbeatResponse(state: RaftState, progress: Progress, response: HeartbeatResponse): void {
  progress.isProbeSent = false
  if (
    progress.match < state.log.lastIndex &&
    progress.flow === 'replicate' &&
    progress.matchAtHeartbeat === progress.match
  ) {
    // No progress between two heartbeats: a message may be lost. An empty append probes the follower's position.
    if (progress.next > state.log.firstIndex - 1) sendAppend(state, progress, NO_ENTRIES)
    else progress.becomeProbe()
  }
  progress.matchAtHeartbeat = progress.match
  if (response.readRound > progress.readRoundAcked) {
    progress.readRoundAcked = response.readRound
    confirmReads(state)
  }
}

/** Records that a message arrived from a follower, and returns its progress. */
export function markActive(state: RaftState, from: string): Progress | undefined {
  const progress = state.peers.get(from)
  if (progress) {
    progress.isRecentlyActive = true
    progress.lastContactTick = state.ticks
  }
  return progress
}
