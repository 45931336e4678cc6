/** Reads a server's status in one statement, leaving out the parts that fail and those that are still fresh. */
import * as v from 'valibot'
import { nextBackoff } from '#core/base'
import { DriverError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import { parseWithSchema } from '../../polling/bounded-json'
import { auroraError, isQueryError, redactedMessage } from './connection'
import { queryJson, type Login } from './monitoring-connection'
import { partQuery, partsOfVersion, statusQuery, statusSchema, type Status, type StatusPart } from './queries'

/** These scan catalogs. They are also read after each reload and each login. */
const SETTINGS: readonly StatusPart[] = [
  'pg_settings',
  'pg_db_role_setting',
  'pg_roles',
  'pg_prepared_xacts',
  'manager',
  'pg_stat_subscription',
]
const SETTINGS_INTERVAL_MS = 5_000
/** Each failure is a line in the server's log, so the wait doubles. */
const RETRY_MS = { first: 2_000, max: 60_000 } as const
const PART_TIMEOUT_MS = 400
/** VACUUM FULL of a catalog would otherwise hold up the whole poll. */
const LOCK_TIMEOUT = 'set local lock_timeout = 200'
/** The statement is unknown, or exists already: a proxy has changed the server connection. */
const NOT_OUR_SESSION = ['26000', '42P05']

const columnsSchema = v.record(v.string(), v.unknown())
type Columns = v.InferOutput<typeof columnsSchema>

export class StatusReader {
  readonly #transport: MemberConnection
  readonly #failures = new Map<StatusPart, { readonly error: string; readonly waitMs: number; readonly atMs: number }>()
  /** The names of the statements that `#login` has prepared, by their parts. */
  readonly #prepared = new Map<string, string>()
  #parts: readonly StatusPart[] = []
  #preparations = 0
  #mayPrepare = true
  #login: Login | null = null
  #complete: { readonly columns: Columns; readonly atMs: number } | null = null

  constructor(transport: MemberConnection) {
    this.#transport = transport
  }

  async read(login: Login): Promise<Status> {
    if (login !== this.#login) {
      this.#login = login
      this.#parts = partsOfVersion(login.versionNumber)
      this.#complete = null
      this.#prepared.clear()
    }
    const due = [...this.#failures].find(([, { atMs, waitMs }]) => performance.now() >= atMs + waitMs)
    if (due !== undefined) await this.#readPart(login, due[0])
    const columns = await this.#readTogether(login).catch((error: unknown) => {
      if (!isQueryError(error)) throw error
      if (login.isAurora) throw new DriverError(auroraError(this.#transport.endpoint))
      this.#mayPrepare &&= !NOT_OUR_SESSION.includes(error.code ?? '')
      return this.#readApart(login)
    })
    const unread = [...this.#failures].map(([part, { error }]) => ({ part, error }))
    return parseWithSchema(statusSchema, { ...columns, unread })
  }

  get #working(): StatusPart[] {
    return this.#parts.filter((part) => !this.#failures.has(part))
  }

  async #readTogether(login: Login): Promise<Columns> {
    const cached = this.#complete
    if (cached !== null && performance.now() - cached.atMs < SETTINGS_INTERVAL_MS) {
      const columns = await this.#execute(
        login,
        this.#working.filter((part) => !SETTINGS.includes(part)),
      )
      if (columns['reloadedAtMs'] === cached.columns['reloadedAtMs']) return { ...cached.columns, ...columns }
    }
    const columns = await this.#execute(login, this.#working)
    this.#complete = { columns, atMs: performance.now() }
    for (const name of this.#working) this.#transport.requests.record({ name, error: null })
    return columns
  }

  /** Planning the statement takes longer than running it. */
  async #execute({ client, isPooled }: Login, parts: readonly StatusPart[]): Promise<Columns> {
    const run = (text: string): Promise<Columns> => queryJson(client, `${LOCK_TIMEOUT}; ${text}`, columnsSchema)
    if (isPooled || !this.#mayPrepare) return run(statusQuery(parts))
    const key = parts.join()
    const name = this.#prepared.get(key) ?? `quorate_${(this.#preparations += 1)}`
    const columns = await run(
      `${this.#prepared.has(key) ? '' : `prepare ${name} as ${statusQuery(parts)}; `}execute ${name}`,
    )
    this.#prepared.set(key, name)
    return columns
  }

  async #readApart(login: Login): Promise<Columns> {
    const columns: Columns = await queryJson(login.client, statusQuery([]), columnsSchema)
    for (const part of this.#working) Object.assign(columns, await this.#readPart(login, part))
    return columns
  }

  async #readPart({ client }: Login, part: StatusPart): Promise<Columns> {
    this.#complete = null
    try {
      const columns = await queryJson(client, partQuery(part), columnsSchema, PART_TIMEOUT_MS)
      this.#failures.delete(part)
      return columns
    } catch (thrown) {
      if (!isQueryError(thrown)) throw thrown
      const [error, last] = [redactedMessage(this.#transport, thrown), this.#failures.get(part)]
      const waitMs = last === undefined ? RETRY_MS.first : nextBackoff(last.waitMs, RETRY_MS.max)
      this.#failures.set(part, { error, waitMs, atMs: performance.now() })
      this.#transport.requests.record({ name: part, error })
      return {}
    }
  }
}
