/** Every check weaker than linearizability, by name. */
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
 * Judges a history of a register or of keys. `budget` counts the steps of the sequential search; the others take about
 * as many as there are operations.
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
