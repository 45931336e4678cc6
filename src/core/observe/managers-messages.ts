/** Messages about a cluster's manager. */
import { t, type Translations } from '../base'

export const MANAGER_MESSAGES = {
  'manager.present': t`{manager} manages the cluster.`,
  'manager.fails-over': t`{manager} manages failover.`,
  'manager.opt-in': t`{manager} manages failover, if configured to do so.`,
  'manager.fixes-roles': t`{manager} assigns fixed roles, and Quorate sees no automatic failover.`,
  'manager.inactive': t`{manager} would not perform a failover in its current state.`,
  'manager.unknown': t`It is unknown whether {manager} would fail over.`,
  'impact.manager-inactive': t`Writes would stop, because {manager} would not perform a failover in its current state.`,
  'impact.manager-unknown': t`Writes would resume only if {manager} is active, which Quorate cannot verify.`,
  'state.stopped-by': t`Stopped by {by}.`,
  'waits.primary.manager': t`No member is primary. {manager} controls member roles.`,
  'impact.manager': t`Writes would pause until {manager} has failed over.`,
  'impact.manager-opt-in': t`Writes would resume only if failover is enabled in {manager}, which Quorate cannot verify.`,
  'impact.fixed-roles': t`{manager} assigns fixed roles, so writes would stop until the primary is back.`,
  'advice.manager.fails-over': t`Check the primary, and the status and log of {manager}. Change roles only through {manager}.`,
  'advice.manager.command': t`Check the primary, and the status and log of {manager}. Change roles only through {manager}, for example: {command}`,
  'advice.manager.fixes-roles': t`Restore the primary. {manager} assigns fixed roles, so clients may not follow a manual role change.`,
  'advice.manager.unnamed': t`Check the primary, and the cluster manager’s status and log. Change roles only through the manager.`,
} satisfies Record<string, Translations>
