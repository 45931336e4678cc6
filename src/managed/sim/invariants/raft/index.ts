import type { RaftMachine } from '#managed/core/raft'
import type { Invariant } from '../../invariant'
import {
  appliedMonotonic,
  commitMonotonic,
  commitOfOwnTerm,
  leaderCompleteness,
  logInv,
  readIndex,
  stateMachineSafety,
  termMonotonic,
} from './committed'
import { acknowledgedIsDurable, committedIsDurable, quorumLogInv } from './durability'
import {
  electionRestriction,
  electionSafety,
  leaderHoldsData,
  leaderIsDurable,
  leaderLease,
  preVoteBeforeTerm,
  removedLeaderStepsDown,
} from './elections'
import { leaderAppendOnly, logBounds, logMatching, progressOrder } from './logs'
import { configurationsMatchLog, oneChangeAtATime } from './members'

/** Checked after every step in this order. The first violation is reported. */
export const RAFT_INVARIANTS: readonly Invariant<RaftMachine>[] = [
  electionSafety,
  electionRestriction,
  commitOfOwnTerm,
  leaderHoldsData,
  removedLeaderStepsDown,
  leaderIsDurable,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  logInv,
  stateMachineSafety,
  acknowledgedIsDurable,
  committedIsDurable,
  quorumLogInv,
  termMonotonic,
  commitMonotonic,
  appliedMonotonic,
  progressOrder,
  logBounds,
  oneChangeAtATime,
  configurationsMatchLog,
  preVoteBeforeTerm,
  readIndex,
  leaderLease,
]
