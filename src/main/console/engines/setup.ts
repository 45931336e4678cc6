/** What the setup needs of an engine. Its grants are the one source of the script, the engine's page and the tests. */
import type { Login, Target } from '#contract/engines'
import type { LoginRole, SetupOptionId } from '#contract/setup'
import type { Translations } from '#core/base'
import type { NodeObservation } from '#core/observation'

export type SetupLogins = Readonly<Record<LoginRole, Login>>

/** One code block under "Grants" on the engine's page. */
export interface Grant {
  readonly role: LoginRole
  /** As they are typed for a new login. */
  readonly statements: readonly string[]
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

export interface GrantConnection {
  /** Leaves the password of an existing login as it is, and removes nothing. */
  run(grant: Grant, login: Login): Promise<void>
  close(): void
}

export interface MemberAddress {
  readonly endpoint: string
  readonly clientAddress: string | undefined
}

export interface SetupWith<Access> {
  /** Between the prefix and the role in a login's name. */
  readonly separator: '_' | '-'
  readonly grants: (logins: SetupLogins) => readonly Grant[]
  readonly options?: readonly SetupOption[]
  /** Lines of a shell script that does what `GrantConnection.run` does. "$@" holds the client's options. */
  readonly script: (grants: readonly Grant[], logins: SetupLogins, options: Target['options']) => readonly string[]
  /** Omitted if only the script can create the logins. */
  readonly administrator?: {
    readonly usualName: string
    /** Logs in with `access.auth`, or throws. */
    readonly connect: (member: MemberAddress, access: Access) => Promise<GrantConnection>
  }
  /** Logins are not replicated. `saving` names the commands that make a member keep them. */
  readonly perMember?: { readonly saving: string }
  /** A cluster that admits clients without a login needs no grants. */
  readonly mayBeOpen?: true
  /** What operations may need besides the grants. */
  readonly operationsNote?: Translations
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

/** Passes lines on standard input, which keeps their passwords out of the process list. */
export const withInput = (command: string, lines: readonly string[]): string[] => [
  `${command} <<'END'`,
  ...lines,
  'END',
]

export const statementsOf = (grants: readonly Grant[]): string[] => grants.flatMap(({ statements }) => statements)

/** Closes the transport if opening fails. */
export const orClose = <Value>(opening: Promise<Value>, transport: { close(): void } | null): Promise<Value> =>
  opening.catch((error: unknown) => {
    transport?.close()
    throw error
  })
