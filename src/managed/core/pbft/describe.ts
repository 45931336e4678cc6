/**
 * Builds the observation that a PBFT replica reports to the console: role, view, log positions and peer lag.
 *
 * In the observation, `fence` is the number that orders successive leaders, and a position's `lineage` names the
 * history within which it is comparable. A replica that lost its log is _rebuilding_ (`refill` in stored and reported
 * data), and is _silent_ in the views in which it may not vote yet. The value of `refill` is what it waits for: the
 * `others` to report their views, a later `view`, or a stable `checkpoint`.
 */
import type { LogEntryView } from '../machine'
import { unknown, type GroupObservation, type PeerObservation, type Position } from '#core/observation'
import { decodeBatch } from './batch'
import { VIEW_NEVER } from './limits'
import type { PbftState } from './state'
import { roleOf } from './suspicions'

/** Maps the generic roles to PBFT's. */
const ROLES = { leader: 'primary', follower: 'replica', candidate: 'candidate' } as const

export function describe(state: PbftState): GroupObservation {
  const { config } = state
  return {
    groupId: config.groupId,
    rule: 'byzantine',
    role: state.isRebuilding ? 'learner' : ROLES[roleOf(state)],
    fence: { kind: 'view', value: BigInt(state.view) },
    leaderId: state.phase === 'active' && !state.isRebuilding ? state.group.idOf(state.primary) : null,
    members: config.members,
    log: {
      firstAvailable: position(state, firstIndex(state)),
      last: position(state, lastIndex(state)),
      persisted: position(state, persistedIndex(state)),
      committed: position(state, state.committed),
      applied: position(state, state.applied),
    },
    peers: state.group.replicas.flatMap((_, i) => (i === state.me ? [] : [describePeer(state, i)])),
    ...(state.isRebuilding
      ? { refill: state.votesFromView === VIEW_NEVER ? 'others' : state.isSilent ? 'view' : 'checkpoint' }
      : {}),
  }
}

/** The oldest retained entry, or the next sequence number if the log is empty. */
export function firstIndex(state: PbftState): number {
  for (const sequence of state.log.keys()) return sequence
  return state.committed + 1
}

export const lastIndex = (state: PbftState): number => Math.max(state.highest, state.committed, state.stable.sequence)

/** Every sequence number up to this one is committed, or has a durable pre-prepare here. */
export function persistedIndex(state: PbftState): number {
  let index = state.committed
  while (state.slots.get(index + 1)?.hasVoted === true) index++
  return index
}

function position(state: PbftState, index: number): Position {
  return { unit: 'entries', lineage: state.config.groupId, value: BigInt(index) }
}

function describePeer(state: PbftState, replica: number): PeerObservation {
  const peer = state.peers[replica]
  const lastContactTick = peer?.lastContactTick ?? null
  const isKnown = peer !== undefined && lastContactTick !== null
  const unmeasured = unknown('not-measured')
  return {
    id: state.group.idOf(replica),
    stage: 'applied',
    position: isKnown ? position(state, peer.executed) : unmeasured,
    lag: {
      entries: isKnown ? BigInt(Math.max(0, state.committed - peer.executed)) : unmeasured,
      bytes: unmeasured,
      seconds: unmeasured,
      silentForMs: isKnown ? (state.ticks - lastContactTick) * state.config.timing.tickMs : unmeasured,
      basis: 'self-report-difference',
    },
    flow: isKnown ? (peer.isChanging ? 'view-change' : peer.view < state.view ? 'earlier view' : 'normal') : unmeasured,
  }
}

/** Returns one row per batch item, and one for each null request (an empty batch). */
export function entries(state: PbftState, from: number, to: number): LogEntryView[] {
  const rows: LogEntryView[] = []
  for (let index = Math.max(1, from); index < Math.min(to, lastIndex(state) + 1); index++) {
    const entry = state.log.get(index)
    const proposal = state.slots.get(index)?.proposal
    const batch = entry?.batch ?? (proposal ? state.slots.get(index)?.batch(proposal.digest) : null)
    const term = entry?.view ?? proposal?.view
    if (!batch || term === undefined) continue
    const items = decodeBatch(state.group, batch) ?? []
    if (items.length === 0) rows.push({ index, term, kind: 'null request', command: null })
    for (const { kind, data } of items) rows.push({ index, term, kind, command: kind === 'marker' ? null : data })
  }
  return rows
}
