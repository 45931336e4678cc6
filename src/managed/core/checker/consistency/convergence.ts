/**
 * Checks eventual convergence: once writes stop, all processes read the same value of each key, and that value was
 * written.
 *
 * An `Access` is an operation with the value that it `read` or has `written` (undefined if none). `Writers` finds the
 * write that a read saw. A thin-air read returns a value that was never written.
 */
import type { History } from '../history'
import { describeOperation } from '../linearizability/describe'
import { thinAirRead } from './causal'
import { accessesOf, satisfied, inconclusive, violated, Writers, type Access, type ConsistencyReport } from './report'

const CHECK = 'eventual-convergence'

/** For each key, compares the last read of each process among those invoked after the last write completed. */
export function checkConvergence(history: History): ConsistencyReport {
  const accesses = accessesOf(history)
  if (accesses === null)
    return inconclusive(CHECK, 'The history has operations that are neither reads nor writes of whole values.')
  const thinAir = thinAirRead(accesses, new Writers(accesses), CHECK)
  if (thinAir !== null) return thinAir
  const keys = new Map<string, Access[]>()
  for (const access of accesses) {
    const known = keys.get(access.key)
    if (known === undefined) keys.set(access.key, [access])
    else known.push(access)
  }
  let inconclusiveReason: string | null = null
  for (const [key, all] of keys) {
    const writes = all.filter(({ written }) => written !== undefined)
    if (writes.length === 0) continue
    const pending = writes.find(({ operation }) => operation.outcome === 'unknown')
    const lastEnd = writes.reduce(
      (latest, { operation: { outcome, invoked, completed } }) =>
        Math.max(latest, outcome === 'unknown' ? invoked : completed),
      -1,
    )
    const last = new Map(
      all
        .filter(({ read, operation }) => read !== undefined && operation.invoked > lastEnd)
        .map((access) => [access.operation.process, access]),
    )
    const [first, ...others] = last.values()
    const other = others.find(({ read }) => read !== first?.read)
    if (first === undefined || others.length === 0)
      inconclusiveReason ??= `Key ${key} was not read by two processes after the last write of it.`
    else if (other !== undefined && pending === undefined) {
      return violated(
        CHECK,
        `After the last write of key ${key}, ${describeOperation(first.operation)} and ${describeOperation(other.operation)}.`,
        [first.operation, other.operation],
      )
    } else if (other !== undefined && pending !== undefined) {
      inconclusiveReason ??= `Key ${key} was read differently after the last write, but ${describeOperation(pending.operation)} may have taken effect in between.`
    }
  }
  return inconclusiveReason === null ? satisfied(CHECK) : inconclusive(CHECK, inconclusiveReason)
}
