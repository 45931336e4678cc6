/** The sessions of a member's PostgreSQL. */
import type { Explanation } from '#contract/plans'
import type { SessionVerb } from '#contract/sessions'
import { t } from '#core/base'
import type { EngineSessions, RawSession, SessionServer } from '../../sessions/driver'
import type { PostgresControl } from '../postgres/operations/control'
import { SESSIONS as POSTGRES } from '../postgres/sessions'
import type { DatabaseLogin, PatroniControl } from './operations/control'

const CREATE_ROLE = t`Create a role that has that privilege, and the same name and password as the login for changes.`

const inDatabase = <Value>(
  { control, clientAddress }: SessionServer<PatroniControl>,
  login: DatabaseLogin,
  work: (server: SessionServer<PostgresControl>) => Promise<Value>,
): Promise<Value> => control.inDatabase(clientAddress, (database) => work({ control: database, clientAddress }), login)

/** The login for changes is that of the REST API, and need not be a role. So it is tried second. */
async function chooseLogin(
  server: SessionServer<PatroniControl>,
  verb: SessionVerb,
  session: RawSession,
): Promise<{ login: DatabaseLogin; denial: Explanation | null }> {
  const ask = (login: DatabaseLogin) => inDatabase(server, login, (each) => POSTGRES.whyDenied(each, verb, session))
  const denial = await ask('dbAuth')
  if (denial === null) return { login: 'dbAuth', denial }
  return { login: 'auth', denial: await ask('auth').catch(() => ({ ...denial, advice: CREATE_ROLE })) }
}

export const SESSIONS: EngineSessions<PatroniControl> = {
  ...POSTGRES,
  read: (server, id) => inDatabase(server, 'dbAuth', (each) => POSTGRES.read(each, id)),
  whyDenied: async (...target) => (await chooseLogin(...target)).denial,
  async end(server, verb, session) {
    const { login } = await chooseLogin(server, verb, session)
    await inDatabase(server, login, ({ control }) => control.execute([POSTGRES.command(verb, session)]))
  },
}
