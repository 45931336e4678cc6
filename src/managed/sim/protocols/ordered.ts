/**
 * The simulator's adapter for primary-backup and chain replication.
 *
 * A separate configuration group decides their membership, and joiners are members that are catching up. `issued` and
 * `behave` are hooks for Byzantine protocols, unused here.
 */
import { orderedProtocol, type OrderedMachine, type OrderedName } from '../../core/replication/ordered'
import { ORDERED_INVARIANTS } from '../invariants/ordered'
import type { Adapter } from './adapter'

export const orderedAdapter = (name: OrderedName): Adapter => ({
  name,
  begin: () => ({ open: () => orderedProtocol(name), issued: () => undefined, behave: () => undefined }),
  epochWord: 'epoch',
  epochText: (_machine, term) => String(term),
  invariants: ORDERED_INVARIANTS[name],
  replacements: (machine) => (machine as OrderedMachine).inspect.log.version,
  isChangingMembers: (machines) =>
    machines.some((machine) => (machine as OrderedMachine).inspect.epoch.joiners.size > 0),
  // The configuration group needs its majority.
  faultsMax: (members) => Math.floor((members - 1) / 2),
  repliesNeeded: () => 1,
  supports: { membership: true, transfer: true, byzantine: false, readsAnywhere: true },
})
