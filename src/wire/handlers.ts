/** Callers, and the types that handlers of a contract must have. */
import { isSameName, type Failure, type Result } from '#core/base'
import type {
  Access,
  CallDefinition,
  CodeOf,
  CommonErrorCode,
  Contract,
  InputOf,
  OutputOf,
  PayloadOf,
  StreamDefinition,
} from '#contract/define'
import { siteOf } from '#contract/sites'

export interface Caller {
  /** As the audit log and the journal record it. */
  readonly name: string
  readonly access: Access
  /** It may make only the calls that admit reporters, whatever `access` says. */
  readonly isReporter?: boolean
  /** The names of the clusters that the caller is limited to. Absent or null: all clusters. */
  readonly clusters?: readonly string[] | null
  /** Only for a stored token: its clusters. Those that `clusters` names then count only at sites. */
  readonly clusterIds?: readonly string[] | null
  /** The sites that a signed-in caller may view. Absent: none. */
  readonly sites?: readonly string[]
  /** Those where its role counts, if it has others only as a viewer. Absent: all of them. */
  readonly sitesInRole?: readonly string[]
  /**
   * Only `terminal`, the local socket, proves that the user of this machine typed the request. `api` is the HTTP API,
   * and `remote` a command line or desktop app that dialled this server.
   */
  readonly channel: 'window' | 'browser' | 'terminal' | 'api' | 'remote'
  /** Aborted when the caller's token or session is revoked or expires. */
  readonly signal?: AbortSignal
}

/** The user that runs the console, who can read its files anyway. Every signed-in caller has a signal. */
export const isLocalUser = ({ channel, signal }: Caller): boolean =>
  signal === undefined && channel !== 'api' && channel !== 'remote'

/** Whether a cluster is within the caller's limit. `name` is SITE/NAME for one of a site. */
export function reaches(
  { clusters, clusterIds }: Pick<Caller, 'clusters' | 'clusterIds'>,
  id: string,
  name: string | undefined,
): boolean {
  if (!clusters) return true
  if (clusterIds && siteOf(id) === null) return clusterIds.includes(id)
  return name !== undefined && clusters.some((each) => isSameName(each, name))
}

export interface CallContext {
  readonly caller: Caller
  /** Aborted when the caller cancels, the connection ends, or the call takes too long. */
  readonly signal: AbortSignal
}

/** A call, or the opening of a stream, whose input is valid. */
export interface Request {
  readonly name: string
  readonly definition: CallDefinition | StreamDefinition
  readonly input: unknown
  readonly caller: Caller
}

/** How a guard limits a request that it lets pass. */
export interface Narrowing {
  /** Replaces the request's input. */
  readonly input?: unknown
  /** Returns what to send for an item of a stream, or undefined to send nothing. */
  readonly item?: (payload: unknown) => unknown
  /** Returns what to send for the failure that ends a stream. */
  readonly end?: (failure: Failure) => Failure
}

/** Stands before every handler. It refuses the request, or returns the result of `run`, which never throws. */
export type Guard = <Value>(
  request: Request,
  run: (narrowing?: Narrowing) => Promise<Result<Value>>,
) => Promise<Result<Value>>

export type CallHandler<D> = (
  input: InputOf<D>,
  context: CallContext,
) => Result<OutputOf<D>, CodeOf<D>> | Promise<Result<OutputOf<D>, CodeOf<D>>>

export interface StreamSink<Payload> {
  /** Never blocks. For streams that coalesce, `key` says which earlier payload this one replaces. */
  readonly push: (payload: Payload, key?: string) => void
  /** Ends the stream from this side. */
  end(error?: Failure<CommonErrorCode>): void
}

/** Opens a stream. The value of a good Result is called once when the stream ends, whoever ends it. */
export type StreamHandler<D> = (
  input: InputOf<D>,
  sink: StreamSink<PayloadOf<D>>,
) => Result<() => void, CommonErrorCode> | Promise<Result<() => void, CommonErrorCode>>

export type Handlers<C extends Contract> = {
  readonly [Name in keyof C]: C[Name] extends CallDefinition
    ? CallHandler<C[Name]>
    : C[Name] extends StreamDefinition
      ? StreamHandler<C[Name]>
      : never
}
