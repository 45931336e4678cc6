/** Shrinks a short history that is not sequentially consistent to a small counterexample, one operation at a time. */
import type { Operation } from '../history'
import { accessesOf } from './report'

const OPERATIONS_MAX = 80

/**
 * Greedily removes a read, or a write with every read of its value, while the violation remains. Neither removal can
 * make a valid history invalid. Returns no operations if the history is too long, or has other kinds of operation.
 */
export function evidenceOf(
  operations: readonly Operation[],
  isViolated: (part: readonly Operation[]) => boolean,
): readonly Operation[] {
  const all = accessesOf({ operations })
  if (all === null || all.length > OPERATIONS_MAX) return []
  let remaining = all
  for (const candidate of [...all].reverse()) {
    const removed = new Set([candidate])
    for (const each of removed) {
      if (each.written === undefined) continue
      for (const reader of remaining) if (reader.key === each.key && reader.read === each.written) removed.add(reader)
    }
    const rest = remaining.filter((each) => !removed.has(each))
    if (isViolated(rest.map(({ operation }) => operation))) remaining = rest
  }
  return remaining.map(({ operation }) => operation)
}
