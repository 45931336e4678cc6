/** What a route of the HTTP API is made of. */
import * as v from 'valibot'
import type { ConsoleContract } from '#contract/console'
import type { Access, CallName, InputOf, OutputOf } from '#contract/define'
import { ok, type Failure, type Result } from '#core/base'

export type Method = 'GET' | 'POST' | 'PATCH' | 'DELETE'

/** Ends a request with an error. `more` holds further fields of the response. */
export class ApiError extends Error {
  readonly failure: Failure
  readonly more: object
  constructor(failure: Failure, more: object = {}) {
    super(failure.message)
    this.failure = failure
    this.more = more
  }
}

/** Calls the console as the request's caller. Throws an `ApiError` if the call fails. */
export type Call = <Name extends CallName<ConsoleContract>>(
  name: Name,
  input: InputOf<ConsoleContract[Name]>,
) => Promise<OutputOf<ConsoleContract[Name]>>

/** For a route that goes on after a call has failed. */
export const resultOf = <Value>(called: Promise<Value>): Promise<Result<Value>> =>
  called.then(
    (value) => ok(value),
    (error: unknown) => {
      if (error instanceof ApiError) return { ok: false, error: error.failure }
      throw error
    },
  )

export interface RouteInput<Query = unknown, Body = unknown> {
  readonly call: Call
  /** The decoded value of the path's one `{parameter}`; empty if it has none. */
  readonly parameter: string
  /** The revision in the header If-Match. */
  readonly ifMatch: string | undefined
  readonly query: Query
  readonly body: Body
}

export interface Route<
  Query extends v.ObjectEntries = v.ObjectEntries,
  Body extends v.ObjectEntries = v.ObjectEntries,
> {
  /** The `operationId` in the OpenAPI document. */
  readonly id: string
  readonly method: Method
  readonly path: string
  readonly summary: string
  /** The call that does the work. Its access level is the route's. */
  readonly through: CallName<ConsoleContract>
  /** For a call whose access level depends on its input. */
  readonly access?: Access
  readonly query?: Query
  readonly body?: Body
  /** Describes further fields of the body, which the console parses. */
  readonly spec?: () => v.GenericSchema
  /** The status of a success. Default: 200. */
  readonly status?: 201 | 202
  /** The fields of a success, besides `version`. */
  readonly response: v.ObjectEntries
  /** For a format that another program defines: a success is a bare list of these, without `version`. */
  readonly list?: v.GenericSchema
  handle(input: RouteInput<Parsed<Query>, Parsed<Body>>): Promise<object>
}

type Parsed<Entries extends v.ObjectEntries> = v.InferOutput<v.StrictObjectSchema<Entries, undefined>>

/** Infers the types of the handler's input from the schemas. */
export const route = <Query extends v.ObjectEntries, Body extends v.ObjectEntries>(each: Route<Query, Body>): Route =>
  each

export const described = <Schema extends v.GenericSchema>(schema: Schema, text: string) =>
  v.pipe(schema, v.description(text))
