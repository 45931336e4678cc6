/**
 * Client transactions and sagas. With shards they go through the router; in a single group, a transaction is one entry.
 */
import type { Saga, SagaOutcome, SagaProgress, TransactionOutcome } from '../../core/shards'
import type { Transaction } from '../../core/statemachine'
import { operateOnce } from './client'
import type { OperationClient, Shards } from './types'

const CLOSED = { kind: 'unknown', id: null, message: 'The client was closed.' } as const

export type SagaEnd = SagaOutcome | typeof CLOSED

export const runSaga = (
  shards: Shards,
  saga: Saga,
  deadlineMs: number,
  onProgress?: (progress: SagaProgress) => void,
): Promise<SagaEnd> => shards.execute<SagaEnd>((router) => router.saga(saga, deadlineMs, onProgress), CLOSED)

export async function transact(
  cluster: OperationClient,
  transaction: Transaction,
  deadlineMs: number,
): Promise<TransactionOutcome> {
  if (cluster.shards) return cluster.shards.execute((router) => router.transact(transaction, deadlineMs), CLOSED)
  const outcome = await operateOnce(cluster, { kind: 'transact', transaction }, deadlineMs)
  if (outcome.kind !== 'answered') return outcome.kind === 'unknown' ? { ...outcome, id: null } : outcome
  const { reply } = outcome
  if (reply.kind === 'transacted') return { kind: 'committed', id: null, values: reply.values, groups: [] }
  return reply.kind === 'unmet'
    ? reply
    : { kind: 'failed', code: reply.kind, message: `The members refused the transaction (${reply.kind}).` }
}
