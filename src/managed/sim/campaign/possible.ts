/**
 * The coverage events and the cells of the coverage matrix (fault kind by phase) that each protocol can reach.
 *
 * Coverage counts notable events, and each cell: a fault kind in a phase of the cluster, such as an election. `rest` is
 * quiescence, `refill` is a rebuild from an empty disk, and a hint reports a peer as down.
 */
import type { ProtocolName } from '../../core/machine'
import { CONFIGURATION_GROUP_PROTOCOLS } from '../configuration/settings'
import { FAULT_KINDS, PHASES, type FaultKind, type Phase } from '../plan'
import { isLeaderless, LEADERLESS_PHASES } from '../leaderless/settings'
import { COVERAGE_EVENTS, type CoverageEvent } from '../types'

const CRASH_FAULT_LEADER_BASED: readonly ProtocolName[] = ['raft', 'paxos', ...CONFIGURATION_GROUP_PROTOCOLS]

const PROTOCOLS_BY_EVENT: Readonly<Partial<Record<CoverageEvent, readonly ProtocolName[]>>> = {
  // A PBFT client accepts f + 1 matching replies: there is no lease, no read index and no single serving member.
  'lease-read': ['raft', 'paxos'],
  'index-read': CRASH_FAULT_LEADER_BASED,
  'follower-read': CRASH_FAULT_LEADER_BASED,
  // The replicas of PBFT are fixed: it refuses to change them.
  'member-added': CRASH_FAULT_LEADER_BASED,
  'member-removed': CRASH_FAULT_LEADER_BASED,
  'config-change': CRASH_FAULT_LEADER_BASED,
  // Only here does a new leader replace a log suffix. Elsewhere a slot can get another value without affecting later
  // ones.
  truncation: ['raft', ...CONFIGURATION_GROUP_PROTOCOLS],
  // Only PBFT has views and Byzantine members. Raft and Paxos tolerate only crashes.
  'view-change': ['pbft'],
  'misbehaviour-proved': ['pbft'],
  equivocation: ['pbft'],
  // Only PBFT executes tentatively, in a dedicated profile.
  'tentative-reply': ['pbft'],
  'tentative-undone': ['pbft'],
  // Only these quiesce and act on failure hints.
  rest: CRASH_FAULT_LEADER_BASED,
  'true-hint': CRASH_FAULT_LEADER_BASED,
  'false-hint': CRASH_FAULT_LEADER_BASED,
  // Only in leaderless groups.
  refill: [],
  'siblings-read': [],
}

/** A leaderless group has no elections, sessions or shared log, and its clients never retry. */
const LEADERLESS_EVENTS: readonly CoverageEvent[] = [
  'snapshot-taken',
  'torn-write',
  'lost-write',
  'corruption-found',
  'fail-stop',
  'message-reordered',
  'message-duplicated',
  'log-compacted',
  'refill',
  'siblings-read',
]
const LEADERLESS_FAULTS = FAULT_KINDS.filter((kind) => kind !== 'change-members' && kind !== 'transfer-leadership')

export const possibleCoverageEvents = (protocol: ProtocolName): readonly CoverageEvent[] =>
  isLeaderless(protocol)
    ? LEADERLESS_EVENTS
    : COVERAGE_EVENTS.filter((event) => PROTOCOLS_BY_EVENT[event]?.includes(protocol) ?? true)

export function possibleCells(protocol: ProtocolName): readonly (readonly [FaultKind, Phase])[] {
  if (isLeaderless(protocol))
    return LEADERLESS_FAULTS.flatMap((kind) => LEADERLESS_PHASES.map((phase) => [kind, phase] as const))
  // PBFT has fixed membership, so it has neither the fault nor the phase of reconfiguration. Every other pair is
  // possible: an operator can reach a leader even during an election, while another member campaigns against it.
  const kinds = FAULT_KINDS.filter((kind) => protocol !== 'pbft' || kind !== 'change-members')
  const phases = PHASES.filter((phase) => protocol !== 'pbft' || phase !== 'reconfiguration')
  return kinds.flatMap((kind) => phases.map((phase) => [kind, phase] as const))
}
