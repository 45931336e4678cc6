/** What keeps a member out of its cluster, whether it then exits or runs on. */
import { t } from '../../base'
import type { Cause } from './cause'
import { LOG_STEPS, REPAIRS } from './steps'

export const MEMBERSHIP_FAULTS = [
  {
    kind: 'other-cluster',
    leadsTo: ['replication'],
    evidence: 'current',
    prevents: 'running',
    text: t`The cluster ID or name on {names} differed from that of the peers or the configuration.`,
    step: LOG_STEPS.compareIdentity,
    repair: REPAIRS.joinAfresh,
  },
  {
    kind: 'not-member',
    leadsTo: ['replication'],
    evidence: 'current',
    prevents: 'running',
    text: t`The cluster’s configuration did not list {names}: removed, or known by another address.`,
    step: LOG_STEPS.compareMembers,
    repair: REPAIRS.joinAfresh,
  },
  {
    kind: 'secret-refused',
    leadsTo: ['replication', 'store'],
    evidence: 'current',
    text: t`Authentication failed between {names} and a peer or the coordination store.`,
    step: LOG_STEPS.matchSecret,
  },
  {
    kind: 'slot-missing',
    leadsTo: ['replication'],
    evidence: 'current',
    text: t`The replication slot for {names} did not exist on the source.`,
    step: LOG_STEPS.createSlot,
  },
  {
    kind: 'rewind-failed',
    leadsTo: ['replication'],
    evidence: 'current',
    prevents: 'running',
    leaves: 'diverged',
    text: t`{names} had diverged from the primary, and could not be rolled back.`,
    repair: REPAIRS.rebuildDiverged,
  },
] as const satisfies readonly Cause[]
