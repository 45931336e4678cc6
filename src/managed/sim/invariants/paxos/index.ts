import type { PaxosMachine } from '#managed/core/paxos'
import type { Invariant } from '../../invariant'
import { learnedIsChosen, oneValueChosen } from './chosen'
import { configurationInForce, executedPrefix, monotonic, trimming } from './execution'
import { promiseRule } from './promise-rule'
import { chosenIsSafe, oneValuePerBallot, preparedForSlot, uniqueProposer } from './proposal-rules'
import { leaderLease, readIndex } from './reads'

export const paxosInvariants: readonly Invariant<PaxosMachine>[] = [
  oneValueChosen,
  learnedIsChosen,
  promiseRule,
  uniqueProposer,
  oneValuePerBallot,
  preparedForSlot,
  chosenIsSafe,
  executedPrefix,
  monotonic,
  configurationInForce,
  trimming,
  readIndex,
  leaderLease,
]
