/**
 * Builds the observation that a Raft member reports to the console: role, term, log positions and follower lag.
 *
 * In the observation, `fence` is the number that orders successive leaders, and a position's `lineage` names the
 * history within which it is comparable. `keptBy` names a leader that must have all entries committed here. `lackedBy`
 * names a leader whose log conflicts with them, which implies data loss.
 */
import {
  unknown,
  type GroupObservation,
  type LogObservation,
  type ReportedMember,
  type PeerObservation,
  type Position,
  type Role,
} from '#core/observation'
import { toReportedMembers, votersOf, type Configuration } from './configuration'
import type { Progress } from './progress'
import type { RaftState } from './state'

const ROLES = { leader: 'leader', follower: 'follower', candidate: 'candidate', 'pre-candidate': 'candidate' } as const

export const publicRole = (state: Pick<RaftState, 'role'>): Role & ('leader' | 'follower' | 'candidate') =>
  ROLES[state.role]

/** Learners and witnesses are reported as such, not as followers. */
function observedRole(state: RaftState): Role {
  const kind = state.self?.kind
  return state.role === 'follower' && (kind === 'learner' || kind === 'witness') ? kind : publicRole(state)
}

export function describe(state: RaftState): GroupObservation {
  const { log } = state
  const isLeader = state.role === 'leader'
  const lackedBy = state.contradicted?.committed === log.committed ? state.contradicted.by : null
  const observed: LogObservation = {
    firstAvailable: position(state, log.firstIndex),
    last: position(state, log.lastIndex),
    persisted: position(state, log.persisted),
    committed: position(state, log.committed),
    applied: position(state, log.applied),
    // By Leader Completeness (section 5.4), leaders of terms after `keptAfter` have all that is committed here. If all
    // entries are from earlier terms, that includes this term's leader.
    keptAfter: BigInt(log.lastTerm < state.term ? state.term - 1 : state.term),
    ...(log.lastTerm === state.term && state.leaderId !== null ? { keptBy: state.leaderId } : {}),
  }
  return {
    groupId: state.config.groupId,
    role: observedRole(state),
    fence: { kind: 'raft-term', value: BigInt(state.term) },
    // A member whose committed entries conflict with the leader's log reports no leader.
    leaderId: lackedBy === null ? state.leaderId : null,
    members: observedMembers(state.membership.configuration),
    log: observed,
    peers: isLeader ? [...state.peers.values()].map((progress) => describePeer(state, progress)) : [],
    ...(lackedBy !== null && { lackedBy }),
  }
}

/**
 * Lists the members. In a joint configuration, `half` marks voters of only C_new (`incoming`) or C_old (`outgoing`).
 */
function observedMembers(configuration: Configuration): readonly ReportedMember[] {
  const members = toReportedMembers(configuration)
  if (configuration.outgoing === null) return members
  const [incoming, outgoing] = [new Set(votersOf(configuration.members)), new Set(votersOf(configuration.outgoing))]
  return members.map((member) =>
    member.voter && incoming.has(member.id) !== outgoing.has(member.id)
      ? { ...member, half: incoming.has(member.id) ? 'incoming' : 'outgoing' }
      : member,
  )
}

function position(state: RaftState, index: number): Position {
  return { unit: 'entries', lineage: state.config.groupId, value: BigInt(index) }
}

function describePeer(state: RaftState, progress: Progress): PeerObservation {
  // Until a follower has responded in this term, its position is unknown: `match` is only a lower bound.
  const isMeasured = progress.lastContactTick !== null && (progress.match > 0 || progress.flow === 'replicate')
  const bytes = isMeasured ? state.log.bytesAfter(progress.match) : null
  const seconds = isMeasured
    ? state.ages.secondsBehind(progress.match, state.log.lastIndex, state.ticks, state.config.tickMs)
    : null
  return {
    id: progress.id,
    stage: 'flushed',
    position: isMeasured ? position(state, progress.match) : unknown('not-measured'),
    lag: {
      entries: isMeasured ? BigInt(state.log.lastIndex - progress.match) : unknown('not-measured'),
      bytes: bytes === null ? unknown('not-measured') : BigInt(bytes),
      seconds: seconds === null ? unknown('not-measured') : seconds,
      silentForMs:
        progress.lastContactTick === null
          ? unknown('not-measured')
          : (state.ticks - progress.lastContactTick) * state.config.tickMs,
      basis: 'leader-progress',
    },
    flow: describeFlow(progress),
  }
}

/** `snapshot 3/8` means that the third of eight chunks is in flight. */
function describeFlow({ flow, snapshot }: Progress): string {
  if (snapshot === null || snapshot.head.chunks === 0) return flow
  return `${flow} ${Math.min(snapshot.next + 1, snapshot.head.chunks)}/${snapshot.head.chunks}`
}
