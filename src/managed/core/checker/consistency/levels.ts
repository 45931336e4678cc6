/** Maps each consistency level of a request to the model that it guarantees, and checks a key-value history for it. */
import type { History } from '../history'
import { checkLinearizable } from '../linearizability/check'
import { checkConsistency } from './index'
import { satisfied, inconclusive, violated, type ConsistencyReport } from './report'
import { checkSiblings, hasSiblings } from './siblings'

export const LEVEL_GUARANTEES = {
  strong: 'linearizable',
  causal: 'causal-convergence',
  'read-your-writes': 'read-your-writes',
  eventual: 'eventual-convergence',
} as const

/**
 * Every level guarantees convergence, so the history must end with reads of every key, made after the members have had
 * time to converge.
 */
export function checkLevel(history: History, level: keyof typeof LEVEL_GUARANTEES): ConsistencyReport {
  const check = LEVEL_GUARANTEES[level]
  if (!history.operations.some(({ outcome }) => outcome === 'ok'))
    return inconclusive(check, 'No operation was completed.')
  if (hasSiblings(history)) return checkSiblings(history, check)
  if (check === 'linearizable') {
    const { verdict, failure } = checkLinearizable(history, 'kv')
    if (failure !== null) return violated(check, failure.sentence, failure.smallest)
    return verdict === 'linearizable'
      ? satisfied(check)
      : inconclusive(check, 'The search for an order of the operations took too long.')
  }
  const report = checkConsistency(history, 'kv', check)
  const converged = report.verdict === 'ok' ? checkConsistency(history, 'kv', 'eventual-convergence') : report
  return converged.verdict === 'violated' ? converged : report
}
