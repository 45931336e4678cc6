/** Asks which server is behind an address, and whether clients wait in PgBouncer. */
import * as v from 'valibot'
import { DriverError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import type { EntryProbe, PoolQueue } from '../../connection/entry-probe'
import { classifyServerError, databaseOf, openPgConnection, type PgConnection } from './connection'
import { SERVER_KEY } from './constants'
import { POOLER_READS } from './read-only'

/** Pgpool sends `pg_is_in_recovery` to the primary. A role's own access mode says nothing of the applications'. */
const IDENTIFY = `set transaction read only; select pg_catalog.pg_backend_pid(), pg_catalog.pg_is_in_recovery(),
  ${SERVER_KEY},
  (select setting = 'on' and source not like '%user' from pg_catalog.pg_settings where name = 'default_transaction_read_only')`
const identitySchema = v.tuple([v.tuple([v.number(), v.boolean(), v.string(), v.boolean()])])

const POOL_MODES = ['session', 'transaction', 'statement']
const rowsSchema = v.array(v.array(v.pipe(v.unknown(), v.toString())))

/** Versions add columns in the middle. The longest wait stays two before the pool's mode. */
function queueOf([database, user, _active, waiting, ...others]: readonly string[]): PoolQueue {
  const waitedSeconds = others[others.findIndex((each) => POOL_MODES.includes(each)) - 2]
  return { pool: `${database}/${user}`, count: Number(waiting), waitedMs: 1_000 * Number(waitedSeconds) }
}

async function withLogin<Value>(transport: MemberConnection, read: (client: PgConnection) => Promise<Value>) {
  let client: PgConnection | undefined
  try {
    return await read((client = await openPgConnection(transport)))
  } catch (error) {
    const classified = classifyServerError(transport, error)
    throw classified ? new DriverError(classified) : error
  } finally {
    client?.close()
  }
}

export const entryProbe: Omit<Required<EntryProbe>, 'accessOf'> = {
  identify: (transport) =>
    withLogin(transport, async (client) => {
      const [[pid, isStandby, serverKey, isReadOnly]] = v.parse(identitySchema, await client.query(IDENTIFY))
      return { serverKey, isReadOnly: isStandby || isReadOnly, isPooled: pid !== client.pid }
    }),

  readPools(transport) {
    const { endpoint, access } = transport
    const options = { ...access.options, database: 'pgbouncer' }
    return withLogin(transport.openSibling(endpoint, { options }), async (client) => {
      const databases = v.parse(rowsSchema, await client.query(POOLER_READS.databases))
      const pools = v.parse(rowsSchema, await client.query(POOLER_READS.pools))
      const serverOf = (name = ''): string | undefined =>
        databases
          .find(([each]) => each === name)
          ?.slice(1, 3)
          .join()
      return pools.filter(([name]) => serverOf(name) === serverOf(databaseOf(transport))).map(queueOf)
    })
  },
}
