/** The queries that are sent only while the status shows a symptom. */
import * as v from 'valibot'
import type { Text } from '#core/base'
import { ACTIVITY_LIMITS, WAITS } from '#core/observation'
import type { MemberConnection } from '../../connection/member-connection'
import { LONG_READS_QUERY, longReadsSchema, type LongReads } from './activity-query'
import { BASE_BACKUPS_QUERY, BASE_BACKUPS_VERSION_MIN, baseBackupsSchema, type BaseBackup } from './base-backups'
import { isQueryError, type PgConnection } from './connection'
import {
  describeSession,
  LOCKS_QUERY,
  locksSchema,
  OLDEST_SNAPSHOT_QUERY,
  oldestSnapshotSchema,
  type Locks,
} from './lock-queues'
import { cachedFor, queryJson } from './monitoring-connection'
import { keyOf } from './known-clients'
import { clientName, json, name, number } from './columns'
import type { Status } from './queries'
import { RelationNames } from './relation-names'

const INTERVAL_MS = { sessions: 2_000, backups: 500, backupSearch: 5_000, disk: 10_000 } as const
const TIMEOUT_MS = 400
/** No queue lasts unless some transaction does. */
const TRANSACTION_MS_MIN = 1_000

const TOP_CLIENT_QUERY = json(`select count(*), count(*) filter (where state like 'idle%') as idle, usename as user,
  application_name as application, coalesce(host(client_addr), 'localhost') as host
  from pg_stat_activity where backend_type = 'client backend' group by 3, 4, 5 order by 1 desc limit 1`)
const topClientSchema = v.pipe(
  v.object({ count: number, idle: number, user: v.nullable(name), application: v.nullable(clientName), host: name }),
  v.transform(
    ({ count, idle, user, application, host }) =>
      `${user ?? ''}@${host}${application ? ` (${application})` : ''}: ${count}, ${idle} idle`,
  ),
)

/**
 * PostgreSQL shows neither free space nor why transactions abort. This query spills 70 kB to a temporary file in the
 * database's tablespace, and so fails as a write would.
 */
const DISK_QUERY = `set local work_mem = 64; set local temp_tablespaces = ''; select count(*)::text from generate_series(1, 5000)`
const DISK_FULL = '53100'

export interface Diagnosis extends Partial<LongReads> {
  /** Null if sessions wait, and the locks could not be read. */
  readonly locks?: Locks | null
  /** The client that holds the most connections. */
  readonly topClient?: string | undefined
  readonly oldestSnapshot?: Text | undefined
  readonly isDiskFull?: boolean
  readonly backups?: readonly BaseBackup[]
}

/** True if the last three or more transactions that wrote have not committed. */
export const keepsAborting = ({ transactions }: Status): boolean =>
  (transactions?.aborted ?? 0n) >= (transactions?.committed ?? 0n) + 3n

/** True if there is a long-running transaction, and an active session is running something other than a write. */
function mayReadLong({ sessions, activity, nowMs }: Status): boolean {
  if (!activity || nowMs - (sessions?.transactionSinceMs ?? nowMs) < ACTIVITY_LIMITS.longReadMs) return false
  return activity.clients.slice(1).some((client) =>
    WAITS.some((wait, at) => {
      const writes = activity.writes.filter((each) => each.wait === wait && keyOf(each) === keyOf(client))
      return wait !== 'client' && writes.length < Math.min(client.active[at] ?? 0, ACTIVITY_LIMITS.writes)
    }),
  )
}

async function isDiskFull(client: PgConnection): Promise<boolean> {
  try {
    await queryJson(client, DISK_QUERY, number, TIMEOUT_MS)
    return false
  } catch (error) {
    if (isQueryError(error) && error.code === DISK_FULL) return true
    throw error
  }
}

/** Create one per session. */
export function createDiagnoser(
  transport: MemberConnection,
): (client: PgConnection, status: Status, isCopySeen?: boolean) => Promise<Diagnosis> {
  const optional = <Value>(request: string, intervalMs: number, send: (client: PgConnection) => Promise<Value>) => {
    const cached = cachedFor<Value | undefined>(intervalMs)
    return (client: PgConnection) =>
      cached(() =>
        transport.requests.optional(request, () => send(client), { isFatal: (error) => !isQueryError(error) }),
      )
  }
  const query = <Schema extends v.GenericSchema>(request: string, text: string, schema: Schema) =>
    optional(request, INTERVAL_MS.sessions, (client) => queryJson(client, text, schema, TIMEOUT_MS))
  const backupsEvery = (intervalMs: number) =>
    optional('pg_stat_progress_basebackup', intervalMs, (client) =>
      queryJson(client, BASE_BACKUPS_QUERY, baseBackupsSchema, TIMEOUT_MS),
    )
  const readLocks = query('pg_locks', LOCKS_QUERY, locksSchema)
  const names = new RelationNames(transport)
  const readTopClient = query('pg_stat_activity.client_addr', TOP_CLIENT_QUERY, topClientSchema)
  const readSnapshot = query('pg_stat_activity.backend_xmin', OLDEST_SNAPSHOT_QUERY, oldestSnapshotSchema)
  const readLongReads = query('pg_stat_activity.query_start', LONG_READS_QUERY, longReadsSchema)
  const [readBackups, searchBackups] = [backupsEvery(INTERVAL_MS.backups), backupsEvery(INTERVAL_MS.backupSearch)]
  let wasSending = false
  /** The status shows no base backup, so they are looked for while a given address has no member. */
  async function backupsOf(client: PgConnection, { versionNumber }: Status, isCopySeen = false) {
    if (versionNumber < BASE_BACKUPS_VERSION_MIN) return undefined
    if (isCopySeen) return readBackups(client)
    if (!transport.access.hasUnclaimedAddress?.()) return undefined
    const found = await (wasSending ? readBackups : searchBackups)(client)
    wasSending = Boolean(found?.backups.length)
    return found
  }
  /** The last abort that was seen, and the last one before a test of the disk. */
  const aborts = { seen: 0n, tested: 0n }
  const testDisk = optional('temporary file', INTERVAL_MS.disk, (client) => {
    aborts.tested = aborts.seen
    return isDiskFull(client)
  })
  let isFull = false

  return async (client, status, isCopySeen) => {
    const { sessions, nowMs, transactions } = status
    aborts.seen = transactions?.aborted ?? aborts.seen
    if (isFull || (keepsAborting(status) && aborts.seen !== aborts.tested)) isFull = (await testDisk(client)) ?? isFull
    if (sessions === undefined) return { isDiskFull: isFull }
    const mayLast = sessions.hasLockQueue && nowMs - (sessions.transactionSinceMs ?? 0) >= TRANSACTION_MS_MIN
    const snapshot = /RecoveryConflictSnapshot/.test(sessions.replayEvent ?? '') ? await readSnapshot(client) : null
    const locks = mayLast && (await readLocks(client))
    return {
      isDiskFull: isFull,
      ...(await backupsOf(client, status, isCopySeen)),
      ...(mayLast && { locks: locks ? await names.addTo(locks) : null }),
      ...(snapshot && { oldestSnapshot: describeSession(snapshot, nowMs) }),
      ...(mayReadLong(status) && (await readLongReads(client))),
      ...(sessions.open >= sessions.allowed && { topClient: await readTopClient(client) }),
    }
  }
}
