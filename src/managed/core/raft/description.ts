/**
 * Raft's traits and operator-facing options (see `ProtocolDescription`).
 *
 * `sizes` are the allowed group sizes, `easyRatePerSecond` is the load generator's initial rate, and `epoch` the kind
 * of number that orders leaders. An option's `notation` is its command-line name, and `changes` says whether changing
 * it takes a rolling restart or a stopped cluster.
 */
import { LEADER_OPTIONS, withDefaults, type OptionValue, type ProtocolDescription } from '../machine'
import type { RaftOptions } from './options'

export const RAFT = {
  title: 'Raft',
  sizes: [1, 3, 5, 7],
  toleratesByzantine: false,
  mayShard: true,
  easyRatePerSecond: 200,
  members: ['voter', 'learner', 'witness'],
  epoch: 'raft-term',
  roles: {},
  unsupported: {},
  options: {
    ...LEADER_OPTIONS,
    prefer: {
      kind: 'members',
      max: 7,
      default: [],
      notation: 'prefer',
      changes: 'rolling',
      help: 'Raft: preferred leaders, in order of preference, for example n2,n1',
    },
  },
} as const satisfies ProtocolDescription

/** Converts operator-facing options to the machine's. The first preferred member has the highest priority. */
export function raftOptionsOf(chosen: Readonly<Partial<Record<string, OptionValue>>>): Partial<RaftOptions> {
  const { reads, forwarding, prefer } = withDefaults(RAFT.options, chosen)
  return {
    reads,
    forwardProposals: forwarding,
    followerReads: forwarding,
    priorities: new Map(prefer.map((id, i) => [id, prefer.length - i])),
  }
}
