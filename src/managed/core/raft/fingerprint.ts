/**
 * A canonical string of a member's state, by which the model checker detects states that it has visited. Members with
 * equal fingerprints behave identically, unless a timeout or a flow-control limit is near. It excludes timers, reads,
 * forwarded proposals, leadership transfers and snapshots in flight.
 *
 * `rename` permutes member ids, for symmetry reduction.
 */
import { toHex } from '#core/base'
import type { Progress } from './progress'
import type { RaftState } from './state'

/** Large enough for any log that the model checker builds. */
const READ_BYTES_MAX = 1 << 20

/** The actions that the model checker may still take. State that matters only to other actions is left out. */
export interface RemainingActions {
  /** The member may crash. The persisted commit hint matters only after a restart. */
  readonly crash: boolean
  /** The leader may tick. Only then does it send heartbeats and run CheckQuorum. */
  readonly beats: boolean
}

export function fingerprintOf(state: RaftState, rename: (id: string) => string, remaining: RemainingActions): string {
  const { log } = state
  const renameOrDash = (id: string | null): string => (id === null ? '-' : rename(id))
  const votes = [...state.votes].map(([id, vote]) => `${rename(id)}${vote ? '+' : '-'}`).sort()
  const peers =
    state.role === 'leader' ? [...state.peers.values()].map((peer) => progressOf(peer, rename, remaining)).sort() : []
  const { hardStateNow, durable } = state
  const hint = remaining.crash ? [state.isCommitHintDue, hardStateNow.commit] : []
  return [
    state.term,
    renameOrDash(state.vote),
    state.role,
    renameOrDash(state.leaderId),
    trustsLeader(state),
    log.firstIndex,
    log.committed,
    log.persisted,
    log.applied,
    state.membership.index,
    entriesOf(state).join(','),
    votes.join(','),
    peers.join(','),
    state.isTransferCandidate,
    state.isRemovalPending,
    durable.term,
    renameOrDash(durable.vote),
    ...hint,
  ].join('/')
}

/** True if the member recently heard from a leader, and so ignores vote requests. */
export const trustsLeader = (state: RaftState): boolean =>
  state.leaderId !== null && state.electionElapsed < state.config.electionTicks

/** One string per log entry. Evicted entries are read from storage. */
function entriesOf({ log, config }: RaftState): string[] {
  const entries: string[] = []
  for (let index = log.firstIndex; index <= log.lastIndex; index++) {
    const entry = log.inMemory(index) ?? config.reader.read(index, index + 1, READ_BYTES_MAX)[0]
    entries.push(`${log.term(index) ?? 0}${entry ? `${entry.kind[0] ?? ''}${toHex(entry.data)}` : '?'}`)
  }
  return entries
}

const progressOf = (peer: Progress, rename: (id: string) => string, { beats }: RemainingActions): string =>
  [
    rename(peer.id),
    peer.match,
    peer.next,
    peer.flow,
    peer.isProbeSent,
    ...(beats ? [peer.isRecentlyActive, peer.commitSent, peer.matchAtHeartbeat, peer.readRoundAcked] : []),
  ].join(':')
