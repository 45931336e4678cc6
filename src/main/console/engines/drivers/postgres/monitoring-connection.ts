/** The monitoring connection to one server. */
import * as v from 'valibot'
import { parseWithSchema, parseBoundedJson } from '../../polling/bounded-json'
import type { MemberConnection } from '../../connection/member-connection'
import { versionTooOldError, DriverError } from '../../connection/errors'
import {
  openPgConnection,
  missingPgMonitorError,
  isCannotConnectNow,
  isQueryError,
  type PgConnection,
} from './connection'
import { ENGINE } from './constants'
import { SERVER_INFO_QUERY, serverInfoSchema } from './queries'
import { STUCK_SECONDS, succeedSession } from '../../polling/abandoned-query'

const MIN_VERSION = { name: '12', number: 120_000 }
/** The server cancels a query after this time, so that none keeps running after Quorate has timed out. */
const STATEMENT_TIMEOUT_MS = 10_000
const RENEW_AFTER_MS = 30_000

/**
 * Runs a read-only query and validates its JSON result. Settings are transaction-local, because a pooler reassigns the
 * server connection afterwards.
 */
async function queryAnyVersion<Schema extends v.GenericSchema>(
  client: PgConnection,
  text: string,
  schema: Schema,
  timeoutMs = STATEMENT_TIMEOUT_MS,
): Promise<v.InferOutput<Schema>> {
  const settings = `set transaction read only; set local search_path = pg_catalog; set local statement_timeout = ${timeoutMs}`
  const [[json]] = parseWithSchema(v.tuple([v.tuple([v.string()])]), await client.query(`${settings}; ${text}`))
  return parseWithSchema(schema, parseBoundedJson(json))
}

/** Compiling a query can take seconds, in which the member would seem to hang. */
export const queryJson: typeof queryAnyVersion = (client, text, schema, timeoutMs) =>
  queryAnyVersion(client, `set local jit = off; ${text}`, schema, timeoutMs)

/** Returns a cache that reuses its value until it is `ttlMs` old. */
export function cachedFor<Value>(ttlMs: number): (load: () => Promise<Value>) => Promise<Value> {
  let cached: { readonly atMs: number; readonly value: Promise<Value> } | null = null
  return (load) =>
    (cached =
      cached !== null && performance.now() - cached.atMs < ttlMs ? cached : { atMs: performance.now(), value: load() })
      .value
}

/** `statement_timeout` does not end a query that waits for a hung disk. */
async function asPolledSession(transport: MemberConnection, client: PgConnection): Promise<PgConnection> {
  const session = {
    ...client,
    unansweredSinceMs: null as number | null,
    async query(text: string) {
      session.unansweredSinceMs = performance.now()
      try {
        const rows = await client.query(text)
        session.unansweredSinceMs = null
        return rows
      } catch (error) {
        if (isQueryError(error)) session.unansweredSinceMs = null
        throw error
      }
    },
  }
  await succeedSession(transport, session, (pid) =>
    queryJson(
      client,
      `select to_json(count(*) > 0)::text from pg_stat_activity where pid = ${pid} and application_name = 'quorate'
        and state = 'active' and query_start < now() - interval '${STUCK_SECONDS} s'`,
      v.boolean(),
    ),
  )
  return session
}

export interface Login {
  readonly client: PgConnection
  readonly version: string
  readonly versionNumber: number
  readonly isPooled: boolean
  readonly isAurora: boolean
}

async function logIn(transport: MemberConnection): Promise<Login> {
  const client = await openPgConnection(transport)
  try {
    const { version, versionNumber, isMonitor, isAurora, pid } = await queryAnyVersion(
      client,
      SERVER_INFO_QUERY,
      serverInfoSchema,
    )
    if (versionNumber < MIN_VERSION.number)
      throw new DriverError(versionTooOldError(transport.endpoint, ENGINE, version, MIN_VERSION.name))
    if (!isMonitor) throw new DriverError(missingPgMonitorError(transport))
    return { client, version, versionNumber, isAurora, isPooled: client.pid !== pid }
  } catch (error) {
    client.close()
    throw error
  }
}

/**
 * Renews the connection in the background. An open session notices neither a smart shutdown, which waits for it to end,
 * nor a change to its role's settings. If a new login fails for another reason, such as max_connections, the old
 * connection stays in use.
 */
export function createRenewingLogin(transport: MemberConnection): { current(): Promise<Login>; close(): void } {
  let login: Login | null = null
  let next: Login | Error | null = null
  let renewAtMs = performance.now() + RENEW_AFTER_MS
  async function renew(): Promise<void> {
    renewAtMs = Infinity
    next = await logIn(transport).catch((error: unknown) => (isCannotConnectNow(error) ? error : null))
    renewAtMs = performance.now() + RENEW_AFTER_MS
  }
  return {
    async current() {
      if (next instanceof Error) throw next
      if (next !== null) login?.client.close()
      if (next !== null || login === null) {
        login = next ?? (await logIn(transport))
        next = null
        login = { ...login, client: await asPolledSession(transport, login.client) }
      }
      if (performance.now() >= renewAtMs) void renew()
      return login
    },
    close: () => {
      login?.client.close()
    },
  }
}
