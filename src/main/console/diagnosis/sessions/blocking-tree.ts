/** Arranges waiting sessions under their blockers. Pure. */
import { oldestTransactionFirst, type RawSession } from '../../engines/sessions/driver'

const MAX = { roots: 25, waiters: 200, children: 25, blockers: 16 } as const

interface Row {
  readonly session: RawSession
  readonly depth: number
  readonly blocks: number
}

const isWaiting = ({ state }: RawSession): boolean => state === 'waiting'

/** Drops the blockers that have ended. Of many, it keeps the oldest that do not wait themselves. */
export function withKnownBlockers(sessions: readonly RawSession[]): RawSession[] {
  const ranked = sessions.toSorted(
    (a, b) => Number(isWaiting(a)) - Number(isWaiting(b)) || oldestTransactionFirst(a, b),
  )
  const ranks = new Map(ranked.map(({ id }, rank) => [id, rank]))
  return ranked.map((session) => ({
    ...session,
    blockedBy: [...new Set(session.blockedBy)]
      .filter((id) => id !== session.id && ranks.has(id))
      .sort((a, b) => (ranks.get(a) ?? 0) - (ranks.get(b) ?? 0))
      .slice(0, MAX.blockers),
  }))
}

/** A session with several blockers is listed once, and counts for each. */
export function blockingTree(sessions: readonly RawSession[]): { rows: Row[]; omitted: number } {
  const byId = new Map(sessions.map((each) => [each.id, each]))
  const waiters = new Map<string, RawSession[]>(sessions.map(({ id }) => [id, []]))
  for (const session of sessions) for (const id of session.blockedBy ?? []) waiters.get(id)?.push(session)
  const waitersOf = ({ id }: RawSession): RawSession[] => waiters.get(id) ?? []
  /** Adds the session and all behind it. */
  function reach(from: RawSession, seen = new Set<RawSession>()): Set<RawSession> {
    const queue = [from]
    seen.add(from)
    for (const each of queue)
      for (const waiter of waitersOf(each)) if (!seen.has(waiter) && seen.add(waiter)) queue.push(waiter)
    return seen
  }
  const involved = sessions.filter((each) => isWaiting(each) || waitersOf(each).length > 0)
  const roots = involved.filter(({ blockedBy = [] }) => blockedBy.length === 0)
  const reached = new Set<RawSession>()
  for (const root of roots) reach(root, reached)
  // What is left waits in or behind a deadlock.
  for (let session of involved) {
    if (reached.has(session)) continue
    for (const path = new Set(); !path.has(session); session = byId.get(session.blockedBy?.[0] ?? '') ?? session)
      path.add(session)
    roots.push(session)
    reach(session, reached)
  }

  const largest = (some: readonly RawSession[], count: number, depth: number): Row[] =>
    some
      .toSorted(
        (a, b) =>
          Number(b.kind === 'replay') - Number(a.kind === 'replay') || waitersOf(b).length - waitersOf(a).length,
      )
      .slice(0, count)
      .map((session) => ({ session, depth, blocks: reach(session).size - 1 }))
      .sort((a, b) => b.blocks - a.blocks)
  const placed = new Set(roots)
  let room: number = MAX.waiters
  function withWaiters(row: Row): Row[] {
    const own = waitersOf(row.session).filter((each) => !placed.has(each))
    for (const each of own) placed.add(each)
    const children = largest(own, Math.min(room, MAX.children), row.depth + 1)
    room -= children.length
    return [row, ...children.flatMap(withWaiters)]
  }
  const rows = largest(roots, MAX.roots, 0).flatMap(withWaiters)
  return { rows, omitted: reached.size - rows.length }
}
