/** The connections of an operation to one server: one with the login for changes, one with the monitoring login. */
import { randomBytes } from 'node:crypto'
import { escape } from 'mysql2'
import * as v from 'valibot'
import type { Login } from '#contract/engines'
import { remedy, t, TextError, type Translations } from '#core/base'
import { CommandTracker } from '#console/operations/command-tracker'
import { OperationError, type Context } from '#console/operations/verb'
import { DriverError } from '#console/engines/connection/errors'
import { MemberConnection } from '#console/engines/connection/member-connection'
import type { ConnectionConfig, ControlConfig } from '#console/engines/engine'
import { Client, ignoreErrnos, type MysqlError } from '../connection'
import { MARIADB_DIALECT, type Dialect } from '../dialect'
import { FIELDS } from '../responses'

export type SqlContext = Context<SqlControl>

export const ERRNO = { noSuchThread: 1094, notOwner: 1095, lockTimeout: 1205, tableDenied: 1142, denied: 1227 } as const
/** The statement was killed, or the server shuts down, so it may have had its effect. */
const INTERRUPTED = [1053, 1317, 1927, 3169]
/** A named lock, held by the one session that may change the server. */
const OPERATION_LOCK = 'quorate-operation'
/** Each session that changes something holds a lock of its own. Unlike its id, no later session has that name. */
const SESSION_LOCK = /^quorate-[\da-f]{24}$/
/** The server ends a read that nobody awaits any more. */
export const READ_TIMEOUT_MS = 5_000

export const quote = (value: string): string => escape(value)

const valueSchema = v.strictTuple([v.object({ value: v.nullable(FIELDS.text) })])

interface OpenSession {
  readonly client: Client
  readonly id: string
  readonly lockName: string
  ownsServer: boolean
  holdsReadLock: boolean
}

const queryValue = async (client: Client, expression: string): Promise<string | null> =>
  v.parse(valueSchema, await client.query(`SELECT ${expression} AS value`))[0].value

/** Connects on demand, and again after the connection broke. Requests take turns. */
class Link {
  readonly #transport: MemberConnection
  readonly #dialect: Dialect
  #session: OpenSession | null = null
  #queue: Promise<unknown> = Promise.resolve()
  #isClosed = false

  constructor(endpoint: string, access: ConnectionConfig, dialect: Dialect) {
    this.#dialect = dialect
    this.#transport = new MemberConnection(endpoint, access)
  }

  use<Value>(work: (session: OpenSession) => Promise<Value>): Promise<Value> {
    const result = this.#queue.then(async () => {
      if (this.#isClosed) throw new TextError(t`the connection is closed`)
      this.#transport.resetByteCount()
      if (this.#session?.client.isOpen !== true) this.#session = await this.#logIn()
      return work(this.#session)
    })
    this.#queue = result.catch(() => undefined)
    return result
  }

  close(): void {
    this.#isClosed = true
    this.#session?.client.close()
    this.#transport.close()
  }

  async #logIn(): Promise<OpenSession> {
    const client = new Client(this.#transport, this.#dialect)
    await client.logIn()
    const { mayChange = false } = this.#transport.access
    const { variable, unitMs } = this.#dialect.statementTimeout
    // `quote` relies on backslash escapes.
    await client.query(
      `SET SESSION sql_mode = '', autocommit = 1, ${variable} = ${mayChange ? 0 : READ_TIMEOUT_MS / unitMs}`,
    )
    await client.query(`SET SESSION TRANSACTION READ ${mayChange ? 'WRITE' : 'ONLY'}`)
    const id = v.parse(FIELDS.digits, await queryValue(client, 'CONNECTION_ID()'))
    return {
      client,
      id,
      lockName: `quorate-${randomBytes(12).toString('hex')}`,
      ownsServer: false,
      holdsReadLock: false,
    }
  }
}

export class SqlControl {
  readonly endpoint: string
  readonly user: string
  readonly monitoringUser: string
  readonly replication: Login | null
  /** The login for changes, with which a member's host fetches a copy. */
  readonly operator: Login | null
  readonly tracker = new CommandTracker((lockName) => this.#endSession(lockName))
  readonly #access: ControlConfig
  readonly #dialect: Dialect
  /** Ends sessions, so it must not wait behind a command. */
  readonly #cancels: Link
  readonly #commands: Link
  readonly #reads: Link
  readonly #unsentReads = new Map<string, Promise<unknown>>()

  constructor(endpoint: string, access: ControlConfig, dialect = MARIADB_DIALECT) {
    this.endpoint = endpoint
    this.user = access.auth?.user ?? ''
    this.monitoringUser = access.monitoringAuth?.user ?? ''
    this.replication = access.replication
    this.operator = access.auth
    this.#access = access
    this.#dialect = dialect
    this.#cancels = new Link(endpoint, access, dialect)
    this.#commands = new Link(endpoint, access, dialect)
    this.#reads = new Link(endpoint, { ...access, auth: access.monitoringAuth, mayChange: false }, dialect)
  }

  /**
   * Reads with the monitoring login, and never waits behind a command. Equal reads that are not yet sent share one
   * query: a plan's conditions all read the state at once, and in turn would time out on a distant member.
   */
  read(sql: string): Promise<unknown> {
    const unsent = this.#unsentReads.get(sql)
    if (unsent) return unsent
    const forget = (): void => void (this.#unsentReads.get(sql) === result && this.#unsentReads.delete(sql))
    const result = this.#reads.use(({ client }) => {
      forget()
      return client.query(sql)
    })
    this.#unsentReads.set(sql, result)
    return result.finally(forget)
  }

  /** Reads with the login for changes. */
  query(sql: string): Promise<unknown> {
    return this.#commands.use(({ client }) => client.query(sql)).catch((error: unknown) => this.#rethrow(error))
  }

  /** Throws unless the server accepts the replication login from the console's host. */
  async tryReplicationLogin(): Promise<void> {
    const connection = new MemberConnection(this.endpoint, { ...this.#access, auth: this.replication })
    const client = new Client(connection, this.#dialect)
    try {
      await client.logIn()
    } finally {
      client.close()
      connection.close()
    }
  }

  /** Returns the ids of both sessions. */
  sessionIds(): Promise<string[]> {
    return Promise.all([this.#commands, this.#reads].map((link) => link.use(({ id }) => Promise.resolve(id))))
  }

  /** Runs the statements in order. Throws an OperationError if the server rejects one. */
  async change(context: SqlContext, ...statements: readonly string[]): Promise<void> {
    for (const [index, statement] of statements.entries())
      await this.#change(context, index === 0, (session) => this.#send(context, session, statement))
  }

  /** Resolves once no statement that this run sent on an earlier connection can take effect any more. */
  async fenceEarlierSessions(context: SqlContext): Promise<void> {
    await this.#change(context, true, () => Promise.resolve())
  }

  /** The lock ends with the connection. */
  async takeReadLock(context: SqlContext, statement: string): Promise<void> {
    await this.#change(context, true, async (session) => {
      await this.#send(context, session, statement)
      session.holdsReadLock = true
    })
  }

  async releaseReadLock(): Promise<void> {
    await this.#commands.use(async (session) => {
      session.holdsReadLock = false
      await session.client.query('UNLOCK TABLES')
    })
  }

  /** Asks the server, which may have ended the session. */
  holdsReadLock(): Promise<boolean> {
    return this.#commands.use(
      async ({ client, holdsReadLock }) => holdsReadLock && (await queryValue(client, '1')) === '1',
    )
  }

  async kill(context: SqlContext, sessionId: string, sparedErrnos: readonly number[] = []): Promise<void> {
    await this.#change(context, true, ({ client }) => ignoreErrnos(sparedErrnos, killSession(client, sessionId)))
  }

  close(): void {
    this.#commands.close()
    this.#cancels.close()
    this.#reads.close()
  }

  async #change(
    context: SqlContext,
    isFirst: boolean,
    work: (session: OpenSession) => Promise<unknown>,
  ): Promise<void> {
    await this.#commands
      .use(async (session) => {
        if (!session.ownsServer) await this.#takeOver(context, session)
        context.signal.throwIfAborted()
        await work(session)
      })
      .catch((error: unknown) => this.#rethrow(error, isFirst))
  }

  #send({ signal }: SqlContext, { client, lockName }: OpenSession, statement: string): Promise<unknown> {
    const send = (): Promise<unknown> => {
      signal.throwIfAborted()
      return client.query(statement)
    }
    return this.tracker.send(
      lockName,
      send,
      (error) => error === signal.reason || (error as MysqlError).sqlState !== undefined,
    )
  }

  #endSession(lockName: string): Promise<boolean> {
    return this.#cancels.use(async ({ client }) => {
      const findHolder = `IS_USED_LOCK('${v.parse(v.pipe(v.string(), v.regex(SESSION_LOCK)), lockName)}')`
      const holder = await queryValue(client, findHolder)
      if (holder !== null) await killSession(client, holder)
      return holder === null || (await queryValue(client, findHolder)) === null
    })
  }

  /** The server frees a named lock only after the last statement of its session has ended. */
  async #takeOver(context: SqlContext, session: OpenSession): Promise<void> {
    const { client, id, lockName } = session
    if ((await queryValue(client, `GET_LOCK('${lockName}', 0)`)) !== '1')
      throw new TextError(t`A named lock could not be acquired`)
    const key = `session ${this.endpoint}`
    const holder = await queryValue(client, `IS_USED_LOCK('${OPERATION_LOCK}')`)
    const isOwn = holder !== null && holder === context.recall(key)
    if (isOwn) await killSession(client, holder)
    // Journaled first, so that the next console knows every session that may hold the lock.
    if (holder === null) context.remember(key, id)
    session.ownsServer = (await queryValue(client, `GET_LOCK('${OPERATION_LOCK}', 1)`)) === '1'
    if (session.ownsServer) return context.remember(key, id)
    if (isOwn) throw new TextError(t`An earlier statement is still running on ${this.endpoint}`)
    throw new OperationError(
      {
        message: t`Another console is changing ${this.endpoint}.`,
        advice: t`Wait until the other console has finished. SELECT IS_USED_LOCK('${OPERATION_LOCK}') shows its session.`,
      },
      { hadNoEffect: true },
    )
  }

  #rethrow(error: unknown, hadNoEffect = true): never {
    const { endpoint, user } = this
    if (error instanceof DriverError && error.connectionError.reachability === 'auth-failed') {
      const message = t`${endpoint} rejected the login for ${user}.`
      const advice = t`Create the user on that server, or correct the login ${remedy.with('cluster operator')}`
      throw new OperationError({ message, advice }, { hadNoEffect, cause: error })
    }
    const { errno = 0, sqlState, message: reply } = error as MysqlError
    if (sqlState === undefined || INTERRUPTED.includes(errno)) throw error
    const message = t`${endpoint} rejected a statement: ${reply}.`
    throw new OperationError({ message, advice: adviceFor(errno, user) }, { hadNoEffect, cause: new Error(reply) })
  }
}

const killSession = (client: Client, id: string): Promise<unknown> =>
  ignoreErrnos([ERRNO.noSuchThread], client.query(`KILL CONNECTION ${v.parse(FIELDS.digits, id)}`))

function adviceFor(errno: number, user: string): Translations {
  if (errno === ERRNO.lockTimeout)
    return t`A long-running write or LOCK TABLES is blocking the statement. Find the blocking session in SHOW PROCESSLIST, and plan again once the write or lock has ended.`
  return errno === ERRNO.denied || errno === ERRNO.tableDenied
    ? t`Grant ${user} the privileges listed under the plan’s "privileges" condition.`
    : t`Check the server’s error log.`
}
