/** What routes need of the rest of the console. */
import type { Duplex } from 'node:stream'
import type { Verification } from '#contract/engines'
import type { AuthorityCheck, RoleCheck, Route, RouteErrorCode } from '#contract/routes'
import { errorText, isTranslations, localize, TextError, type Failure, type Text } from '#core/base'
import type { LocalizedMessage } from '#core/observe'

/** A member or an instance that qualifies. */
export interface Destination {
  readonly id: string
  readonly name: string
  /** The `host:port` for clients. */
  readonly address: string
  /** The `host:port` that the console polls. */
  readonly endpoint?: string
  /** The SSH host on which its loopback addresses are meant. Default: the console's machine. */
  readonly origin?: Place
  readonly latencyMs?: number
  /** Its lag, as a part of the route's limit. */
  readonly lagShare?: number
  readonly tags?: readonly string[]
  /** The answer has left its history. */
  readonly isAbandoned?: boolean
}

export interface Resolution {
  /** Null while the console has no evidence. A proxy then goes on as it is. */
  readonly destinations: readonly Destination[] | null
  /** The members that do not qualify. An address that is unknown is empty. */
  readonly others?: readonly Destination[]
  readonly reasons: readonly LocalizedMessage[]
  readonly isStale: boolean
  /** In decimal: the epoch in which the engine's authority named the primary. Omitted if it is unknown. */
  readonly epoch?: string | undefined
}

/** How a proxy finds and checks the primary of a cluster. */
export interface PrimaryChecks {
  readonly role: RoleCheck
  readonly authority: AuthorityCheck | null
  /** In PEM form. */
  readonly tls:
    | (Readonly<Record<'ca' | 'certificate' | 'key' | 'serverName', string | null>> & {
        readonly verify?: Verification
      })
    | null
  /** By id: where each is polled, and the addresses that it advertises. Only those that may receive the login. */
  readonly members: ReadonlyMap<string, { readonly endpoint: string; readonly addresses: readonly string[] }>
}

/** The same cluster and group in another role, with the default lag limit. */
export const withRole = ({ maxLag: _maxLag, ...route }: Route, to: Route['to']): Route => ({ ...route, to })

/** An SSH host, or without one the console's machine. */
export type Place = Pick<Route, 'host' | 'sshConfig'>

export type Socket = { readonly host: string; readonly port: number } | { readonly path: string }

/** The machine of a proxy. Each call throws a RouteError if the machine cannot be reached. */
export interface ProxyHost {
  /** For messages. */
  readonly name: Text
  /** Runs a POSIX shell script, which may hold secrets. */
  run(script: string): Promise<{ readonly exitCode: number; readonly output: string }>
  /** Resolves to the reason if the connection fails. */
  dial(to: Socket): Promise<Duplex | Text>
  /** Returns the IP addresses of a name there. */
  lookUp(name: string): Promise<readonly string[]>
}

/** Tells why something failed from its result. */
export const isReason = (outcome: unknown): outcome is Text => typeof outcome === 'string' || isTranslations(outcome)

export class RouteError extends TextError {
  readonly failure: Failure<RouteErrorCode>

  constructor(code: RouteErrorCode, message: Text, hint: Text) {
    super(message)
    this.failure = { code, ...localize({ message, hint }) }
  }
}

export const failureOf = (error: unknown): Failure<RouteErrorCode> =>
  error instanceof RouteError ? error.failure : { code: 'proxy-failed', ...localize({ message: errorText(error) }) }

/** A client key may also authorise changes, so it leaves the console's machine only where the route says so. */
export const isKeyWithheld = ({ host, copyKey }: Route, checks: PrimaryChecks | null): boolean =>
  host !== undefined && copyKey !== true && Boolean(checks?.tls?.key)
