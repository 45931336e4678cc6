/** Tests a cluster's login for changes, or for replication, before it is saved. */
import type { Login, Target } from '#contract/engines'
import { fail, joined, ok, t, textOf, type Failure, type Result, type Translations } from '#core/base'
import type { Engine } from '../engines'
import type { Connector } from '../engines/attach/connector'
import { setupOf } from '../setup/session'

export const unverified = (login: string, why: Failure): Translations =>
  joined(t`The login for ${login} was saved, but could not be verified.`, textOf(why, 'message'))

/** Fails if a member rejects the login. Otherwise returns why it could not be tested, or null. */
export async function testLogin(
  connector: Pick<Connector, 'test'>,
  { engine, target }: { readonly engine: Engine; readonly target: Target },
  role: 'operator' | 'replication',
  { user, password }: Login,
): Promise<Result<Translations | null>> {
  const [login, setup] = [{ user, password }, await setupOf(engine)]
  // A manager's API checks a login only when it is asked for a change.
  const tested = await connector.test({ ...target, auth: login, ...(engine.takesDbAuth && { dbAuth: login }) })
  const failure = tested.ok ? tested.value.failure : tested.error
  // It has logged in, and needs no right to monitor.
  if (failure === null || failure.code === 'no-rights') return ok(null)
  // The user's own login may be for the members' hosts only, or for that API.
  const isForElsewhere = role === 'replication' || setup?.hasApiOperator === true
  const hasSetupName = setup !== undefined && user.endsWith(setup.separator + role)
  return failure.code === 'auth-failed' && (hasSetupName || !isForElsewhere)
    ? fail(
        'auth-failed',
        joined(t`The login ${user} was not saved.`, textOf(failure, 'message')),
        t`Check the user and the password.`,
      )
    : ok(unverified(user, failure))
}
