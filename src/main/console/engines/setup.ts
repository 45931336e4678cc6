/** What the setup needs of an engine. Its grants are the one source of the script, the engine's page and the tests. */
import type { Login, Target } from '#contract/engines'
import type { LoginRole, SetupOptionId } from '#contract/setup'
import { english, t, type Translations } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { shellQuote } from '#main/ssh/shell'

export type SetupLogins = Readonly<Record<LoginRole, Login>>

/** A code block under "Grants" on the engine's page. */
export interface Grant {
  readonly role: LoginRole
  /** As they are typed for a new login. The one that creates the login is never sent as it stands. */
  readonly statements: readonly string[]
  /** Set if it is optional: the only thing that is lost without it. It completes "the grants for …". */
  readonly buys?: Translations
  /** Its holder can take over the server, so the setup gives it only on request. */
  readonly isRoot?: true
  /** Set if the server's version cannot grant it: what to do instead. */
  readonly instead?: Translations
  /** What the driver's `holds` looks for, if it cannot tell that from the statements. */
  readonly proof?: string
  /** The page lists it in the code block of the previous one. */
  readonly continuesBlock?: true
  /** For each statement, the kind of member that takes it. Default: any. */
  readonly kinds?: readonly string[]
  /** The page lists it, but the setup leaves it out. */
  readonly isExtra?: true
  /** It changes a setting, which is not replicated. */
  readonly isSetting?: true
}

/** It is applied only if the user ticks it, and apart from the logins, so its failure costs nothing else. */
export interface SetupOption {
  readonly id: SetupOptionId
  readonly title: Translations
  /** What it would add. */
  readonly offer: Translations
  /** What remains to be known or done once it is applied. */
  readonly note?: Translations
  /** Matches the entries of `ActivitySample.lacks` that it supplies. */
  readonly supplies: RegExp
  /** `user` is the monitoring login, whose name needs no escaping. */
  readonly grant: (user: string) => Grant
}

export interface LoginGrants {
  readonly role: LoginRole
  readonly login: Login
  /** Quorate logs in with it already, so it only lacks grants. */
  readonly isInUse: boolean
  /**
   * Set if an existing login may get the password: this console's setup has created it, or the user has asked for
   * that. A script resets only the former, since it does not check an account.
   */
  readonly reset?: 'created-here' | 'requested'
  readonly grants: readonly Grant[]
}

/** An existing login, compared with the grants that the setup has for it. */
export interface Account {
  readonly hasSetupGrants: boolean
  readonly hasOtherRights: boolean
  /** Where replicas may have another account of the same name. */
  readonly passwordHash?: string
}

/** The server gets a password's hash where it can take one. */
export interface GrantConnection {
  /** Creates the login without any right. `unneeded`: none of its grants is for this kind of member. */
  create(wanted: LoginGrants): Promise<'created' | 'exists' | 'unneeded'>
  /** Null if the login does not exist. Changes nothing. */
  account(wanted: LoginGrants): Promise<Account | null>
  /** Sets the password of an existing login, without ending a replication that uses it. */
  reset(wanted: LoginGrants): Promise<unknown>
  /** Only for a login that `create` has just created. */
  drop(user: string): Promise<unknown>
  run(grant: Grant, user: string): Promise<void>
  /** For members that forget their logins at a restart. */
  save?(): Promise<void>
  /**
   * Whether this connection's own login holds the grant; null if that cannot be told. Changes nothing, and is not asked
   * about the canary's.
   */
  holds?(grant: Grant): Promise<boolean | null>
  /** Whether the login exists. Only where replicas apply statements, and so may have logins of their own. */
  has?(user: string): Promise<boolean>
  /** Needs no privilege. Omitted if only those who hold the monitoring grants can give them. */
  isPrimary?(): Promise<boolean>
  close(): void
}

export interface MemberAddress {
  readonly endpoint: string
  readonly clientAddress: string | undefined
}

export interface SetupWith<Access> {
  /** Between the prefix and the role in a login's name. */
  readonly separator: '_' | '-'
  /** `major` is the servers' lowest major version, if that is known. */
  readonly grants: (logins: SetupLogins, major?: number) => readonly Grant[]
  readonly options?: readonly SetupOption[]
  /**
   * Lines of a shell script. "$@" holds the client's options. It cannot test a login, so it grants only to those that
   * it creates, resets or finds in use. If a required grant fails, it keeps no new login, sets `status` to 1, and
   * goes on.
   */
  readonly script: (wanted: readonly LoginGrants[], options: Target['options']) => readonly string[]
  /** Omitted if only the script can create the logins. */
  readonly administrator?: {
    readonly usualName: string
    /** Logs in with `access.auth`, or throws. */
    readonly connect: (member: MemberAddress, access: Access) => Promise<GrantConnection>
  }
  /** Logins are not replicated. `saving` names the commands that make a member keep them. */
  readonly perMember?: { readonly saving: string }
  /** Replicas apply the statements to logins of their own, and stop at one that fails. */
  readonly replaysStatements?: true
  /** A cluster that admits clients without a login needs no grants. */
  readonly mayBeOpen?: true
  /** What operations may need besides the grants. */
  readonly operationsNote?: Translations
  /** The login for changes may belong to the manager's API, so a database that rejects it proves nothing. */
  readonly hasApiOperator?: true
  /** The addresses at which a member presumes others, which polls do not try. */
  readonly presumedMembers?: (observation: NodeObservation) => readonly string[]
  /** How a member's configuration file names its coordination store. */
  readonly store?: {
    readonly engines: readonly string[]
    /** An awk program that prints the relevant part of the file. */
    readonly filter: string
    readonly parse: (text: string) => StoreAddress | null
  }
}

export interface StoreAddress {
  readonly engine: string
  readonly endpoints: readonly string[]
  readonly isSecure: boolean
}

export function loginsOf(
  { separator }: Pick<SetupWith<never>, 'separator'>,
  prefix: string,
  passwordOf: (role: LoginRole, user: string) => string,
): SetupLogins {
  const login = (role: LoginRole): Login => {
    const user = role === 'monitoring' ? prefix : prefix + separator + role
    return { user, password: passwordOf(role, user) }
  }
  return {
    monitoring: login('monitoring'),
    canary: login('canary'),
    operator: login('operator'),
    replication: login('replication'),
  }
}

/** Passes lines on standard input, which keeps them out of the process list. `otherwise` runs if the command fails. */
export const withInput = (command: string, lines: readonly string[], otherwise?: string): string[] => [
  `${command} <<'END'${otherwise === undefined ? '' : ` || ${otherwise}`}`,
  ...lines,
  'END',
]

export const warn = (message: string): string => `echo ${shellQuote(message)} >&2`
export const existsMessage = (user: string): string => `${user} exists, so it was left as it is.`
export const resetMessage = (user: string): string =>
  `${user} has a new password. Whatever else uses it needs that too.`
export const skippedMessage = (buys: Translations): string => `Skipped the optional grants for ${english(buys)}`

export const requiredOf = (grants: readonly Grant[]): Grant[] => grants.filter(({ buys }) => buys === undefined)

/** Features that several engines' grants buy. */
export const FEATURES = {
  primary: t`switching or failing over`,
  sessions: t`ending sessions`,
  copies: t`copying members`,
  checks: t`checking settings in plans`,
  candidate: t`telling the failover manager which replica to promote`,
} as const

export const statementsOf = (grants: readonly Grant[]): string[] => grants.flatMap(({ statements }) => statements)

/** Closes the transport if opening fails. */
export const orClose = <Value>(opening: Promise<Value>, transport: { close(): void } | null): Promise<Value> =>
  opening.catch((error: unknown) => {
    transport?.close()
    throw error
  })
