/** Finds the sessions that wait for a lock, and the clients at the head of their queues. */
import type { OptionalReads } from '../optional-reads'
import { STATES } from '../process-list'
import type { Access } from './access'
import { AWAITS_TABLE, workOf, type LockWait } from './samples'
import { locksSchema, namesSchema, namesSql, ROW_LOCK_QUERIES, tableLocksSql } from './session-queries'
import type { ActiveRow, LockRow, SessionList } from './session-queries'

/** The server lists every pair in a queue, under a mutex. */
const ROW_WAITERS_MAX = 64

export interface Sources {
  readonly reads: OptionalReads
  readonly access: Access
  readonly list: SessionList
}

type Waiter = Pick<ActiveRow, 'id' | 'state' | 'sessions'>

async function rowLocks({ reads, access }: Sources, slow: readonly Waiter[], waitCount: number): Promise<LockRow[]> {
  const { engineId, tables } = access
  const changing = slow.filter(({ state }) => !AWAITS_TABLE.test(state) && !STATES.commit.test(state))
  if (waitCount === 0 || changing.length === 0) return []
  const isListed = engineId === 'mariadb' || (tables.has('rowLocks') && tables.has('threads'))
  const listed =
    isListed && waitCount <= ROW_WAITERS_MAX
      ? await reads.read('row lock waits', locksSchema, ROW_LOCK_QUERIES[engineId])
      : null
  if (listed?.length) return listed
  // Such a wait has no state of its own, but the server counts them.
  const doAllWait = changing.reduce((sum, { sessions }) => sum + sessions, 0) <= waitCount
  return doAllWait ? changing.map(({ id }) => ({ waiter: id, holder: null, object: '' })) : []
}

async function tableLocks({ reads, access: { tables } }: Sources, slow: readonly Waiter[]): Promise<LockRow[]> {
  const ids = slow.filter(({ state }) => AWAITS_TABLE.test(state)).map(({ id }) => id)
  if (ids.length === 0 || !tables.has('tableLocks') || !tables.has('threads')) return []
  return (await reads.read('metadata lock waits', locksSchema, tableLocksSql(ids))) ?? []
}

/** Returns the waits by session. `rowWaitCount` is the number of all sessions that wait for a row. */
export async function lockWaitsOf(
  sources: Sources,
  slow: readonly Waiter[],
  rowWaitCount: number,
): Promise<Map<string, LockWait>> {
  const locks = [...(await rowLocks(sources, slow, rowWaitCount)), ...(await tableLocks(sources, slow))]
  const ids = [...new Set(locks.flatMap(({ holder }) => holder ?? []))]
  const holders =
    ids.length > 0 ? await sources.reads.read('lock holders', namesSchema, namesSql(sources.list, ids)) : []
  return new Map(
    locks.map(({ waiter, holder, object }) => {
      const session = holders?.find(({ id }) => id === holder)
      const { statement } = workOf(session?.statement ?? '')
      const blocker = session && {
        application: session.application,
        user: session.user,
        ...(statement && { statement }),
      }
      return [waiter, { ...(object && { table: object }), ...(blocker && { blocker }) }]
    }),
  )
}
