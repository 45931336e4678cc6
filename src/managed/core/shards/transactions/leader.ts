/**
 * The context of the background procedures with which a data group's leader finishes transactions and sagas.
 *
 * The ledger is a group's replicated state of transactions and sagas. A `Procedure` is a coroutine that yields to wait
 * for replies and timers.
 */
import type { ShardTable } from '#core/observation'
import { sendRequest, CONFIGURATION_GROUP, type Procedure } from '../procedure'
import { groupOf } from '../table'
import { decodeTable, TABLE_QUERY } from '../table-codec'
import type { Ledger } from './ledger'
import type { TransactionWatch } from './watch'

export interface LedgerLeader {
  /** This member's current ledger. Restoring a snapshot replaces it. */
  ledger(): Ledger
  readonly watch: TransactionWatch
  /** The latest table that this process knows. */
  table(): ShardTable
}

/** True if the group was removed, or never existed. False also if that cannot be found out. */
export function* isGroupRemoved(group: number, leader: LedgerLeader): Procedure<boolean> {
  const known = leader.table()
  // Ids are never reused, so the local shard table suffices for one that it has already allocated.
  if (group < known.nextGroupId) return groupOf(known, group) === undefined
  const response = yield* sendRequest(
    { group: CONFIGURATION_GROUP, kind: 'read', payload: TABLE_QUERY },
    leader.watch.times.askMs,
  )
  const table = response.kind === 'answered' ? decodeTable(response.reply) : null
  return table !== null && groupOf(table, group) === undefined
}
