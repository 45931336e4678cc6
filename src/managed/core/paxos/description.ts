/**
 * Multi-Paxos's traits and operator-facing options (see `ProtocolDescription`).
 *
 * `sizes` are the allowed group sizes, `easyRatePerSecond` is the load generator's initial rate, and `epoch` the kind
 * of number that orders leaders.
 */
import { LEADER_OPTIONS, withDefaults, type OptionValue, type ProtocolDescription } from '../machine'
import type { PaxosOptions } from './types'

export const PAXOS = {
  // No witnesses: every acceptor stores the values that it accepts.
  title: 'Multi-Paxos',
  sizes: [1, 3, 5, 7],
  toleratesByzantine: false,
  easyRatePerSecond: 200,
  members: ['voter', 'learner'],
  epoch: 'ballot',
  roles: {},
  unsupported: {},
  options: LEADER_OPTIONS,
} as const satisfies ProtocolDescription

/** Converts operator-facing options to the machine's. */
export function paxosOptionsOf(chosen: Readonly<Partial<Record<string, OptionValue>>>): Partial<PaxosOptions> {
  const { reads, forwarding } = withDefaults(PAXOS.options, chosen)
  return { reads: reads === 'lease' ? 'lease' : 'quorum', forwarding }
}
