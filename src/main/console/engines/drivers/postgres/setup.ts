/** The roles that Quorate uses, and how they are created. */
import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto'
import pg from 'pg'
import type { Login } from '#contract/engines'
import { t, TextError } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { MemberConnection } from '../../connection/member-connection'
import type { ConnectionConfig, EngineSetup } from '../../engine'
import {
  existsMessage,
  FEATURES,
  orClose,
  requiredOf,
  resetMessage,
  skippedMessage,
  statementsOf,
  withInput,
  type Grant,
  type GrantConnection,
  type LoginGrants,
} from '../../setup'
import { openPgConnection } from './connection'
import { CANARY_TABLE, DEFAULTS } from './constants'
import { GRANTED_SETTINGS } from './operations/set/catalogue'

const SCRAM_ITERATIONS = 4_096
/** Earlier versions reserve CHECKPOINT and ALTER SYSTEM for superusers. */
const GRANTABLE_SINCE = 15
const IS_SUPERUSER = "current_setting('is_superuser') = 'on'"
const OWN_CATALOG = 'SET LOCAL search_path = pg_catalog;'

interface Privilege {
  readonly statement: (user: string) => string
  readonly proof: string
}

const membership = (group: string): Privilege => ({
  statement: (user) => `GRANT ${group} TO ${user};`,
  proof: `pg_has_role('${group}', 'USAGE')`,
})

const onObjects =
  (privilege: string, on: string, kind: string) =>
  (...objects: readonly string[]): Privilege => ({
    statement: (user) => `GRANT ${privilege} ${on} ${objects.join(', ')} TO ${user};`,
    proof: objects.map((each) => `has_${kind}_privilege('${each}', '${privilege}')`).join(' AND '),
  })
const select = onObjects('SELECT', 'ON', 'table')
const execute = onObjects('EXECUTE', 'ON FUNCTION', 'function')
const alterSystem = onObjects('ALTER SYSTEM', 'ON PARAMETER', 'parameter')

const REPLICATION: Privilege = {
  statement: (user) => `ALTER ROLE ${user} REPLICATION;`,
  proof: `(SELECT rolreplication FROM pg_roles WHERE rolname = current_user)`,
}

const held = ({ user }: Login, ...privileges: readonly Privilege[]): Pick<Grant, 'statements' | 'proof'> => ({
  statements: privileges.map(({ statement }) => statement(user)),
  proof: privileges.map(({ proof }) => proof).join(' AND '),
})

const grants: EngineSetup['grants'] = ({ monitoring, canary, operator }, major = GRANTABLE_SINCE) => [
  {
    role: 'monitoring',
    statements: [`CREATE ROLE ${monitoring.user} LOGIN PASSWORD '${monitoring.password}' IN ROLE pg_monitor;`],
    proof: membership('pg_monitor').proof,
  },
  {
    role: 'monitoring',
    buys: t`checking the configuration files`,
    ...held(
      monitoring,
      select('pg_file_settings', 'pg_hba_file_rules'),
      execute('pg_show_all_file_settings()', 'pg_hba_file_rules()'),
    ),
  },
  {
    role: 'canary',
    statements: [
      `CREATE ROLE ${canary.user} LOGIN PASSWORD '${canary.password}';`,
      `CREATE TABLE ${CANARY_TABLE} (id int PRIMARY KEY, written_at timestamptz NOT NULL);`,
      `GRANT SELECT, INSERT, UPDATE ON ${CANARY_TABLE} TO ${canary.user};`,
    ],
  },
  { role: 'operator', statements: [`CREATE ROLE ${operator.user} LOGIN PASSWORD '${operator.password}';`] },
  {
    role: 'operator',
    continuesBlock: true,
    buys: FEATURES.primary,
    ...(major < GRANTABLE_SINCE
      ? {
          statements: [],
          proof: IS_SUPERUSER,
          instead: t`Before PostgreSQL 15, only a superuser can switch or fail over. The setup does not make ${operator.user} one.`,
        }
      : held(
          operator,
          membership('pg_checkpoint'),
          execute('pg_promote(boolean, integer)', 'pg_reload_conf()'),
          alterSystem('primary_conninfo', 'primary_slot_name', 'synchronous_standby_names'),
        )),
  },
  { role: 'operator', continuesBlock: true, buys: t`managing replication slots`, ...held(operator, REPLICATION) },
  {
    role: 'operator',
    continuesBlock: true,
    buys: t`rewinding members`,
    isRoot: true,
    ...held(
      operator,
      execute(
        'pg_ls_dir(text, boolean, boolean)',
        'pg_stat_file(text, boolean)',
        'pg_read_binary_file(text)',
        'pg_read_binary_file(text, bigint, bigint, boolean)',
      ),
    ),
  },
  {
    role: 'operator',
    continuesBlock: true,
    buys: t`changing settings`,
    ...(major < GRANTABLE_SINCE
      ? { statements: [], proof: IS_SUPERUSER, instead: t`Before PostgreSQL 15, only a superuser can change settings.` }
      : held(operator, alterSystem(...GRANTED_SETTINGS))),
  },
  { role: 'operator', buys: FEATURES.sessions, ...held(operator, membership('pg_signal_backend')) },
]

/** What is left of a statement once the role exists. */
function forExistingRole(statement: string): string[] {
  const [, user, group] = /^CREATE ROLE (\w+) .*?(?: IN ROLE (\w+))?;$/.exec(statement) ?? []
  if (user === undefined) return [statement.replace(/^CREATE TABLE/, '$& IF NOT EXISTS')]
  return group === undefined ? [] : [membership(group).statement(user)]
}

/** The server may log a statement, so it gets the verifier of RFC 5803 instead of the password. */
function scramVerifier(password: string): string {
  const salt = randomBytes(16)
  const salted = pbkdf2Sync(password, salt, SCRAM_ITERATIONS, 32, 'sha256')
  const key = (name: string): Buffer => createHmac('sha256', salted).update(name).digest()
  const storedKey = createHash('sha256').update(key('Client Key')).digest('base64')
  return `SCRAM-SHA-256$${SCRAM_ITERATIONS}:${salt.toString('base64')}$${storedKey}:${key('Server Key').toString('base64')}`
}

const findRole = (user: string): string => `SELECT 1 FROM pg_catalog.pg_roles WHERE rolname = '${user}'`
const createRole = ({ user, password }: Login): string =>
  `CREATE ROLE ${user} LOGIN PASSWORD '${scramVerifier(password)}';`
const resetRole = ({ user, password }: Login): string => `ALTER ROLE ${user} PASSWORD '${scramVerifier(password)}';`

/** Finds a role's rights of the kind that the statements give, or its other rights. */
function findRights({ login: { user }, grants: own }: LoginGrants, isOwn: boolean): string {
  const isNamed = (name: string): string =>
    `strpos(${pg.escapeLiteral(statementsOf(own).join(' '))}, ' ' || ${name}) > 0`
  // Only the objects of this database, and those of the whole server, have a name here.
  const object = `(SELECT regexp_replace(identity, '^pg_catalog[.]|[(].*', '', 'g')
    FROM pg_catalog.pg_identify_object(classid, objid, 0)
    WHERE dbid IN (0, (SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database())))`
  return `SELECT 1 FROM (
    SELECT ${isNamed('roleid::regrole')} FROM pg_catalog.pg_auth_members WHERE member = '${user}'::regrole
    UNION ALL SELECT false FROM pg_catalog.pg_roles
      WHERE rolname = '${user}' AND (rolsuper OR rolcreaterole OR rolcreatedb OR rolbypassrls)
    UNION ALL SELECT deptype = 'a' AND ${isNamed(object)} FROM pg_catalog.pg_shdepend WHERE refobjid = '${user}'::regrole
  ) AS rights (is_own) WHERE coalesce(is_own, false) = ${isOwn}`
}

/** One transaction, with a subtransaction for each optional grant. EXECUTE defers a syntax error to that. */
function blockOf({ login, isInUse, reset, grants: own }: LoginGrants): string[] {
  const ifExists =
    reset === 'created-here'
      ? `${resetRole(login)} RAISE NOTICE '${resetMessage(login.user)}';`
      : `RAISE NOTICE '${existsMessage(login.user)}'; RETURN;`
  const creation = [`IF EXISTS (${findRole(login.user)}) THEN ${ifExists}`, `ELSE ${createRole(login)} END IF;`]
  const optional = own.flatMap(({ buys, statements }) =>
    buys === undefined
      ? []
      : [
          'BEGIN',
          ...statements.map((each) => `  EXECUTE '${each}';`),
          `EXCEPTION WHEN OTHERS THEN RAISE NOTICE ${pg.escapeLiteral(`${skippedMessage(buys)}: %`)}, SQLERRM;`,
          'END;',
        ],
  )
  const required = statementsOf(requiredOf(own)).flatMap(forExistingRole)
  const body = [OWN_CATALOG, ...(isInUse ? [] : creation), ...required, ...optional]
  return ['DO $$ BEGIN', ...body.map((line) => `  ${line}`), 'END $$;']
}

export async function connect(
  { endpoint }: { readonly endpoint: string },
  access: ConnectionConfig,
): Promise<GrantConnection> {
  const transport = new MemberConnection(endpoint, { ...access, mayChange: true })
  const connection = await orClose(openPgConnection(transport), transport)
  return {
    async create({ login }) {
      if ((await connection.query(findRole(login.user)))?.length) return 'exists'
      await connection.query(createRole(login))
      return 'created'
    },
    async account(wanted) {
      if (!(await connection.query(findRole(wanted.login.user)))?.length) return null
      const has = async (isOwn: boolean): Promise<boolean> =>
        Boolean((await connection.query(findRights(wanted, isOwn)))?.length)
      return { hasSetupGrants: await has(true), hasOtherRights: await has(false) }
    },
    async reset({ login }) {
      const standbys = await connection.query(
        `SELECT 1 FROM pg_catalog.pg_stat_replication WHERE usename = '${login.user}'`,
      )
      if (standbys?.length) throw new TextError(t`A standby replicates with this login, and could not reconnect.`)
      await connection.query(resetRole(login))
    },
    drop: (user) => connection.query(`DROP ROLE ${user}`),
    async run({ statements }) {
      // One query is one transaction, so a grant is given whole or not at all.
      await connection.query([OWN_CATALOG, ...statements.flatMap(forExistingRole)].join('\n'))
    },
    isPrimary: async () => (await connection.query('SELECT 1 WHERE NOT pg_catalog.pg_is_in_recovery()'))?.length === 1,
    // A grant by one who does not own the object only warns, so its success proves nothing.
    holds: async ({ proof = 'true' }) =>
      (await connection.query(`SELECT 1 WHERE ${IS_SUPERUSER} OR (${proof})`))?.length === 1,
    close() {
      connection.close()
      transport.close()
    },
  }
}

export const SETUP: EngineSetup = {
  separator: '_',
  grants,
  script(wanted, options) {
    const psql = `psql -Xq -v ON_ERROR_STOP=1 -d ${shellQuote(options?.['database'] || DEFAULTS.database)} "$@"`
    return wanted.flatMap((each) => withInput(psql, blockOf(each), 'status=1'))
  },
  administrator: { usualName: DEFAULTS.user, connect },
  presumedMembers: ({ readings = [] }) =>
    readings.flatMap(({ rule, detail }) =>
      rule === 'postgres.unlisted' && typeof detail === 'string' ? detail.split(', ') : [],
    ),
}
