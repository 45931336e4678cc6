/** Which cells of the ledger and which deeds a protocol can reach at all. */
import type { ProtocolName } from '../../core/machine'
import { CONFIGURED } from '../configuration/settings'
import { FAULT_KINDS, PHASES, type FaultKind, type Phase } from '../plan'
import { isStore, STORE_PHASES } from '../stores/settings'
import { DEEDS, type Deed } from '../types'

const LED: readonly ProtocolName[] = ['raft', 'paxos', ...CONFIGURED]

const ONLY: Readonly<Partial<Record<Deed, readonly ProtocolName[]>>> = {
  // A client of PBFT takes what f + 1 replicas answer alike, by no lease and no index, and no single member has
  // answered it.
  'lease-read': ['raft', 'paxos'],
  'index-read': LED,
  'follower-read': LED,
  // The replicas of PBFT are fixed: it refuses to change them.
  'member-added': LED,
  'member-removed': LED,
  'config-change': LED,
  // Only these have logs whose ends another leader's replace; in the others a place may get another value, and nothing
  // behind it goes.
  truncation: ['raft', ...CONFIGURED],
  // Views are PBFT's, and only of it do plans have liars: Raft and Paxos are for nodes that crash.
  'view-change': ['pbft'],
  'misbehaviour-proved': ['pbft'],
  equivocation: ['pbft'],
  // Only PBFT executes what is not decided, in a profile of its own.
  'tentative-reply': ['pbft'],
  'tentative-undone': ['pbft'],
  // Only these rest, and heed a hint that a member is gone.
  rest: LED,
  'true-hint': LED,
  'false-hint': LED,
  // Only stores do these.
  refill: [],
  'siblings-read': [],
}

/** A store has no leader, no sessions and no log in common, and its clients send nothing twice. */
const STORE_DEEDS: readonly Deed[] = [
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
const STORE_FAULTS = FAULT_KINDS.filter((kind) => kind !== 'change-members' && kind !== 'transfer-leadership')

export const possibleDeeds = (protocol: ProtocolName): readonly Deed[] =>
  isStore(protocol) ? STORE_DEEDS : DEEDS.filter((deed) => ONLY[deed]?.includes(protocol) ?? true)

export function possibleCells(protocol: ProtocolName): readonly (readonly [FaultKind, Phase])[] {
  if (isStore(protocol)) return STORE_FAULTS.flatMap((kind) => STORE_PHASES.map((phase) => [kind, phase] as const))
  // The replicas of PBFT are fixed: no change of them is ever under way, and none is asked for. Every other fault can
  // come in every phase; an operator finds a leader in an election too, where another member stands against it.
  const kinds = FAULT_KINDS.filter((kind) => protocol !== 'pbft' || kind !== 'change-members')
  const phases = PHASES.filter((phase) => protocol !== 'pbft' || phase !== 'reconfiguration')
  return kinds.flatMap((kind) => phases.map((phase) => [kind, phase] as const))
}
