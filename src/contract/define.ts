/**
 * Helpers to define a contract: calls and streams, each with an input schema, a result type and a closed list of
 * errors. Handlers (wire/handlers.ts) and clients derive their types from it, so a missing handler is a compile error.
 * A call declares its policy here, and a field with its marks (marks.ts).
 */
import type { GenericSchema, InferOutput } from 'valibot'

/** Errors that any call may return, in addition to its own. */
export type CommonErrorCode =
  | 'invalid-input'
  | 'cancelled'
  | 'internal'
  | 'not-found'
  | 'disconnected'
  | 'too-large'
  | 'forbidden'
  | 'read-only'
  | 'approval-needed'
  | 'site-not-connected'
  | 'declared'

/**
 * Each level includes those before it. `read` changes nothing. `operate` changes clusters and handles alerts. `admin`
 * changes what Quorate connects to, stores and runs.
 */
export const ACCESS_LEVELS = ['read', 'operate', 'admin'] as const
export type Access = (typeof ACCESS_LEVELS)[number]

export const hasAccess = (held: Access, needed: Access): boolean =>
  ACCESS_LEVELS.indexOf(held) >= ACCESS_LEVELS.indexOf(needed)

/** Whether the caller's scope includes a cluster. Null, which stands for the console or all clusters, is outside it. */
export type Sees = (clusterId: string | null) => boolean

/**
 * What a caller that is limited to some clusters gets. Every cluster that the input names must be one of them.
 *
 * - `cluster`: the input must name a cluster, and the result is about that one. Implied by a required `clusterId`.
 * - `public`: the result is about no cluster, and is shown whole.
 * - `console`: it concerns the whole console, and is refused. So is a call without a scope.
 * - A function: returns the visible part of a result or stream item, or undefined if there is none.
 */
export type Scope<Value = unknown> =
  | 'cluster'
  | 'public'
  | 'console'
  | ((value: Value, sees: Sees) => Value | undefined)

interface OfCluster {
  readonly clusterId: string | null
}
/** The scope of a list whose entries each belong to a cluster. */
export const visibleEntries = <Entry extends OfCluster>(entries: readonly Entry[], sees: Sees): readonly Entry[] =>
  entries.filter(({ clusterId }) => sees(clusterId))
/** The scope of a value that belongs to a cluster. */
export const visibleItem = <Item extends OfCluster>(item: Item, sees: Sees): Item | undefined =>
  sees(item.clusterId) ? item : undefined

function scopeOf<Value>(declared: Scope<Value> | undefined, input: GenericSchema): Scope | null {
  const { entries } = input as { readonly entries?: Readonly<Record<string, GenericSchema>> }
  return (declared as Scope | undefined) ?? (entries?.['clusterId']?.type === 'string' ? 'cluster' : null)
}

interface Policy {
  /** False for an `ADMIN_VIEW`. */
  readonly isAudited: boolean
  /** False: it concerns this console, even where it names a cluster of a site. */
  readonly isForwarded: boolean
  /** The fields of its result that quote members or hosts as some release has stored them. They are redacted again. */
  readonly quotes?: readonly string[]
}

interface CallPolicy extends Policy {
  /** It changes the cluster of its `clusterId`, which the mode `read-only` forbids. */
  readonly changesCluster: boolean
  /** For a call that changes a cluster: the verbs that it runs, or why it is no operation. */
  readonly operation?: { readonly verbs: readonly string[] } | { readonly whyNot: string }
  /** It changes a setting of the cluster of its `clusterId`, so it is refused for a declared one. */
  readonly configuresCluster?: boolean
  /**
   * Whether a second person must approve this input, where the cluster requires approval. Default: `changesCluster`.
   * Any way to drop that requirement needs approval too.
   */
  readonly approval?: (input: Readonly<Record<string, unknown>>) => boolean
  /** It changes nothing, and needs an operator only because its result holds users' data. */
  readonly readsUserData?: true
  /** The role `reporter` may make it too, and nothing else. */
  readonly admitsReporters?: true
  /** Its result is `{ html }`, which is opened as a local file. */
  readonly returnsPage?: boolean
  /**
   * Its result is a finished file, whose content the handler chooses by the caller's role and clusters. A server that
   * relays it from a site cannot filter it.
   */
  readonly file?: 'by-caller'
}

interface StreamPolicy extends Policy {
  /** Each item mentions no cluster but that of its `clusterId` and its dependency, so few need masking. */
  readonly carriesViews?: boolean
}

export interface CallDefinition<
  Schema extends GenericSchema = GenericSchema,
  Output = unknown,
  Code extends string = string,
> extends CallPolicy {
  readonly kind: 'call'
  readonly access: Access
  readonly scope: Scope | null
  readonly input: Schema
  readonly errors: readonly Code[]
  /** The timeout of a long-running call. Default: that of the contract's server. */
  readonly timeoutMs?: number
  /** Type only; never present at run time. */
  readonly output?: Output
}

export interface StreamDefinition<
  Schema extends GenericSchema = GenericSchema,
  Payload = unknown,
> extends StreamPolicy {
  readonly kind: 'stream'
  readonly access: Access
  readonly scope: Scope | null
  readonly input: Schema
  readonly queue: {
    /**
     * The backpressure policy for a slow subscriber: `coalesce` retains the newest item per key, `drop-oldest` counts
     * what it drops.
     */
    readonly policy: 'coalesce' | 'drop-oldest'
    readonly itemsMax: number
    /** The maximum number of unacknowledged items, for streams that the default limit would throttle. */
    readonly inFlightMax?: number
  }
  /** Type only; never present at run time. */
  readonly payload?: Payload
}

export type Contract = Readonly<Record<string, CallDefinition | StreamDefinition>>

/** It plans and applies one of these verbs, so functions can veto it, and `operations` lists it. */
export const asOperation = (...verbs: readonly string[]) => ({ changesCluster: true, operation: { verbs } }) as const
export const withoutOperation = (whyNot: string) => ({ changesCluster: true, operation: { whyNot } }) as const
export const WRITES_DATA = withoutOperation('It only writes data, as any client can.')
export const INJECTS_FAULTS = withoutOperation('Faults are injected and healed at any time, also during an operation.')

/** It changes nothing, but only an admin of the whole console may see its result. */
export const ADMIN_VIEW = { scope: 'console', isAudited: false } as const

export const READS_USER_DATA = { readsUserData: true, isAudited: false } as const

/** It restores service, or writes data as any client can. */
export const NEEDS_NO_APPROVAL = { approval: (): boolean => false } as const

/** Sets `isForwarded: false` on all of these. */
export const notForwarded = <const Calls extends Contract>(calls: Calls): Calls =>
  Object.fromEntries(Object.entries(calls).map(([name, each]) => [name, { ...each, isForwarded: false }])) as Calls

type Options<Declared, Value> = Partial<Declared> & { readonly scope?: Scope<Value> }

const DEFAULTS: Policy = { isAudited: true, isForwarded: true }

/** `call<Output>(access, { scope })(schema, ['code', ...], timeoutMs)` */
export const call =
  <Output>(access: Access, { scope, ...policy }: Options<CallPolicy, Output> = {}) =>
  <Schema extends GenericSchema, const Codes extends readonly string[]>(
    input: Schema,
    errors: Codes,
    timeoutMs?: number,
  ): CallDefinition<Schema, Output, Codes[number]> => ({
    kind: 'call',
    access,
    scope: scopeOf(scope, input),
    ...DEFAULTS,
    changesCluster: false,
    ...policy,
    input,
    errors,
    ...(timeoutMs !== undefined && { timeoutMs }),
  })

/** `stream<Payload>(access, { scope })(schema, { policy, itemsMax })` */
export const stream =
  <Payload>(access: Access, { scope, ...policy }: Options<StreamPolicy, Payload> = {}) =>
  <Schema extends GenericSchema>(
    input: Schema,
    queue: StreamDefinition['queue'],
  ): StreamDefinition<Schema, Payload> => ({
    kind: 'stream',
    access,
    scope: scopeOf(scope, input),
    ...DEFAULTS,
    ...policy,
    input,
    queue,
  })

export type CallName<C extends Contract> = {
  [Name in keyof C]: C[Name] extends CallDefinition ? Name : never
}[keyof C] &
  string
export type StreamName<C extends Contract> = {
  [Name in keyof C]: C[Name] extends StreamDefinition ? Name : never
}[keyof C] &
  string
export type InputOf<D> = D extends { readonly input: infer Schema extends GenericSchema } ? InferOutput<Schema> : never
export type OutputOf<D> = D extends CallDefinition<GenericSchema, infer Output> ? Output : never
export type PayloadOf<D> = D extends StreamDefinition<GenericSchema, infer Payload> ? Payload : never
export type CodeOf<D> = D extends CallDefinition<GenericSchema, unknown, infer Code> ? Code | CommonErrorCode : never
