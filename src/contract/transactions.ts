/**
 * Transactions and sagas that the window runs, given as the JSON that `quorate data` takes. Values pass through the
 * console, and are never recorded.
 */
import * as v from 'valibot'
import { REQUEST_CHARACTERS_MAX } from '../core/shards'
import { call } from './define'
import { clusterId } from './fields'

/** How long the console waits for the members, and how much of a value that was read it shows. */
export const TRANSACTION_CALLS = { waitMs: 10_000, valueCharactersMax: 1_024 } as const

export interface TransactionResult {
  /** All but `done` and `unknown`: nothing was changed. */
  readonly outcome: 'done' | 'mismatch' | 'limit-reached' | 'locked' | 'unknown'
  /** With `locked`: the transaction that holds a key. Null if it was one log entry, or got no id. */
  readonly id: string | null
  /** The key whose expectation or limit stopped it. */
  readonly key: string | null
  /** A null value: the key holds nothing. */
  readonly read: readonly { readonly key: string; readonly value: string | null }[]
  /** The groups that took part; empty without shards, and unless it is done. */
  readonly groups: readonly number[]
}

export interface SagaResult {
  /** `running`: it goes on, and the observations show how it ends. */
  readonly outcome: 'done' | 'undone' | 'running' | 'unknown'
  readonly id: string | null
  /** With `undone`: the step that failed, from 0, and its key. */
  readonly failed: { readonly step: number; readonly why: 'mismatch' | 'limit-reached'; readonly key: string } | null
}

const request = v.object({ clusterId, text: v.pipe(v.string(), v.maxLength(REQUEST_CHARACTERS_MAX)) })
const ERRORS = [
  'not-a-sandbox',
  'not-running',
  'needs-agreement',
  'protocol-unsupported',
  'no-leader',
  'group-refused',
] as const

/** Text that cannot be read fails with `invalid-input`, the line, and what was expected there. */
export const transactionsContract = {
  'transactions.run': call<TransactionResult>()(request, ERRORS, 3 * TRANSACTION_CALLS.waitMs),
  'transactions.saga': call<SagaResult>()(request, ERRORS, 3 * TRANSACTION_CALLS.waitMs),
} as const
