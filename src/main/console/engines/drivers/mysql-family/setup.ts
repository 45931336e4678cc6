/** How accounts are created, and the grants that MySQL and MariaDB share. */
import * as v from 'valibot'
import type { Login } from '#contract/engines'
import { t } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { MemberConnection } from '../../connection/member-connection'
import type { EngineSetup } from '../../engine'
import {
  existsMessage,
  orClose,
  requiredOf,
  skippedMessage,
  statementsOf,
  warn,
  withInput,
  type Grant,
  type LoginGrants,
  type SetupLogins,
  type SetupOption,
} from '../../setup'
import { Client, ignoreErrnos } from './connection'
import type { Dialect } from './dialect'
import { NATIVE_PLUGIN, withNativeHash, withSha2Hash } from './setup-hashes'
import { areHeld } from './setup-privileges'
import { CANARY_TABLE } from './spec'

const USER_EXISTS = 1396
/** Matches default_authentication_plugin, and authentication_policy, which has replaced it. */
const DEFAULT_PLUGIN = "SHOW GLOBAL VARIABLES LIKE '%authentication_p%'"
/** In another mode, MariaDB creates an account without a password for a grant to one that does not exist. */
const NO_IMPLICIT_ACCOUNT = "SET SESSION sql_mode = 'NO_AUTO_CREATE_USER';"

const rowsSchema = v.array(v.record(v.string(), v.nullable(v.string())))

export const createUser = ({ user, password }: Login): string => `CREATE USER ${user} IDENTIFIED BY '${password}';`

export const grantTo = ({ user }: Login, ...privileges: readonly string[]): string[] =>
  privileges.map((each) => `GRANT ${each} TO ${user};`)

export const canaryGrant = ({ canary }: SetupLogins): Grant => ({
  role: 'canary',
  statements: [
    'CREATE DATABASE quorate;',
    `CREATE TABLE ${CANARY_TABLE} (id INT PRIMARY KEY, written_at DATETIME(6) NOT NULL) ENGINE = InnoDB;`,
    createUser(canary),
    ...grantTo(canary, `SELECT, INSERT, UPDATE ON ${CANARY_TABLE}`),
  ],
})

export const replicationGrant = ({ replication }: SetupLogins): Grant => ({
  role: 'replication',
  statements: [createUser(replication), ...grantTo(replication, 'REPLICATION SLAVE ON *.*')],
})

/** What is left of the statements once the account exists. */
const forExistingUser = (grants: readonly Grant[]): string[] =>
  statementsOf(grants)
    .filter((each) => !each.startsWith('CREATE USER'))
    .map((each) => each.replace(/^CREATE \w+/, '$& IF NOT EXISTS'))

const preludeOf = (isMysql: boolean): string[] => (isMysql ? [] : [NO_IMPLICIT_ACCOUNT])

/** read_only does not bind an administrator, whose statements would be errant transactions on a replica. */
const exitOnReplica = (program: string): string[] => [
  `source=$(${program} "$@" -Ne 'SHOW REPLICA STATUS')`,
  `[ -z "$source" ] || { echo 'This server is a replica. Run the script on the primary.' >&2; exit 1; }`,
]

/** These statements cannot be rolled back, so an account that was just created is dropped if a required one fails. */
function scriptOf({ login, isInUse, grants }: LoginGrants, client: string, isMysql: boolean): string[] {
  const run = (own: readonly Grant[], otherwise: string): string[] =>
    forExistingUser(own).length === 0
      ? []
      : withInput(client, [...preludeOf(isMysql), ...forExistingUser(own)], otherwise)
  const optional = grants.flatMap((each) => (each.buys ? run([each], warn(`${skippedMessage(each.buys)}.`)) : []))
  if (isInUse) return [...run(requiredOf(grants), 'status=1'), ...optional]
  const { user, password } = login
  const assign = (identified: string): string => `identified=${shellQuote(identified)}`
  return [
    assign(withNativeHash(password)),
    ...(isMysql ? [`case $plugins in *${NATIVE_PLUGIN}*) ;; *) ${assign(withSha2Hash(password))} ;; esac`] : []),
    `if reply=$(printf '%s\\n' "CREATE USER ${user} IDENTIFIED $identified;" | ${client} 2>&1); then`,
    'is_kept=true',
    ...run(requiredOf(grants), `{ is_kept=false; status=1; ${client} -e 'DROP USER ${user}' || :; }`),
    ...(optional.length > 0 ? ['if $is_kept; then', ...optional, 'fi'] : []),
    `else case $reply in *'ERROR ${USER_EXISTS} '*) ${warn(existsMessage(user))} ;; *) echo "$reply" >&2; status=1 ;; esac`,
    'fi',
  ]
}

export const ACTIVITY_OFFER = {
  id: 'activity',
  title: t`Activity`,
  offer: t`Set this up to show who writes and who waits. It lets the monitoring login see other users’ statements.`,
} as const

/** `program` is the command-line client. */
export const setupOf = (
  dialect: Dialect,
  program: string,
  grants: EngineSetup['grants'],
  options: readonly SetupOption[],
): EngineSetup => ({
  separator: '_',
  grants,
  options,
  script(wanted) {
    const client = `${program} "$@"`
    const isMysql = dialect.spec.id === 'mysql'
    return [
      ...(wanted.every((each) => each.grants.every(({ isSetting }) => isSetting)) ? [] : exitOnReplica(program)),
      ...(isMysql ? [`plugins=$(${client} -Ne "${DEFAULT_PLUGIN}")`] : []),
      ...wanted.flatMap((each) => scriptOf(each, client, isMysql)),
    ]
  },
  administrator: {
    usualName: 'root',
    async connect({ endpoint }, access) {
      const transport = new MemberConnection(endpoint, { ...access, mayChange: true })
      const client = new Client(transport, dialect)
      const close = (): void => {
        client.close()
        transport.close()
      }
      await orClose(client.logIn(), { close })
      const isMysql = dialect.spec.id === 'mysql'
      const read = async (query: string): Promise<string[]> =>
        v.parse(rowsSchema, await client.query(query)).flatMap((row) => Object.values(row).map(String))
      return {
        async create({ login: { user, password } }) {
          const isNative = !isMysql || (await read(DEFAULT_PLUGIN)).join().includes(NATIVE_PLUGIN)
          const identified = isNative ? withNativeHash(password) : withSha2Hash(password)
          const creation = client.query(`CREATE USER ${user} IDENTIFIED ${identified}`)
          return (await ignoreErrnos([USER_EXISTS], creation)) === null ? 'exists' : 'created'
        },
        drop: (user) => client.query(`DROP USER ${user}`),
        async run(grant) {
          for (const statement of [...preludeOf(isMysql), ...forExistingUser([grant])]) await client.query(statement)
        },
        holds: async ({ statements }) => areHeld(statements, await read('SHOW GRANTS')),
        close,
      }
    },
  },
})
