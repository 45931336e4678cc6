/**
 * Jepsen's bank: transfers move money between accounts, so every read of all accounts shows the same sum. A balance may
 * be negative.
 */
import type { History, Operation } from '../history'
import { describeOperation } from '../linearizability/describe'
import { fieldOf, type Value } from '../values'
import { satisfied, inconclusive, violated, type ConsistencyReport } from './report'

const CHECK = 'constant-sum'
const isInteger = (value: Value | undefined): value is number | bigint =>
  typeof value === 'bigint' || Number.isInteger(value)
const balancesOf = (output: Value): readonly Value[] | null =>
  typeof output === 'object' && output !== null ? Object.values<Value>(output) : null

/** Validates an operation of the bank workload. Returns what was expected instead, or null if it is valid. */
export function bankExpects({ f, input, output, outcome }: Operation): string | null {
  if (f === 'transfer')
    return isInteger(fieldOf(input, 'amount')) ? null : 'a transfer with from, to and a whole amount'
  if (f !== 'read') return 'read or transfer'
  return outcome !== 'ok' || balancesOf(output)?.every((each) => each === null || isInteger(each)) === true
    ? null
    : 'a read that answers the whole balance of each account'
}

/** Without `total`, the most common sum is assumed to be correct. */
export function checkBank({ operations }: History, total?: bigint): ConsistencyReport {
  const bySum = new Map<bigint, { readonly first: Operation; readonly count: number }>()
  for (const read of operations.filter(({ f, outcome }) => f === 'read' && outcome === 'ok')) {
    const balances = balancesOf(read.output) ?? []
    if (!balances.every(isInteger))
      return violated(CHECK, `${describeOperation(read)}: an account has no balance.`, [read])
    const sum = balances.reduce<bigint>((all, each) => all + BigInt(each), 0n)
    const { first = read, count = 0 } = bySum.get(sum) ?? {}
    bySum.set(sum, { first, count: count + 1 })
  }
  const [commonest] = [...bySum].sort(([, one], [, other]) => other.count - one.count)
  if (commonest === undefined) return inconclusive(CHECK, 'Nobody read the accounts.')
  const expected = total ?? commonest[0]
  for (const [sum, { first }] of bySum) {
    if (sum !== expected)
      return violated(
        CHECK,
        `${describeOperation(first)}: the accounts hold ${sum} together, not ${expected}.`,
        total === undefined ? [commonest[1].first, first] : [first],
      )
  }
  return satisfied(CHECK)
}
