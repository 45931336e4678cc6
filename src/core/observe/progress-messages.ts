/** Messages about progress and its evidence: their parameters and templates. */
import { t, type Translations } from '../base'

export const PROGRESS_MESSAGE_PARAMETERS = {
  'evidence.commits': ['agoMs'],
  'evidence.recent': [],
  'evidence.canary': [],
  'evidence.canary-only': [],
  'evidence.idle': [],
  'evidence.obstacle': [],
  'evidence.unseen': [],
  'writes.blocked': [],
  'writes.clients-failing': [],
  'clients.silent': ['names', 'sinceAtMs', 'earlier'],
  'clients.in-doubt': ['names'],
  'clients.logins-failing': ['names', 'errorsKey'],
  'rule.leader-unobserved': [],
  'progress.plain': ['findingKey'],
  'progress.rejects-clients': ['name', 'evidence'],
  'progress.explained': ['findingKey', 'evidence'],
  'progress.writes.some': [],
  'progress.writes.counted': ['count'],
} as const

export const PROGRESS_MESSAGES = {
  'evidence.commits': t`Commits seen {agoMs} ago.`,
  'evidence.recent': t`Commits seen recently.`,
  'evidence.canary': t`Confirmed by the canary.`,
  'evidence.canary-only': t`The canary’s own write succeeded.`,
  'evidence.idle': t`No commit seen, and no sign that writes are blocked.`,
  'evidence.obstacle': t`No recent commit seen.`,
  'evidence.unseen': t`Nothing appears to block writes. Commits are not visible to Quorate.`,
  'writes.clients-failing': t`Clients are getting errors.`,
  'clients.logins-failing': t`Logins to {names} keep failing, at {errorsKey}, and no client is writing. Check the log to see whether an application is locked out.`,
  'clients.silent': t`No client has written to {names} since {sinceAtMs}; the previous rate was {earlier} writes/s.`,
  'clients.in-doubt': t`Client writes have just failed on {names}, and hardly any have succeeded.`,
  'writes.blocked': t`Some writes are blocked.`,
  'rule.leader-unobserved': t`No writes have been seen reaching the followers: the leader may be idle or hung`,
  'progress.plain': t`{findingKey}.`,
  'progress.rejects-clients': t`New connections to {name} are failing: {evidence}.`,
  'progress.explained': t`{findingKey}: {evidence}.`,
  'progress.writes.some': t`Writes are waiting`,
  'progress.writes.counted': t`{count} write is waiting | {count} writes are waiting`,
} satisfies Readonly<Record<keyof typeof PROGRESS_MESSAGE_PARAMETERS, Translations>>
