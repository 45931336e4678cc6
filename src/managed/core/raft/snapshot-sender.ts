/**
 * The leader's side of InstallSnapshot, for followers that need compacted entries. One chunk is in flight at a time.
 * Each response names the next chunk needed, so the transfer recovers from a restart of either side. An unacknowledged
 * chunk is resent after an election timeout, so no follower waits forever.
 *
 * A _witness_ votes and acknowledges entries, but stores no command data.
 */
import { present } from '#core/base'
import type { SnapshotHead } from '../machine'
import type { SnapshotResponse } from './messages'
import type { OutgoingSnapshot, Progress } from './progress'
import type { RaftState } from './state'

const NO_DATA = new Uint8Array(0)

/** Starts sending the latest snapshot. Inactive followers are skipped, to avoid useless disk reads. */
export function beginSnapshot(state: RaftState, progress: Progress): void {
  if (!progress.isRecentlyActive) return
  const head = snapshotFor(state, progress)
  if (head === null) return
  progress.becomeSnapshot(head, state.ticks)
  sendChunk(state, progress)
}

/** The header of the snapshot to send. A witness gets it without chunks. */
function snapshotFor(state: RaftState, progress: Progress): SnapshotHead | null {
  const head = state.config.snapshots.latest()
  // A snapshot is useless if there is a gap between it and the log.
  if (head === null || head.index + 1 < state.log.firstIndex) return null
  return progress.isWitness ? { ...head, stateBytes: 0, stateHash: '', chunks: 0 } : head
}

function sendChunk(state: RaftState, progress: Progress): void {
  const { id } = progress
  for (let isRetry = false; ; isRetry = true) {
    const snapshot = present(progress.snapshot, 'a snapshot transfer is in progress')
    const { head } = snapshot
    snapshot.sentAtTick = state.ticks
    // If all chunks were delivered, resending the last one makes the follower report its status.
    const chunk = Math.max(0, Math.min(snapshot.next, head.chunks - 1))
    const data = head.chunks === 0 ? NO_DATA : state.config.snapshots.read(head, chunk)
    if (data !== null) return state.send(id, { kind: 'snapshot-chunk', term: state.term, head, chunk, data })
    // A newer snapshot has replaced this one: start over.
    const newer = isRetry ? null : snapshotFor(state, progress)
    if (newer === null) return progress.becomeProbe()
    progress.becomeSnapshot(newer, state.ticks)
  }
}

export function receiveSnapshotResponse(state: RaftState, progress: Progress, response: SnapshotResponse): void {
  const { snapshot } = progress
  if (snapshot === null || response.index !== snapshot.head.index || response.next > snapshot.head.chunks) return
  // A duplicate response to a resent chunk.
  if (response.next === snapshot.next) return
  snapshot.next = response.next
  snapshot.sentAtTick = state.ticks
  if (response.next < snapshot.head.chunks) sendChunk(state, progress)
}

/** Resends the current chunk after an election timeout, or aborts if the follower is inactive. */
export function tickSnapshot(state: RaftState, progress: Progress, snapshot: OutgoingSnapshot): void {
  if (state.ticks - snapshot.sentAtTick < state.config.electionTicks) return
  if (progress.isRecentlyActive) sendChunk(state, progress)
  else progress.becomeProbe()
}

/**
 * After an acknowledgement, resumes log replication if the log has the follower's next entry. If that was compacted
 * during the transfer, the follower needs a newer snapshot.
 */
export function leaveSnapshot(state: RaftState, progress: Progress): void {
  const { snapshot, match } = progress
  if (snapshot === null) return
  if (match + 1 >= state.log.firstIndex) progress.becomeReplicate()
  else if (match >= snapshot.head.index) progress.becomeProbe()
}
