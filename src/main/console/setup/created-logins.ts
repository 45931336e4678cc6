/** Which logins a setup on this console has created. The audit log tells, also for the setups of earlier releases. */
import type { AuditEntry } from '#contract/audit'
import { loginsOf } from '../engines/setup'
import { setupOf, type Step } from './session'

const AUDIT_ENTRIES_MAX = 10_000

/** The steps in which a setup saves generated logins, and none that the user has given. */
const savesGenerated = ({ action, details }: AuditEntry): boolean =>
  action === 'setup.apply' || (action === 'setup.logIn' && !('existing.user' in details))

/** Returns the names of the logins that a setup has generated and saved for the session's cluster. */
export async function createdLogins({ session, call }: Step): Promise<Set<string>> {
  const { clusterId, chosen } = session
  const setup = await setupOf(chosen?.engine)
  const created = new Set<string>()
  if (clusterId === null || setup === undefined) return created
  const entries = await call('audit.list', { limit: AUDIT_ENTRIES_MAX })
  // A step is recorded after the calls that it makes, and the newest entry comes first.
  const steps = new Map<string, AuditEntry>()
  for (const entry of entries.ok ? entries.value : []) {
    if (entry.action.startsWith('setup.')) steps.set(entry.caller, entry)
    const step = steps.get(entry.caller)
    if (entry.clusterId !== clusterId || entry.outcome !== 'ok' || !step || !savesGenerated(step)) continue
    const saved = Object.entries(entry.details).flatMap(([key, value]) => (key.endsWith('.user') ? value : []))
    for (const { user } of Object.values(loginsOf(setup, String(step.details['wishes.prefix']), () => '')))
      if (saved.includes(user)) created.add(user)
  }
  return created
}
