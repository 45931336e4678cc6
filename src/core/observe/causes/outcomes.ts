/** What failed, without the deeper reason. Any other fault of the member outranks these. */
import { t } from '../../base'
import { STEPS } from '../steps'
import type { Cause } from './cause'
import { LOG_STEPS, REPAIRS } from './steps'

/** A console measures what those without symptoms report, so they explain only log files. */
export const OUTCOMES = [
  {
    kind: 'transfer-failed',
    leadsTo: ['replication'],
    evidence: 'current',
    text: t`A copy of the data for a joining member failed on {names}.`,
    step: LOG_STEPS.readDonorLog,
  },
  {
    kind: 'save-failed',
    leadsTo: ['disk'],
    evidence: 'current',
    text: t`{names} could not save data to disk, which can stop writes.`,
    step: LOG_STEPS.repairSaving,
  },
  {
    kind: 'archive-failed',
    leadsTo: ['disk'],
    evidence: 'current',
    text: t`{names} could not archive the write-ahead log, which therefore piles up.`,
    step: LOG_STEPS.repairArchiving,
  },
  {
    kind: 'replica-rejected',
    leadsTo: [],
    evidence: 'current',
    text: t`The log of {names} shows a replication connection that the source’s access rules rejected.`,
    repair: STEPS.correctLogin,
  },
  {
    kind: 'too-few-replicas',
    leadsTo: [],
    evidence: 'current',
    text: t`{names} rejected or held writes, because fewer replicas were available than required.`,
    repair: REPAIRS.restoreReplicas,
  },
  {
    kind: 'join-failed',
    leadsTo: [],
    evidence: 'current',
    text: t`{names} could not join, because no leader or majority of the cluster could be reached.`,
    repair: REPAIRS.reachPeers,
  },
  {
    kind: 'slot-invalidated',
    leadsTo: [],
    evidence: 'event',
    text: t`{names} invalidated a replication slot, whose consumer can no longer catch up.`,
    repair: STEPS.recreateSlot,
  },
  {
    kind: 'stalled',
    leadsTo: [],
    evidence: 'event',
    text: t`{names} stalled for longer than the engine tolerates.`,
    repair: LOG_STEPS.findStall,
  },
  {
    kind: 'clock-skew',
    leadsTo: [],
    evidence: 'current',
    text: t`The clock on {names} differed from that of a peer.`,
    repair: LOG_STEPS.syncClocks,
  },
  {
    kind: 'upgrade-pending',
    leadsTo: [],
    evidence: 'current',
    text: t`The system tables on {names} were still those of another version.`,
    repair: REPAIRS.finishUpgrade,
  },
  {
    kind: 'wraparound-near',
    leadsTo: [],
    evidence: 'current',
    text: t`{names} will stop writes soon, to prevent transaction ID wraparound.`,
    repair: LOG_STEPS.vacuum,
  },
  {
    kind: 'slow-statement',
    leadsTo: ['writes'],
    evidence: 'current',
    text: t`A client’s statement is slow on {names}.`,
    step: STEPS.examineStatement,
  },
] as const satisfies readonly Cause[]
