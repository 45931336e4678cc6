/** All planted bugs, each with the profile and the first seed with which to search for it. */
import type { PlantedBug } from '#main/cli/managed/sim'
import type { Profile } from '#managed/sim'
import { PLANTED_CLIENT_BUGS } from './client'
import { PLANTED_DISK_BUGS, PLANTED_DRIVER_BUGS } from './driver'
import { PLANTED_LEVEL_BUGS } from './levels'
import { PLANTED_MULTI_PRIMARY_BUGS } from './multi-primary'
import { PLANTED_ORDERED_BUGS } from './ordered'
import { PLANTED_PAXOS_BUGS } from './paxos'
import { PLANTED_PBFT_BUGS, PLANTED_TENTATIVE_BUGS } from './pbft'
import { PLANTED_QUORUM_BUGS } from './quorum'
import { PLANTED_RAFT_BUGS } from './raft'
import { PLANTED_QUIESCENCE_BUGS } from './quiescence'
import { PLANTED_SHARD_BUGS } from './shards'
import { PLANTED_STATE_BUGS } from './state'

/**
 * Profiles for bugs that swarm testing would be slow to find. Ordinary campaigns use them too, except `tentative`,
 * which is the only one that enables the option with those bugs.
 */
const PROFILE_BY_BUG: readonly (readonly [pattern: RegExp, profile: Profile])[] = [
  [/\/(read-|lease-|follower-read|markers-)/, 'reads'],
  [/^paxos\/(pending-members|new-voters|counted-by-newest)/, 'membership'],
  [/^pbft\/.*tentative/, 'tentative'],
  [/^session\/forgotten/, 'byzantine'],
  [/^pbft\/new-view-before/, 'elections'],
  [/^pbft\/(new-view|request-not|signature|digest|second-pre-prepare)/, 'byzantine'],
  [/^raft\/(snapshot-without|change-|two-changes|configuration-|joint-|removed-|witness-|transfer-)/, 'membership'],
  [/^(snapshot\/|raft\/(snapshot-|compaction-|install-|new-begin))/, 'snapshots'],
  [/^raft\/(own-vote|write-completion)/, 'elections'],
]

/** The search begins at the seed that caught a rare bug last time. */
const CAUGHT_BY: Readonly<Record<string, number>> = {
  'client/earlier-requests-given-up': 11,
  'client/first-answer-believed': 3,
  'client/number-shared-by-open-requests': 3,
  'client/position-lost-at-move': 71,
  'client/resend-at-next-owner': 17,
  'client/resend-under-new-number': 7,
  'client/unanswered-taken-for-failed': 7,
  'client/write-leaves-no-position': 3,
  'paxos/accepts-below-promise': 3,
  'paxos/adopts-first-reported': 187,
  'paxos/counted-by-newest-members': 267,
  'paxos/members-in-force-not-written': 180,
  'paxos/own-promise-not-heeded': 97,
  'pbft/leaves-alone': 107,
  'pbft/new-view-before-durable': 52,
  'pbft/new-view-by-fewer': 105,
  'pbft/new-view-not-checked': 878,
  'pbft/transferred-state-not-verified': 167,
  'quorum/no-write-back': 10,
  'raft/first-of-several-configurations': 5,
  'raft/joint-counts-incoming-only': 144,
  'raft/lease-from-answer': 30,
  'raft/lease-not-honoured': 168,
  'raft/new-begin-not-heeded': 7,
  'raft/promise-forgotten-by-restart': 419,
}

export const PLANTED_BUGS: readonly PlantedBug[] = [
  ...PLANTED_RAFT_BUGS,
  ...PLANTED_PAXOS_BUGS,
  ...PLANTED_PBFT_BUGS,
  ...PLANTED_TENTATIVE_BUGS,
  ...PLANTED_DRIVER_BUGS,
  ...PLANTED_DISK_BUGS,
  ...PLANTED_STATE_BUGS,
  ...PLANTED_LEVEL_BUGS,
  ...PLANTED_ORDERED_BUGS,
  ...PLANTED_QUIESCENCE_BUGS,
  ...PLANTED_QUORUM_BUGS,
  ...PLANTED_MULTI_PRIMARY_BUGS,
  ...PLANTED_SHARD_BUGS,
  ...PLANTED_CLIENT_BUGS,
].map((bug: PlantedBug) => {
  const match = bug.profile === undefined ? PROFILE_BY_BUG.find(([pattern]) => pattern.test(bug.id)) : undefined
  return { ...bug, ...(match && { profile: match[1] }), firstSeed: CAUGHT_BY[bug.id] ?? 1 }
})
