/**
 * Tracks when leader terms and outages started. A start time is known only if the console also observed the moment
 * before it.
 */
import { isUnknown, unknown, type Epoch, type Measured } from '../observation'
import { lacksMajority } from './margin'
import { epochKey, isOrderedEpoch, type GroupState } from './group-state'
import type { QuorumState } from './types'

/** The most leader terms retained while there is no quorum. A member that wakes up may report one again. */
const LEADER_TERMS_MAX = 16

export interface StartTimes {
  /** The last time that enough voters responded to reveal any leader; null if never. */
  readonly watchedAtMs: number | null
  /** When each leader term was first reported, by `leaderTermKey`; null if its start was not observed. */
  readonly leaderTerms: ReadonlyMap<string, number | null>
  /** The current period without a quorum; null if there is a quorum, or if nothing is known. */
  readonly outage: { readonly sinceMs: number | null; readonly lackedMajority: boolean } | null
}

export const leaderTermKey = (leaderId: string, epoch: Measured<Epoch>): string =>
  `${isUnknown(epoch) || !isOrderedEpoch(epoch) ? '' : epochKey(epoch)} ${leaderId}`

/** True if the leader term of this key has an epoch. */
export const keyHasEpoch = (key: string): boolean => !key.startsWith(' ')

/**
 * Returns the previous key of the same leader term. A leader whose epoch is reported late, or not for a while, has not
 * started a new term.
 */
const previousTermKey = (terms: StartTimes['leaderTerms'], leaderId: string, epoch: Measured<Epoch>): string =>
  isUnknown(epoch)
    ? ([...terms.keys()].findLast((key) => key.endsWith(` ${leaderId}`)) ?? '')
    : leaderTermKey(leaderId, unknown('not-reported'))

export function startTimesOf(
  groupState: GroupState,
  state: QuorumState,
  prior: StartTimes & { readonly quorumAtMs: number | null; readonly respondedAtMs: ReadonlyMap<string, number> },
): StartTimes {
  const { nowMs, voters, needed, thresholds } = groupState
  const nowIfSeen = (beforeMs: number | null): number | null =>
    beforeMs !== null && nowMs - beforeMs <= thresholds.staleAfterMs ? nowMs : null
  // If all members refuse connections, the route to them may be the cause.
  const down = ['stopped', 'ended', ...(voters.some(({ answering }) => answering) ? ['refused'] : [])]
  const seen = voters.filter(
    ({ group, stale, observation }) => group !== null || (!stale && down.includes(observation?.reachability ?? '')),
  )
  // A standby whose primary is not yet known reveals no leader.
  const isWatched =
    (groupState.rule !== 'primary' || state !== 'unknown') && seen.length > 0 && seen.length > voters.length - needed
  const terms = new Map(groupState.quorum || state === 'stopped' ? [] : [...prior.leaderTerms].slice(-LEADER_TERMS_MAX))
  for (const { group } of voters) {
    if (typeof group?.leaderId !== 'string') continue
    const key = leaderTermKey(group.leaderId, group.fence)
    const known = prior.leaderTerms.get(
      prior.leaderTerms.has(key) ? key : previousTermKey(prior.leaderTerms, group.leaderId, group.fence),
    )
    // A member that responded throughout the outage would have reported that it leads.
    const lastSeenAtMs = prior.outage && (prior.respondedAtMs.get(group.leaderId) ?? null)
    terms.set(key, known === undefined ? (nowIfSeen(prior.watchedAtMs) ?? nowIfSeen(lastSeenAtMs)) : known)
  }
  const { sinceMs, lackedMajority } = prior.outage ?? { sinceMs: nowIfSeen(prior.quorumAtMs), lackedMajority: false }
  // The state is unknown while members restart. A lost majority stays lost until a quorum is seen.
  const unseen = state === 'unknown' && lackedMajority ? { sinceMs: null, lackedMajority } : null
  return {
    leaderTerms: terms,
    watchedAtMs: isWatched ? nowMs : prior.watchedAtMs,
    outage: state === 'no-quorum' ? { sinceMs, lackedMajority: lackedMajority || lacksMajority(groupState) } : unseen,
  }
}
