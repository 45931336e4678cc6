/** The canary's connection. It changes no setting, so that its commit behaves like an application's. */
import pg from 'pg'
import { t, TextError } from '#core/base'
import type { ConnectionConfig, CanaryConnection, CanaryTarget } from '../../engine'
import { WrongServerError } from '../../connection/entry-probe'
import { MemberConnection } from '../../connection/member-connection'
import { openPgConnection, redactedMessage, type PgConnection } from './connection'
import { CANARY_TABLE, SERVER_KEY } from './constants'

const WRITE = `insert into ${CANARY_TABLE} (id, written_at) values (1, pg_catalog.now())
  on conflict (id) do update set written_at = pg_catalog.now()`
/** A pooler may send each statement to another server, so the check is part of the write. */
const writeOn = (serverKey: string): string =>
  `insert into ${CANARY_TABLE} (id, written_at) select 1, pg_catalog.now() where ${SERVER_KEY} = '${BigInt(serverKey)}'
  on conflict (id) do update set written_at = pg_catalog.now() returning 1`
const IF_IN_RECOVERY = 'select where pg_catalog.pg_is_in_recovery()'
/** read_only_sql_transaction, disk_full, out_of_memory, program_limit_exceeded (wraparound) and io_error. */
const WRITE_REJECTION_CODES = ['25006', '53100', '53200', '54000', '58030']

/** `endpoint` is the address of the PostgreSQL server. */
export async function openCanary(
  { endpoint, only }: CanaryTarget,
  access: ConnectionConfig,
): Promise<CanaryConnection> {
  const transport = new MemberConnection(endpoint, { ...access, mayChange: true })
  const connect = (): Promise<PgConnection> =>
    openPgConnection(transport).catch((error: unknown) => {
      transport.close()
      throw error
    })
  let connection: PgConnection | null = await connect()
  return {
    async write() {
      transport.resetByteCount()
      const client = (connection ??= await connect())
      try {
        // A standby would log the write as an error.
        if (only && (await client.query(IF_IN_RECOVERY))?.length !== 0) throw new WrongServerError()
        const rows = await client.query(only ? writeOn(only.serverKey) : WRITE)
        if (only && rows?.length !== 1) throw new WrongServerError()
        return null
      } catch (error) {
        if (!(error instanceof pg.DatabaseError) || !WRITE_REJECTION_CODES.includes(error.code ?? '')) throw error
        if ((await client.query(IF_IN_RECOVERY))?.length !== 0)
          throw only ? new WrongServerError() : new TextError(t`${endpoint} is a standby.`, { cause: error })
        // A session retains the settings that its database and role had at login, so it would stay read-only.
        client.close()
        connection = null
        return redactedMessage(transport, error)
      }
    },
    close() {
      connection?.close()
      transport.close()
    },
  }
}
