/** The dry run of a transaction: checks its expectations and limits and performs its reads, without writing. */
import type { Counters } from './counters'
import { isSame, VALUE_BYTES_MAX, type Pairs } from './pairs'
import type { Reply } from './replies'
import { TRANSACTION_LIMITS, type Transaction, type TransactionWrite } from './transactions'

export type TransactionResult = Extract<Reply, { kind: 'transacted' | 'unmet' }>

interface Store {
  readonly pairs: Pairs
  readonly counters: Counters
}

function exceedsLimit(write: TransactionWrite, { pairs, counters }: Store): boolean {
  if (write.kind === 'add') return !Number.isSafeInteger(counters.get(write.key) + write.delta)
  return write.kind === 'append' && (pairs.get(write.key)?.length ?? 0) + write.value.length > VALUE_BYTES_MAX
}

/** The values are copies, because a write may overwrite a value in place. */
export function dryRun({ expect, read, write }: Transaction, store: Store): TransactionResult {
  const mismatch = expect.find(({ key, value }) => !isSame(store.pairs.get(key) ?? null, value))
  if (mismatch) return { kind: 'unmet', why: 'mismatch', key: mismatch.key }
  const tooLarge = write.find((each) => exceedsLimit(each, store))
  if (tooLarge) return { kind: 'unmet', why: 'limit-reached', key: tooLarge.key }
  const values: (Uint8Array | null)[] = []
  let bytes = 0
  for (const key of read) {
    const value = store.pairs.get(key)
    bytes += value?.length ?? 0
    if (bytes > TRANSACTION_LIMITS.readBytesMax) return { kind: 'unmet', why: 'limit-reached', key }
    values.push(value?.slice() ?? null)
  }
  return { kind: 'transacted', values }
}
