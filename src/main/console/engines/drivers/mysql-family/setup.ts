/** How accounts are created, and the grants that MySQL and MariaDB share. */
import * as v from 'valibot'
import type { Login } from '#contract/engines'
import { t, TextError } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { DriverError } from '../../connection/errors'
import { MemberConnection } from '../../connection/member-connection'
import type { EngineSetup } from '../../engine'
import {
  existsMessage,
  orClose,
  requiredOf,
  resetMessage,
  skippedMessage,
  statementsOf,
  warn,
  withInput,
  type Grant,
  type LoginGrants,
  type SetupLogins,
  type SetupOption,
} from '../../setup'
import { Client } from './connection'
import type { Dialect } from './dialect'
import { NATIVE_PLUGIN, withNativeHash, withSha2Hash } from './setup-hashes'
import { areHeld, compareGrants } from './setup-privileges'
import { CANARY_TABLE } from './spec'

/** The notes of MariaDB and MySQL after CREATE USER IF NOT EXISTS. Without that clause, a replica could stop. */
const USER_EXISTS = ['1973', '3163']
const WITH_NOTES = 'SET SESSION sql_notes = 1;'
/** Matches default_authentication_plugin, and authentication_policy, which has replaced it. */
const DEFAULT_PLUGIN = "SHOW GLOBAL VARIABLES LIKE '%authentication_p%'"
/** In another mode, MariaDB creates an account without a password for a grant to one that does not exist. */
const NO_IMPLICIT_ACCOUNT = "SET SESSION sql_mode = 'NO_AUTO_CREATE_USER';"

const fromAccount = (user: string): string => `FROM mysql.user WHERE user = '${user}' AND host = '%'`
const countAccounts = (user: string): string => `SELECT COUNT(*) ${fromAccount(user)}`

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

/** Defines `replicas_with COUNT [OPTIONS]`, which prints the replicas that have COUNT accounts named $user. */
const replicaLookup = (program: string, isMysql: boolean): string[] => [
  `replicas=$(${program} "$@" -Ne '${isMysql ? 'SHOW REPLICAS' : 'SHOW REPLICA HOSTS'}' 2>/dev/null) ||`,
  `  ${warn('The replicas could not be listed, so their accounts are not checked.')}`,
  'replicas_with() {',
  '  wanted=$1; shift',
  String.raw`  for replica in $(printf '%s\n' "$replicas" | awk -F '\t' 'NF { print $2 ":" $3 }'); do`,
  '    host=${replica%:*} port=${replica##*:}',
  `    if [ -n "$host" ] && count=$(${program} "$@" --protocol=tcp --connect-timeout=5 --host="$host" --port="$port" \\`,
  `      -Ne "${countAccounts('$user')}" 2>/dev/null); then [ "$count" != "$wanted" ] || echo "$replica"`,
  '    else echo "The replica $replica could not be checked for $user." >&2; fi',
  '  done',
  '}',
]

/** These statements cannot be rolled back, so an account that was just created is dropped if a required one fails. */
function scriptOf({ role, login, isInUse, reset, grants }: LoginGrants, client: string, isMysql: boolean): string[] {
  const run = (own: readonly Grant[], otherwise: string): string[] =>
    forExistingUser(own).length === 0
      ? []
      : withInput(client, [...preludeOf(isMysql), ...forExistingUser(own)], otherwise)
  const optional = grants.flatMap((each) => (each.buys ? run([each], warn(`${skippedMessage(each.buys)}.`)) : []))
  const { user, password } = login
  const unlessOnReplicas = (count: number, otherwise: string): string =>
    `user=${user}; found=$(replicas_with ${count} "$@"); if [ -n "$found" ]; then ${otherwise}; else`
  if (isInUse) {
    const lines = [...run(requiredOf(grants), 'status=1'), ...optional]
    const refusal = 'echo "$user was granted nothing, because it is missing on" $found >&2; status=1'
    return grants.every(({ isSetting }) => isSetting) ? lines : [unlessOnReplicas(0, refusal), ':', ...lines, 'fi']
  }
  const assign = (identified: string): string => `identified=${shellQuote(identified)}`
  const identification = [
    assign(withNativeHash(password)),
    ...(isMysql ? [`case $plugins in *${NATIVE_PLUGIN}*) ;; *) ${assign(withSha2Hash(password))} ;; esac`] : []),
  ]
  // Replicas may still log in with the replication login's present password.
  if (reset === 'created-here' && role !== 'replication')
    return [
      ...identification,
      `change="CREATE USER IF NOT EXISTS ${user} IDENTIFIED $identified; ALTER USER ${user} IDENTIFIED $identified;"`,
      `if printf '%s\\n' "$change" | ${client}; then ${warn(resetMessage(user))}`,
      ...run(requiredOf(grants), 'status=1'),
      ...optional,
      'else status=1; fi',
    ]
  return [
    unlessOnReplicas(1, `echo "${existsMessage(user)} It is on" $found >&2`),
    ...identification,
    `creation="${WITH_NOTES} CREATE USER IF NOT EXISTS ${user} IDENTIFIED $identified; SHOW WARNINGS;"`,
    `if ! reply=$(printf '%s\\n' "$creation" | ${client} 2>&1); then echo "$reply" >&2; status=1`,
    `elif printf '%s\\n' "$reply" | grep -qwE '${USER_EXISTS.join('|')}'; then ${warn(existsMessage(user))}`,
    'else',
    'is_kept=true',
    ...run(requiredOf(grants), `{ is_kept=false; status=1; ${client} -e 'DROP USER IF EXISTS ${user}' || :; }`),
    ...(optional.length > 0 ? ['if $is_kept; then', ...optional, 'fi'] : []),
    'fi',
    'fi',
  ]
}

/** A global GRANT that the user may not give gets the error of a wrong password. */
function asMissingRight(error: unknown): never {
  if (!(error instanceof DriverError && error.connectionError.needsPassword)) throw error
  throw new TextError(t`The administrator needs these privileges itself, with GRANT OPTION.`)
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
  replaysStatements: true,
  grants,
  options,
  script(wanted) {
    const client = `${program} "$@"`
    const isMysql = dialect.spec.id === 'mysql'
    return [
      ...(wanted.every((each) => each.grants.every(({ isSetting }) => isSetting))
        ? []
        : [...exitOnReplica(program), ...replicaLookup(program, isMysql)]),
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
      async function identifiedBy(password: string): Promise<string> {
        const isNative = !isMysql || (await read(DEFAULT_PLUGIN)).join().includes(NATIVE_PLUGIN)
        return isNative ? withNativeHash(password) : withSha2Hash(password)
      }
      /** Returns the clause that keeps the passwords with which replicas may log in. */
      async function retaining(user: string): Promise<string> {
        if (!isMysql) {
          const hashes = (await read(`SHOW CREATE USER ${user}`)).join().match(/\*[\dA-F]{40}/g) ?? []
          return hashes.map((each) => ` OR ${NATIVE_PLUGIN} AS '${each}'`).join('')
        }
        const [hasTwo] = await read(`SELECT user_attributes LIKE '%additional_password%' ${fromAccount(user)}`)
        if (hasTwo === '1') throw new TextError(t`It has two passwords already, and replicas may use both.`)
        return ' RETAIN CURRENT PASSWORD'
      }
      return {
        async account({ login: { user }, grants: own }) {
          const [passwordHash] = await read(`SELECT HEX(authentication_string) ${fromAccount(user)}`)
          if (passwordHash === undefined) return null
          return { ...compareGrants(statementsOf(own), await read(`SHOW GRANTS FOR ${user}`)), passwordHash }
        },
        async reset({ role, login: { user, password } }) {
          const kept = role === 'replication' ? await retaining(user) : ''
          await client.query(`ALTER USER IF EXISTS ${user} IDENTIFIED ${await identifiedBy(password)}${kept}`)
        },
        async create({ login: { user, password } }) {
          const identified = await identifiedBy(password)
          await client.query(WITH_NOTES)
          await client.query(`CREATE USER IF NOT EXISTS ${user} IDENTIFIED ${identified}`)
          return (await read('SHOW WARNINGS')).some((each) => USER_EXISTS.includes(each)) ? 'exists' : 'created'
        },
        drop: (user) => client.query(`DROP USER IF EXISTS ${user}`),
        has: async (user) => (await read(countAccounts(user)))[0] !== '0',
        async run(grant) {
          for (const statement of [...preludeOf(isMysql), ...forExistingUser([grant])])
            await client.query(statement).catch(asMissingRight)
        },
        holds: async ({ statements }) => areHeld(statements, await read('SHOW GRANTS')),
        close,
      }
    },
  },
})
