/** The connections of an operation to one server: one for commands, and one that reads with the monitoring login. */
import type { Explanation } from '#contract/plans'
import { remedy, t, TextError } from '#core/base'
import { CommandTracker } from '#console/operations/command-tracker'
import { OperationError, type Context } from '#console/operations/verb'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { MemberConnection } from '#console/engines/connection/member-connection'
import { DriverError } from '#console/engines/connection/errors'
import type { ConnectionConfig, ControlConfig } from '#console/engines/engine'
import { ErrorReply, errorReplyOf, type RedisConnection } from '../connection'
import { DEFAULT_USER } from '../constants'
import { parseFields, parsePairs, parseString, type Fields } from '../fields'
import { aclGrantCommand, aclRuleFor, logIn, redactedMessage } from '../login'

export type Command = Parameters<RedisConnection['call']>
export type RedisContext = Context<RedisControl>

/** Commands without an argument that could be invalid. */
const ALWAYS_VALID = ['+client|unpause', '+config|rewrite']
const UNKNOWN_COMMAND = /^ERR unknown (sub)?command/i
const UNKNOWN_TO_DRYRUN = /^ERR Command .* not found/
/** Sentinels replace a demoted primary after 20 s at the earliest. A SENTINEL FAILOVER must be withdrawn by then. */
const COMMAND_TIMEOUT_MS = 12_000

/** Connects on demand, and again after the connection broke: a failover disconnects all clients. */
class Link {
  readonly #transport: MemberConnection
  #connection: Promise<RedisConnection> | null = null
  #isClosed = false

  constructor(endpoint: string, access: ConnectionConfig) {
    this.#transport = new MemberConnection(endpoint, access)
  }

  async call(...command: Command): Promise<unknown> {
    return (await this.open()).call(...command)
  }

  async open(): Promise<RedisConnection> {
    const previous = this.#connection
    const isOpen = await previous?.then((connection) => connection.isOpen()).catch(() => false)
    if (this.#isClosed) throw new TextError(t`the connection is closed`)
    if (this.#connection === null || (this.#connection === previous && !isOpen))
      this.#connection = logIn(this.#transport)
    const connection = await this.#connection
    this.#transport.resetByteCount()
    return connection
  }

  close(): void {
    this.#isClosed = true
    this.#transport.close()
  }
}

export class RedisControl {
  readonly tracker = new CommandTracker((session) => this.#endSession(session))
  /** The server's run ID, and the client's id. */
  readonly #sessions = new WeakMap<RedisConnection, string>()
  readonly #endpoint: string
  readonly #access: ControlConfig
  readonly #commands: Link
  readonly #reads: Link

  constructor(endpoint: string, access: ControlConfig) {
    this.#endpoint = endpoint
    this.#access = access
    this.#commands = new Link(endpoint, access)
    this.#reads = new Link(endpoint, { ...access, auth: access.monitoringAuth })
  }

  /** The login with which replicas log in at their primary, if the cluster's settings have one. */
  get replication(): ControlConfig['replication'] {
    return this.#access.replication
  }

  /** That of the monitoring login. */
  get access(): ControlConfig {
    return { ...this.#access, auth: this.#access.monitoringAuth }
  }

  /** Whether the server takes commands from a client that has not logged in. */
  async admitsAnyone(): Promise<boolean> {
    const link = new Link(this.#endpoint, { ...this.#access, auth: null })
    const failure = await errorReplyOf(link.call('ping')).finally(() => link.close())
    return failure?.code !== 'NOAUTH'
  }

  /** Repeats the command once if the connection breaks. */
  read(...command: Command): Promise<unknown> {
    return this.#reads.call(...command).catch((error: unknown) => {
      if (error instanceof ErrorReply || error instanceof DriverError) throw error
      return this.#reads.call(...command)
    })
  }

  async info(): Promise<Fields> {
    return parseFields(parseString(await this.read('info')))
  }

  /** Throws an OperationError if the server rejects the command or the login. */
  async send(...command: Command): Promise<unknown> {
    const sent = this.tracker.journal === null ? this.#commands.call(...command) : this.#sendTracked(command)
    return sent.catch((error: unknown) => {
      const refusal = this.#explain(error)
      throw refusal === null ? error : new OperationError(refusal, { hadNoEffect: true, cause: error })
    })
  }

  /** Null if the user may not read it. */
  async setting(name: string): Promise<string | null> {
    try {
      return [...parsePairs(await this.send('config', 'get', name)).values()][0] ?? null
    } catch (error) {
      if (error instanceof OperationError) return null
      throw error
    }
  }

  /**
   * Returns why the user cannot run all of the commands, or null. A plan asks only ACL DRYRUN. Where that is
   * unavailable, a run sends the commands, so each must have an invalid argument, which the server checks after the
   * permission.
   */
  async whyDenied(commands: readonly Command[]): Promise<Explanation | null> {
    const missing = []
    try {
      for (const command of commands) if (await this.#isDenied(command)) missing.push(aclRuleFor(command))
    } catch (error) {
      const refusal = this.#explain(error)
      if (refusal === null) throw error
      return refusal
    }
    return missing.length === 0 ? null : this.#explainMissing(missing.join(' '))
  }

  close(): void {
    this.#commands.close()
    this.#reads.close()
  }

  get #user(): string {
    return this.#access.auth?.user ?? DEFAULT_USER
  }

  async #sendTracked(command: Command): Promise<unknown> {
    const connection = await this.#commands.open()
    const session = this.#sessions.get(connection) ?? (await this.#identify(connection))
    this.#sessions.set(connection, session)
    const sent = this.tracker.send(
      session,
      () => connection.call(...command),
      (error) => error instanceof ErrorReply,
    )
    const reply = await withTimeoutOr(sent, COMMAND_TIMEOUT_MS, undefined)
    if (reply === undefined) throw new TextError(t`${this.#endpoint} is not responding`)
    return reply
  }

  /** HELLO needs no permission, unlike CLIENT ID. Before Redis 6 the client stays unknown. */
  async #identify(connection: RedisConnection): Promise<string> {
    const greeting = connection.call('hello', '2')
    const [failure, info] = await Promise.all([errorReplyOf(greeting), this.info()])
    const fields = failure === null ? [await greeting].flat() : []
    return `${info.get('run_id')?.slice(0, 40)} ${Number(fields[fields.indexOf('id') + 1])}`
  }

  /** Redis frees a client, with what it has not executed, before it replies to CLIENT KILL. */
  async #endSession(session: string): Promise<boolean> {
    const [runId, id = ''] = session.split(' ')
    if ((await this.info()).get('run_id') === runId) await this.send('client', 'kill', 'id', id)
    return true
  }

  async #isDenied(command: Command): Promise<boolean> {
    const verdict = this.#commands.call('acl', 'dryrun', this.#user, ...command)
    const failure = await errorReplyOf(verdict)
    if (failure === null) return (await verdict) !== 'OK'
    if (failure.code === 'NOAUTH') throw failure
    if (UNKNOWN_TO_DRYRUN.test(failure.message)) throw new ErrorReply(command, 'ERR unknown command')
    if (!this.#access.mayChange || ALWAYS_VALID.includes(aclRuleFor(command))) return false
    const reply = await errorReplyOf(this.#commands.call(...command))
    if (reply !== null && (reply.code === 'NOAUTH' || UNKNOWN_COMMAND.test(reply.message))) throw reply
    return reply?.code === 'NOPERM'
  }

  #explainMissing(rules: string): Explanation {
    const grant = aclGrantCommand(this.#access, rules)
    return {
      message: t`The user ${this.#user} lacks ${rules} on ${this.#endpoint}.`,
      advice: t`On ${this.#endpoint}, run: ${grant}.`,
    }
  }

  /** Returns null unless the error proves that the command was not run. */
  #explain(error: unknown): Explanation | null {
    const isRejected =
      error instanceof DriverError
        ? error.connectionError.step === 'auth'
        : error instanceof ErrorReply && error.code === 'NOAUTH'
    if (isRejected)
      return {
        message: t`${this.#endpoint} rejected the login for ${this.#user}.`,
        advice: t`Create the user on that server, or correct the login ${remedy.with('cluster operator')}`,
      }
    if (!(error instanceof ErrorReply)) return null
    if (error.code === 'NOPERM') return this.#explainMissing(aclRuleFor(error.command))
    const [name, reply] = [aclRuleFor(error.command).slice(1).replace('|', ' '), redactedMessage(this.#access, error)]
    return {
      message: t`${this.#endpoint} rejected ${name.toUpperCase()}: ${reply}.`,
      advice: UNKNOWN_COMMAND.test(error.message)
        ? t`Remove the rename-command line for this command, or upgrade the server.`
        : t`Check the server’s log, and make a new plan.`,
    }
  }
}
