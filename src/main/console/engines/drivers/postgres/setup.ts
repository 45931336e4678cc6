/** The roles that Quorate uses, and how they are created. */
import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto'
import { shellQuote } from '#main/ssh/shell'
import { MemberConnection } from '../../connection/member-connection'
import type { ConnectionConfig, EngineSetup } from '../../engine'
import { orClose, statementsOf, withInput, type GrantConnection } from '../../setup'
import { openPgConnection } from './connection'
import { CANARY_TABLE, DEFAULTS } from './constants'

const SCRAM_ITERATIONS = 4_096

const grants: EngineSetup['grants'] = ({ monitoring, canary, operator }) => [
  {
    role: 'monitoring',
    statements: [`CREATE ROLE ${monitoring.user} LOGIN PASSWORD '${monitoring.password}' IN ROLE pg_monitor;`],
  },
  {
    role: 'monitoring',
    statements: [
      `GRANT SELECT ON pg_file_settings, pg_hba_file_rules TO ${monitoring.user};`,
      `GRANT EXECUTE ON FUNCTION pg_show_all_file_settings(), pg_hba_file_rules() TO ${monitoring.user};`,
    ],
  },
  {
    role: 'canary',
    statements: [
      `CREATE ROLE ${canary.user} LOGIN PASSWORD '${canary.password}';`,
      `CREATE TABLE ${CANARY_TABLE} (id int PRIMARY KEY, written_at timestamptz NOT NULL);`,
      `GRANT SELECT, INSERT, UPDATE ON ${CANARY_TABLE} TO ${canary.user};`,
    ],
  },
  {
    role: 'operator',
    statements: [
      `CREATE ROLE ${operator.user} LOGIN REPLICATION PASSWORD '${operator.password}' IN ROLE pg_checkpoint;`,
      `GRANT EXECUTE ON FUNCTION pg_promote(boolean, integer), pg_reload_conf() TO ${operator.user};`,
      `GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean) TO ${operator.user};`,
      `GRANT ALTER SYSTEM ON PARAMETER primary_conninfo, primary_slot_name, synchronous_standby_names TO ${operator.user};`,
    ],
  },
  { role: 'operator', statements: [`GRANT pg_signal_backend TO ${operator.user};`] },
]

/** CREATE ROLE has no IF NOT EXISTS, and a role that exists still needs its membership. */
function repeatable(statement: string): string[] {
  const [, creation, role, group] = /^(CREATE ROLE (\w+) .*?)(?: IN ROLE (\w+))?;$/.exec(statement) ?? []
  if (creation === undefined) return [statement.replace(/^CREATE TABLE/, '$& IF NOT EXISTS')]
  return [
    `DO $$ BEGIN ${creation}; EXCEPTION WHEN duplicate_object THEN NULL; END $$;`,
    ...(group === undefined ? [] : [`GRANT ${group} TO ${role};`]),
  ]
}

/** The server may log a statement, so it gets the verifier of RFC 5803 instead of the password. */
function scramVerifier(password: string): string {
  const salt = randomBytes(16)
  const salted = pbkdf2Sync(password, salt, SCRAM_ITERATIONS, 32, 'sha256')
  const key = (name: string): Buffer => createHmac('sha256', salted).update(name).digest()
  const storedKey = createHash('sha256').update(key('Client Key')).digest('base64')
  return `SCRAM-SHA-256$${SCRAM_ITERATIONS}:${salt.toString('base64')}$${storedKey}:${key('Server Key').toString('base64')}`
}

export async function connect(
  { endpoint }: { readonly endpoint: string },
  access: ConnectionConfig,
): Promise<GrantConnection> {
  const transport = new MemberConnection(endpoint, { ...access, mayChange: true })
  const connection = await orClose(openPgConnection(transport), transport)
  return {
    async run({ statements }, { password }) {
      // One query is one transaction, so a failure leaves no role without its grants.
      const query = ['SET LOCAL search_path = pg_catalog;', ...statements.flatMap(repeatable)].join('\n')
      await connection.query(query.replace(`'${password}'`, () => `'${scramVerifier(password)}'`))
    },
    close() {
      connection.close()
      transport.close()
    },
  }
}

export const SETUP: EngineSetup = {
  separator: '_',
  grants,
  script: (wanted, _logins, options) =>
    withInput(
      `psql -X -v ON_ERROR_STOP=1 -d ${shellQuote(options?.['database'] || DEFAULTS.database)} "$@"`,
      statementsOf(wanted).flatMap(repeatable),
    ),
  administrator: { usualName: DEFAULTS.user, connect },
  presumedMembers: ({ readings = [] }) =>
    readings.flatMap(({ rule, detail }) =>
      rule === 'postgres.unlisted' && typeof detail === 'string' ? detail.split(', ') : [],
    ),
}
