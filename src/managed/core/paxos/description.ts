import { LEADER_OPTIONS, withDefaults, type OptionValue, type ProtocolDescription } from '../machine'
import type { PaxosOptions } from './types'

export const PAXOS = {
  // No witnesses: every acceptor keeps the values that it accepts.
  title: 'Multi-Paxos',
  sizes: [1, 3, 5, 7],
  mayLie: false,
  easyRatePerSecond: 200,
  members: ['voter', 'learner'],
  epoch: 'ballot',
  roles: {},
  unsupported: {},
  options: LEADER_OPTIONS,
} as const satisfies ProtocolDescription

/** The options of an operator as the machine takes them. */
export function paxosOptionsOf(chosen: Readonly<Partial<Record<string, OptionValue>>>): Partial<PaxosOptions> {
  const { reads, forwarding } = withDefaults(PAXOS.options, chosen)
  return { reads: reads === 'lease' ? 'lease' : 'quorum', forwarding }
}
