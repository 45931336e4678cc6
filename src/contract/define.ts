/**
 * Helpers to define a contract: calls and streams, each with an input schema, a result type and a closed list of
 * errors. The binder (main/console/binder) and the bridge (renderer/src/bridge) derive their types from it, so a
 * missing handler is a compile error.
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

/**
 * Each level includes those before it. `read` changes nothing. `operate` changes clusters and handles alerts. `admin`
 * changes what Quorate connects to, stores and runs.
 */
export const ACCESS_LEVELS = ['read', 'operate', 'admin'] as const
export type Access = (typeof ACCESS_LEVELS)[number]

export interface CallDefinition<
  Schema extends GenericSchema = GenericSchema,
  Output = unknown,
  Code extends string = string,
> {
  readonly kind: 'call'
  readonly access: Access
  /** It changes the cluster of its `clusterId`, which the mode `read-only` forbids. */
  readonly changesCluster: boolean
  readonly input: Schema
  readonly errors: readonly Code[]
  /** The timeout of a long-running call. Default: that of the contract's server. */
  readonly timeoutMs?: number
  /** Type only; never present at run time. */
  readonly output?: Output
}

export interface StreamDefinition<Schema extends GenericSchema = GenericSchema, Payload = unknown> {
  readonly kind: 'stream'
  readonly access: Access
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

export const CHANGES_CLUSTER = { changesCluster: true } as const

/** `call<Output>(access)(schema, ['code', ...], timeoutMs)` */
export const call =
  <Output>(access: Access, { changesCluster = false } = {}) =>
  <Schema extends GenericSchema, const Codes extends readonly string[]>(
    input: Schema,
    errors: Codes,
    timeoutMs?: number,
  ): CallDefinition<Schema, Output, Codes[number]> => ({
    kind: 'call',
    access,
    changesCluster,
    input,
    errors,
    ...(timeoutMs !== undefined && { timeoutMs }),
  })

/** `stream<Payload>(access)(schema, { policy, itemsMax })` */
export const stream =
  <Payload>(access: Access) =>
  <Schema extends GenericSchema>(
    input: Schema,
    queue: StreamDefinition['queue'],
  ): StreamDefinition<Schema, Payload> => ({ kind: 'stream', access, input, queue })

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
