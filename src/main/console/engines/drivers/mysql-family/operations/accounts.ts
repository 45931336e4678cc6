/** The conditions about accounts: the login for changes, the replication login, and who bypasses `read_only`. */
import { createHash } from 'node:crypto'
import * as v from 'valibot'
import type { Explanation } from '#contract/plans'
import { remedy, t } from '#core/base'
import { OperationError, type Condition } from '#console/operations/verb'
import { sleep } from '#console/platform/time/wait'
import { FIELDS, rows } from '../responses'
import { versionOf } from '../server'
import { CANARY_TABLE } from '../spec'
import { isVersionAtLeast } from '#console/engines/versions'
import { quote, type SqlControl } from './control'
import { queryColumn, type Member, type Replica, type Server } from './state'

const READ_ACCOUNTS = 'SELECT ON mysql.*'
export const PRIVILEGES = {
  replica: ['REPLICATION SLAVE ADMIN'],
  candidate: ['READ_ONLY ADMIN', 'REPLICATION SLAVE ADMIN', 'RELOAD', READ_ACCOUNTS],
  primary: ['READ_ONLY ADMIN', 'REPLICATION SLAVE ADMIN', 'RELOAD', 'PROCESS', 'CONNECTION ADMIN', READ_ACCOUNTS],
  restarted: ['READ_ONLY ADMIN', 'REPLICATION SLAVE ADMIN'],
  semiSync: ['REPLICATION MASTER ADMIN'],
  events: ['SUPER'],
} as const
/** The version from which SUPER no longer includes a privilege. */
const LEFT_SUPER: Readonly<Record<string, string>> = {
  'READ_ONLY ADMIN': '10.11',
  'REPLICATION SLAVE ADMIN': '11.0',
  'REPLICATION MASTER ADMIN': '11.0',
  'CONNECTION ADMIN': '11.0',
  'BINLOG ADMIN': '11.0',
  // MySQL's, all of which it still includes.
  ...Object.fromEntries(
    ['SYSTEM_VARIABLES', 'REPLICATION_SLAVE', 'CONNECTION', 'GROUP_REPLICATION'].map((each) => [`${each}_ADMIN`, '99']),
  ),
}

const isBefore = (version: string, other: string): boolean => !isVersionAtLeast(versionOf(version), other)
const accountName = (user: string, host: string): string => `${quote(user)}@${quote(host)}`

/** `grants` are the rows of SHOW GRANTS. */
export function missingPrivileges(version: string, grants: readonly string[], needed: readonly string[]): string[] {
  const on = (level: string): string[] =>
    grants.flatMap((grant) => {
      const [, list = '', object] = /^GRANT ([A-Z_, ]+) ON (\S+) TO /.exec(grant) ?? []
      return object === level ? list.split(/, ?/) : []
    })
  const global = on('*.*')
  if (global.includes('ALL PRIVILEGES')) return []
  const readsAccounts = [...global, ...on('`mysql`.*')].some((each) => ['SELECT', 'ALL PRIVILEGES'].includes(each))
  return [...new Set(needed)].filter((privilege) =>
    privilege === READ_ACCOUNTS
      ? !readsAccounts
      : !global.includes(privilege) && !(global.includes('SUPER') && isBefore(version, LEFT_SUPER[privilege] ?? '0')),
  )
}

async function readMissing(control: SqlControl, needed: readonly string[]): Promise<string[]> {
  const [version = ''] = await queryColumn(control, 'SELECT VERSION()')
  return missingPrivileges(version, await queryColumn(control, 'SHOW GRANTS'), needed)
}

/** True if the login for changes has one of these global privileges. */
export const holdsAny = async (control: SqlControl, privileges: readonly string[]): Promise<boolean> =>
  (await readMissing(control, privileges)).length < privileges.length

export async function whyDenied(
  control: SqlControl,
  server: Pick<Member, 'name'>,
  needed: readonly string[],
): Promise<Explanation | null> {
  const missing = await readMissing(control, needed)
  if (missing.length === 0) return null
  const [current = ''] = await queryColumn(control, 'SELECT CURRENT_USER()')
  const at = current.lastIndexOf('@')
  const account = accountName(current.slice(0, at), current.slice(at + 1))
  const global = missing.filter((each) => each !== READ_ACCOUNTS).join(', ')
  const grants = [...(global ? [`${global} ON *.*`] : []), ...missing.filter((each) => each === READ_ACCOUNTS)]
    .map((each) => `GRANT ${each} TO ${account};`)
    .join(' ')
  return {
    message: t`${account} lacks ${missing.join(', ')} on ${server.name}.`,
    advice: t`Run on the primary: ${grants} Or set another login for changes ${remedy.with('cluster operator')}`,
  }
}

export const permitted = (needs: readonly (readonly [Member, readonly string[]])[]): Condition<SqlControl> => ({
  code: 'privileges',
  text: t`The login for changes is allowed to run this plan’s statements`,
  async check(context) {
    const denials = await Promise.all(
      needs.map(([server, needed]) =>
        whyDenied(context.control(server.id), server, needed).catch((error: unknown) => {
          if (error instanceof OperationError) return error.explanation
          throw error
        }),
      ),
    )
    return denials.find((denial) => denial !== null) ?? null
  },
})

/** The bits of `access` in mysql.global_priv. */
const ACCESS = { write: 0b1110, super: 2 ** 15, replicationSlave: 2 ** 19, readOnlyAdmin: 2 ** 33 }
const has = (bits: number): string => `(CAST(JSON_VALUE(p.Priv, '$.access') AS UNSIGNED) & ${bits} <> 0)`

/** Joins each account, as `held`, with the privileges `p` of itself, of PUBLIC, and of every role that it may take. */
const selectAccounts = (columns: string, rest: string): string => `WITH RECURSIVE held AS (
    SELECT User AS user, Host AS host, User AS grantee, Host AS grantee_host, Priv AS own FROM mysql.global_priv
      WHERE JSON_VALUE(Priv, '$.is_role') IS NULL
    UNION SELECT User, Host, 'PUBLIC', '', Priv FROM mysql.global_priv WHERE JSON_VALUE(Priv, '$.is_role') IS NULL
    UNION SELECT held.user, held.host, m.Role, '', held.own FROM held
      JOIN mysql.roles_mapping m ON m.User = held.grantee AND m.Host = held.grantee_host)
  SELECT ${columns} FROM held JOIN mysql.global_priv p ON p.User = held.grantee AND p.Host = held.grantee_host
  ${rest} LIMIT 200`

const sha1 = (data: string | Buffer): Buffer => createHash('sha1').update(data).digest()
const nativeHash = (password: string): string =>
  password === '' ? '' : `*${sha1(sha1(password)).toString('hex').toUpperCase()}`

/** Returns the password hash of each account of this name that may replicate; null for other plugins. */
async function replicationHashes(control: SqlControl, user: string): Promise<(string | null)[]> {
  const sql = selectAccounts(
    `IF(IFNULL(JSON_VALUE(own, '$.plugin'), '') IN ('', 'mysql_native_password') AND NOT JSON_EXISTS(own, '$.auth_or'),
      IFNULL(JSON_VALUE(own, '$.authentication_string'), ''), NULL) AS hash`,
    `WHERE held.user = ${quote(user)} AND ${has(ACCESS.replicationSlave)}`,
  )
  return v.parse(rows(v.object({ hash: v.nullable(FIELDS.text) })), await control.query(sql)).map(({ hash }) => hash)
}

/** Replicas keep their own logins. A `demoted` primary has none, and no server reveals a replica's password. */
export const replicationLogin = (
  candidate: Replica,
  replicas: readonly Replica[],
  demoted?: Member,
): Condition<SqlControl> => ({
  code: 'replication-login',
  text: t`The other members can log in to ${candidate.name} to replicate`,
  async check(context) {
    const control = context.control(candidate.id)
    const login = demoted && control.replication
    const withCommand = remedy.with(
      'cluster operator',
      `CLUSTER --replication-user ${login?.user ?? candidate.channel.Master_User} --replication-password-file FILE`,
    )
    const advice = t`Set the replication login ${withCommand}`
    if (demoted && !login) return { message: t`${demoted.name} needs a replication login.`, advice }
    for (const user of new Set([
      ...(login ? [login.user] : []),
      ...replicas.map(({ channel }) => channel.Master_User),
    ])) {
      const hashes = await replicationHashes(control, user)
      const grant = `GRANT REPLICATION SLAVE ON *.* TO ${quote(user)}`
      if (hashes.length === 0)
        return {
          message: t`${candidate.name} has no user ${user} with REPLICATION SLAVE.`,
          advice: t`Create the user on that server, and run: ${grant}`,
        }
      if (
        user === login?.user &&
        !hashes.some((hash) => hash === null || hash.toUpperCase() === nativeHash(login.password))
      )
        return { message: t`The replication password is incorrect for ${user} on ${candidate.name}.`, advice }
    }
    return null
  },
})

const isTrue = v.pipe(
  FIELDS.digits,
  v.transform((value) => value !== '0'),
)
const accountsSchema = rows(
  v.object({
    user: FIELDS.name,
    host: FIELDS.name,
    isLocked: isTrue,
    canWrite: isTrue,
    routine: v.nullable(FIELDS.name),
  }),
)
type Account = v.InferOutput<typeof accountsSchema>[number]

/** Returns the accounts that `read_only` does not bind, each with a routine that writes with its privileges. */
async function readExemptAccounts(control: SqlControl, primary: Server): Promise<Account[]> {
  // An account that an older version stored keeps what SUPER meant then.
  const superCounts = isBefore(primary.server.version, '10.11')
    ? '1'
    : "IFNULL(JSON_VALUE(p.Priv, '$.version_id'), 0) < 101100"
  const ofGrantee = "User = p.User AND Host = p.Host AND Db NOT IN ('test', 'test\\\\_%')"
  const sql = selectAccounts(
    `held.user, held.host, MAX(IFNULL(JSON_VALUE(own, '$.account_locked'), 0) IN ('1', 'true')) AS isLocked,
    MAX(IFNULL(${has(ACCESS.write)}, 0)
      OR EXISTS (SELECT 1 FROM mysql.db WHERE ${ofGrantee} AND 'Y' IN (Insert_priv, Update_priv, Delete_priv))
      OR EXISTS (SELECT 1 FROM mysql.tables_priv WHERE ${ofGrantee}
        AND CONCAT(Table_priv, Column_priv) REGEXP 'Insert|Update|Delete')) AS canWrite,
    (SELECT MIN(CONCAT(db, '.', name)) FROM mysql.proc WHERE definer = CONCAT(held.user, '@', held.host)
      AND security_type = 'DEFINER' AND db NOT IN ('mysql', 'sys')
      AND CONVERT(body USING latin1) REGEXP '(?i)\\\\b(insert|update|delete|replace)\\\\s') AS routine`,
    `GROUP BY held.user, held.host HAVING MAX(${has(ACCESS.readOnlyAdmin)} OR (${has(ACCESS.super)} AND ${superCounts}))`,
  )
  return v.parse(accountsSchema, await control.query(sql))
}

/** The accounts that packages create for administration. */
const ADMINISTRATORS = ['root', 'mysql', 'debian-sys-maint']
/** Polls and canary, of each of two consoles. */
const OWN_SESSIONS_MAX = 4
const SAMPLES = { count: 10, intervalMs: 15 }
export const IS_WRITING =
  "INFO REGEXP '(?is)^\\\\s*(/[*].*?[*]/\\\\s*)*(insert|update|delete|replace|load|alter|create|drop|commit|call)\\\\b'"

const sessionsSchema = rows(v.object({ user: FIELDS.name, remote: FIELDS.count, working: FIELDS.count }))
export type Sessions = v.InferOutput<typeof sessionsSchema>[number]

/**
 * Quorate's own logins, and administrators on the Unix socket, have sessions that are no application's. Theirs count
 * only if they use a database, write, or are too many.
 */
export function isApplication({ user, remote, working }: Sessions, ownUsers: readonly string[]): boolean {
  if (ownUsers.includes(user)) return working > 0 || remote > OWN_SESSIONS_MAX
  return !ADMINISTRATORS.includes(user) || working > 0 || remote > 0
}

async function findConnected(control: SqlControl, accounts: readonly Account[]): Promise<Account[]> {
  if (accounts.length === 0) return []
  // HOST has a port unless the session is on the Unix socket.
  const sql = `SELECT USER AS user, SUM(HOST LIKE '%:%') AS remote,
      SUM(IFNULL(DB, 'mysql') NOT IN ('mysql', 'information_schema', 'performance_schema', 'sys')
        OR IFNULL(${IS_WRITING} AND INFO NOT LIKE '%${CANARY_TABLE}%', 0)) AS working
    FROM information_schema.PROCESSLIST
    WHERE USER IN (${accounts.map(({ user }) => quote(user)).join(', ')})
      AND COMMAND NOT IN ('Binlog Dump', 'Connect', 'Daemon') AND ID NOT IN (${(await control.sessionIds()).join(', ')})
    GROUP BY USER`
  for (let sample = 0; sample < SAMPLES.count; sample += 1) {
    const users = v
      .parse(sessionsSchema, await control.query(sql))
      .filter((sessions) => isApplication(sessions, [control.user, control.monitoringUser]))
    if (users.length > 0) return accounts.filter(({ user }) => users.some((each) => each.user === user))
    await sleep(SAMPLES.intervalMs)
  }
  return []
}

const listOf = (accounts: readonly Account[]): string =>
  accounts.map(({ user, host }) => accountName(user, host)).join(', ')
const UNUSED = 'exempt-accounts-unused'

/** Only `read_only` outlives the console, so it must bind every application. */
export function readOnlyBinds(primary: Server): Condition<SqlControl>[] {
  const revoke = (accounts: readonly Account[]): string =>
    `REVOKE READ_ONLY ADMIN, SUPER ON *.* FROM ${listOf(accounts)};`
  return [
    {
      code: 'read-only-binds',
      text: t`No connected application bypasses read_only`,
      async check(context) {
        const control = context.control(primary.id)
        const writers = (await readExemptAccounts(control, primary)).filter(({ canWrite }) => canWrite)
        const connected = await findConnected(control, writers)
        if (connected.length === 0) return null
        const others = connected.filter(({ user }) => user !== control.user && !ADMINISTRATORS.includes(user))
        return {
          message: t`Sessions logged in as ${listOf(connected)} are connected to ${primary.name} and can bypass read_only, so their writes could be lost.`,
          advice:
            others.length === 0
              ? t`Terminate those sessions, and give the application an account that has neither READ_ONLY ADMIN nor SUPER.`
              : t`Terminate those sessions. If the account belongs to an application, first run this for the account and its roles: ${revoke(others)}`,
        }
      },
    },
    {
      code: UNUSED,
      text: t`No application uses an account that bypasses read_only`,
      canWaive: true,
      async check(context) {
        const control = context.control(primary.id)
        const accounts = await readExemptAccounts(control, primary)
        const known = [...ADMINISTRATORS, control.user, control.monitoringUser]
        const logins = accounts.filter(({ user, canWrite, isLocked }) => canWrite && !isLocked && !known.includes(user))
        const routines = accounts.flatMap(({ user, host, routine }) =>
          routine === null ? [] : [`${routine} (DEFINER ${accountName(user, host)})`],
        )
        const list = [...(logins.length > 0 ? [listOf(logins)] : []), ...routines].join(', ')
        if (list === '') return null
        throw new OperationError({
          message: t`The following can write despite read_only, and Quorate cannot tell whether an application uses them: ${list}.`,
          advice: t`Revoke READ_ONLY ADMIN and SUPER, or change the definer. If no application uses anything listed here, skip this check: ${remedy.waive(UNUSED)}`,
        })
      },
    },
  ]
}
