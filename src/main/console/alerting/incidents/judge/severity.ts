/** The severity of an incident follows its worst effect, whichever rule noticed that. */
import type { Severity } from '#core/observe'
import type { Account } from '../account'
import { isUnobserved } from '../correlation'
import { INCIDENT_LIMITS } from '../limits'
import type { Effects } from './effects'

export function severityOf(account: Account, { writes, lostWrites }: Effects): Severity {
  const { facts, head, past, stops, untilMs } = account
  if (lostWrites?.verdict === 'lost') return 'critical'
  const downMs = writes.downtime?.atLeastMs ?? 0
  // Where only some writes stop, their alert turns critical once that has lasted.
  if (!writes.isPartial && (stops.some(({ outlasts }) => outlasts) || downMs >= INCIDENT_LIMITS.aftermathMs))
    return 'critical'
  // Blindness is urgent only while it may hide an outage.
  if (isUnobserved(head) && untilMs !== null && stops.length === 0) return 'warning'
  const alerted = facts?.severity ?? (past?.kind === 'switchover' ? 'info' : 'warning')
  if (alerted !== 'info') return alerted
  const isHarmless = head.cause === 'stepped-down' && writes.state !== 'stopped' && downMs < INCIDENT_LIMITS.needMs
  return isHarmless ? 'info' : 'warning'
}
