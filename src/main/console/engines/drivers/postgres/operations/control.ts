/** The connection for commands to one server. It reads with the monitoring login, and changes with the operator's. */
import pg from 'pg'
import * as v from 'valibot'
import { errorText, mapText, t, TextError, truncate, type Text } from '#core/base'
import { CommandTracker } from '#console/operations/command-tracker'
import { OperationError } from '#console/operations/verb'
import { DriverError, messageWithHint } from '#console/engines/connection/errors'
import { MemberConnection } from '#console/engines/connection/member-connection'
import { assertMaySend } from '#console/engines/connection/read-only'
import type { ConnectionConfig, ControlConfig } from '#console/engines/engine'
import { classifyServerError, isCannotConnectNow, openPgConnection, type PgConnection } from '../connection'
import { queryJson } from '../monitoring-connection'

const TIMEOUT_MS = 4_000
export const IN_RECOVERY = 'select to_json(pg_is_in_recovery())::text'
/** Process ids are reused, so a backend is identified by its start too, in microseconds. */
const BACKEND = `pid || '@' || (extract(epoch from backend_start) * 1000000)::bigint`
const OWN_BACKEND = `select to_json(${BACKEND})::text from pg_stat_activity where pid = pg_backend_pid()`
const backendSchema = v.pipe(v.string(), v.regex(/^\d{1,10}@\d{1,20}$/))

/**
 * What a new client finds. `unavailable`: the server is starting up or shutting down. `rejecting`: it runs, and rejects
 * the login. `silent`: it does not respond in time. `down`: nothing accepts the connection.
 */
export type ServerState = 'primary' | 'standby' | 'unavailable' | 'rejecting' | 'silent' | 'down'

class TimeoutError extends TextError {}

/** One login. It runs one query at a time, and is closed by a timeout. */
class Session {
  readonly transport: MemberConnection
  readonly #client: Promise<PgConnection>
  #last: Promise<unknown> = Promise.resolve()
  #timeout: TimeoutError | null = null

  constructor(endpoint: string, access: ConnectionConfig) {
    this.transport = new MemberConnection(endpoint, access)
    this.#client = openPgConnection(this.transport)
  }

  /** Null: no timeout. */
  async run<Value>(work: (client: PgConnection) => Promise<Value> | Value, timeoutMs: number | null): Promise<Value> {
    const expire = (): void => {
      this.#timeout = new TimeoutError(t`${this.transport.endpoint} is not responding.`)
      this.transport.close()
    }
    const timer = timeoutMs === null ? undefined : setTimeout(expire, timeoutMs)
    const result = Promise.all([this.#client, this.#last]).then(([client]) => {
      this.transport.resetByteCount()
      return work(client)
    })
    this.#last = result.catch(() => undefined)
    try {
      return await result
    } catch (error) {
      throw this.#timeout ?? error
    } finally {
      clearTimeout(timer)
    }
  }
}

/** Converts a failed login or query to an error whose message says what to do, and holds no password. */
function describe({ transport }: Session, error: unknown): TextError {
  const known = error instanceof DriverError ? error.connectionError : classifyServerError(transport, error)
  if (known !== null) return new TextError(messageWithHint(known), { cause: new DriverError(known) })
  if (error instanceof TimeoutError) return error
  return new TextError(t`The connection to ${transport.endpoint} failed: ${errorText(error)}.`, { cause: error })
}

/** After a connection exception or an operator intervention, a command may have taken effect. */
const isRejection = (error: unknown): error is pg.DatabaseError =>
  error instanceof pg.DatabaseError && !/^(08|57)/.test(error.code ?? '')

/** Keeps a function of the same name in another schema from running with the operator's privileges. */
const withCatalogOnly = (statement: string): string =>
  statement.startsWith('SELECT') ? `set local search_path = pg_catalog; ${statement}` : statement

export class PostgresControl {
  readonly access: ControlConfig
  readonly tracker = new CommandTracker((backend) => this.#endBackend(backend))
  readonly endpoint: string
  readonly #sessions = new Set<Session>()
  #reader: Session | null = null
  #isClosed = false

  constructor(endpoint: string, access: ControlConfig) {
    this.endpoint = endpoint
    this.access = access
  }

  /** Runs a query that returns one JSON text. It is repeated once if its connection had broken since the last one. */
  async read<Schema extends v.GenericSchema>(query: string, schema: Schema): Promise<v.InferOutput<Schema>> {
    const isReused = this.#reader !== null
    const reader = (this.#reader ??= this.#open(this.access.monitoringAuth))
    try {
      return await reader.run((client) => queryJson(client, query, schema), TIMEOUT_MS)
    } catch (error) {
      if (this.#reader === reader) this.#reader = null
      this.#end(reader)
      if (isReused && !(error instanceof TimeoutError)) return this.read(query, schema)
      throw describe(reader, error)
    }
  }

  readAsOperator<Schema extends v.GenericSchema>(query: string, schema: Schema): Promise<v.InferOutput<Schema>> {
    return this.#inSession(this.access.auth, (session) =>
      session
        .run((client) => queryJson(client, query, schema), TIMEOUT_MS)
        .catch((error: unknown) => Promise.reject(describe(session, error))),
    )
  }

  /** Reads in another database, on a connection of its own. */
  async readIn<Schema extends v.GenericSchema>(
    database: string,
    query: string,
    schema: Schema,
  ): Promise<v.InferOutput<Schema>> {
    const session = this.#open(this.access.monitoringAuth, { ...this.access.options, database })
    return session.run((client) => queryJson(client, query, schema), TIMEOUT_MS).finally(() => this.#end(session))
  }

  state(timeoutMs = TIMEOUT_MS): Promise<ServerState> {
    return this.#inSession(this.access.monitoringAuth, async (session) => {
      try {
        const isStandby = await session.run((client) => queryJson(client, IN_RECOVERY, v.boolean()), timeoutMs)
        return isStandby ? 'standby' : 'primary'
      } catch (error) {
        if (this.#isClosed) throw describe(session, error)
        if (error instanceof TimeoutError) return 'silent'
        if (isCannotConnectNow(error) || (error as pg.DatabaseError).code === '57P01') return 'unavailable'
        return error instanceof pg.DatabaseError || error instanceof DriverError ? 'rejecting' : 'down'
      }
    })
  }

  /** True only if the server says so: pg_hba.conf need not admit that user from here. */
  rejectsReplicationPassword(): Promise<boolean> {
    return this.#inSession(this.access.replication, (session) =>
      session.run(() => false, TIMEOUT_MS).catch((error: pg.DatabaseError) => error.code === '28P01'),
    )
  }

  /**
   * Runs the statements as the operator, each in its own transaction. The connection is new, since on one that may have
   * broken, the outcome would be unknown. `secrets` are removed from errors.
   */
  async execute(statements: readonly string[], secrets: readonly string[] = []): Promise<void> {
    assertMaySend(this.access, false, 'A command')
    return this.#inSession(this.access.auth, async (session) => {
      const backend = await session
        .run((client) => queryJson(client, OWN_BACKEND, backendSchema), TIMEOUT_MS)
        .catch((error: unknown) => {
          // The runner sends the step again once the server can be reached.
          const isDenied = isRejection(error) || error instanceof DriverError
          throw isDenied ? this.#rejection(describe(session, error).text, true) : describe(session, error)
        })
      for (const [at, statement] of statements.entries()) {
        try {
          const send = () => session.run((client) => client.query(withCatalogOnly(statement)), null)
          await this.tracker.send(backend, send, isRejection)
        } catch (error) {
          const redacted = (message: string): string =>
            secrets.filter(Boolean).reduce((rest, secret) => rest.replaceAll(secret, '…'), message)
          if (isRejection(error)) throw this.#rejection(`${truncate(redacted(error.message), 300)}.`, at === 0)
          throw new TextError(mapText(describe(session, error).text, redacted))
        }
      }
    })
  }

  close(): void {
    this.#isClosed = true
    for (const session of this.#sessions) this.#end(session)
  }

  /** A role may end its own backends, and only the monitoring role sees those of every role. */
  async #endBackend(backend: string): Promise<boolean> {
    const rows = `from pg_stat_activity where ${BACKEND} = '${v.parse(backendSchema, backend)}'`
    const isGone = async (): Promise<boolean> => (await this.read(`select count(*)::text ${rows}`, v.number())) === 0
    if (await isGone()) return true
    assertMaySend(this.access, false, 'pg_terminate_backend')
    await this.readAsOperator(`select count(pg_terminate_backend(pid))::text ${rows}`, v.number())
    return isGone()
  }

  #rejection(reason: Text, hadNoEffect: boolean): OperationError {
    const message = t`${this.endpoint} did not run the command: ${reason}`
    const advice = t`Fix the cause, and try again.`
    return new OperationError({ message, advice }, { hadNoEffect })
  }

  #open(auth: ConnectionConfig['auth'], options = this.access.options): Session {
    if (this.#isClosed) throw new TextError(t`The connection to ${this.endpoint} is closed.`)
    const session = new Session(this.endpoint, { ...this.access, auth, options })
    this.#sessions.add(session)
    return session
  }

  #end(session: Session): void {
    this.#sessions.delete(session)
    session.transport.close()
  }

  async #inSession<Value>(auth: ConnectionConfig['auth'], work: (session: Session) => Promise<Value>): Promise<Value> {
    const session = this.#open(auth)
    try {
      return await work(session)
    } finally {
      this.#end(session)
    }
  }
}
