/** Messages about progress and its evidence. */
import { t, type Translations } from '../base'

export const PROGRESS_MESSAGES = {
  'evidence.commits': t`Commits seen {agoMs} ago.`,
  'evidence.recent': t`Commits seen recently.`,
  'evidence.canary': t`Confirmed by the canary.`,
  'evidence.canary-only': t`The canary’s own write succeeded.`,
  'evidence.early': t`No commit seen yet. It is too early to rule out client errors.`,
  'evidence.idle': t`No commit seen, and no sign that writes are blocked.`,
  'evidence.obstacle': t`No recent commit seen.`,
  'evidence.unseen': t`Nothing appears to block writes. Commits are not visible to Quorate.`,
  'writes.clients-failing': t`Clients are getting errors.`,
  'writes.logins-failing': t`Clients cannot log in.`,
  'writes.silent': t`Clients have gone quiet.`,
  'clients.logins-failing': t`Logins to {names} keep failing, at {errorsKey}, and no client is writing. Check the log to see whether an application is locked out.`,
  'clients.silent': t`No client has written to {names} since {sinceAtMs}; the previous rate was {earlier} writes/s.`,
  'clients.in-doubt': t`Client writes have just failed on {names}, and hardly any have succeeded.`,
  'writes.checking': t`Checking writes.`,
  'writes.blocked': t`Some writes are blocked.`,
  'rule.leader-unobserved': t`No writes have been seen reaching the followers: the leader may be idle or hung`,
  'layout.joining': t`{names} is joining. | {names} are joining.`,
  'layout.joining-unconfirmed': t`{names} appears to be joining, but no progress is visible. | {names} appear to be joining, but no progress is visible.`,
  'progress.plain': t`{findingKey}.`,
  'progress.rejects-clients': t`New connections to {name} are failing: {evidence}.`,
  'progress.explained': t`{findingKey}: {evidence}.`,
  'progress.writes.some': t`Writes are waiting`,
  'progress.writes.counted': t`{count} write is waiting | {count} writes are waiting`,
} satisfies Record<string, Translations>
