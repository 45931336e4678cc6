/** When things began. A beginning is known only if the console also saw the moment before it. */
import { isUnknown, unknown, type Fence, type Measured } from '../observation'
import { lacksMajority } from './margin'
import { fenceText, isOrdered, type Survey } from './survey'
import type { MemberState } from './types'

/** Reigns that are remembered while no quorum holds: a member that wakes up may name one again. */
const REIGNS_MAX = 16

export interface Beginnings {
  /** The last moment in which enough voters answered to reveal any leader; null if that never happened. */
  readonly watchedAtMs: number | null
  /** By `reignKey`: when it was first named; null if it began unseen. */
  readonly reigns: ReadonlyMap<string, number | null>
  /** The time without a quorum that lasts now; null if a quorum holds, or nothing is known. */
  readonly outage: { readonly sinceMs: number | null; readonly lackedMajority: boolean } | null
}

export const reignKey = (leaderId: string, fence: Measured<Fence>): string =>
  `${isUnknown(fence) || !isOrdered(fence) ? '' : fenceText(fence)} ${leaderId}`

/** The reign of this key has a fence. */
export const isFenced = (key: string): boolean => !key.startsWith(' ')

/**
 * A leader whose fence is heard late, or is not heard for a while, has not begun a new reign. Returns the key that its
 * reign had before that.
 */
const sameReign = (reigns: Beginnings['reigns'], leaderId: string, fence: Measured<Fence>): string =>
  isUnknown(fence)
    ? ([...reigns.keys()].findLast((key) => key.endsWith(` ${leaderId}`)) ?? '')
    : reignKey(leaderId, unknown('not-reported'))

export function beginningsOf(
  survey: Survey,
  state: MemberState,
  earlier: Beginnings & { readonly quorumAtMs: number | null; readonly answeredAtMs: ReadonlyMap<string, number> },
): Beginnings {
  const { nowMs, voters, needed, thresholds } = survey
  const nowIfSeen = (beforeMs: number | null): number | null =>
    beforeMs !== null && nowMs - beforeMs <= thresholds.staleAfterMs ? nowMs : null
  // Where all refuse, it may be the way to them that is closed.
  const down = ['stopped', 'ended', ...(voters.some(({ answering }) => answering) ? ['refused'] : [])]
  const seen = voters.filter(
    ({ group, stale, observation }) => group !== null || (!stale && down.includes(observation?.reachability ?? '')),
  )
  // A standby that is fed by a primary which is not known yet reveals no leader.
  const isWatched =
    (survey.rule !== 'primary' || state !== 'unknown') && seen.length > 0 && seen.length > voters.length - needed
  const reigns = new Map(survey.quorum || state === 'stopped' ? [] : [...earlier.reigns].slice(-REIGNS_MAX))
  for (const { group } of voters) {
    if (typeof group?.leaderId !== 'string') continue
    const key = reignKey(group.leaderId, group.fence)
    const known = earlier.reigns.get(
      earlier.reigns.has(key) ? key : sameReign(earlier.reigns, group.leaderId, group.fence),
    )
    // A member that answered through the outage would have said that it leads.
    const heardAtMs = earlier.outage && (earlier.answeredAtMs.get(group.leaderId) ?? null)
    reigns.set(key, known === undefined ? (nowIfSeen(earlier.watchedAtMs) ?? nowIfSeen(heardAtMs)) : known)
  }
  const { sinceMs, lackedMajority } = earlier.outage ?? {
    sinceMs: nowIfSeen(earlier.quorumAtMs),
    lackedMajority: false,
  }
  // The state is unknown while members start again. A lost majority stays lost until a quorum is seen.
  const unseen = state === 'unknown' && lackedMajority ? { sinceMs: null, lackedMajority } : null
  return {
    reigns,
    watchedAtMs: isWatched ? nowMs : earlier.watchedAtMs,
    outage: state === 'no-quorum' ? { sinceMs, lackedMajority: lackedMajority || lacksMajority(survey) } : unseen,
  }
}
