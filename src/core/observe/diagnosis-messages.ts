/** Messages on stalled members, and the causes and advice that evidence selects. */
import { t, type Translations } from '../base'

export const DIAGNOSIS_MESSAGES = {
  'stall.unhealthy': t`new writes are not being stored`,
  'stall.replay-stopped': t`new writes are not being applied`,
  'stall.syncing': t`the full copy keeps restarting`,
  'margin.stalled': t`{names} cannot take over: {reasonKey}.`,
  'margin.evicts': t`{names} would evict data after a promotion.`,
  'margin.elects-stalled': t`{name} would still be elected, so the cluster cannot tolerate losing its leader.`,
  'margin.used-up': t`{agreeing} of {voters} voters agree, but a fault has left no redundancy.`,
  'margin.standbys.used-up': t`{count} {standbyTerm} is following, but a fault has left no redundancy. | {count} {standbyTerm}s are following, but a fault has left no redundancy.`,
  'impact.elects-stalled': t`A stalled member would be elected, and would be unable to accept writes. Switch over first.`,
  'reachability.error': t`{error}`,
  'cause.stands-still': t`The member is not merely slow: its replication has stalled.`,
  'advice.stands-still': t`Read the member’s log, and check what its replication is waiting for. Do not promote it meanwhile.`,
  'cause.view-not-formed': t`All known members are responding, but have not formed a membership view.`,
  'advice.form-view': t`Check the network between the members first. Bootstrap a membership view only if the network works and still no view forms. Do so on exactly one member: the one with the most committed transactions.`,
} satisfies Record<string, Translations>
