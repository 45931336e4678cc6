/** The entry point of the checkers for models weaker than linearizability. */
import type { History } from '../history'
import type { ModelName } from '../models'
import { checkCausal } from './causal'
import { checkConvergence } from './convergence'
import type { ConsistencyReport, WeakerName } from './report'
import { checkSequential } from './sequential'
import { checkSession } from './sessions'

export { CONSISTENCY_CHECKS, type ConsistencyName, type ConsistencyReport, type WeakerName } from './report'

const SEQUENTIAL_STEPS_DEFAULT = 20_000_000

/**
 * Checks a register or key-value history. `budget` limits the steps of the sequential search. The other checks take
 * about one step for each operation.
 */
export function checkConsistency(
  history: History,
  model: ModelName,
  check: WeakerName,
  budget = SEQUENTIAL_STEPS_DEFAULT,
): ConsistencyReport {
  switch (check) {
    case 'sequential':
      return checkSequential(history, model, budget)
    case 'causal':
    case 'causal-convergence':
      return checkCausal(history, check)
    case 'eventual-convergence':
      return checkConvergence(history)
    case 'read-your-writes':
    case 'monotonic-reads':
    case 'monotonic-writes':
    case 'writes-follow-reads':
      return checkSession(history, check)
  }
}
