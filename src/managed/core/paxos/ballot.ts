/**
 * A ballot (Paxos Made Simple, section 2.2; Paxos Made Moderately Complex, section 2.2) is a (round, proposer) pair,
 * packed into one ordered safe integer. The proposer is identified by its ordinal, which the configuration assigns once
 * and never reuses, so no two proposers share a ballot. 0 is below all ballots.
 */
import { assert } from '#core/base'
import { EPOCH_HEADROOM, type Headroom } from '../machine'

export type Ballot = number

/** The number of ordinals, which limits the members over a group's lifetime. */
export const ORDINALS_MAX = 1024

/** How far peers can raise the ballot (see `Ceiling`). Each election uses one round. */
export const BALLOT_HEADROOM: Headroom = {
  atOnce: EPOCH_HEADROOM.atOnce * ORDINALS_MAX,
  eachTick: EPOCH_HEADROOM.eachTick * ORDINALS_MAX,
}

export const ballotOf = (round: number, ordinal: number): Ballot => round * ORDINALS_MAX + ordinal
export const roundOf = (ballot: Ballot): number => Math.floor(ballot / ORDINALS_MAX)
export const ordinalOf = (ballot: Ballot): number => ballot % ORDINALS_MAX

/** The lowest ballot of a node that is in a later round than `above`. */
export function ballotAbove(above: Ballot, ordinal: number): Ballot {
  const ballot = ballotOf(roundOf(above) + 1, ordinal)
  assert(Number.isSafeInteger(ballot) && ordinal >= 0 && ordinal < ORDINALS_MAX, 'a ballot is a safe integer')
  return ballot
}
