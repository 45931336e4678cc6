/** Answers from the history who led at which time. */
import type { LeadershipHistory } from './history'
import { recordOf } from './members'
import { startOf, type Term } from './terms'

/** Returns the last member that is known to have led before a time; null if that leader is unknown. */
export const leaderAt = (terms: readonly Term[], atMs: number): string | null =>
  terms.findLast((term) => startOf(term) < atMs)?.leaderId ?? null

/** A member that has no terms, as one of several writable ones, counts by its last report. */
export function hasLedBetween(
  { terms, members }: LeadershipHistory,
  memberId: string,
  fromMs: number,
  toMs: number,
): boolean {
  const own = terms.flatMap(({ leaderId, seen }) => (leaderId === memberId && seen ? seen : []))
  if (own.length > 0) return own.some((seen) => seen.fromMs < toMs && seen.untilMs >= fromMs)
  const { atMs = -Infinity, groups = [] } = recordOf(members, memberId).lastReport ?? {}
  return atMs >= fromMs && (groups[0]?.role === 'leader' || groups[0]?.role === 'primary')
}

/** By member id: when the polls last saw it promoted. */
export const promotionTimes = (terms: readonly Term[]): Record<string, number> =>
  Object.fromEntries(
    terms.flatMap(({ leaderId, promotion }) => (leaderId && promotion ? [[leaderId, promotion.atMs]] : [])),
  )
