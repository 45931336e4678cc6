/**
 * The simulator's adapter for Raft.
 *
 * `issued` and `behave` are hooks for Byzantine protocols, unused here.
 */
import { RAFT_OPTIONS, raftProtocol, type RaftMachine } from '../../core/raft'
import type { Protocol, ProtocolMachine } from '../../core/machine'
import { RAFT_INVARIANTS } from '../invariants/raft'
import type { SimulationPlan } from '../plan'
import type { Adapter } from './adapter'

/** A learner is promoted once it lags by at most this many entries. */
const PROMOTE_WITHIN_ENTRIES = 20

const protocolOf = ({ options, workload, timing }: SimulationPlan): Protocol<RaftMachine> =>
  raftProtocol({
    ...RAFT_OPTIONS,
    reads: options.readMode,
    // The drift over one election timeout, plus two ticks of rounding error.
    leaseDriftTicks: Math.ceil(timing.electionTicks * options.clockDriftMax) + 2,
    followerReads: workload.reads === 'any',
    forwardProposals: options.forwardProposals,
    promoteWithinEntries: PROMOTE_WITHIN_ENTRIES,
    priorities: new Map(Object.entries(options.priorities ?? {})),
  })

/** True if the newest configuration is uncommitted or joint. */
function isChangingMembers(machines: readonly ProtocolMachine[]): boolean {
  let committed = 0
  let newest: RaftMachine['inspect']['membership'] | null = null
  for (const machine of machines) {
    const { inspect } = machine as RaftMachine
    committed = Math.max(committed, inspect.committed)
    if (newest === null || inspect.membership.index > newest.index) newest = inspect.membership
  }
  return newest !== null && (newest.index > committed || newest.configuration.outgoing !== null)
}

export const raftAdapter: Adapter = {
  name: 'raft',
  begin: (plan) => ({ open: () => protocolOf(plan), issued: () => undefined, behave: () => undefined }),
  epochWord: 'term',
  epochText: (_machine, term) => String(term),
  invariants: RAFT_INVARIANTS,
  replacements: (machine) => (machine as RaftMachine).inspect.logVersion,
  isChangingMembers,
  faultsMax: (members) => Math.floor((members - 1) / 2),
  repliesNeeded: () => 1,
  supports: { membership: true, transfer: true, byzantine: false, readsAnywhere: true },
}
