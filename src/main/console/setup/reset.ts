/** Gives a new password to a login that a setup has created. Any other login stays as it is. */
import { bySurface, fail, joined, ok, t, type Result } from '#core/base'
import type { NodeObservation } from '#core/observation'
import type { Account, LoginGrants } from '../engines/setup'
import { grantsFor } from './login-checks'
import { onMember, reasonOf } from './member-access'
import type { Administrator } from './recipients'
import { setupOf } from './session'

const OTHER_LOGIN = bySurface(
  t`Save its password in that login’s file under --password-dir, or choose other names with --login-prefix.`,
  t`Enter that login’s credentials yourself, or choose another prefix for the login names.`,
)

/** Further rights are fine if this console has created the login: its administrator may have added them. */
const isOfSetup = ({ hasSetupGrants, hasOtherRights }: Account, { reset }: LoginGrants): boolean =>
  hasSetupGrants && (reset === 'created-here' || !hasOtherRights)

/**
 * Returns whether it has changed a password. `members` take the statement, and `replicas` apply it to accounts of their
 * own. Nothing is changed unless all of these have the setup's login, or none.
 */
export async function resetLogin(
  { cluster, admin, connect }: Administrator,
  wanted: LoginGrants,
  members: readonly NodeObservation[],
  replicas: readonly NodeObservation[],
): Promise<Result<boolean>> {
  const { role, login } = wanted
  const setup = await setupOf(cluster.engine)
  if (wanted.reset === undefined || setup === undefined) return ok(false)
  const options = role === 'monitoring' ? (setup.options ?? []).map(({ grant }) => grant(login.user)) : []
  const grants = [...grantsFor(setup, cluster, role, login.user), ...options]
  const refusal = (why: ReturnType<typeof t>) =>
    fail('auth-failed', joined(t`The password of ${login.user} was not changed.`, why), OTHER_LOGIN)

  const rejecting: NodeObservation[] = []
  for (const member of members)
    if (!(await onMember(cluster, member, login, connect, () => undefined)).ok) rejecting.push(member)
  const accounts = new Map<NodeObservation, Account>()
  for (const member of [...rejecting, ...replicas]) {
    if (replicas.includes(member) && accounts.size === 0) break
    const read = await onMember(cluster, member, admin, connect, (each) => each.account({ ...wanted, grants }))
    if (!read.ok) return refusal(t`Its grants on ${member.name} cannot be read: ${reasonOf(read.error, [admin])}`)
    if (read.value === null) continue
    const [first = read.value] = accounts.values()
    if (!isOfSetup(read.value, wanted) || read.value.passwordHash !== first.passwordHash)
      return refusal(t`On ${member.name}, it is not the login that a setup creates.`)
    accounts.set(member, read.value)
  }

  for (const member of rejecting.filter((each) => accounts.has(each))) {
    const done = await onMember(cluster, member, admin, connect, (connection) => connection.reset(wanted))
    if (done.ok) continue
    const reason = reasonOf(done.error, [login, admin])
    return fail(
      'no-rights',
      t`The password of ${login.user} could not be reset on ${member.name}: ${reason}`,
      OTHER_LOGIN,
    )
  }
  return ok(accounts.size > 0)
}
