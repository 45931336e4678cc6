/**
 * The promise-based client API, on top of the callbacks of `core/client`.
 *
 * The query `place` reads a logical session clock. New sessions and sessionless writes are dated with it (`after`), so
 * that very late duplicates can be rejected.
 */
import { randomBytes } from 'node:crypto'
import { fail, ok, t, type Result } from '#core/base'
import {
  openSession as open,
  operationOutcome,
  type OperationOutcome,
  type Outcome,
  type Session,
  type WriteOperation,
  type WriteOutcome,
} from '../../core/client'
import {
  decodeReply,
  encodeCommand,
  encodeQuery,
  type Operation,
  type Pair,
  type Query,
  type SingleOperation,
} from '../../core/statemachine'
import { connectCluster, type ConnectOptions } from './connect'
import { inBackground } from './ports'
import type { OperationClient } from './types'

export type ReadResult<Value> = Result<Value, Extract<Outcome, { kind: 'failed' }>['code']>

/** Wraps `OperationClient` and `Session` in promises, and adds no behaviour. */
export interface Client {
  readonly cluster: OperationClient
  openSession(timeoutMs: number): Promise<ReadResult<Session>>
  /** Linearizable. Null if the key does not exist. */
  get(key: string, timeoutMs: number): Promise<ReadResult<Uint8Array | null>>
  /** Linearizable; pairs in the order of their keys, from `from` on. */
  list(
    from: string,
    limit: number,
    timeoutMs: number,
  ): Promise<ReadResult<{ readonly pairs: readonly Pair[]; readonly more: boolean }>>
  close(): void
}

export function createClient(options: ConnectOptions): Client {
  const cluster = connectCluster(options)
  const run = (kind: 'propose' | 'read', payload: Uint8Array, timeoutMs: number): Promise<Outcome> =>
    new Promise((done) => {
      cluster.run({ kind, payload, repeatable: true, deadlineMs: cluster.nowMs() + timeoutMs, done })
    })
  const refused = (outcome: Outcome): ReadResult<never> =>
    outcome.kind === 'failed'
      ? fail(outcome.code, outcome.message)
      : fail('refused', t`The node gave an answer that makes no sense here.`)
  return {
    cluster,
    openSession: (timeoutMs) =>
      new Promise((resolve) => {
        openSession(cluster, cluster.nowMs() + timeoutMs, resolve)
      }),
    get: async (key, timeoutMs) => {
      const outcome = await run('read', encodeQuery({ kind: 'get', key }), timeoutMs)
      const reply = outcome.kind === 'ok' ? decodeReply(outcome.reply) : null
      if (reply?.kind === 'value') return ok(reply.value)
      return reply?.kind === 'not-found' ? ok(null) : refused(outcome)
    },
    list: async (from, limit, timeoutMs) => {
      const outcome = await run('read', encodeQuery({ kind: 'list', from, limit }), timeoutMs)
      const reply = outcome.kind === 'ok' ? decodeReply(outcome.reply) : null
      return reply?.kind === 'pairs' ? ok({ pairs: reply.pairs, more: reply.more }) : refused(outcome)
    },
    close: () => {
      cluster.close()
    },
  }
}

/** Opens a session for a new random client. */
export function openSession(
  client: OperationClient,
  deadlineMs: number,
  done: (result: ReadResult<Session>) => void,
): void {
  open({ client, clientId: randomBytes(8).toString('hex'), after: inBackground }, deadlineMs, done)
}

/** `Session.write` as a promise. */
export function write(session: Session, operation: WriteOperation, deadlineMs: number): Promise<WriteOutcome> {
  return new Promise((resolve) => {
    session.write(operation, deadlineMs, resolve)
  })
}

/** `Session.operate` as a promise. */
export function operate(session: Session, operation: Operation, deadlineMs: number): Promise<OperationOutcome> {
  return new Promise((resolve) => {
    session.operate(operation, deadlineMs, resolve)
  })
}

/** Runs one query. `look` reads a member's local, possibly stale state. */
export function query(
  cluster: OperationClient,
  request: Query,
  deadlineMs: number,
  kind: 'read' | 'look' = 'read',
): Promise<OperationOutcome> {
  return new Promise((resolve) => {
    cluster.run({
      kind,
      payload: encodeQuery(request),
      repeatable: true,
      deadlineMs,
      done: (outcome) => {
        resolve(outcome.kind === 'ok' ? operationOutcome(decodeReply(outcome.reply), false) : outcome)
      },
    })
  })
}

/**
 * Runs one operation without a session, as one log entry that is applied exactly once however often it is sent. A local
 * read (`place`) first fetches the position that deduplication needs, which costs no entry.
 */
export function operateOnce(
  cluster: OperationClient,
  operation: SingleOperation,
  deadlineMs: number,
): Promise<OperationOutcome> {
  const clientId = randomBytes(8).toString('hex')
  return new Promise((resolve) => {
    const propose = (after: number): void => {
      cluster.run({
        kind: 'propose',
        payload: encodeCommand({ kind: 'once', clientId, after, operation }),
        repeatable: true,
        deadlineMs,
        done: (outcome) => {
          resolve(outcome.kind === 'ok' ? operationOutcome(decodeReply(outcome.reply), outcome.repeated) : outcome)
        },
      })
    }
    // A leaderless group has no sessions, and so no session clock to read.
    if (cluster.isLeaderless === true) return propose(0)
    cluster.run({
      kind: 'look',
      payload: encodeQuery({ kind: 'place' }),
      repeatable: true,
      deadlineMs,
      done: (outcome) => {
        const reply = outcome.kind === 'ok' ? decodeReply(outcome.reply) : null
        if (reply?.kind === 'number') propose(reply.value)
        else if (outcome.kind === 'ok') resolve(operationOutcome(null, false))
        else
          resolve({
            kind: 'failed',
            code: outcome.kind === 'failed' ? outcome.code : 'no-leader',
            message: outcome.message,
          })
      },
    })
  })
}
