/**
 * Transactions and sagas run from the UI, in the JSON format of `quorate data`. Values pass through the console and are
 * never recorded.
 */
import * as v from 'valibot'
import { REQUEST_CHARACTERS_MAX } from '#managed'
import { call, NEEDS_NO_APPROVAL, WRITES_DATA } from './define'
import { clusterId } from './fields'
import { marked } from './marks'

/** The timeout for the members, and how much of a read value is shown. */
export const TRANSACTION_CALL_LIMITS = { waitMs: 10_000, valueCharactersMax: 1_024 } as const

export interface TransactionResult {
  /** For every outcome except `done` and `unknown`, nothing was changed. */
  readonly outcome: 'done' | 'mismatch' | 'limit-reached' | 'locked' | 'unknown'
  /** With `locked`: the transaction that holds a key. Null if it was a single log entry, or got no id. */
  readonly id: string | null
  /** The key whose precondition or limit aborted it. */
  readonly key: string | null
  /** A null value means that the key does not exist. */
  readonly read: readonly { readonly key: string; readonly value: string | null }[]
  /** The participating groups. Empty without shards, or unless the outcome is `done`. */
  readonly groups: readonly number[]
}

export interface SagaResult {
  /** `running`: it continues, and the observations show its outcome. */
  readonly outcome: 'done' | 'undone' | 'running' | 'unknown'
  readonly id: string | null
  /** With `undone`: the 0-based index of the failed step, and its key. */
  readonly failed: { readonly step: number; readonly why: 'mismatch' | 'limit-reached'; readonly key: string } | null
}

const request = v.object({ clusterId, text: marked(v.pipe(v.string(), v.maxLength(REQUEST_CHARACTERS_MAX)), 'text') })
const ERRORS = [
  'not-a-sandbox',
  'not-running',
  'needs-agreement',
  'protocol-unsupported',
  'no-leader',
  'group-refused',
] as const

/** Text that cannot be parsed fails with `invalid-input`, the line, and what was expected there. */
export const transactionsContract = {
  'transactions.run': call<TransactionResult>('operate', { ...WRITES_DATA, ...NEEDS_NO_APPROVAL })(
    request,
    ERRORS,
    3 * TRANSACTION_CALL_LIMITS.waitMs,
  ),
  'transactions.saga': call<SagaResult>('operate', { ...WRITES_DATA, ...NEEDS_NO_APPROVAL })(
    request,
    ERRORS,
    3 * TRANSACTION_CALL_LIMITS.waitMs,
  ),
} as const
