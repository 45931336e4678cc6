/** What each consistency level of a request promises, and whether a history of keys keeps that. */
import type { History } from '../history'
import { checkLinearizable } from '../linearizability/check'
import { checkConsistency } from './index'
import { fine, unclear, violated, type ConsistencyReport } from './report'
import { checkSiblings, hasSiblings } from './siblings'

export const PROMISES = {
  strong: 'linearizable',
  causal: 'causal-convergence',
  'read-your-writes': 'read-your-writes',
  eventual: 'eventual-convergence',
} as const

/**
 * The history must end with reads of every key, after the members had time to converge: every level promises that they
 * do.
 */
export function judgeLevel(history: History, level: keyof typeof PROMISES): ConsistencyReport {
  const check = PROMISES[level]
  if (!history.operations.some(({ outcome }) => outcome === 'ok')) return unclear(check, 'No operation was completed.')
  if (hasSiblings(history)) return checkSiblings(history, check)
  if (check === 'linearizable') {
    const { verdict, failure } = checkLinearizable(history, 'kv')
    if (failure !== null) return violated(check, failure.sentence, failure.smallest)
    return verdict === 'linearizable'
      ? fine(check)
      : unclear(check, 'The search for an order of the operations took too long.')
  }
  const report = checkConsistency(history, 'kv', check)
  const converged = report.verdict === 'ok' ? checkConsistency(history, 'kv', 'eventual-convergence') : report
  return converged.verdict === 'violated' ? converged : report
}
