/** The connection of an operation to one voter. A learner rejects all of these calls but Status. */
import { Code, type GrpcError } from '#main/outgoing/grpc'
import * as v from 'valibot'
import type { Explanation } from '#contract/plans'
import { remedy, t, TextError } from '#core/base'
import { OperationError, type Context } from '#console/operations/verb'
import type { ConnectionConfig } from '#console/engines/engine'
import { EtcdEndpoint, isAuthDisabled, isStaleToken, type CallOutcome } from '../endpoint'
import { AUTHENTICATE_TIMEOUT_MS } from '../limits'
import { METHODS, revisionSchema, type EtcdMember, type EtcdStatus } from '../protocol'

export type EtcdContext = Context<EtcdControl>

const READ_TIMEOUT_MS = 2_000
/** Longer than etcd's own request timeout at the default election timeout. */
const COMMAND_TIMEOUT_MS = 10_000
const ANY_KEY = { key: Buffer.from('quorate') }
export const DENIED = /permission denied|user name is empty/
/** Errors with which etcd declines a request, as opposed to losing track of it. */
const DECLINED = [
  Code.INVALID_ARGUMENT,
  Code.FAILED_PRECONDITION,
  Code.NOT_FOUND,
  Code.OUT_OF_RANGE,
  Code.UNIMPLEMENTED,
]
const DECLINED_CHANGE = /unhealthy cluster|not enough started members/

/** etcd declined a request, which had no effect. */
export class Rejection extends OperationError {
  /** etcd's own message. */
  readonly details: string

  constructor(details: string, explanation: Explanation) {
    super(explanation, { hadNoEffect: true, cause: new Error(details) })
    this.details = details
  }
}

export const isRejection = (error: unknown, pattern: RegExp): error is Rejection =>
  error instanceof Rejection && pattern.test(error.details)

export class EtcdControl {
  readonly #channel: EtcdEndpoint
  readonly #auth: ConnectionConfig['auth']
  readonly #closed = new AbortController()
  #token: Promise<string | null> | null = null

  constructor(endpoint: string, access: ConnectionConfig) {
    this.#channel = new EtcdEndpoint(endpoint, access, { resetsOnClose: access.mayChange === true })
    this.#auth = access.auth
  }

  status(): Promise<EtcdStatus> {
    return this.#call((token) => this.#channel.status(token, Date.now() + READ_TIMEOUT_MS))
  }

  async members(): Promise<readonly EtcdMember[]> {
    return (await this.#call((token) => this.#channel.memberList(token, Date.now() + READ_TIMEOUT_MS))).members
  }

  /**
   * Makes a linearizable read, and returns the revision. The member answers only once a majority has confirmed the
   * leader's commit index, and it has applied that index itself.
   */
  async revision(): Promise<bigint> {
    const read = (token: string | null) =>
      this.#channel.call(METHODS.range, ANY_KEY, revisionSchema, token, Date.now() + READ_TIMEOUT_MS)
    return (await this.#call(read)).header.revision
  }

  read<Value>(method: keyof typeof METHODS, request: object, schema: v.GenericSchema<unknown, Value>): Promise<Value> {
    return this.#call((token) =>
      this.#channel.call(METHODS[method], request, schema, token, Date.now() + READ_TIMEOUT_MS),
    )
  }

  /** Resolves once the member has applied all that was committed before this call. */
  async catchUp(): Promise<void> {
    await this.revision().catch((error: unknown) => {
      // etcd checks for these only after the wait.
      if (!isRejection(error, DENIED) && !isRejection(error, /corrupt cluster/)) throw error
    })
  }

  /** Throws a Rejection if etcd declines the command. After any other error its effect is unknown. */
  async send(method: keyof typeof METHODS, request: object = {}, timeoutMs = COMMAND_TIMEOUT_MS): Promise<void> {
    await this.#call((token) =>
      this.#channel.call(METHODS[method], request, v.unknown(), token, Date.now() + timeoutMs),
    )
  }

  async *snapshot(): AsyncGenerator<Buffer> {
    // Renews the token if it has expired.
    await this.catchUp()
    for await (const chunk of this.#channel.snapshot(await this.#token)) {
      this.#closed.signal.throwIfAborted()
      yield chunk
    }
  }

  close(): void {
    this.#closed.abort(new TextError(t`the connection is closed`))
    this.#channel.close()
  }

  /** Repeats the call only if its token was stale, which etcd checks before it does anything. */
  async #call<Value>(call: (token: string | null) => Promise<CallOutcome<Value>>): Promise<Value> {
    const attempt = async (): Promise<CallOutcome<Value>> => {
      this.#token ??= this.#logIn().catch((error: unknown) => {
        this.#token = null
        throw error
      })
      return call(await this.#token)
    }
    let outcome = await attempt()
    if (!outcome.ok && isStaleToken(outcome.error)) {
      this.#token = null
      outcome = await attempt()
    }
    if (!outcome.ok) throw this.#explain(outcome.error)
    return outcome.value
  }

  async #logIn(): Promise<string | null> {
    if (this.#auth === null) return null
    const { user, password } = this.#auth
    const response = await this.#channel.authenticate(user, password, Date.now() + AUTHENTICATE_TIMEOUT_MS)
    if (response.ok) return response.value
    if (isAuthDisabled(response.error)) return null
    throw this.#explain(response.error)
  }

  #explain({ code, details }: GrpcError): Error {
    const [{ endpoint }, user] = [this.#channel, this.#auth?.user]
    if (details.includes('authentication failed'))
      return new Rejection(details, {
        message: t`${endpoint} rejected the login for ${String(user)}.`,
        advice: t`Correct the login ${remedy.with('cluster operator')}`,
      })
    if (DENIED.test(details)) return new Rejection(details, lacksRoot(user))
    if (!DECLINED.includes(code) && !DECLINED_CHANGE.test(details) && !details.includes('corrupt cluster'))
      return new Error(`${endpoint}: ${details}`)
    return new Rejection(details, {
      message: t`${endpoint} rejected the request: ${details}.`,
      advice: t`Check the cluster’s members and this member’s log, and make a new plan.`,
    })
  }
}

export const rootGrantFor = (user: string | undefined): string =>
  `etcdctl user grant-role ${user !== undefined && /^[\w.@-]+$/.test(user) ? user : 'USER'} root`

/** Without a login, the user is the common name of the client certificate, if there is one. */
function lacksRoot(user: string | undefined): Explanation {
  const grant = rootGrantFor(user)
  return {
    message: user === undefined ? t`Changes need a user with the root role.` : t`The user ${user} lacks the root role.`,
    advice: t`Run: ${grant}. Alternatively, set another login for changes ${remedy.with('cluster operator')}`,
  }
}
